// The booth's bookings of today, and its word on the queue. No swab waits for either, or needs one.
"use strict";

const WAITS = [0, 10, 25, 50, 90]; // minutes

const askSite = (what, o) => ask(`/v1/sites/${encodeURIComponent(place.site)}/${what}`, { subsystem: "nucleic", limit: 8000, ...o }).then((r) => r.json());

// siteName is the published name of the booth's site, or its id until the name is known.
let named = { site: "", name: "" };
function siteName() {
  if (named.site !== place.site && doors.order("nucleic").length) {
    const asked = named = { site: place.site, name: "" };
    askSite("slots", { pass: "" }).then(({ site }) => { asked.name = site.name; show(); }, () => { /* the id serves */ });
  }
  return (named.site === place.site && named.name) || place.site;
}

async function readBookings(after) {
  const page = await askSite("bookings" + (after ? "?" + new URLSearchParams({ after }) : "")), rest = page.next ? await readBookings(page.next) : { bookings: [] };
  return { bookings: page.bookings.concat(rest.bookings), stale: page.stale || rest.stale };
}

// A report is not kept for later: by then it would be wrong.
function queuePanel(reported) {
  const shown = ui.el("p", { id: "queueShown", role: "status" }), draw = (q) => ui.put(shown, q ? ui.t("queueShown", q.minutes, ui.when(q.at)) : ui.t("queueNotShown"));
  const report = (minutes) => askSite("queue", { body: { minutes } }).then(() => { draw({ minutes, at: time.now() }); });
  return ui.panel({ title: ui.t("queueTitle"), hint: ui.t("queueHint") }, draw(reported), ui.el("div", { class: "actions" },
    WAITS.map((minutes) => ui.action({ id: "wait" + minutes, label: ui.t("waitOf", minutes), run: () => report(minutes), why: (e) => e.kind !== "refused" && ui.t("queueNotSent") }))));
}

// Nucleic has no names. A booking is known by the time and number that the phone shows, and by its code once that is scanned here.
function bookingsPanel({ bookings, stale }) {
  const scanned = new Map([].concat(...allTubes().map((t) => t.people)).filter((p) => !isRefused(p) && civilDay(p.at || 0) === today()).map((p) => [p.mark, p]));
  const over = (b) => Date.parse(b.end) <= time.now(), swabOf = (b) => scanned.get(markOf({ person: b.person }));
  const rows = bookings.slice().sort((a, b) => over(a) - over(b) || Date.parse(a.start) - Date.parse(b.start) || a.seat - b.seat);
  return ui.panel({ title: ui.t("bookedToday", rows.length), hint: ui.t("bookedHint") }, stale && ui.notice("warn", "", ui.t("bookedStale")), ui.table({
    id: "booked", caption: ui.t("boothViews.bookings"), rows, stack: false, empty: ui.t("nobodyBooked"), columns: [
      { label: ui.t("bookedTime"), cell: (b) => clock(Date.parse(b.start)) }, { label: ui.t("bookedSeat"), cell: (b) => b.seat },
      { label: ui.t("bookedState"), cell: (b) => swabOf(b) ? [ui.tag("good", ui.t("bookedSwabbed")), " ", swabOf(b).name] : ui.tag(b.state === "confirmed" ? "info" : "warn", ui.t("bookedStates." + b.state)) },
    ],
  }));
}

let bookingReads = 0;
async function showBookings() {
  const mine = ++bookingReads;
  const unread = (e) => ui.notice("warn", "", e.code === "not_found" ? ui.t("siteUnpublished") : e.kind === "refused" ? ui.why(e) : ui.t("bookedUnread"));
  ui.put($("bookingsView"), ui.empty(ui.t("slowNothing")));
  if (!doors.order("nucleic").length) await doors.learn();
  const nodes = await askSite("slots").then(async ({ site }) => [queuePanel(site.queue), await readBookings().then(bookingsPanel, unread)], unread);
  if (mine === bookingReads) ui.put($("bookingsView"), nodes, ui.action({ id: "bookingsAgain", label: ui.t("bookedAgain"), run: showBookings }));
}
