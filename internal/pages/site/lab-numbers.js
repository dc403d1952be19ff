// Two hospitals may print the same number, so the page tells the province which site the lab belongs to.
"use strict";

// ownSiteQuery is the part of a query that names the lab's own site. A profile of release 0.6 may say that a file needs none.
function ownSiteQuery(profile) {
  const site = $("ownSite").value.trim();
  if (profile && profile.numbers === "shared" || hasSharedBarcodes()) return "own_site=";
  return site && "own_site=" + encodeURIComponent(site);
}

// withOwnSite names the lab's own site in a result, if the profile says that the numbers are that site's own.
function withOwnSite(result, profile) {
  const site = $("ownSite").value.trim();
  return site && profile && profile.numbers === "own" ? Object.assign({ site }, result) : result;
}

// holdWithoutSite holds the results that only the lab's own site could place, until that site is entered.
function holdWithoutSite(rows, profile) {
  if (!profile || profile.numbers !== "own" || $("ownSite").value.trim()) return;
  for (const r of rows) if (!r.result.site && !r.result.document) Object.assign(r, NUMBER_AMBIGUOUS);
}

const needsOffice = (result) => ["positive", "inconclusive"].includes(result.outcome) && result.status !== "withdrawn";

// heldPositive returns the row that tells the province of a rejected row, or nothing if nobody needs to be called.
function heldPositive({ positive, result }) {
  return positive || (result && needsOffice(result) && Object.assign({}, result, { held: true }));
}

const unreported = () => bad().filter((r) => !r.reported && heldPositive(r));

// reportHeld has the county told of the file's rejected positives. The province rejects each of these rows by design.
async function reportHeld() {
  for (const part of partsOf(unreported())) {
    await patient(batchRouteOf(part) + "/batch" + REPLICATED, { body: { rows: part.map(heldPositive) }, key: newKey() });
    for (const r of part) r.reported = true;
  }
}

const hasSharedBarcodes = () => store.get("numbers:" + lab) === "shared"; // as release 0.6 kept it

function showOwnSite() {
  $("ownSite").value = (!hasSharedBarcodes() && store.get("site:" + lab)) || "";
}

// tubeOf returns the code of a typed result's tube, for its preview, or "" where its number may mean several tubes.
async function tubeOf(result) {
  const query = "numbers=" + (result.site ? "own" : "unknown") + "&site=" + encodeURIComponent(result.site || $("ownSite").value.trim());
  return (await patient("/v1/results/tubes?" + query, { body: { rows: [result] } })).tubes[0];
}

// typedOrigin returns the site and the patient that a typed result names.
function typedOrigin() {
  const site = $("oneSite").value.trim(), number = $("onePatient").value.trim();
  return { site: site || undefined, document: number ? { kind: kindOf("resident", number), number } : undefined };
}

const NUMBER_AMBIGUOUS = {
  code: "number_ambiguous",
  message: "several specimens have this number, so the result may count for somebody else; it is held back",
  fix: "enter the ID of the site that took the swab at the foot of this page",
};

// changeOwnSite keeps the site. It has every row judged again that is not sent yet, or that waits for its swab.
async function changeOwnSite() {
  store.set("site:" + lab, $("ownSite").value.trim());
  store.set("numbers:" + lab, "");
  discardPreview();
  if (!file) return;
  for (const r of file.rows) {
    if (r.code === NUMBER_AMBIGUOUS.code) r.code = r.message = r.fix = "";
    if (r.odd && ["tube_unregistered", "positive_without_swab"].includes(r.odd.code)) r.sent = false;
  }
  await judge();
}
