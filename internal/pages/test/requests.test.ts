import assert from "node:assert/strict";
import { test } from "node:test";
import { createContext, runInContext } from "node:vm";
import { readScript } from "./support/device";

const ORIGIN = "https://code.example";
const doors = ["display", "codeserver", "nucleic"].map((subsystem) => {
  const name = `unicom-${subsystem}-1`;
  return { name, subsystem, carrier: "unicom", url: `https://a.code.example/${name}` };
});

/** Runs the scripts as a page behind a proxy, where every write succeeds and is replicated. */
function openPage(...scripts: string[]) {
  const requests: { url: string; key?: string; body?: string }[] = [];
  const clock = { now: 0 };
  const ignore = () => null;
  const context = createContext({
    URL,
    crypto,
    location: new URL(ORIGIN),
    navigator: { language: "en" },
    document: { getElementById: ignore, addEventListener: ignore, body: { dataset: {} } },
    localStorage: { getItem: (key: string) => (key === "doors" ? JSON.stringify(doors) : null) },
    performance: { now: () => clock.now },
    addEventListener: ignore,
    setTimeout: ignore,
    clearTimeout: ignore,
    signIn: { withPass: (_: object, send: (pass: string) => unknown) => send("pass") },
    async fetch(url: string, init: { headers: Record<string, string>; body?: string }) {
      requests.push({ url, key: init.headers["Idempotency-Key"], body: init.body });
      const headers = { "X-Served-By": "unicom-display-1", "X-Receipt-Levels": "replicated" };
      return Response.json({ rows: [], receipt: { level: "replicated" } }, { headers });
    },
  });
  const run = (code: string) => runInContext(code, context);
  run("var window = globalThis");
  for (const script of scripts) run(readScript(script.endsWith(".ts") ? `/src/${script}` : `/page/${script}`));
  return { run, requests, clock };
}

test("right after a write, the code comes from the display that took the write", async () => {
  const { run, requests, clock } = openPage("client.js");
  const write = `ask("/v1/declarations", { key: "k", body: {} })`;
  await run(write);
  await run(`ask("/v1/opening")`);
  clock.now += 5000;
  await run(`ask("/v1/opening")`);
  await run(write);
  const servers = requests.map(({ url }) => url.split("/v1/")[0]);
  assert.deepEqual(servers, [ORIGIN, doors[0].url, ORIGIN, ORIGIN]);
});

test("a gate that was opened at the shared name asks at its carrier's own name", async () => {
  const { run, requests } = openPage("client.js");
  await run(`document.body.dataset.roles = "gate"; ask("/v1/verify")`);
  assert.equal(requests[0].url, "https://a.code.example/v1/verify");
});

// Rows as a booth's database holds them. The first is of release 0.3; the others have the fields of 0.4.
const STORED_ROWS = `[
  {"id": "1", "state": "safe", "carrier": "unicom", "body": {"tube": "A", "person": "p_1"}},
  {"id": "2", "state": "safe", "carrier": "unicom", "body": {"tube": "B", "person": "p_2"},
    "receipt": {"origin": "unicom/nucleic/0/1f", "last": 42, "at": 1662336000000}},
  {"id": "3", "state": "here", "batch": "shared", "body": {"tube": "C", "person": "p_3"}},
  {"id": "4", "state": "here", "batch": "shared", "body": {"tube": "C", "person": "p_4"}},
  {"id": "5", "state": "here", "batch": "", "alone": true, "receipt": null, "body": {"tube": "C", "person": "p_5"}}
]`;

test("a booth sends its stored rows under their old keys, and confirms stored receipts", async () => {
  const { run, requests } = openPage(
    "client.js",
    "share.js",
    "booth/retries.ts",
    "queue.js",
    "booth-batches.js",
    "booth-receipts.js",
  );
  const common = `{ subsystem: "nucleic", path: "/v1/registrations", due: 1662336000000, tried: true }`;
  await run(`queue.entries = ${STORED_ROWS}.map((row) => Object.assign(row, ${common})); queue.pump()`);
  const sent = requests.map(({ key, body }) => `${key}: ${body?.match(/p_\d/g)}`);
  assert.deepEqual(sent, ["shared: p_3,p_4", "5: p_5", "1: p_1"]);
  assert.equal(new URL(requests[0].url).searchParams.get("confirm"), "unicom/nucleic/0/1f:42");
  assert.equal(run("queue.entries.map((row) => row.state).join()"), "both,both,both,both,both");
});

// TestABoothsKeyIsInItsTubesShard checks the same endings against the server's hash.
test("a tube's key ends with the hash that chooses the tube's shard", async () => {
  const { run, requests } = openPage(
    "client.js",
    "share.js",
    "booth/retries.ts",
    "queue.js",
    "booth-batches.js",
    "booth-receipts.js",
  );
  const send = (tube: string) => run(`sendBatch([{ id: "1", state: "here", body: { tube: "${tube}" } }])`);
  await send("TUBE1");
  await send("GY00000006");
  run("BigInt = undefined");
  await send("TUBE1");
  const keys = requests.map(({ key }) => key ?? "");
  for (const key of keys) assert.match(key, /^[0-9a-f-]{14}7[0-9a-f-]{21}$/);
  assert.deepEqual([keys[0].slice(-4), keys[1].slice(-4), new Set(keys).size], ["0ecf", "0002", 3]);
});

test("a booth that is refused for overload sends no more requests than usual", async () => {
  const { run, requests, clock } = openPage(
    "client.js",
    "share.js",
    "booth/retries.ts",
    "queue.js",
    "booth-batches.js",
    "booth-receipts.js",
  );
  run(`const KEPT_ANYWAY = [], working = ask, refusedAt = [];
    Math.random = () => 0.5;
    queue.failures = 5; // an earlier outage does not lengthen the first wait
    ask = async () => { refusedAt.push(performance.now() / 1000); throw trouble("busy", { code: "overloaded" }, 1000); };
    queue.entries = [{ id: "1", state: "here", subsystem: "nucleic", path: "/v1/registrations", due: 0, tried: true, body: {} }]`);
  for (; clock.now < 450e3; clock.now += 1000) await run("queue.pump()");
  assert.equal(run("refusedAt.join()"), "0,30,90,210,330");
  await run("ask = working; queue.pump()");
  assert.deepEqual([requests.length, run("queue.entries[0].state")], [1, "both"]);
});
