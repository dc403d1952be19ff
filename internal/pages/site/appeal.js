// Appeals on the phone, and what became of them.
"use strict";

const ANSWER_SHOWN = 3 * 86400e3; // beside a code that has nothing left to appeal against
let appeals = { person: "", list: [] };

const isRestriction = (r) => /^\d+$/.test(r.source) && r.level && r.level !== "green"; // an office gave it, and answers for it
const isFinding = (r) => /^((disease_)?positive|results_conflict|\w+_retest)$/.test(r.code);

// appealable are the kinds of thing that colour a code and can be appealed against, as appeals name them.
const appealable = (p) => [p.last.answer.reasons.some(isRestriction) && "restriction", p.last.answer.reasons.some(isFinding) && "test"].filter(Boolean);
const appealsOf = (p) => appeals.person === p.person ? appeals.list : [];
const openAppeals = (p) => appealsOf(p).filter((a) => a.state === "open");

const beganAt = (r, at) => Math.abs(Date.parse(at) - Date.parse(r.since)) < 1000;
const isReasonOf = (t, r) => beganAt(r, t.from) && t.source === r.source && t.reason === r.code;
const groundsOf = (p) => p.last.answer.reasons.filter((r) => isRestriction(r) || isFinding(r));

// isAgainst reports whether an appeal is against a reason of the code, and all that look like it: contacts of one day do.
// A display of 0.2 names no targets, and knows only restrictions.
function isAgainst(a, r, reasons) {
  if (!a.against) return isRestriction(r);
  if (r.disease) return a.against.some((t) => t.disease === r.disease && t.reason === r.cause);
  const rows = a.against.filter((t) => isReasonOf(t, r));
  return rows.length ? rows.length >= reasons.filter((like) => isReasonOf(rows[0], like)).length :
    a.against.some((t) => t.kind === "test" && beganAt(r, t.sampled_at) && r.code.includes(t.reason || "positive"));
}

// Restrictions, tests and joined documents to choose from. They are read while the form is open, once for each state of the code's reasons.
let choice = {};
const chosenRow = () => ($("appealWhich").querySelector(":checked") || {}).value;

const isOpenFinding = (e) => e.test && !/^(negative|pending)$/.test(e.test.outcome) && !e.test.lapsed;

async function readChoice(p) {
  const grounds = groundsOf(p), state = JSON.stringify([p.person, grounds]);
  if ($("appeal").hidden || choice.state === state) return;
  const record = await readAbout("/v1/record", p.person), entries = grounds.length > 1 || record.entries.filter(isOpenFinding).length > 1 ? record.entries : [];
  const rows = entries.map((e) => e.restriction).filter((r) => r && r.state === "in_force");
  if (p !== current()) return;
  rows.sort((a, b) => Date.parse(a.from) - Date.parse(b.from));
  choice = { person: p.person, state, rows, tests: entries.filter(isOpenFinding), joined: record.documents.filter((d) => (d.joined || []).includes(p.person)) };
  showChoice(p);
}

// showChoice names a restriction by its reason, day of contact, beginning and office, never by its evidence, which may name a case.
// If the chosen one has gone, nothing is chosen: the appeal does not become one against all.
function showChoice(p) {
  const box = $("appealWhich"), chosen = box.person === p.person ? chosenRow() : "", grounds = groundsOf(p), options = [["", T().appealAll]];
  const { rows = [], tests = [], joined = [] } = choice.person === p.person ? choice : {};
  const offer = (target, ...words) => {
    const made = openAppeals(p).some((a) => (a.against || []).some((t) => Object.keys(target).every((field) => t[field] === target[field])));
    options.push([JSON.stringify(target), options.length + ". " + words.concat(made && T().appealMade).filter(Boolean).join(" · "), made]);
  };
  for (const row of rows) {
    const like = grounds.filter((r) => isReasonOf(row, r)), r = like.find((one) => one.until === (row.shortened_to || row.until)) || like[0];
    if (!r) continue;
    const contact = row.last_contact && T().lastContact + dated(new Date(Date.parse(row.last_contact) - 1).toISOString()).slice(0, 10);
    offer({ restriction: row.id }, r.text, contact, !r.text.includes(dated(row.from)) && dated(row.from), placeOf(row.source));
  }
  for (const e of tests) {
    const colours = (r) => beganAt(r, e.at) || r.code === "positive" && e.test.outcome === "positive"; // a code names only the newest positive
    if (grounds.filter(isFinding).some(colours)) offer({ tube: e.test.tube, sampled_at: e.at }, dated(e.at), T().swab(e.test.tube_pool === "1") + (T().results[e.test.outcome] || ""));
  }
  for (const d of joined) offer({ joined: d.person }, T().notMyDocument, d.number);
  const drawn = p.person + lang + options;
  if (box.drawn === drawn) return;
  Object.assign(box, { drawn, person: p.person, hidden: options.length < 2 && chosen === "" });
  box.setAttribute("aria-label", spoken(T().appealWhich));
  fill(box, options.map(([value, text, disabled]) => {
    const line = element("label", spoken(text), { class: "field" });
    line.className = "choice";
    line.prepend(Object.assign(element("input", ""), { type: "radio", name: "restriction", value, disabled, required: true, defaultChecked: !value, checked: value === chosen }));
    return line;
  }));
}

// appealsDue reports whether a person's appeals have to be read. p.appealed says that there is something to show, or may be.
function appealsDue(p) {
  const { versions } = p.last.answer, unread = appeals.person !== p.person, restricted = appealable(p).length > 0;
  if (openAppeals(p).length || (p.appealed && unread)) return true;
  if (!versions) return restricted; // a display of release 0.3
  return versions.appeals !== (p.appealsVersion || "") || (unread && restricted && versions.appeals !== "");
}

async function readAppeals(p) {
  if (!p.last) return;
  if (!appealsDue(p)) return readChoice(p);
  const { versions = {} } = p.last.answer;
  const list = await readAbout("/v1/appeals", p.person).then((got) => got.appeals, (e) => {
    if (e.kind !== "refused") throw e;
    return appealsOf(p); // asking again would change nothing
  });
  if (p !== current()) return;
  appeals = { person: p.person, list };
  p.appealed = list.some((a) => a.state === "open" || time.now() - Date.parse(a.answered_at) < ANSWER_SHOWN);
  p.appealsVersion = versions.appeals;
  keep();
  show();
  await readChoice(p);
}

// An answer has its day: it may be about an earlier restriction than today's.
function appealLine(a) {
  const t = T();
  if (a.state === "open") return spoken(t.appealOpen(placeOf(a.division), clock(Date.parse(a.due))));
  return civilDay(Date.parse(a.answered_at)) + " " + placeOf(a.division) + " · " + spoken(t.appealStates[a.state] || "") + (a.reason ? spoken(t.colon) + a.reason : "");
}

function officeLine({ office, source }) {
  const line = element("p", spoken(T().decidedBy(office ? office.name : placeOf(source))) + " ");
  if (office) line.appendChild(element("a", office.telephone, { href: "tel:" + office.telephone.replace(/ /g, "") }));
  return line;
}

// showAppeal shows the open appeals, the answers of the days before the last event, since each office gives its own,
// and the form while something has no open appeal.
function showAppeal(p) {
  const offices = new Map(p.last.answer.reasons.filter(isRestriction).map((r) => [r.source, r]));
  fill($("inCharge"), Array.from(offices.values(), officeLine));
  const now = time.now(), when = (a) => a.state === "open" ? now : Date.parse(a.answered_at);
  const shown = appealsOf(p).slice().sort((a, b) => when(b) - when(a)).filter((a, i, all) => when(all[0]) - when(a) < ANSWER_SHOWN);
  for (const id of ["appealed", "appealStates"]) fill($(id), shown.map((a) => element("p", appealLine(a))));
  showChoice(p);
  $("appealform").hidden = !canAppeal(p);
  if ($("appealform").hidden) fill($("appealfault"), []);
}

function canAppeal(p) {
  const allAppealed = groundsOf(p).every((r, i, all) => openAppeals(p).some((a) => isAgainst(a, r, all)));
  return !allAppealed || (choice.person === p.person && Boolean($("appealWhich").querySelector('[value*="tube"]:enabled')));
}

screens.appeal = (box, p) => {
  choice.state = ""; // an older positive changes no reason
  showAppeal(p);
  readChoice(p).catch(untilNextRefresh);
};
$("appealform").onsubmit = submitWith($("appealSend"), () => ({
  path: "/v1/appeals",
  body: Object.assign(JSON.parse(chosenRow() || "{}"), { text: $("appealtext").value, urgent: $("appealUrgent").checked || undefined }),
}));

if (current()) readAppeals(current()).catch(untilNextRefresh);
