// The evening report: who was restricted at two editions, and how people came and went. The
// province works it out a part at a time; this adds the parts up.
"use strict";

const reportLine = (division, level) => ({ division, level, last: 0, gained: {}, freed: {}, now: 0 });

function addLine(sum, l) {
  sum.last += l.last;
  sum.now += l.now;
  addTo(sum.gained, l.gained);
  addTo(sum.freed, l.freed);
  return sum;
}

async function readReport() {
  const lines = new Map(), query = { exact: true, division: !wholeProvince() && me.source }; // the province's has also those without a home
  let first = null;
  do {
    const page = await read("/v1/reports/evening", query, { limit: 60000 });
    first = first || page;
    for (const l of page.lines) lines.set(l.division + l.level, addLine(lines.get(l.division + l.level) || reportLine(l.division, l.level), l));
    Object.assign(query, { edition: first.edition, after: page.next });
  } while (query.after);
  return Object.assign(first, { lines: Array.from(lines.values()) });
}

// saveReport writes a table with a column for each way in or out that anybody took.
function saveReport(report) {
  const used = (part) => Object.keys(report.lines.reduce((sum, l) => addTo(sum, l[part]), {})).sort(), gained = used("gained"), freed = used("freed");
  const head = ["division", "level", "last"].concat(gained.map((k) => "gained_" + k), freed.map((k) => "freed_" + k), "now");
  const rows = report.lines.map((l) =>
    [asText(l.division), l.level, l.last].concat(gained.map((k) => l.gained[k] || 0), freed.map((k) => l.freed[k] || 0), l.now));
  download("report-" + report.edition.slice(0, 10) + ".csv", table([head].concat(rows)));
}

views.report = async () => {
  const report = await readReport(), sum = report.lines.reduce(addLine, reportLine());
  const way = (k) => T().ways[k] ? word("ways", k) : reasonWord(k), net = (part) => total(sum[part]) - (sum[part].other_level || 0);
  const change = (part, label) => column(part, label, (l) => [ui.number(total(l[part])), ui.el("div", { class: "hint" }, amounts(l[part], way))],
    { numeric: true, value: (l) => total(l[part]) });
  const county = column("division", "county", (l) => dotted(placeName(l.division), l.division.length > 6 && l.division));
  const title = ui.t("reportOf", ui.when(report.edition));
  return [
    ui.figures([["lastEdition", sum.last], ["gained", net("gained")], ["freedColumn", net("freed")], ["thisEdition", sum.now]]
      .map(([label, value]) => ({ label: ui.t(label), value }))),
    ui.panel({ title, hint: !may("officer", "approver") && ui.t("publicHint"), actions: action("saveTable", () => saveReport(report), { id: "saveReport" }) }, ui.table({
      id: "evening", caption: title, rows: report.lines, size: 100, empty: may("officer", "approver") ? ui.t("nobodyRestricted") : ui.t("noPublicCounts"),
      columns: [county, column("level", "grade", (l) => levelTag(l.level)), amount("last", ui.t("lastEdition")),
        change("gained", "gained"), change("freed", "freedColumn"), amount("now", ui.t("thisEdition"))],
    })),
    ui.panel({ title: ui.t("unfinished") }, report.positives_unknown && positivesUnknown(), report.follow_ups_unknown && followUpsUnknown(), ui.table({
      caption: ui.t("unfinished"), rows: report.work, sort: "-overdue", empty: ui.t("noTasks"),
      columns: [county, column("kind", "task", (w) => word("workKinds", w.kind)),
        amount("open", ui.t("stillOpen")), amount("overdue", ui.t("overdue")), amount("returned", ui.t("giveBack"))],
    })),
  ];
};
