// The words of the office's venues, searches and arrivals.
"use strict";

Object.assign(TEXTS.zh, {
  navVenues: "场所码", navSearches: "接触排查", noPlaces: "本省未启用行程卡和场所码", noVenues: "没有场所", venueName: "场所名称", venueCode: "场所代码", venueCounty: "区县", venueKind: "场所类型", findVenue: "查找",
  addVenue: "登记场所", addVenueHint: "宗教场所、医疗机构和律师事务所只记入本人手机。整张表格请用 qianma upload venues。", staysFor: (n) => `按 ${n} 分钟计`, diaryAlone: "只记入手机",
  posterOf: "场所码", posterUntil: "有效期至", posterSays: "自愿扫码。扫码不改变健康码的颜色。", showPoster: "查看", printPoster: "打印", endPoster: "停用", posterEnded: "已停用",
  venueKinds: { shop: "商店", market: "市场", restaurant: "餐饮", transport: "交通", leisure: "文体娱乐", school: "学校", workplace: "单位", hotel: "酒店", other: "其他", worship: "宗教场所", clinic: "医疗机构", law_office: "律师事务所" },
  askSearch: "申请排查", searchHint: "须有本省实验室的单管阳性，并由另一人在一天内批准。查到的人可在健康码上看到提示，排查次数向社会公开。名单另经批准才改变颜色。", searchMetres: "位置范围（米）", theCase: "阳性者",
  foundBySearch: "排查到的接触者", seeSearch: "查看排查",
  searchStates: { waiting: "待审批", lapsed: "已过期", partial: "数据不全", done: "已排查" }, approveSearch: "批准并排查", searchAgain: "再查一次", noSearches: "没有排查", searchesPublic: "本月排查公示", searchesRefused: "被拒",
  searchesWaiting: "待审批的接触排查", searchesUnseen: "暂时读不到待审批的接触排查", caseUnsearched: "不排查病例其他证件下的记录，请向本人了解。",
  searchPartial: "缺少另一运营商的记录或某天的密钥，或两个场所用了同一代码。请审批人稍后再查一次。", caseFell: "该阳性结果已不再有效。如属误报，请撤回本次排查的名单。", nFound: (n) => `查到 ${n} 人`, nobodyFound: "没有可列入的人",
  stayDay: "日期", byPosition: "位置相近", peopleFound: "查到人数", listAs: "列为", listedAs: { near: "时空伴随", close: "密切接触", without: "不列入" }, listFound: "生成名单",
  listAgain: "此处不保留上次的选择，再次生成名单时请重新选择。已在名单上的人不会因“不列入”而解除：请撤回原名单。",
  originRisks: { high: "出发地有高风险区", medium: "出发地有中风险区", none: "出发地没有风险区", unknown: "出发地风险不详" },
});
Object.assign(TEXTS.zh.settings, { trips: "行程卡和报备", card_days: "显示天数", no_stars: "不显示星号", from_high: "来自有高风险区的城市", from_medium: "来自有中风险区的城市", from_elsewhere: "来自其他地区" });
Object.assign(TEXTS.zh.refusals, {
  search_fallen: "本次排查的阳性结果已撤回，名单不能批准", venue_corrected: "此场所已更正过，本次未更改。如需改回，请另选有效期", search_changed: "排查结果已有变化，名单未批准。请重新生成名单", search_gone: "查不到本次排查，无法核对阳性结果，名单未批准", search_overtaken: "阳性结果仍有效，但已超过 14 天或有更早的阳性。名单可保留，更早的阳性请另行排查",
  case_unconfirmed: "此证件 14 天内没有本省实验室的有效新冠单管阳性，不能排查", search_needs_covid: "排查只用于新冠病例，目前没有新冠疫情。其他传染病请向病例了解接触者", search_lapsed: "超过一天未批准：请重新申请", search_needs_province: "超过 5000 人：请缩小范围，或由省级审批人批准",
  search_too_wide: "超过 50000 人：请缩小范围，或发起区域检测", poster_ended: "此场所码已停用：请换一个有效期", venue_code_taken: "此代码已属于另一场所：请换一个代码；更名须先停用原场所码",
});

Object.assign(TEXTS.en, {
  navVenues: "Venues", navSearches: "Searches", noPlaces: "This province does not run trips and visits", noVenues: "No venues", venueName: "Name", venueCode: "Code", venueCounty: "County", venueKind: "Kind of venue", findVenue: "Find",
  addVenue: "Register a venue", addVenueHint: "Places of worship, clinics and law offices stay in the phones' diaries. For a table, use qianma upload venues.", staysFor: (n) => `counts ${n} min`, diaryAlone: "diary only",
  posterOf: "Poster", posterUntil: "Last day", posterSays: "Scanning is voluntary, and changes no colour.", showPoster: "Show", printPoster: "Print", endPoster: "End it", posterEnded: "Ended",
  venueKinds: { shop: "Shop", market: "Market", restaurant: "Restaurant", transport: "Transport", leisure: "Leisure", school: "School", workplace: "Workplace", hotel: "Hotel", other: "Other", worship: "Place of worship", clinic: "Clinic", law_office: "Law office" },
  askSearch: "Ask for a search", searchHint: "It takes a positive single tube, and a second person within a day. Those found see a notice on their code, and the count is public. Only an approved list changes colours.", searchMetres: "Positions within (m)", theCase: "Case",
  foundBySearch: "Contacts from a search", seeSearch: "Open the search",
  searchStates: { waiting: "Waiting", lapsed: "Lapsed", partial: "Partial", done: "Done" }, approveSearch: "Approve and search", searchAgain: "Search again", noSearches: "No searches", searchesPublic: "This month's public counts", searchesRefused: "Refused",
  searchesWaiting: "Searches that wait", searchesUnseen: "Waiting searches cannot be read at the moment", caseUnsearched: "Visits under the case's other documents are not searched. Ask the person about them.",
  searchPartial: "The other carrier's visits or a day's key were missing, or two venues had one code. Have an approver search again later.", caseFell: "The positive no longer counts. If it was wrong, withdraw this search's list.", nFound: (n) => `${n} found`, nobodyFound: "Nobody to list",
  stayDay: "Day", byPosition: "Near by position", peopleFound: "People found", listAs: "List as", listedAs: { near: "Near a case", close: "Close contacts", without: "Leave out" }, listFound: "Make the list",
  listAgain: "Earlier choices are not kept here: make them again for each list. Leaving people out frees nobody who is on an earlier list: withdraw that one.",
  originRisks: { high: "high-risk areas there", medium: "medium-risk areas there", none: "no risk area there", unknown: "risk not known" },
});
Object.assign(TEXTS.en.settings, { trips: "Trip card and arrivals", card_days: "Days shown", no_stars: "No stars", from_high: "From a city with high risk", from_medium: "From a city with medium risk", from_elsewhere: "From elsewhere" });
Object.assign(TEXTS.en.refusals, {
  search_fallen: "The positive of this search was taken back. Its list cannot be approved", venue_corrected: "A later correction of this venue stands. To go back, choose another last day", search_changed: "The search no longer gives a row of this list. Refuse it, and have it made again", search_gone: "The search is not kept here, so its positive cannot be checked. Nothing was approved",
  search_overtaken: "The positive stands, but is over 14 days old, or there is an earlier one. Keep the list; an earlier positive takes another search",
  case_unconfirmed: "This document has no single tube of the last 14 days that counts as positive for COVID-19. Nothing was searched", search_needs_covid: "Searches are for COVID-19, which has no outbreak. Ask a case of another disease for their contacts", search_lapsed: "It was not approved within a day. Ask again", search_needs_province: "Over 5,000 people. Ask for fewer metres, or have the province approve",
  search_too_wide: "Over 50,000 people. Ask for fewer metres, or call a round", poster_ended: "This poster was ended. Give it another last day", venue_code_taken: "Another venue has this code. To rename one, end its posters first",
});
