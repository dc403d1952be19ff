import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { freshness } from "../src/office/freshness";
import { callProgress } from "../src/office/tasks/progress";
import { whereabouts } from "../src/office/whereabouts";

const tube = {
  tube: "T1",
  outcome: "negative",
  members: [{ person: "p", live: true }],
  receptions: [{}],
  results: [{}],
  corrections: [],
};
const whole = { tube, record: { entries: [{ test: tube }] }, code: { data: { source: "own" } } };
const changed = (changes: object) => ({ ...whole, tube: { ...tube, ...changes } });
const pending = changed({ outcome: "pending", results: [] });

for (const [finding, carriers] of [
  ["arrived", [whole, whole]],
  ["not_registered", [{ tube: null }, { tube: null }]],
  ["unreachable", [{ tube: null }, {}]],
  ["unreachable", [pending, {}]],
  ["voided", [whole, changed({ members: [{ person: "p", live: false }], corrections: [{}] })]],
  ["not_received", [changed({ outcome: "pending", receptions: [] }), { tube: null }]],
  ["no_result", [pending, pending]],
  ["not_replicated", [pending, whole]],
  ["not_applied", [whole, { ...whole, record: { entries: [] } }]],
  ["stale_code", [whole, { ...whole, code: { data: { source: "last_known" } } }]],
]) {
  test(`a result is traced to ${finding}`, () => assert.equal(whereabouts("p", carriers), finding));
}

for (const lang of ["zh", "hant", "en"]) {
  test(`each place that the picker offers in ${lang} is read back`, () => {
    const scripts = ["traditional", "places"].map((name) => readFileSync(`site/${name}.js`, "utf8")).join("");
    const { codes, codeOf, fullPlaceName } = runInNewContext(
      `${scripts}; const spoken = lang === "hant" ? traditional : String;
      Object.assign(TOWNSHIPS, { 520103001: "城关镇", 522730001: "城关镇" });
      ({ codes: Object.keys({ ...PLACES, ...TOWNSHIPS }), codeOf, fullPlaceName })`,
      { lang, trouble: Error },
    );
    for (const code of codes) assert.equal(codeOf(fullPlaceName(code)), code);
    for (const name of ["遵义市红花岗区", "贵州省遵义市红花岗区", "红花岗"]) assert.equal(codeOf(name), "520302");
    for (const name of ["城关镇", "贵阳市红花岗区"]) assert.throws(() => codeOf(name));
  });
}

test("a route may end at a city of another province", () => {
  const scripts = ["traditional", "places"].map((name) => readFileSync(`site/${name}.js`, "utf8")).join("");
  const { routeEndCode, routeEndName } = runInNewContext(
    `${scripts}; Object.assign(CITIES, { 510100: "成都市", 500000: "重庆市" }); ({ routeEndCode, routeEndName })`,
    { lang: "zh", spoken: String },
  );
  assert.deepEqual(["成都", "重庆市", "云岩"].map(routeEndCode), ["510100", "500000", "520103"]);
  assert.deepEqual(["510100", "500103", "520103"].map(routeEndName), ["成都市", "重庆市 500103", "云岩区"]);
});

test("a case is called only once its task is done", () => {
  const called = (...tasks: object[]) => callProgress({ tasks }).called;
  assert.equal(called(), false);
  assert.equal(called({ kind: "positive", tube: "older", division: "520102" }, { kind: "nonresident", done: true }), false);
  assert.equal(called({ kind: "positive", done: true }, { kind: "nonresident" }), true);
});

test("an open view is read again when what it follows changes, but not while somebody types in it", async () => {
  const waiting = { appeals: { open: 0 }, vehicles: 0 };
  const own = { proposal: "q_1", state: "waiting" };
  const answers = new Map<string, object>();
  Object.assign(globalThis, { waitingAnswers: async () => answers });
  Object.assign(globalThis, { waiting, passed: { name: "wang" }, read: async () => ({ proposals: [own] }) });
  assert.equal(await freshness.isDue("appeals"), false);
  waiting.vehicles = 1;
  assert.equal(await freshness.isDue("appeals"), false);
  waiting.appeals = { open: 3 };
  assert.equal(await freshness.isDue("appeals"), true);
  freshness.reset();
  answers.set("f_1", {}); // a colleague proposes to accept an appeal, which stays open
  assert.equal(await freshness.isDue("appeals"), true);
  freshness.reset();
  assert.equal(await freshness.isDue("person"), false);
  own.state = "approved";
  assert.equal(await freshness.isDue("person"), true);
  freshness.noteUse({ type: "input" });
  assert.equal(await freshness.isDue("person"), false);
});
