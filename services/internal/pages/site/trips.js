// The trip card. Nothing of it is stored on the phone.
"use strict";

const CARD_LIFE = 600e3, CARD_RETRY = 30e3;
const cards = {}; // by person: {asked, card, fault}

// askPlaces brings its own pass: a refusal by that subsystem must not sign the phone out of its code.
async function askPlaces(p, path, body) {
  const pass = await signIn.pass({ person: p.person });
  if (!pass) throw signIn.credential(p.person) ? trouble("silent") : trouble("refused", { code: "pass_missing" });
  return (await ask(path + (body ? "" : "?person=" + p.person), { subsystem: "places", pass, limit: 6000, body: body && { person: p.person, ...body } })).json();
}

const placesFault = (e) => T().placesCodes[e.code] ? ui.t("placesCodes." + e.code) : e.kind !== "refused" && ui.t("placesAway");
const cityLabel = (c) => spoken(c.name) + ({ high: "*", medium: "*", unknown: "?" }[c.risk] || "") + (c.disputed ? ui.t("disputedMark") : "");
const sourceLabel = (s) => s.name || ui.t("sourceKinds." + s.kind);

// Without an outbreak the phone shows no card and records nothing. It remembers that, so that it takes no position when it is next opened.
const isStop = (e) => e.code === "no_outbreak";
const isStopped = () => people.some((p) => p.stopped);

function noteStop(stopped) {
  if (stopped === isStopped()) return;
  for (const one of people) Object.assign(one, { stopped, unsent: [] });
  keep();
}

// While only other diseases than COVID-19 have one, it takes no position and sends no scan. Scans wait, since it hears of a declaration late.
const sendsNoVisits = () => people.some((p) => p.noVisits);

function noteNoVisits(noVisits) {
  if (noVisits === sendsNoVisits()) return;
  for (const one of people) one.noVisits = noVisits;
  keep();
}

async function readTrips(p) {
  const mine = cards[p.person] = { ...cards[p.person], asked: time.now() };
  await askPlaces(p, "/v1/trips").then((card) => Object.assign(mine, { card, fault: null }), (fault) => Object.assign(mine, { card: null, fault }));
  if (mine.card) noteNoVisits(Boolean(mine.card.no_visits));
  if (mine.card || isStop(mine.fault)) noteStop(!mine.card);
  else if (mine.fault.code === "pass_missing" && (isStopped() || p.last && isFree(p.last.answer))) {
    await ask("/v1/trips/sources", { subsystem: "places", pass: "" }).then(() => noteStop(false), (e) => isStop(e) && noteStop(true));
  }
  return mine;
}

function cardSummary(card) {
  const hint = (text) => ui.el("p", { class: "hint" }, text);
  return ui.el("div", { class: "trip-card" }, [
    hint(ui.t("cardDays", card.days)), ui.el("span", { id: "cities" }, card.cities.map(cityLabel).join(ui.say("、", ", ")) || ui.t(card.withheld_before ? "noneShown" : "noneReported")),
    card.withheld_before && hint(ui.t("daysWithheld", card.withheld_before)),
    card.cities.some((c) => /high|medium/.test(c.risk)) && hint(ui.t("starMeans")), card.cities.some((c) => c.risk === "unknown") && hint(ui.t("riskUnknown")),
    card.sources.map((s) => s.no_data_since && hint(ui.t("noDataSince", sourceLabel(s), s.no_data_since))),
    card.sources.some((s) => s.missing.length) && hint(ui.t("someDaysMissing")),
  ]);
}

// watchOutbreak reads the card, which says whether visits are recorded, on a phone that has a consent and may have to stop or resume.
function watchOutbreak(p) {
  const { asked = 0, fault } = cards[p.person] || {};
  const mayChange = hasAgreed(p, "position") || isStopped() || sendsNoVisits() || isFree(p.last.answer);
  if (!people.some(sharesVisits) || !mayChange) return;
  if (Math.abs(time.now() - asked) > (fault && !isStopped() ? CARD_RETRY : CARD_LIFE)) readTrips(p);
}

function cityItem(box, p, c) {
  const bySource = new Map(), through = c.trips.map((t) => t.day).sort().pop();
  for (const t of c.trips) {
    const source = t.source + (!t.detail ? "" : " " + (t.kind === "mobile" ? ui.t("simEnding", t.detail) : t.detail));
    bySource.set(source, (bySource.get(source) || []).concat(t.day.slice(5) + (t.disputed && !c.disputed ? ui.t("disputedMark") : "")));
  }
  const run = () => askPlaces(p, "/v1/trips/disputes?ack=replicated&wait=2s", { city: c.code, through }).then(() => screens.trips(box, p));
  return ui.el("div", { class: "next", "data-city": c.code }, ui.el("strong", {}, cityLabel(c)),
    Array.from(bySource, ([source, days]) => ui.el("p", { class: "hint" }, source, ui.t("colon"), days.join(", "))),
    !c.disputed && ui.action({ label: ui.t("notMe"), confirm: ui.t("notMeSure"), why: placesFault, run }));
}

screens.trips = async (box, p) => {
  const { card, fault } = await readTrips(p);
  if (fault && fault.kind !== "refused") throw fault; // the screen retries
  ui.put(box, fault ? ui.notice("info", "", ui.why(fault, placesFault)) : [
    cardSummary(card),
    card.cities.map((c) => cityItem(box, p, c)),
    card.sources.map((s) => s.missing.length > 0 && ui.el("p", { class: "hint" }, ui.t("daysMissing", sourceLabel(s), s.missing.map((d) => d.slice(5)).join(", ")))),
  ], ui.el("p", { class: "hint" }, ui.t("cardHint")));
};
