// The words of the phone's records, declaration and requests for help.
"use strict";

Object.assign(TEXTS.zh, {
  appealWhy: "请说明理由（300 字以内）", appealSend: "提交申诉",
  appealStates: { accepted: "申诉成立", refused: "申诉没有成立", withdrawn: "申诉已撤回" }, silentAppeal: "没有提交：连不上服务，请过一会儿再点一次", offlineAppeal: "没有提交：您的手机没有网络", busyAppeal: "没有提交：查询的人很多，请过一会儿再点一次",
  decidedBy: (p) => `由${p}负责`, appealOpen: (p, t) => `申诉已收到，${p}最迟 ${t} 答复`,
  moreDevices: "可能还有设备未列出，防疫部门可全部退出",
  paperUntil: (day) => `有效期至 ${day}`,
  noRecords: "没有记录", partly: "部分记录暂时查不到", doseNumber: (n) => `疫苗第 ${n} 剂`, swab: (single) => single ? "单采：" : "混采：",
  results: { negative: "阴性", positive: "阳性", inconclusive: "待复核", conflict: "待复核", invalid: "样本无效" },
  appealWhich: "对哪一项申诉", appealAll: "对全部原因申诉", appealMade: "已申诉", notMyDocument: "关联的证件不是我的", lastContact: "最后接触：",
  gatesUnnamed: "为保护行程，部分查验点不显示名称。", masked: "为保护隐私，本机可能不显示部分记录，例如登录前的记录。",
  seeAll: "要看全部，请本人实名登录；或让防疫部门向省级申请第二张登录条，在“添加家人”里填本人的号码。",
  olderLooks: "查看更早的记录", lookedAt: "查看", actedOn: "办理", wasRefused: "被拒绝",
  otherDevice: "以本人身份登录的其他设备", letInBy: (name) => `（${name} 办理）`, deeds: { identified: "查看证件号码、姓名和电话", guardianCalled: "因家人的事查看您的电话", registered: "按居民名册录入", slip: "开具登录条", copied: "导出数据", signIn: "登录", declared: "申报", undeclared: "撤回申报" },
  peerAsked: (code) => `外省（${code}）：来返报备查询`,
  declareHint: "有下列情况请选上，健康码会随即变化；都没有请直接提交。", submitForm: "提交", received: "已收到", receivedBefore: "刚才的已收到。要再提交，请重新填写", undeclare: "填错了或不是我填的，撤回申报",
  fever: "发热", cough: "咳嗽", fatigue: "乏力", sore_throat: "咽痛", loss_of_taste: "味觉、嗅觉减退", breathless: "呼吸困难", diarrhoea: "腹泻", metCase: "接触过感染者",
  need: "需要什么", medicine: "药品", food: "食物", care: "照护", helpText: "说明和住址", urgentHelp: "紧急（有生命危险请打 120）",
  helpDone: "已办结", helpOpen: (p, t, claimed) => `${p}${claimed ? "正在办理" : "已收到"}，最迟 ${t} 处理`,
  refusals: { once_a_day: "24 小时内只能撤回一次", signed_in_later: "本机不能撤回这条申报。请用更早登录的手机，或找防疫部门更正", not_restricted: "现在没有可以申诉的管控或检测结果",
    invalid_phone: "没有提交：电话号码不全", too_many_requests_for_help: "没有提交：24 小时内最多求助六次。急事请打 12345 或 120" },
});

Object.assign(TEXTS.en, {
  appealWhy: "Say why, in up to 300 characters", appealSend: "Send the appeal",
  appealStates: { accepted: "Your appeal was accepted", refused: "Your appeal was refused", withdrawn: "Your appeal was withdrawn" }, silentAppeal: "Not sent: no answer from the service. Press again in a moment", offlineAppeal: "Not sent: your phone is offline", busyAppeal: "Not sent: many people are asking. Press again in a moment",
  decidedBy: (p) => `${p} is responsible`, appealOpen: (p, t) => `Your appeal has arrived; ${p} answers by ${t}`,
  moreDevices: "There may be more devices. An office can shut all out",
  paperUntil: (day) => `Valid until ${day}`,
  noRecords: "No records", partly: "Some records are missing now", doseNumber: (n) => `Dose ${n}`,
  swab: (single) => single ? "Single test, " : "Pooled test, ",
  results: { negative: "negative", positive: "positive", inconclusive: "to be repeated", conflict: "to be repeated", invalid: "invalid" },
  gatesUnnamed: "For privacy, some gates are not named. ", masked: "For privacy, this phone may not show some records, such as those from before it signed in. ",
  seeAll: "To see all, the person signs in by real name. Or they ask an office for a second sign-in code from the province, and add themselves as a family member.",
  appealWhich: "What is wrong", appealAll: "Appeal against all reasons", appealMade: "appealed", notMyDocument: "A joined document is not mine", lastContact: "Last contact: ",
  olderLooks: "Show older entries", lookedAt: "looked", actedOn: "acted", wasRefused: "was refused",
  otherDevice: "Another device in your name", letInBy: (name) => `(let in by ${name})`, deeds: { identified: "opened your number, name and telephone", guardianCalled: "opened your telephone to reach your ward", registered: "entered you from a household register", slip: "issued a slip", copied: "took a copy", signIn: "signed in", declared: "declared", undeclared: "took a declaration back" },
  peerAsked: (code) => `Province ${code}: about an arrival there`,
  declareHint: "Tick any that apply. Your code changes at once.", submitForm: "Send", received: "Received",
  receivedBefore: "The last one was received. To send another, fill the form in",
  undeclare: "Wrong, or not mine: take it back", fever: "Fever", cough: "Cough", fatigue: "Fatigue", sore_throat: "Sore throat",
  loss_of_taste: "Loss of taste or smell", breathless: "Short of breath", diarrhoea: "Diarrhoea", metCase: "Contact with a case",
  need: "What you need", medicine: "Medicine", food: "Food", care: "Care", helpText: "Details and address",
  urgentHelp: "Urgent (if life is at risk, call 120)",
  helpDone: "done", helpOpen: (p, t, claimed) => `${p} ${claimed ? "is working on it" : "has it"}, due by ${t}`,
  refusals: { once_a_day: "Only once in 24 hours", signed_in_later: "This phone cannot take that back. Use one that signed in earlier, or ask an office to correct it", not_restricted: "No restriction or test to appeal against",
    invalid_phone: "Not sent. The telephone number is incomplete", too_many_requests_for_help: "Not sent. You can ask six times in 24 hours. If it is urgent, call 12345 or 120" },
});
Object.assign(TEXTS.zh.errors, {
  verified_elsewhere: "没有办理：此人已在另一部手机上实名登录。请用那部手机，或找防疫部门",
  applied_elsewhere: "没有修改：此人已在别处登记。请找所在区县的防疫部门",
});
Object.assign(TEXTS.en.errors, {
  verified_elsewhere: "Not done. This person has proved their identity on another phone. Use that phone, or ask an office",
  applied_elsewhere: "Not changed. This person applied elsewhere. Ask their county's office",
});
