// The words of the phone's copy of a person's data.
"use strict";

Object.assign(TEXTS.zh, {
  copyHint: "文件里有证件号码和健康记录，请勿交给他人。", saveCopy: "保存文件", copySaved: "已交给浏览器下载", copyPartial: "文件不完整：部分记录暂时查不到，请稍后再导出",
});

Object.assign(TEXTS.en, {
  copyHint: "The file has your number and health records. Keep it to yourself.", saveCopy: "Save the file", copySaved: "Handed to the browser to download",
  copyPartial: "The file is incomplete. Some records are missing now: try again later",
});
