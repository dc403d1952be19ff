// Reading a person's records, and the screen of who looked at them.
// None of it is stored on the phone.
"use strict";

const readAbout = async (path, person, more) => (await ask(path + "?" + new URLSearchParams({ person, ...more }), { person, limit: 8000 })).json();

// maskedHint says that an answer may lack the past, and what to do.
const maskedHint = (answer) => answer.masked && ui.el("p", { class: "hint" }, ui.t("masked"), ui.t("seeAll"));

// timelineIn fills a screen when it is opened. load returns {rows: [[when, what]], whole, next, hint},
// and gets next back for the older rows.
function timelineIn(id, load) {
  const list = $(id).querySelector("ol"), note = $(id).querySelector("p");
  const older = $(id).querySelector("button");
  let turn = 0;
  const page = async (items, complete, from) => {
    const p = current(), mine = ++turn;
    older.hidden = true;
    fill(list, items);
    note.textContent = spoken(T().slowNothing);
    try {
      const { rows, whole, next, hint } = await load(T(), p.person, from);
      if (p !== current() || mine !== turn) return;
      const all = items.concat(rows.map(([when, what]) => {
        const item = element("li", "");
        fill(item, [element("time", when), element("strong", spoken(what))]);
        return item;
      }));
      older.onclick = () => page(all, complete && whole, next);
      if (next && !rows.length) return older.onclick();
      fill(list, all);
      older.hidden = !next;
      note.textContent = spoken(!complete || !whole ? T().partly : all.length ? hint || "" : T().noRecords);
    } catch (e) {
      if (mine !== turn) return;
      note.textContent = from ? signInForm.why(e) : "";
      older.hidden = !from;
      if (!from) throw e; // the screen says why, and retries
    }
  };
  screens[id] = () => page([], true);
}

const dated = (at) => new Date(Date.parse(at) + 8 * 3600e3).toISOString().slice(0, 16).replace("T", " ");

const DEEDS = { identified: "identity opened", guardianCalled: "telephone opened", registered: "entered from a household register",
  slip: "issued a slip", copied: "took a copy", signIn: "signed in", declared: "declared", undeclared: "declaration withdrawn" };

// deedOf words an entry of the audit log. Asking for a slip is a look; issuing it has an entry of its own.
function deedOf(t, e) {
  if (e.code && !e.let) return t.wasRefused;
  const deed = Object.keys(DEEDS).find((key) => (e.why || "").startsWith(DEEDS[key]));
  return t.deeds[deed] || (/^GET|verify|resolve|looks|groups|names|codes|contact|slips|immun/.test(e.did) ? t.lookedAt : t.actedOn);
}

timelineIn("looks", async (t, person, to) => {
  const log = await readAbout("/v1/audit", person, { limit: 500, ...(to && { to }) }), citizen = (e) => (e.roles || []).join() === "citizen";
  const unnamed = (e) => !e.by && (e.roles || []).length > 0;
  const here = claimsOf((signIn.credential(person) || {}).pass).name;
  const others = log.entries.filter((e) => unnamed(e) || e.by && e.by !== here);
  const row = (e) => {
    const own = citizen(e) && (log.persons || [person]).some((document) => e.by.startsWith(document)), issuer = / of (\S+) signed in$/.exec(e.why);
    const role = own ? [t.otherDevice] : (e.roles || []).map((name) => t.roles[name]).filter(Boolean).slice(0, 1);
    const who = role.concat(citizen(e) && e.by.startsWith("p_") ? [] : e.by || [], issuer ? t.letInBy(issuer[1]) : []).join(" ");
    if (/^peer:/.test(e.by)) return [dated(e.at), t.peerAsked(e.by.slice(5))];
    return [dated(e.at), who + t.colon + deedOf(t, e)];
  };
  others.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  return { rows: others.map(row), next: log.next, hint: others.some(unnamed) && t.gatesUnnamed + t.seeAll, whole: !(log.silent || []).length && !(log.missing || []).length };
});
