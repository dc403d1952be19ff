// A screen is a part of the phone's page whose files are loaded when it is opened, so that a code never waits for it.
// It is <details id="NAME" data-screen>, the files NAME-texts.js and NAME.js, and its name in SCREENS of sw.js.
// NAME.js sets screens.NAME = (box, person) => {…}, which fills an empty box at each opening, and may use parts.js.
"use strict";

const screens = {}, loadedScripts = {};
const loadScript = (name) => loadedScripts[name] = loadedScripts[name] || new Promise((onload, fail) => {
  const onerror = () => { delete loadedScripts[name]; fail(trouble(navigator.onLine === false ? "offline" : "silent")); };
  document.body.appendChild(Object.assign(document.createElement("script"), { src: `/page/${name}.js`, async: false, onload, onerror }));
});

// drawScreen takes the old box out of the page: what arrives late for one person is not shown under the next.
async function drawScreen(part) {
  const box = element("div", spoken(T().slowNothing));
  if (part.children[1]) part.children[1].remove();
  if (!part.open) return;
  part.appendChild(box);
  try {
    if (lang === "hant") await loadScript("traditional-wide").catch(() => { /* some characters stay simplified */ });
    await Promise.all(["parts", part.id + "-texts", part.id].map(loadScript));
    if (box.parentNode && current()) await screens[part.id](ui.put(box), current());
  } catch (e) { box.textContent = signInForm.why(e); }
}

const runsPlaces = () => doors.list.some((d) => d.subsystem === "places");

// showPlaces draws the trip card and what searches tell, where the province has them.
function showPlaces() {
  if (runsPlaces()) Promise.all(["parts", "trips-texts", "trips", "visits-texts", "visits"].map(loadScript)).then(() => tendPlaces(), () => {});
}

for (const part of document.querySelectorAll("[data-screen]")) {
  $("lang").addEventListener("change", part.ontoggle = () => drawScreen(part));
  drawScreen(part);
}
