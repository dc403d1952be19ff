// What drills and load runs came to, and their reports. A report lies on the machine that
// the run was made on, so every display is asked.
"use strict";

let runs = [], runsDrawn = ""; // {kind, name, verdict, held, ended_at, folder, url}
let reading = ""; // the report that is open

const displays = () => doors.list.filter((d) => d.subsystem === "display").map((d) => d.url);

async function learnRuns() {
  const found = {};
  await Promise.all(displays().map(async (url) => {
    try {
      const answer = await once(url + "/v1/runs", {}, 5000, currentPass());
      if (answer.ok) for (const r of (await answer.json()).runs) found[r.kind + "/" + r.folder] = Object.assign(r, { url });
    } catch (e) { /* another one has the same, or its reports come later */ }
  }));
  const all = Object.keys(found).map((key) => found[key]);
  if (all.length) runs = all.sort((a, b) => a.ended_at < b.ended_at ? 1 : -1);
  showRuns();
}

function showRuns() {
  const column = (key, cell) => ({ key, label: ui.t("opsColumns." + key), cell });
  const outcome = (r) => T().runVerdicts[r.verdict] ? spoken(T().runVerdicts[r.verdict]) : r.verdict;
  const drawn = JSON.stringify([lang, runs]);
  if (drawn === runsDrawn) return;
  runsDrawn = drawn;
  ui.put($("runlist"), ui.table({ id: "runs", caption: ui.t("views.runs"), rows: runs, empty: ui.empty(ui.t("noRuns"), withCode(ui.t("noRunsHint"))), columns: [
    Object.assign(column("run", (r) => ui.el("a", { href: "#" + r.kind + "/" + r.folder }, ui.el("strong", {}, r.name))), { value: (r) => r.name }),
    column("kind", (r) => ui.t("runKinds." + r.kind)),
    column("verdict", (r) => ui.tag(r.held ? "good" : "bad", outcome(r))),
    column("ended_at", (r) => ui.time(r.ended_at)),
  ] }));
}

// readRun opens the report that the address names, in place of all else. It can do nothing
// but show itself.
async function readRun() {
  const named = /^#(drill|load)\/(.+)$/.exec(decodeURIComponent(location.hash)), which = named ? named[0] : "";
  reading = which;
  $("now").hidden = Boolean(named);
  $("report").hidden = !named;
  if (!named) return;
  $("page").removeAttribute("srcdoc");
  $("missing").textContent = "";
  const has = runs.find((r) => r.kind === named[1] && r.folder === named[2]);
  for (const url of (has ? [has.url] : []).concat(displays())) {
    try {
      const answer = await once(url + "/v1/runs/report?" + new URLSearchParams({ kind: named[1], folder: named[2] }), {}, 5000, currentPass());
      const text = answer.ok ? await answer.text() : "";
      if (reading !== which) return;
      if (text) { $("page").srcdoc = text; return; }
    } catch (e) { /* the next one may have it */ }
  }
  if (reading === which) $("missing").textContent = spoken(T().noReport);
}

addEventListener("hashchange", readRun);
