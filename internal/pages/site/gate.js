// The gate's page answers one question for each person: pass, stop, or ask. It
// shows no more of a person than that needs. It verifies signatures with the keys it has. A saved
// code passes only if a server has just vouched for its stamp and its holder.
"use strict";

const KEYS_LAST = 7 * 24 * 3600e3; // older keys decide nothing offline: one may have been withdrawn
const AGAIN = 1500;                // an answer fills the screen for so long; a code that stays in sight counts once
let keys = store.read("keys", { at: 0, keys: [] });
let count = store.read("count", { day: "", n: 0 });
const QUICK = { limit: 1200, within: 2000 }; // people stand and wait: two doors are asked, then the kept keys decide
const CONFIRM_WAIT = 200;          // so long a verdict waits for a server that may be silent; a later answer corrects it
const CARD_WAIT = 3000;            // so long a card waits while servers seem well: enough for one to time out and the next to answer
const TOKEN_HOURS = 124;           // the greatest age of a test that a token states
const COMPARE = 60e3;              // so long a card can be compared with the code before it
let last = { text: "", at: 0 }, before = "", timer = 0; // before: the last answer, in few words
let checks = 0; // an answer that comes after the next person's check has begun is no verdict
let shown = { claims: null, token: "", at: 0 }; // the last code: its claims, and its text if it was a saved one

async function fetchKeys() {
  try {
    const published = await (await ask("/v1/keys", { pass: "" })).json();
    keys = { at: time.now(), keys: published.keys, trusted: published.trusted, validityHours: published.validity_hours || keys.validityHours, grace: published.grace };
    store.write("keys", keys);
  } catch (e) { /* those of last time serve; the page says how old they are */ }
  show();
}

async function learnKeys() {
  await fetchKeys();
  learnList(keys.keys);
}

function show() {
  const t = T();
  words(document);
  $("lang").value = lang;
  $("ruleValid").textContent = spoken(t.ruleValid(keys.validityHours));
  $("ruleValid").hidden = $("ruleValid").disabled = !keys.validityHours;
  showCamera();
  $("state").textContent = spoken(line.kind ? t[line.kind + "Gate"] : "");
  $("grace").textContent = spoken(graceHours() ? t.grace(graceHours(), clock(Date.parse(keys.grace.until))) : "");
  const old = time.now() - keys.at > KEYS_LAST;
  $("keys").textContent = spoken(!keys.keys.length ? t.keysNone : old ? t.keysOld : t.keysAge(clock(keys.at)));
  const today = civilDay(time.now());
  if (count.day !== today) count = { day: today, n: 0 };
  $("count").textContent = spoken(t.counted(count.n));
  showList();
  if (!last.text) ready();
}

// ready is what shows between two people: the colour of one is never left for the next.
function ready() {
  say("none", "", T().ready, before);
  document.body.dataset.full = "false";
}

// say shows an answer. doubt puts a rim around a colour that does not settle the matter.
function say(colour, shape, what, more, doubt) {
  document.body.dataset.colour = colour;
  $("answer").dataset.doubt = String(Boolean(doubt));
  $("shape").textContent = shape;
  $("say").textContent = spoken(what);
  $("more").textContent = spoken(more || "");
  $("step").textContent = "";
}

// answered fills the screen with an answer for a moment. One that lets somebody pass
// goes away by itself, after stays ms if that is given; the others stay until the next code.
function answered(kind, stays) {
  signal(kind);
  count.n++;
  store.write("count", count);
  before = T().previous(clock(time.now()), $("say").textContent);
  document.body.dataset.full = "true";
  clearTimeout(timer);
  timer = setTimeout(kind === "good" ? ready : small, (kind === "good" && stays) || AGAIN);
}

function small() { document.body.dataset.full = "false"; }

const followsProvince = () => $("rule").value === "valid";

// graceHours is by how much the office has relaxed a test's age at the moment.
const graceHours = () => keys.grace && time.now() < Date.parse(keys.grace.until) ? keys.grace.extra_hours : 0;

// requiredHours is within how many hours the venue requires a negative test; 0: it requires none.
function requiredHours() {
  const usual = followsProvince() ? keys.validityHours : Number($("rule").value);
  return usual && usual + graceHours();
}

// hasRequiredTest applies the venue's rule to a code that was issued age hours ago.
function hasRequiredTest(code, age) {
  if (followsProvince() && (code.test_valid || age <= code.test_valid_for_h)) return true;
  return code.negative_within_h > 0 && code.negative_within_h + age <= requiredHours();
}

// judge applies the venue's rule to a token's claims or to a person's present code. notes are shown
// with the verdict; check names the step that is still to be taken before a green code passes, and title its words.
function judge(code, notes, check, title) {
  const t = T(), rule = requiredHours(), saved = code.kind === "offline", tested = code.negative_within_h;
  const age = saved ? Math.max(0, time.now() - new Date(code.issued_at)) / 3600e3 : 0; // a saved code's test grows older
  const hours = tested && tested + age;
  const test = code.colour === "green" && hours && t.testWithin(Math.ceil(hours)); // beside another colour it would read as a reason to admit
  const more = [t.colours[code.colour], code.under_management && t.monitored, test, code.stale && t.staleCode];
  const verdict = (colour, what, step, sound) => {
    const unconfirmed = saved && what === t.showCard; // from two steps away, a tick reads as "Pass"
    say(colour, unconfirmed ? SHAPES.unknown : SHAPES[colour], what, more.concat(notes).filter(Boolean).join(" · "), colour === "green" && step !== "pass");
    const steps = colour === "green" && code.under_management ? [...new Set([step, "monitored"])] : [step];
    $("step").textContent = spoken(steps.map((name) => t.steps[name]).join(" "));
    answered(sound);
  };
  if (code.instruction === "register") return unsure(t.unknownGate);
  if (code.instruction === "stop" || code.colour === "red") return verdict("red", t.stop, "stop", "bad");
  if (code.colour !== "green") return verdict(code.colour, t.ask, "ask", "ask");
  const beyondToken = code.kind && rule > TOKEN_HOURS && !tested && !hasRequiredTest(code, age);
  if (rule && (tested === undefined || beyondToken)) return verdict("unknown", t.testUnstated, "card", "ask");
  if (rule && !hasRequiredTest(code, age)) return verdict("unknown", t.testTooOld(rule), saved ? "card" : "test", "bad");
  if (code.instruction && code.instruction !== "pass") return verdict("green", t.passManaged, check || (code.stale ? "compare" : "monitored"), "ask");
  if (code.under_management) return verdict("green", title || (check ? t.passDoubt : t.passManaged), check || "monitored", "ask");
  const isStaleToken = code.stale && !code.instruction; // a server's instruction allows for the age of its data
  if (check || isStaleToken) return verdict("green", title || t.passDoubt, check || "compare", "ask");
  verdict("green", t.pass, "pass", "good");
}

// judgeNeighbour is judge for another province's code. A colour other than green may hold only there, so
// it is not shown. A card that follows is judged by itself.
function judgeNeighbour(code, { name }) {
  const t = T(), province = lang === "en" ? name.en : name.zh, saved = code.kind === "offline";
  shown = { claims: null, token: "", at: 0 };
  if (code.colour === "green") {
    const notes = [t.codeOfProvince(province), saved && t.offlineKind + " " + clock(new Date(code.issued_at))];
    delete code.test_valid_for_h; // that is under the other province's rules
    return judge(code, notes, code.under_management ? "monitored" : saved || code.stale ? "compare" : "visitor", t.greenIn(province));
  }
  say("unknown", SHAPES.unknown, t.showCard, t.codeOfProvince(province));
  $("step").textContent = spoken(t.steps.card);
  answered("ask");
}

function refuse(reason) {
  const t = T(), what = { expired: t.expiredCode, not_yet_valid: t.notYet, malformed: t.damaged }[reason] || t.forged;
  say("unknown", SHAPES.unknown, what, t.invalid);
  answered("bad");
}

function unsure(why) {
  say("unknown", SHAPES.unknown, T().unsure, why);
  answered("ask");
}

// unescaped undoes a scanner's %20 for a space. Base45 has these characters too, so a whole code stays as it is.
function unescaped(text) {
  try {
    parseEnvelope(withoutStamp(text));
    return text;
  } catch (e) {
    return text.replace(/%20/g, " ");
  }
}

// verifyCode asks a server only where this device's keys or clock may be out of date. It returns null if nobody can tell.
async function verifyCode(token) {
  const hasKeys = keys.keys.length && time.now() - keys.at <= KEYS_LAST;
  const local = hasKeys ? await checkWithNeighbours(token, keys) : null;
  const awaitsTime = !time.base && !line.kind; // the page has just opened, and knows only the device's clock
  if (local && !awaitsTime && !["unknown_key", "not_yet_valid"].includes(local.reason)) return local;
  return ask("/v1/verify?neighbours=true", { pass: "", body: { token }, ...QUICK }).then((r) => r.json()).catch(() => local); // without an access token, valid is about the signature alone
}

async function checkCode(text) {
  const code = unescaped(text.trim()), t = T(), mine = checks;
  const answer = await verifyCode(code);
  if (mine !== checks) return;
  if (signIn.needed()) return ready();
  if (!answer) return unsure(keys.keys.length ? t.keysOld : t.keysNone);
  const c = answer.valid ? answer.claims : null, saved = c && c.kind === "offline";
  if (c && answer.neighbour) return judgeNeighbour(c, answer.neighbour);
  shown = { claims: c, token: saved ? code : "", at: time.now() };
  if (!c) return refuse(answer.reason);
  if (saved) await checkSaved(code, c);
  else checkLive(code, c);
}

// checkLive judges a live code at once. It corrects that verdict if a server knows that the holder may no longer pass.
function checkLive(token, claims) {
  const t = T(), mine = checks, scannedAt = time.now();
  judge(claims, []);
  if (claims.colour !== "green" || claims.under_management) return;
  const askForCard = () => {
    say("unknown", SHAPES.unknown, t.showCard, "");
    $("step").textContent = spoken(t.steps.card);
    answered("bad");
  };
  ask("/v1/verify?current=true", { body: { token }, within: QUICK.within }).then((r) => r.json()).then(({ reason }) => {
    if (reason === "holder_may_not_pass") correctVerdict(mine, scannedAt, { instruction: "ask" }, askForCard);
  }, () => { /* the code is under a minute old, so its verdict stands */ });
}

// currentOf is the present code of a saved code's holder; undefined in any doubt.
function currentOf(token) {
  const asked = ask("/v1/verify?current=true", { body: { token }, within: QUICK.within });
  return asked.then((r) => r.json()).then((answer) => answer.current, () => undefined);
}

// checkSaved goes by the server's word on a saved green code. Without that word it asks for the document.
async function checkSaved(token, claims) {
  const t = T(), mine = checks, scannedAt = time.now(), note = t.offlineKind + " " + clock(new Date(claims.issued_at));
  const confirm = (current) => {
    shown = { claims: null, token: "", at: 0 }; // a card that follows may be the next person's
    judge(current, [note]);
  };
  const asked = claims.colour === "green" ? currentOf(token) : Promise.resolve();
  const prompt = await promptly(asked, CONFIRM_WAIT);
  if (mine === checks) {
    if (signIn.needed()) return ready();
    if (prompt) return confirm(prompt);
    const comparable = !line.kind || claims.holder !== undefined;
    judge(claims, [note, comparable && t.compareCard], comparable ? "saved" : "compare", t.showCard);
  }
  asked.then((late) => late && correctVerdict(mine, scannedAt, late, () => confirm(late)));
}

// promptly is what was asked, or undefined if that takes longer than wait ms.
const promptly = (asked, wait) => Promise.race([asked, new Promise((done) => setTimeout(done, wait))]);

// correctVerdict acts on a code that came after the verdict of its check. showVerdict replaces that verdict.
function correctVerdict(checkNumber, scannedAt, code, showVerdict) {
  const passes = code.instruction ? code.instruction === "pass" : code.colour === "green"; // release 0.4 gives no instruction
  const personMayHaveLeft = time.now() - scannedAt >= QUICK.within;
  if (checkNumber !== checks) {
    if (!passes) callBack(scannedAt, code);
    return;
  }
  if (passes && personMayHaveLeft) return; // "Pass" could be taken for the next person's
  count.n--; // the person has been counted
  showVerdict();
}

// callBack warns of a person whose answer came after the next scan. Each warning stays until it is tapped.
function callBack(scannedAt, { instruction }) {
  const t = T();
  const warning = element("p", spoken(t.callBack(clock(scannedAt, "second"), instruction === "stop" ? t.stop : t.ask)));
  warning.onclick = () => warning.remove();
  $("callBack").appendChild(warning);
  signal("bad");
}

// lookUp judges the present code of who, {document} or {person}. A saved code that was shown just
// before is compared with it. offline answers where the province does not.
// The first card that gets no answer marks the servers as silent, and the queue then no longer waits for them.
async function lookUp(who, offline) {
  const t = T(), mine = checks, scannedAt = time.now(), token = scannedAt - shown.at < COMPARE ? shown.token : "";
  const confirm = ({ present, belongs }) => {
    shown = { claims: null, token: "", at: 0 };
    if (present.known === false) return unsure(t.unknownGate);
    const other = token && !belongs;
    judge(present, [present.name, who.person && t.paperCard, token && (other ? t.otherCard : t.sameCard)], (who.person || other) && "compare");
  };
  const judgeOffline = async (why) => {
    if (!(await offline())) unsure(who.person ? t.paperOffline : t[(why || "silent") + "Nothing"]);
  };
  const lastHeard = line.heard;
  const asked = ask("/v1/verify?neighbours=true", { body: Object.assign({ token }, who) }).then((r) => r.json());
  try {
    const answer = await promptly(asked, line.kind ? CONFIRM_WAIT : CARD_WAIT);
    if (!answer && line.heard === lastHeard) line.is(line.kind || "silent");
    if (answer && mine === checks) return confirm(answer);
    if (mine === checks) await judgeOffline(line.kind);
    asked.then((late) => correctVerdict(mine, scannedAt, late.present, () => confirm(late)), () => { /* the offline verdict stands */ });
  } catch (e) {
    if (mine !== checks) return;
    if (e.signedOut || /_forbidden$/.test(e.code)) return say("none", "", t.deviceTrouble, t.errors[e.code]); // no verdict, and not counted
    if (e.kind === "refused") { say("unknown", SHAPES.unknown, t.errors[e.code] || t.errors.other(e.code), ""); return answered("bad"); }
    if (e.code === "rate_exceeded") return unsure(t.tooManyCards); // the list of the day lacks other counties
    await judgeOffline(e.kind);
  }
}

// checkCard looks up a document that was typed, or that a reader has typed.
async function checkCard(text) {
  const read = readPassport(text) || { document: { kind: kindOf($("kind").value, text), number: text } }, t = T();
  if (read.half) return say("none", "", t.halfPassport, "");
  if (read.misread) return refuse("malformed");
  const { kind, number } = read.document;
  if (kind === "passport" && !read.document.country) {
    read.document.country = $("country").value.trim().toUpperCase();
    if (!/^[A-Z]{3}$/.test(read.document.country)) return lacksCountry(text, () => say("none", "", t.errors.country_missing, ""));
  }
  usualKind();
  await lookUp({ document: read.document }, () => cardOffline(kind, number));
}

// checkPaper looks up the person of a paper card that has not expired.
async function checkPaper(card) {
  if (!card) return refuse("malformed");
  if (!card.until) return say("none", "", T().testingCode, "");
  if (card.until >= civilDay(time.now())) return lookUp({ person: card.person }, () => false);
  say("unknown", SHAPES.unknown, T().paperExpired, "");
  $("step").textContent = spoken(T().steps.card);
  answered("ask");
}

// compare says without a network whether a card belongs to the code that was shown just
// before it; with onlySame, only if it does.
async function compare(kind, number, onlySame) {
  const c = shown.claims;
  if (!c || c.holder === undefined || time.now() - shown.at > COMPARE || !window.crypto || !crypto.subtle) return false;
  if (c.holder === await holderOf(kind, number, c.issued_at)) judge(c, [T().sameCard], "compare");
  else if (onlySame) return false;
  else {
    say("unknown", SHAPES.unknown, T().otherCard, "");
    answered("bad");
  }
  shown = { claims: null, token: "", at: 0 }; // the next card is the next person's
  return true;
}

// take is whatever a camera, a hand scanner or a hand brought.
async function take(text) {
  text = text.trim();
  const again = text === last.text && performance.now() - last.at < AGAIN;
  if (text) last = { text, at: performance.now() };
  if (text && !again && !signIn.needed()) await inTurn(() => check(text));
}

async function check(text) {
  const mine = ++checks, slow = setTimeout(() => { // nothing of the one before is left
    if (mine !== checks) return;
    clearTimeout(timer);
    say("none", "", T().slowNothing, "");
    small();
  }, 300);
  if (/^QM\d:/i.test(text)) await checkCode(text.toUpperCase());
  else if (/^QV1:/i.test(text)) await checkVehicle(unescaped(text.toUpperCase()));
  else if (/^p_/i.test(text)) await checkPaper(readCard(text));
  else await checkCard(text);
  clearTimeout(slow);
  last.at = performance.now();
  show();
}

// scanAgain takes the answer about the person before off the screen.
function scanAgain() {
  checks++;
  clearTimeout(timer);
  say("none", "", T().scannedIntoCountry, "");
  small();
  signal("bad");
}

$("ask").onsubmit = (event) => {
  event.preventDefault();
  if (strayScan()) return inTurn(scanAgain);
  const text = $("text").value;
  $("text").value = "";
  if (matchMedia("(pointer: coarse)").matches) $("text").blur(); // else the keyboard of a phone covers the answer
  else $("text").focus();
  take(text);
};
catchScans("text");
$("answer").onclick = small;
$("kind").onchange = () => { $("countryline").hidden = $("kind").value !== "passport"; };
$("rule").value = store.get("venueRule") || "0";
$("rule").onchange = () => store.set("venueRule", $("rule").value);
$("camera").addEventListener("click", () => store.set("gateCamera", stream ? null : "on")); // before the press takes effect
scanWith(take);
$("reset").onclick = () => { count.n = 0; store.write("count", count); show(); };
$("lang").onchange = () => { lang = $("lang").value; store.set("lang", lang); last = { text: "", at: 0 }; before = ""; show(); };
addEventListener("online", learnKeys);

show();
if (store.get("gateCamera") && !signIn.needed()) openCamera();
learnKeys();
doors.learn();
line.watch("display", show);
setInterval(learnKeys, 10 * 60e3);
line.poll(() => requiredHours() && fetchKeys(), 60e3); // a grace period must arrive while the queue is there
