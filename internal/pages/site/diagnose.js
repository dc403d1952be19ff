// Turns what the processes say into whether people are served, and into causes: one for a lost
// carrier, however many processes and alerts follow from it. Only a process's own word makes
// anything "down"; silence makes it "unseen".
"use strict";

const SERVICES = ["display", "nucleic", "vaccine"];
const LASTING = ["QianmaLostMajority", "QianmaDiskFull", "QianmaDiskLow", "QianmaDiverged", "QianmaEndsSoon"]; // they do not pass by themselves, so nothing is waited for

const processesOf = (carrier, subsystem) => doors.list.filter((p) => (!carrier || p.carrier === carrier) && (!subsystem || p.subsystem === subsystem));
const carriersOf = (processes) => distinct(processes.map((p) => p.carrier)).sort();
const subsystemsOf = (processes) => distinct(processes.map((p) => p.subsystem));
const groupsOf = (processes) => distinct(processes.map((p) => p.carrier + " " + p.subsystem)).map((key) => processesOf(...key.split(" ")));
const isReady = (p) => stateOf(p) === "ready";
const earliest = (times) => times.some(Boolean) ? Math.min(...times.filter(Boolean)) : 0;
const aboutLeader = (fault) => /^shard-\d+-has-a-leader/.test(fault);
const leaderless = (p) => answers(p) && seenOf(p).faults.some(aboutLeader);
const serves = (p) => isReady(p) || (p.subsystem === "display" && answers(p) && seenOf(p).faults.every(aboutLeader)); // codes need no leader

// votersOf has the names of those who vote in each placed shard of a group, or once those of all its shards.
function votersOf(group) {
  const heard = group.filter(answers).map(seenOf), placed = heard.find((s) => s.holders);
  const members = flatten(heard.map((s) => (((s.status || {}).shards || [])[0] || {}).Members || []));
  return placed ? placed.holders : [group.map((p) => p.name).filter((name) => !members.some((m) => m.name === name && !m.voter))];
}

// groupState is {ready, spare, stopped, halted} of one subsystem at one carrier. spare, how many more may
// stop, is that of its weakest shard, or null where it is not known; stopped is that all who answer know
// no leader; halted are the placed shards of which nobody who answers knows one.
function groupState(group) {
  const ready = group.filter(isReady).length, subsystem = group[0].subsystem, heard = group.filter(answers), voters = votersOf(group);
  const spareOf = (names) => group.filter((p) => isReady(p) && names.includes(p.name)).length - Math.floor(names.length / 2) - 1;
  const spare = subsystem === "backbone" ? -1 : FOLLOWS[subsystem] ? ready - 1 : Math.min(...voters.map(spareOf));
  const led = (shard) => heard.some((p) => (seenOf(p).shards || []).some((s) => s.shard === shard && s.leader));
  const halted = heard.some((p) => seenOf(p).holders) ? Array.from(voters.keys()).filter((shard) => !led(shard)) : [];
  return { ready, spare: spare >= 0 ? spare : null, halted, stopped: heard.length > 0 && heard.every(leaderless) };
}

const halts = (group) => groupState(group).stopped || groupState(group).halted.length > 0;

// missingFacts are the subsystems that have had facts which nobody who answers holds, as during a restore.
const missingFacts = () => distinct(flatten(doors.list.filter(answers).map((p) => seenOf(p).misses || [])).map((origin) => origin.split("/")[1])).sort();

// alertsNow are the alerts of the processes that answer, pending ones too. An open breaker is
// known from a process's status before its next sample, and of older builds as well.
function alertsNow() {
  return flatten(doors.list.filter(answers).map((process) => {
    const s = seenOf(process), all = ((s.report || {}).alerts || []).map((a) => Object.assign({ labels: {} }, a, { process, since: Date.parse(a.since) }));
    const open = ((s.status || {}).breakers || []).filter((b) => b.state !== "closed"), name = "QianmaBreakerOpen";
    return all.filter((a) => a.name !== name).concat(distinct(open.map((b) => b.peer)).map((peer) => {
      const sampled = all.find((a) => a.name === name && a.labels.peer === peer);
      return Object.assign({ name, severity: "warning", process, labels: { peer }, since: Date.parse(open.find((b) => b.peer === peer).since) }, sampled);
    }));
  }));
}

// exercisesNow are the drill and the load run that any process knows of: {kind, name, since}, the drill first.
function exercisesNow() {
  const all = flatten(doors.list.filter(answers).map((p) => (seenOf(p).status || {}).exercises || []));
  return ["drill", "load"].map((kind) => all.find((run) => run.kind === kind)).filter(Boolean);
}

// hostsNow has the names of each host's processes. It is empty where one machine runs all.
const hostsNow = () => Object.values(doors.list.filter(answers).map((p) => (seenOf(p).status || {}).hosts).find(Boolean) || {});
const labelOf = (p, label) => label === "host" ? hostsNow().findIndex((names) => names.includes(p.name)) : p[label];

// explains reports whether a cause, {name, process}, is declared to inhibit an alert.
function explains(cause, a) {
  const equal = (CAUSED_BY[a.name] || {})[cause.name];
  return Boolean(equal) && equal.every((label) => labelOf(cause.process, label) === labelOf(a.process, label));
}

// alertOf names the alert for processes that are unseen.
function alertOf(unseen) {
  const all = (processes) => processes.length > 0 && processes.every((p) => unseen.includes(p));
  if (carriersOf(unseen).some((carrier) => all(processesOf(carrier)))) return "QianmaCarrierDown";
  if (all(processesOf("", "middlestore"))) return "QianmaMiddleStoresDown";
  if (SERVICES.concat("places").some((s) => all(processesOf("", s)))) return "QianmaSubsystemDown";
  return hostsNow().some((names) => all(doors.list.filter((p) => names.includes(p.name)))) ? "QianmaHostDown" : "QianmaProcessDown";
}

// follows reports whether an alert follows from an outage, or from the quorum that the outage costs.
const follows = (outage, a) => outage.processes.some((process) => {
  const group = processesOf(process.carrier, process.subsystem), leaderLost = halts(group) || !group.some(isReady);
  if (a.name === "QianmaNoLeader") return group.includes(a.process);
  return [outage.alert || "QianmaProcessDown", leaderLost && "QianmaNoLeader"].some((name) => explains({ name, process }, a));
});

// lastHeard is when the other processes last had word from groups that are wholly among these; 0: not known.
function lastHeard(out) {
  const groups = groupsOf(out).filter((group) => group.every((p) => out.includes(p))).map((group) => group[0].carrier + " " + group[0].subsystem);
  const feeds = flatten(doors.list.filter(answers).map((p) => Object.values((seenOf(p).status || {}).feeds || {})));
  const lags = flatten(feeds.map((feed) => feed.origins || [])).filter((lag) => groups.includes(lag.origin.split("/", 2).join(" ")));
  return Math.max(0, ...lags.map((lag) => Date.parse(lag.as_of) || 0));
}

// outages are the processes that are not ready, sorted into causes: all of a subsystem; or else, for
// each carrier, all that are unseen with the groups that lack a leader for it, and each other group.
function outages() {
  const unseen = doors.list.filter((p) => !answers(p)), unready = doors.list.filter((p) => stateOf(p) === "unready");
  const whole = subsystemsOf(unseen).sort().map((s) => processesOf("", s)).filter((all) => !all.some(answers)), rest = unseen.filter((p) => !flatten(whole).includes(p));
  const together = subsystemsOf(unseen).length === 1 || unseen.length === doors.list.length;
  const sets = together ? [unseen] : whole.concat(carriersOf(rest).map((carrier) => rest.filter((p) => p.carrier === carrier)));
  const bereft = (p) => leaderless(p) && !processesOf(p.carrier, p.subsystem).every(answers), others = unready.filter((p) => !bereft(p));
  return sets.map((processes) => ({ kind: "unseen", alert: alertOf(processes), processes })).concat(groupsOf(others).map((group) => {
    const processes = group.filter((p) => others.includes(p));
    return { kind: "unready", alert: processes.every(leaderless) ? "QianmaNoLeader" : "", processes };
  }));
}

// serviceState is {subsystem, state, carriers, sum, since}. state is "served", "partly" (by some
// carriers), "old" (codes), "missing" (facts), "failed" or "refused" (many requests), "down" or "unseen".
function serviceState(subsystem, steps) {
  const codeServers = subsystem === "display" ? processesOf("", "codeserver") : [];
  const all = processesOf("", subsystem).concat(codeServers), sums = trafficOf(all, steps);
  const carriers = carriersOf(all.filter(serves)).filter((carrier) => subsystem === "display" || !halts(processesOf(carrier, subsystem)));
  const kind = ["failed", "refused"].find((k) => failingSince(sums, steps, k));
  const old = subsystem === "display" && !processesOf("", "middlestore").some(isReady);
  const none = all.every(answers) || groupsOf(all).every((group) => groupState(group).stopped) ? "down" : "unseen";
  const missing = missingFacts().some((s) => s === subsystem || (s === "nucleic" && subsystem === "display"));
  const state = !carriers.length ? none : missing ? "missing" : kind || (old ? "old" : carriers.length < carriersOf(all).length ? "partly" : "served");
  return { subsystem, state, carriers, sum: all.some(answers) ? sums[sums.length - 1] : null, since: kind ? failingSince(sums, steps, kind) : 0 };
}

// diagnose returns {services, causes, alerts}. A cause is {kind, alert, tone, processes, alerts, since, heard}, the
// worst first: alert names its runbook, and alerts are those that it stands for. One that is minor is a warning.
function diagnose(steps) {
  const alerts = alertsNow(), services = SERVICES.filter((s) => processesOf("", s).length).map((s) => serviceState(s, steps));
  let rest = alerts;
  const take = (fits) => {
    const taken = rest.filter(fits);
    rest = rest.filter((a) => !taken.includes(a));
    return taken;
  };
  const causes = outages().map((c) => {
    const own = take((a) => follows(c, a)), heard = c.kind === "unseen" ? lastHeard(c.processes) : 0;
    const alive = time.now() - heard < STALE && c.processes.every((p) => heard > seenOf(p).noticedAt + POLL_LIMIT);
    const harms = services.some((s) => /down|unseen|old/.test(s.state) && c.processes.some((p) => [s.subsystem, "middlestore"].includes(p.subsystem)));
    const changed = earliest(c.processes.map((p) => seenOf(p).changedAt)), since = changed || (!alive && heard) || earliest(own.map((a) => a.since));
    const stops = groupsOf(c.processes).some(halts) || c.alert === "QianmaSubsystemDown";
    return Object.assign(c, { tone: harms || stops ? "bad" : "warn", alerts: own, since, heard: alive });
  });
  if (missingFacts().length) {
    const own = take((a) => a.name === "QianmaOldCodes"); // displays refuse the answers of stores that lack facts
    causes.unshift({ kind: "missing", tone: "bad", subsystems: missingFacts(), processes: [], alerts: own, since: 0 });
  }
  for (const s of services.filter((service) => service.since && /failed|refused/.test(service.state))) {
    const alert = s.state === "failed" ? "QianmaServerErrors" : "QianmaOverloaded";
    const own = take((a) => a.process.subsystem === s.subsystem && (a.name === alert || explains({ name: alert, process: a.process }, a)));
    const processes = processesOf("", s.subsystem).filter((p) => (trafficOf([p], steps.slice(-1))[0] || {})[s.state]);
    causes.push({ kind: s.state, alert, tone: "bad", processes, alerts: own, since: s.since, service: s });
  }
  const shown = (a) => a.firing || LASTING.includes(a.name) || /BreakerOpen|OldCodes/.test(a.name);
  take((a) => alerts.some((cause) => shown(cause) && explains(cause, a)));
  for (const name of distinct(rest.filter(shown).map((a) => a.name))) {
    const own = take((a) => a.name === name && shown(a)), minor = !own.some((a) => a.severity === "critical" && (a.firing || LASTING.includes(name)));
    const processes = distinct(own.map((a) => a.process)), since = earliest(own.map((a) => a.since));
    causes.push({ kind: "alert", alert: name, tone: minor ? "warn" : "bad", minor, processes, alerts: own, since });
  }
  const silent = (report) => !report || time.now() - Date.parse(report.sampled_at) > 8 * STEP;
  const mute = doors.list.filter((p) => isReady(p) && reports(p) && silent(seenOf(p).report));
  if (mute.length) causes.push({ kind: "mute", tone: "", minor: true, processes: mute, alerts: [], since: 0 });
  const rank = (c) => c.tone === "bad" ? 0 : c.minor ? 2 : 1;
  const explained = (name, process) => alerts.some((cause) => shown(cause) && explains(cause, { name, process }));
  const symptom = (c) => c.kind !== "mute" && c.processes.length > 0 && c.processes.every((p) => explained(c.alert || "QianmaProcessDown", p));
  return { services, alerts, causes: flatten([0, 1, 2].map((r) => causes.filter((c) => rank(c) === r && !symptom(c)))) };
}
