// Requests to the places subsystem. The trip card also tells the phone whether visits are being recorded.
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

// watchOutbreak reads the card, which says whether visits are recorded, on a phone that has a consent and may have to stop or resume.
function watchOutbreak(p) {
  const { asked = 0, fault } = cards[p.person] || {};
  const mayChange = hasAgreed(p, "position") || isStopped() || sendsNoVisits() || isFree(p.last.answer);
  if (!people.some(sharesVisits) || !mayChange) return;
  if (Math.abs(time.now() - asked) > (fault && !isStopped() ? CARD_RETRY : CARD_LIFE)) readTrips(p);
}
