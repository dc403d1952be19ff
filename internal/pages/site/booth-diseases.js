// What the next tube's swabs are for. A tube keeps its disease; without one it is for COVID-19.
"use strict";

let diseases = store.read("diseases", []); // {id, name, outbreak}, as the province last said
let nextDisease = store.read("disease", "");

function diseaseName(id) {
  const d = diseases.find((other) => other.id === id);
  return !id ? ui.t("covid") : !d ? id : (lang === "en" ? d.name.en : spoken(d.name.zh)) + (d.outbreak ? "" : ui.t("noOutbreak"));
}

// The choice stays when its outbreak ends: else its swabs would be COVID-19's, and nobody would have said so.
const diseaseChoices = () => Array.from(new Set([""].concat(diseases.filter((d) => d.outbreak).map((d) => d.id), nextDisease)));

function drawDiseases() {
  ui.put($("disease"), diseaseChoices().map((id) => ui.el("option", { value: id }, diseaseName(id))));
  $("disease").value = nextDisease;
}

async function learnDiseases() {
  const answer = await ask("/v1/tests", { subsystem: "nucleic", limit: 4000 }).then((r) => r.json()).catch(() => null);
  const next = answer && answer.diseases.map(({ id, name, outbreak }) => ({ id, name, outbreak }));
  if (!next || JSON.stringify(next) === JSON.stringify(diseases)) return;
  store.write("diseases", diseases = next);
  drawDiseases();
  show();
}

$("disease").onchange = () => { store.write("disease", nextDisease = $("disease").value); $("text").focus(); };
