// The lab's page and the upload page, against a province that reads every file as the same two rows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Call, Device, type Reply } from "./support/device";

const REMARK = "remark:retest";
const NAMES = "names:send";

interface Scenario {
  /** What the survey proposes for the remark of T2. A reading without answers takes that row. */
  proposal?: string;
  /** Whether the survey proposes to send names. */
  names?: boolean;
  /** The tubes whose swab, and whose result, the province rejects. */
  badSwab?: string;
  badResult?: string;
}

function readFile(kind: string, form: FormData, { proposal = "take", names }: Scenario): Reply {
  const saved = JSON.parse(String(form.get("profiles"))).find(({ name }: { name: string }) => name === kind);
  const answers = JSON.parse(String(form.get("answers")));
  const answer = answers?.[REMARK] ?? saved?.answer ?? proposal;
  const choices = ["take", "omit"].map((value) => ({ value, label: value }));
  const questions = [{ id: REMARK, topic: "value", subject: "remark", answer, choices, confirmed: answer === saved?.answer }];
  if (names) questions.push({ id: NAMES, topic: "names", subject: "name", answer: "send", choices, confirmed: Boolean(saved) });
  const survey = {
    open: !saved,
    recognised: true,
    questions,
    roles: [],
    profile: { name: kind, columns: {}, answer, numbers: "shared" },
  };
  const rows = ["T1", "T2"].map((tube, i) => {
    const isOmitted = tube === "T2" && answer === "omit" && Boolean(answers ?? saved);
    const fields = kind === "results" ? { result: { tube, outcome: "positive" } } : { registration: { tube } };
    return { line: i + 2, cells: [tube], ...(isOmitted ? { omitted: true, code: "row_excluded", message: "omitted" } : fields) };
  });
  return { body: { format: "csv", columns: [{ name: "tube", field: "tube" }], notes: [], rows, survey } };
}

async function openFile(page: "lab" | "upload", scenario: Scenario = {}) {
  const published: string[] = [];
  const server = ({ url, body }: Call): Reply => {
    const [, , kind, route] = url.pathname.split("/");
    if (route === "file") return readFile(kind, body as FormData, scenario);
    if (!body) return { status: 404, body: { code: "not_found" } };
    const tubes: string[] = JSON.parse(String(body)).rows.map(({ tube }: { tube: string }) => tube);
    const bad = kind === "results" ? scenario.badResult : scenario.badSwab;
    const fault = { status: "rejected", code: "invalid_tube", message: "the code is wrong", fix: "scan it again (held: hidden)" };
    const rows = tubes.map((_, row) => ({ row, ...fault })).filter(({ row }) => tubes[row] === bad);
    if (kind === "results" && route === "batch") published.push(...tubes.filter((tube) => tube !== bad));
    const counts = { accepted: tubes.length - rows.length, duplicate: 0, conflict: 0, rejected: rows.length };
    return { body: { ...counts, rows, receipt: { level: "replicated" } } };
  };
  const device = new Device(page, page === "lab" ? ["lab"] : ["booth", "lab"], server);
  device.storage.set("mayReadSwabFiles", "true");
  await device.load();
  const choose = async () => {
    device.$("file").files = [Object.assign(new Blob(["tube"]), { name: "day.csv" })];
    device.$("file").fire("change");
    await device.wait(2000);
  };
  await choose();
  const resultLayout = page === "lab" ? "layout" : "resultLayout";
  return {
    device,
    published,
    choose,
    send: () => device.tap(page === "lab" ? "send" : "sendSwabs", 2000),
    confirm: (layout = resultLayout) => device.tap(`${layout}Confirm`, 2000),
    remark: () => device.$(`${resultLayout}Questions`).querySelectorAll("select")[0],
  };
}

for (const page of ["lab", "upload"] as const) {
  test(`/${page} sends a new layout's rows as they are while the screen says the same`, async () => {
    const { send, published } = await openFile(page);
    await send();
    assert.deepEqual(published, ["T1", "T2"]);
  });

  test(`/${page} sends nothing between a changed answer and its confirmation`, async () => {
    const { device, send, confirm, remark, published } = await openFile(page);
    Object.assign(remark(), { value: "omit" }).fire("change");
    await device.wait(1);
    await send();
    await send();
    assert.deepEqual(published, []);
    await confirm();
    await send();
    assert.deepEqual(published, ["T1"]);
  });

  test(`/${page} sends no row that a proposal on the screen omits`, async () => {
    const { send, confirm, published } = await openFile(page, { proposal: "omit" });
    await send();
    assert.deepEqual(published, []);
    if (page === "upload") await confirm("layout");
    await confirm();
    await send();
    assert.deepEqual(published, ["T1"]);
  });
}

test("swabs do not go without their names while the screen says that names are sent", async () => {
  const { send, published } = await openFile("upload", { names: true });
  await send();
  assert.deepEqual(published, []);
});

test("confirming the swabs' layout keeps the answers about the results", async () => {
  const { device, send, confirm, remark, published } = await openFile("upload");
  Object.assign(remark(), { value: "omit" }).fire("change");
  await device.wait(1000);
  await confirm("layout");
  await send();
  await confirm();
  await send();
  assert.deepEqual(published, ["T1"]);
});

test("a positive that is held back is named as one, and not counted as sent", async () => {
  const { device, send } = await openFile("upload", { badSwab: "T2" });
  await send();
  assert.match(device.$("resultSum").textContent, /1 row is positive\. 1 positive row is NOT sent/);
  assert.match(device.$("resultFaults").textContent, /POSITIVE/);
});

test("one download has every rejected row, in the page's language", async () => {
  const { device } = await openFile("upload", { badSwab: "T1", badResult: "T2" });
  device.run(`$("lang").value = "zh"; $("lang").onchange(); var saved = []; URL.createObjectURL = (blob) => saved.push(blob)`);
  await device.wait(100);
  for (const button of device.$("upload").querySelectorAll("button")) if (button.textContent === "下载需修改的行") button.click();
  assert.equal(device.run("saved.length"), 1);
  const [, ...rows] = (await device.run("saved[0].text()")).trim().split("\r\n");
  assert.deepEqual(
    rows.map((row: string) => row.slice(1, 3)),
    ["T1", "T2"],
  );
  assert.match(rows[1], /"试管编号缺失[^"]*","\(held: hidden\)"$/);
});

test("the upload page says in words that it has no network", async () => {
  const { device, choose } = await openFile("upload");
  device.run(`$("lang").value = "zh"; $("lang").onchange()`);
  device.setNetwork("cut");
  await choose();
  assert.match(device.$("upload").textContent, /没有网络/);
});

test("a lab is not told that it owes nothing while pages of the list remain", async () => {
  const device = new Device("lab", ["lab"], () => ({ body: { entries: [], next: "more", diseases: [] } }));
  await device.load();
  await device.wait(5000);
  assert.match(device.$("owing").textContent, /may be owed/);
});

/** Opens the lab's page against a province that reads any file as `rows`, and rejects every result. */
async function openRejecting(rows: object[]) {
  const sent: { url: URL; row: Record<string, unknown> }[] = [];
  const server = ({ url, body }: Call): Reply => {
    const [, , kind, route] = url.pathname.split("/");
    if (route === "file") {
      const read = readFile(kind, body as FormData, {}).body as object;
      return { body: { ...read, rows } };
    }
    if (!body) return { status: 404, body: { code: "not_found" } };
    if (route === "tubes") return { body: { tubes: [""] } };
    const [row] = JSON.parse(String(body)).rows;
    if (route === "batch") sent.push({ url, row });
    const fault = { row: 0, status: "rejected", code: "other_patient", message: "another patient", fix: "check it" };
    return { body: { accepted: 0, duplicate: 0, conflict: 0, rejected: 1, rows: [fault], receipt: { level: "replicated" } } };
  };
  const device = new Device("lab", ["lab"], server);
  await device.load();
  return { device, sent };
}

test("/lab reports a positive finding whose row it cannot read", async () => {
  const positive = { tube: "T1", disease: "measles", test: "rna", outcome: "positive", held: true };
  const { device, sent } = await openRejecting([{ line: 2, cells: ["T1"], code: "invalid", message: "no time", positive }]);
  device.$("file").files = [Object.assign(new Blob(["tube"]), { name: "day.csv" })];
  device.$("file").fire("change");
  await device.wait(2000);
  await device.tap("send", 2000);
  assert.deepEqual(
    sent.map(({ url, row }) => [url.pathname, row]),
    [["/v1/findings/batch", positive]],
  );
});

test("/lab names its site in a file's results if the profile says that the numbers are its own", async () => {
  const { device, sent } = await openRejecting([]);
  device.$("ownSite").value = "S1";
  for (const numbers of ["own", "shared", "unknown"]) {
    device.run(
      `file = { survey: { profile: { numbers: "${numbers}" } } }; inParts("/batch", [{ result: { tube: "T1" } }], () => {})`,
    );
    await device.wait(2000);
  }
  assert.deepEqual(
    sent.map(({ row }) => row.site),
    ["S1", undefined, undefined],
  );
});

test("/lab holds a file's results with the site's own numbers until the site is entered", async () => {
  const { device } = await openRejecting([]);
  device.run(
    `file = { survey: { profile: { numbers: "own" } }, rows: [{ result: { tube: "T1" } }, { result: { tube: "T2", site: "S2" } }] }; judge()`,
  );
  await device.wait(2000);
  assert.deepEqual([device.run("file.rows[0].code"), device.run("file.rows[1].code")], ["number_ambiguous", "other_patient"]);
});

test("a typed positive names its site and patient, and can be sent although it is rejected", async () => {
  const { device, sent } = await openRejecting([]);
  const typed = { oneTube: "TUBE1", oneStatus: "final", oneOutcome: "positive", oneSite: "S2", onePatient: "810000198001017179" };
  for (const [id, value] of Object.entries({ ...typed, ownSite: "S1" })) device.$(id).value = value;
  device.run(`$("single").reset = () => {}; checkSingle().then(sendSingle)`);
  await device.wait(2000);
  const [{ url, row }] = sent;
  assert.equal(url.searchParams.get("own_site"), "S1");
  assert.deepEqual([row.tube, row.site, row.document], ["TUBE1", "S2", { kind: "residence_permit", number: typed.onePatient }]);
});
