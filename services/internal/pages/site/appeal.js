// What the phone's page has for whoever is tested or restricted: the code that a booth
// scans, and an appeal with what became of it.
"use strict";

const ANSWER_SHOWN = 3 * 86400e3; // beside a code that has nothing left to appeal against
let appeals = { person: "", list: [] };

const isRestriction = (r) => /^\d+$/.test(r.source) && r.level && r.level !== "green"; // an office gave it, and answers for it
const isFinding = (r) => /^(positive|results_conflict|\w+_retest)$/.test(r.code);

// appealable are the kinds of thing that colour a code and can be appealed against, as appeals name them.
const appealable = (p) => [p.last.answer.reasons.some(isRestriction) && "restriction", p.last.answer.reasons.some(isFinding) && "test"].filter(Boolean);
const appealsOf = (p) => appeals.person === p.person ? appeals.list : [];
const openAppeals = (p) => appealsOf(p).filter((a) => a.state === "open");

// isAgainst reports whether an appeal is against a reason of the code. A display of 0.2 names no targets, and knows only restrictions.
function isAgainst(a, r) {
  const began = (at) => Math.abs(Date.parse(at) - Date.parse(r.since)) < 1000;
  return !a.against ? isRestriction(r) : a.against.some((t) => t.kind === "test" ?
    began(t.sampled_at) && r.code.includes(t.reason || "positive") : began(t.from) && t.source === r.source && t.reason === r.code);
}

// readAppeals costs a green code no request, unless the person is new on the phone or it remembers an appeal: its answer may be why it is green.
async function readAppeals(p) {
  if (!p.last || !(appealable(p).length || openAppeals(p).length || (p.appealed && appeals.person !== p.person))) return;
  const list = await readAbout("/v1/appeals", p.person).then((got) => got.appeals, (e) => {
    if (e.kind !== "refused") throw e;
    return appealsOf(p); // asking again would change nothing
  });
  if (p !== current()) return;
  appeals = { person: p.person, list };
  const appealed = list.some((a) => a.state === "open" || time.now() - Date.parse(a.answered_at) < ANSWER_SHOWN);
  if (appealed !== Boolean(p.appealed)) {
    p.appealed = appealed;
    keep();
  }
  showAppeal(p);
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
  const offices = new Map(p.last.answer.reasons.filter(isRestriction).map((r) => [r.source, r])), open = openAppeals(p);
  if ($("testing").open) $("testingqr").src = drawQR(p.person);
  fill($("inCharge"), Array.from(offices.values(), officeLine));
  const now = time.now(), when = (a) => a.state === "open" ? now : Date.parse(a.answered_at);
  const shown = appealsOf(p).slice().sort((a, b) => when(b) - when(a)).filter((a, i, all) => when(all[0]) - when(a) < ANSWER_SHOWN);
  fill($("appealed"), shown.map((a) => element("p", appealLine(a))));
  $("appeal").hidden = p.last.answer.reasons.filter((r) => isRestriction(r) || isFinding(r)).every((r) => open.some((a) => isAgainst(a, r)));
  if ($("appeal").hidden) fill($("appealfault"), []);
}

$("testing").ontoggle = () => showAppeal(current());
$("appealform").onsubmit = submitWith($("appealSend"), () => ({ path: "/v1/appeals", body: { text: $("appealtext").value, urgent: $("appealUrgent").checked || undefined } }));

if (current() && current().last) {
  showAppeal(current());
  readAppeals(current()).catch(() => { /* the next refresh tries again */ });
}
