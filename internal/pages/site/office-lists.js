// The lists of an office, and one list with its people.
"use strict";

const listState = (l) => l.refused || l.refused_by ? ui.tag("bad", ui.t("refused")) : l.lapsed ? ui.tag("bad", word("listStates", "lapsed")) :
  l.all_handed_over ? ui.tag("info", word("listStates", "handed_over")) :
  ui.tag({ waiting: "warn", arriving: "info", in_force: "good" }[l.state], word("listStates", l.state));
const listTitle = (l) => searchIDOf(l.reference) ? dotted(ui.t("foundBySearch"), ui.when(l.at)) : l.title || l.reference;
const listProgress = (l) => [listState(l), " ", dotted(staff(l.refused_by || l.approver), l.withdrawn_for)];

// handedOver says what became of the people of other counties: this list restricts none of them.
const handedOver = (l) => (l.handed_over || []).map((other) => ui.notice(other.state === "in_force" ? "info" : "warn", "",
  ui.t("handedTo", placeName(other.source)), " ", other.state === "withdrawn" && !other.refused ? ui.tag("bad", ui.t("handedInVain")) : listProgress(other)));

const editionsNotice = (text, lists) => lists && ui.notice("warn", "", text,
  lists.map((other, i) => [" ", link("lists/" + other.list, `${ui.t("seeList")} ${i + 1}`)]));

// otherEditions says what the withdrawal of a list does to their people.
const otherEditions = (l) => [editionsNotice(ui.t("laterEditions"), l.later), l.state === "in_force" && editionsNotice(ui.t("waitingEditions"), l.also_waiting)];

function listPeople(l, id, query) {
  const takeOff = (row) => action("takeOff", async () => {
    const said = outcome(await write(`/v1/lists/${l.list}/rows/withdrawal`, { person: row.person, operator: me.operator }));
    if (said.tone) return said;
    await redraw();
  });
  return pagedTable(`/v1/lists/${l.list}/rows`, query, "rows", { id, caption: ui.t("who"), empty: ui.t("nobody"), columns: [
    column("", "who", (row) => personLink(row.person, row.name, row.number)),
    column("", "telephone", (row) => row.contact_unreadable ? ui.tag("warn", ui.t("contactUnreadable")) : telephone(row)),
    column("", "effect", proposedEffect), column("", "cause", (row) => dotted(rowWhy(row), row.reference !== l.reference && row.reference)), column("", "period", rowPeriod),
    column("", "progress", (row) => ui.tag("", word("listStates", l.lapsed && row.state === "waiting" ? "lapsed" : row.state))),
    column("", "", (row) => l.state === "waiting" && row.restriction && isMe(l.operator) && takeOff(row)),
  ] });
}

function listDecisions(l, progress, pending) {
  const waits = l.state === "waiting", open = waits && !l.lapsed && !l.all_handed_over, approves = open && may("approver") && !isMe(l.operator);
  const decide = async (what, body) => {
    const receipt = await writeToBoth(`/v1/lists/${l.list}/${what}`, body);
    ui.put(progress, await read("/v1/lists/" + l.list).then((now) => listProgress(Object.assign(l, now)), () => "—"));
    for (const table of $("listsView").querySelectorAll(".table")) table.reload(); // its rows have a state too
    return receipt;
  };
  const approve = () => decide("approval", { approver: me.operator, rows: l.rows || 0 });
  const withdraw = (values) => decide("withdrawal", Object.assign({ operator: me.operator }, values));
  return [
    open && !approves && ui.notice("info", "", ui.t("whoApproves", word("staffRoles", "approver"), placeName(l.source))),
    approves && decision({ id: "approveList", label: ui.t("approveRows", l.rows || 0), kind: "main", confirm: ui.t("sure"), done: "approved", run: approve }),
    approves && passed.name && ui.el("p", { class: "decision" }, link("approvals", ui.t("refuseInInbox"))),
    l.state !== "withdrawn" && may("officer") && (waitingDecision(pending, (f) => f.kind === "list_withdrawal" && f.list === l.list) || decision({
      id: "withdrawList", label: ui.t("withdrawList"), confirm: ui.t("sure"), done: "withdrawn", run: withdraw,
      fields: { reason: input("reasonWhy"), approver: !waits && approverField() },
    })),
  ];
}

async function listDetails(id) {
  const l = await read("/v1/lists/" + encodeURIComponent(id)), progress = ui.el("span", {}, listProgress(l));
  const pending = l.state === "in_force" && passed.name ? await read("/v1/approvals", null, { limit: 4000 }).catch(() => ({})) : {};
  return [
    backTo("lists"),
    ui.panel({ id: "oneList", title: listTitle(l) }, ui.facts([
      [ui.t("progress"), progress], [ui.t("reference"), referenceCell(l.reference)],
      [ui.t("cause"), reasonWord(l.reason)], [ui.t("proposedBy"), dotted(madeBy(l.operator, [l.source]), ui.when(l.at))],
      l.state !== "withdrawn" && [ui.t("people"), ui.t(l.state === "waiting" ? "listWould" : "listDoes", l)],
    ]), l.milder > 0 && ui.notice("warn", "", ui.t("listMilder", l.milder)),
    l.state === "in_force" && messagesLine({ list: l.list }),
    l.marked > 0 && ui.notice("warn", "", ui.t("nBeyondRules", l.marked)),
    l.staying > 0 && ui.notice("warn", "", ui.t("listStaying", l.staying)),
    l.ends_by_tests > 0 && ui.notice("warn", "", ui.t("listByTests", l.ends_by_tests, l.fewest_negatives)),
    l.ended > 0 && ui.notice("info", "", ui.t("listEnded", l.ended)),
    l.tests_unknown > 0 && ui.notice("warn", "", ui.t("listTestsUnknown", l.tests_unknown)),
    l.late > 0 && ui.notice("warn", "", ui.t("listLate", l.late)), handedOver(l), listPeople(l, "listRows"), otherEditions(l), listDecisions(l, progress, pending)),
    l.missing > 0 && ui.panel({ title: ui.t("missingPeople"), hint: ui.t("missingStay") }, listPeople(l, "missingRows", { missing: true })),
    l.state !== "withdrawn" && deliveryForm(await readSuppliers().catch(() => []), l.list),
  ];
}

views.lists = (rest) => rest ? listDetails(rest) : ui.el("div", { class: "panel" }, pagedTable("/v1/lists", {}, "lists", {
  id: "lists", caption: ui.t("navLists"), attrs: (l) => ({ "data-state": l.state }),
  empty: ui.empty(ui.t("noLists"), "", may("officer") && link("upload", ui.t("navUpload"))),
  columns: [
    column("", "listName", (l) => link("lists/" + l.list, listTitle(l))), column("reference", "reference", (l) => referenceCell(l.reference)),
    column("", "cause", (l) => reasonWord(l.reason)), column("", "proposedBy", (l) => madeBy(l.operator, [l.source])),
    column("", "proposedAt", (l) => ui.time(l.at)), column("", "progress", listState),
  ],
}));
