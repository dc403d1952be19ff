// What a doorkeeper must know about the people who scanned together.

import { type CodeView, codeView, hasValidTest, identityOf, isFree, type TestView, testView } from "./code";
import type { Person } from "./model";
import { t } from "./texts";

const WORST_FIRST: CodeView["colour"][] = ["red", "orange", "yellow", "unknown", "green"];

export interface MemberView extends Pick<CodeView, "colour" | "word" | "fresh" | "warning"> {
  name: string;
  managed?: boolean;
  test?: TestView;
  lacksTest?: boolean;
}

function memberView(person: Person): MemberView {
  const { last } = person;
  const name = identityOf(person);
  if (!last) return { name, colour: "unknown", word: t.unavailable, fresh: false, warning: "" };
  const { answer } = last;
  const lacksTest = !isFree(answer) && !hasValidTest(answer);
  const latest = testView(answer);
  const test = latest.tone === "bad" ? undefined : latest; // the doorkeeper needs the colour, and no diagnosis
  return { ...codeView({ ...person, last }), name, managed: answer.under_management, test, lacksTest };
}

const rank = ({ colour, managed }: MemberView) => 2 * WORST_FIRST.indexOf(colour) + (managed ? 0 : 1);

/** A party has its worst member's code, and is live only if every member's code is live. */
export function partyView(party: Person[]) {
  const members = party.map(memberView);
  return {
    members,
    worst: members.reduce((worst, member) => (rank(member) < rank(worst) ? member : worst)),
    fresh: members.every((member) => member.fresh),
    warning: members.find((member) => member.warning)?.warning,
    withoutTest: members.filter((member) => member.lacksTest).length,
  };
}
