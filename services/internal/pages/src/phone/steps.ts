// The next steps at this moment. The servers decide them, and the phone only compares their times.

import type { components } from "@api/display";
import { codeView, isAhead } from "./code";
import { DAY, momentName, withMomentName } from "./days";
import type { Answer, PersonWithCode } from "./model";
import { searchTexts, t } from "./texts";

const SEARCH_NOTICE_LIFE = 14 * DAY;

/** `id` is the same in every language and on every day. */
export type Step = components["schemas"]["NextStep"] & { id: string };

/** Reports whether a swab between two moments fulfils a step. Any swab is better than none after a missed deadline. */
export function counts({ start, end }: { start: string; end: string }, { from, until }: Partial<Step>): boolean {
  const tooEarly = isAhead(from) && Date.parse(start) < Date.parse(from ?? "");
  const tooLate = isAhead(until) && Date.parse(end) > Date.parse(until ?? "");
  return !tooEarly && !tooLate;
}

export function stepsOf(person: PersonWithCode): Step[] {
  if (codeView(person).lapsed) return [{ id: "lapsed", code: "lapsed", text: t.lapsed }];
  const { answer } = person.last;
  const bookings = (person.bookings ?? []).filter((booking) => isAhead(booking.end));
  const asked = [...searchNotices(person), ...answerSteps(answer)].map((step) =>
    bookings.some((booking) => counts(booking, step)) ? { ...step, bookable: false } : step,
  );
  const booked = bookings.map(({ start, name, state }) => {
    const text = t.booked(momentName(start), name) + (state === "confirmed" ? "" : t.unconfirmed);
    return { id: start, code: "booked", text };
  });
  // A code server may not have heard of an application yet.
  const mayApply = !person.applied && !session.isWard(person.person);
  return [...asked, ...booked].filter((step) => step.code !== "apply" || mayApply);
}

function answerSteps({ next_steps = [], later_steps = [] }: Answer): Step[] {
  const hasExpired = (expiresAt?: string) => expiresAt && !isAhead(expiresAt);
  return [...next_steps, ...later_steps]
    .filter((step) => !isAhead(step.appears_at) && !hasExpired(step.expires_at))
    .map((step) => ({
      ...step,
      id: [step.code, step.from].join(),
      text: withMomentName(withMomentName(step.text, step.from), step.until),
    }));
}

/** A restricted contact gets their tests from the answer's steps. */
function searchNotices({ found = [], last: { answer } }: PersonWithCode): Step[] {
  const sampledAt = Date.parse(answer.nucleic?.pending_since ?? answer.nucleic?.sampled_at ?? "") || 0;
  const recent = found.filter(({ day }) => day > civilDay(time.now() - SEARCH_NOTICE_LIFE));
  // Release 0.4 sends no test_after.
  return recent.map(({ as: role, office, day, test_after = `${day}T23:59+08:00` }) => {
    // The names of places load after the code is shown.
    const text = searchTexts[role](typeof placeOf === "function" ? placeOf(office) : searchTexts.anOffice, day);
    const notice = role !== "case" && sampledAt < Date.parse(test_after);
    const step = { id: [role, office, day].join(), code: "found", text, notice };
    const needsTest = notice && answer.level === "green";
    return needsTest ? { ...step, text: text + searchTexts.getTested, bookable: true } : step;
  });
}
