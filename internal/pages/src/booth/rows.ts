// Takes swabs out of tubes and puts them back. The actions are made of these steps.
import { UNDO_PERIOD } from "./log";
import { type Entry, isSamePerson, type Removed, type Swab, type Tube, type Who } from "./shift";
import { t } from "./texts";

declare const queue: { entries: Entry[] };
declare const ui: { t(key: string, ...args: unknown[]): string };
declare function allTubes(): Tube[];
declare function everybodyIn(tube: Tube): Swab[];
declare function hasRoom(tube: Tube): boolean;
declare function nameOf(swab: Swab): string;
declare function whoIs(tube: Tube, swab: Swab): Promise<Who>;
declare function addSwab(tube: Tube, who: Who, at: number, earlier: Swab): Promise<Swab>;
declare function changeSwab(tube: Tube, swab: Swab): Promise<unknown>;
declare function isHeldUp(entry: Entry): boolean;
declare function swabDisease(tube: Tube, swab: Swab): string | undefined;

/** Says why an action has changed nothing. */
export class Refusal {
  constructor(
    public text: () => string,
    /** Trying again later may succeed. */
    public isPassing = false,
  ) {}
}

export const overtaken = (swab: Swab) => new Refusal(() => ui.t("overtaken", nameOf(swab)));

/** Returns the row that a person has in a tube now. */
export function rowOf(tube: Tube, swab: Swab): Swab {
  const row = tube.people.find((other) => other === swab || isSamePerson(swab, other));
  if (!row) throw overtaken(swab);
  return row;
}

const rowsAt = (tube: Tube, at: number) => tube.people.filter((row) => row.at === at).length;
const isPresent = (tube: Tube, swab: Swab) => everybodyIn(tube).some((other) => isSamePerson(swab, other));

/** Returns the data needed to put a swab back. This needs a network if the device has neither its number nor its pseudonym. */
export async function identify(tube: Tube, swab: Swab): Promise<Removed> {
  const who = await whoIs(tube, swab).catch((failure: Trouble) => {
    if (failure.code === "not_found") throw overtaken(swab);
    throw failure.kind === "refused" ? failure : new Refusal(() => t.needsNetwork, true);
  });
  const row = { ...rowOf(tube, swab), disease: swabDisease(tube, swab) ?? "" };
  return { swab: row, who, removedAt: time.now(), sameTime: rowsAt(tube, row.at) - 1 };
}

/** Takes a swab out, and lists it among the tube's removed swabs. */
export async function remove(tube: Tube, swab: Swab): Promise<Removed> {
  const removed = await identify(tube, swab);
  tube.removed = [...(tube.removed ?? []).filter((other) => !isSamePerson(swab, other.swab)), removed];
  await changeSwab(tube, rowOf(tube, swab));
  return removed;
}

export function checkAbsent(tube: Tube, swab: Swab) {
  if (isPresent(tube, swab)) throw new Refusal(() => ui.t("twice"));
}

/** Registers a removed swab again, with its time, so that the tube's result counts for it. */
export async function restore(tube: Tube, { swab, who, sameTime }: Removed): Promise<Swab> {
  checkAbsent(tube, swab);
  if (rowsAt(tube, swab.at) > sameTime) throw new Refusal(() => t.swabIsOthers(nameOf(swab)));
  if (!hasRoom(tube)) throw new Refusal(() => t.noRoom(tube.code));
  const row = await addSwab(tube, who, swab.at, swab);
  // Not earlier: the shift forgets a tube that has neither rows nor removed swabs.
  tube.removed = tube.removed?.filter((other) => !isSamePerson(swab, other.swab));
  return row;
}

/** Returns the removed swabs of a tube that can be put back. */
export function removedFrom(tube: Tube): Removed[] {
  return (tube.removed ?? []).filter(({ swab, sameTime }) => !isPresent(tube, swab) && rowsAt(tube, swab.at) <= sameTime);
}

/** The province accepts a new pool size only for an empty tube, so everybody is taken out and put back. */
export async function resize(tube: Tube, pool: number) {
  const hasHeldUpChange = queue.entries.some((entry) => entry.body.tube === tube.code && isHeldUp(entry));
  if (hasHeldUpChange) throw new Refusal(() => t.rowsUnsettled, true);
  if (tube.people.length > pool) throw new Refusal(() => t.noRoom(tube.code));
  for (const swab of [...tube.people]) await identify(tube, swab); // nobody leaves unless everybody can
  const everybody: Removed[] = [];
  for (const swab of [...tube.people]) everybody.unshift(await remove(tube, swab));
  tube.pool = pool;
  for (const removed of everybody) await restore(tube, removed);
}

/** After UNDO_PERIOD a removed swab keeps only its pseudonym. A swab without a pseudonym is forgotten. */
export function forgetRemovedNumbers() {
  const isRecent = ({ removedAt }: Removed) => time.now() - removedAt < UNDO_PERIOD;
  for (const tube of allTubes()) {
    for (const removed of tube.removed ?? []) {
      if (!isRecent(removed)) removed.who = { person: removed.swab.person ?? removed.who.person };
    }
    tube.removed = tube.removed?.filter(({ who }) => who.person || who.document);
  }
}
