// The next steps at this moment. The servers decide them, and the phone only compares their times.

import type { components } from "@api/display";
import { codeView, isAhead } from "./code";
import { momentName, withMomentName } from "./days";
import type { Answer, PersonWithCode } from "./model";
import { t } from "./texts";

/** An answer can lack a booking, or still have a cancelled booking, for as long as this. */
const BOOKING_LAG = 600e3;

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
  const { answer, at } = person.last;
  // A code server may not have heard of an application yet.
  const mayApply = !person.applied && !session.isWard(person.person);
  const steps = answerSteps(answer).filter((step) => step.code !== "apply" || mayApply);
  const knowsBetter = at < (person.bookingsAt ?? 0) + BOOKING_LAG;
  return knowsBetter ? withOwnBookings(steps, person) : steps;
}

/** Replaces the answer's bookings with those that the booking screen has just read. */
function withOwnBookings(steps: Step[], person: PersonWithCode): Step[] {
  const bookings = (person.bookings ?? []).filter((booking) => isAhead(booking.end));
  const asked = steps
    .filter((step) => step.code !== "booked")
    .map((step) => ({ ...step, booked: bookings.some((booking) => counts(booking, step)) }));
  const booked = bookings.map(({ start, name, state }) => {
    const text = t.booked(momentName(start), name) + (state === "confirmed" ? "" : t.unconfirmed);
    return { id: start, code: "booked", text };
  });
  return [...asked, ...booked];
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
