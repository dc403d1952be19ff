// Rounds of tests: calling one, how far it has come, excuses, and the list of those who missed it.
"use strict";

const STANDINGS = ["due", "tested", "tested_late", "excused", "isolated", "vaccinated", "moved_in", "elsewhere", "unplaced", "unknown", "listed"];

const roundState = (r) => ui.tag({ open: "good", announced: "info", uploading: "info", closed: "warn" }[r.state], word("roundStates", r.state));
const roundPlaces = (r) => r.divisions.map(placeName).join(ui.t("comma"));
const roundPeriod = (r) => rowPeriod({ from: r.opens, until: r.closes });
const typedItems = (text) => text.split(/[\s,，、;；]+/).filter(Boolean);

// codesOf reads a list of places. A space separates places too, except within a full name such as 贵阳市 云岩区.
function codesOf(text) {
  const codes = [];
  for (const item of text.split(/[,，、;；]/).filter((item) => item.trim())) {
    try {
      codes.push(fullCodeOf(item));
    } catch (e) {
      codes.push(...typedItems(item).map(fullCodeOf));
    }
  }
  return codes;
}

// readTurnout reads all pages, while the part that asked is shown.
async function readTurnout(path, query, part) {
  const all = { counts: {}, people: [], cleared: [], unread: [], asOf: Infinity };
  do {
    const { counts, people, cleared = [], unread = [], list, row, next, as_of: asOf } = await read(path, { ...query, after: all.next });
    for (const place of Object.keys(counts)) all.counts[place] = addTo(all.counts[place] || {}, counts[place]);
    Object.assign(all, { list, row, next, people: all.people.concat(people), cleared: all.cleared.concat(cleared), asOf: Math.min(all.asOf, Date.parse(asOf) || 0) });
    all.unread.push(...unread);
    if (!part.isConnected) throw trouble("silent");
  } while (all.next);
  return all;
}

function turnoutTables(t) {
  const rows = Object.keys(t.counts).map((place) => ({ place, ...t.counts[place] }));
  const shown = STANDINGS.filter((s, i) => i < 2 || rows.some((row) => row[s]));
  return [
    ui.figures(shown.map((s) => ({ id: "round-" + s, label: word("standings", s), value: total(rows.map((row) => row[s] || 0)) }))),
    ui.el("p", { class: "hint" }, ui.t("asOf", ui.when(t.asOf))),
    ui.table({ id: "turnout", caption: ui.t("roundTurnout"), rows, sort: "-due", empty: ui.t("nobody"), columns: [
      column("place", "roundHome", (row) => placeName(row.place)), ...shown.map((s) => ({ ...amount(s, word("standings", s)), value: (row) => row[s] || 0 })),
    ] }),
    t.unread.length > 0 && ui.notice("warn", word("standings", "unknown"), t.unread.map((p) => personLink(p.person))),
    t.people.length > 0 && [ui.el("h3", {}, word("standings", "due")), ui.table({ id: "owing", caption: word("standings", "due"), rows: t.people, size: 20, sort: "division", columns: [
      column("", "who", (p) => personLink(p.person, p.name, p.number)), column("division", "roundHome", (p) => placeName(p.division)),
    ] })],
  ];
}

// listMissed has the round's list name those who missed it, and nobody else, and opens it. A repeat goes on with the same list.
async function listMissed(t) {
  const operator = me.operator, opened = await ask(t.people.length ? "/v1/lists?ack=replicated&wait=3s" : "/v1/lists/check", { body: { ...t.list, operator }, limit: 30000 });
  const list = (opened.headers.get("Location") || "").split("/").pop(), refused = [];
  if (!list) return ui.t("nobodyMissed");
  if ((await read("/v1/lists/" + list)).state !== "waiting") return nav.go("lists", list);
  for (const p of t.cleared) if (p.list === list) await write(`/v1/lists/${list}/rows/withdrawal`, { person: p.person, operator });
  for (let i = 0; i < t.people.length; i += BATCH_ROWS) {
    const { rows } = await write("/v1/lists/rows/batch", { rows: t.people.slice(i, i + BATCH_ROWS).map(({ person }) => ({ ...t.row, list, person, operator })) });
    refused.push(...rows.filter((row) => row.status === "rejected"));
  }
  if (t.unread.length && refused.every(wasTakenOff)) return { tone: "warn", text: word("refusals", "round_list_unread") };
  return listedOutcome(list, t.people.length, refused);
}

const wasTakenOff = (row) => row.code === "taken_off";

// listedOutcome opens a list that has taken all the rows that were sent, and otherwise says why it has not.
function listedOutcome(list, sent, refused) {
  if (!refused.length) return nav.go("lists", list);
  const fault = refused.find((row) => !wasTakenOff(row));
  return { tone: "warn", text: ui.t("partlyDone", sent - refused.length, refused.length) + (fault ? faultOf(fault) : ui.t("stayOffList")) };
}

function turnoutPanel(r) {
  const tables = ui.el("div"), division = wholeProvince() ? "" : me.source;
  const count = async (what, names) => {
    const t = await readTurnout(`/v1/rounds/${r.round}/${what}`, { division, names }, tables);
    ui.put(tables, turnoutTables(t));
    return t;
  };
  return ui.panel({ title: ui.t("roundTurnout"), hint: ui.t("turnoutHint") }, ui.el("div", { class: "actions" },
    action("countRound", () => count("progress").then(() => ""), { id: "countRound" }),
    action("nameDue", () => count("progress", true).then(() => ""), { id: "nameDue" }),
    r.state === "closed" && may("officer") && action("listMissed", () => count("missed").then(listMissed), { id: "listMissed", kind: "main" })), tables);
}

function excusePanel(r) {
  const run = async ({ kind, numbers, country, ...values }) => {
    const rows = typedItems(numbers).map((number) => signed({ document: documentOf(kind, number, country), ...values }));
    const receipt = await writeToBoth(`/v1/rounds/${r.round}/excuses`, { rows }), refused = receipt.rows.filter((row) => row.status === "rejected");
    if (!refused.length) return outcome(receipt);
    const faults = refused.map((row) => ui.t("nthPerson", row.row + 1) + (refusal(trouble("refused", row)) || faultOf(row)));
    return { tone: "warn", text: dotted(...faults, receipt.accepted > 0 && ui.t("theOthers") + ui.t(receipt.rows.some((row) => row.code === "awaits_approval") ? "awaits" : "officeDone")) };
  };
  const country = Object.assign(input("issuedBy", { required: false, maxlength: 3 }), { hidden: true });
  const kind = input("documentKind", { options: choices("documentKinds"), onchange: () => { country.hidden = kind.input.value !== "passport"; } });
  return ui.panel({ title: ui.t("excuse"), hint: ui.t("excuseHint") }, inlineForm({ id: "excuse", label: ui.t("excuse"), run, fields: {
    kind, country, numbers: input("excusedNumbers", { maxlength: 20000 }), reason: input("reasonWhy"), approver: approverField(),
  } }));
}

function roundDetails(r) {
  const running = r.state !== "ended" && r.state !== "past";
  return [
    backTo("rounds"),
    ui.panel({ id: "oneRound", title: r.title }, ui.facts([
      [ui.t("progress"), [roundState(r), " ", r.ended_for]], [ui.t("roundWhere"), roundPlaces(r)], [ui.t("period"), roundPeriod(r)],
      [ui.t("proposedBy"), dotted(madeBy(r.operator, [r.source]), staff(r.approver))],
    ])),
    running && turnoutPanel(r), running && may("officer") && excusePanel(r),
    running && may("officer") && inTerritory(r.source) && ui.panel({ title: ui.t("endRound"), hint: ui.t("endRoundHint") }, decision({
      id: "endRound", label: ui.t("endRound"), confirm: ui.t("sure"), fields: { reason: input("reasonWhy"), approver: approverField() },
      run: (values) => writeToBoth(`/v1/rounds/${r.round}/end`, signed(values)),
    })),
  ];
}

function callPanel(table) {
  const moment = (label, hour) => input(label, { type: "datetime-local", value: civilDay(time.now() + 86400e3) + "T" + hour });
  const run = async ({ places, opens, closes, ...values }) => {
    const divisions = codesOf(places);
    const receipt = await writeToBoth("/v1/rounds", signed({ divisions, opens: opens + ":00+08:00", closes: closes + ":00+08:00", ...values }));
    read("/v1/rounds").then((got) => table.set(got.rounds), () => { /* the answer stands */ });
    return outcome(receipt);
  };
  return ui.panel({ title: ui.t("callRound"), hint: ui.t("callHint") }, inlineForm({ id: "callRound", label: ui.t("callRound"), kind: "main", run, fields: {
    title: input("roundTitle"), places: placeInput("roundPlaces", { value: me.source, maxlength: 900 }),
    opens: moment("roundOpens", "06:00"), closes: moment("roundCloses", "18:00"), approver: approverField(),
  } }));
}

views.rounds = async (rest) => {
  const { rounds } = await read("/v1/rounds"), one = rounds.find((r) => r.round === rest);
  if (one) return roundDetails(one);
  const table = ui.table({ id: "rounds", caption: ui.t("navRounds"), rows: rounds, empty: ui.t("noRounds"), columns: [
    column("", "roundTitle", (r) => link("rounds/" + r.round, r.title)), column("", "roundWhere", roundPlaces), column("", "period", roundPeriod), column("", "progress", roundState),
  ] });
  return [ui.el("div", { class: "panel" }, table), may("officer") && callPanel(table)];
};
