// What a nurse does to tubes. Each action says what it did, and goes into the log that Undo reads.
import { forget, forgetExpired, lastAction, record } from "./log";
import { forgetRemovedNumbers, identify, Refusal, remove, removedFrom, resize, restore, rowOf } from "./rows";
import { type Entry, isSamePerson, type Removed, type Swab, type Tube, type Who } from "./shift";
import { t } from "./texts";
import { describe, isFinal, reverse } from "./undo";

declare const UNDO: number;
declare const tube: Tube | null;
declare const shift: { tubes: Tube[] };
declare const place: { operator: string };
declare const queue: { entries: Entry[]; superseded(): boolean };
declare const nav: { go(view: string): void };
declare const ui: { t(key: string, ...args: unknown[]): string };
declare function tell(kind: "good" | "ask" | "bad", text: () => string): void;
declare function sayFailure(failure: unknown): void;
declare function sayTwice(swab: Swab): void;
declare function swabbed(tube: Tube, swab: Swab, who: Who, text?: () => string): void;
declare function heldUpWord(entry?: Entry): string;
declare function isHeldUp(entry?: Entry): boolean;
declare function isOvertaken(entry?: Entry): boolean;
declare function isRefused(swab: Swab): boolean;
declare function hasRoom(tube: Tube): boolean;
declare function nameOf(swab: Swab): string;
declare function markOf(who: Who): string;
declare function allTubes(): Tube[];
declare function tubeOf(code: string): Tube | undefined;
declare function newTube(code: string, pool: number, disease?: string): Tube;
declare function switchTube(next: Tube | null): void;
declare function inTurn(work: () => Promise<void>): Promise<void>;
declare function keepShift(): void;
declare function stamp(): string;
declare function enqueue(path: string, body: object, more: object): Promise<Entry>;
declare function confirmSwab(tube: Tube, who: Who): Promise<void>;
declare function addSwab(tube: Tube, who: Who, at?: number): Promise<Swab>;
declare function changeSwab(tube: Tube, swab: Swab, who: Who): Promise<Swab>;

/** How long a Fix waits for its scan. */
const FIX_PERIOD = 120e3;

/** A Fix that waits for the right document. It ends with the next scan or action, whatever that is. */
interface Fix {
  tube: Tube;
  swab: Swab;
  identified: Promise<Removed>;
  /** By the wall clock, because timers stop while a device sleeps. */
  endsAt: number;
}

let pendingFix: Fix | undefined;
/** A Fix whose document has been scanned, but whose correction is not stored yet. */
let fixInProgress: Fix | undefined;

function endFix(): Fix | undefined {
  const fix = pendingFix;
  pendingFix = undefined;
  return fix;
}

function cancelFix() {
  const fix = endFix();
  if (fix) tell("ask", () => t.fixEnded(nameOf(fix.swab)));
}

function sayWhyNot(failure: unknown) {
  if (failure instanceof Refusal) tell("bad", failure.text);
  else sayFailure(failure);
}

/** Returns a function that ends a pending Fix, runs the action, and says why if that fails. */
function action<Args extends unknown[]>(run: (...args: Args) => Promise<void>) {
  return async (...args: Args) => {
    endFix();
    await run(...args).catch(sayWhyNot);
    keepShift();
  };
}

/** Says that a swab has left a tube. The text changes if the province then refuses the correction or awaits an approver. */
function sayRemoved(code: string, swab: Swab, done: () => string) {
  const isOfSwab = ({ body, before }: Entry) => body.tube === code && before && isSamePerson(swab, before.person);
  const change = queue.entries.filter((entry) => entry.state === "here" && isOfSwab(entry)).pop();
  tell("ask", () => {
    if (isOvertaken(change)) return ui.t("overtaken", nameOf(swab));
    return isHeldUp(change) ? t.stillIn(nameOf(swab), code) + heldUpWord(change) : done();
  });
}

async function scanInto(tube: Tube, who: Who) {
  const swab = await addSwab(tube, who);
  record({ kind: "scan", tube: tube.code, swab });
  swabbed(tube, swab, who);
}

/** Makes another tube the open one, or none. */
function changeTube(next: Tube | null) {
  endFix();
  const before = tube ? { code: tube.code, pool: tube.pool, disease: tube.disease } : undefined;
  record({ kind: "open", tube: next?.code ?? "", before });
  switchTube(next);
}

const takeOut = action(async (tube: Tube, swab: Swab) => {
  const removed = await remove(tube, swab);
  record({ kind: "takeOut", tube: tube.code, removed });
  sayRemoved(tube.code, swab, () => t.tookOut(nameOf(swab), tube.code));
});

const putBack = action(async (tube: Tube, removed: Removed) => {
  const swab = await restore(tube, removed);
  record({ kind: "putBack", tube: tube.code, swab });
  tell("good", () => t.isBack(nameOf(swab), tube.code));
});

const changePool = action(async (tube: Tube, pool: number) => {
  const before = tube.pool;
  if (pool === before) return;
  await resize(tube, pool);
  record({ kind: "pool", tube: tube.code, before });
  tell("good", () => t.poolChanged(tube.code, pool));
});

/** Seals tubes, and packs them if a box is given. The writes wait for a moment, in which they can be undone. */
async function sealTubes(tubes: Tube[], box?: string) {
  const { operator } = place;
  const due = Date.now() + UNDO;
  const unsealed = tubes.filter(({ sealed }) => !sealed);
  const codes = (tubes: Tube[]) => tubes.map(({ code }) => code);
  const entries: string[] = [];
  for (const one of unsealed) {
    entries.push((await enqueue(`/v1/tubes/${one.code}/seal`, { sealed_at: stamp(), operator }, { tube: one.code, due })).id);
    one.sealed = true;
  }
  if (box) {
    entries.push((await enqueue("/v1/boxes", { box, tubes: codes(tubes), packed_at: stamp(), operator }, { due })).id);
    for (const one of tubes) one.box = box;
  }
  const wasOpen = tube?.sealed ? tube.code : undefined;
  record({ kind: "seal", tubes: codes(unsealed), box, boxed: box ? codes(tubes) : [], entries, wasOpen });
  switchTube(wasOpen ? null : tube);
}

/** Asks the nurse to scan the right document. It identifies the swab's present person at once, so the scan needs no network. */
function beginFix(tube: Tube, swab: Swab) {
  nav.go("swabs");
  const fix = { tube, swab, identified: identify(tube, swab), endsAt: Date.now() + FIX_PERIOD };
  pendingFix = fix;
  tell("ask", () => ui.t(isRefused(swab) ? "scanRightOrTube" : "scanRight", nameOf(swab)));
  fix.identified.catch((failure) => pendingFix === fix && endFix() && sayWhyNot(failure));
  setTimeout(() => pendingFix === fix && cancelFix(), FIX_PERIOD);
}

async function giveSwab({ tube, swab, identified }: Fix, who: Who) {
  const removed = await identified.catch((failure) => {
    throw failure instanceof Refusal && failure.isPassing ? new Refusal(() => t.notFixed) : failure;
  });
  await confirmSwab(tube, who);
  const row = rowOf(tube, swab);
  const twin = tube.people.find((other) => other.mark === markOf(who));
  const isRescan = twin === row && isRefused(row);
  if (twin && !isRescan) return sayTwice(twin);
  const next = await changeSwab(tube, row, who);
  if (!isRescan) record({ kind: "fix", tube: tube.code, removed, swab: next });
  swabbed(tube, next, who, () => t.fixed(nameOf(swab), nameOf(next), tube.code));
}

/** Moves a refused row to the scanned tube, which is where the swab really is. */
async function moveSwab({ tube: from, swab, identified }: Fix, code: string) {
  const { who } = await identified;
  const to = tubeOf(code) ?? newTube(code, Number(($("pool") as HTMLSelectElement).value), from.disease);
  const twin = to.people.find((other) => other !== swab && other.mark === markOf(who));
  if (twin) return sayTwice(twin);
  if (to === from) return swabbed(to, await changeSwab(to, rowOf(to, swab), who), who);
  if (to.sealed || !hasRoom(to)) throw new Refusal(() => ui.t(to.sealed ? "tubeSealed" : "tubeFullRefused"));
  const next = await addSwab(to, who, rowOf(from, swab).at);
  if (!allTubes().includes(to)) shift.tubes.push(to);
  record({ kind: "move", tube: from.code, removed: await remove(from, swab), to: to.code });
  swabbed(to, next, who);
}

/** Offers a scan to the pending Fix, and reports whether the Fix has used it. The Fix ends either way. */
async function finishFix({ who, tube: code = "" }: { who?: Who; tube?: string }): Promise<boolean> {
  const fix = endFix();
  const takesScan = fix && Date.now() < fix.endsAt && (who || isRefused(fix.swab));
  if (!takesScan) return false;
  fixInProgress = fix;
  await (who ? giveSwab(fix, who) : moveSwab(fix, code)).catch(sayWhyNot);
  fixInProgress = undefined;
  return true;
}

async function undo() {
  if (pendingFix) return cancelFix();
  const last = lastAction();
  if (!last) return;
  const words = describe(last);
  if (isFinal(last)) return tell("bad", () => t.uploaded(words));
  try {
    const left = await reverse(last);
    forget((other) => other === last);
    keepShift();
    if (left) sayRemoved(left.tube, left.swab, () => t.undone(words));
    else tell("ask", () => t.undone(words));
  } catch (failure) {
    if (failure instanceof Refusal && !failure.isPassing) forget((other) => other === last);
    sayWhyNot(failure);
  }
}

const undoTarget = () => pendingFix ?? lastAction();
let pressedTarget: ReturnType<typeof undoTarget>;

/** A press waits for its turn behind earlier scans. It reverses only what the button named when it was pressed. */
async function pressUndo() {
  const named = undoTarget();
  if (named === pressedTarget) return;
  pressedTarget = named;
  await inTurn(async () => {
    if (undoTarget() === named) await undo();
    else tell("bad", () => t.undoOvertaken);
  }).finally(() => {
    pressedTarget = undefined;
  });
}

/** Returns the label of the Undo button, which names what a press reverses. */
function undoButton(): { textContent: string; disabled: boolean } {
  const last = lastAction();
  if (pendingFix) return { textContent: t.undo(fixPrompt()), disabled: false };
  if (!last) return { textContent: t.nothingToUndo, disabled: true };
  const disabled = isFinal(last);
  return { textContent: (disabled ? t.uploaded : t.undo)(describe(last)), disabled };
}

const fixPrompt = () => (pendingFix ? t.fixing(nameOf(pendingFix.swab), pendingFix.tube.code) : "");

/** Reports whether a Fix or the next Undo needs the document's number in an entry of the queue. */
function needsEntry(id: string): boolean {
  return [pendingFix, fixInProgress, lastAction()].some((user) => user && "swab" in user && user.swab.id === id);
}

function expire() {
  if (queue.superseded()) return;
  forgetExpired();
  forgetRemovedNumbers();
  keepShift();
}

function uploadWarning(): string {
  const rows = queue.entries.filter(({ state }) => state === "here" || state === "refused").length;
  return rows ? t.notUploaded(rows) : "";
}

Object.assign(window, {
  actions: {
    ...{ scanInto, changeTube, takeOut, putBack, changePool, sealTubes, removedFrom, expire, uploadWarning },
    ...{ undo, pressUndo, undoButton },
    ...{ beginFix, finishFix, cancelFix, endFix, fixPrompt },
    needsEntry,
    dosed: (dose: Swab) => record({ kind: "dose", dose }),
    doseDropped: ({ at }: Swab) => forget((other) => other.kind === "dose" && other.dose.at === at),
  },
});
