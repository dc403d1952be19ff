// An opening names the versions of the endpoints and of the page. The phone fetches them only when they change.

import type { Answer } from "./model";

/** During a rolling upgrade the page may be older than its version. The HTTP cache also keeps it for only a week. */
const RECHECK_PAGE_AFTER = 3 * 86400e3;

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

/** Renews the page and its assets in the HTTP cache, from which a web view without a service worker opens. */
async function renewCachedPage() {
  const read = async (url: string, cache?: RequestCache) => {
    const response = await fetch(url, { cache });
    if (!response.ok) throw trouble("silent");
    return response.text();
  };
  const html = await read(location.href, "no-cache");
  const startupAssets = html.replace(/<meta [^>]*>/g, "").match(/\/assets\/[\w.-]+/g) ?? [];
  await Promise.all(startupAssets.map((url) => read(url)));
}

function followPage(version?: string) {
  const stored = store.read("pageVersion", { version: "", at: 0 });
  const upToDate = stored.version === version && time.now() - stored.at < RECHECK_PAGE_AFTER;
  if ((upToDate && openedFromStore) || !isFirstTry(`page ${version}`)) return;
  const remember = () => store.write("pageVersion", { version, at: time.now() });
  const forget = () => store.set("pageVersion", null);
  // A first visit stores only what shows the code. The second stores the other screens.
  storePage(openedFromStore && version ? remember : forget, () => {
    if (version && !upToDate) renewCachedPage().then(remember, forget);
  });
}

/** Without versions, as after a failure or from release 0.3, both are fetched once an opening. */
export function followVersions(versions?: Answer["versions"]) {
  followEndpoints(versions?.doors);
  followPage(versions?.pages);
}
