// Goal: whatever a nurse does, and whatever the network does meanwhile, the province ends up with the people on the
// screen, and Undo reverses the last action and names everybody whom it moves.
// Method: seeded sequences of actions on the page's own scripts, against a model of nucleic. BOOTH_SEEDS sets their number.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Booth, personOf, resident, tailOf } from "./support/booth";
import { Nucleic } from "./support/nucleic";

const SEEDS = Number(process.env.BOOTH_SEEDS ?? 25);
const STEPS = 50;
const TUBES = ["TUBE-1", "TUBE-2", "TUBE-3"];
const PEOPLE = [1, 2, 3, 4, 5, 6, 7, 8].map((n) => (n % 4 ? resident(n) : personOf(resident(n))));

/** Returns Park and Miller's generator. */
function seeded(seed: number) {
  let state = seed * 7919;
  return () => {
    state = (state * 48271) % 2147483647;
    return state / 2147483647;
  };
}

const difference = (a: string[], b: string[]) => [...a.filter((row) => !b.includes(row)), ...b.filter((row) => !a.includes(row))];

async function play(seed: number, trace: string[], counts: { undone: number }) {
  const random = seeded(seed);
  const pick = <Item>(items: Item[]) => items[Math.floor(random() * items.length)];
  const booth = new Booth(new Nucleic(), random);
  booth.storage.set("pool", "5");
  await booth.load();

  /** The screens that Undo has to bring back, the next one last. */
  const earlier: string[][] = [];
  const someRow = () => {
    const [code, tail] = (pick(booth.shown()) ?? "").split(" ");
    return [code, PEOPLE.find((person) => tailOf(person) === tail) ?? "none"] as const;
  };
  const scan = async (...texts: string[]) => {
    trace.push(texts.map(tailOf).join());
    if (!booth.$("scanner").isVisible) await booth.go("swabs");
    await booth.scan(...texts);
  };
  const actions: Record<string, () => Promise<unknown>> = {
    person: () => scan(pick(PEOPLE)),
    tube: () => scan(...Array(2).fill(pick(TUBES))),
    next: () => booth.go("swabs").then(() => booth.tap("next")),
    fix: async () => (await booth.pressInRow(...someRow(), "Fix")) && random() < 0.8 && scan(pick(PEOPLE)),
    takeOut: () => booth.pressInRow(...someRow(), "Take out"),
    async putBack() {
      await booth.rowsOf(pick(TUBES));
      booth.button("Put back")?.click();
    },
    async seal() {
      await booth.rowsOf(pick(TUBES));
      booth.button("Seal")?.click();
    },
    pool: () => booth.go("swabs").then(() => booth.$("size").isVisible && booth.choose("size", pick(["1", "5", "10"]))),
    reload: () => booth.load(),
    network: async () => trace.push(pick(["up", "up", "cut", "lossy"])) && booth.setNetwork(trace.at(-1) as "up"),
    pause: () => booth.wait(pick([4500, 6000, 20_000])),
    settle: () => booth.settle(),
  };
  const names = [...Object.keys(actions), ..."person person person person tube fix network undo undo undo undo".split(" ")];

  for (let step = 0; step < STEPS; step++) {
    const name = step ? pick(names) : "tube";
    const before = booth.shown();
    const label = booth.$("undo").textContent;
    trace.push(name === "undo" ? `[${label}]` : name);
    await (name === "undo" ? booth.tap("undo") : actions[name]());
    await booth.wait(500);
    const moved = difference(before, booth.shown());
    if (name === "settle") assert.deepEqual(booth.held(PEOPLE), before);
    if (!moved.length) continue;
    if (name !== "undo") {
      assert.match(name, /person|fix|takeOut|putBack/, `${moved} moved`);
      earlier.push(before);
      continue;
    }
    counts.undone++;
    assert.deepEqual(booth.shown(), earlier.pop());
    for (const word of moved.join(" ").split(" ")) assert.ok(label.includes(word), `"${label}" does not name ${word}`);
  }

  const shown = booth.shown();
  await booth.settle();
  assert.deepEqual(booth.held(PEOPLE), shown);
  assert.equal(booth.$("faults").textContent, "");
  for (const code of TUBES) {
    const rows = (await booth.rowsOf(code)).filter((row) => booth.button("Take out", row));
    const onScreen = rows.map((row) => `${code} ${row.textContent.slice(1, 5)}`).sort();
    assert.deepEqual(
      onScreen,
      shown.filter((row) => row.startsWith(code)),
    );
  }
}

test("random shifts leave the province with the people on the screen, and Undo moves only whom it names", async () => {
  const counts = { undone: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const trace: string[] = [];
    await play(seed, trace, counts).catch((error) => assert.fail(`seed ${seed}: ${trace.join(" ")}\n${error.stack}`));
  }
  assert.ok(counts.undone > SEEDS, `only ${counts.undone} actions were undone`);
});
