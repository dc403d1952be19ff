// In a partition, rows that one carrier has committed do not reach the other, where a positive would
// stay green. A page that reaches both carriers sends such rows to the other itself. The copies merge.
"use strict";

const receiptsOf = (answer) => answer.receipts || [answer.receipt || {}];
const carrierOf = (answer) => (receiptsOf(answer).map((r) => r.origin).find(Boolean) || "").split("/")[0];

// otherCarrier is "" while the page knows only one.
const otherCarrier = (carrier) => (doors.list.find((d) => d.carrier !== carrier) || { carrier: "" }).carrier;

// shareRows returns the answer to a batch, after sending its rows to the other carrier unless that has them.
// If the other carrier commits them all, the answer says that they are replicated. Its missingElsewhere has the
// indexes of the stored rows that the other carrier is not known to hold without a conflict.
// The rows at the indexes in unshared are left to replication. So are withdrawals, because each carrier would
// fill in their missing times.
async function shareRows(path, rows, answer, options, unshared = []) {
  answer.missingElsewhere = [];
  if (receiptsOf(answer).every((r) => r.level === "replicated")) return answer;
  const rejected = new Set(answer.rows.filter((r) => r.status === "rejected").map((r) => r.row));
  const held = rows.map((_, i) => i).filter((i) => !rejected.has(i));
  const copied = held.filter((i) => rows[i].status !== "withdrawn" && !unshared.includes(i));
  const first = carrierOf(answer), carrier = first && otherCarrier(first);
  answer.missingElsewhere = held;
  if (!carrier || !copied.length) return answer;
  const request = Object.assign({}, options, { carrier, body: { rows: copied.map((i) => rows[i]) }, key: newKey(), limit: 8000, within: 8000 });
  const second = await ask(path + (path.includes("?") ? "&" : "?") + "ack=committed", request).then((r) => r.json()).catch(() => null);
  if (!second || carrierOf(second) !== carrier) return answer;
  const refused = second.rows.filter((r) => r.status === "rejected" || r.status === "conflict").map((r) => copied[r.row]);
  answer.missingElsewhere = held.filter((i) => !copied.includes(i) || refused.includes(i));
  if (!second.rejected && copied.length === held.length) {
    for (const receipt of receiptsOf(answer)) receipt.level = "replicated";
  }
  return answer;
}
