// What every page stands on: a memory that may be missing, the province's time,
// and its doors. A page never depends on the process it came from: when that
// does not answer, the others of both carriers are asked in turn.
"use strict";

const store = {
  get(key) { try { return localStorage.getItem(key); } catch (e) { return null; } },
  set(key, value) { try { if (value === null) localStorage.removeItem(key); else localStorage.setItem(key, value); } catch (e) { /* a private window keeps nothing */ } },
  read(key, otherwise) { try { return JSON.parse(store.get(key)) || otherwise; } catch (e) { return otherwise; } },
  write(key, value) { store.set(key, JSON.stringify(value)); },
};

// time is the province's: a phone's own clock may be wrong by days. What has
// passed since the last answer is the longer of two measures, because one stands
// still while a phone sleeps and the other can be put back by hand.
const time = {
  base: null,
  skew: Number(store.get("skew") || 0), // the province's time less the phone's, as last heard
  hear(response) {
    const at = Date.parse(response.headers.get("Date") || "");
    if (!at) return;
    time.base = { at: at + 500, wall: Date.now(), steady: performance.now() }; // the header has whole seconds
    time.skew = time.base.at - time.base.wall;
    store.set("skew", String(time.skew));
    if (response.ok && /v1\/(code|opening|keys|gate-list)/.test(response.url)) store.set("closes", response.headers.get("Province-Closes"));
  },
  now() {
    if (!time.base) return Date.now() + time.skew;
    return time.base.at + Math.max(performance.now() - time.base.steady, Date.now() - time.base.wall);
  },
};

const CODE_ROUTES = /^\/v1\/(opening|code|keys|verify|sessions\/passes|booths\/looks)(\?|$)/, CODE_SERVER_LAG = 3000;

// doors are the processes that answer, of both carriers. The first to be asked
// is the page's own, unless another was the last to answer.
const doors = {
  list: store.read("doors", []),
  last: { display: location.origin }, // who answered last, by subsystem
  mute: {},                           // who let a question run out of time, and when
  wroteAt: -Infinity,                 // when a display last took a write
  writer: "",                         // and its name
  // learn reads the list anew, and reports whether that succeeded.
  learn() {
    return once(location.origin + "/v1/doors", {}, 5000).then((r) => r.ok ? r.json() : null).then((answer) => {
      if (!answer || !answer.doors.length) return;
      doors.list = answer.doors;
      store.write("doors", answer.doors);
      store.set("province", answer.province);
      store.write("carrierNames", answer.carrier_names || {});
      store.set("homeCarrier", answer.carrier);
      markDemo();
      return true;
    }).catch(() => { // the list of last time is as good, unless the province was to close and has been silent for a week
      if (time.now() - Date.parse(store.get("closes")) > 7 * 864e5) {
        if (!confirm(lang === "en" ? "This service announced its end. If it has ended, delete its data here?" : "本服务曾通知关停。如确已关停，删除本机数据？")) return store.set("closes", new Date(time.now()).toUTCString());
        localStorage.clear();
        indexedDB.deleteDatabase("keys");
        location.replace(location.pathname);
      }
    });
  },
  // homeCarrier is the carrier that the page came from. A name that both carriers share is in no
  // door's URL: then it is the carrier that sent the list.
  homeCarrier() {
    const own = doors.list.find((d) => new URL(d.url).origin === location.origin);
    if (own) return own.carrier;
    return store.get("homeCarrier") || (doors.list[0] || {}).carrier;
  },
  // reserved is the home carrier's own name, where its proxy reserves capacity for urgent clients.
  // It is "" unless the page came from the name that the proxies share.
  reserved() {
    const home = doors.homeCarrier(), door = doors.list.find((d) => d.carrier === home);
    const url = new URL(door ? door.url : location.origin);
    return url.pathname === "/" || url.origin === location.origin ? "" : url.origin;
  },
  // order is whom to ask: always both carriers, and two doors of each at most, so that a dead carrier costs little.
  order(subsystem) {
    const home = doors.homeCarrier(), last = doors.last[subsystem];
    const others = doors.list.filter((d) => d.subsystem === subsystem && d.url !== last);
    for (let i = others.length - 1; i > 0; i--) { // a crowd spreads over them
      const j = Math.floor(Math.random() * (i + 1));
      [others[i], others[j]] = [others[j], others[i]];
    }
    const near = others.filter((d) => d.carrier === home).slice(0, 2);
    const far = others.filter((d) => d.carrier !== home).slice(0, 2);
    // A proxy tries its carrier's displays by itself, so the other carrier comes right after it.
    const afterProxy = last === location.origin && near.some((d) => new URL(d.url).pathname !== "/");
    const [first, second] = afterProxy ? [far, near] : [near, far];
    const all = [last, first[0], second[0], second[1], first[1]].filter(Boolean).map((d) => d.url || d);
    const mute = (url) => Date.now() - (doors.mute[url] || 0) < 30000; // a machine that is gone costs its time once
    return all.filter((url) => !mute(url)).concat(all.filter(mute));
  },
  // forRequest is whom to ask for a path, as [subsystem, URL]. Code servers come before the displays on
  // their routes, but not just after a write, which they learn of a moment later.
  forRequest(subsystem, path, carrier) {
    if (carrier) return doors.list.filter((d) => d.subsystem === subsystem && d.carrier === carrier).slice(0, 3).map((d) => [subsystem, d.url]);
    const of = (name) => doors.order(name).map((url) => [name, url]), own = of(subsystem);
    const servers = doors.list.filter((d) => d.subsystem === "codeserver");
    const justWrote = performance.now() - doors.wroteAt < CODE_SERVER_LAG;
    if (subsystem !== "display" || !servers.length || !CODE_ROUTES.test(path)) return own;
    if (justWrote) { // only under a display's own path does a proxy pass these routes to that display
      const writer = doors.list.find((d) => d.name === doors.writer && new URL(d.url).pathname !== "/");
      return writer ? [["writer", writer.url]].concat(own) : own;
    }
    // A proxy sends these routes to its code servers by itself.
    if (!doors.last.codeserver && new URL(servers[0].url).pathname !== "/") doors.last.codeserver = location.origin;
    const first = of("codeserver"), all = first.slice(0, 2).concat(own, first.slice(2));
    return all.filter(([, url], i) => all.findIndex((other) => other[1] === url) === i);
  },
};

// once is one question to one door, given up after some milliseconds. The pass may be left out.
function once(url, options, limit, pass) {
  const controller = window.AbortController ? new AbortController() : null;
  const headers = Object.assign({}, options.headers, pass ? { Authorization: "Bearer " + pass } : {});
  // With "no-store" a browser repeats the CORS preflight before every request. The answers forbid storing by themselves.
  const cache = new URL(url, location.href).origin === location.origin ? "no-store" : "default";
  // With "omit" a browser opens a second connection beside the page's. No cookie applies to these paths.
  const asked = Object.assign({ cache, credentials: "same-origin" }, options, { headers }, controller ? { signal: controller.signal } : {});
  return new Promise((done, fail) => {
    const timer = setTimeout(() => { if (controller) controller.abort(); fail(trouble("slow")); }, limit);
    fetch(url, asked).then((r) => {
      clearTimeout(timer);
      if (r.status > 500 && !r.headers.get("X-Served-By")) fail(trouble("silent")); // a proxy answers for a process that does not
      else done(r);
    }, (e) => { clearTimeout(timer); fail(e); });
  });
}

// Trouble is why there is no answer. kind: "offline", this device has no network;
// "silent", nobody answers; "busy", told to wait; "refused", asked wrongly. signedOut: what
// was refused is this device's pass, which says nothing about a person or a row.
function trouble(kind, problem, wait) {
  const code = (problem && problem.code) || "";
  return Object.assign(new Error(kind), { kind, code, signedOut: /^pass_/.test(code), problem: problem || {}, wait: wait || 0 });
}

// line is whether anybody answers this device: "", "offline" or "silent".
const line = {
  kind: "", used: 0, heard: 0, changed: () => {}, // used and heard: when somebody was last there, and an answer
  is(kind) {
    if (line.kind === kind) return;
    line.kind = kind;
    line.changed();
  },
};

// ask puts a question to one door after another, until one answers or none is
// left. Whoever is told to wait asks nobody else: a crowd must not move on.
// It sends the page's pass, or on a phone that of options.person, unless options.pass
// is given ("": none). With options.anywhere a refusal holds only if no door agrees.
// options.origin is asked in place of the doors. options.givesUp(timeouts) ends the round as "busy" after a failed try.
// If a try of a write with a key may have been done, what is thrown or returned has unsure.
// Its serverErrors has the Retry-After of each answer with a status of 500 or more.
async function ask(path, options) {
  const o = options || {};
  const tries = { unsure: false, serverErrors: [] }, marked = (end) => Object.assign(tries.unsure && end.kind ? trouble(end.kind, end.problem, end.wait) : end, tries);
  const round = (pass) => askDoors(path, Object.assign({}, o, { pass }), tries);
  return (o.pass === undefined ? signIn.withPass(o, round) : round(o.pass)).then(marked, (e) => Promise.reject(marked(e)));
}

async function askDoors(path, o, tries) {
  const subsystem = o.subsystem || "display", headers = {};
  if (o.body || (o.file && !o.form)) headers["Content-Type"] = o.body ? "application/json" : "application/octet-stream";
  if (o.authorization) headers.Authorization = o.authorization;
  if (o.key) headers["Idempotency-Key"] = o.key;
  const init = o.body || o.file ? { method: "POST", headers, body: o.file || JSON.stringify(o.body) } : { headers };
  const began = performance.now();
  let heard = false, refused = null, timeouts = 0;
  const reserved = /gate|booth|lab/.test(document.body.dataset.roles) && doors.reserved();
  for (const [server, door] of o.origin ? [["origin", o.origin]] : doors.forRequest(subsystem, path, o.carrier)) {
    if (o.within && performance.now() - began > o.within) break;
    const leaves = Boolean(o.key) && navigator.onLine !== false;
    let response;
    try {
      response = await once(((door === location.origin && reserved) || door) + path, init, o.limit || 2500, o.pass);
    } catch (e) {
      tries.unsure = tries.unsure || leaves;
      if (navigator.onLine === false) break;
      if (e.kind === "slow") timeouts++;
      if (o.givesUp && o.givesUp(timeouts)) throw trouble("busy");
      if (e.kind === "slow") doors.mute[door] = Date.now();
      continue;
    }
    heard = true;
    line.heard = performance.now();
    time.hear(response);
    line.is("");
    if (response.ok) {
      if (!o.carrier) doors.last[server] = door;
      if (subsystem === "display" && (o.key || path === "/v1/sessions")) {
        Object.assign(doors, { wroteAt: performance.now(), writer: response.headers.get("X-Served-By") });
      }
      return response;
    }
    const problem = await response.json().catch(() => null);
    const wait = 1000 * Number(response.headers.get("Retry-After") || 0);
    if (response.status >= 500 && response.status !== 503) tries.unsure = Boolean(o.key);
    if (response.status === 429) throw trouble("busy", problem, wait);
    if (response.status < 500) refused = trouble("refused", problem, 0);
    else tries.serverErrors.push(wait);
    if (refused && !o.anywhere) break;
  }
  if (refused) throw refused;
  const kind = navigator.onLine === false ? "offline" : "silent";
  if (!heard && !o.carrier) line.is(kind);
  throw trouble(kind);
}

// newKey is a UUID of version 7. Keys made within one millisecond are in order, too.
let keyed = { at: 0, n: 0 };
function newKey() {
  const at = Math.max(Date.now(), keyed.at);
  keyed = { at, n: at === keyed.at ? keyed.n + 1 : 0 };
  const random = crypto.getRandomValues(new Uint8Array(8));
  random[0] = 0x80 | (random[0] & 0x3f);
  const hex = at.toString(16).padStart(12, "0") + "7" + keyed.n.toString(16).padStart(3, "0") + Array.from(random, (b) => b.toString(16).padStart(2, "0")).join("");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

// A double press is one press: the second would confirm the first, or meet the next row's button.
addEventListener("click", (event) => {
  if (event.detail < 2 || !event.target.closest("button") || event.target.closest(".pager")) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

const $ = (id) => document.getElementById(id);

// Words in the reader's language. Traditional characters come from a table.
let lang = store.get("lang") || (/^zh-(tw|hk|mo|hant)/i.test(navigator.language) ? "hant" : /^zh/i.test(navigator.language) ? "zh" : "en");
const T = () => TEXTS[lang === "en" ? "en" : "zh"];
const spoken = (s) => lang === "hant" ? traditional(s) : s;
const apiLang = () => lang === "en" ? "en" : "zh";

function words(root) {
  document.documentElement.lang = { zh: "zh-Hans", hant: "zh-Hant", en: "en" }[lang];
  for (const e of root.querySelectorAll("[data-text]")) e.textContent = spoken(T()[e.dataset.text] || ""); // a chunk may bring it later
  signInForm.show();
}

// One civil time, as in the reasons, wherever the phone thinks it is.
function clock(t, form) {
  const p = (n) => String(n).padStart(2, "0"), d = new Date(Number(t) + 8 * 3600e3), today = new Date(time.now() + 8 * 3600e3);
  const hour = p(d.getUTCHours()) + ":" + p(d.getUTCMinutes());
  if (form === "second") return hour + ":" + p(d.getUTCSeconds());
  const day = p(d.getUTCMonth() + 1) + "-" + p(d.getUTCDate());
  return d.getUTCFullYear() === today.getUTCFullYear() && day === p(today.getUTCMonth() + 1) + "-" + p(today.getUTCDate()) ? hour : day + " " + hour;
}

const civilDay = (t) => new Date(t + 8 * 3600e3).toISOString().slice(0, 10);

// SHAPES tell colours apart for those who see none.
const SHAPES = { green: "✓", yellow: "!", orange: "▲", red: "✕", unknown: "?" };

function element(tag, text, attributes) {
  const e = document.createElement(tag);
  e.textContent = text;
  for (const name of Object.keys(attributes || {})) e.setAttribute(name, attributes[name]);
  return e;
}

function fill(parent, children) {
  while (parent.firstChild) parent.removeChild(parent.firstChild);
  for (const c of children) parent.appendChild(c);
}

// loadChunk runs the page's scripts that have this data-chunk, once. After a failure it may be called again.
const chunks = {};
function loadChunk(name) {
  chunks[name] = chunks[name] || new Promise((onload, fail) => {
    const onerror = () => {
      delete chunks[name];
      fail(trouble(navigator.onLine === false ? "offline" : "silent"));
    };
    const src = document.querySelector(`meta[name=chunk-${name}]`).content;
    document.head.appendChild(Object.assign(document.createElement("script"), { src, onload, onerror }));
  });
  return chunks[name];
}
if ($("unloaded")) $("unloaded").remove();

// markDemo says above every page of a demo that its people are invented.
function markDemo() {
  if ($("demo")) $("demo").remove();
  if (store.get("province") === "demo") document.body.insertBefore(element("aside", spoken(T().demo), { id: "demo", "data-text": "demo" }), document.body.firstChild);
}
markDemo();

// storePage has the service worker store the page's newest build for use without a network, and then calls done.
function storePage(done, withoutWorker = () => { /* the page works as long as it stays open */ }) {
  if (!("serviceWorker" in navigator)) return withoutWorker();
  navigator.serviceWorker.onmessage = done;
  navigator.serviceWorker.register("/sw.js").then(() => navigator.serviceWorker.ready)
    .then((worker) => worker.active.postMessage(location.pathname))
    .catch(withoutWorker);
}
if (document.body.dataset.roles !== "citizen") storePage(); // phones are many, and wait until an answer names a new version
