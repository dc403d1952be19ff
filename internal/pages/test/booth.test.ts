import assert from "node:assert/strict";
import { test } from "node:test";
import { Booth, personOf, resident, tailOf } from "./support/booth";

const PEOPLE = Array.from({ length: 250 }, (_, n) => resident(n));
const [ann, ben, cai, dan] = PEOPLE;
const rows = (code: string, ...people: string[]) => people.map((person) => `${code} ${tailOf(person)}`);
const AS_SCANNED = [...rows("TUBE-1", ann), ...rows("TUBE-2", ben)];

/** Returns a booth that has finished TUBE-1 with Ann, and has Ben in the open TUBE-2. */
async function twoTubes() {
  const booth = new Booth();
  await booth.load();
  await booth.scan("TUBE-1", ann, "TUBE-2", "TUBE-2", ben);
  await booth.settle();
  return booth;
}

async function assertHeld(booth: Booth, expected: string[]) {
  assert.deepEqual(booth.shown(), expected);
  await booth.settle();
  assert.deepEqual(booth.held(PEOPLE), expected);
  assert.equal(booth.$("faults").textContent, "");
}

test("Undo after a Fix reverses the Fix, also after a reload and without a network", async () => {
  const booth = await twoTubes();
  await booth.pressInRow("TUBE-1", ann, "Fix");
  await booth.scan(cai);
  await booth.load();
  booth.setNetwork("cut");
  await booth.tap("undo");
  await assertHeld(booth, AS_SCANNED);
});

test("Undo leaves alone a scan that was not on its button when it was pressed", async () => {
  const booth = await twoTubes();
  booth.run(`take("${ben}"); take("${cai}")`); // the second scan of Ben waits for the province
  assert.match(booth.$("undo").textContent, new RegExp(tailOf(ben)));
  await booth.tap("undo", 1000);
  assert.match(booth.said, /^Nothing is undone/);
  await assertHeld(booth, [...rows("TUBE-1", ann), ...rows("TUBE-2", ben, cai)]);
});

test("Undo that is pressed twice with one label takes out one person", async () => {
  const booth = await twoTubes();
  await booth.scan(cai);
  booth.$("undo").click();
  await booth.tap("undo");
  assert.match(booth.said, /^Undone/);
  await assertHeld(booth, AS_SCANNED);
});

test("a Fix that needs the network says so at once, and takes no later scan", async () => {
  const booth = await twoTubes();
  booth.setNetwork("cut");
  await booth.pressInRow("TUBE-1", ann, "Fix");
  const said = booth.said;
  await booth.scan(cai, dan);
  await assertHeld(booth, [...rows("TUBE-1", ann), ...rows("TUBE-2", ben, cai, dan)]);
  assert.match(said, /needs a network/);
});

test("a Fix ends with Undo, with a tube's scan, and after two minutes, also if the device slept through them", async () => {
  const sleep = (b: Booth) => b.run("{ const awake = Date.now; Date.now = () => awake() + 3600e3; }"); // no timer runs
  const endings = [(b: Booth) => b.tap("undo"), (b: Booth) => b.scan("TUBE-2"), (b: Booth) => b.wait(121e3), sleep];
  for (const end of endings) {
    const booth = await twoTubes();
    await booth.pressInRow("TUBE-1", ann, "Fix");
    await end(booth);
    await booth.scan(cai);
    await assertHeld(booth, [...rows("TUBE-1", ann), ...rows("TUBE-2", ben, cai)]);
  }
});

test("the only swab of a sealed tube is put back with its time, by Undo or from the tube's list", async () => {
  for (const putBack of [(b: Booth) => b.tap("undo"), (b: Booth) => b.pressInRow("TUBE-1", ann, "Put back")]) {
    const booth = await twoTubes();
    const { sampled_at } = booth.nucleic.livePeople("TUBE-1")[0];
    await booth.rowsOf("TUBE-1");
    booth.button("Seal")?.click();
    await booth.wait(10e3);
    await booth.pressInRow("TUBE-1", ann, "Take out");
    await assertHeld(booth, rows("TUBE-2", ben));
    await putBack(booth);
    await assertHeld(booth, AS_SCANNED);
    assert.equal(booth.nucleic.livePeople("TUBE-1")[0].sampled_at, sampled_at);
  }
});

test("an emptied tube stays in the shift while its swab is being put back", async () => {
  const booth = await twoTubes();
  await booth.pressInRow("TUBE-1", ann, "Take out");
  booth.$("undo").click();
  await booth.wait(0);
  booth.run("keepShift()"); // as when an answer arrives meanwhile
  await booth.wait(300);
  await assertHeld(booth, AS_SCANNED);
});

test("a box is undone until it is sent, and then Undo touches nobody", async () => {
  const booth = await twoTubes();
  const pack = async () => {
    await booth.go("tubes");
    booth.$("box").value = "BOX-000001";
    booth.$("pack").fire("submit");
    await booth.wait(300);
  };
  await pack();
  await booth.tap("undo");
  await assertHeld(booth, AS_SCANNED);
  assert.equal(booth.nucleic.tubes.get("TUBE-1")?.sealed, undefined);
  await pack();
  await booth.settle();
  await booth.tap("undo");
  await assertHeld(booth, AS_SCANNED);
  assert.equal(booth.nucleic.tubes.get("TUBE-1")?.boxes.length, 1);
});

test("the number of somebody who was taken out is forgotten after an hour", async () => {
  const booth = await twoTubes();
  await booth.tap("undo");
  assert.match(booth.said, new RegExp(tailOf(ben)));
  await booth.wait(71 * 60e3);
  assert.ok(![...booth.storage.values(), ...booth.entries.values()].join().includes(ben));
});

test("a wrong pool size is changed, and the swabs keep their times", async () => {
  const booth = await twoTubes();
  const [{ sampled_at }] = booth.nucleic.livePeople("TUBE-2");
  await booth.choose("size", "1");
  await assertHeld(booth, AS_SCANNED);
  assert.deepEqual(
    booth.nucleic.livePeople("TUBE-2").map((m) => [m.pool, m.sampled_at]),
    [[1, sampled_at]],
  );
});

test("a tube whose swabs another sender gave one time is resized with all of them", async () => {
  const booth = await twoTubes();
  const members = booth.nucleic.tubes.get("TUBE-2")?.members ?? [];
  const sampled_at = new Date(booth.now - 60e3).toJSON();
  for (const other of [cai, dan]) members.push({ ...members[0], person: personOf(other), sampled_at });
  await booth.go("tubes");
  await booth.go("swabs");
  await booth.choose("size", "5");
  await booth.settle();
  const pools = booth.nucleic.livePeople("TUBE-2").map(({ pool }) => pool);
  assert.deepEqual(pools, [5, 5, 5]);
});

test("Take out replaces what was said of the scan", async () => {
  const booth = await twoTubes();
  await booth.scan(ann);
  booth.button("Take out", booth.$("warnings"))?.click();
  await booth.wait(300);
  assert.match(booth.said, new RegExp(`^Took …${tailOf(ann)} out of TUBE-2`));
});

test("eight digits are a Taiwan permit only if that kind is chosen", async () => {
  const booth = await twoTubes();
  await booth.scan("12345678");
  assert.deepEqual(booth.shown(), AS_SCANNED);
  await booth.choose("kind", "taiwan_permit");
  await booth.scan("12345678");
  assert.ok(booth.shown().includes("TUBE-2 5678"));
});

test("a telephone has to be whole, and stays with a swab that is put back", async () => {
  const booth = await twoTubes();
  await booth.scan(cai);
  for (const phone of ["138", "1380013800", "199 0000 0001"]) {
    booth.$("contactName").value = "Cai";
    booth.$("contactPhone").value = phone;
    booth.$("contact").querySelector("form")?.fire("submit");
    await booth.wait(100);
  }
  await booth.tap("undo");
  await booth.pressInRow("TUBE-2", cai, "Put back");
  await booth.settle();
  assert.equal(booth.nucleic.livePeople("TUBE-2").find((m) => m.person === personOf(cai))?.phone, "199 0000 0001");
});

test("signing out warns of rows that are not uploaded, and the next site is told whose they are", async () => {
  const booth = await twoTubes();
  booth.setNetwork("cut");
  await booth.scan(cai);
  await booth.tap("signout");
  assert.match(booth.$("signout").textContent, /1 row is not uploaded/);
  booth.signIn(["booth"], "unit-2");
  booth.nucleic.site = "unit-2";
  await booth.load();
  await booth.settle();
  assert.match(booth.$("faults").textContent, /entered for the site unit-1/);
});

test("the sign-in form of a signed-in device does not say that it is signed out", async () => {
  const booth = await twoTubes();
  await booth.tap("signinOpen");
  assert.match(booth.$("signinWhy").textContent, /signed in as device-1/);
});

test("a change that waits for an approver is told by its person, not by its id", async () => {
  const booth = await twoTubes();
  const waits = { code: "awaits_approval", text: "is not in force until 01a2b3 is approved", proposal: "01a2b3" };
  await booth.tap("undo");
  booth.run(`queue.entries.push(Object.assign({ id: "1", state: "both", path: "/v1/corrections", note: "aacb", body: { tube: "TUBE-1" },
    before: { person: { at: 1, tail: "aacb", name: "Li*" } } }, ${JSON.stringify(waits)})); show()`);
  assert.match(booth.$("faults").textContent, /Li\*/);
  assert.doesNotMatch(booth.$("faults").textContent, /01a2b3|aacb/);
});

test("a shift that release 0.6 stored goes on", async () => {
  const booth = new Booth();
  const at = booth.now - 60e3;
  const swab = { at, tail: tailOf(ann), mark: `${tailOf(ann)}:1`, id: "01830b2a-0000-7000-8000-000000000000" };
  const body = {
    tube: "TUBE-1",
    pool: 10,
    site: "unit-1",
    sampled_at: new Date(at).toJSON(),
    document: { kind: "resident", number: ann },
  };
  const entry = { id: swab.id, due: at, subsystem: "nucleic", path: "/v1/registrations", body, note: swab.tail, state: "here" };
  booth.storage.set(
    "tube",
    JSON.stringify({ code: "TUBE-1", pool: 10, disease: "", at, people: [swab], voids: {}, lost: [], touchedAt: at }),
  );
  booth.storage.set("shift", JSON.stringify({ tubes: [], doses: [] }));
  booth.entries.set(entry.id, JSON.stringify(entry));
  await booth.load();
  await booth.scan(ben);
  await assertHeld(booth, rows("TUBE-1", ann, ben));
  await booth.pressInRow("TUBE-1", ann, "Take out");
  await assertHeld(booth, rows("TUBE-1", ben));
});

/** Fills tubes of ten, one every 90 seconds. */
async function fillTubes(booth: Booth, tubes: number) {
  for (let n = 0; n < tubes; n++) {
    await booth.scan(`TUBE-${n}`, ...PEOPLE.slice(10 * n, 10 * n + 10));
    await booth.wait(87e3);
  }
}

/** Returns the number of rows in each registration that nucleic gets from now on, until the booth has none left. */
async function drain(booth: Booth) {
  booth.nucleic.calls = [];
  await booth.settle();
  assert.deepEqual(booth.held(PEOPLE), booth.shown());
  assert.equal(booth.$("faults").textContent, "");
  const writes = booth.nucleic.calls.filter(({ url }) => url.pathname.startsWith("/v1/registrations"));
  return writes.map(({ body }) => JSON.parse(String(body)).rows?.length ?? 1);
}

test("the backlog of an overload goes in batches of up to 200 rows", async () => {
  const booth = new Booth();
  await booth.load();
  booth.nucleic.overloaded = true;
  await fillTubes(booth, 23);
  booth.nucleic.overloaded = false;
  assert.deepEqual((await drain(booth)).sort(), [200, 30]);
});

test("a backlog whose answers were lost is one batch, although the province has some of its rows", async () => {
  const booth = new Booth();
  await booth.load();
  booth.setNetwork("lossy");
  await fillTubes(booth, 2);
  booth.setNetwork("cut");
  await booth.scan("TUBE-9", ...PEOPLE.slice(90, 100));
  await booth.wait(60e3);
  assert.deepEqual(await drain(booth), [30]);
});

test("a booth has one request in flight, also while it asks for receipts", async () => {
  const booth = new Booth();
  booth.nucleic.level = "committed";
  await booth.load();
  await booth.scan("TUBE-1", ann);
  await booth.wait(4700);
  while (!booth.nucleic.calls.some(({ url }) => url.pathname === "/v1/receipts")) await booth.wait(10);
  booth.run(`enqueue("/v1/boxes", { box: "BOX-1", tubes: [] })`);
  await booth.settle();
  assert.equal(booth.mostInFlight, 1);
});

/** Opens a booth that knows three processes at each carrier. */
async function boothOfSixProcesses() {
  const booth = new Booth();
  await booth.load();
  booth.run(`doors.list = doors.list.concat([1, 2, 3, 4, 5].map((n) =>
    ({ subsystem: "nucleic", carrier: n < 3 ? "unicom" : "mobile", url: "https://n" + n + ".example/nucleic" })))`);
  return booth;
}

const uploadsOf = (booth: Booth) => booth.nucleic.calls.filter(({ url }) => url.pathname.startsWith("/v1/registrations")).length;
const SERVED = { "X-Served-By": "unicom-nucleic-1" };

test("a booth retries no more often for having many processes that fail late, and loses no row", async () => {
  const booth = await boothOfSixProcesses();
  booth.nucleic.failure = { status: 504, headers: SERVED, body: { code: "unknown_outcome" } };
  await booth.scan("TUBE-1", ann, ben);
  await booth.wait(600e3);
  assert.ok(uploadsOf(booth) <= 40, `${uploadsOf(booth)} requests in ten minutes`);
  booth.nucleic.failure = undefined;
  assert.deepEqual(await drain(booth), [2]);
});

test("a booth honours the Retry-After of a 503", async () => {
  const booth = new Booth();
  await booth.load();
  booth.nucleic.failure = { status: 503, headers: { ...SERVED, "Retry-After": "60" }, body: { code: "unavailable" } };
  await booth.scan("TUBE-1", ann);
  await booth.wait(60e3);
  assert.equal(uploadsOf(booth), 1);
  booth.nucleic.failure = undefined;
  assert.deepEqual(await drain(booth), [1]);
});

test("a booth asks an overloaded process for receipts no more often than it would upload", async () => {
  const booth = new Booth();
  booth.nucleic.level = "committed";
  await booth.load();
  await booth.scan("TUBE-1", ann);
  while (!uploadsOf(booth)) await booth.wait(10);
  booth.nucleic.overloaded = true;
  await booth.wait(120e3);
  assert.equal(booth.nucleic.calls.filter(({ url }) => url.pathname === "/v1/receipts").length, 3);
});
