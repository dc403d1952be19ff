// Today: what waits for the office, in figures that lead to the inbox.
"use strict";

let waiting = { kinds: {}, open: 0, overdue: 0, lists: 0, appeals: { open: 0, late: 0 }, proposals: 0 };

async function readWaiting() {
  const desk = may("officer", "approver"), query = { division: me.source, limit: 1 };
  const [today, appeals, inbox, grants, asked] = await Promise.all([
    desk ? read("/v1/today", query) : { counts: {}, lists_waiting: 0 }, desk ? read("/v1/appeals", { division: me.source, counts: true }) : { open: 0, late: 0 },
    passed.name && may("approver", "operator") ? readProposals({ for_me: true, counts: true }) : { proposals: [] }, readWaitingGrants(), readWaitingSearches(),
  ]);
  const sums = Object.values(today.counts).reduce(addTo, { open: 0, overdue: 0 });
  const proposals = [...inbox.proposals.map((p) => p.proposal), ...grants.map((g) => g.grant), ...asked.searches.map((s) => s.search)];
  waiting = {
    vehicles: await countWaitingVehicles(), positivesUnknown: today.positives_unknown, followUpsUnknown: today.follow_ups_unknown,
    kinds: today.counts, open: sums.open, overdue: sums.overdue, lists: today.lists_waiting,
    appeals: { open: appeals.open, late: appeals.late, digest: appeals.digest }, proposals: proposals.length, proposalIDs: proposals.sort(),
  };
}

const positivesUnknown = () => ui.set(ui.notice("bad", ui.t("positivesUnknown"), ui.t("askTheLabs")), { "data-unknown": "positives" });
const followUpsUnknown = () => ui.el("p", { class: "hint" }, ui.t("followUpsUnknown"));

function todayFigures(unknown) {
  const open = (kind) => (waiting.kinds[kind] || {}).open || (unknown ? null : 0), late = waiting.appeals.late;
  const figure = (id, value, tone, hash, note) => ({ id, label: ui.t(id), value: looked ? value : null, tone: value ? tone : "", href: "#" + hash, note });
  return ui.figures([
    figure("positivesToCall", open("positive"), "bad", "inbox/positive"), figure("poolsToCall", open("pool"), "warn", "inbox/pool"),
    ...open("disease") ? [figure("diseasesToCall", open("disease"), "bad", "inbox/disease")] : [],
    figure("helpRequests", open("help"), "warn", "inbox/help"),
    figure("tasksOverdue", waiting.overdue, "bad", "inbox/overdue", ui.t("ofOpen", waiting.open)),
    figure("appealsOpen", waiting.appeals.open, late ? "bad" : "info", "appeals", late > 0 && ui.t("nOverdue", late)),
    passed.name && may("approver") ? figure("waitsForMe", waiting.proposals, "warn", "approvals") : figure("listsWaiting", waiting.lists, "info", "lists"),
  ]);
}

let smallCount; // asked for once: the count of a territory that fits into one part, else null

// todayCurves come when they are read: no call waits for them, and Figures says if they cannot be.
// The history begins when a display first runs. In its first hours the swabs' own days say more.
function todayCurves() {
  const place = ui.el("div");
  usualHistory().then(async (history) => {
    if (history.period === "hour") smallCount = smallCount || countEverybody(false, () => {}).catch(() => null);
    const count = history.period === "hour" && await smallCount;
    if (count && Object.keys(count.days).length) ui.put(place, dayCharts(count.days));
    else ui.put(place, history.rows.length > 1 && curves(history, ["restrictedCurve", "testedCurve"]));
  }, () => {});
  return place;
}

// peopleOfTube names them when it is pressed: a look is on record.
function peopleOfTube(tube) {
  const cell = ui.el("div", {}, action("read", async () => {
    const { members } = await read("/v1/tubes/" + encodeURIComponent(tube), null, { subsystem: "nucleic" });
    const { facts } = await withNames({ facts: members.map((m) => ({ person: m.person })) });
    ui.put(cell, facts.map((f, i) => ui.el("div", {}, personLink(f.person, f.name, f.number), " ",
      members[i].sampled_at && ui.time(members[i].sampled_at), " ", !members[i].live && ui.tag("warn", ui.t("swabVoid")))));
  }));
  return cell;
}

// takenBack is the positives that their labs took back alone. No call waits for nucleic's answer.
function takenBack() {
  const place = ui.el("div", { id: "takenBack" });
  const load = (after) => read("/v1/worklists/positives-taken-back", { after, limit: PAGE_ROWS }, { subsystem: "nucleic", limit: 8000 })
    .then((page) => ({ rows: page.entries, next: page.next }));
  const columns = [column("tube", "takenBackTube"), column("", "takenBackAt", (e) => ui.time(e.since)), column("", "who", (e) => peopleOfTube(e.tube))];
  const show = (content) => ui.put(place, ui.panel({ title: ui.t("takenBack") }, content));
  endpointsKnown.then(() => load()).then((first) => (first.rows.length || first.next) &&
    show(ui.table({ caption: ui.t("takenBack"), columns, why: refusal, load: (after) => after ? load(after) : Promise.resolve(first) })),
  () => show(ui.notice("warn", "", ui.t("nucleicUnseen"))));
  return place;
}

views.today = async () => [
  todayFigures(waiting.positivesUnknown),
  waiting.positivesUnknown && positivesUnknown(),
  waiting.followUpsUnknown && followUpsUnknown(),
  may("officer", "approver") && unusualPanel(),
  await ledgerPanel(),
  may("officer") && takenBack(),
  may("officer") && labsPanel(),
  todayCurves(),
];
