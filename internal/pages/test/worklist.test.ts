import assert from "node:assert/strict";
import { test } from "node:test";

test("after a whole tube, the next task comes from the officer's own township again", async () => {
  Object.assign(globalThis, {
    lang: "en",
    may: () => true,
    me: { source: "520113" },
    passed: {},
    nav: { go: () => {} },
    read: async (_: string, { tube, division }: Record<string, string>) => ({ tasks: tube ? [] : [{ division }] }),
    write: async () => ({ rejected: 0 }),
    unanswered: new Map(),
  });
  const { narrow, place, takeNext } = await import("../src/office/tasks/state");
  narrow({ division: "520113005" });
  narrow({ tab: "all", division: "", tube: "T1" });
  await takeNext();
  assert.equal(place.opened?.division, "520113005");
  assert.deepEqual(place.filter, { tab: "unclaimed", division: "520113005", tube: "" });
});
