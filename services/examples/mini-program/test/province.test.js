// Runs the page in miniprogram-simulate against a real province, which TestPages/mini-program provides.
// WeChat's part is simulated: its login, its storage, and wx.request.

const assert = require("node:assert/strict");
const { once } = require("node:events");
const path = require("node:path");
const { test } = require("node:test");
const { setImmediate: nextTurn } = require("node:timers/promises");
const { JSDOM } = require("jsdom");
const config = require("../app/config");
const { createBackend } = require("../backend");

const { window } = new JSDOM();
Object.assign(globalThis, { window, document: window.document, CustomEvent: window.CustomEvent });
const simulate = require("miniprogram-simulate");

const { carriers, pass, number } = JSON.parse(process.env.QIANMA_PROVINCE);
const unreachable = new Set();
const storage = new Map();

async function send({ url, method = "GET", data, header }) {
  if (unreachable.has(new URL(url).origin)) throw new Error("request:fail");
  const headers = { "Content-Type": "application/json", ...header };
  const response = await (method === "GET"
    ? fetch(`${url}?${new URLSearchParams(data)}`, { headers })
    : fetch(url, { method, headers, body: JSON.stringify(data) }));
  return { statusCode: response.status, header: Object.fromEntries(response.headers), data: await response.json() };
}

Object.assign(wx, {
  login: async () => ({ code: "login-code" }),
  request: (options) => send(options).then(options.success, options.fail),
  getStorageSync: (key) => structuredClone(storage.get(key)),
  setStorageSync: (key, value) => storage.set(key, value),
  removeStorageSync: (key) => storage.delete(key),
});

const definition = simulate.load(path.join(__dirname, "../app/pages/code/code"), { compiler: "simulate" });

async function open() {
  const page = simulate.render(definition);
  page.attach(document.createElement("div"));
  await page.instance.onShow();
  page.instance.onHide();
  return page;
}

/** Opens the page until a carrier answers, which it does once the session has reached it. */
async function openLive() {
  for (;;) {
    const page = await open();
    assert.ok(page.data.signedIn);
    if (page.querySelector(".clock")) return page;
  }
}

async function assertGatePasses(page) {
  assert.match(page.data.qr, /^data:image/);
  const { data } = await send({ url: `${carriers[1]}/v1/verify`, method: "POST", data: { token: page.data.view.token } });
  assert.ok(data.valid, JSON.stringify(data));
}

test("the mini-program signs in, fails over, and works offline for a day", async (t) => {
  const verifyIdentity = async (claim) => claim.code === "login-code" && claim.name === "王小明" && claim.number === number;
  const backend = createBackend({ carriers, getPass: async () => pass, verifyIdentity }).listen(0, "127.0.0.1");
  t.after(() => backend.close());
  await once(backend, "listening");
  Object.assign(config, { carriers, shared: "", backend: `http://127.0.0.1:${backend.address().port}` });

  const first = await open();
  first.querySelector(".sign-in").dispatchEvent("submit", { detail: { value: { name: "李四", number } } });
  while (!first.data.error) await nextTurn();
  assert.equal(storage.size, 0, "an unverified person has no session");
  await first.instance.signIn({ detail: { value: { name: "王小明", number } } });
  const live = await openLive();
  assert.match(live.dom.textContent, /绿码.*有效至/s);
  await assertGatePasses(live);

  config.shared = "https://code.example";
  unreachable.add(config.shared);
  assert.ok(!(await open()).querySelector(".clock"), "a phone that can wait leaves the carriers' own names alone");
  assert.equal(storage.get("qianma").backoff.failures, 1);
  storage.get("qianma").answer.nucleic.pending_since = new Date().toISOString();
  await openLive();
  config.shared = "";

  unreachable.add(config.backend).add(carriers[0]);
  await openLive();
  assert.match(storage.get("qianma").answer.served_by, /^mobile/);

  unreachable.add(carriers[1]);
  storage.get("qianma").skew += 3600e3;
  const offline = await open();
  assert.match(offline.dom.textContent, /离线码/);
  assert.match(offline.data.view.token, /^QM3:/);
  assert.ok(!offline.querySelector(".clock"));
  storage.get("qianma").skew += 24 * 3600e3;
  const expired = await open();
  assert.deepEqual([expired.data.view.colour, expired.data.qr], ["unknown", ""]);
  unreachable.clear();
  await assertGatePasses(offline);
});
