import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInThisContext } from "node:vm";

interface Request {
  carrier?: string;
  body: { rows: object[] };
}

/** Answers a request with the remarks on its rows, or throws. */
type Province = (path: string, carrier: string) => { row: number; status: string }[];

const unused = ["ui", "passClaims", "faultOf", "notesOf", "download"];
Object.assign(globalThis, Object.fromEntries(unused.map((name) => [name, null])), {
  doors: { list: [{ carrier: "unicom" }, { carrier: "mobile" }] },
  signIn: { accounts: () => [] },
  newKey: () => "key",
  trouble: (kind: string, problem: object) => ({ kind, ...problem }),
});
runInThisContext(readFileSync("site/share.js", "utf8"));

const bodies: string[] = [];

/** Uploads the results of the tubes T1 and T2 in a partition, and notes in sent what each carrier was given. */
async function upload(numbers: "own" | "shared" | "unknown", province: Province, sent: string[]) {
  async function ask(path: string, { carrier = "unicom", body }: Request) {
    const rows = province(path, carrier);
    for (const row of body.rows) sent.push(`${carrier} ${Object.values(row).slice(0, 2).join(" ")}`);
    bodies.push(...body.rows.map((row) => JSON.stringify(row)));
    const rejected = rows.filter(({ status }) => status === "rejected").length;
    return Response.json({ rows, rejected, receipt: { level: "committed", origin: `${carrier}/nucleic` } });
  }
  Object.assign(globalThis, { ask });
  const { submitRecords } = await import("../src/upload/api");
  const rowsOf = (fields: object) => ["T1", "T2"].map((tube, line) => ({ line, row: { tube, ...fields } }));
  const part = { kind: "results", file: { rows: rowsOf({ outcome: "positive" }) } };
  return submitRecords(part, "batch", { swabs: rowsOf({ person: "p" }), numbers });
}

test("a result is copied only to a carrier that has accepted its swab", async () => {
  const cases = { accepted: ["T1", "T2"], conflict: ["T2"], rejected: ["T2"], unreachable: [] };
  for (const [status, tubes] of Object.entries(cases)) {
    const sent: string[] = [];
    const province: Province = (path, carrier) => {
      if (carrier === "unicom" || !path.includes("registrations")) return [];
      if (status === "unreachable") throw new Error(status);
      return [{ row: 0, status }];
    };
    const report = await upload("shared", province, sent);
    const copied = ["T1", "T2"].filter((tube) => sent.includes(`mobile ${tube} positive`));
    assert.deepEqual(copied, tubes, status);
    assert.equal(report.replicated, status === "accepted", status);
  }
});

test("a result names its patient, and a positive whose swab is rejected is reported as held", async () => {
  bodies.length = 0;
  const province: Province = (path) => (path.includes("registrations") ? [{ row: 0, status: "rejected" }] : []);
  await upload("unknown", province, []);
  assert.ok(bodies.includes('{"tube":"T1","outcome":"positive","held":true}'), String(bodies));
  assert.ok(bodies.includes('{"tube":"T2","outcome":"positive","person":"p"}'), String(bodies));
});
