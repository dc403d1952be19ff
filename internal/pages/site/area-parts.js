// What the phone and the office both show of risk areas.
"use strict";

async function readAreas(query) {
  const page = await (await ask("/v1/areas?" + new URLSearchParams(query), { pass: "", limit: 8000 })).json().catch(() => Promise.reject(trouble("silent")));
  if (page.next) page.areas = page.areas.concat((await readAreas({ ...query, after: page.next })).areas);
  return page;
}

const gradeTag = (grade) => grade && ui.tag(grade === "high" ? "bad" : "warn", ui.t("areaGrades." + grade));
const areasBasis = ({ edition, stale }) => [stale && ui.notice("warn", "", ui.t("areasStale")),
  ui.el("p", { class: "hint" }, ui.t("editionStates." + (edition ? edition.state : "none"), edition && ui.when(edition.published)))];

// flatRings are a polygon's rings in metres east and south of a point.
const flatRings = (rings, [lon, lat]) => rings.map((ring) => ring.map(([x, y]) => [111200 * (x - lon) * Math.cos(lat * Math.PI / 180), 111200 * (lat - y)]));

// areaOutline draws a shape, north up.
function areaOutline(shape, label) {
  const svg = (tag, attributes) => ui.set(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes);
  const rings = flatRings([].concat(...shape.coordinates), shape.coordinates[0][0][0]);
  const [xs, ys] = [0, 1].map((i) => [].concat(...rings).map((p) => p[i])), [x, y] = [Math.min(...xs), Math.min(...ys)];
  return ui.el("div", {}, ui.put(svg("svg", { width: 120, height: 90, role: "img", "aria-label": label, viewBox: [x, y, Math.max(...xs) - x, Math.max(...ys) - y].join(" ") }),
    svg("path", { d: rings.map((ring) => "M" + ring.join("L")).join(""), fill: "currentColor", "fill-opacity": 0.4, "fill-rule": "evenodd" })));
}
