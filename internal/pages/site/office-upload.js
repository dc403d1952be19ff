// A new list, from a file or a paste. What is sent is the preview itself, never the form: any
// edit of the form ends the preview.
"use strict";

let previewed = null; // {head, entries, news}; an entry is a line with a row, a lead, or what is wrong with it
let edits = 0;
let meantAsList = false; // the officer has said so of a file that looks like a register

function forgetPreview() {
  edits++;
  previewed = null;
  $("send").hidden = $("previewed").hidden = true;
  ui.put($("answer"));
  ui.answer($("send"), "", "");
}

const rowFault = (r) => r.code === "row_in_doubt" ? dotted(lang === "en" ? r.message : r.subject, ui.t(r.field === "reason" ? "settleRelease" : "settleDoubt")) :
  r.omitted && r.code === "row_excluded" ? word("lineFaults", "out") : T().refusals[r.code] ? word("refusals", r.code) : faultOf(r);

// sendEntries sends a row for each entry, notes on the entries what is said of them, and returns the receipts.
async function sendEntries(path, entries, rowOf) {
  const receipts = [];
  for (let from = 0; from < entries.length; from += BATCH_ROWS) {
    const receipt = await write(path, { rows: entries.slice(from, from + BATCH_ROWS).map(rowOf) });
    for (const r of receipt.rows || []) if (r.code) Object.assign(entries[from + r.row], { said: rowFault(r), bad: r.status === "rejected" });
    (receipt.terms || []).forEach((terms, i) => { entries[from + i].terms = terms; });
    receipts.push(receipt);
  }
  return receipts;
}

function readList(head) {
  const query = { source: head.source, reference: head.reference, reason: head.reason, hidden: $("hiddenRows").value };
  const readTable = (file) => readAsMeant(file, query);
  return $("file").files.length ? readTable($("file").files[0]) : readPaste($("numbers").value, readTable);
}

const sendable = (entries, part) => entries.filter((e) => e[part] && !e.bad);
const leadOf = (e, head, more) => Object.assign({ division: head.source, operator: head.operator }, more, e.lead);
const nextEdition = (head, list) => Object.assign({}, head, { upload: head.upload + " after " + list });
const stillWaits = async (list) => (await read("/v1/lists/" + list)).state === "waiting";

// orTooOld lets a display that has no such route yet say nothing.
const orTooOld = (e) => e.kind === "refused" && /^(not_found|method_not_allowed)$/.test(e.code) ? null : Promise.reject(e);

// ownList is the newest list of an upload, and the head that opens it; a new one has its title instead.
// Where its file has only another, such as a lapsed one, the list is named as a check wants it.
async function ownList(head, approved) {
  const response = await ask("/v1/lists/check", { body: head, limit: 15000 }).catch(orTooOld), place = response && response.headers.get("Location");
  const earlier = response && !approved && response.headers.get("Earlier-List");
  if (!place) return response && !approved && { list: earlier ? "after " + earlier : undefined, title: head.title, head };
  const list = place.split("/").pop();
  return !await stillWaits(list) && await ownList(nextEdition(head, list), true) || { list, head };
}

// checkRows marks the entries by what sending them to a list, or to a new one, would be answered, and counts them.
async function checkRows(entries, head, { list, title }) {
  const sum = { fresh: 0, known: 0, changed: 0, idle: 0, doubt: 0, news: 0 };
  await sendEntries("/v1/leads/check", sendable(entries, "lead"), (e) => leadOf(e, head, { list, source: head.source })).catch(orTooOld);
  for (const receipt of await sendEntries("/v1/lists/rows/check", sendable(entries, "row"), (e) => Object.assign({}, e.row, { list, title }))) {
    const withCode = (...codes) => (receipt.rows || []).filter((r) => r.status === "accepted" && codes.includes(r.code)).length;
    const unchanged = withCode("already_restricted", "listed_twice"), changed = withCode("changed", "terms_left_over", "end_kept", "case_corrected", "added"), idle = withCode("already_ended", "outside_period");
    addTo(sum, {
      fresh: receipt.accepted - unchanged - changed - idle, known: receipt.duplicate + unchanged, changed, idle,
      doubt: withCode("doubtful"), news: receipt.accepted - withCode("already_ended"),
    });
  }
  return Object.assign(sum, { leads: entries.filter((e) => e.lead && !e.bad).length, bad: entries.filter((e) => e.bad).length });
}

function showEntries(entries, notes) {
  const place = column("", "lineColumn", (e) => [e.sheet, " ", ui.el("span", { class: "unbroken" }, ui.t("lineOf", e.line)), " "]);
  const person = (e) => e.row || e.lead || {};
  const odd = entries.filter((e) => e.said), taken = entries.filter((e) => !e.bad);
  ui.put($("odd"), notes.map((note) => ui.notice("warn", "", note)), odd.length > 0 && [ui.el("h3", {}, ui.t("linesToCheck")), ui.table({
    caption: ui.t("linesToCheck"), rows: odd,
    columns: [place, column("", "progress", (e) => ui.tag(e.bad ? "bad" : "warn", ui.t(e.bad ? "notTaken" : "takenAnyway"))),
      column("", "reasonWhy", (e) => e.said)],
  })]);
  ui.put($("taken"), taken.length > 0 && [ui.el("h3", {}, ui.t("linesTaken")), ui.table({ caption: ui.t("linesTaken"), rows: taken, size: 20, columns: [
    place, column("", "who", (e) => person(e).name), column("", "documentNumber", (e) => documentWords(person(e).document || {})),
    column("", "telephone", (e) => person(e).phone),
    column("", "cause", (e) => e.row ? [levelTag((e.terms || e.row).level), " ", reasonWord(e.row.reason)] : word("taskKinds", "lead")),
    column("", "ends", (e) => e.row && ((e.terms || e.row).until ? ui.time((e.terms || e.row).until) : ui.t("byTheRules"))),
  ] })]);
  $("previewed").hidden = false;
}

// uploadName is the same for the same pasted rows, so that they are one list whenever and to whichever carrier they
// are sent. It is 128 bits of a plain hash: a page that came without HTTPS has no SHA-256.
function uploadName(rows) {
  const text = JSON.stringify(rows.map((r) => r.row || r.lead).filter(Boolean));
  return [0x9e3779b1, 0x85ebca77, 0xc2b2ae3d, 0x27d4eb2f].map((factor) => {
    let sum = factor;
    for (let i = 0; i < text.length; i++) {
      sum = Math.imul(sum ^ text.charCodeAt(i), factor);
      sum ^= sum >>> 15;
    }
    return sum >>> 0;
  }).join("-");
}

// markSameLeads names the lines that come to one task: they may be two people whose names were not read.
function markSameLeads(entries) {
  const firstLine = new Map();
  for (const e of entries.filter((e) => e.lead)) {
    const who = dotted(e.lead.phone, e.lead.name);
    if (firstLine.has(who)) e.said = dotted(e.said, ui.t("sameLead", firstLine.get(who)));
    else firstLine.set(who, e.line);
  }
}

// askAboutRegister stands in the place of the preview of a file that would restrict everybody in a household register.
function askAboutRegister() {
  ui.put($("answer"), ui.t("seemsRegister"), " ", link("register", ui.t("navRegister")));
  ui.put($("odd"), action("meantAsList", () => {
    meantAsList = true;
    $("preview").click();
  }));
  ui.put($("taken"));
  $("previewed").hidden = false;
  $("answer").scrollIntoView({ block: "center" });
}

async function preview() {
  forgetPreview();
  if (!$("file").files.length && !$("numbers").value.trim()) return ui.invalid($("numbers"), ui.t("giveList"));
  const asked = edits, head = signed({ reference: $("reference").value.trim(), reason: $("cause").value, title: $("title").value.trim() });
  const file = await readList(head).catch((e) => e.file || Promise.reject(e));
  if (asked !== edits) return;
  showReading(file);
  if (file.refusal) return { tone: "bad", text: unsettled(file) };
  if (!meantAsList && seemsRegister($("file").files.length ? $("file").files[0].name : "", file.columns)) return askAboutRegister();
  const lacksKind = (r) => r.field === "document.kind" && !file.columns.some((c) => c.field === r.field);
  const ignored = file.columns.filter((c) => !c.field && !c.screens && c.name).map((c) => c.name);
  head.upload = $("file").files.length && file.upload || uploadName(file.rows); // a file has the name that the command gives it
  if (file.mends) { // mended rows go on with their list, which is known by its description
    Object.assign(head, { title: head.title || file.mends.title || "", sender: file.mends.sender, territory: file.mends.territory });
  }
  if (file.rows.some((r) => r.row) && file.rows.every((r) => !r.row || r.row.adds)) head.adds = true;
  const entries = file.rows.map((r) => ({
    line: r.line, sheet: r.sheet, lead: r.lead, bad: !r.row && !r.lead, said: r.said || (lacksKind(r) ? ui.t("numberUnclear") : r.code && rowFault(r)),
    row: r.row && Object.assign({ evidence: head.title || head.reference }, r.row, { operator: head.operator },
      r.row.evidence === (head.title || head.reference) && { own_evidence: true }),
  }));
  markSameLeads(entries);
  const open = await ownList(head), sum = await checkRows(entries, head, open || {});
  if (asked !== edits) return;
  previewed = { head: open ? open.head : head, entries, news: sum.news };
  if (file.rows.some((r) => r.code === "hidden")) $("hiddenLine").hidden = false;
  ui.put($("answer"), ui.t("previewed", sum, entries.length));
  showEntries(entries, listNotes(file).concat(ignored.length ? ui.t("columnsIgnored", ignored.join(", ")) : []));
  $("send").hidden = entries.every((e) => e.bad);
  $("answer").scrollIntoView({ block: "center" });
}

// openList answers with the list's id, and whether it is new. The upload's name makes a second attempt go on with the same list.
async function openList(head) {
  const response = await ask("/v1/lists", { body: head, key: newKey(), limit: 15000 });
  const receipt = await response.json(), isNew = receipt.accepted > 0;
  outcome(receipt);
  if (response.headers.has("Location")) return { list: response.headers.get("Location").split("/").pop(), isNew };
  const { lists } = await read("/v1/lists", { source: head.source, state: "waiting" }); // an older display hides that header from another origin
  const own = lists.find((l) => l.reference === head.reference && isMe(l.operator));
  if (!own) throw trouble("silent");
  return { list: own.list };
}

// listFor is the list of an upload. One that was approved before gets a new edition if the preview found news.
async function listFor(head, news) {
  const { list, isNew } = await openList(head), waits = await stillWaits(list);
  return waits || !news ? { list, waits, isNew } : listFor(nextEdition(head, list), news);
}

// withdrawIfEmpty takes back a list that got nobody, and reports whether it did.
async function withdrawIfEmpty(list) {
  const l = await read("/v1/lists/" + list), empty = !l.rows && !l.known && !(l.handed_over || []).length;
  if (empty) outcome(await write(`/v1/lists/${list}/withdrawal`, { reason: ui.t("noRowTaken"), operator: me.operator }));
  return empty;
}

async function send() {
  if (!previewed) return;
  const { head, entries, news } = previewed, { list, waits, isNew } = await listFor(head, news), good = (part) => sendable(entries, part);
  if (waits) await sendEntries("/v1/lists/rows/batch", good("row"), (e) => Object.assign({}, e.row, { list }));
  const receipts = await sendEntries("/v1/leads/batch", good("lead"), (e) => leadOf(e, head, { list }));
  const empty = waits && isNew && head.adds && !news && !good("lead").length && await withdrawIfEmpty(list); // mended rows may be in force already
  const left = entries.filter((e) => e.bad), leads = (status) => total(receipts.map((receipt) => receipt[status]));
  if (!left.length && previewed && previewed.head === head) {
    $("numbers").value = $("file").value = "";
    forgetReading();
  }
  forgetPreview();
  ui.put($("answer"), (!waits || empty) && ui.t("approvedBefore"), ui.t("sent", waits && !empty ? good("row").length : 0, leads("accepted"), left.length, leads("duplicate")),
    " ", !empty && link("lists/" + list, ui.t("seeList")));
  showEntries(left, []);
  lookAgain();
}

ui.act($("list"), preview, { why: refusal });
ui.act($("send"), send, { why: refusal });
$("list").oninput = (event) => {
  if (event.target === $("numbers") || event.target === $("file")) { // choices are of one file
    forgetReading();
    meantAsList = false;
    $("hiddenRows").value = "";
    $("hiddenLine").hidden = true;
  }
  if (event.target === $("numbers")) $("file").value = ""; // a list is one or the other
  if (event.target === $("file") && $("file").files.length) $("numbers").value = "";
  forgetPreview();
};
