// The errors of the places subsystem.
"use strict";

Object.assign(TEXTS.zh, {
  placesAway: "暂时连不上，健康码不受影响",
  placesCodes: { no_outbreak: "本省目前没有疫情，行程卡和场所码已停用，不再记录", pass_missing: "请先用登录条登录", poster_invalid: "场所码无效或已停用，没有记录", consent_changed: "设置已在别处更改，请重新打开", not_scanned: "没有扫到：请允许使用相机，或拍一张场所码的照片" },
});

Object.assign(TEXTS.en, {
  placesAway: "No answer at the moment. Your code is not affected",
  placesCodes: { no_outbreak: "The province has no outbreak. Trips and visits are not recorded", pass_missing: "Sign in with a slip first", poster_invalid: "The poster is forged or has ended. Nothing was noted", consent_changed: "This was changed elsewhere. Open it again", not_scanned: "Nothing was scanned. Allow the camera, or take a photo of the poster" },
});
