// A hospital's specimen number may be unique only at its site, and is then stored with a suffix for the site.
// So the page asks the province for the code of each printed number before it sends anything about it.
"use strict";

const NUMBER_AMBIGUOUS = {
  code: "number_ambiguous",
  message: "a site uses this number as its own, and this page names no site, so the result may count for somebody else; it is held back",
  fix: "enter the ID of the site that took the swab at the foot of this page",
};

function showOwnSite() {
  $("ownSite").value = store.get("site:" + lab) || "";
}

// codesOf returns the code of each result's tube, or "" where its number may mean another site's tube.
// numbers is the answer in the profile of the results' file, if it has one.
async function codesOf(results, numbers) {
  const site = $("ownSite").value.trim(), printed = results.map((r) => r.tube);
  if (numbers === "shared") return printed;
  if (numbers === "own" && !site) return printed.map(() => "");
  try {
    return (await patient(`/v1/results/tubes?numbers=${numbers || "unknown"}&site=${encodeURIComponent(site)}`, { body: { rows: results } })).tubes;
  } catch (e) {
    if (e.code !== "not_found") throw e;
    if (numbers === "own") throw trouble("refused", { code: "upgrade_awaited", message: "a site's own specimen numbers cannot be sent until the operator has upgraded the province" });
    return printed;
  }
}

// withCodes puts the rows of a file under the codes of their tubes, and returns the rows that can be sent.
async function withCodes(rows) {
  for (const r of rows) r.printed = r.printed || r.result.tube;
  const codes = await codesOf(rows.map((r) => Object.assign({}, r.result, { tube: r.printed })), file.survey && file.survey.profile.numbers);
  rows.forEach((r, i) => codes[i] ? r.result.tube = codes[i] : Object.assign(r, NUMBER_AMBIGUOUS));
  return rows.filter((r) => !r.code);
}

// changeOwnSite keeps the site, and has everything that is not sent yet judged again.
async function changeOwnSite() {
  store.set("site:" + lab, $("ownSite").value.trim());
  discardPreview();
  if (!file) return;
  for (const r of file.rows) if (r.code === NUMBER_AMBIGUOUS.code) r.code = r.message = r.fix = "";
  await judge();
}
