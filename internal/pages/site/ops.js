// The operator's page: are people served, since when not, and what to do.
"use strict";

const SERVICES = ["display", "nucleic", "vaccine"];

let subject = "display"; // the subsystem whose traffic is drawn
let chartsDrawn = "", table;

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

// whoIs names processes as briefly as is exact: a carrier, subsystems, a group, a few by their names, or a count.
function whoIs(processes) {
  const p = processes[0], are = (all) => all.length === processes.length && all.every((other) => processes.includes(other));
  if (are(doors.list)) return ui.t("allProcesses");
  if (are(processesOf(p.carrier))) return carrierName(p.carrier);
  const subsystems = distinct(processes.map((other) => other.subsystem));
  if (are(doors.list.filter((other) => subsystems.includes(other.subsystem)))) return ui.t("wholeSubsystem", listed(subsystems.map(subsystemName)));
  if (are(processesOf(p.carrier, p.subsystem))) return groupName(p);
  return processes.length <= 6 ? listed(processes.map((other) => other.name)) : ui.t("someProcesses", processes.length, listed(carriersOf(processes).map(carrierName)));
}

const showExercises = () => update($("exercises"), exercisesNow().map((run) =>
  ui.notice("info", ui.t("underWay." + run.kind, run.name, ui.when(Date.parse(run.since), { seconds: true })), withCode(ui.t("underWayMeans")))));

function showServices(steps) {
  update($("services"), ui.figures(SERVICES.filter((s) => processesOf("", s).length).map((s) => {
    const heard = processesOf("", s).concat(s === "display" ? processesOf("", "codeserver") : []).filter(answers);
    const [sum] = trafficOf(heard, steps.slice(-1));
    return { id: "service-" + s, label: ui.t("services." + s), value: sum && ui.t("perSecond", rounded(sum.requests)), note: !sum ? "" :
      sum.requests ? ui.t("trafficNow", percent((sum.failed + sum.refused) / sum.requests), millis(percentile(sum, 0.99) || 0)) : ui.t("noRequests") };
  })));
}

function showFlow(steps) {
  const flow = observing() ? flowOf(doors.list, steps.slice(-8)) : [], now = flow[flow.length - 1] || { tests: null, lag: null };
  const delay = flow.map((f) => f.delay).filter((ms) => ms !== null).pop(); // a quiet province has a result a minute, the probe's
  const sampled = (what) => ui.t("flowNotes." + what, ui.when(steps[steps.length - 1], { seconds: true })); // up to a minute ago
  update($("flow"), ui.figures([
    { id: "flow-tests", label: ui.t("charts.tests"), value: now.tests === null ? null : rounded(now.tests), note: sampled("tests") },
    { id: "flow-lag", label: ui.t("charts.lag"), value: now.lag === null ? null : millis(now.lag), note: sampled("lag") },
    { id: "flow-delay", label: ui.t("charts.delay"), value: delay === undefined ? null : millis(delay),
      note: ui.t(delay === undefined ? "flowNotes.noResults" : "flowNotes.delay") },
  ]));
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
  const ends = Math.min(...flatten(heard.map((p) => (seenOf(p).status || {}).ends || [])).map((end) => Date.parse(end.at)));
  const disk = heard.map(diskOf).filter(Boolean).sort((a, b) => a.share - b.share)[0];
  return ui.panel({ title: heard.length ? carrierName(carrier) : ui.t("colonOf", carrierName(carrier), ui.t("cannotSee")) },
    groupsOf(own).map((group) => row(subsystemName(group[0].subsystem), ui.el("span", {}, group.map(showMember)),
      heard.length > 0 && ui.el("p", { class: group.every(isReady) ? null : "warn" }, ui.t("groupReady", group.filter(isReady).length, group.length)))),
    isFinite(ends) && row(ui.t("firstExpiry"), ui.el("p", {}, ui.t("expiresOn", ui.when(ends, { day: true }), ui.span(ends - time.now())))),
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
  table = ui.table({ id: "table", caption: ui.t("views.processes"), sort: "state", columns: [
    column("name"),
    column("state", { value: (row) => ["unready", "unseen", "ready"].indexOf(row.state),
      cell: (row) => ui.tag(STATE_TONES[row.state], ui.t("states." + row.state)) }),
    figure("requests", rounded), figure("latency", millis), figure("behind", ui.number), figure("disk", percent),
    column("version"), column("note", { sort: false }),
  ] });
  ui.put($("processes"), table);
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
    showVerdict(["", "", ui.why(e)]);
  }
}

function draw() {
  const steps = trafficSteps();
  showExercises();
  showDiagnosis();
  showServices(steps);
  showFlow(steps);
  for (const s of SERVICES) $("subject-" + s).setAttribute("aria-pressed", s === subject);
  showCharts(steps);
  const troubled = (carrier) => !processesOf(carrier).every(isReady), carriers = carriersOf(doors.list);
  update($("carriers"), carriers.filter(troubled).concat(carriers.filter((c) => !troubled(c))).map(showCarrier));
  table.set(doors.list.map((p) => processRow(p, steps)));
  showChanges();
}

const nav = ui.nav($("nav"), ["overview", "processes", "alerts", "runs"].map((id) => ({ id, label: () => ui.t("views." + id) })), openRunbook);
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
