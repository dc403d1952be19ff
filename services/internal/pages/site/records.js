// What the phone shows on request: a person's tests and doses, and who looked at them.
// None of it is stored on the phone.
"use strict";

const readAbout = async (path, person) => (await ask(path + "?" + new URLSearchParams({ person }), { person, limit: 8000 })).json();

// timelineIn fills a part when it is opened. load returns {rows: [[when, what, tone]], whole}.
function timelineIn(id, load) {
  const list = $(id).querySelector("ol"), note = $(id).querySelector("p");
  $(id).ontoggle = async () => {
    const p = current();
    fill(list, []);
    if (!$(id).open) return;
    note.textContent = spoken(T().slowNothing);
    try {
      const { rows, whole } = await load(T(), p.person);
      if (p !== current()) return;
      fill(list, rows.map(([when, what, tone]) => {
        const item = element("li", "", { "data-tone": tone || "" });
        fill(item, [element("time", when), element("strong", spoken(what))]);
        return item;
      }));
      note.textContent = spoken(!whole ? T().partly : rows.length ? "" : T().noRecords);
    } catch (e) { note.textContent = signInForm.why(e); }
  };
  if ($(id).open) $(id).ontoggle();
}

const dated = (at) => new Date(Date.parse(at) + 8 * 3600e3).toISOString().slice(0, 16).replace("T", " ");

timelineIn("records", async (t, person) => {
  const record = await readAbout("/v1/record", person), tones = { negative: "good", positive: "bad" };
  const row = (e) => e.dose ? [e.dose.day, t.doseNumber(e.dose.dose), "info"] :
    [dated(e.at), t.swab(e.test.tube_pool === "1") + (t.results[e.test.outcome] || t.pending), tones[e.test.outcome]];
  return { rows: record.entries.filter((e) => e.test || e.dose).map(row), whole: record.whole };
});

timelineIn("looks", async (t, person) => {
  const log = await readAbout("/v1/audit", person), others = log.entries.filter((e) => e.by && !(log.persons || [person]).some((own) => e.by.startsWith(own)));
  const row = (e) => {
    const who = (e.roles || []).map((role) => t.roles[role]).filter(Boolean).slice(0, 1).concat(e.by.startsWith("p_") ? [] : e.by).join(" ");
    return [dated(e.at), who + t.colon + (e.code && !e.let ? t.wasRefused : /^GET|verify|resolve|looks|groups|names|codes|contact/.test(e.did) ? t.lookedAt : t.actedOn)];
  };
  others.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  return { rows: others.map(row), whole: !(log.silent || []).length && !(log.missing || []).length };
});
