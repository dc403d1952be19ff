// What the province answered to this lab's writes, kept on this device. Nothing is said here
// that an answer did not say.
"use strict";

const REPLICATED = "?ack=replicated&wait=5s";
const RECEIPTS_KEPT = 200, NAMED = 100; // receipts on a device, and tubes that one names

// Each row that was sent counts once: as both (carriers have it), one, waits or rejected.
const newReceipt = (kind, name) => ({ id: newKey(), at: time.now(), kind, name, both: 0, one: 0, waits: 0, rejected: 0, takenBack: 0, counted: 0, positive: 0, named: [], facts: [] });
const keptReceipts = () => store.read("receipts:" + lab, []);

// addToReceipt notes the answer to some rows, each of which has a tube, and keeps the receipt.
function addToReceipt(receipt, answer, rows) {
  const receipts = receiptsOf(answer), remarks = new Map(answer.rows.map((r) => [r.row, r]));
  const waits = answer.rows.filter((r) => r.code === "awaits_approval").length;
  receipt[receipts.every((r) => r.level === "replicated") ? "both" : "one"] += answer.accepted + answer.duplicate + answer.conflict - waits;
  receipt.waits += waits;
  receipt.counted += answer.rows.filter((r) => r.code === "counted").length;
  receipt.takenBack += answer.rows.filter((r) => r.code === "positive_withdrawn").length;
  receipt.rejected += answer.rejected;
  receipt.facts.push(...receipts.filter((r) => r.first).map((r) => `${r.origin} ${r.first}-${r.last}`));
  rows.forEach((row, i) => {
    const remark = remarks.get(i), positive = outcomeOf(row) === "positive" && !(remark && remark.status === "rejected");
    if (positive) receipt.positive++;
    if ((positive || remark && remark.code !== "counted") && receipt.named.length < NAMED) receipt.named.push({ tube: row.tube, test: testOf(row), outcome: outcomeOf(row), remark });
  });
  store.write("receipts:" + lab, [receipt].concat(keptReceipts().filter((r) => r.id !== receipt.id)).slice(0, RECEIPTS_KEPT));
  return receipt;
}

function receiptStatus(r) {
  const text = ["both", "one", "waits", "rejected", "takenBack", "counted"].filter((part) => r[part]).map((part) => ui.t("receipt." + part, r[part])).join(" ");
  return { tone: r.rejected ? "bad" : r.one || r.waits || r.takenBack ? "warn" : "good", text };
}

const namedTubes = (r) => r.named.length > 0 && ui.el("ul", { class: "named" }, r.named.map((n) =>
  ui.el("li", {}, n.tube, " ", n.test && n.test + " ", n.outcome && outcomeTag(n.outcome), " ", n.remark && faultOf(n.remark))));

// receiptText is a receipt for later, when the file with its unsent rows is no longer on the page.
const receiptText = (r) => receiptStatus(r).text + (r.unsent ? " " + ui.t("receipt.unsent", r.unsent) : "");

function saveReceipt(r) {
  const rows = [[lab, r.name], [new Date(r.at).toISOString(), receiptText(r)]].concat(r.facts.map((facts) => [ui.t("receipt.number"), facts]),
    r.named.map((n) => [n.tube, (n.test ? n.test + " " : "") + (n.outcome ? ui.t("outcomes." + n.outcome) : ""), n.remark ? faultOf(n.remark) : ""]));
  download(`receipt-${r.id}.csv`, table(rows.map((row) => row.map(asText))));
}

const receiptTable = $("receipts").appendChild(ui.table({
  caption: () => ui.t("receiptsTitle"), empty: () => ui.t("noReceipts"), size: 20,
  columns: [
    { key: "at", label: () => ui.t("sentAt"), cell: (r) => ui.time(r.at) },
    { key: "name", label: () => ui.t("sentWhat"), cell: (r) => [ui.tag("", ui.t("receiptKinds." + r.kind)), " ", r.name] },
    { key: "positive", label: () => ui.t("outcomes.positive"), numeric: true },
    { label: () => ui.t("labViews.receipts"), cell: (r) => [receiptText(r),
      r.named.length > 0 && ui.el("details", {}, ui.el("summary", {}, ui.t("oddRows")), namedTubes(r))] },
    { cell: (r) => ui.el("button", { type: "button", onclick: () => saveReceipt(r) }, ui.t("saveReceipt")) },
  ],
}));

// withdrawal takes a result back that waits for an approver.
const withdrawal = (p) => ui.action({
  label: ui.t("withdrawProposal"), why: whyRefused,
  async run() {
    const answer = await ask("/v1/approvals", { subsystem: "nucleic", body: { proposal: p.proposal, withdraw: true }, key: newKey(), limit: 8000 }).then((r) => r.json());
    if (answer.rows.some((r) => r.code === "unconfirmed")) return { tone: "warn", text: ui.t("withdrawalUnconfirmed") };
    await proposalTable.reload(true);
  },
});

let proposalTable = null;
function showReceipts() {
  receiptTable.set(keptReceipts());
  if (proposalTable) return proposalTable.reload(true);
  proposalTable = $("proposals").appendChild(ui.table({
    caption: () => ui.t("proposalsTitle"), empty: () => ui.t("noProposals"),
    async load(after) {
      if (!currentPass()) return { rows: [] };
      const page = await getJSON("/v1/approvals?mine=true&limit=50" + (after ? "&after=" + encodeURIComponent(after) : ""));
      return { rows: page.proposals, next: page.next };
    },
    columns: [
      { label: () => ui.t("sentAt"), cell: (p) => ui.time(p.at) },
      { label: () => ui.t("tubeCode"), cell: (p) => p.facts.map((f) => f.tube).join(" ") },
      { label: () => ui.t("remark"), cell: (p) => [ui.tag(p.state === "approved" ? "good" : "warn", ui.t("proposalStates." + p.state)), " ", p.reason] },
      { cell: (p) => p.state === "waiting" && withdrawal(p) },
    ],
  }));
}
