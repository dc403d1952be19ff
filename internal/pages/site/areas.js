// The screen of risk areas. The position is neither sent nor stored: the phone fetches the province's outlines.
"use strict";

const NEAR_METRES = 1000, NEAR_TIME = 3600e3;

// metresTo is the distance from [longitude, latitude] to a shape; 0 inside it.
const metresTo = (shape, here) => Math.min(...shape.coordinates.map((polygon) => {
  let inside = false, least = Infinity;
  for (const ring of flatRings(polygon, here)) {
    ring.slice(1).forEach(([x, y], i) => {
      const dx = ring[i][0] - x, dy = ring[i][1] - y, along = Math.max(0, Math.min(1, -(x * dx + y * dy) / (dx * dx + dy * dy)));
      least = Math.min(least, Math.hypot(x + along * dx, y + along * dy));
      if (y > 0 !== ring[i][1] > 0 && x - y * dx / dy > 0) inside = !inside;
    });
  }
  return inside ? 0 : least;
}));

const areaItem = (a) => ui.el("div", { class: "next", "data-area": a.area }, gradeTag(a.grade), " ", ui.el("strong", {}, a.words),
  a.metres >= 0 && ui.el("p", {}, a.metres ? ui.t("areaMetres", Math.ceil(a.metres / 50) * 50) : ui.t("inArea")),
  ui.el("p", { class: "hint" }, [placeOf(a.division), ui.t("areaStates." + a.state)].join(" · ")),
  ui.el("p", { class: "hint" }, ui.when(a.from), " – ", ui.when(a.until)));

const nationalItem = (p) => ui.el("div", { class: "next" }, gradeTag(p.grade), " ", ui.el("strong", {}, p.city, " ", p.county !== p.city && p.county), " ", ui.t("nAreas", p.count),
  (p.words || []).map((words) => ui.el("p", {}, words)));

screens.areas = async (box, shown) => {
  const list = ui.el("div", { id: "areaList" }), counties = Object.keys(PLACES).filter((code) => code.length === 6), own = counties[0].slice(0, 2) + "0000";
  const where = ui.field({ id: "areasOf", label: ui.t("areasOf"), value: shown.last && shown.last.answer.areas_in || own,
    options: [[own, provinceName(own)]].concat(counties.map((code) => [code, placeOf(code.slice(0, 4)) + " " + placeOf(code)]), provinceChoices().filter(([code]) => code && code !== own)) });
  const draw = where.input.onchange = async () => {
    const division = where.input.value, got = await readAreas({ division }).catch((e) => e);
    if (division !== where.input.value) return;
    if (!got.areas) return ui.put(list, ui.notice("warn", "", ui.why(got)));
    const known = division.slice(0, 2) === own.slice(0, 2) || got.edition && got.edition.state !== "lapsed";
    ui.put(list, got.areas.map(areaItem), known && !got.areas.length && !got.national.length && ui.el("p", {}, ui.t("noAreas")), areasBasis(got), got.national.map(nationalItem));
  };
  const around = async () => {
    const here = navigator.geolocation && await new Promise((done) => navigator.geolocation.getCurrentPosition(({ coords }) => done(coords.accuracy <= NEAR_METRES && [coords.longitude, coords.latitude]), () => done(null), { timeout: 15000, enableHighAccuracy: true }));
    if (!here) return { tone: "warn", text: ui.t("areaNoPosition") };
    const got = await readAreas({}), drawn = got.areas.filter((a) => a.shape), until = time.now() + NEAR_TIME;
    const near = drawn.map((a) => ({ ...a, metres: metresTo(a.shape, here) })).filter((a) => a.metres <= NEAR_METRES).sort((a, b) => a.metres - b.metres);
    paceAsked = (seconds) => near.some((a) => a.state === "in_force") && time.now() < until && seconds <= 30 ? Math.min(seconds, got.refresh_near_s) : seconds;
    where.input.value = "";
    ui.put(list, near.map(areaItem), areasBasis(got));
    return { tone: near.length ? "warn" : "info", text: ui.t("areasAroundFound", near.length, got.areas.length - drawn.length + got.national.length) };
  };
  ui.put(box, ui.action({ id: "areasAround", label: ui.t("areasAround"), kind: "main", run: around }), ui.el("p", { class: "hint" }, ui.t("areaPositionStays")),
    where, list, ui.el("p", { class: "hint" }, ui.t("areasColourNobody")));
  await draw();
};
