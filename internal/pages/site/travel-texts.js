// The words of a traveller's screen.
"use strict";

Object.assign(TEXTS.zh, {
  myArrivals: "已报备的行程", theirMeasures: "外省的管控措施", theirTests: "外省的核酸检测", theirDoses: "外省的疫苗接种", toldTo: "本省向谁提供了记录", theHub: "国家平台",
  askStates: { asking: "正在查询", heard: "已收到记录", unanswered: "对方尚未答复", not_a_peer: "未与本省互认，查不到" },
  followedUntil: (t) => `同步至 ${t}`, followedNoMore: "已停止同步", endArrival: "停止同步", endArrivalSure: "将最后查询一次；如有管控、异常或未出的结果，会同步到其结束。确定请再按一次",
  stillChecked: "待对方答复，且管控、异常或未出的结果了结后，即停止同步", setAsideHere: "本省不予采用", coloursNobody: "现在不影响颜色",
  theirCauses: { confirmed: "确诊病例", asymptomatic: "无症状感染者", initial_positive: "初筛阳性", close_contact: "密切接触者", entrant: "境外入境人员" },
  cameFromCity: "城市", goesTo: "到达区县", goesToTownship: "乡镇（街道）", townshipHint: "填写到达地后，当地工作人员会看到这次报备，并可能联系您。",
  cameFrom: "从哪个省来", alsoFrom: "还去过（可不填）", arrivalDay: "到达日期", cameBy: "交通方式（可不填）", means: { rail: "火车", air: "飞机", road: "汽车", water: "轮船", other: "其他" },
  arrivalHint: "证件号码将加密发给所选省份（或经国家平台转交），用于在 14 天内同步核酸、疫苗和全国性管控措施。可提前停止。", declareArrival: "同意并报备", arrivalDeclared: "已报备",
  otherProvinces: "没有您要选的省份？请带证件和检测报告到当地疾控部门录入。", noPeers: "本省尚未与外省互认。请带证件和检测报告到当地疾控部门录入。",
  arrivalCodes: {
    no_peer: "所选省份未与本省互认，没有报备", document_needed: "请填写此人的证件号码，再按一次", document_doubtful: "证件号码像是有误，没有向外省查询。请与证件核对",
    no_outbreak: "本省目前没有疫情，无需报备", too_many_arrivals: "报备次数已到上限，请联系社区",
  },
});

Object.assign(TEXTS.en, {
  myArrivals: "Declared arrivals", theirMeasures: "Measures of other provinces", theirTests: "Tests in other provinces", theirDoses: "Doses in other provinces",
  toldTo: "Whom this province has told", theHub: "The national hub",
  askStates: { asking: "being asked", heard: "has answered", unanswered: "has not answered yet", not_a_peer: "cannot be asked from here" },
  followedUntil: (t) => `Followed until ${t}`, followedNoMore: "No longer followed", endArrival: "Stop following",
  endArrivalSure: "It is asked a last time, and for as long as a measure or a result is open. Press again to stop",
  stillChecked: "Following stops once the province has answered, and no measure or result is open",
  setAsideHere: "set aside in this province", coloursNobody: "does not affect the colour now",
  theirCauses: { confirmed: "Confirmed case", asymptomatic: "Infected without symptoms", initial_positive: "Initial positive", close_contact: "Close contact", entrant: "Arrived from abroad" },
  cameFromCity: "City", goesTo: "Going to", goesToTownship: "Township", townshipHint: "If you say where you go, its office sees this arrival and may call you.",
  cameFrom: "Coming from", alsoFrom: "Also visited (optional)", arrivalDay: "Day of arrival", cameBy: "By (optional)", means: { rail: "Rail", air: "Air", road: "Road", water: "Water", other: "Other" },
  arrivalHint: "The document's number goes to these provinces, encrypted, or through the national hub. For 14 days they report tests, doses and national measures. You can stop that early.",
  declareArrival: "Agree and declare", arrivalDeclared: "Declared",
  otherProvinces: "Is your province missing? Take your document and the test report to the local disease control office.",
  noPeers: "This province exchanges records with no other yet. Take your document and the test report to the local disease control office.",
  arrivalCodes: {
    no_outbreak: "The province has no outbreak. No arrival has to be declared",
    no_peer: "These provinces cannot be asked from here. Nothing was declared", document_needed: "Enter the number of this person's document, and press again",
    document_doubtful: "The number looks mistyped, so nobody was asked. Compare it with the document", too_many_arrivals: "Too many arrivals are declared. Ask your community",
  },
});
