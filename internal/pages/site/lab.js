// The lab's page: a file of results is read, its rows are judged, what is wrong is
// mended here, and what is right goes to the province. The province reads the file, as
// for `qianma upload results`, so that both end in the same facts.
"use strict";

const PART = 500;    // rows in a request
const SHOWN = 50;    // rows to mend at a time
const TOLD = ["row", "code", "message", "fix"]; // the columns that a file of rejected rows adds
const CARRIED = /\(read with \{.*\}\)/; // in such a file's fix: the options of the row's first upload
const HELD = /\(held: [a-z_ ]+\)/;       // and what holds the row back
const RETRY = 2000;  // milliseconds after nobody answered

let lab = passClaims().unit || store.get("lab") || "";
let file = null; // {name, source, unconfirmed (its rows are not those of the answers on the screen), format, columns, notes, rows}; a row: {line, sheet, cells, result, finding, code, message, fix, field, subject, omitted, held, lifted, dropped, positive, reported, odd, sent}
let busy = false, said = null; // said: () => {tone, text}, what came of the file so far

const good = () => file.rows.filter((r) => r.result && !r.code && !r.sent);
const bad = () => file.rows.filter((r) => r.code && r.code !== "hidden" && !r.omitted && !r.dropped);
const unsettled = () => file.rows.filter((r) => r.code === "hidden" && !r.omitted); // the lab has to say whether they are meant
const pause = (ms) => new Promise((next) => setTimeout(next, ms));

function showLine() {
  $("state").textContent = line.kind ? ui.t(line.kind + "Lab") : "";
}

let unanswered = 0; // requests that patient is making; they live in this page alone

// patient asks until somebody answers. A key makes that harmless.
async function patient(path, options) {
  unanswered++;
  for (let unsure = false; ;) {
    try {
      const answer = await ask(path, Object.assign({ subsystem: "nucleic", limit: 20000 }, options)).then((r) => r.json());
      if (path.includes("/batch?")) await shareRows(path.replace(REPLICATED + "&", "?").replace(REPLICATED, ""), options.body.rows, answer, { subsystem: "nucleic" });
      unanswered--;
      showLine();
      return answer;
    } catch (e) {
      unsure = unsure || Boolean(e.unsure || (!e.kind && options && options.key)); // without a kind, its answer broke off
      if (e.kind === "refused") { unanswered--; throw Object.assign(trouble(e.kind, e.problem), { unsure }); }
      $("state").textContent = ui.t(e.kind === "busy" ? "busyLab" : e.kind === "offline" ? "offlineLab" : "silentLab");
      await pause(Math.max(e.wait || 0, RETRY));
    }
  }
}

// partsOf cuts rows into those of one request each.
function partsOf(rows) {
  const parts = [];
  for (const same of [rows.filter((r) => !isFinding(r)), rows.filter(isFinding)]) {
    for (let from = 0; from < same.length; from += PART) parts.push(same.slice(from, from + PART));
  }
  return parts;
}
const isFinding = (r) => Boolean(r.finding || r.positive && r.positive.disease);
const batchRouteOf = (part) => isFinding(part[0]) ? "/v1/findings" : "/v1/results";

// inParts hands rows to the province, some at a time, and notes what it refuses or finds odd.
async function inParts(route, rows, each) {
  const sum = { accepted: 0, duplicate: 0, conflict: 0, rejected: 0 }, profile = file.survey && file.survey.profile, site = ownSiteQuery(profile);
  const query = site && (route.includes("?") ? "&" : "?") + site;
  for (const part of partsOf(rows)) {
    const answer = await patient(batchRouteOf(part) + route + query, { body: { rows: part.map((r) => withOwnSite(r.result, profile)) }, key: newKey() });
    for (const name of Object.keys(sum)) sum[name] += answer[name];
    for (const r of part) r.odd = null;
    for (const { row, status, code, message, fix } of answer.rows) {
      if (status === "rejected") Object.assign(part[row], { code, message, fix });
      else if (code && status !== "duplicate") part[row].odd = { code, message, fix };
    }
    each(part, answer);
  }
  return sum;
}

// readText gives a finding of another disease as its row's result too: it only goes elsewhere.
async function readText(body, more = "", answers) {
  const answer = await patient("/v1/results/file?lab=" + encodeURIComponent(lab) + more, { file: fileLayout.form(body, answers), form: true });
  for (const r of answer.rows) r.result = r.result || r.finding;
  return answer;
}

// replaceRows puts what is read anew in the place of some rows. A line has a row for each of its tests.
function replaceRows(old, fresh, keyOf) {
  const anew = new Map([...old].map((r) => [keyOf(r), []])), placed = new Set();
  for (const [key, r] of fresh) if (anew.has(key)) anew.get(key).push(r);
  file.rows = [].concat(...file.rows.map((r) => {
    const key = old.has(r) && keyOf(r);
    if (!old.has(r) || !anew.get(key).length) return r;
    if (placed.has(key)) return [];
    placed.add(key);
    return anew.get(key);
  }));
}

async function judge() {
  holdWithoutSite(good(), file.survey && file.survey.profile);
  const sum = await inParts("/check", good(), () => {});
  said = () => ({ tone: "info", text: ui.t("judged", sum.accepted, sum.duplicate, sum.conflict) });
}

async function open(chosen) {
  if (!chosen) return;
  file = said = null;
  show();
  fileLayout.show();
  const answer = await readText(chosen);
  const resurvey = (answers) => readText(chosen, "", answers), onEdit = () => { answer.unconfirmed = true; show(); };
  answer.unconfirmed = await fileLayout.needsConfirming(answer, resurvey);
  fileLayout.show({ survey: answer.survey, resurvey, onEdit, onSaved: working(() => open(chosen)) });
  if (!answer.format) throw trouble("refused", { code: "layout_unsettled", message: "answer the questions about the file's columns" });
  file = Object.assign(answer, { name: chosen.name, source: chosen });
  await judge();
}

// settle has the hidden rows read or skipped. The others keep what was mended or sent.
async function settle(hidden) {
  const answer = await readText(file.source, "&hidden=" + hidden), open = new Set(unsettled());
  const key = (r) => r.line + " " + (r.sheet || "");
  replaceRows(open, answer.rows.map((r) => [key(r), r]), key);
  await judge();
}

// rejectedTable is a file of rejected rows. Its codes and messages carry what holds a row back from outside it.
// worded: a person reads it, so its messages are in their language.
function rejectedTable(rows, numberOf, cell, worded) {
  const names = file.columns.length ? file.columns.map((c) => c.name) : ["input"];
  const earlier = names.findIndex((_, i) => TOLD.every((name, k) => names[i + k] === name)); // the file may be such a one itself
  const own = (cells) => names.map((_, i) => cells[i] || "").filter((_, i) => earlier < 0 || i < earlier || i >= earlier + TOLD.length);
  const carriedBy = (r) => earlier < 0 ? null : CARRIED.exec(r.cells[earlier + TOLD.length - 1] || "");
  const usual = file.rows.map(carriedBy).find(Boolean) || [`(read with ${JSON.stringify({ set: { lab } })})`];
  const inEnglish = !worded || lang === "en", advice = (r) => inEnglish ? r.fix || "" : (HELD.exec(r.fix || "") || [""])[0];
  const fix = (r) => (advice(r) + " " + (carriedBy(r) || (r.code === "other_options" ? [""] : usual))[0]).trim();
  return [own(names).concat(TOLD)].concat(rows.map((r, i) =>
    own(r.cells).map(cell).concat(String(numberOf(r, i)), heldCode(r), inEnglish ? r.message || "" : faultOf(r), fix(r), r.cells.slice(names.length).map(cell))));
}
const heldCode = (r) => r.lifted ? "" : r.code;

// The rows to mend are read again by themselves; all of them, because those of a tube are
// weighed together.
async function readAgain() {
  const rows = bad(), cells = rejectedTable(rows, (_, i) => i, String), numbered = cells[0].length - TOLD.length;
  const asJSON = (r) => JSON.stringify({ fix: r.fix || "", code: heldCode(r), message: r.message, input: r.cells[0].trim() });
  const answer = await readText(new Blob([file.columns.length ? table(cells) : rows.map(asJSON).join("\n")]));
  replaceRows(new Set(rows), answer.rows.map((r) => {
    const row = rows[file.columns.length ? r.cells[numbered] : r.line - 1];
    return [row, row && Object.assign(r, { line: row.line, sheet: row.sheet, cells: row.cells.slice() })];
  }), (r) => r);
  await judge();
}

// send leaves a receipt of what the province took, also where it refuses a later part.
async function send() {
  const rows = good(), receipt = newReceipt("file", file.name);
  let sent = 0;
  $("sent").value = 0;
  $("sent").hidden = false;
  try {
    await inParts("/batch" + REPLICATED, rows, (part, answer) => {
      for (const r of part) Object.assign(r, { sent: !r.code, reported: Boolean(r.code) }); // the province holds what it rejects
      receipt.unsent = file.rows.filter((r) => !r.sent && !r.omitted).length;
      addToReceipt(receipt, answer, part.map((r) => r.result));
      said = () => receiptStatus(receipt);
      $("sent").value = (sent += part.length) / rows.length;
    });
    await reportHeld();
  } finally { $("sent").hidden = true; }
  findOwed();
}

function saveBad() {
  download(file.name.replace(/(\.rejected)?\.[^.]*$/, "") + ".rejected.csv", table(rejectedTable(bad(), (r) => r.line, asText, true)));
}

function show() {
  $("setup").hidden = Boolean(lab);
  $("work").hidden = !lab;
  $("where").textContent = lab;
  $("read").hidden = $("mend").hidden = $("unsettled").hidden = !file;
  for (const id of ["file", "send", "again", "save", "change", "ownSite", "take", "skip"]) $(id).disabled = busy;
  if (file && file.unconfirmed) $("send").disabled = true;
  ui.put($("unconfirmed"), file && file.unconfirmed && fileLayout.confirmFirst());
  showLine();
  if (file) showFile();
}

// working does one thing at a time, and says what went wrong beside the button that asked for it.
const working = (act) => async (event) => {
  if (event) event.preventDefault();
  if (busy) return;
  busy = true;
  const button = event && event.target.tagName === "BUTTON" && event.target;
  const tell = (text) => button ? ui.answer(button, "bad", text) : ui.put($("unread"), text);
  tell("");
  show();
  try { await act(event); } catch (e) { tell(ui.why(e, whyRefused)); }
  busy = false;
  show();
};

$("setup").onsubmit = (event) => {
  event.preventDefault();
  lab = passClaims().unit || $("name").value.trim();
  store.set("lab", lab);
  showOwnSite();
  show();
  findOwed();
};
$("change").onclick = () => { $("name").value = lab; lab = ""; file = null; show(); };
$("file").onchange = working(() => {
  const chosen = $("file").files[0];
  $("file").value = ""; // the same file may be chosen again, once it is mended
  return open(chosen);
});
$("ownSite").onchange = working(changeOwnSite);
$("template").onclick = () => location.assign("/v1/templates?kind=results");
$("send").onclick = working(send);
$("again").onclick = working(readAgain);
$("take").onclick = working(() => settle("read"));
$("skip").onclick = working(() => settle("skip"));
$("save").onclick = () => saveBad();
for (const name of ["dragover", "dragleave", "drop"]) {
  $("drop").addEventListener(name, (event) => {
    event.preventDefault();
    $("drop").dataset.over = String(name === "dragover");
    if (name === "drop") working(() => open(event.dataTransfer.files[0]))();
  });
}
addEventListener("beforeunload", (event) => { if (busy || unanswered) event.preventDefault(); });

$("place").hidden = Boolean(passClaims().unit);
showOwnSite();
const nav = ui.nav($("nav"), ["file", "receive", "single", "receipts"].map((id) => ({ id, label: () => ui.t("labViews." + id) })), (id) => {
  if (id === "receipts") showReceipts();
  if (id === "receive") $("label").focus();
  if (id === "single") { $("oneTube").focus(); learnTests(); }
});
ui.language(() => { nav.draw(); show(); fileLayout.draw(); showOwed(); showTests(); showSingle(); if (nav.current === "receipts") showReceipts(); });
doors.learn().then(findOwed).then(learnTests);
line.watch("nucleic", showLine);
setInterval(() => { if (!busy && !document.hidden) findOwed().then(learnTests); }, 60e3);
