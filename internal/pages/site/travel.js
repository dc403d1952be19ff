// The screen of a traveller: declaring an arrival and ending it, and what other provinces have stated.
"use strict";

const travelLine = (...parts) => parts.filter(Boolean).join(" · ");
const travelWord = (table, code) => T()[table][code] ? ui.t(table + "." + code) : code;
const travelRefusal = (e) => T().arrivalCodes[e.code] && travelWord("arrivalCodes", e.code);
const travelList = (id, items) => items.length > 0 && [ui.el("h2", {}, ui.t(id)), ui.el("ul", { id, class: "rows" }, items.map((item) => ui.el("li", {}, item)))];

function travelLists(got, end) {
  const aside = (x) => x.set_aside && ui.t("setAsideHere");
  return [
    travelList("myArrivals", got.arrivals.map((a) => [
      ui.el("strong", {}, travelLine(a.day, a.to && ui.t("goesTo") + " " + placeOf(a.to))),
      a.provinces.map((o) => ui.el("div", {}, travelLine(provinceName(o.province), (a.state !== "ended" || o.state === "heard") && travelWord("askStates", o.state), o.as_of && ui.when(o.as_of)))),
      a.asks && ui.notice(a.risk === "none" ? "info" : "warn", "", nameIn(a.asks)),
      ui.el("div", { class: "hint" }, a.state === "following" ? ui.t("followedUntil", ui.when(a.until)) : ui.t(a.state === "checking" ? "stillChecked" : "followedNoMore")),
      a.state === "following" && ui.action({ label: ui.t("endArrival"), confirm: ui.t("endArrivalSure"), why: travelRefusal, run: () => end(a) }),
    ])),
    travelList("theirMeasures", got.measures.map((m) => [
      travelLine(provinceName(m.province), travelWord("theirCauses", m.cause), ui.when(m.from) + " – " + ui.when(m.until), aside(m) || (!m.level && ui.t("coloursNobody"))),
      ui.el("div", {}, callLink(nameIn(m.office_name), m.telephone)),
    ])),
    travelList("theirTests", got.tests.map((t) => travelLine(provinceName(t.province), ui.when(t.sampled_at), spoken(T().results[t.outcome] || T().pending), aside(t)))),
    travelList("theirDoses", got.doses.map((d) => travelLine(provinceName(d.province), d.day, ui.t("doseNumber", d.dose)))),
    travelList("toldTo", got.followed_by.map((f) => travelLine(f.unasked ? ui.t("theHub") : provinceName(f.province), ui.when(f.at), f.ended ? ui.t("followedNoMore") : ui.t("followedUntil", ui.when(f.until))))),
  ];
}

// partField offers the cities of the province, or the townships of the county, that another field names.
function partField(whole, label) {
  const part = Object.assign(ui.field({ id: whole.input.id + "Part", label: ui.t(label), options: [] }), { hidden: true });
  whole.chosen = () => part.input.value || whole.input.value;
  whole.input.onchange = async () => {
    const code = whole.input.value, draw = (all) => { part.hidden = !ui.put(part.input, ui.el("option"), all.map((d) => ui.el("option", { value: d.code }, spoken(d.name)))).options[2]; };
    draw([]);
    const got = code && runsPlaces() && await ask("/v1/divisions?in=" + code, { subsystem: "places", pass: "" }).then((r) => r.json()).catch(() => null);
    if (got && code === whole.input.value) draw(got.divisions);
  };
  return [whole, part];
}

// arrivalForm asks for the document's number only where neither the phone nor the province has it.
function arrivalForm(p, peers, send) {
  const origins = runsPlaces() ? Object.keys(PROVINCES) : askable(peers), counties = Object.keys(PLACES).filter((code) => code.length === 6);
  const to = ui.field({ id: "arrivalTo", label: ui.t("goesTo"), hint: ui.t("townshipHint"), required: !peers.length, options: [["", ui.t("pleaseChoose")]].concat(counties.map((code) => [code, placeOf(code.slice(0, 4)) + " " + placeOf(code)])) });
  const phone = ui.field({ id: "arrivalPhone", label: ui.t("mobile"), type: "tel", maxlength: 20 });
  const from = [0, 1, 2].map((i) => ui.field({ id: "arrivalFrom" + i, label: ui.t(i ? "alsoFrom" : "cameFrom"), required: !i, options: provinceChoices(origins) }));
  const today = civilDay(time.now()), day = ui.field({ id: "arrivalDay", label: ui.t("arrivalDay"), type: "date", value: today, required: true });
  const means = ui.field({ id: "arrivalMeans", label: ui.t("cameBy"), options: [["", ui.t("pleaseChoose")]].concat(Object.keys(T().means).map((m) => [m, travelWord("means", m)])) });
  const number = ui.field({ id: "arrivalNumber", label: ui.t("number"), maxlength: 32, spellcheck: false });
  const offer = () => from.forEach((f, i) => { f.hidden = i > 0 && !f.input.value && (!from[i - 1].input.value || origins.length <= i); });
  const form = ui.el("form", { id: "arrivalForm", onchange: offer }, from.map((f) => partField(f, "cameFromCity")), runsPlaces() && [partField(to, "goesToTownship"), phone],
    day, means, number, peers.length > 0 && ui.el("p", { class: "hint" }, ui.t("arrivalHint")),
    ui.action({ id: "arrivalSend", label: ui.t("declareArrival"), type: "submit", kind: "main" }));
  number.hidden = true;
  offer();
  return ui.act(form, async () => {
    const typed = number.input.value.trim(), document = typed ? Object.assign({ kind: kindOf("resident", typed), number: typed }, p.paper) : typedDocuments[p.person];
    const body = { from: Array.from(new Set(from.map((f) => f.chosen()).filter(Boolean))), day: day.input.value, means: means.input.value || undefined };
    if (to.input.value) Object.assign(body, { to: to.chosen(), phone: phone.input.value });
    try {
      if (typed && (await (await ask("/v1/persons/resolve", { person: p.person, body: { document } })).json()).person !== p.person) throw trouble("refused", { code: "other_document" });
      await send("/v1/arrivals", Object.assign(body, document ? { document } : { person: p.person }));
    } catch (e) {
      if (e.code === "document_needed") number.hidden = false;
      throw typed && e.code === "scope_forbidden" ? trouble("refused", { code: "other_document" }) : e;
    }
    for (const f of from) Object.assign(f.input, { value: "" }).onchange();
    offer();
    return ui.t("arrivalDeclared");
  }, { why: travelRefusal });
}

const ASKING_READS = 6; // while a province is being asked, after 1, 2, 4 … seconds

screens.travel = async (box, p) => {
  if (!doors.list.length) await doors.learn();
  const { peers } = await (await ask("/v1/peers", { person: p.person })).json(), lists = ui.el("div");
  const form = ui.el("div", {}, (peers.length > 0 || runsPlaces()) && arrivalForm(p, peers, (...sent) => send(...sent)), ui.el("p", { class: "hint" }, ui.t(peers.length ? "otherProvinces" : "noPeers")));
  let reads = 0;
  const read = async (tries) => {
    const mine = ++reads, wanted = () => mine === reads && box.parentNode;
    try {
      const got = await readAbout("/v1/arrivals", p.person);
      if (!wanted()) return;
      ui.put(lists, maskedHint(got), travelLists(got, (a) => send("/v1/arrivals/end", { person: p.person, arrival: a.id })));
      if (got.stopped) return ui.put(form, ui.notice("info", "", ui.t("arrivalCodes.no_outbreak")));
      const asking = got.arrivals.some((a) => (a.state === "checking" && tries === 1) || a.provinces.some((o) => o.state === "asking"));
      if (asking && tries < ASKING_READS) setTimeout(() => wanted() && read(tries + 1), 1000 << tries);
      else if (tries) resume(); // the code may have changed
    } catch (e) { if (wanted()) ui.put(lists, ui.notice("bad", "", ui.why(e))); }
  };
  const send = async (path, body) => {
    await ask(path + "?ack=replicated&wait=3s", { person: p.person, body, key: newKey(), limit: 8000 });
    await read(1);
  };
  ui.put(box, lists, form);
  return read(0);
};
