// Posters, the diary and consents. What a scan shows never depends on a consent.
// Each person on the phone has diary, agreed (on this phone), revision (at the last agreement), withdrawn (not yet confirmed) and unsent.
"use strict";

const DIARY_LIFE = 14 * 86400e3, UNSENT_LIFE = 86400e3, POSITION_PACE = 300e3, POSITION_HOLD = 120e3, PRIVATE_STAY = 4 * 3600e3;
let justOpened = true, sendingVisits = false;
let holdsPosition = false; // the page may have been opened to scan the poster of a private place

const hasAgreed = (p, purpose) => (p.agreed || []).includes(purpose);
const sharesVisits = (p) => (p.agreed || []).length > 0;
const except = (list, item) => (list || []).filter((other) => other !== item);
const younger = (list, life) => (list || []).filter((v) => time.now() - Date.parse(v.at) < life);

function queueVisit(p, visit) {
  if (!isStopped() && hasAgreed(p, visit.poster ? "venues" : "position")) p.unsent = (p.unsent || []).concat(visit);
}

async function sendWithdrawals(p) {
  for (const purpose of p.withdrawn || []) {
    const { level } = await askPlaces(p, "/v1/visits/consent?ack=replicated&wait=2s", { purpose, agreed: false });
    if (level === "replicated") p.withdrawn = except(p.withdrawn, purpose);
  }
}

// readConsents ends an agreement of this phone where a carrier knows of a later withdrawal, and not where it has yet to hear of it.
async function readConsents(p) {
  const { agreed, revision } = await askPlaces(p, "/v1/visits/consent");
  const unchanged = revision <= p.revision;
  if (!unchanged) p.agreed = agreed.filter((purpose) => hasAgreed(p, purpose));
  return { agreed, unchanged };
}

const isVisitDue = (v) => !sendsNoVisits() && Boolean(v.poster || !holdsPosition && !linkedPoster);

async function sendUnsent(p) {
  await sendWithdrawals(p);
  const tried = new Set(), next = () => younger(p.unsent, UNSENT_LIFE).find((v) => !tried.has(v) && isVisitDue(v));
  for (let visit; (visit = next());) {
    tried.add(visit);
    const waits = await askPlaces(p, "/v1/visits", visit).then(() => false, (e) => {
      if (e.kind !== "refused" || e.signedOut) throw e;
      if (isStop(e)) noteStop(true);
      if (e.code === "visit_needs_covid") noteNoVisits(true);
      return e.code === "not_agreed" && readConsents(p).then((got) => got.unchanged);
    });
    if (!waits) p.unsent = except(p.unsent, visit);
  }
}

async function sendVisits() {
  const waiting = people.filter((p) => (p.unsent || []).length || (p.withdrawn || []).length);
  if (sendingVisits || !waiting.length) return;
  sendingVisits = true;
  keep();
  for (const p of waiting) await sendUnsent(p).catch(() => { /* it waits for the next refresh */ });
  sendingVisits = false;
  keep();
}

const isQuiet = () => isStopped() || sendsNoVisits() || linkedPoster || people.some((one) => time.now() < one.quietUntil);

function releasePosition() {
  holdsPosition = false;
  sendVisits();
}

// keepQuiet drops the positions that were just taken at a private place, and has no more taken there.
function keepQuiet() {
  for (const one of people) {
    one.quietUntil = time.now() + PRIVATE_STAY;
    one.unsent = (one.unsent || []).filter((v) => v.poster || time.now() - Date.parse(v.at) > POSITION_PACE);
  }
  keep();
}

// sendPosition sends none that would give a private place away: when a poster opens the page, or for hours after such a scan.
function sendPosition(p) {
  if (isQuiet()) return;
  if (!hasAgreed(p, "position") || !navigator.geolocation || Math.abs(time.now() - p.located) < POSITION_PACE) return;
  navigator.geolocation.getCurrentPosition(({ coords }) => {
    if (isQuiet()) return;
    holdsPosition = !document.hidden;
    setTimeout(releasePosition, POSITION_HOLD);
    p.located = time.now();
    queueVisit(p, { at: new Date(p.located).toISOString(), position: { lat: coords.latitude, lon: coords.longitude, datum: "wgs84", accuracy: coords.accuracy } });
    sendVisits();
  }, () => { /* the screen stays the same */ }, { timeout: 15000, enableHighAccuracy: true });
}

// tendVisits runs whenever a code is drawn. A position is taken when the page is opened or returned to, and at no refresh.
function tendVisits(p) {
  for (const one of people) Object.assign(one, { diary: younger(one.diary, DIARY_LIFE), unsent: younger(one.unsent, UNSENT_LIFE) });
  for (const one of people) delete one.found; // release 0.4 saved the notices of searches there
  if (justOpened && !document.hidden) {
    justOpened = false;
    sendPosition(p);
  }
  if (!document.hidden) sendVisits(); // a hidden tab does not know that the one in view holds a position
}

function tendPlaces() {
  if (runsPlaces()) for (const tend of [watchOutbreak, tendVisits]) tend(current());
}

document.addEventListener("visibilitychange", () => {
  justOpened = true;
  if (document.hidden && !signIn.brought()) releasePosition();
});

// readPoster asks nobody about a private place, and sends no pass about any other.
async function readPoster(text) {
  const poster = text.split("#poster=").pop();
  let venue = {};
  try {
    venue = JSON.parse(new TextDecoder().decode(Uint8Array.from(atob(poster.split(".")[0].replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0)))) || {};
  } catch (e) { /* it is none */ }
  if (venue.minutes === 0) keepQuiet(); // also where the poster has ended
  if (typeof venue.name !== "string" || !(venue.until >= civilDay(time.now()))) throw trouble("refused", { code: "poster_invalid" });
  if (!venue.minutes) return { name: venue.name };
  return ask("/v1/posters/check", { subsystem: "places", pass: "", body: { poster }, within: 3000 }).then((r) => r.json())
    .then((checked) => ({ name: checked.name, poster: checked.minutes && poster }), (e) => e.kind === "refused" ? Promise.reject(e) : { name: venue.name, poster, unchecked: true });
}

function recordVisit(visitors, venue) {
  const at = new Date(time.now()).toISOString();
  if (!venue.poster) keepQuiet();
  for (const one of visitors) {
    one.diary = [{ at, name: venue.name }].concat(one.diary || []);
    if (venue.poster) queueVisit(one, { at, poster: venue.poster });
  }
  linkedPoster = null;
  keep();
  sendVisits();
}

async function setConsent(p, purpose, agreed) {
  if (agreed) {
    await sendWithdrawals(p);
    p.withdrawn = except(p.withdrawn, purpose);
    const { revision } = await askPlaces(p, "/v1/visits/consent");
    await askPlaces(p, "/v1/visits/consent?ack=replicated&wait=2s", { purpose, agreed, revision });
    Object.assign(p, { revision, agreed: except(p.agreed, purpose).concat(purpose) });
    if (purpose === "position" && navigator.geolocation) navigator.geolocation.getCurrentPosition(() => { /* the browser asks now, and not at a gate */ });
  } else {
    p.unsent = (p.unsent || []).filter((v) => Boolean(v.poster) !== (purpose === "venues"));
    Object.assign(p, { agreed: except(p.agreed, purpose), withdrawn: except(p.withdrawn, purpose).concat(purpose) });
    keep();
    await sendWithdrawals(p).catch(() => { /* the switch says that it waits */ });
  }
  keep();
}

async function drawSwitches(box, p) {
  const waits = (purpose) => (p.withdrawn || []).includes(purpose);
  let held = []; // an agreement that was made elsewhere has this phone send nothing
  const fault = await readConsents(p).then(({ agreed }) => { held = agreed; }, (e) => e);
  ui.put(box, ui.el("p", { class: "hint" }, ui.t(isStopped() ? "placesCodes.no_outbreak" : "visitsHint")), fault && ui.notice("warn", "", ui.why(fault, placesFault)), ["venues", "position"].map((purpose) => {
    const on = hasAgreed(p, purpose), elsewhere = !on && !waits(purpose) && held.includes(purpose), unheard = on && !fault && !held.includes(purpose);
    const button = (verb) => ui.action({ id: verb + "-" + purpose, label: ui.t(verb === "agree" ? "agreeVisits" : "withdrawVisits"), why: placesFault, run: () => setConsent(p, purpose, verb === "agree").then(() => drawSwitches(box, p)) });
    return ui.el("div", { class: "next" }, ui.el("p", {}, ui.t("purposes." + purpose), ui.t("colon"), ui.el("strong", {}, ui.t(unheard ? "agreementWaits" : on ? "switchOn" : waits(purpose) ? "withdrawalWaits" : elsewhere ? "agreedElsewhere" : "switchOff"))),
      (!on || unheard) && !isStopped() && button("agree"), (on || elsewhere) && button("withdraw"));
  }));
}

function drawDiary(box, p) {
  const run = () => { p.diary = []; keep(); drawDiary(box, p); };
  ui.put(box, ui.el("p", { class: "hint" }, ui.t("diaryHint")), (p.diary || []).length > 0 && [ui.timeline(p.diary.map((v) => ({ at: v.at, title: v.name }))), ui.action({ label: ui.t("emptyDiary"), confirm: ui.t("sure"), run })]);
}

const drawSearchCounts = (box) => ask("/v1/reports/searches", { subsystem: "places", pass: "" }).then((r) => r.json()).then(
  ({ offices }) => ui.put(box, offices.map((o) => ui.el("p", {}, ui.t("searchCount", placeOf(o.office), o.searches, o.found, o.refused))), !offices.length && ui.t("noSearchCounts")),
  (e) => ui.put(box, ui.why(e, placesFault)));

// The screen is offered without an outbreak too: a consent that was given anywhere can be withdrawn.
screens.visits = (box, p) => {
  const [diary, switches, counts] = ["diary", "visitConsents", "searchCounts"].map((id) => ui.el("div", { id }));
  ui.put(box, [switches, diary, counts].map((part) => [ui.el("h2", {}, ui.t(part.id)), part]));
  drawDiary(diary, p);
  drawSearchCounts(counts);
  return readTrips(p).then(() => drawSwitches(switches, p));
};
