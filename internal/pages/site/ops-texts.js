// The words of the operator's page. What stands between ` is a command.
"use strict";

Object.assign(TEXTS.zh, {
  ops: "运行监控", views: { overview: "概况", processes: "进程", alerts: "告警", runs: "演练与压测" },
  carrierNames: { unicom: "联通", mobile: "移动", telecom: "电信" },
  subsystems: { nucleic: "核酸检测", places: "行程和场所", vaccine: "疫苗", display: "亮码", codeserver: "亮码服务器", middlestore: "中间库", backbone: "总线与目录" },
  services: { display: "亮码", nucleic: "采样与结果", vaccine: "接种登记" },
  groupName: (carrier, subsystem) => `${carrier}${subsystem}`, colonOf: (a, b) => `${a}：${b}`,
  allProcesses: "全部进程", wholeSubsystem: (name) => `两地的${name}`, someProcesses: (n, carriers) => `${carriers}的 ${n} 个进程`,

  allWell: "一切正常", allWellMeans: (n) => `群众能亮码、采样和登记接种；${n} 个进程全部就绪，没有触发告警`, served: "群众仍能正常使用",
  looking: "正在查看各进程…", opsOffline: "本机没有网络", opsRefused: "本设备无权查看运行状态", notKnown: "服务是否正常，现在无法判断",
  verdicts: {
    down: (s) => `${s}已中断`, failed: (s) => `${s}有请求失败`, refused: (s) => `${s}有请求被限流`, old: () => "亮码缺少数据，绿码会变黄",
    missing: (s) => `${s}缺少数据`, unseen: (s) => `${s}是否可用，无法判断`,
  },
  causeCount: (first, more) => more ? `${first}，另有 ${more} 项需要处理` : first,
  serviceStates: {
    served: "正常", partly: (carriers) => `由${carriers}提供`, old: "绿码会变黄", failed: "有请求失败", refused: "正在限流", down: "已中断", unseen: "看不到",
    missing: "缺少数据",
  },
  trafficNow: (n, errors, latency) => `每秒 ${n} 次 · 出错 ${errors} · p99 ${latency}`, noRequests: "没有请求",

  causes: {
    unseen: (who) => `从这里看不到：${who}`, unready: (who) => `没有就绪：${who}`, leaderless: (who) => `没有主节点：${who}`,
    failed: (s, share) => `${s}：${share} 的请求失败`, refused: (s, share) => `${s}：${share} 的请求被限流`, mute: (who) => `看不到流量和告警：${who}`,
    missing: (what) => `本省有过的数据不见了：${what}`,
  },
  sinceLabel: "开始时间", effectLabel: "影响", whereLabel: "涉及", adviceLabel: "怎么办", alertsLabel: "对应告警",
  lasting: (span) => `，已持续 ${span}`, sinceUnknown: "不详，本页开始查看时已是如此", andMore: (n) => `另有 ${n} 个进程，见“告警”和“进程”`,
  noEffect: "其余进程可以顶替，群众不受影响",
  stillHeard: "其他进程仍能收到它的数据：问题多半出在本机到它的网络",
  checkOwnLine: "先检查本机的网络和代理，再在控制机上运行 `qianma status` 核实。",
  unreadyAdvice: "刚启动的进程追上数据后会自行就绪。迟迟不好，运行 `qianma status` 并查看它的日志。",
  missingMeans: "有回应的进程都没有这些数据。缺少核酸或亮码的数据时，没有人是绿码。",
  missingAdvice: "正在恢复备份的，再运行一次 `qianma restore`。否则先启动停止的进程；磁盘全部丢失的，见 `docs/incidents/recovery.md`。",
  muteMeans: "这些进程已就绪，但没有报告流量和告警：曲线里没有它们。", muteAdvice: "旧版本不报告，升级完成即可。否则运行 `qianma status` 并查看它的日志。",

  lastHour: "最近一小时", noSamples: "还没有数据：进程每 15 秒记录一次", uncounted: (who) => `曲线不含${who}：看不到它们的记录。`,
  charts: { requests: "每秒请求数", errors: "出错比例", latency: "响应时间", failed: "失败（5xx）", refused: "限流（429）",
    tests: "每秒检测数", lag: "两地同步延迟", delay: "结果到码用时" },
  flowNotes: {
    tests: (at) => `两个机房新登记的采样，${at}`, lag: (at) => `对方机房的检测数据有多旧，${at}`,
    delay: "从结果入库到亮码可以读到，平均值", noResults: "最近两分钟没有结果",
  },
  underWay: { drill: (name, at) => `正在演练：${name}，${at} 开始`, load: (name, at) => `正在压测：${name}，${at} 开始` },
  underWayMeans: "本页的故障和流量可能由它引起。影响到群众的，运行 `qianma drill abort` 中止。",
  exerciseAdvice: { drill: "多半是演练造成的，演练会自行恢复。演练结束后仍然如此：", load: "可能是压测造成的。压测结束后仍然如此：" },
  opsLimits: "本页每 2 秒直接询问各进程。进程重启后曲线从头记录。备份是否按时完成，本页看不到。",

  states: { ready: "就绪", unready: "未就绪", unseen: "看不到" }, cannotSee: "从这里看不到", leaderMark: "主",
  groupReady: (n, of, more) => `${n} / ${of} 就绪${more && "，" + more}`, writesStopped: "没有主节点，不能写入",
  shardsHalted: (list) => `看不到分片 ${list} 的主节点`, holdsShards: (list) => list ? `分片 ${list}` : "没有分片，只转发",
  spareReplicas: (n) => n ? `还可停 ${n} 个` : "再停一个就不能写入", spareStores: (n) => n ? `还可停 ${n} 个` : "再停一个就改用对方的",
  firstExpiry: "最早到期的证书", expiresOn: (day, left) => `${day}，还有 ${left}`, fullestDisk: "最满的磁盘", diskFree: (gb, share) => `还剩 ${gb} GB（${share}）`,
  opsColumns: {
    name: "进程", state: "状态", requests: "每秒请求", latency: "p99", behind: "落后条数", disk: "磁盘剩余", version: "版本", note: "说明",
    alert: "告警", firing: "状态", since: "开始时间", run: "名称", kind: "类型", verdict: "结果", ended_at: "结束时间",
  },
  lastSeen: (t) => `最后一次看到：${t}`, pastEvents: "本机看到的变化", nothingYet: "还没有变化",
  became: { unseen: (who) => `看不到了：${who}`, unready: (who) => `没有就绪：${who}`, ready: (who) => `恢复就绪：${who}` },

  firing: "已触发", pending: "观察中", noAlerts: "看得到的进程都没有告警", runbookTitle: "处置手册",
  alertsHint: "各进程根据自己的指标判断，名称与 Prometheus 的规则相同。条件持续到规定时长之前为“观察中”。",

  runKinds: { drill: "演练", load: "压测" }, noRuns: "还没有报告", noRunsHint: "用 `qianma drill run` 或 `qianma load` 做一次",
  allRuns: "← 返回演练与压测", noReport: "现在取不到这份报告",
  runVerdicts: {
    "held": "通过", "objectives held": "达标", "missed": "未达标", "objectives missed": "未达标", "broken": "数据有错", "ledger broken": "数据有错",
    "broken, as it must be": "按预期出错", "invalid run": "测量无效", "refused": "没有执行", "aborted": "已中止", "undo incomplete": "故障没有撤净",
  },
});

Object.assign(TEXTS.en, {
  ops: "Operations", views: { overview: "Overview", processes: "Processes", alerts: "Alerts", runs: "Drills and load runs" },
  carrierNames: { unicom: "Unicom", mobile: "Mobile", telecom: "Telecom" },
  subsystems: { nucleic: "Tests", vaccine: "Vaccine", places: "Trips and visits", display: "Codes", codeserver: "Code server", middlestore: "Middle store", backbone: "Broker and registry" },
  services: { display: "Showing codes", nucleic: "Swabs and results", vaccine: "Recording doses" },
  groupName: (carrier, subsystem) => `${subsystem} at ${carrier}`, colonOf: (a, b) => `${a}: ${b}`,
  allProcesses: "all processes", wholeSubsystem: (name) => `${name} at both carriers`, someProcesses: (n, carriers) => `${n} processes of ${carriers}`,

  allWell: "All is well", allWellMeans: (n) => `People are served, all ${n} processes are ready, and no alert fires`, served: "People are still served",
  looking: "Asking the processes…", opsOffline: "This device is offline", opsRefused: "This device may not see the processes",
  notKnown: "Whether people are served is not known",
  verdicts: {
    down: (s) => `Stopped: ${s}`, failed: (s) => `Requests fail: ${s}`, refused: (s) => `Requests are refused: ${s}`, old: () => "Codes lack their data, and green ones turn yellow",
    missing: (s) => `Data is missing: ${s}`, unseen: (s) => `Not known to work: ${s}`,
  },
  causeCount: (first, more) => more ? `${first}; and ${more} more` : first,
  serviceStates: {
    served: "Working", partly: (carriers) => `Served by ${carriers}`, old: "Green turns yellow", failed: "Failing", refused: "Refusing",
    down: "Stopped", unseen: "Unseen", missing: "Data missing",
  },
  trafficNow: (n, errors, latency) => `${n}/s · ${errors} errors · p99 ${latency}`, noRequests: "No requests",

  causes: {
    unseen: (who) => `Cannot be seen from here: ${who}`, unready: (who) => `Not ready: ${who}`, leaderless: (who) => `No leader: ${who}`,
    failed: (s, share) => `${s}: ${share} of requests fail`, refused: (s, share) => `${s}: ${share} of requests are refused`,
    mute: (who) => `Traffic and alerts are unseen: ${who}`, missing: (what) => `Facts that the province has had are missing: ${what}`,
  },
  sinceLabel: "Since", effectLabel: "Effect", whereLabel: "Where", adviceLabel: "What to do", alertsLabel: "Alerts",
  lasting: (span) => `, for ${span}`, sinceUnknown: "Before this page began to look", andMore: (n) => `and ${n} more: see Alerts and Processes`,
  noEffect: "Other processes stand in, and people notice nothing",
  stillHeard: "Other processes still get its data, so the fault is probably between it and this device",
  checkOwnLine: "Check this device's network and the proxy, then run `qianma status` on the control machine.",
  unreadyAdvice: "A process that has just started is ready once it has caught up. If this lasts, run `qianma status` and read its log.",
  missingMeans: "No process that answers holds them. While those of tests or codes are missing, nobody is green.",
  missingAdvice: "If a restore is under way, run `qianma restore` again. Otherwise start what is down; if all disks are lost, see `docs/incidents/recovery.md`.",
  muteMeans: "These processes are ready but report no traffic and no alerts, so the charts lack them.",
  muteAdvice: "Older builds do not report, so finish the upgrade. Otherwise run `qianma status` and read the log.",

  lastHour: "The last hour", noSamples: "No data yet. Processes take a sample every 15 s",
  uncounted: (who) => `Not in the charts, because unseen: ${who}.`,
  charts: { requests: "Requests a second", errors: "Errors", latency: "Latency", failed: "failed (5xx)", refused: "refused (429)",
    tests: "Tests a second", lag: "Lag between carriers", delay: "Result to code" },
  flowNotes: {
    tests: (at) => `New swabs at both carriers, ${at}`, lag: (at) => `Age of the other carrier's tests, ${at}`,
    delay: "Mean time from its commit until codes can read it", noResults: "No result in the last two minutes",
  },
  underWay: { drill: (name, at) => `A drill is under way: ${name}, since ${at}`, load: (name, at) => `A load run is under way: ${name}, since ${at}` },
  underWayMeans: "It may cause the faults and the traffic on this page. If people suffer, end it with `qianma drill abort`.",
  exerciseAdvice: {
    drill: "The drill is the likely cause, and undoes its faults itself. If this outlasts the drill: ",
    load: "The load run may be the cause. If this outlasts the run: ",
  },
  opsLimits: "This page asks each process every 2 s. A process that restarts begins its hour again. Backups are not seen from here.",

  states: { ready: "ready", unready: "not ready", unseen: "unseen" }, cannotSee: "cannot be seen from here", leaderMark: "leader",
  groupReady: (n, of, more) => `${n} of ${of} ready${more && ", " + more}`, writesStopped: "no leader, so no writes",
  shardsHalted: (list) => `no leader is seen of shard ${list}`, holdsShards: (list) => list ? `shards ${list}` : "no shard: passes requests on",
  spareReplicas: (n) => n ? `${n} may stop` : "one more stops writes", spareStores: (n) => n ? `${n} may stop` : "after it the other carrier's are used",
  firstExpiry: "First certificate", expiresOn: (day, left) => `expires on ${day}, in ${left}`,
  fullestDisk: "Fullest disk", diskFree: (gb, share) => `${gb} GB free (${share})`,
  opsColumns: {
    name: "Process", state: "State", requests: "Requests/s", latency: "p99", behind: "Facts behind", disk: "Disk free", version: "Version", note: "Detail",
    alert: "Alert", firing: "State", since: "Since", run: "Name", kind: "Kind", verdict: "Outcome", ended_at: "Ended",
  },
  lastSeen: (t) => `last seen ${t}`, pastEvents: "Changes seen from this device", nothingYet: "Nothing yet",
  became: { unseen: (who) => `Unseen: ${who}`, unready: (who) => `Not ready: ${who}`, ready: (who) => `Ready again: ${who}` },

  firing: "firing", pending: "pending", noAlerts: "No process that is seen has an alert", runbookTitle: "Runbook",
  alertsHint: "Each process works these out from its own metrics, under the names of the rules for Prometheus. An alert is pending until it has lasted.",

  runKinds: { drill: "drill", load: "load" }, noRuns: "No reports yet", noRunsHint: "Make one with `qianma drill run` or `qianma load`",
  allRuns: "← Back to drills and load runs", noReport: "This report cannot be had now",
  runVerdicts: {
    "held": "passed", "objectives held": "passed", "missed": "failed: an objective", "objectives missed": "failed: an objective",
    "broken": "failed: wrong data", "ledger broken": "failed: wrong data", "broken, as it must be": "passed: the planted fault was found",
    "invalid run": "invalid run", "refused": "refused", "aborted": "aborted", "undo incomplete": "a fault was not undone",
  },
});
