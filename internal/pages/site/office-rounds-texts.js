// The words of the office's rounds.
"use strict";

Object.assign(TEXTS.zh, {
  navRounds: "区域检测", noRounds: "近 30 天没有区域检测", roundTitle: "名称", roundWhere: "范围", roundHome: "居住地", roundPlaces: "范围（地名或区划代码，用逗号分开）",
  callRound: "发起一轮检测", callHint: "批准后，范围内居民的健康码上会显示检测期限，颜色不变。请先导入户籍名册：住址未知的人不计入本轮。", roundOpens: "开始（北京时间）", roundCloses: "截止（北京时间）",
  roundTurnout: "检测进度", turnoutHint: "只统计住址已知的人：已申领健康码、已导入户籍名册或在名单中的居民。截止两小时后、三天内可以生成未检名单。名单另经批准才生效，一次阴性即解除。查看人员会记入审计日志。",
  countRound: "统计人数", nameDue: "查看未检人员", listMissed: "生成或更新未检名单", nobodyMissed: "没有人需要列入名单",
  stayOffList: "这些人此前已移出名单。如需全部列入，请撤回名单后重新生成",
  excuse: "登记免检", excuseHint: "只对本轮有效。隔离中和刚接种疫苗的人不用登记。", excusedNumbers: "证件号码（多人用逗号分开）", nthPerson: (n) => `第 ${n} 人：`, theOthers: "其余：",
  endRound: "取消本轮", endRoundHint: "取消后没有人算作漏检。已生效的名单须另行撤回。",
  roundStates: { announced: "尚未开始", open: "进行中", uploading: "已截止，等待上传", closed: "已截止，可生成名单", past: "已结束", ended: "已取消" },
  standings: { due: "未检", tested: "已采样", tested_late: "截止后补检", excused: "免检", isolated: "隔离管控中", vaccinated: "刚接种疫苗", moved_in: "开始后迁入", elsewhere: "上次在外地采样", unplaced: "乡镇不详", unknown: "暂时查不到", listed: "其他单位已列入" },
});
Object.assign(TEXTS.zh.proposedKinds, { round: "发起区域检测", round_end: "取消区域检测", round_excuse: "本轮免检" });
Object.assign(TEXTS.zh.refusals, {
  round_times: "时间不对：开始须在一天前至七天后之间，一轮两小时至七天，且须在截止前四小时批准", round_divisions: "范围须是本辖区内的 1 至 64 个区划", round_limit: "本单位已有 32 轮尚未截止：请合并或取消",
  round_no_outbreak: "区域检测只用于新冠：范围须在生效的新冠疫情之内",
  round_unknown: "没有这一轮检测", round_ended: "这一轮已取消，或疫情已结束：请撤回它的名单；重新发起须换名称或时间", round_not_over: "截止两小时后才能生成或批准名单：采样点可能还在上传",
  round_too_old: "这一轮已截止三天以上：请另行发起", round_data_behind: "两家运营商的数据还没有到齐，可能误列已检测的人：请稍后再试",
  round_list_unread: "名单上有人的记录暂时查不全，还不能批准：请稍后再试；一直如此的，请为更新名单时列出的人登记免检",
  round_not_owed: "登记的居住地不在本轮范围或本辖区内", round_listed: "此人已因本轮漏检被管控：请办理解除", round_list_outdated: "名单上有人的采样、接种、管控记录或免检刚刚到达，或已被其他单位列入：请经办人在“区域检测”里更新名单",
});

Object.assign(TEXTS.en, {
  navRounds: "Rounds", noRounds: "No rounds in the last 30 days", roundTitle: "Title", roundWhere: "Where", roundHome: "Home", roundPlaces: "Divisions (names or codes, with commas)",
  callRound: "Call a round", callHint: "Once it is approved, the codes of those who live there say by when to be tested. No colour changes. Upload the household register first: a round does not count people whose home is unknown.", roundOpens: "Opens (China time)", roundCloses: "Closes (China time)",
  roundTurnout: "Turnout", turnoutHint: "Only people whose home is known from an application, a household register or a list are counted. From two hours to three days after the closing, those who missed it can be listed. The list needs its own approval, and one negative ends it. Names that are shown are audited.",
  countRound: "Count", nameDue: "Show who is due", listMissed: "Make or update the list", nobodyMissed: "There is nobody to list",
  stayOffList: "They were taken off the list earlier. To list them all, withdraw the list and make it again",
  excuse: "Excuse", excuseHint: "For this round alone. People in isolation or with a fresh dose need none.", excusedNumbers: "Numbers of documents, with commas", nthPerson: (n) => `Person ${n}: `, theOthers: "The others: ",
  endRound: "Call it off", endRoundHint: "Nobody has missed it then. A list in force has to be withdrawn by itself.",
  roundStates: { announced: "Announced", open: "Open", uploading: "Closed, uploads awaited", closed: "Closed, can be listed", past: "Past", ended: "Called off" },
  standings: { due: "Due", tested: "Swabbed", tested_late: "Swabbed late", excused: "Excused", isolated: "In isolation", vaccinated: "Just vaccinated", moved_in: "Moved in", elsewhere: "Last swabbed elsewhere", unplaced: "Township unknown", unknown: "Cannot be read", listed: "Listed by another office" },
});
Object.assign(TEXTS.en.proposedKinds, { round: "Call a round of tests", round_end: "Call a round off", round_excuse: "Excuse from a round" });
Object.assign(TEXTS.en.refusals, {
  round_times: "A round opens between a day ago and seven days ahead, lasts two hours to seven days, and is approved four hours before it closes", round_divisions: "Name 1 to 64 divisions within your territory",
  round_limit: "This office has 32 rounds that have not closed. Join some, or call one off", round_unknown: "There is no such round",
  round_no_outbreak: "A round is for COVID-19. Name only divisions within an outbreak of it",
  round_ended: "The round was called off, or its outbreak has ended. Withdraw its list. A new round needs another title or time", round_not_over: "Booths may still upload. Wait until two hours after the closing",
  round_too_old: "The round closed more than three days ago. Call a new one", round_data_behind: "Not all data of both carriers has arrived, so tested people could be listed. Try again later",
  round_list_unread: "Not all about some of its people can be read, so the list cannot be approved yet. If that lasts, excuse those who are named when it is updated",
  round_not_owed: "Not known to live in both the round and your territory", round_listed: "Listed for this round already. Release them",
  round_list_outdated: "Swabs, doses, restrictions, excuses or rows of another office have arrived for people on the list. Have its maker update it under Rounds",
});
