// Shows the diagnosis: the verdict, the causes, the list of alerts and the runbook. It judges nothing itself.

import type { Content, Process, Seen } from "./classic";
import { diagnose, diagnosis, entryOf, type Finding } from "./diagnosis";
import { t } from "./texts";

declare const doors: { list: Process[] };
declare const signIn: { needed(): boolean };
declare const nav: { count(view: string, count: number, tone: Tone): void };
declare const ui: {
  el(tag: string, attributes: object, ...children: Content[]): HTMLElement;
  facts(pairs: [string, Content][]): Node;
  tag(tone: Tone, text: string): Node;
  time(at: number, options: object): Node;
  empty(title: string): Node;
};
declare function seenOf(process: Process): Seen;
declare function observing(): boolean;
declare function answers(process: Process): boolean;
declare function isReady(process: Process): boolean;
declare function exercisesNow(): { kind: string }[];
declare function update(box: HTMLElement, ...children: Content[]): void;
declare function whoIs(processes: Process[]): string;
declare function withCode(text: string): Content;
declare function showVerdict(verdict: Verdict): void;

/** well is "" where nothing can be said. */
type Verdict = [well: "" | "true" | "false", tone: Tone, headline: string, more?: string];

const DETAILS_MAX = 3;

const textOf = (name: string, part: string) => spoken(entryOf(name)?.[apiLang()][part] ?? (part === "title" ? name : ""));
const isCritical = (finding: Finding) => finding.severity === "critical";
const toneOf = (finding: Finding): Tone => (finding.firing && isCritical(finding) ? "bad" : "warn");
const concerned = (finding: Finding) => doors.list.filter((p) => finding.processes?.includes(p.name));

const subsystemsOf = (finding: Finding) => Array.from(new Set(concerned(finding).map((p) => p.subsystem)));

const effectOf = (finding: Finding) =>
  ["effect", ...subsystemsOf(finding)]
    .map((part) => textOf(finding.name, part))
    .filter(Boolean)
    .join(" ");

function adviceOf(finding: Finding): string {
  const advice = textOf(finding.name, "advice");
  if (!advice.includes("SUBSYSTEM")) return advice;
  return subsystemsOf(finding)
    .map((subsystem) => advice.replace(/SUBSYSTEM/g, subsystem))
    .join(" ");
}

function verdictOf(causes: Finding[]): Verdict {
  if (navigator.onLine === false) return ["", "", t.offline, t.notKnown];
  if (signIn.needed() || doors.list.some((p) => answers(p) && seenOf(p).refused)) return ["", "", t.refused, t.notKnown];
  if (!observing()) return ["", "", t.looking];
  if (!diagnosis.findings) return ["", "", t.noAnswer, t.notKnown];
  const ready = t.ready(doors.list.filter(isReady).length, doors.list.length);
  const well = doors.list.every(isReady) && !causes.some(isCritical);
  const [first] = causes;
  if (!first) return well ? ["true", "good", t.allWell, ready] : ["false", "warn", t.noAlert, ready];
  const more = causes.length > 1 ? ` ${t.more(causes.length - 1)}` : "";
  return [`${well}`, toneOf(first), textOf(first.name, "title"), effectOf(first) + more];
}

/** When a process first reported it, or else when this page saw the first of its processes fail. */
function sinceOf(finding: Finding): Content {
  const failed = concerned(finding).map((p) => (!isReady(p) && seenOf(p).changedAt) || Infinity);
  const since = finding.since ? Date.parse(finding.since) : Math.min(...failed);
  return Number.isFinite(since) ? ui.time(since, { seconds: true }) : t.sinceUnknown;
}

/** The labels of the processes' own alerts, which name a peer, a job or a supplier. */
function detailsOf(finding: Finding): Content {
  const reported = concerned(finding).map((p) => seenOf(p).report?.alerts.filter((a) => a.name === finding.name) ?? []);
  const labels = reported.reduce((all, own) => all.concat(own), []).map((alert) => Object.entries(alert.labels ?? {}));
  const lines = new Set(labels.map((pairs) => pairs.map((pair) => pair.join("=")).join(" ")).filter(Boolean));
  return Array.from(lines, (line) => [" ", ui.el("code", {}, line)]).slice(0, DETAILS_MAX);
}

/** A drain is a finding, but no fault. */
const isFault = (finding: Finding) => finding.severity !== "none";

function panelOf(finding: Finding, attributes: object): Node {
  const { name } = finding;
  const processes = concerned(finding);
  const byDrill = entryOf(name)?.by_drill && exercisesNow().some((run) => run.kind === "drill");
  const advice = withCode((byDrill ? t.drill : "") + adviceOf(finding));
  const mayBeOwnLine = isFault(finding) && !processes.every(answers);
  return ui.el(
    "section",
    { ...attributes, "data-tone": toneOf(finding), "data-alert": name },
    ui.el("h2", {}, textOf(name, "title"), " ", ui.tag("", finding.firing ? t.firing : t.pending)),
    ui.facts([
      [t.where, [processes.length > 0 && whoIs(processes), detailsOf(finding)]],
      [t.since, sinceOf(finding)],
      [t.effect, withCode(effectOf(finding))],
      [t.advice, [advice, mayBeOwnLine && ui.el("p", { class: "hint" }, withCode(t.checkOwnLine))]],
      [t.alert, ui.el("a", { href: `#alerts/${name}` }, name)],
    ]),
  );
}

let runbookDrawn = "";

/** An entry is about its alert's finding, if there is one. Only a change is drawn, so that open entries stay open. */
function showRunbook() {
  const texts = diagnosis.runbook.map(({ name }) => {
    const finding = diagnosis.findings?.find((finding) => finding.name === name);
    const effect = finding ? effectOf(finding) : textOf(name, "effect");
    return { name, effect, advice: finding ? adviceOf(finding) : textOf(name, "advice"), steps: textOf(name, "steps") };
  });
  if (runbookDrawn === JSON.stringify(texts)) return;
  runbookDrawn = JSON.stringify(texts);
  const entries = texts.map(({ name, effect, advice, steps }) =>
    ui.el(
      "details",
      { id: name },
      ui.el("summary", {}, textOf(name, "title"), " ", ui.el("code", {}, name)),
      ui.facts([
        [t.effect, withCode(effect)],
        [t.advice, withCode(advice)],
      ]),
      steps !== "" && ui.el("pre", {}, withCode(steps)),
    ),
  );
  update($("runbook"), entries);
  openRunbook();
}

/** Opens the entry that the address names. Prometheus's alerts link there. */
function openRunbook() {
  const entry = diagnosis.runbook.find(({ name }) => location.hash === `#alerts/${name}`);
  const details = entry && $(entry.name);
  if (details) Object.assign(details, { open: true }).scrollIntoView();
}

/** The overview omits only pending warnings. */
function showDiagnosis() {
  const findings = (observing() && diagnosis.findings) || [];
  const causes = findings.filter((finding) => finding.firing || isCritical(finding));
  const verdict = verdictOf(causes);
  const panels = (all: Finding[], kind: string) => all.map((finding) => panelOf(finding, { class: `panel ${kind}` }));
  showVerdict(verdict);
  update($("causes"), panels(causes, "cause"));
  update($("alerts"), findings.length ? panels(findings, "finding") : ui.empty(verdict[0] ? t.noAlert : t.notKnown));
  nav.count("alerts", findings.filter((finding) => finding.firing && isFault(finding)).length, "warn");
  showRunbook();
}

Object.assign(window, { diagnose, openRunbook, showDiagnosis });
