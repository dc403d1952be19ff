// A hospital's specimen number may be unique only at its site, and is then stored with a suffix for the site.
// So the page asks the province for the code of each printed number before it sends anything about it.
"use strict";

const NUMBER_AMBIGUOUS = {
  code: "number_ambiguous",
  message: "a site uses this number as its own, and this page names no site, so the result may count for somebody else; it is held back",
  fix: "enter the ID of the site that took the swab at the foot of this page",
};

const NOT_AT_SITE_FIX = "check your site's ID at the foot of this page. If another site or a booth took the swab, tick there that the barcodes are unique, and send the result again; if your site took it, upload the swab";
const SWAB_NOT_AT_SITE = { code: "swab_not_at_site", message: "your site has no swab with this number, so the result counts for nobody yet", fix: NOT_AT_SITE_FIX };
const POSITIVE_NOT_AT_SITE = { code: "positive_not_at_site", message: "the result is POSITIVE, but your site has no swab with this number, so nobody is restricted or called", fix: NOT_AT_SITE_FIX };

// remarkOnWaiting returns the remark on a result that waits under a site's suffix. remark is the province's, if it made one.
function remarkOnWaiting(result, remark) {
  if (remark && !["tube_unregistered", "positive_without_swab"].includes(remark.code)) return remark;
  return Object.assign({ status: "accepted" }, outcomeOf(result) === "positive" ? POSITIVE_NOT_AT_SITE : SWAB_NOT_AT_SITE);
}

// listWaiting adds those remarks to the province's answer about some rows, each with result and waits.
function listWaiting(answer, rows) {
  const remarks = new Map(answer.rows.map((remark) => [remark.row, remark]));
  rows.forEach((r, row) => r.waits && remarks.set(row, Object.assign({ row }, remarkOnWaiting(r.result, remarks.get(row)))));
  answer.rows = [...remarks.values()];
}

function showOwnSite() {
  $("ownSite").value = store.get("site:" + lab) || "";
  $("sharedNumbers").checked = store.get("numbers:" + lab) === "shared";
}

// tubesOf returns {tubes, waiting}: the code of each result's tube, or "" where its number may mean another site's tube,
// and the indexes of the results that wait under a site's suffix. inProfile is the answer in the profile of their file, if any.
async function tubesOf(results, inProfile) {
  const site = $("ownSite").value.trim(), printed = { tubes: results.map((r) => r.tube), waiting: [] };
  const numbers = inProfile || ($("sharedNumbers").checked ? "shared" : "unknown");
  if (numbers === "shared") return printed;
  if (numbers === "own" && !site) return { tubes: results.map(() => ""), waiting: [] };
  try {
    return await patient(`/v1/results/tubes?numbers=${numbers}&site=${encodeURIComponent(site)}`, { body: { rows: results } });
  } catch (e) {
    if (e.code !== "not_found") throw e;
    if (numbers === "own") throw trouble("refused", { code: "upgrade_awaited", message: "a site's own specimen numbers cannot be sent until the operator has upgraded the province" });
    return printed;
  }
}

// withCodes puts the rows of a file under the codes of their tubes, and returns the rows that can be sent.
async function withCodes(rows) {
  for (const r of rows) r.printed = r.printed || r.result.tube;
  const { tubes, waiting } = await tubesOf(rows.map((r) => Object.assign({}, r.result, { tube: r.printed })), file.survey && file.survey.profile.numbers);
  rows.forEach((r, i) => tubes[i] ? r.result.tube = tubes[i] : Object.assign(r, NUMBER_AMBIGUOUS));
  rows.forEach((r, i) => r.waits = waiting.includes(i));
  return rows.filter((r) => !r.code);
}

// changeOwnSite keeps the site and the answer about its numbers. It has every row judged again that is not sent yet, or that waits.
async function changeOwnSite() {
  store.set("site:" + lab, $("ownSite").value.trim());
  store.set("numbers:" + lab, $("sharedNumbers").checked ? "shared" : "");
  discardPreview();
  if (!file) return;
  for (const r of file.rows) if (r.code === NUMBER_AMBIGUOUS.code) r.code = r.message = r.fix = "";
  for (const r of file.rows) if (r.waits) r.sent = false;
  await judge();
}
