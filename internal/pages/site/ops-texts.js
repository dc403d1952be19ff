// The words of the operator's page. What stands between ` is a command.
"use strict";

Object.assign(TEXTS.zh, {
  ops: "运行监控", views: { overview: "概况", processes: "进程", alerts: "告警", runs: "演练与压测" },
  carrierNames: { unicom: "联通", mobile: "移动", telecom: "电信" },
  subsystems: { nucleic: "核酸检测", places: "行程和场所", vaccine: "疫苗", display: "亮码", codeserver: "亮码服务器", middlestore: "中间库", backbone: "总线与目录" },
  services: { display: "亮码", nucleic: "采样与结果", vaccine: "接种登记" },
  groupName: (carrier, subsystem) => `${carrier}${subsystem}`, colonOf: (a, b) => `${a}：${b}`,
  allProcesses: "全部进程", wholeSubsystem: (name) => `两地的${name}`, someProcesses: (n, carriers) => `${carriers}的 ${n} 个进程`,

  perSecond: (n) => `每秒 ${n} 次`, trafficNow: (errors, latency) => `出错 ${errors} · p99 ${latency}`, noRequests: "没有请求",
  lastHour: "最近一小时", noSamples: "还没有数据：进程每 15 秒记录一次", uncounted: (who) => `曲线不含${who}：看不到它们的记录。`,
  charts: { requests: "每秒请求数", errors: "出错比例", latency: "响应时间", failed: "失败（5xx）", refused: "限流（429）",
    tests: "每秒检测数", lag: "两地同步延迟", delay: "结果到码用时" },
  flowNotes: {
    tests: (at) => `两个机房新登记的采样，${at}`, lag: (at) => `对方机房的检测数据有多旧，${at}`,
    delay: "从结果入库到亮码可以读到，平均值", noResults: "最近两分钟没有结果",
  },
  underWay: { drill: (name, at) => `正在演练：${name}，${at} 开始`, load: (name, at) => `正在压测：${name}，${at} 开始` },
  underWayMeans: "本页的故障和流量可能由它引起。影响到群众的，运行 `qianma drill abort` 中止。",
  opsLimits: "本页每 2 秒直接询问各进程。进程重启后曲线从头记录。备份是否按时完成，本页看不到。",

  states: { ready: "就绪", unready: "未就绪", unseen: "看不到" }, cannotSee: "从这里看不到", leaderMark: "主",
  groupReady: (n, of) => `${n} / ${of} 就绪`, holdsShards: (list) => list ? `分片 ${list}` : "没有分片，只转发",
  firstExpiry: "最早到期的证书", expiresOn: (day, left) => `${day}，还有 ${left}`, fullestDisk: "最满的磁盘", diskFree: (gb, share) => `还剩 ${gb} GB（${share}）`,
  opsColumns: {
    name: "进程", state: "状态", requests: "每秒请求", latency: "p99", behind: "落后条数", disk: "磁盘剩余", version: "版本", note: "说明",
    run: "名称", kind: "类型", verdict: "结果", ended_at: "结束时间",
  },
  lastSeen: (t) => `最后一次看到：${t}`, pastEvents: "本机看到的变化", nothingYet: "还没有变化",
  became: { unseen: (who) => `看不到了：${who}`, unready: (who) => `没有就绪：${who}`, ready: (who) => `恢复就绪：${who}` },

  runbookTitle: "处置手册",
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

  perSecond: (n) => `${n}/s`, trafficNow: (errors, latency) => `${errors} errors · p99 ${latency}`, noRequests: "No requests",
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
  opsLimits: "This page asks each process every 2 s. A process that restarts begins its hour again. Backups are not seen from here.",

  states: { ready: "ready", unready: "not ready", unseen: "unseen" }, cannotSee: "cannot be seen from here", leaderMark: "leader",
  groupReady: (n, of) => `${n} of ${of} ready`, holdsShards: (list) => list ? `shards ${list}` : "no shard: passes requests on",
  firstExpiry: "First certificate", expiresOn: (day, left) => `expires on ${day}, in ${left}`,
  fullestDisk: "Fullest disk", diskFree: (gb, share) => `${gb} GB free (${share})`,
  opsColumns: {
    name: "Process", state: "State", requests: "Requests/s", latency: "p99", behind: "Facts behind", disk: "Disk free", version: "Version", note: "Detail",
    run: "Name", kind: "Kind", verdict: "Outcome", ended_at: "Ended",
  },
  lastSeen: (t) => `last seen ${t}`, pastEvents: "Changes seen from this device", nothingYet: "Nothing yet",
  became: { unseen: (who) => `Unseen: ${who}`, unready: (who) => `Not ready: ${who}`, ready: (who) => `Ready again: ${who}` },

  runbookTitle: "Runbook",
  runKinds: { drill: "drill", load: "load" }, noRuns: "No reports yet", noRunsHint: "Make one with `qianma drill run` or `qianma load`",
  allRuns: "← Back to drills and load runs", noReport: "This report cannot be had now",
  runVerdicts: {
    "held": "passed", "objectives held": "passed", "missed": "failed: an objective", "objectives missed": "failed: an objective",
    "broken": "failed: wrong data", "ledger broken": "failed: wrong data", "broken, as it must be": "passed: the planted fault was found",
    "invalid run": "invalid run", "refused": "refused", "aborted": "aborted", "undo incomplete": "a fault was not undone",
  },
});
