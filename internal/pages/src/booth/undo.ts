// Describes and reverses each kind of action.
import type { Action } from "./log";
import { checkAbsent, identify, overtaken, Refusal, remove, resize, restore, rowOf } from "./rows";
import { type Entry, isSamePerson, type Swab, type Tube, type Who } from "./shift";
import { t } from "./texts";

declare const queue: { entries: Entry[]; drop(entry: Entry): Promise<void> };
declare const shift: { doses: Swab[] };
declare const ui: { t(key: string): string };
declare function entryOf(id: string): Entry | undefined;
declare function tubeOf(code: string): Tube | undefined;
declare function newTube(code: string, pool: number, disease?: string): Tube;
declare function switchTube(next: Tube | null): void;
declare function nameOf(swab: Swab): string;
declare function changeSwab(tube: Tube, swab: Swab, who: Who, earlier: Swab): Promise<unknown>;
declare function isHeldUp(entry: Entry): boolean;
declare function withdrawChange(entry: Entry): Promise<unknown>;
declare function dismiss(entry: Entry): Promise<void>;
declare function canUndoDose(dose?: Swab): boolean;
declare function dropDose(dose?: Swab): Promise<void>;

/** The server supplies a name after the scan was logged, so the name is read from the person's present row. */
function nameIn(rows: Swab[] | undefined, swab: Swab): string {
  return nameOf(rows?.find((row) => isSamePerson(swab, row)) ?? swab);
}

export function describe(action: Action): string {
  switch (action.kind) {
    case "scan":
    case "putBack":
      return t[action.kind](nameIn(tubeOf(action.tube)?.people, action.swab), action.tube);
    case "takeOut":
      return t.takeOut(nameOf(action.removed.swab), action.tube);
    case "fix":
      return t.fix(nameOf(action.removed.swab), nameIn(tubeOf(action.tube)?.people, action.swab), action.tube);
    case "move":
      return t.move(nameOf(action.removed.swab), action.tube, action.to);
    case "pool":
      return t.pool(action.tube);
    case "open":
      return action.tube ? t.open(action.tube) : t.leave(action.before?.code ?? "");
    case "seal":
      return action.box ? t.box(action.box) : t.seal(action.tubes.join());
    case "dose":
      return t.dose(nameIn(shift.doses, action.dose));
  }
}

const presentDose = ({ at }: Swab) => shift.doses.find((dose) => dose.at === at);

/** Reports whether an action can no longer be undone: a seal, a box or a dose that may have reached a carrier. */
export function isFinal(action: Action): boolean {
  if (action.kind === "dose") return !canUndoDose(presentDose(action.dose));
  return action.kind === "seal" && action.entries.some((id) => entryOf(id)?.tried || !entryOf(id));
}

function tubeWith(code: string, swab: Swab): Tube {
  const tube = tubeOf(code);
  if (!tube) throw overtaken(swab);
  return tube;
}

/** Cancels the correction that takes a person out, if the province has not made it. Reports whether there was one. */
async function cancelHeldUp(code: string, swab: Swab): Promise<boolean> {
  const isOfSwab = ({ body, before }: Entry) => body.tube === code && before && isSamePerson(swab, before.person);
  const change = queue.entries.filter(isHeldUp).find(isOfSwab);
  if (!change) return false;
  const isRefused = () => change.state === "refused";
  if (!isRefused()) await withdrawChange(change).catch(() => undefined);
  if (!isRefused()) throw new Refusal(() => t.stillWaits, true);
  await dismiss(change);
  return true;
}

function reopen({ code, pool, disease }: Pick<Tube, "code" | "pool" | "disease">) {
  const tube = tubeOf(code) ?? newTube(code, pool, disease);
  switchTube(tube.sealed ? null : tube);
}

/** Reverses an action, or throws without changing anything. Returns the swab that has left a tube, if any. */
export async function reverse(action: Action): Promise<{ tube: string; swab: Swab } | undefined> {
  switch (action.kind) {
    case "scan":
    case "putBack": {
      const tube = tubeWith(action.tube, action.swab);
      return { tube: tube.code, swab: (await remove(tube, rowOf(tube, action.swab))).swab };
    }
    case "takeOut": {
      const { removed } = action;
      if (!(await cancelHeldUp(action.tube, removed.swab))) await restore(tubeWith(action.tube, removed.swab), removed);
      return;
    }
    case "fix": {
      const { swab: earlier, who } = action.removed;
      if (await cancelHeldUp(action.tube, earlier)) return;
      const tube = tubeWith(action.tube, action.swab);
      await identify(tube, rowOf(tube, action.swab));
      checkAbsent(tube, earlier);
      await changeSwab(tube, rowOf(tube, action.swab), who, earlier);
      return { tube: tube.code, swab: action.swab };
    }
    case "move": {
      const { swab } = action.removed;
      const to = tubeWith(action.to, swab);
      await identify(to, rowOf(to, swab));
      await restore(tubeWith(action.tube, swab), action.removed);
      await remove(to, rowOf(to, swab));
      return { tube: to.code, swab };
    }
    case "pool": {
      const tube = tubeOf(action.tube);
      if (tube?.sealed) throw new Refusal(() => ui.t("tubeSealed"));
      if (tube) await resize(tube, action.before);
      return;
    }
    case "open":
      if (action.before) reopen(action.before);
      else switchTube(null);
      return;
    case "seal": {
      const dropped = queue.entries.filter(({ id }) => action.entries.includes(id)).map(queue.drop);
      for (const code of action.boxed) Object.assign(tubeOf(code) ?? {}, { box: "" });
      for (const code of action.tubes) Object.assign(tubeOf(code) ?? {}, { sealed: false });
      if (action.wasOpen) switchTube(tubeOf(action.wasOpen) ?? null);
      await Promise.all(dropped);
      return;
    }
    case "dose":
      await dropDose(presentDose(action.dose));
      return;
  }
}
