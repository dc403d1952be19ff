// The sheet of a vehicle pass and the form that applies for one, for the phone and the office.
"use strict";

const vehicleFault = (e) => T().vehicleCodes[e.code] && ui.t("vehicleCodes." + e.code);
const vehicleState = (v) => ui.tag({ approved: "good", awaits_crew: "info", awaits_office: "warn" }[v.state], ui.t("vehicleStates." + v.state));
const vehicleRoute = (v) => routeEndName(v.origin) + " → " + routeEndName(v.destination);
const vehicleDocument = (number) => number ? { kind: kindOf("resident", number), number } : undefined;

function vehicleSheet(v) {
  const crew = v.crew.map((m) => [m.number, " ", m.entered_by ? ui.t("vehicleEntered", m.entered_by.replace(/^@/, "")) : ui.t(m.agreed ? "vehicleAgreed" : "vehicleUnagreed"), ui.el("br")]);
  const facts = { route: vehicleRoute(v), via: v.via, cargo: v.cargo, dates: v.from + " – " + v.until, crew, office: placeOf(v.office) };
  return ui.el("div", { "data-plate": v.plate, "data-state": v.state }, ui.el("p", {}, ui.el("strong", {}, v.plate), " ", vehicleState(v), " ", v.reason),
    ui.facts(Object.entries(facts).map(([name, value]) => value && [ui.t("vehicleFields." + name), value])),
    v.token && [ui.el("img", { src: drawQR(v.token), alt: ui.t("navVehicles"), "data-token": v.token }), ui.el("p", { class: "hint" }, ui.t("vehicleSheetSays"))]);
}

function printVehicle(v) {
  const sheet = document.body.appendChild(ui.el("div", { class: "vehiclePaper" }, ui.el("h1", {}, ui.t("navVehicles")), vehicleSheet(v), v.pass));
  document.body.classList.add("printsVehicle");
  addEventListener("afterprint", () => { sheet.remove(); document.body.classList.remove("printsVehicle"); }, { once: true });
  sheet.querySelector("img").onload = () => print();
}

const vehiclePrinter = (v) => v.token && ui.action({ label: ui.t("vehiclePrint"), run: () => printVehicle(v) });

// vehicleForm asks for the driver too in an office. send answers with the receipt.
function vehicleForm(inOffice, send, why) {
  const needed = ["plate", "origin", "destination", "from", "until"].concat(inOffice ? "document" : []), names = needed.concat("mate", "second_mate", "via", "cargo");
  const days = { from: civilDay(time.now()), until: civilDay(time.now() + 6 * 86400e3) };
  const readers = { origin: routeEndCode, destination: routeEndCode, document: vehicleDocument, mate: vehicleDocument, second_mate: vehicleDocument };
  const fields = names.map((name) => ui.field({ label: ui.t("vehicleFields." + name), required: needed.includes(name),
    list: readers[name] === routeEndCode && placeList("routeEnds"), ...(days[name] ? { type: "date", value: days[name] } : { maxlength: 100 }) }));
  const form = ui.el("form", { id: "vehicleApply", class: inOffice && "inline" }, fields, ui.action({ label: ui.t(inOffice ? "vehicleApply" : "vehicleApplyOwn"), type: "submit", kind: "main" }));
  return [ui.el("p", { class: "hint" }, ui.t("vehicleHint")), ui.act(form, async () => {
    const { rows } = await send(Object.assign({}, ...names.map((name, i) => ({ [name]: (readers[name] || String)(fields[i].input.value.trim()) }))));
    const remark = (rows || []).map(vehicleFault).find(Boolean);
    return remark ? { tone: "warn", text: remark } : ui.t("vehicleApplied");
  }, { why })];
}

document.head.appendChild(ui.el("link", { rel: "stylesheet", href: "/page/vehicles.css" }));
