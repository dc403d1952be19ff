// The words of the staff who issue a slip.
"use strict";

Object.assign(TEXTS.zh, {
  slipTitle: "手机登录条", slipHint: "请先核对证件原件和本人。每次开具都有记录。", issueSlip: "开具登录条", lostPhone: "手机丢了：退出此人的所有设备", shutOutAll: (n) => `已退出 ${n} 台设备，15 分钟内生效`,
  slipDoubtful: "号码像是有误，请与证件核对。",
  slipFor: (tail, host, t) => `给证件尾号 ${tail} 的人：用手机扫码；或打开 ${host}，输入证件号码和这 16 位数字。只能用一次，${t} 前有效。`,
});

Object.assign(TEXTS.en, {
  slipTitle: "Slip for a phone", slipHint: "First compare the original document with the person. Every slip is on record.", issueSlip: "Issue a slip", lostPhone: "Lost phone, shut all of this person's devices out", shutOutAll: (n) => `Devices shut out within 15 minutes, ${n} in all`,
  slipDoubtful: "The number looks wrong. Compare it with the document.",
  slipFor: (tail, host, t) => `For the document ending in ${tail}. Scan the QR code with the phone, or open ${host} and type the document's number and these digits. Once, until ${t}.`,
});
