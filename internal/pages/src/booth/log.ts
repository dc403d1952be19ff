// The booth's last actions, each with its target. The log outlives a reload.
import type { Removed, Swab } from "./shift";

export type Action =
  | { kind: "scan"; tube: string; swab: Swab }
  | { kind: "putBack"; tube: string; swab: Swab }
  | { kind: "takeOut"; tube: string; removed: Removed }
  | { kind: "fix"; tube: string; removed: Removed; swab: Swab }
  | { kind: "move"; tube: string; removed: Removed; to: string }
  | { kind: "pool"; tube: string; before: number }
  /** `tube` is "" if no tube is open now. `before` is enough to recreate the previous tube, which is forgotten if it was empty. */
  | { kind: "open"; tube: string; before?: { code: string; pool: number; disease?: string } }
  /** `tubes` are the tubes that this action sealed. `boxed` are all that it packed, including those sealed earlier. */
  | { kind: "seal"; tubes: string[]; box?: string; boxed: string[]; entries: string[]; wasOpen?: string }
  | { kind: "dose"; dose: Swab };

/** How long an action can be undone. The device keeps a removed person's document number no longer. */
export const UNDO_PERIOD = 3600e3;

const KEY = "actions";
const ACTIONS_MAX = 100;

let log = store.read<{ at: number; action: Action }[]>(KEY, []);

function keep(entries: typeof log) {
  log = entries;
  store.write(KEY, log);
}

const isRecent = ({ at }: { at: number }) => time.now() - at < UNDO_PERIOD;

export const lastAction = (): Action | undefined => log.slice(-1).find(isRecent)?.action;

export function record(action: Action) {
  keep([...log, { at: time.now(), action }].slice(-ACTIONS_MAX));
}

export function forget(matches: (action: Action) => boolean) {
  keep(log.filter(({ action }) => !matches(action)));
}

export function forgetExpired() {
  const recent = log.filter(isRecent);
  if (recent.length < log.length) keep(recent);
}
