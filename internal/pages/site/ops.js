// The operator's page: are people served, since when not, and what to do.
"use strict";

let subject = "display"; // the subsystem whose traffic is drawn
let chartsDrawn = "", tables = {};

const carrierName = (carrier) => store.read("carrierNames", {})[carrier] || (T().carrierNames[carrier] ? ui.t("carrierNames." + carrier) : carrier);
const subsystemName = (subsystem) => T().subsystems[subsystem] ? ui.t("subsystems." + subsystem) : subsystem;
const groupName = (p) => ui.t("groupName", carrierName(p.carrier), subsystemName(p.subsystem));
const listed = (names) => names.join(ui.say("、", ", "));
const rounded = (n) => ui.number(n >= 100 ? Math.round(n) : Number(n.toPrecision(2)));
const percent = (share) => rounded(100 * share) + "%";
const millis = (ms) => ms >= 1000 ? rounded(ms / 1000) + " s" : rounded(ms) + " ms";
const withCode = (text) => text.split("`").map((part, i) => i % 2 ? ui.el("code", {}, part) : part);

// update leaves alone what has not changed: a selection stays, and a screen reader repeats nothing.
function update(box, ...children) {
  const fresh = ui.put(box.cloneNode(), children);
  if (!fresh.isEqualNode(box)) ui.put(box, Array.from(fresh.childNodes));
}

// whoIs names processes as briefly as is exact: a carrier, a subsystem, a group, one by its name, or a count.
function whoIs(processes) {
  const p = processes[0], are = (all) => all.length === processes.length && all.every((other) => processes.includes(other));
  if (are(doors.list)) return ui.t("allProcesses");
  if (are(processesOf(p.carrier))) return carrierName(p.carrier);
  if (are(processesOf("", p.subsystem))) return ui.t("wholeSubsystem", subsystemName(p.subsystem));
  if (are(processesOf(p.carrier, p.subsystem))) return groupName(p);
  return processes.length === 1 ? p.name : ui.t("someProcesses", processes.length, listed(carriersOf(processes).map(carrierName)));
}

function causeTitle(c) {
  if (c.kind === "alert") return runbookOf(c.alert, 0);
  if (c.kind === "missing") return ui.t("causes.missing", listed(c.subsystems.map(subsystemName)));
  if (c.service) return ui.t("causes." + c.kind, ui.t("services." + c.service.subsystem), percent(c.service.sum[c.kind] / c.service.sum.requests));
  return ui.t("causes." + (c.alert === "QianmaNoLeader" ? "leaderless" : c.kind), whoIs(c.processes));
}

// runbookOf is an alert's title (0), meaning (1) or what to do (2). A newer build may have alerts that this page lacks.
const runbookOf = (name, part) => T().runbook[name] ? ui.t(`runbook.${name}.${part}`) : [name, "", "`docs/alerts.md`"][part];

function groupLine(group) {
  const g = groupState(group), store = FOLLOWS[group[0].subsystem];
  if (!group.some(answers)) return ui.t("states.unseen");
  const spare = g.spare === null ? "" : ui.t(store ? "spareStores" : "spareReplicas", g.spare);
  return ui.t("groupReady", g.ready, group.length, g.halted.length ? ui.t("shardsHalted", g.halted.join(", ")) : g.stopped ? ui.t("writesStopped") : spare);
}

function effectOf(c, services) {
  if (c.kind === "mute" || c.kind === "missing") return ui.t(c.kind + "Means");
  if (c.kind !== "unseen" && c.kind !== "unready") return runbookOf(c.alert, 1);
  const subsystems = subsystemsOf(c.processes), touched = services.filter((s) => subsystems.includes(s.subsystem) && s.state !== "served");
  const lines = distinct(touched.map(serviceWords)).map((words) =>
    ui.t("colonOf", listed(touched.filter((s) => serviceWords(s) === words).map((s) => ui.t("services." + s.subsystem))), words));
  for (const group of groupsOf(c.processes)) if (group.some(answers)) lines.push(ui.t("colonOf", groupName(group[0]), groupLine(group)));
  if (/MiddleStoresDown|SubsystemDown/.test(c.alert)) lines.push(runbookOf(c.alert, 1));
  if (c.heard) lines.push(ui.t("stillHeard"));
  return (lines.length ? lines : [ui.t("noEffect")]).map((text) => ui.el("p", {}, text));
}

const wholeCarrier = (processes) => processesOf(processes[0].carrier).every((p) => processes.includes(p));

function adviceOf(c) {
  if (c.kind === "unseen" && (c.heard || c.processes.length === doors.list.length)) return ui.t("checkOwnLine");
  return c.alert ? runbookOf(c.alert, 2) : ui.t(c.kind + "Advice");
}

// exerciseAdvice goes before the advice for what the run that is under way can have caused. A load run stops no process.
function exerciseAdvice(c) {
  const [run] = exercisesNow(), possible = run && !LASTING.includes(c.alert) && (run.kind === "drill" || c.kind !== "unseen");
  return possible ? ui.t("exerciseAdvice." + run.kind) : "";
}

const showExercises = () => update($("exercises"), exercisesNow().map((run) =>
  ui.notice("info", ui.t("underWay." + run.kind, run.name, ui.when(Date.parse(run.since), { seconds: true })), withCode(ui.t("underWayMeans")))));

const VALUES = {
  QianmaDiskFull: percent, QianmaDiskLow: percent, QianmaOverloaded: percent, QianmaHostBusy: percent, QianmaServerErrors: percent, QianmaSyncSlow: percent,
  QianmaPartition: (s) => ui.span(1000 * s), QianmaBehind: (s) => ui.span(1000 * s), QianmaClockOff: (s) => rounded(s) + " s",
  QianmaDiskFills: (days) => ui.span(86400e3 * days), QianmaEndsSoon: (days) => ui.span(86400e3 * days),
};
const detailOf = (a) => Object.entries(a.labels).map(([label, value]) => label + "=" + value).concat(VALUES[a.name] ? VALUES[a.name](a.value) : []).join(" ");

function whereOf(c) {
  if (c.kind === "missing") return null;
  if (c.kind === "unseen" && (c.processes.length === 1 || wholeCarrier(c.processes))) return null; // the title has it
  const said = (p) => c.kind === "alert" ? c.alerts.filter((a) => a.process === p).map(detailOf).join(", ") :
    c.kind === "unready" && seenOf(p).faults.join("; ");
  const lines = c.processes.some(said) ? c.processes.map((p) => [p.name, " ", ui.el("code", {}, said(p))]) : [listed(c.processes.map((p) => p.name))];
  return lines.slice(0, 3).concat(lines.length > 3 ? ui.t("andMore", lines.length - 3) : []).map((line) => ui.el("p", {}, line));
}

function showCause(c, services) {
  const age = time.now() - c.since, where = whereOf(c), names = distinct([c.alert].concat(c.alerts.map((a) => a.name))).filter(Boolean);
  const since = c.since ? [ui.time(c.since, { seconds: true }), age >= 120e3 && ui.t("lasting", ui.span(age))] : ui.t("sinceUnknown");
  return ui.el("section", { class: "panel cause", "data-tone": c.tone, "data-alert": c.alert }, ui.el("h2", {}, causeTitle(c)), ui.facts([
    c.kind !== "mute" && c.kind !== "missing" && [ui.t("sinceLabel"), since],
    [ui.t("effectLabel"), effectOf(c, services)],
    where && [ui.t("whereLabel"), where],
    [ui.t("adviceLabel"), withCode(exerciseAdvice(c) + adviceOf(c))],
    names.length > 0 && [ui.t("alertsLabel"), names.map((name) => [ui.el("a", { href: "#alerts/" + name }, name), " "])],
  ]));
}

const serviceWords = (s) => ui.t("serviceStates." + s.state, listed(s.carriers.map(carrierName)));
const SERVICE_TONES = { served: "good", partly: "warn", old: "bad", missing: "bad", failed: "bad", refused: "bad", down: "bad", unseen: "" };

function showServices(services) {
  update($("services"), ui.figures(services.map((s) => ({
    id: "service-" + s.subsystem, label: ui.t("services." + s.subsystem), value: serviceWords(s), tone: SERVICE_TONES[s.state],
    note: !s.sum ? "" : !s.sum.requests ? ui.t("noRequests") :
      ui.t("trafficNow", rounded(s.sum.requests), percent((s.sum.failed + s.sum.refused) / s.sum.requests), millis(percentile(s.sum, 0.99) || 0)),
  }))));
}

const LAG_LONG = 20e3, DELAY_LONG = 10e3; // as in `qianma status`, and the objective of a result's time

function showFlow(steps) {
  const flow = observing() ? flowOf(doors.list, steps.slice(-8)) : [], now = flow[flow.length - 1] || { tests: null, lag: null };
  const delay = flow.map((f) => f.delay).filter((ms) => ms !== null).pop(); // a quiet province has a result a minute, the probe's
  const sampled = (what) => ui.t("flowNotes." + what, ui.when(steps[steps.length - 1], { seconds: true })); // up to a minute ago
  update($("flow"), ui.figures([
    { id: "flow-tests", label: ui.t("charts.tests"), value: now.tests === null ? null : rounded(now.tests), note: sampled("tests") },
    { id: "flow-lag", label: ui.t("charts.lag"), value: now.lag === null ? null : millis(now.lag), tone: now.lag > LAG_LONG ? "warn" : "", note: sampled("lag") },
    { id: "flow-delay", label: ui.t("charts.delay"), value: delay === undefined ? null : millis(delay), tone: delay > DELAY_LONG ? "warn" : "",
      note: ui.t(delay === undefined ? "flowNotes.noResults" : "flowNotes.delay") },
  ]));
}

// verdict is the first line: [well, tone, headline, what follows it]. well is "" where nothing can be said.
function verdict({ services, causes }) {
  if (navigator.onLine === false) return ["", "", ui.t("opsOffline"), ui.t("notKnown")];
  if (signIn.needed() || doors.list.some((p) => answers(p) && seenOf(p).refused)) return ["", "", ui.t("opsRefused"), ui.t("notKnown")];
  if (!observing()) return ["", "", ui.t("looking")];
  if (!doors.list.some(answers)) return ["", "", ui.t("causes.unseen", ui.t("allProcesses")), ui.t("notKnown")];
  if (!causes.length) return ["true", "good", ui.t("allWell"), ui.t("allWellMeans", doors.list.length)];
  const worst = ["down", "missing", "failed", "refused", "old", "unseen"].find((state) => services.some((s) => s.state === state));
  const names = services.filter((s) => s.state === worst).map((s) => ui.t("services." + s.subsystem));
  const headline = worst ? ui.t("verdicts." + worst, listed(names)) : ui.t("served");
  return [String(causes.every((c) => c.minor)), causes[0].tone, headline, ui.t("causeCount", causeTitle(causes[0]), causes.length - 1)];
}

// Charts are left alone while somebody reads their numbers.
function showCharts(steps) {
  const all = processesOf("", subject), sums = trafficOf(all, steps), flows = carriersOf(doors.list).map((c) => [c, flowOf(processesOf(c), steps)]);
  const drawn = JSON.stringify([lang, subject, steps[0], sums, flows]);
  const uncounted = all.filter((p) => !seenOf(p).traffic.length && (!answers(p) || !seenOf(p).report));
  update($("uncounted"), observing() && uncounted.length > 0 && ui.t("uncounted", whoIs(uncounted)));
  if (drawn === chartsDrawn || (chartsDrawn && $("hour").querySelector("[open]"))) return;
  chartsDrawn = drawn;
  const stops = () => Array.from($("hour").querySelectorAll(".plot, summary")), focused = stops().indexOf(document.activeElement);
  const empty = ui.t(sums.some(Boolean) ? "noRequests" : "noSamples");
  const chart = (id, series, format) => ui.chart({ id, title: ui.t("charts." + id), x: steps, step: "second", series, format, empty });
  const requests = (carrier) => trafficOf(processesOf(carrier, subject), steps).map((s) => s && s.requests);
  const share = (kind) => sums.map((s) => s && (s.requests ? s[kind] / s.requests : 0));
  const byCarrier = (what) => flows.map(([carrier, flow]) => ({ name: carrierName(carrier), values: flow.map((f) => f[what]) }));
  ui.put($("flowCharts"), chart("tests", byCarrier("tests"), rounded), chart("lag", byCarrier("lag"), millis), chart("delay", byCarrier("delay"), millis));
  ui.put($("charts"),
    chart("requests", carriersOf(all).map((c) => ({ name: carrierName(c), values: requests(c) })), rounded),
    chart("errors", [["failed", "bad"], ["refused", "warn"]].map(([kind, tone]) => ({ name: ui.t("charts." + kind), tone, values: share(kind) })), percent),
    chart("latency", [0.99, 0.5].map((q) => ({ name: "p" + 100 * q, values: sums.map((s) => percentile(s, q)) })), millis));
  if (stops()[focused]) stops()[focused].focus({ preventScroll: true });
}

const diskOf = (p) => {
  const g = (seenOf(p).report || {}).gauges || {};
  return g.qianma_disk_size_bytes ? { free: g.qianma_disk_free_bytes, share: g.qianma_disk_free_bytes / g.qianma_disk_size_bytes } : null;
};

// A process goes by the number in its name, as in `qianma status`: those of processes that left are not used again.
function showMember(p) {
  const state = stateOf(p), leads = state === "ready" && (seenOf(p).shards || []).some((shard) => shard.role === "leader");
  const mark = leads ? ui.t("leaderMark") : { unseen: "?", unready: "!" }[state], title = p.name + " " + ui.t("states." + state);
  return ui.el("span", { class: "member " + (leads ? "leads" : state), title, role: "img", "aria-label": title }, p.name.split("-").pop(), mark && " " + mark);
}

function showCarrier(carrier) {
  const own = processesOf(carrier), heard = own.filter(answers), row = (title, ...rest) => ui.el("div", { class: "group" }, ui.el("h3", {}, title), rest);
  const ends = earliest(flatten(heard.map((p) => (seenOf(p).status || {}).ends || [])).map((end) => Date.parse(end.at)));
  const disk = heard.map(diskOf).filter(Boolean).sort((a, b) => a.share - b.share)[0];
  return ui.panel({ title: heard.length ? carrierName(carrier) : ui.t("colonOf", carrierName(carrier), ui.t("cannotSee")) },
    groupsOf(own).map((group) => row(subsystemName(group[0].subsystem), ui.el("span", {}, group.map(showMember)),
      heard.length > 0 && ui.el("p", { class: group.every(isReady) ? null : "warn" }, groupLine(group)))),
    ends > 0 && row(ui.t("firstExpiry"), ui.el("p", {}, ui.t("expiresOn", ui.when(ends, { day: true }), ui.span(ends - time.now())))),
    disk && row(ui.t("fullestDisk"), ui.el("p", {}, ui.t("diskFree", rounded(disk.free / 1e9), percent(disk.share)))));
}

// Processes that changed in the same way at about the same time are one event.
function showChanges() {
  const events = [];
  for (const change of changes) {
    const event = events.find((e) => e.state === change.state && e.at - change.at < 5000 && !e.names.includes(change.name));
    if (event) event.names.push(change.name);
    else events.push({ at: change.at, state: change.state, names: [change.name] });
  }
  update($("past"), !events.length ? ui.empty(ui.t("nothingYet")) : ui.timeline(events.slice(0, 30).map((e) => {
    const processes = doors.list.filter((p) => e.names.includes(p.name));
    return { at: e.at, seconds: true, tone: STATE_TONES[e.state], title: ui.t("became." + e.state, processes.length ? whoIs(processes) : listed(e.names)) };
  })));
}

const STATE_TONES = { ready: "good", unready: "warn", unseen: "" };

const shardsOf = (s) => !s.holders ? "" :
  ui.t("holdsShards", (s.shards || []).map((held) => held.shard + (held.role === "leader" ? " " + ui.t("leaderMark") : "")).join(", "));

function processRow(p, steps) {
  const s = seenOf(p), state = stateOf(p), known = answers(p), sum = known && SERVICES.includes(p.subsystem) ? trafficOf([p], steps.slice(-1))[0] : null;
  return {
    name: p.name, state, version: (s.status || {}).version, behind: known && s.marks ? s.behind : null, disk: known && diskOf(p) ? diskOf(p).share : null,
    requests: sum && sum.requests, latency: percentile(sum, 0.99),
    note: known ? s.faults.join("; ") || shardsOf(s) : s.at ? ui.t("lastSeen", ui.when(s.at, { seconds: true })) : "",
  };
}

// build makes what is not drawn anew at every look.
function build() {
  const column = (key, more) => Object.assign({ key, label: ui.t("opsColumns." + key) }, more);
  const figure = (key, format) => column(key, { numeric: true, cell: (row) => row[key] !== null && format(row[key]) });
  const noAlerts = () => ui.t(doors.list.some(answers) ? "noAlerts" : "notKnown");
  tables = {
    processes: ui.table({ id: "table", caption: ui.t("views.processes"), sort: "state", columns: [
      column("name"),
      column("state", { value: (row) => ["unready", "unseen", "ready"].indexOf(row.state),
        cell: (row) => ui.tag(STATE_TONES[row.state], ui.t("states." + row.state)) }),
      figure("requests", rounded), figure("latency", millis), figure("behind", ui.number), figure("disk", percent),
      column("version"), column("note", { sort: false }),
    ] }),
    alerts: ui.table({ caption: ui.t("views.alerts"), sort: "firing", empty: noAlerts, columns: [
      column("alert", { value: (a) => a.name, cell: (a) => ui.el("a", { href: "#alerts/" + a.name }, runbookOf(a.name, 0)) }),
      column("firing", { value: (a) => Number(!a.firing),
        cell: (a) => ui.tag(!a.firing ? "" : a.severity === "critical" ? "bad" : "warn", ui.t(a.firing ? "firing" : "pending")) }),
      column("name", { value: (a) => a.process.name }), column("since", { cell: (a) => ui.time(a.since, { seconds: true }) }),
      column("note", { value: detailOf }),
    ] }),
  };
  ui.put($("processes"), tables.processes);
  ui.put($("alerts"), ui.el("p", { class: "hint" }, ui.t("alertsHint")), tables.alerts);
  ui.put($("runbook"), Object.keys(T().runbook).map((name) => ui.el("details", { id: name },
    ui.el("summary", {}, runbookOf(name, 0), " ", ui.el("code", {}, name)),
    ui.facts([[ui.t("effectLabel"), runbookOf(name, 1)], [ui.t("adviceLabel"), withCode(runbookOf(name, 2))]]))));
  const choose = (s) => () => { subject = s; chartsDrawn = ""; show(); };
  ui.put($("subjects"), SERVICES.map((s) => ui.el("button", { type: "button", id: "subject-" + s, onclick: choose(s) }, ui.t("services." + s))));
  chartsDrawn = "";
}

const showVerdict = ([well, tone, headline, more]) =>
  update(ui.set($("whole"), { "data-well": well, "data-tone": tone }), ui.el("strong", {}, headline), more);

// A fault of the page must not leave its last verdict standing.
function show() {
  try {
    draw();
  } catch (e) {
    showVerdict(["", "", ui.why(e), ui.t("notKnown")]);
  }
}

function draw() {
  const steps = trafficSteps(), found = diagnose(steps), causes = observing() ? found.causes : [];
  showExercises();
  showVerdict(verdict(found));
  update($("causes"), causes.map((c) => showCause(c, found.services)));
  showServices(found.services);
  showFlow(steps);
  for (const s of SERVICES) $("subject-" + s).setAttribute("aria-pressed", s === subject);
  showCharts(steps);
  const troubled = (carrier) => !processesOf(carrier).every(isReady), carriers = carriersOf(doors.list);
  update($("carriers"), carriers.filter(troubled).concat(carriers.filter((c) => !troubled(c))).map(showCarrier));
  tables.processes.set(doors.list.map((p) => processRow(p, steps)));
  if (!tables.alerts.querySelector("a:focus")) tables.alerts.set(found.alerts);
  showChanges();
  nav.count("alerts", distinct(found.alerts.filter((a) => a.firing).map((a) => a.name)).length, "warn");
}

const nav = ui.nav($("nav"), ["overview", "processes", "alerts", "runs"].map((id) => ({ id, label: () => ui.t("views." + id) })), (view, name) => {
  const entry = view === "alerts" && T().runbook[name] && $(name);
  if (entry) Object.assign(entry, { open: true }).scrollIntoView();
});
ui.language(() => { build(); show(); showRuns(); });
document.addEventListener("visibilitychange", () => { if (!document.hidden) { show(); doors.learn(); } });
for (const name of ["offline", "online"]) addEventListener(name, show);
doors.learn().then(() => { observe(show); learnRuns().then(readRun); });

// A page may ask only the origins that there were when it was fetched, and would call a new host
// unseen. So it is fetched anew, once for each list of doors, if its own display answers.
addEventListener("securitypolicyviolation", async (e) => {
  const list = doors.list.map((p) => p.url).join();
  if (!doors.list.some((p) => e.blockedURI.startsWith(p.url)) || sessionStorage.getItem("fetchedFor") === list) return;
  if (!await once(location.origin + "/v1/doors", {}, POLL).then((r) => r.ok, () => false)) return;
  sessionStorage.setItem("fetchedFor", list);
  if (window.caches) for (const name of await caches.keys()) await (await caches.open(name)).delete("/ops");
  location.reload();
});
setInterval(() => { if (!document.hidden) { doors.learn(); learnRuns(); } }, 60e3);
setInterval(() => {
  $("time").textContent = clock(time.now(), "second");
  if (!observing() && !document.hidden) show();
}, 1000);
