// One inbox for what waits for a second person, at display and at nucleic. A proposal is
// decided only on the page that shows its rows.
"use strict";

// readProposals asks both subsystems. If nucleic does not answer, the inbox says so.
async function readProposals(query) {
  const from = (subsystem) => read("/v1/approvals", query, { subsystem, limit: 8000 })
    .then((page) => ({ proposals: page.proposals.map((p) => Object.assign(p, { subsystem })), more: Boolean(page.next) }));
  const [display, nucleic] = await Promise.all([from("display"),
    may("officer", "approver") ? endpointsKnown.then(() => from("nucleic")).catch(() => ({ proposals: [], unseen: true })) : { proposals: [] }]);
  return { proposals: display.proposals.concat(nucleic.proposals), more: display.more || nucleic.more, unseen: nucleic.unseen };
}

// A restriction has a cause; the reason of any other decision is its maker's own text.
const proposedReason = (f) => /^measure/.test(f.kind) ? word("diseaseCauses", f.reason) : /^(entered_|set_aside)/.test(f.kind) && T().outcomes[f.reason] ? word("outcomes", f.reason) : T().causes[f.reason] || f.kind === "discharge" && f.reason ? reasonWord(f.reason) : f.reason;

const proposedKind = (f) => f.takes_back ? ui.t("takesBack", f.takes_back) : word("proposedKinds", f.kind);

function proposalSummary(p) {
  const totals = (p.totals || []).length ? p.totals : p.facts.slice(0, 1);
  return totals.map((t) => ui.el("span", { class: "own-line" },
    ui.el("strong", {}, proposedKind(p.facts.find((f) => f.takes_back) || t)), " ", codeTag((p.facts.find((f) => f.level_to === t.level) || {}).colour_to, t.level), " ",
    dotted(proposedReason(t), withoutSearchID(t.reference), t.tube || (p.facts[0] || {}).tube, t.count && ui.t("nRows", t.count)), " ",
    t.marked > 0 && ui.tag("bad", ui.t("nBeyondRules", t.marked))));
}

const PROPOSAL_TONES = { waiting: "warn", approved: "good", refused: "bad", contested: "bad" };
function proposalState(p) {
  const state = ui.tag(PROPOSAL_TONES[p.state], word("proposalStates", p.state));
  const odd = p.rejected > 0 ? ui.tag("bad", ui.t("approvedInVain", p.rejected)) : p.remarked > 0 && ui.tag("warn", ui.t("approvedWithRemarks", p.remarked));
  if (p.state === "contested") return [state, " ", dotted(p.reason, p.undone ? ui.t("approvalUndone") : ui.t("approvalStands")), " ", odd];
  return odd || [state, " ", p.state === "refused" && p.reason];
}
const proposalProgress = (p) => [proposalState(p), " ", p.state === "waiting" ? ui.t("lapses", ui.when(p.until)) :
  dotted(staff(p.approved_by || p.refused_by || p.withdrawn_by), p.decided_at && ui.when(p.decided_at))];

const proposalTable = (id, title, rows, sort, empty) => ui.panel({ title: ui.t(title) }, ui.table({
  id, caption: ui.t(title), rows, sort, empty: ui.t(empty), columns: [
    column("", "proposal", proposalSummary), column("by", "proposedBy", (p) => madeBy(p.by, p.scopes)),
    column("at", "proposedAt", (p) => ui.time(p.at)), column("state", "progress", proposalState),
    column("", "", (p) => link(`approvals/${p.subsystem}.${p.proposal}`, ui.t(p.may_approve ? "review" : "read"))),
  ],
}));

const rowScope = (f) => f.scope && f.scope !== "province" && (f.scope === "national" ? ui.t("holdsNationally") : ui.t("holdsIn", placeName(f.scope)));
const rowPeriod = (f) => [f.from && ui.time(f.from), f.until && [" – ", ui.time(f.until)]];
const isOfRound = (f) => f.kind === "round" || f.kind === "round_end"; // its evidence is its divisions
const rowWhy = (f) => dotted(proposedReason(f), f.evidence !== f.reason && !isOfRound(f) && withoutSearchID(f.evidence));
const proposedWhat = (f) => searchIDOf(f.reference) ? [proposedKind(f), " · ", referenceCell(f.reference)] :
  dotted(proposedKind(f), f.tube, f.reference, !f.takes_back && f.rule_set);
const rowTerms = (f) => [
  f.last_contact && ui.t("contactOn", ui.when(new Date(f.last_contact) - 1, { day: true })),
  f.negatives > 0 && dotted(ui.t("endsByNegatives", f.negatives), f.hours_apart && ui.t("testsApart", f.hours_apart),
    f.negatives_after && ui.t("testsAfter", ui.when(f.negatives_after)), f.pools_count && ui.t("poolsCount")),
].filter(Boolean);

// wholeRow words a restriction that a decision ends, changes or leaves.
const wholeRow = (r) => dotted(word("levels", r.level), reasonWord(r.reason), withoutSearchID(r.evidence), ...rowTerms(r), r.source && placeName(r.source),
  !searchIDOf(r.reference) && r.reference, rowScope(r), [r.from, r.until].filter(Boolean).map((at) => ui.when(at)).join(" – "));

function proposedEffect(f) {
  const turn = (from, to) => to && ui.el("div", {}, from && [from, " → "], to);
  const named = (v, path) => /^\d{4}-\d\d-\d\dT/.test(v) ? ui.when(v) : word(T().outcomes[v] ? "outcomes" : /colour$/.test(path) ? "colours" : "levels", v);
  const value = (v, path) => named(String(v || "").replace(/^"|"$/g, ""), path) || "—";
  return [
    turn(codeTag(f.colour_from, f.level_from), codeTag(f.colour_to, f.level_to || f.level)),
    turn(codeTag(f.other_colour_from, f.other_level_from), codeTag(f.other_colour_to, f.other_level_to)),
    (f.also || []).map((d) => ui.el("div", {}, ui.t("alsoDocument"), personLink(d.person, d.name, d.number),
      turn(codeTag(d.colour_from, d.level_from), codeTag(d.colour_to, d.level_to)))),
    f.level && f.level_to && f.level !== f.level_to && ui.el("div", {}, ui.t("rowLevel"), levelTag(f.level)),
    (f.shared || []).map((r) => ui.el("p", {}, ui.t("sharedRow"), wholeRow(r))),
    rowTerms(f).map((term) => ui.el("div", {}, term)),
    (f.lifts || []).map((r) => ui.el("p", {}, ui.t("lifts", wholeRow(r)))),
    f.replaces_other && ui.notice("warn", "", ui.t("replacesOther")),
    (f.later || []).map((r) => ui.notice("warn", "", ui.t("laterRow", wholeRow(r)), (r.lifts || []).map((was) => ui.el("div", {}, ui.t("lifts", wholeRow(was)))))),
    (f.remains || f.stays || []).map((r) => ui.el("div", {}, ui.tag("warn", ui.t("remains", wholeRow(r))))),
    (f.changes || []).filter((c) => c.path !== "takes_back").map((c) => ui.el("div", {}, `${settingName(c.path)}: ${value(c.from, c.path)} → ${value(c.to, c.path)}`)),
    PROPOSED_OUTSIDE[f.kind] ? PROPOSED_OUTSIDE[f.kind](f) : rowScope(f) && ui.notice("warn", "", rowScope(f)),
    f.calls_off && ui.notice("warn", "", ui.t("rulesCalledOff", f.calls_off)),
    f.replaced_by && ui.notice("warn", "", ui.t("rulesReplaced", f.replaced_by)),
    f.sampled_at && ui.el("div", {}, ui.t("swabTaken", dotted(f.source, ui.when(f.sampled_at)))),
    f.unnamed && ui.notice("warn", "", f.unnamed),
    f.swabTo && ui.el("div", { class: "by-swab" }, ui.t("bySwab"), levelTag(f.swabFrom), " → ", levelTag(f.swabTo)),
    (f.marks || []).map((mark) => [ui.tag("bad", word("marks", mark)), " "]),
    f.doubtful && ui.tag("warn", ui.t("doubtfulNumber")), f.rejected && ui.tag("bad", faultOf({ code: f.rejected, message: f.message || f.rejected })),
    f.remark && ui.notice("warn", ui.t("atApproval"), rowsOutcome({ rows: [{ status: "accepted", code: f.remark, message: f.message, details: f.details }] }).text),
  ];
}

// withNames asks display who the people of a proposal about a tube are: nucleic keeps no names, and a
// masked number only from a correction. The first row of somebody who stays a pseudonym says why.
async function withNames(p) {
  const persons = [].concat(...p.facts.map((f) => [f.person, f.other])).filter(Boolean);
  const { people } = await read("/v1/persons/names", null, { body: { persons }, limit: 4000 }).catch(() => ({ people: [] }));
  const named = (person) => people.find((who) => who.person === person) || {};
  const seen = new Set(), bare = (person, name, number) => person && !seen.has(person) && !name && !number;
  for (const f of p.facts) {
    const other = named(f.other);
    Object.assign(f, named(f.person), { other_name: other.name, other_number: other.number || f.other_number });
    if (bare(f.person, f.name, f.number) || bare(f.other, f.other_name, f.other_number)) f.unnamed = people.length ? ui.t("noNameHeld") : ui.t("noNameRead");
    seen.add(f.person).add(f.other);
  }
  return p;
}

// withLevels adds what the rules in force give each finding of a proposal about a tube: nucleic knows no colours.
async function withLevels(p) {
  const sets = await read("/v1/rule-sets", null, { limit: 4000 }).then((got) => got.rule_sets, () => []);
  const rules = (sets.find((s) => s.active) || {}).rule_set;
  const level = (finding) => ({ negative: "green", none: rules.unproven || "green" })[finding] || (rules[finding] || {}).level;
  if (rules) for (const f of p.facts) Object.assign(f, { swabFrom: level(f.finding_from), swabTo: level(f.finding_to) });
  return p;
}

async function proposalDetails(subsystem, id) {
  const page = (after) => read("/v1/approvals/" + encodeURIComponent(id), { after }, { subsystem })
    .then((got) => subsystem === "nucleic" ? Promise.all([withNames(got), withLevels(got)]).then(() => got) : got);
  const p = await page("");
  const waits = p.state === "waiting", state = ui.el("span", { id: "proposalState" }, proposalProgress(p));
  const decide = (more) => async (values) => {
    const receipt = await writeToBoth("/v1/approvals", Object.assign({ proposal: id }, more, values), subsystem);
    ui.put(state, await page("").then(proposalProgress, () => "—"));
    return receipt;
  };
  const rows = ui.table({
    id: "proposedRows", caption: ui.t("proposal"), why: refusal,
    load: async (after) => { const got = after ? await page(after) : p; return { rows: got.facts, next: got.next }; },
    columns: [
      column("", "proposal", proposedWhat),
      column("", "who", (f) => isOfRound(f) ? roundPlaces({ divisions: f.evidence.split(" ") }) : [f.person && personLink(f.person, f.name, f.number), f.other && [" → ", personLink(f.other, f.other_name, f.other_number)]]),
      column("", "effect", proposedEffect), column("", "reasonWhy", rowWhy),
      column("", "period", rowPeriod),
    ],
  });
  return [backTo("approvals"), ui.panel({ id: "proposal", title: ui.t("whatIsSigned") },
    p.by_revoked && ui.notice("bad", ui.t("makerRevoked")),
    p.outdated && ui.notice("bad", word("refusals", "proposal_outdated")),
    ui.facts([
      [ui.t("proposal"), proposalSummary(p)], [ui.t("proposedBy"), dotted(madeBy(p.by, p.scopes), ui.when(p.at))],
      [ui.t("progress"), state],
    ]),
    rows,
    waits && !p.may_approve && ui.notice("info", "", ui.t("whoApproves", word("staffRoles", p.role || "approver"), dotted(...p.scopes.map(placeName)))),
    waits && p.may_approve && [
      decision({ id: "approve", label: ui.t("approveIt"), kind: "main", confirm: ui.t("sure"), done: "approved", run: decide({}) }),
      decision({ id: "refuse", label: ui.t("refuse"), fields: { reason: input("refuseWhy") }, done: "refused", run: decide({ refuse: true }) }),
    ],
    waits && isMe(p.by) && decision({ id: "withdraw", label: ui.t("withdraw"), confirm: ui.t("sure"), done: "withdrawn", run: decide({ withdraw: true }) }))];
}

views.approvals = async (rest) => {
  const named = /^(display|nucleic)\.(\w+)$/.exec(rest);
  if (named) return proposalDetails(named[1], named[2]);
  const approves = may("approver", "operator");
  const [inbox, own, grants, asked] = await Promise.all([approves ? readProposals({ for_me: true }) : {}, readProposals({ mine: true }), readWaitingGrants(), readWaitingSearches()]);
  return [
    (inbox.unseen || own.unseen) && ui.notice("warn", "", ui.t("nucleicUnseen")), inbox.more && ui.notice("info", "", ui.t("oldestFirst")),
    grants.length > 0 && ui.panel({ title: ui.t("grantsWaiting") }, grantTable("waitingGrants", { state: "waiting" }, redraw)),
    waitingSearches(asked),
    approves && proposalTable("proposals", "waitsForMe", inbox.proposals, "at", "nothingToApprove"),
    proposalTable("ownProposals", "proposedByMe", own.proposals, "-at", "nothingProposed"),
  ];
};
