// The screen of testing sites and the family's bookings. It asks nucleic alone, and only while it is open.
// The position is neither sent nor stored: the phone fetches whole counties, and sorts their sites itself.
"use strict";

const SITES_SHOWN = 5, COUNTIES_NEAR = 4;
const SITES_LIFE = 120e3; // after which hours and queues are read again

const askNucleic = (path, o) => ask(path, { subsystem: "nucleic", limit: 8000, ...o }).then((r) => r.json().catch(() => Promise.reject(Object.assign(trouble("silent"), { unsure: Boolean(o.key) }))));
const askPublic = (path) => askNucleic(path, { pass: "" });

// askFor brings the pass itself: ask would hold a refusal of it against the next code, which nucleic has no say in.
async function askFor(path, body, key) {
  const c = signIn.credential(body.person) || { pass: "" }, ending = c.renew && time.now() + signIn.ahead > claimsOf(c.pass).ends - 60e3;
  return askNucleic(path, { body, key, pass: ending ? await signIn.renew(c, {}) : c.pass });
}

const bookingFault = (e) => e.kind === "refused" && !e.signedOut ? spoken(T().bookingCodes[e.code] || refusal(e)) : /silent|busy|refused/.test(e.kind) && ui.t("bookingAway");
const bookingAction = (text, run, more) => ui.action({ label: ui.t(text), run, why: bookingFault, ...more });
const slotName = (s) => ui.when(s.start) + "–" + ui.when(s.end).slice(-5);
const memberName = (p) => label(p) || "#" + (people.indexOf(p) + 1);
const ofMember = (p) => people.length > 1 ? memberName(p) + ui.t("colon") : "";

// sendBooking repeats the key of a person's last request if that got no answer, so pressing again counts once.
const unansweredBookings = {};
async function sendBooking(path, body) {
  const { person } = body, sent = JSON.stringify([path, body]), last = unansweredBookings[person] || {};
  const { key } = unansweredBookings[person] = last.sent === sent ? last : { sent, key: newKey() };
  const answered = () => delete unansweredBookings[person];
  return askFor(path, body, key).then((b) => answered() && b, (e) => {
    if (e.kind === "refused" && !e.signedOut) answered();
    throw e;
  });
}

// kilometres takes the earth as flat, which within a province changes no order that matters.
const kilometres = (a, b) => a && b && (b.lat || b.lon) ? 111.2 * Math.hypot(a.lat - b.lat, (a.lon - b.lon) * Math.cos(a.lat * Math.PI / 180)) : Infinity;

// countiesWithin are those that are centred nearest, and any other that may have a site within a distance.
const countiesWithin = (all, here, km) => all.sort((a, b) => kilometres(here, a) - kilometres(here, b) || 0)
  .filter((c, i) => i < COUNTIES_NEAR || km < Infinity && kilometres(here, c) - c.radius_m / 1000 < km).map((c) => c.division).sort();

const locate = () => new Promise((done) => !navigator.geolocation ? done(null) :
  navigator.geolocation.getCurrentPosition(({ coords }) => done({ lat: coords.latitude, lon: coords.longitude }), () => done(null), { timeout: 15000, maximumAge: 60000 }));

async function readSites(division, after) {
  const page = await askPublic("/v1/sites?" + new URLSearchParams({ division, ...(after && { after }) }));
  return page.next ? page.sites.concat(await readSites(division, page.next)) : page.sites;
}

function siteItem(site, here, choose) {
  const km = kilometres(here, site.position), q = site.queue, slots = ui.el("div");
  return ui.el("div", { class: "next", "data-site": site.site }, ui.el("strong", {}, site.name || site.site), " ", km < Infinity && ui.t("distance", km),
    ui.el("p", {}, site.open ? ui.tag("good", ui.t("siteOpen", site.closes_at && clock(Date.parse(site.closes_at)))) : ui.tag("", ui.t("siteShut", site.opens_at && ui.when(site.opens_at))), " ",
      site.open && (q ? ui.tag({ short: "good", busy: "warn", crowded: "bad" }[q.level], ui.t("queueOf", q.minutes, clock(Date.parse(q.at)))) : ui.tag("", ui.t("queueUnknown")))),
    [site.address, site.hours, site.note, !site.seats && ui.t("walkInOnly")].map((line) => line && ui.el("p", { class: "hint" }, line)),
    site.seats > 0 && ui.put(slots, bookingAction("chooseTime", () => choose(site, slots))));
}

// siteFinder lists the sites of a county, or those around the phone: open ones first, and of those the nearest.
function siteFinder(choose, home) {
  const list = ui.el("div", { id: "sites" }), counties = Object.keys(PLACES).filter((code) => code.length === 6);
  const county = ui.field({ id: "siteCounty", label: ui.t("sitesOf"), value: store.get("siteCounty") || (counties.includes(home) ? home : ""),
    options: [["", ui.t("pleaseChoose")]].concat(counties.map((code) => [code, placeOf(code.slice(0, 4)) + " " + placeOf(code)])) });
  let here = null, sites = null, shown = SITES_SHOWN, reads = 0, timer = 0;
  const draw = () => sites && ui.put(list, sites.length ? sites.slice(0, shown).map((site) => siteItem(site, here, choose)) : ui.el("p", {}, ui.t("noSites")),
    sites.length > shown && bookingAction("moreSites", () => { shown *= 3; draw(); }));
  const read = async (divisions) => {
    const mine = ++reads, got = await Promise.all(divisions.map((code) => readSites(code))).catch((e) => e);
    if (mine !== reads) return;
    sites = got.map ? [].concat(...got).sort((a, b) => b.open - a.open || kilometres(here, a.position) - kilometres(here, b.position) || 0) : null;
    if (!draw()) ui.put(list, ui.notice("warn", "", ui.why(got, bookingFault)));
    clearInterval(timer);
    timer = setInterval(() => !list.isConnected ? clearInterval(timer) : !document.hidden && !list.querySelector("form") && read(divisions), SITES_LIFE);
  };
  const near = async () => {
    if (!(here = await locate())) return { tone: "warn", text: ui.t("noPosition") };
    const all = (await askPublic("/v1/sites?division=" + counties[counties.length - 1])).counties; // any county's answer has them
    county.input.value = "";
    await read(countiesWithin(all, here, -Infinity));
    const wider = sites && sites.length && !county.input.value ? countiesWithin(all, here, kilometres(here, sites[0].position)) : [];
    if (wider.length > COUNTIES_NEAR) await read(wider);
  };
  (county.input.onchange = () => {
    store.set("siteCounty", county.input.value);
    if (county.input.value) read([county.input.value]);
  })();
  return { draw, nodes: [bookingAction("nearMe", near, { id: "nearMe", kind: "main" }), ui.el("p", { class: "hint" }, ui.t("positionStays")), county, list] };
}

function bookingItem(p, b, move, cancel) {
  const hints = [T().bookingHints[b.state], b.twice && T().bookedTwice, b.site_closed && T().siteClosed].filter(Boolean);
  return ui.el("div", { class: "notice", "data-tone": hints.length ? "warn" : "good", "data-state": b.state },
    ui.el("strong", {}, ofMember(p), ui.t("bookingStates." + b.state)), ui.el("strong", {}, slotName(b), " · ", ui.t("seatNumber", b.seat)),
    b.name || b.site, ui.el("div", { class: "hint" }, b.address), hints.map((hint) => ui.el("p", {}, spoken(hint))),
    ui.el("div", { class: "actions" }, bookingAction("move", move), bookingAction("cancelBooking", cancel, { confirm: ui.t("sure") })));
}

// bookingsOf shows a person's bookings, and looks again, ever more slowly, while one is provisional.
function bookingsOf(p, move) {
  const list = ui.el("div"), note = ui.el("p", { class: "hint", role: "status" });
  const doubt = ui.el("div", { role: "status" });
  const cancelled = (b) => { ui.put(doubt, b.one_carrier && ui.notice("warn", "", ofMember(p), ui.t("cancelledAtOne"))); };
  let held = [], turn = 0;
  const draw = (bookings) => {
    if (JSON.stringify(bookings) !== JSON.stringify(held)) ui.put(list, bookings.map((b) => bookingItem(p, b, () => move(p, b), () => send("/v1/bookings/cancel", { booking: b.booking }).then(cancelled))));
    held = bookings;
  };
  const remember = () => { // for the first screen, until the code's next steps have caught up
    p.bookings = held.map(({ start, end, name, site, state }) => ({ start, end, name: name || site, state }));
    p.bookingsAt = time.now();
    keep();
  };
  const follow = (tries) => {
    const mine = turn;
    if (held.some((b) => b.state === "provisional")) setTimeout(() => mine === turn && list.isConnected && read(tries + 1), backoff(tries));
  };
  const read = async (tries) => {
    const mine = ++turn, got = await askFor("/v1/bookings/lookup", { person: p.person }).catch((e) => e);
    if (mine !== turn) return;
    const gone = got.bookings && held.some((b) => b.state === "provisional" && !got.bookings.some((other) => other.booking === b.booking));
    const said = !got.bookings ? ui.why(got, bookingFault) : gone ? ui.t("bookingGone") : got.stale && ui.t("bookingsStale");
    ui.put(note, said && ofMember(p) + said);
    draw(got.bookings || held);
    if (got.bookings) remember();
    follow(tries);
  };
  const send = async (path, body) => {
    try {
      const b = await sendBooking(path, { person: p.person, ...body });
      draw(held.filter((other) => other.booking !== b.booking && other.booking !== body.replaces).concat(b.state === "cancelled" ? [] : b));
      remember();
      return b;
    } finally { read(0); }
  };
  read(0);
  return { send, nodes: [list, doubt, note] };
}

// slotForm offers a site's free times to some of the family, of whom one is chosen. book(person, start) books for one, and done() follows if all have a seat.
async function slotForm(site, members, chosen, book, done) {
  const picker = ui.el("div");
  const offer = async () => {
    const free = (await askPublic(`/v1/sites/${encodeURIComponent(site.site)}/slots`)).slots.filter((s) => s.free > 0);
    showSlots(picker, free, chosen);
    return free.length;
  };
  if (!await offer()) return ui.el("p", {}, ui.t("noSlots"), " ", ui.t("walkIn"));
  const boxes = members.map((p) => Object.assign(ui.field({ type: "checkbox", label: memberName(p), checked: p === chosen }), { p }));
  const form = ui.el("form", {}, picker, ui.el("div", { role: "group", "aria-label": ui.t("bookFor"), hidden: members.length < 2 }, boxes), ui.action({ label: ui.t("book"), type: "submit", kind: "main" }));
  return ui.act(form, async () => {
    const start = new FormData(form).get("start"), wanted = boxes.filter((box) => box.input.checked), said = [];
    if (!start) return { tone: "warn", text: ui.t("noTimeChosen") };
    if (!wanted.length) return { tone: "warn", text: ui.t("nobodyChosen") };
    for (const { p, input } of wanted) {
      const why = await book(p, start).then((b) => b.state === "cancelled" && ui.t("bookingCodes.booking_ended"), (e) => ui.why(e, bookingFault));
      input.checked = Boolean(why);
      said.push(ofMember(p) + (why || ui.t("bookingSent")));
    }
    if (!wanted.some((box) => box.input.checked)) return done();
    offer().catch(() => { /* the old times stay */ });
    return { tone: "warn", text: said.join(" · ") };
  });
}

screens.booking = async (box, shown) => {
  if (!doors.order("nucleic").length) await doors.learn();
  const mover = ui.el("div", { id: "moving", role: "status" }), booked = ui.el("div", { id: "bookings", tabindex: -1 });
  let moved = null; // {p, b}: the booking that the next one replaces
  const choose = async (site, place) => {
    const old = moved, book = (p, start) => family.get(p).send("/v1/bookings", { site: site.site, start, replaces: old ? old.b.booking : undefined });
    ui.put(place, await slotForm(site, old ? [old.p] : Array.from(family.keys()), old ? old.p : shown, book, () => { move(); booked.focus(); }));
  };
  const move = async (p, b) => {
    const slots = ui.el("div");
    moved = b && { p, b };
    ui.put(mover, b && ui.notice("info", b.name, ofMember(p), ui.t("moving", slotName(b)), slots, bookingAction("keepBooking", () => move())));
    finder.draw();
    if (b) await choose(b, slots);
  };
  const family = new Map(people.map((p) => [p, bookingsOf(p, move)])), finder = siteFinder(choose, shown.county);
  ui.put(box, ui.el("p", { class: "hint" }, ui.t("walkIn")), ui.put(booked, Array.from(family.values(), (member) => member.nodes)), mover, finder.nodes);
};
