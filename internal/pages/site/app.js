// The phone's state: up to five people, the last answer of each, and when to ask again. src/phone draws it.
"use strict";

const MOST = 5, TOKEN_LIFE = 60000;
let people = store.read("people", []); // see Person in src/phone/model.ts
let at = Math.min(Number(store.get("at") || 0), Math.max(people.length - 1, 0));
let adding = Boolean(history.state && history.state.adding), failures = 0, timer = 0, fault = null, blinds = 0; // blinds: answers in a row that had no data
let notBefore = 0;         // until when an overloaded province does not want to be asked
let drawnFor = "";         // whom the forms are filled in for
let notice = null;         // why somebody is no longer on this phone, or could not sign in
let linkedPoster = signIn.link.get("poster"); // that has opened the page
let asks = 0;
let paceAsked = (s) => s;  // the screen of areas shortens it near one
const answeredAsk = {};    // by person: an answer to an earlier question is out of date
const namesAsked = {};     // by person
const typedDocuments = {}; // by person, for the application; never stored

const current = () => people[at];

function keep() {
  store.write("people", people.slice(0, MOST)); // one more, whom a link names, stays only while the page is open
  store.set("at", String(at));
}

// take brings what the page of an earlier build kept, and the people that a link names.
function take() {
  const old = store.get("person");
  if (old && !people.length) people = [{ person: old, tail: "", name: "" }];
  store.set("person", null);
  store.set("last", null);
  const linked = new URLSearchParams(location.search).getAll("person");
  const tails = (signIn.link.get("tails") || "").split(",");
  linked.forEach((person, i) => { include(/^\w{4}$/.test(tails[i] || "") ? { person, tail: tails[i] } : { person }); });
  if (linked.length) include({ person: linked[0] }); // the first is shown
}

// include makes somebody the person who is shown.
function include(who) {
  at = people.findIndex((p) => p.person === who.person);
  if (at < 0) at = people.push({ tail: "", name: "", appealed: true }) - 1; // perhaps on another device: readAppeals asks once
  Object.assign(people[at], who);
}

const includeOpened = ({ person, holder }) => include(holder ? { person, holder } : { person });

// arrive signs in with what the provider or a link has brought. A slip in a link is not spent
// on a phone that is full or has another owner, unless somebody there presses the button.
async function arrive() {
  const slip = signIn.link.get("slip"), person = signIn.link.get("person"), s = session.read();
  try {
    for (const opened of (await session.fromProvider()).reverse()) includeOpened(opened);
    const hasRoom = people.length < MOST || people.some((p) => p.person === person);
    if (slip && person && hasRoom && (!s.owner || s.ended || s.owner === person)) includeOpened(await session.open({ person, slip }));
    else if (slip) { $("slip").value = slip; adding = true; }
  } catch (e) { notice = e; }
  notice = notice || signInForm.fault;
  keep();
  show();
}

function show() {
  $("askTitle").dataset.text = people.length ? "addTitle" : "askTitle";
  words(document);
  $("lang").value = lang;
  const p = current(), form = !p || adding;
  $("ask").hidden = !form;
  $("back").hidden = !p;
  $("slipline").hidden = (!signIn.enforced() || passClaims().persons.includes("*")) && !$("slip").value;
  $("provider").hidden = !signIn.access.provider;
  $("fault").textContent = faultText(form ? undefined : p);
  const shown = !form && p.last ? p : undefined;
  if (shown && drawnFor !== p.person) resetForms(p);
  renderPhone(shown, !form && !shown ? p : undefined);
  if (shown && window.tendPlaces) { // the chunk "rest" has arrived
    showAppeal(p);
    showDeclaration(p);
    tendPlaces();
  }
  if (lang === "hant" && !chunks.traditional) loadChunk("traditional").then(show, () => { /* some characters stay simplified */ });
}

// faultText is what stands above the page. Where a saved code is shown, its own warning tells of the network.
// p is undefined on the form, which does not try again by itself.
function faultText(p) {
  if (fault && fault.kind === "refused") return spoken(refusal(fault));
  if (fault && p && !p.last) return spoken(T()[fault.kind + "Retrying"] || T()[fault.kind + "Nothing"]);
  if (!notice) return p && at >= MOST ? spoken(T().tooMany) : "";
  if (notice.text) return spoken(notice.text(T()));
  return notice.signedOut ? spoken(T().phoneSignedOut) : signInForm.why(notice);
}

function refusal(e) { return e.signedOut ? T().phoneSignedOut : T().errors[e.code] || T().errors.other(e.code); }

// refusalNotice says whose sign-in a refusal is about. It is the phone's only if the owner's has ended.
function refusalNotice(p, e) {
  const { owner, ended } = session.read(), name = label(p);
  if (session.has(p.person) ? ended || p.person === owner : e.signedOut && signIn.account()) return e;
  return { text: (t) => p.last ? t.memberGone(name) : t.linkRefused };
}

// label tells the members of a family apart, whose masked names may be equal.
function label(p) {
  const unique = p.name && !people.some((other) => other !== p && other.name === p.name);
  return unique || !p.tail ? p.name : (p.name || "…") + p.tail;
}

function choose(i) {
  at = (i + people.length) % people.length;
  fault = notice = null;
  keep();
  show();
  refresh();
}

// resetForms leaves nothing of one member of the family under the name of the next.
function resetForms(p) {
  drawnFor = p.person;
  for (const form of [$("helpForm"), $("declareForm"), $("appealform")]) {
    form.reset();
    fill(form.querySelector(".answer"), []);
  }
  fill($("helpList"), []);
}

// refresh asks anew, shortly before the token ends and each phone at a moment of
// its own. Whoever is refused waits longer each time: errors must not make a crowd ask more.
function refresh() {
  clearTimeout(timer);
  return refreshPerson(current());
}

// refreshPerson fetches the code of any member of the family. It plans the next request only for the member who is shown.
async function refreshPerson(p) {
  if (!p || document.hidden) return;
  const mine = ++asks, outdated = () => mine < answeredAsk[p.person];
  const late = setTimeout(() => { if (p === current() && !fault && !outdated()) { fault = { kind: "slow" }; show(); if (p.offline) loadRest(); } }, 1000); // the saved code does not wait for the network
  let wait = 0;
  try {
    const answer = await fetchCode(p);
    if (outdated()) return;
    answeredAsk[p.person] = mine;
    p.since = p.since || (p.last ? p.last.at : time.now());
    if (p.last && Date.parse(answer.erased_until) > p.since) return forgetPerson(p.person);
    if (p.last && isOutdated(answer, p.last)) throw { kind: "silent" };
    saveAnswer(p, answer);
    if (p === current()) fault = null;
    failures = 0;
    blinds = answer.data.source === "none" ? blinds + 1 : 0;
    followVersions(answer.versions);
    followUp(p);
  } catch (e) {
    if (outdated()) return;
    if (!e.kind) e.kind = "silent"; // an answer that broke off
    if (p === current()) fault = e;
    if (/^(pass|scope)_/.test(e.code) && people.includes(p)) { // a phone that was shut out, or has lost a consent, keeps no code
      notice = refusalNotice(p, e);
      if (fault === e) fault = null;
      return drop(p);
    }
    if (e.kind !== "busy") followVersions();
    failures++;
    wait = (e.wait || 0) * (1 + Math.random()) + backoff(failures);
  } finally { clearTimeout(late); }
  if (!people.includes(p)) return;
  if (fault && fault.kind === "refused" && !p.last) return drop(p);
  keep();
  if (p !== current()) return;
  show();
  loadRest();
  wait = Math.max(wait || pace(p.last.answer), holdBackFor(p) * (1 + Math.random() / 2));
  notBefore = (fault ? fault.kind === "busy" : stretched(p.last.answer)) ? time.now() + wait : 0;
  clearTimeout(timer);
  timer = setTimeout(refresh, wait);
}

// loadRest brings what the colour does not wait for.
function loadRest() {
  if (!chunks.rest) loadChunk("rest").then(show, untilNextRefresh);
}

const untilNextRefresh = () => { /* which tries again */ };

// followUp fetches what an answer shows to be missing or changed. For most people that is nothing.
function followUp(p) {
  for (const member of people.filter((other) => other === p || !namesAsked[other.person])) { // the others' buttons need their names
    if (member.applied === false || busyFor()) continue;
    namesAsked[member.person] = true;
    learnName(member).catch(untilNextRefresh);
  }
  if (window.readAppeals) for (const read of [readAppeals, readHelp]) read(p).catch(untilNextRefresh);
}

// stretched is true when the province asks for longer than a token lives, and the phone does not go grey by that.
const stretched = (a) => 1000 * a.refresh_after_s > TOKEN_LIFE && (a.known === false || Boolean(offlineOf(current(), a)));

// pace is when to ask again: about when the answer says, each phone at a moment of its own. That is
// before the token ends, unless it is stretched.
function pace(a) {
  const asked = 1000 * paceAsked(a.refresh_after_s || 30), spread = Math.random();
  if (stretched(a)) return asked * (1 + spread / 2);
  if (a.known !== false && !a.qr) return 5000 * (0.5 + spread); // nothing could be signed
  if (blinds) return backoff(blinds); // the data may be back in a moment
  const left = Date.parse(a.token_expires_at) - time.now() || TOKEN_LIFE;
  return Math.max(5000, Math.min(asked * (1 + spread / 2), left * (0.7 + spread / 5)));
}

const backoff = (tries) => Math.min(60000, 2000 * Math.pow(2, Math.min(tries, 5))) * (0.5 + Math.random());

// resume asks at once, unless the province has asked this phone to wait.
function resume() {
  clearTimeout(timer);
  const wait = Math.max(notBefore - time.now(), holdBackFor(current()) * (1 + Math.random() / 2));
  if (wait <= 0) return refresh();
  timer = setTimeout(refresh, wait);
  loadRest(); // it stamps the saved code
}

// learnName asks for a person's masked name.
async function learnName(p) {
  if (p.name) return;
  const citizen = await ask("/v1/citizens/" + p.person, { person: p.person }).then((r) => r.json(), (e) => e.code === "not_found" ? null : Promise.reject(e));
  Object.assign(p, { name: citizen ? citizen.name : "", applied: Boolean(citizen) });
  if (citizen && citizen.division) p.county = citizen.division.slice(0, 6);
  keep();
  show();
}

function drop(p) {
  people.splice(people.indexOf(p), 1);
  at = Math.max(0, Math.min(at, people.length - 1));
  keep();
  show();
  refresh();
  if (!people.length) learnAccess();
}

// learnAccess finds out whether the form has to ask for a slip.
const learnAccess = () => signIn.learn().then(show, () => { /* what was last heard serves */ });

// identify is whom a document names. A session is opened where nothing else lets the phone ask.
async function identify(document, slip) {
  await signIn.known();
  if (slip || (signIn.enforced() && (session.read().owner || !signIn.account()))) return session.open({ document, slip });
  return (await ask("/v1/persons/resolve", { body: { document } })).json();
}

$("ask").onsubmit = async (event) => {
  event.preventDefault();
  const number = $("number").value, document = { kind: kindOf($("kind").value, number), number };
  if (document.kind === "passport") document.country = $("country").value.trim().toUpperCase();
  if (document.kind === "passport" && !/^[A-Z]{3}$/.test(document.country)) { showFormFault(trouble("refused", { code: "country_missing" })); $("country").focus(); return; }
  const tail = number.trim().slice(-4).toUpperCase();
  if (people.length >= MOST && !people.some((p) => p.tail === tail)) return showFormFault({ text: (t) => t.tooMany }); // before a slip is spent
  try {
    const found = await identify(document, $("slip").value.trim());
    include({ person: found.person, holder: found.holder, tail, paper: { kind: document.kind, country: document.country } });
    typedDocuments[found.person] = document;
    if (adding) history.replaceState(null, "");
    adding = false;
    clearForm();
    keep();
    await refresh();
    if ($("word")) $("word").focus();
  } catch (e) {
    showFormFault(e);
  }
};

function showFormFault(e) {
  fault = null;
  notice = e;
  show();
}

// clearForm leaves nothing of one person to the next, not even the kind of document.
function clearForm() {
  $("ask").reset();
  $("kind").onchange();
  fault = notice = null;
}

$("kind").onchange = () => { $("countryline").hidden = $("kind").value !== "passport"; };
$("provider").onclick = () => signIn.provider().catch(showFormFault);
$("back").onclick = () => history.state && history.state.adding ? history.back() : followHistory();

// followHistory shows what the history's entry stands for. The form has its own entry, so that the phone's Back button closes it.
function followHistory() {
  const wasAdding = adding;
  adding = Boolean(history.state && history.state.adding);
  if (wasAdding) clearForm();
  show();
  if (wasAdding) resume();
}
addEventListener("popstate", followHistory);

function addFamilyMember() {
  history.pushState({ adding: true }, "");
  adding = true;
  clearForm();
  show();
  $("number").focus();
  learnAccess();
}

async function forgetPerson(person) {
  const gone = session.has(person) ? await session.close(person) : [person];
  history.replaceState(null, "", "/");
  for (const p of people.filter((p) => gone.includes(p.person))) drop(p);
}

$("lang").onchange = () => { lang = $("lang").value; store.set("lang", lang); show(); refresh(); };
$("large").onclick = () => { store.set("large", store.get("large") ? null : "yes"); size(); };

function size() {
  document.documentElement.classList.toggle("large", Boolean(store.get("large")));
  $("large").setAttribute("aria-pressed", String(Boolean(store.get("large"))));
}

// A swipe to the side shows the next of the family.
let touch = null;
$("code").addEventListener("touchstart", (e) => { touch = e.touches.length === 1 && e.target.closest("#card") ? [e.touches[0].clientX, e.touches[0].clientY] : null; }, { passive: true });
$("code").addEventListener("touchend", (e) => {
  if (!touch || people.length < 2) return;
  const x = e.changedTouches[0].clientX - touch[0], y = e.changedTouches[0].clientY - touch[1];
  if (Math.abs(x) > 60 && Math.abs(x) > 2 * Math.abs(y)) choose(at + (x < 0 ? 1 : -1));
});

// A QR code vanishes in the second in which it expires.
setInterval(() => {
  const p = current();
  if (!p || !p.last || adding || isAhead(p.last.answer.token_expires_at)) return;
  const wasFresh = document.body.dataset.fresh === "true";
  renderPhone(p);
  if (wasFresh) resume();
}, 1000);
addEventListener("storage", (event) => { // what another tab has learnt is not written over
  if (event.key !== "people") return;
  const shown = current(), unsaved = people.slice(MOST); // whom a link has named on a full phone
  people = store.read("people", []).map((kept) => Object.assign(people.find((p) => p.person === kept.person) || {}, kept));
  people = people.concat(unsaved.filter((p) => !people.includes(p)));
  at = Math.max(0, people.indexOf(shown));
  show();
  if (current() !== shown) resume();
});
addEventListener("online", resume);
addEventListener("offline", () => { fault = { kind: "offline" }; show(); });
document.addEventListener("visibilitychange", () => { if (!document.hidden) resume(); });

// Named here and not in the HTML, so that the service worker does not fetch it at a first visit.
document.head.appendChild(element("link", "", { rel: "apple-touch-icon", href: "/page/icon.png" }));

take();
size();
if (navigator.onLine === false) fault = { kind: "offline" };
const mustSignIn = signIn.link.has("slip") || Boolean(signIn.account());
if (!mustSignIn) resume(); // the request travels while the first screen is drawn
show();
if (linkedPoster) openScreen("scan");
arrive().then(() => mustSignIn && resume());
if (!people.length || !signIn.access.mode) learnAccess();
if (!people.length || !doors.list.length) doors.learn().then(show);
