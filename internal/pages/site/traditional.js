// Traditional characters for the simplified ones that the pages and the reasons
// of colours are written with. A character that is not here stands for itself.
"use strict";

const SIMPLIFIED = "带错与东个为义乡于从儿关内写减剂办务动区医单县参发号后员国处备复头学实对尽并库应开当录总扫护报拨挥据摄数断无旧时显暂机条来枪样检毕没测点热状电监盘码确离种筛签类红纳线组结给络统绪维绿编网联节营观触记许访证诊试询误说请读贵车转辆输过运还这进连采里钟钥铜链键镇长门闭问间队阳阴险随页顺题颜风验黄决别变级计诉载会场听绝认话赋冈岗凤庆习岭云织宁万兴贞丰谟册龙凯巩锦剑匀瓮独罗坝乌汇绥余业两书仅传几凭划则响审将怀择换构标横浏满现称约继续规览设谁负责贴远迟选销项须预领齐软训调质论嘱态导虚权丢况纸觉难泻药么紧";
const TRADITIONAL = "帶錯與東個為義鄉於從兒關內寫減劑辦務動區醫單縣參發號後員國處備複頭學實對盡並庫應開當錄總掃護報撥揮據攝數斷無舊時顯暫機條來槍樣檢畢沒測點熱狀電監盤碼確離種篩簽類紅納線組結給絡統緒維綠編網聯節營觀觸記許訪證診試詢誤說請讀貴車轉輛輸過運還這進連採裡鐘鑰銅鏈鍵鎮長門閉問間隊陽陰險隨頁順題顏風驗黃決別變級計訴載會場聽絕認話賦岡崗鳳慶習嶺雲織寧萬興貞豐謨冊龍凱鞏錦劍勻甕獨羅壩烏匯綏餘業兩書僅傳幾憑劃則響審將懷擇換構標橫瀏滿現稱約繼續規覽設誰負責貼遠遲選銷項須預領齊軟訓調質論囑態導虛權丟況紙覺難瀉藥麼緊";

function traditional(text) {
  let out = "";
  for (const c of text) {
    const i = SIMPLIFIED.indexOf(c);
    out += i < 0 ? c : TRADITIONAL[i];
  }
  return out;
}
