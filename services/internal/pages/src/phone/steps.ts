import { codeView, isAhead, isFree, restrictingReasons, testView } from "./code";
import { DAY, momentName, withMomentName } from "./days";
import type { Answer, PersonWithCode } from "./model";
import { advice, roundTexts, searchTexts, t } from "./texts";

const SEARCH_NOTICE_LIFE = 14 * DAY;

export interface Step {
  text: string;
  /** A test at a public site fulfils it. */
  bookable?: boolean;
}

/** Returns the server's next steps. A free person has none, nor has an answer of release 0.3: those get general advice. */
export function stepsOf(person: PersonWithCode): Step[] {
  const { answer } = person.last;
  if (answer.known === false) return [{ text: t.unknownTodo }];
  if (codeView(person).lapsed) return [{ text: advice.lapsed }];
  if (answer.next_steps) {
    return answer.next_steps.map((step) => ({ ...step, text: withMomentName(step.text, step.from ?? step.until) }));
  }
  if (restrictingReasons(answer).length) return [{ text: t.seeReasons }];
  const isAskedToTest = answer.rounds || searchNotices(person).some((notice) => notice.bookable);
  if (isAskedToTest) return [];
  if (isFree(answer) || testView(answer).tone === "good") return [{ text: advice.green }];
  return [answer.nucleic?.status === "pending" ? { text: advice.greenPending } : { text: advice.greenExpired, bookable: true }];
}

/** Says by when to be tested in a round of mass testing, or why not. */
export function roundStep({ title, standing, opens, closes }: NonNullable<Answer["rounds"]>[number]): Step {
  if (standing === "excused" || standing === "isolated" || standing === "vaccinated") {
    return { text: t.titled(title, roundTexts[standing]) };
  }
  let deadline = isAhead(closes) ? t.testBy(momentName(closes)) : roundTexts.over;
  if (isAhead(opens)) deadline = roundTexts.ahead(momentName(opens), momentName(closes));
  const condition = standing === "unknown" || standing === "unplaced" ? roundTexts.unsure : "";
  return { text: t.titled(title, condition + deadline), bookable: true };
}

/** Tells of recent contact searches. A contact is asked to test until they have, or until the server's steps take over. */
export function searchNotices({ found = [], toldAt = Infinity, last: { answer } }: PersonWithCode): Step[] {
  const sampledAt = Date.parse(answer.nucleic?.sampled_at ?? "") || 0;
  const recent = found.filter(({ day }) => day > civilDay(time.now() - SEARCH_NOTICE_LIFE));
  return recent.map(({ as: role, office, day }) => {
    // The names of places load after the code is shown.
    const text = searchTexts[role](typeof placeOf === "function" ? placeOf(office) : searchTexts.anOffice, day);
    const testedSince = civilDay(sampledAt) > day || sampledAt > toldAt;
    const needsTest = role !== "case" && !testedSince && !answer.next_steps;
    return needsTest ? { text: text + searchTexts.getTested, bookable: true } : { text };
  });
}
