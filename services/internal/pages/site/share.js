// In a partition, rows that one carrier has committed do not reach the other, where a positive would
// stay green. A page that reaches both carriers sends such rows to the other itself. The copies merge.
"use strict";

const receiptsOf = (answer) => answer.receipts || [answer.receipt || {}];
const carrierOf = (answer) => (receiptsOf(answer).map((r) => r.origin).find(Boolean) || "").split("/")[0];

// otherCarrier is "" while the page knows only one.
const otherCarrier = (carrier) => (doors.list.find((d) => d.carrier !== carrier) || { carrier: "" }).carrier;

// shareRows returns the answer to a batch, after sending its rows to the other carrier unless that has them.
// If the other carrier commits them all, the answer says that they are replicated.
// Withdrawals are left to replication, because each carrier would fill in their missing times.
async function shareRows(path, rows, answer, options) {
  const first = carrierOf(answer), carrier = first && otherCarrier(first);
  if (!carrier || receiptsOf(answer).every((r) => r.level === "replicated")) return answer;
  const rejected = new Set(answer.rows.filter((r) => r.status === "rejected").map((r) => r.row));
  const held = rows.filter((_, i) => !rejected.has(i)), copied = held.filter((row) => row.status !== "withdrawn");
  if (!copied.length) return answer;
  const request = Object.assign({}, options, { carrier, body: { rows: copied }, key: newKey(), limit: 8000, within: 8000 });
  const second = await ask(path, request).then((r) => r.json()).catch(() => null);
  if (second && carrierOf(second) === carrier && !second.rejected && copied.length === held.length) {
    for (const receipt of receiptsOf(answer)) receipt.level = "replicated";
  }
  return answer;
}
