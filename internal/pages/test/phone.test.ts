import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import vectors from "../../../docs/reference/qr-vectors.json";
import { viewOf } from "../../../services/examples/mini-program/app/view";
import { codeView, isOutdated, testView } from "../src/phone/code";
import { dayRanges } from "../src/phone/days";
import { fetchCode, holdBackFor, saveAnswer } from "../src/phone/opening";
import { partyView } from "../src/phone/party";
import { asText } from "../src/phone/screens/readable";
import { stamped } from "../src/phone/stamp";
import { stepsOf } from "../src/phone/steps";

const HOUR = 3600e3;
let now: number;
const after = (milliseconds: number) => new Date(now + milliseconds).toISOString();
const inChina = (at: number) => new Date(at + 8 * HOUR).toISOString();
const provide = (globals: object) => Object.assign(globalThis, globals);

beforeEach(() => {
  now = Date.UTC(2022, 8, 5);
  provide({
    lang: "en",
    apiLang: () => "en",
    spoken: String,
    clock: (at: number) => inChina(at).slice(11, 19),
    civilDay: (at: number) => inChina(at).slice(0, 10),
    drawQR: String,
    window: {},
    fault: null,
    doors: { reserved: () => "" },
    time: { now: () => now },
    store: new Map(),
    session: { read: () => ({ owner: "p_a", secret: "s" }), has: () => true, isWard: () => false, renew: async () => "" },
  });
});

const answer = (changes = {}) => ({
  person: "p_a",
  colour: "green",
  level: "green",
  word: "Green",
  known: true,
  reasons: [],
  data: { source: "own" },
  nucleic: { status: "negative", sampled_at: after(-HOUR), valid_until: after(71 * HOUR) },
  token: "online",
  token_expires_at: after(60e3),
  ...changes,
});

function greenPerson() {
  const person = { person: "p_a" };
  const offline = { offline_token: "offline", offline_locator: "L", offline_secret: "S", offline_tag: "tag" };
  saveAnswer(person, answer({ ...offline, offline_expires_at: after(24 * HOUR) }));
  return person;
}

test("a saved green code ages from live to offline to no colour", () => {
  const person = greenPerson();
  const states = [0, HOUR, 24 * HOUR].map((passed) => {
    now += passed;
    const { colour, fresh, qr } = codeView(person);
    return [colour, fresh, qr, testView(person.last.answer).hours];
  });
  assert.deepEqual(states, [
    ["green", true, "online", 1],
    ["green", false, "offline", 2],
    ["unknown", false, undefined, 26],
  ]);
  assert.match(stepsOf(person)[0].text, /expired/);
});

test("phone and mini-program stamp a saved code as the published vectors do", () => {
  for (const { now: seconds, text, ...offline } of vectors.stamps) {
    now = 1000 * seconds;
    const person = { person: "p_a" };
    saveAnswer(person, answer({ ...offline, token_expires_at: after(0), offline_expires_at: after(HOUR) }));
    provide({ window: { stampedPicture: (saved) => stamped(saved, now) } });
    assert.equal(codeView(person).qr, text);
    assert.equal(viewOf({ answer: person.last.answer, offline: person.offline }, now, false).token, text);
  }
});

test("a saved code of release 0.6 is shown, and replaced at the next opening", async () => {
  const person = greenPerson();
  person.offline = { qr: "picture", colour: "green", until: after(24 * HOUR), tag: "tag" };
  now += HOUR;
  assert.equal(codeView(person).qr, "picture");
  provide({ ask: async (path: string) => Response.json(path) });
  assert.doesNotMatch(await fetchCode(person), /offline=/);
});

test("older data never lifts a restriction that the phone has seen", () => {
  const older = answer({ data: { source: "middle_store", older_than_seen: true } });
  const restricted = (colour: string, reason: object, more = {}) => ({
    answer: answer({ colour, reasons: [{ level: "red", ...reason }], ...more }),
    at: now,
  });
  const contact = restricted("red", { code: "close_contact", until: after(48 * HOUR) });
  const managed = restricted("green", { code: "spacetime", until: after(48 * HOUR) }, { under_management: true });
  const patient = restricted("red", { code: "confirmed" });
  const untested = restricted("orange", { code: "negative_expired" });
  const held = [0, 2 * HOUR, 47 * HOUR].map((passed) => {
    now += passed;
    return [contact, managed, patient, untested].map((saved) => isOutdated(older, saved));
  });
  assert.deepEqual(held, [
    [true, true, true, true],
    [true, true, true, false],
    [false, false, true, false],
  ]);
  assert.equal(isOutdated(answer(), patient), false);
});

test("a red code stays red, and never shows the green offline token", () => {
  const person = greenPerson();
  saveAnswer(person, answer({ colour: "red" }));
  now += HOUR;
  assert.deepEqual([codeView(person).colour, codeView(person).qr], ["red", undefined]);
});

for (const validity of [24, 48, 120, 168]) {
  test(`a saved test expires after the rule set's ${validity} hours`, () => {
    const saved = answer({ nucleic: { status: "negative", sampled_at: after(0), valid_until: after(validity * HOUR) } });
    now += validity * HOUR - 1;
    assert.equal(testView(saved).result, `Negative, ${validity} h`);
    now += 1;
    assert.equal(testView(saved).result, "Test expired");
  });
}

test("a party is as good as its worst member", () => {
  const withCompanion = (changes: object) => partyView([greenPerson(), { last: { answer: answer(changes), at: now } }]);
  assert.equal(withCompanion({}).worst.colour, "green");
  assert.equal(withCompanion({ colour: "red" }).worst.colour, "red");
  assert.equal(withCompanion({ colour: "red", nucleic: { status: "positive" } }).worst.test, undefined);
  assert.equal(withCompanion({ under_management: true, word: "Managed" }).worst.word, "Managed");
  assert.equal(withCompanion({ nucleic: { status: "none" } }).withoutTest, 1);
  const lapsed = withCompanion({ token_expires_at: after(-HOUR) });
  assert.deepEqual([lapsed.worst.colour, lapsed.fresh], ["unknown", false]);
  assert.equal(partyView([greenPerson(), {}]).worst.colour, "unknown");
});

test("a swab that no longer counts is not called no test", () => {
  const result = (code: string) => testView(answer({ nucleic: { status: "none" }, reasons: [{ code }] })).result;
  assert.deepEqual([result("never_tested"), result("no_valid_result")], ["No test", "No valid result"]);
});

test("only a green code with an offline token holds back for a busy province", async () => {
  const person = greenPerson();
  provide({ ask: async () => new Response("{}", { headers: { "X-Busy": "30" } }) });
  await fetchCode(person);
  assert.equal(holdBackFor(person), 30e3);
  assert.equal(holdBackFor({ ...person, offline: undefined }), 0);
  saveAnswer(person, answer({ colour: "red", offline_token: "red", offline_expires_at: after(HOUR) }));
  assert.equal(holdBackFor(person), 0);
});

test("a phone is urgent if its saved code may fail a gate", async () => {
  const tested = (age: number, validity: number) => ({
    nucleic: { status: "negative", sampled_at: after(-age * HOUR), valid_until: after((validity - age) * HOUR) },
  });
  provide({ ask: async (path: string) => Response.json({ path }, { headers: { "X-Busy": "30" } }) });
  for (const [changes, urgent] of [
    [tested(45, 72), false],
    [tested(47, 72), true],
    [tested(23, 24), true],
    [tested(100, 168), false],
    [{ ...tested(100, 72), reasons: [{ code: "nothing_applies" }] }, false],
    [{ nucleic: { ...tested(20, 72).nucleic, pending_since: after(-HOUR) } }, true],
    [{ colour: "red" }, true],
  ]) {
    const person = greenPerson();
    saveAnswer(person, answer({ ...changes, seen: "a.0" }));
    const { path } = await fetchCode(person);
    assert.deepEqual([path.includes("urgent=true"), holdBackFor(person) === 0], [urgent, urgent], JSON.stringify(changes));
  }
});

test("only an urgent phone leaves a silent shared name for the reserved address", async () => {
  let atSharedName: AskOptions;
  provide({
    doors: { reserved: () => "https://a.code.example" },
    ask: async (_: string, options: AskOptions) => {
      if (options.origin) return Response.json({ origin: options.origin });
      atSharedName = options;
      return options.givesUp(1) ? Promise.reject({ kind: "busy" }) : new Promise(() => null);
    },
  });
  await assert.rejects(fetchCode(greenPerson()));
  assert.ok(holdBackFor(greenPerson()) >= 30e3);
  assert.equal((await fetchCode({ person: "p_a" })).origin, "https://a.code.example");
  assert.ok(atSharedName.givesUp(1), "the first request does not move on once the second is answered");
});

test("a refusal at the reserved address does not discard the answer that is under way", async () => {
  let atSharedName: AskOptions;
  let answerFirst: (response: Response) => void;
  provide({
    doors: { reserved: () => "https://a.code.example" },
    ask: (_: string, options: AskOptions) => {
      if (options.origin) {
        setImmediate(() => answerFirst(Response.json({ triesNoOther: atSharedName.givesUp(1) })));
        return Promise.reject({ kind: "busy" });
      }
      atSharedName = options;
      return new Promise((resolve) => {
        answerFirst = resolve;
      });
    },
  });
  assert.deepEqual(await fetchCode({ person: "p_a" }), { triesNoOther: true });
});

test("a refused phone that can wait doubles its wait until it is answered", async (t) => {
  let random = 0;
  t.mock.method(Math, "random", () => random);
  const person = greenPerson();
  const secondsAfterRefusal = async () => {
    provide({ ask: () => Promise.reject({ kind: "busy", wait: 2000 }) });
    await assert.rejects(fetchCode(person));
    return holdBackFor(person) / 1000;
  };
  for (const seconds of [30, 60, 120, 240, 480, 600, 600]) assert.equal(await secondsAfterRefusal(), seconds);
  assert.equal(holdBackFor({ ...person, offline: undefined }), 0);
  provide({ ask: async () => Response.json({}) });
  await fetchCode(person);
  assert.equal(holdBackFor(person), 0);
  assert.equal(await secondsAfterRefusal(), 30);
  random = 0.5;
  assert.equal(await secondsAfterRefusal(), 150);
});

test("a booking that was just cancelled is hidden until the answers have caught up", () => {
  const person = { ...greenPerson(), bookings: [], bookingsAt: now };
  for (const shown of [0, 1]) {
    saveAnswer(person, answer({ next_steps: [{ code: "booked", text: "" }] }));
    now += HOUR;
    assert.equal(stepsOf(person).length, shown);
  }
});

test("phone and mini-program change a saved answer's steps when the server says", () => {
  const person = greenPerson();
  const [next_steps, later_steps] = [[{ text: "valid", expires_at: after(HOUR) }], [{ text: "test", appears_at: after(HOUR) }]];
  saveAnswer(person, answer({ next_steps, later_steps }));
  now += HOUR - 1;
  for (const want of ["valid", "test"]) {
    const mini = viewOf({ answer: person.last.answer, offline: person.offline }, now, false);
    assert.deepEqual(
      [...stepsOf(person), ...mini.steps].map((step) => step.text),
      [want, want],
    );
    now += 1;
  }
});

test("only a booking that counts replaces the offer to book", () => {
  const person = greenPerson();
  saveAnswer(person, answer({ next_steps: [{ text: "", bookable: true, from: after(2 * HOUR), until: after(5 * HOUR) }] }));
  const offered = [1, 2, 5].map((hours) => {
    const steps = stepsOf({
      ...person,
      bookingsAt: now,
      bookings: [{ start: after(hours * HOUR), end: after((hours + 0.5) * HOUR), name: "Gym" }],
    });
    assert.match(steps[1].text, /Booked for today.*Gym/);
    return !steps[0].booked;
  });
  assert.deepEqual(offered, [true, false, true]);
});

test("a saved step says tomorrow only on the day before", () => {
  const person = greenPerson();
  saveAnswer(person, answer({ colour: "red", next_steps: [{ text: "From 09-07 01:00.", from: "2022-09-06T17:00:00Z" }] }));
  for (const day of ["09-07", "tomorrow", "today", "09-07"]) {
    assert.equal(stepsOf(person)[0].text, `From ${day} 01:00.`);
    now += 24 * HOUR;
  }
});

test("consecutive days form a range, also across the new year", () => {
  assert.deepEqual(dayRanges(["2023-01-01", "2022-12-28", "2022-12-30", "2022-12-31", "2022-12-31"]), [
    "12-28",
    "12-30 to 01-01",
  ]);
});

for (const refusal of [{ code: "not_found" }, { code: "unknown_field" }, { code: "pass_revoked", signedOut: true }]) {
  test(`an older or lagging display's ${refusal.code} costs no code`, async () => {
    provide({ ask: (path: string) => (path.startsWith("/v1/opening") ? Promise.reject(refusal) : Response.json({ path })) });
    assert.match((await fetchCode(greenPerson())).path, /^\/v1\/code\?.*include=offline/);
  });
}

test("the readable copy has names and civil times, and leaves free text alone", () => {
  provide({ lang: "zh", placeOf: () => "云岩区" });
  const tests = [{ sampled_at: after(0), outcome: "negative", division: "520103", note: "positive" }];
  const text = asText({ at: after(0), whole: false, appeals: [], documents: [{ tests }] });
  assert.match(text, /不完整.*核酸检测 ==\n采样时间：2022-09-05 08:00\n结果：阴性\n地区：云岩区\n备注：positive/s);
});
