// Keeps the open view current. Reading a view that names people is audited, so the page polls only counts, digests
// and proposals' states. It reads the view again when those change, but not while the user is working in it.

import type { components } from "@api/display";

declare function waitingAnswers(): Promise<Map<string, unknown>>;

/** What each view follows: the fields of `waiting`, the caller's own `decided` proposals, and the proposed `answers` to appeals. */
const FOLLOWED: Record<string, string[]> = {
  today: ["kinds", "lists", "appeals", "proposals", "positivesUnknown", "followUpsUnknown"],
  appeals: ["appeals", "answers", "decided"],
  approvals: ["proposalIDs", "decided"],
  lists: ["lists", "decided"],
  restricted: ["lists", "decided"],
  vehicles: ["vehicles"],
  person: ["decided"],
  areas: ["decided"],
  rounds: ["decided"],
  rules: ["decided"],
  outbreaks: ["decided"],
};
const OWN_PROPOSALS_READ = 20;
/** How long a refresh waits after the user's last click or input, so that its outcome stays on the screen. */
const QUIET_MS = 30_000;

let seen: Record<string, unknown> = {};
let outdated = false;
let typed = false;
let touchedAt = Number.NEGATIVE_INFINITY;

async function readDecided(): Promise<string[]> {
  const query = { mine: true, limit: OWN_PROPOSALS_READ };
  const { proposals } = await read<{ proposals: components["schemas"]["Proposal"][] }>("/v1/approvals", query, { limit: 4000 });
  return proposals.filter(({ state }) => state !== "waiting").map(({ proposal }) => proposal);
}

export const freshness = {
  /** Call it when a view begins to be read. */
  reset() {
    outdated = typed = false;
    touchedAt = Number.NEGATIVE_INFINITY;
  },

  noteUse(event: { type: string }) {
    touchedAt = performance.now();
    if (event.type !== "click") typed = event.type === "input";
  },

  isInUse: () => typed || performance.now() - touchedAt < QUIET_MS,

  /** Reports whether a view should be read again now. Call it whenever `waiting` has been read. */
  async isDue(view: string): Promise<boolean> {
    const followed = FOLLOWED[view] ?? [];
    const before = seen;
    const now: Record<string, unknown> = { ...before, ...waiting };
    if (passed.name && followed.includes("decided")) now.decided = await readDecided().catch(() => before.decided);
    if (followed.includes("answers")) now.answers = [...(await waitingAnswers()).keys()];
    const hasChanged = (key: string) => JSON.stringify(now[key]) !== JSON.stringify(before[key]);
    // The first reading of `waiting` outdates only Today, which is drawn from it. Other views have fetched their own data.
    outdated ||= followed.some((key) => hasChanged(key) && (view === "today" || before[key] !== undefined));
    seen = now;
    return outdated && !freshness.isInUse();
  },

  /** Call it if a view that was read in the background could not be shown. */
  postpone() {
    outdated = true;
  },
};
