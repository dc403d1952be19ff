// What a saved answer means at this moment. A saved code never looks like a live one.

import type { Answer, OfflineCode, Person, PersonWithCode, Reason } from "./model";
import { t } from "./texts";

const HOUR = 3600e3;
const MISSING_DATA = ["data_missing", "data_too_old", "tests_cut", "restrictions_stale"];
const MISSING_TEST = [
  "negative_expired",
  "never_tested",
  "no_valid_result",
  "result_pending",
  "invalid_sample",
  "local_test_needed",
];
const COLOURS = ["green", "yellow", "orange", "red"];
/** How long a restriction without an end is taken to last. */
const OPEN_ENDED = 14 * 24 * HOUR;

export const isAhead = (moment?: string | null) => Date.parse(moment ?? "") > time.now();
export const timeOf = (moment: string) => clock(Date.parse(moment));
export const restrictingReasons = (answer: Answer): Reason[] => answer.reasons.filter((r) => r.level && r.level !== "green");

/** Reports whether no outbreak asks anything of the person. */
export const isFree = (answer: Answer) => answer.reasons.some((r) => r.code === "nothing_applies");

/** Reports whether the server had no data from which to compute the colour. */
export function lacksData(answer: Answer): boolean {
  const reasons = restrictingReasons(answer);
  if (reasons.length) return reasons.every((r) => MISSING_DATA.includes(r.code));
  return answer.data.source === "none" && !isFree(answer);
}

const gravity = (answer: Answer) => 2 * COLOURS.indexOf(answer.colour) + Number(Boolean(answer.under_management));

const isPositive = ({ nucleic, reasons }: Answer) =>
  [nucleic?.status, ...reasons.map((r) => r.disease && r.code)].some((word) => /positive|conflict/.test(word ?? ""));

/** Returns until when a saved answer's reasons outweigh older data. The newer data may be lost for good, so each has an end. */
function heldUntil(saved: Answer, savedAt: number): number {
  const restrictions = restrictingReasons(saved).filter((r) => ![...MISSING_DATA, ...MISSING_TEST].includes(r.code));
  return Math.max(savedAt + HOUR, ...restrictions.map((r) => (r.until ? Date.parse(r.until) : savedAt + OPEN_ENDED)));
}

/** Reports whether an answer rests on older data than the saved one, and would ease its restriction or hide its positive test. */
export function isOutdated(answer: Answer, { answer: saved, at }: PersonWithCode["last"]): boolean {
  if (!answer.data.older_than_seen) return false;
  const hidesPositive = gravity(answer) === gravity(saved) && isPositive(saved) && !isPositive(answer);
  const lacksTests = ["last_known", "none"].includes(answer.data.source);
  const isHeld = time.now() < heldUntil(saved, at) || (lacksTests && isPositive(saved));
  return isHeld && (gravity(answer) < gravity(saved) || hidesPositive);
}

/** Returns the offline code if it is valid and has the answer's colour. */
export function offlineOf({ offline }: Person, answer: Answer): OfflineCode | undefined {
  return offline?.colour === answer.colour && isAhead(offline.until) ? offline : undefined;
}

export interface CodeView {
  colour: Answer["colour"] | "unknown";
  word: string;
  /** The token is valid, and the last request was answered. */
  fresh: boolean;
  /** It was green, and no valid token proves that any more. */
  lapsed: boolean;
  /** The picture that a gate accepts now. */
  qr?: string;
  caption: string;
  /** Why the code may be out of date. */
  warning: string;
}

export function codeView(person: PersonWithCode): CodeView {
  const { answer, at } = person.last;
  const tokenValid = isAhead(answer.token_expires_at);
  const fresh = tokenValid && !fault;
  const warning = warningOf(person, fresh);
  if (answer.known === false) return { colour: "unknown", word: t.unknownWord, fresh, lapsed: false, caption: "", warning };

  const view: CodeView = { colour: answer.colour, word: spoken(answer.word), fresh, lapsed: false, caption: t.noQR, warning };
  const minutes = Math.floor((time.now() - at) / 60e3);
  if (!fresh && minutes > 0) view.word = t.withAge(answer.word, t.ago(minutes));
  if (tokenValid && answer.qr) return { ...view, qr: answer.qr, caption: t.showToChecker };
  const offline = offlineOf(person, answer);
  if (offline)
    return { ...view, qr: window.stampedPicture?.(offline) || offline.qr, caption: t.offlineQR(timeOf(offline.until)) };
  if (fresh || answer.colour !== "green") return view;
  return { ...view, colour: "unknown", lapsed: true, word: t.was(answer.word, t.ago(minutes)) };
}

function warningOf({ last: { answer, at } }: PersonWithCode, fresh: boolean): string {
  if (fault) return t[fault.kind === "refused" ? "savedOnly" : fault.kind](clock(at));
  if (answer.data.source === "none" && !isFree(answer)) return t.blind;
  if (!fresh && answer.known !== false) return t.savedOnly(clock(at));
  const old = answer.data.stale || answer.data.source === "last_known";
  return old && answer.data.as_of ? t.staleData(timeOf(answer.data.as_of)) : "";
}

/** Reports whether the negative test is valid now. An answer of release 0.4 says only whether it was valid then. */
export function hasValidTest({ nucleic, reasons }: Answer): boolean {
  return nucleic?.valid_until ? isAhead(nucleic.valid_until) : reasons.some((r) => r.code === "negative_valid");
}

export interface TestView {
  result: string;
  tone: Tone;
  /** Whole hours since a negative swab. They go on counting in a saved answer. */
  hours?: number;
  /** Set for a test of another province. */
  origin?: string;
}

export function testView(answer: Answer): TestView {
  const test = answer.nucleic;
  if (!test) return { result: t.unavailable, tone: "" };
  const origin = test.province && (test.entered ? t.entered : t.outside);
  switch (test.status) {
    case "negative": {
      const hours = Math.floor(Math.max(0, time.now() - Date.parse(test.sampled_at ?? "")) / HOUR);
      const daysBegun = Math.floor(hours / 24) + 1;
      if (hasValidTest(answer)) return { result: t.within(24 * daysBegun), tone: "good", hours, origin };
      return { result: isFree(answer) ? t.negative : t.expired, tone: "", hours, origin };
    }
    case "none":
      return { result: answer.reasons.some((r) => r.code === "never_tested") ? t.untested : t.noResult, tone: "" };
    case "pending":
      return { result: t.pending, tone: "info", origin };
    default:
      if (isFree(answer)) return { result: t.view, tone: "" };
      return { result: test.status === "positive" ? t.positive : t.toRetest, tone: "bad", origin };
  }
}

export const identityOf = (person: Person) =>
  [spoken(person.name ?? ""), person.tail && t.ending(person.tail)].filter(Boolean).join(" · ");
