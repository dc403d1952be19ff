// An opening names the versions of the endpoints and of the page. The phone fetches them only when they change.

import type { Answer } from "./model";

/** During a rolling upgrade the page may have come from an older display than its version did. */
const RECHECK_PAGE_AFTER = 7 * 86400e3;

const openedFromStore = Boolean(navigator.serviceWorker?.controller);
const tried = new Set<string>();

function isFirstTry(what: string): boolean {
  if (tried.has(what)) return false;
  tried.add(what);
  return true;
}

async function followEndpoints(version?: string) {
  if (version === store.get("doorsVersion") || !isFirstTry(`doors ${version}`)) return;
  if (!(await doors.learn())) return;
  store.set("doorsVersion", version ?? null);
  show();
}

function followPage(version?: string) {
  const stored = store.read("pageVersion", { version: "", at: 0 });
  const upToDate = openedFromStore && stored.version === version && time.now() - stored.at < RECHECK_PAGE_AFTER;
  if (upToDate || !isFirstTry(`page ${version}`)) return;
  // A first visit stores only what shows the code. The second stores the other screens.
  storePage(() => store.write("pageVersion", openedFromStore && version ? { version, at: time.now() } : null));
}

/** Without versions, as after a failure or from release 0.3, both are fetched once an opening. */
export function followVersions(versions?: Answer["versions"]) {
  followEndpoints(versions?.doors);
  followPage(versions?.pages);
}
