// The words of risk areas, on the phone and in the office.
"use strict";

Object.assign(TEXTS.zh, {
  areaGrades: { high: "高风险", medium: "中风险" }, areaStates: { announced: "尚未生效", in_force: "生效中", ended: "已到期", lifted: "已解除" },
  areasColourNobody: "风险区本身不改变健康码的颜色。", areasOf: "地区", noAreas: "没有查到风险区", areasStale: "数据不是最新的，可能有遗漏。", nAreas: (n) => `${n} 个`,
  editionStates: { fresh: (t) => `全国名单截至 ${t}`, old: (t) => `全国名单截至 ${t}，已两天以上没有更新`, lapsed: (t) => `${t} 之后没有全国名单，外省情况不详`, none: "没有全国名单，外省情况不详" },
  areasAround: "我在风险区附近吗", areaPositionStays: "位置只在本机比对，不上传。", areaNoPosition: "没有取得准确位置：请允许精确定位", inArea: "您在范围内", areaMetres: (m) => `距您约 ${m} 米`,
  areasAroundFound: (n, rest) => `一公里内有 ${n} 个画了范围的风险区。` + (rest ? "另有风险区只有文字，请按地区查看。" : ""),
});

Object.assign(TEXTS.en, {
  areaGrades: { high: "High risk", medium: "Medium risk" }, areaStates: { announced: "Announced", in_force: "In force", ended: "Ended", lifted: "Lifted" },
  areasColourNobody: "An area by itself changes nobody's colour.", areasOf: "Where", noAreas: "No area is known", areasStale: "This is not the newest data. Some may be missing.", nAreas: (n) => `${n} in all`,
  editionStates: { fresh: (t) => `National list as of ${t}`, old: (t) => `National list as of ${t}, over two days old`, lapsed: (t) => `No data on other provinces since ${t}`, none: "No data on other provinces" },
  areasAround: "Am I near one?", areaPositionStays: "Your position stays on this phone.", areaNoPosition: "No precise position. Allow it, or choose a county", inArea: "You are inside", areaMetres: (m) => `about ${m} m away`,
  areasAroundFound: (n, rest) => `Outlines within a kilometre: ${n}. ` + (rest ? "Some areas have words alone. Choose your county to read them." : ""),
});
