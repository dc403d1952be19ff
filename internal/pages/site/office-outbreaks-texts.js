// The words of the office's outbreaks and measures.
"use strict";

Object.assign(TEXTS.zh, {
  navOutbreaks: "疫情", covid: "新型冠状病毒感染", declareOutbreak: "宣布疫情", renewOutbreak: "延期", endOutbreak: "终止疫情", untilEnded: "直至两人决定终止",
  whichDisease: "传染病", outbreakDivision: "范围（省、市或区县）", outbreakUntil: "结束时间（90 天内）", outbreakReason: "理由（将公开，勿写人名）",
  imposeMeasure: "其他传染病的措施", liftMeasure: "解除措施", whichMeasure: "措施", measureFrom: "发病或末次接触日期", measureEvidence: "依据（勿写人名）", diseasesToCall: "其他传染病待通知", underMeasures: "措施中的人员", isExempt: "已免除",
  turnedPeople: (n) => `${n} 人`, nobodyTurns: "没有人的码会变色", noOutbreakOfIt: "该病目前没有生效的疫情，没有人的码会变色", turnsUnknown: "未能核对所有人，可能还有人会变色：请重新打开",
  outbreakStates: { in_force: "生效中", lapsed: "已到期", ended: "已终止", declared: "宣布", renewed: "延期" },
  outbreakEffects: {
    outbreak: "批准后，该病的检测结果和措施即影响此范围内人员的码。任何人都能看到。", outbreak_renewal: "该病继续影响此范围内人员的码。任何人都能看到。",
    outbreak_end: "该病的检测结果和措施不再影响此范围内人员的码，另有疫情覆盖的除外。全省最后一个疫情终止后，场所码、行程卡和省际互认即停止。",
  },
  diseaseCauses: { positive: "检测阳性", retest: "需单人复核", suspicion: "需实验室检测", case: "病例", contact: "接触者" },
});
Object.assign(TEXTS.zh.proposedKinds, { disease: "发布传染病文件", outbreak: "宣布疫情", outbreak_renewal: "疫情延期", outbreak_end: "终止疫情", measure: "传染病措施", measure_lift: "解除传染病措施" });
Object.assign(TEXTS.zh.taskKinds, { disease: "其他传染病的检测结果" });
Object.assign(TEXTS.zh.workKinds, { diseases: "其他传染病的检测结果" });
Object.assign(TEXTS.zh.appealTargets, { measure: "传染病措施" });
Object.assign(TEXTS.zh.otherReasons, { disease_positive: "其他传染病阳性", disease_retest: "其他传染病待复核", disease_measure: "其他传染病的措施", nothing_applies: "没有适用的措施" });
Object.assign(TEXTS.zh.refusals, {
  disease_unknown: "没有发布这种传染病", disease_changed: "提案之后已发布了新的版本：请核对后重新提交", disease_invalid: "文件有错，或其中的代码已被另一种传染病使用",
  outbreak_territory: "范围须是本辖区内的省、市或区县", outbreak_times: "结束时间须在将来的 90 天内；延期须晚于原定时间", outbreak_exists: "此范围已宣布该病的疫情：请办理延期或终止",
  no_outbreak: "没有相应的生效疫情，不能办理", outbreak_changed: "提案之后这次疫情已有别的决定：请查看后重新提交", measure_cause: "该病没有这种措施",
  measure_times: "日期不能在将来，措施也不能已经期满", measure_outside: "此人的居住地和采样地都不在本辖区的疫情范围内", measure_lifted: "这项措施已解除；新的接触请填新的日期",
});

Object.assign(TEXTS.en, {
  navOutbreaks: "Outbreaks", covid: "COVID-19", declareOutbreak: "Declare an outbreak", renewOutbreak: "Renew", endOutbreak: "End the outbreak", untilEnded: "Until two people end it",
  whichDisease: "Disease", outbreakDivision: "Province, city or county", outbreakUntil: "End, within 90 days", outbreakReason: "Reason (public: name nobody)",
  imposeMeasure: "Measure of another disease", liftMeasure: "Lift the measure", whichMeasure: "Measure", measureFrom: "Day of onset or last contact", measureEvidence: "Evidence (name nobody)",
  diseasesToCall: "Other diseases to call", underMeasures: "People under measures", isExempt: "Exempt",
  turnedPeople: (n) => `people: ${n}`, nobodyTurns: "Nobody's colour would change", noOutbreakOfIt: "No outbreak of it is in force, so nobody's colour would change",
  turnsUnknown: "Not everybody could be judged, so more may change colour. Open this again",
  outbreakStates: { in_force: "In force", lapsed: "Lapsed", ended: "Ended", declared: "Declared", renewed: "Renewed" },
  outbreakEffects: {
    outbreak: "From its approval on, its results and measures colour the people of this territory. Anybody can read this.",
    outbreak_renewal: "It goes on colouring the people of this territory. Anybody can read this.",
    outbreak_end: "Its tests and measures colour nobody there any more, unless another outbreak of it covers them. With the last outbreak of the province, visits, trips and the exchange stop.",
  },
  diseaseCauses: { positive: "Positive", retest: "Needs a single retest", suspicion: "Needs a lab test", case: "Case", contact: "Contact" },
});
Object.assign(TEXTS.en.proposedKinds, {
  disease: "Publish a disease", outbreak: "Declare an outbreak", outbreak_renewal: "Renew an outbreak", outbreak_end: "End an outbreak", measure: "Measure of a disease", measure_lift: "Lift a disease's measures",
});
Object.assign(TEXTS.en.taskKinds, { disease: "Result of another disease" });
Object.assign(TEXTS.en.workKinds, { diseases: "Results of other diseases" });
Object.assign(TEXTS.en.appealTargets, { measure: "Measure" });
Object.assign(TEXTS.en.otherReasons, {
  disease_positive: "Positive for another disease", disease_retest: "Retest for another disease", disease_measure: "Measure of another disease", nothing_applies: "No measure applies",
});
Object.assign(TEXTS.en.refusals, {
  disease_unknown: "No such disease is published", disease_changed: "Another version was published since. Compare them, and propose it again",
  disease_invalid: "The file has faults, or another disease has one of its codes",
  outbreak_territory: "Name the province, a city or a county of your territory", outbreak_times: "The end must lie within the next 90 days; a renewal's, after the present one",
  outbreak_exists: "This disease is declared there already. Renew it or end it", no_outbreak: "This takes an outbreak that is in force there",
  outbreak_changed: "Something else was decided about this outbreak since. Look at it, and decide again", measure_cause: "The disease has no such measure",
  measure_times: "The day must not lie ahead, nor the term be over", measure_outside: "The person neither lives nor was swabbed in your part of an outbreak's territory",
  measure_lifted: "This measure was lifted. A new exposure has another day",
});
