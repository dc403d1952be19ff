// The list of the day, for when the gate has no network and sees nothing but a card. A
// card that seems to be on it is a reason to ask; one that is not has no colour either.
"use strict";

const LIST_RETRY = 20e3; // a gate without a whole list of today asks this often, unless it was refused
let dayList = store.read("gateList", null), listRefused = false;

const chinaDay = (t) => Math.floor((t + 8 * 3600e3) / 86400e3);
const plainBytes = (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));

// passArea is the division that the gate's pass is for; "": the pass says none.
function passArea() {
  const division = passClaims().division;
  return /^..0000$/.test(division) ? "" : division;
}

const listArea = () => passArea() || store.get("area");

// madeAt orders lists, which several displays make. One that is dated in the future comes from a
// fast clock: it may be of any age, so every other list counts as newer.
function madeAt(l) {
  const at = Date.parse(l.as_of);
  return at > time.now() + CLOCK_LEEWAY ? 0 : at;
}

// learnList fetches the list while there is a network. What does not bear the province's
// signature is not kept. One that may lack positives keeps the last whole one of the day with it.
async function learnList(keys) {
  const division = listArea();
  if (division) {
    listRefused = false;
    try {
      const l = await (await ask("/v1/gate-list?" + new URLSearchParams({ division }), { limit: 15000 })).json();
      const key = keys.find((k) => k.kid === l.kid && k.alg === "EdDSA"), at = Date.parse(l.as_of);
      const covered = new TextEncoder().encode(["qianma gate list 1", l.division, l.as_of, l.people, l.missing, l.one_in, l.key, l.filter].join("\n"));
      const older = dayList && dayList.key && dayList.division === l.division && madeAt(l) < madeAt(dayList);
      if (!older && l.format === 1 && key && at >= Date.parse(key.not_before) && at < Date.parse(key.not_after) && await signed(key, { signature: plainBytes(l.signature), covered })) {
        if (l.positives_unknown && dayList && !listOver() && dayList.division === l.division) l.whole = dayList.positives_unknown ? dayList.whole : dayList;
        dayList = l;
        store.write("gateList", l);
      }
    } catch (e) { listRefused = e.kind === "refused"; } // what is kept serves for its day
  }
  showList();
}

// listOver drops a list whose day is over, but for what it was.
function listOver() {
  if (dayList && dayList.key && chinaDay(Date.parse(dayList.as_of)) !== chinaDay(time.now())) {
    dayList = { as_of: dayList.as_of, division: dayList.division };
    store.write("gateList", dayList);
  }
  return Boolean(dayList && !dayList.key);
}

function showList() {
  const t = T(), over = listOver(), at = dayList && clock(Date.parse(dayList.as_of));
  $("list").textContent = spoken(!dayList ? t.listNone : over ? t.listOver(at) : t.listAge(at, placeOf(dayList.division) + " " + dayList.division, dayList.people, dayList.missing) + (dayList.positives_unknown ? " · " + t.listPartial : ""));
  $("areaOf").hidden = Boolean(passArea());
}

// onList looks a card up in the Golomb-coded set, as display/token has it.
async function onList(l, kind, number) {
  const sum = new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode("qianma gate list 1:" + l.key + ":" + kind + ":" + plainNumber(kind, number))));
  const want = sum.slice(0, 6).reduce((n, b) => n * 256 + b, 0) % (Math.max(l.people, 1) * 1024), raw = plainBytes(l.filter);
  let at = 0, next = 0;
  const bit = () => raw[next >> 3] >> (7 - (next++ & 7)) & 1;
  for (let i = 0; i < l.people && at <= want; i++) {
    let step = 0;
    while (bit()) step += 1024;
    for (let k = 9; k >= 0; k--) step += bit() << k;
    at += step;
    if (at === want) return true;
  }
  return false;
}

// NUMBER_FORMS are those of internal/domain/identity, but for numbers with a check digit.
const NUMBER_FORMS = {
  hk_macau_permit: /^[HM]\d{8}$/, taiwan_permit: /^\d{8}(\d\d)?$/, foreign_permanent: /^[A-Z]{3}\d{12}$/,
  passport: /^[A-Z\d]{5,20}$/, birth_certificate: /^[A-Z]\d{9}$/, guardian_child: /^[A-Z\d]{5,23}[1-9]$/,
};

// wellFormed is false for what may be mistyped: that it is not on the list says nothing of the person.
function wellFormed(kind, number) {
  const plain = plainNumber(kind, number);
  return checksOut(plain) ? kind !== "guardian_child" : kind in NUMBER_FORMS && NUMBER_FORMS[kind].test(plain);
}

// cardOffline answers for a card without a network; false: it has nothing to say.
async function cardOffline(kind, number) {
  const t = T(), over = listOver(), at = dayList && clock(Date.parse(dayList.as_of));
  const usable = dayList && !over && window.crypto && crypto.subtle;
  const tell = (what, more) => { say("unknown", SHAPES.unknown, what, more); answered("ask"); return true; };
  if (shown.claims && shown.claims.colour === "red" && await compare(kind, number, true)) return true; // a match is milder than that
  for (const l of usable ? [dayList, dayList.whole] : []) {
    if (l && await onList(l, kind, number)) return tell(t.ask, t.listHit(clock(Date.parse(l.as_of))));
  }
  if (await compare(kind, number)) return true;
  if (usable && !wellFormed(kind, number)) return tell(t.unsure, t.listMistyped);
  if (usable && requiredHours()) return tell(t.unsure, t.listNoTest);
  if (usable && dayList.positives_unknown && !dayList.whole) return tell(t.unsure, t.listPartial + " · " + t.listAskPhone);
  if (usable) return tell(t.listMiss(clock(Date.parse((dayList.whole || dayList).as_of))), t.listNoGreen);
  return over && tell(t.unsure, t.listOver(at));
}

setInterval(() => { if (listArea() && !listRefused && (!dayList || listOver() || !madeAt(dayList) || dayList.positives_unknown && !dayList.whole)) learnKeys(); }, LIST_RETRY);

$("area").value = store.get("area") || "";
$("area").onchange = () => {
  try { store.set("area", codeOf($("area").value) || null); } catch (e) { $("list").textContent = spoken(T().errors[e.code]); return; }
  dayList = null;
  store.set("gateList", null);
  learnKeys();
};
