// Sends what the page has seen to any process that answers, which judges it by the declaration in internal/alerts.

import type { Process, Seen } from "./classic";

export interface Finding {
  name: string;
  severity: "none" | "warning" | "critical";
  firing: boolean;
  since?: string;
  processes: string[] | null;
}

export interface Entry {
  name: string;
  by_drill: boolean;
  /** The title, effect, advice and steps, and more of the effect under the names of subsystems. */
  en: Record<string, string | undefined>;
  zh: Entry["en"];
}

declare const doors: { list: Process[] };
declare const POLL_LIMIT: number;
declare function seenOf(process: Process): Seen;
declare function once(url: string, options: RequestInit, limit: number, pass: string): Promise<Response>;

/** The findings are null while no process has judged the last look. The stored runbook opens even then. */
export const diagnosis = { findings: null as Finding[] | null, runbook: store.read<Entry[]>("runbook", []) };

export const entryOf = (name: string) => diagnosis.runbook.find((entry) => entry.name === name);

let judge = ""; // the process that answered last
let hasRunbook = false;

const isHeard = (seen: Seen) => seen.state === "ready" || seen.state === "unready";
const objectOf = <Value>(pairs: [string | number, Value][]): Record<string, Value> =>
  Object.assign({}, ...pairs.map(([key, value]) => ({ [key]: value })));

function sightingOf(seen: Seen) {
  const metrics = { ...seen.traffic[seen.traffic.length - 1]?.metrics, ...seen.report?.gauges };
  if (!isHeard(seen)) return { metrics: { ...metrics, scrape_duration_seconds: seen.slow ? POLL_LIMIT / 1000 : 0 } };
  const reported = seen.report?.alerts ?? [];
  return {
    answers: true,
    ready: seen.state === "ready",
    leaders: seen.shards && objectOf(seen.shards.map(({ shard, leader }) => [shard, leader])),
    held: seen.marks && objectOf(Object.entries(seen.marks).map(([origin, mark]) => [origin, mark.seq])),
    expected: seen.expected,
    metrics,
    // One series stands for all of an alert, which bounds the request.
    alerts: Object.values(objectOf(reported.map((alert) => [`${alert.name} ${alert.firing}`, alert]))),
  };
}

/** Asks one process after another. It gives up at the second that is too slow. */
export async function diagnose(pass: string): Promise<void> {
  const processes = objectOf(doors.list.map((p) => [p.name, sightingOf(seenOf(p))]));
  const body = JSON.stringify({ processes, runbook: !hasRunbook });
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  const heard = doors.list.filter((p) => isHeard(seenOf(p)) && p.subsystem !== "backbone");
  let timeouts = 0;
  for (const p of heard.sort((a, b) => Number(b.name === judge) - Number(a.name === judge))) {
    try {
      const response = await once(`${p.url}/v1/diagnosis`, request, POLL_LIMIT, pass);
      if (!response.ok) continue; // an older build lacks the route
      const answer: { findings: Finding[]; runbook?: Entry[] } = await response.json();
      if (answer.runbook) store.write("runbook", answer.runbook);
      Object.assign(diagnosis, answer);
      hasRunbook = answer.findings.every((finding) => entryOf(finding.name));
      judge = p.name;
      return;
    } catch (error) {
      if ((error as Trouble).kind === "slow" && ++timeouts === 2) break;
    }
  }
  diagnosis.findings = null;
}
