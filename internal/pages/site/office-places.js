// Venues with their posters, and searches for who was near a case.
"use strict";

const readPlaces = (path, query) => read(path, query, { subsystem: "places" });
const writePlaces = (path, body) => write(path + "?ack=replicated&wait=3s", body, "places");
const placesPages = (path, query, name) => (after) => readPlaces(path, { ...query, after }).then((page) => ({ rows: page[name], next: page.next }));
const withPlaces = (view) => (rest) => endpointsKnown.then(() => doors.list.some((d) => d.subsystem === "places") ? view(rest) : ui.empty(ui.t("noPlaces")));
const searchState = (s) => ui.tag({ waiting: "warn", partial: "warn", done: "good" }[s.state], word("searchStates", s.state));
const searchColumns = () => [
  column("", "navSearches", (s) => link("searches/" + s.search, ui.when(s.at))), column("", "proposedBy", (s) => madeBy(s.operator, [s.source])), column("", "progress", searchState),
];

// readWaitingSearches is those that this person may approve. A silent places stops no other approval.
async function readWaitingSearches() {
  if (!passed.name || !may("approver")) return { searches: [] };
  await endpointsKnown;
  if (!doors.list.some((d) => d.subsystem === "places")) return { searches: [] };
  return read("/v1/searches", { state: "waiting" }, { subsystem: "places", limit: 2000, within: 3000 })
    .then((page) => ({ searches: page.searches.filter((s) => !isMe(s.operator)) }), () => ({ searches: [], unseen: true }));
}

const waitingSearches = ({ searches, unseen }) => unseen ? ui.notice("warn", "", ui.t("searchesUnseen")) :
  searches.length > 0 && ui.panel({ title: ui.t("searchesWaiting") }, ui.table({ id: "waitingSearches", caption: ui.t("searchesWaiting"), rows: searches, columns: searchColumns() }));

function posterOf(v) {
  const href = location.origin + "/#poster=" + v.poster;
  return ui.el("div", { class: "poster" }, ui.el("h3", {}, v.name), ui.el("img", { src: drawQR(href), alt: ui.t("posterOf"), "data-link": href }),
    ui.el("p", {}, ui.t("posterSays")), ui.el("p", {}, ui.t("posterUntil"), " ", v.until));
}

function printPoster(v) {
  const sheet = document.body.appendChild(posterOf(v));
  document.body.classList.add("printsPoster");
  addEventListener("afterprint", () => { sheet.remove(); document.body.classList.remove("printsPoster"); }, { once: true });
  sheet.querySelector("img").onload = () => print();
}

views.venues = withPlaces(() => {
  const table = ui.el("div"), shown = ui.el("div", { id: "poster" });
  const end = (v) => writePlaces("/v1/venues/end", { division: v.division, venue: v.venue, until: v.until }).then(({ level }) => {
    ui.put(shown, level !== "replicated" && ui.notice("warn", "", ui.t("oneCarrier")));
    find({ q: v.venue });
  });
  const open = (v) => ui.put(shown, posterOf(v), ui.el("div", { class: "actions" },
    action("printPoster", () => printPoster(v), { kind: "main" }), action("endPoster", () => end(v), { id: "endPoster", confirm: ui.t("sure") }))).scrollIntoView();
  const find = ({ q }) => {
    ui.put(table, ui.table({ id: "venues", caption: ui.t("navVenues"), empty: ui.t("noVenues"), why: refusal, load: placesPages("/v1/venues", { division: me.source.padEnd(6, "0"), q }, "venues"), columns: [
      column("", "venueName", (v) => dotted(v.name, v.venue)), column("", "venueCounty", (v) => placeName(v.division)),
      column("", "venueKind", (v) => dotted(word("venueKinds", v.kind), v.minutes ? ui.t("staysFor", v.minutes) : ui.t("diaryAlone"))),
      column("", "posterUntil", (v) => v.until), column("", "posterOf", (v) => v.poster ? action("showPoster", () => open(v)) : ui.t("posterEnded")),
    ] }));
  };
  const register = async (v) => {
    const said = outcome(await writeToBoth("/v1/venues/batch", { rows: [{ ...v, division: codeOf(v.division) }] }, "places"));
    find({ q: v.venue });
    return said;
  };
  find({});
  return [
    ui.el("div", { class: "panel" }, inlineForm({ label: ui.t("findVenue"), fields: { q: input("venueName", { required: false }) }, run: find }), table, shown),
    ui.panel({ title: ui.t("addVenue"), hint: ui.t("addVenueHint") }, inlineForm({ id: "addVenue", label: ui.t("addVenue"), kind: "main", run: register, fields: {
      name: input("venueName", { maxlength: 60 }), venue: input("venueCode", { maxlength: 40 }), division: placeInput("venueCounty", { value: /00$/.test(me.source) ? "" : me.source }),
      kind: input("venueKind", { options: choices("venueKinds") }), until: input("posterUntil", { type: "date", value: civilDay(time.now() + 90 * 86400e3) }),
    } })),
  ];
});

// listFound opens the search's list, or goes on with it.
async function listFound(s, chosen) {
  const as = (how) => Object.keys(chosen).filter((stay) => chosen[stay] === how), got = await write(`/v1/searches/${s.search}/list`, { without: as("without"), close: as("close") }, "places");
  if (!got.rows.length) return ui.t("nobodyFound");
  const list = (await ask("/v1/lists?ack=replicated&wait=3s", { body: got.list, limit: 30000 })).headers.get("Location").split("/").pop(), refused = [];
  const waits = (await read("/v1/lists/" + list)).state === "waiting";
  for (let i = 0; waits && i < got.rows.length; i += BATCH_ROWS) {
    const { rows } = await writeToBoth("/v1/lists/rows/batch", { rows: got.rows.slice(i, i + BATCH_ROWS).map((row) => ({ ...row, list })) });
    refused.push(...rows.filter((row) => row.status === "rejected"));
  }
  return listedOutcome(list, got.rows.length, refused);
}

// openSearchWasDecided reads the list of searches, which names nobody and leaves no audit entry.
async function openSearchWasDecided() {
  if (opened.view !== "searches" || opened.rest !== shownSearch.search || shownSearch.state !== "waiting") return false;
  const { searches } = await readPlaces("/v1/searches");
  return searches.some((s) => s.search === shownSearch.search && s.state !== "waiting");
}

let shownSearch = {};
function searchDetails(s) {
  shownSearch = s;
  const chosen = {}, lists = s.case.stands && may("officer"), approves = s.case.stands && s.state !== "lapsed" && may("approver") && !isMe(s.operator);
  const choose = (row) => ui.el("select", { "aria-label": ui.t("listAs"), onchange: (event) => { chosen[row.stay] = event.target.value; } },
    choices("listedAs").map(([value, text]) => (value !== "close" || row.kind !== "position") && ui.el("option", { value, selected: chosen[row.stay] === value }, text)));
  return [
    backTo("searches"), !s.case.stands && ui.notice("bad", "", ui.t("caseFell")), s.state === "partial" && ui.notice("warn", "", ui.t("searchPartial")),
    s.case.unsearched > 0 && ui.notice("warn", "", ui.t("caseUnsearched")),
    ui.panel({ id: "oneSearch", title: dotted(s.case.name, ui.when(s.at)), hint: ui.t("searchHint") }, ui.facts([
      [ui.t("progress"), searchState(s)], [ui.t("theCase"), personLink(s.case.person, s.case.name)], [ui.t("sampledWhen"), ui.when(s.case.sampled_at)],
      [ui.t("searchMetres"), s.metres], [ui.t("proposedBy"), dotted(madeBy(s.operator, [s.source]), staff(s.approver))],
    ]), approves && action(s.ran_at ? "searchAgain" : "approveSearch", () => writePlaces(`/v1/searches/${s.search}/approval`, {}).then(redraw), { id: "approveSearch", kind: "main" })),
    s.ran_at && ui.panel({ title: ui.t("nFound", s.found || 0), hint: lists && ui.t("listAgain") }, s.found > 0 && messagesLine({ search: s.search }),
      ui.table({ id: "stays", caption: ui.t("navSearches"), rows: s.stays || [], empty: ui.t("nobodyFound"), columns: [
      column("day", "stayDay"), column("", "venueKind", (row) => row.kind === "position" ? ui.t("byPosition") : word("venueKinds", row.kind)), amount("people", ui.t("peopleFound")),
    ].concat(lists ? column("", "listAs", choose) : []) }), lists && s.found > 0 && action("listFound", () => listFound(s, chosen), { id: "listFound", kind: "main" })),
  ];
}

views.searches = withPlaces(async (rest) => {
  if (rest) return searchDetails(await readPlaces("/v1/searches/" + encodeURIComponent(rest)));
  const { offices } = await readPlaces("/v1/reports/searches");
  const run = (v) => writePlaces("/v1/searches", { document: documentOf(v.kind, v.number, v.country), metres: Number(v.metres) }).then((s) => nav.go("searches", s.search));
  return [
    may("officer") && ui.panel({ title: ui.t("askSearch"), hint: ui.t("searchHint") }, inlineForm({ id: "askSearch", label: ui.t("askSearch"), kind: "main", run,
      fields: Object.assign(documentFields(), { metres: input("searchMetres", { type: "number", min: 50, max: 800, value: 800 }) }) })),
    ui.el("div", { class: "panel" }, ui.table({ id: "searches", caption: ui.t("navSearches"), empty: ui.t("noSearches"), why: refusal, load: placesPages("/v1/searches", {}, "searches"), columns: searchColumns() })),
    ui.panel({ title: ui.t("searchesPublic") }, ui.table({ caption: ui.t("searchesPublic"), rows: offices, empty: ui.t("noSearches"), columns: [
      column("office", "handledIn", (o) => placeName(o.office)), amount("searches", ui.t("navSearches")), amount("found", ui.t("peopleFound")), amount("refused", ui.t("searchesRefused")),
    ] })),
  ];
});
