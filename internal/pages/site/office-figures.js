// Curves and counties. What displays count by the minute is there at once; the exact count goes
// through everybody, a part at a time.
"use strict";

const COLOURS = ["green", "yellow", "orange", "red"];
const PERIODS = { hour: [1, "1m"], day: [24, "30m"], week: [7 * 24, "3h"], month: [30 * 24, "24h"] }; // hours back, and the step
const inMinutes = (step) => parseInt(step, 10) * (step.endsWith("h") ? 60 : 1);
const CURVES = {
  restrictedCurve: ["restricted", "positive"], testedCurve: ["sampled", "waiting"],
  colourCurve: ["yellow", "orange", "red", "withoutData"], appliedCurve: ["applied", "dosed"],
};

async function readHistory(period) {
  const [hours, step] = PERIODS[period], now = time.now();
  const history = await read("/v1/figures/history", {
    step, from: new Date(now - hours * 3600e3).toISOString(), until: new Date(now).toISOString(), division: !wholeProvince() && me.source, exact: true,
  });
  return Object.assign(history, { period, step: hours > 24 ? "day" : "hour" });
}

// usualHistory is the last week, or less of a province that is younger.
async function usualHistory() {
  let history;
  for (const period of ["week", "day", "hour"]) if ((history = await readHistory(period)).rows.length > 3) break;
  return history;
}

// shownChart adds up what each display and code server has counted of itself, and says how many are missing.
async function shownChart(period) {
  await endpointsKnown;
  const [hours, step] = PERIODS[period], size = 60e3 * inMinutes(step);
  const until = 60e3 * Math.floor(time.now() / 60e3), from = until - hours * 3600e3;
  const path = withQuery("/v1/figures/shown", { step, from: new Date(from).toISOString(), until: new Date(until).toISOString() });
  const displays = doors.list.filter((d) => ["display", "codeserver"].includes(d.subsystem)).map((d) => d.url), pass = await signIn.pass();
  const rowsAt = (url) => once(url + path, {}, 10000, pass).then((r) => r.json()).then((answer) => answer.rows, () => null);
  const answers = await Promise.all((displays.length ? displays : [location.origin]).map(rowsAt)), unseen = answers.filter((rows) => !rows).length;
  const x = Array.from({ length: (until - from) / size }, (_, i) => from + i * size), values = x.map(() => null);
  for (const row of [].concat(...answers.filter(Boolean))) values[x.indexOf(Date.parse(row.at))] += row.count;
  return [
    ui.chart({ id: "shownCurve", title: ui.t("shownCurve"), kind: "bar", x, step: hours > 24 ? "day" : "hour",
      series: [{ name: word("perStep", period), values }] }),
    unseen > 0 && ui.notice("warn", "", ui.t("displaysUnseen", unseen)),
  ];
}

// shownPanel is filled when the displays have answered: the view does not wait for one that is down.
function shownPanel(period) {
  const panel = ui.el("div", { class: "panel" }, ui.empty(ui.t("loading")));
  shownChart(period).then((chart) => ui.put(panel, chart));
  return panel;
}

// A count that ran during an outage found people yellow for lack of data. They get their own curve, or they would look like an outbreak.
const MISSING_DATA = ["data_missing", "data_too_old", "tests_cut", "restrictions_stale"];
const curveOf = (count) => count.what === "yellow" && MISSING_DATA.includes(count.reason) ? "withoutData" : count.what;

function curves(history, names) {
  const sums = history.rows.map((row) => row.counts.reduce((sum, c) => addTo(sum, { [curveOf(c)]: c.count }), {}));
  const isDrawn = (what) => what !== "withoutData" || sums.some((sum) => sum.withoutData);
  const series = (what) => ({ name: word("counted", what), colour: COLOURS.includes(what) && what, values: sums.map((sum) => sum[what] || null) });
  const charts = chartGrid(names.map((name) => ui.chart({
    id: name, title: ui.t(name), x: history.rows.map((row) => Date.parse(row.at)), step: history.step, series: CURVES[name].filter(isDrawn).map(series),
    empty: ui.t("nothingCounted"),
  })));
  // While nobody can be counted, the last count is stored again each minute.
  return [charts, ui.el("p", { id: "countedAt", class: "hint" }, ui.t("countedAt", ui.when(history.rows[history.rows.length - 1].as_of)))];
}

// chartGrid sets charts two to a row.
const chartGrid = (charts) => charts.filter((_, i) => i % 2 === 0).map((_, i) =>
  ui.el("div", { class: "columns" }, charts.slice(2 * i, 2 * i + 2).map((chart) => ui.el("div", { class: "panel" }, chart))));

function saveHistory(history) {
  const rows = [["at", "as_of", "division", "what", "reason", "count"]];
  for (const r of history.rows) for (const c of r.counts) rows.push([r.at, r.as_of, asText(c.division), c.what, c.reason || "", c.count]);
  download("figures-" + history.rows[0].at.slice(0, 10) + ".csv", table(rows));
}

// everyPart asks about one part of everybody after another, until each returns false.
async function everyPart(path, query, body, each) {
  let after = "", people = 0;
  do {
    const part = await read(path, Object.assign({ after }, query), { body, limit: 60000 });
    people += part.people;
    after = each(part, people) === false ? "" : part.next;
  } while (after);
  return people;
}

// countEverybody is null if there is more than one part and wholly is not set.
async function countEverybody(wholly, progress) {
  const counties = {}, days = {}, reasons = {};
  let cut = false;
  const query = { exact: true, days: true };
  if (!wholeProvince()) query.division = me.source;
  await everyPart("/v1/figures", query, undefined, (part, people) => {
    for (const f of part.figures.filter((one) => inTerritory(one.division))) {
      counties[f.division] = addTo(counties[f.division] || {}, { people: f.people, [f.colour]: f.people, positive: f.nucleic === "positive" ? f.people : 0 });
      if (f.colour !== "green") addTo(reasons, { [f.reason]: f.people });
    }
    for (const d of (part.days || []).filter((one) => inTerritory(one.division))) days[d.day] = addTo(days[d.day] || {}, { [d.what]: d.count });
    progress(people);
    cut = !wholly && Boolean(part.next);
    return !cut;
  });
  return cut ? null : { counties, days, reasons };
}

function dayCharts(days) {
  const DAY = 86400e3, now = time.now(), none = passed.name && !may("officer", "approver") ? null : 0; // others are told no small count
  const x = Array.from({ length: 14 }, (_, i) => now - (13 - i) * DAY).filter((t, i) => i >= 7 || Object.keys(days).some((day) => day <= civilDay(t)));
  const series = (what, tone) => ({ name: word("swabKinds", what), tone, values: x.map((t) => (days[civilDay(t)] || {})[what] || none) });
  const chart = (id, all) => ui.chart({ id, title: ui.t(id), kind: "bar", step: "day", x, series: all, empty: ui.t("nothingCounted") });
  return chartGrid([chart("swabsByDay", [series("swabs")]), chart("positivesByDay", [series("positive", "bad"), series("pool_positive", "warn")])]);
}

function exactFigures(count) {
  const none = { green: 0, yellow: 0, orange: 0, red: 0 }, reasons = Object.entries(count.reasons).sort((a, b) => b[1] - a[1]);
  const rows = Object.entries(count.counties).map(([division, n]) => Object.assign({ place: placeName(division) }, none, n));
  return [
    dayCharts(count.days),
    ui.panel({ title: ui.t("byCounty"), hint: ui.t(may("officer", "approver") ? "exactHint" : "publicHint") }, ui.table({
      id: "places", caption: ui.t("byCounty"), rows, sort: "-red", size: 100, stack: false, empty: ui.t("nobody"),
      columns: [column("place", "county"),
        amount("people", ui.t("people"))].concat(COLOURS.concat("positive").map((what) => amount(what, word("counted", what)))),
    })),
    reasons.length > 0 && ui.panel({ title: ui.t("whyNotGreen") }, ui.bars(reasons.map(([reason, value]) => ({ label: reasonWord(reason), value })))),
  ];
}

function officesPanel(report) {
  const rows = report.offices.map((o) => ({ office: placeName(o.office), reason: reasonWord(o.reason), people: o.people }));
  return ui.panel({ title: ui.t("officesOf"), hint: report.as_of ? ui.t("officesAt", ui.when(report.as_of), report.least) : ui.t("notSeenYet") },
    rows.length > 0 && ui.table({
      id: "offices", caption: ui.t("officesOf"), rows, sort: "-people", stack: false,
      columns: [column("office", "decidedAt"), column("reason", "cause"), amount("people", ui.t("people"))],
    }));
}

views.figures = async (rest) => {
  const exact = ui.el("div"), past = PERIODS[rest] ? readHistory(rest) : usualHistory();
  const [history, offices, count] = await Promise.all([past, read("/v1/reports/offices"), countEverybody(false, () => {})]);
  const countAll = action("countAll", async () => {
    ui.put(exact, exactFigures(await countEverybody(true, (people) => ui.answer(countAll.button, "info", ui.t("countedSoFar", people)))));
  }, { kind: "main" });
  const onchange = (event) => nav.go("figures", event.target.value);
  return [
    !wholeProvince() && ui.set(ui.notice("info", "", ui.t("residentsOnly")), { id: "residentsOnly" }),
    ui.put(exact, count ? exactFigures(count) : ui.panel({ title: ui.t("byCounty"), hint: ui.t("countTakesTime") }, countAll)),
    ui.panel({ title: ui.t("overTime"), hint: ui.t("smallCountsHidden", history.least) }, ui.el("div", { class: "inline" },
      ui.field({ id: "period", label: ui.t("timeSpan"), options: choices("periods"), value: history.period, onchange }),
      history.rows.length > 0 && action("saveTable", () => saveHistory(history), { id: "savePast" }))),
    history.rows.length > 0 ? curves(history, Object.keys(CURVES)) : ui.el("div", { class: "panel" }, ui.empty(ui.t("nothingCounted"))),
    shownPanel(history.period),
    officesPanel(offices),
  ];
};
