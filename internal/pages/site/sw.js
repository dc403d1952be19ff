// Stores the pages that a device has opened, so that they open without a network. API answers are
// never stored here. Each page lists its assets, and is stored only after them.
"use strict";

const PAGES = ["/", "/gate", "/booth", "/lab", "/office", "/ops"];
const CACHE_PREFIX = "page:";

const allAssets = (html) => Array.from(new Set(html.match(/\/assets\/[\w.-]+/g)));
const startupAssets = (html) => allAssets(html.replace(/<meta [^>]*>/g, ""));

// update stores the newest build of a page. A phone's first visit stores only what the code needs.
async function update(page) {
  const response = await fetch(page, { cache: "no-cache" });
  const html = await response.clone().text();
  if (!response.ok || !allAssets(html).length) throw new Error("no bundled page at " + page);
  const previous = await caches.match(page);
  const cache = await caches.open(CACHE_PREFIX + page);
  const stored = (await cache.keys()).map((request) => new URL(request.url).pathname);
  const wanted = page === "/" && !previous ? startupAssets(html) : allAssets(html);
  await cache.addAll(wanted.filter((url) => !stored.includes(url)));
  await cache.put(page, response);

  // The previous build may still be open, and load a chunk.
  const needed = allAssets(html + (previous ? await previous.text() : "")).concat(page);
  for (const url of stored) if (!needed.includes(url)) await cache.delete(url);
}

// migrate replaces the pages that release 0.3 or an earlier one stored. They serve until it succeeds.
async function migrate() {
  for (const cacheName of await caches.keys()) {
    if (cacheName.startsWith(CACHE_PREFIX)) continue;
    for (const page of PAGES) if (await caches.match(page, { cacheName })) await update(page);
    await caches.delete(cacheName);
  }
}

const keepStored = () => { /* the stored build serves, and the next opening tries again */ };

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim().then(migrate).catch(keepStored)));
self.addEventListener("message", (event) => {
  if (!PAGES.includes(event.data)) return;
  event.waitUntil(migrate().then(() => update(event.data)).then(() => event.source.postMessage("stored"), keepStored));
});
self.addEventListener("fetch", (event) => {
  const { origin, pathname } = new URL(event.request.url);
  if (event.request.method !== "GET" || origin !== location.origin) return;
  if (!PAGES.includes(pathname) && !/^\/(assets|page)\//.test(pathname)) return;
  event.respondWith(caches.match(pathname).then((stored) => stored || fetch(event.request)));
});
