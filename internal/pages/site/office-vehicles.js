// Vehicle passes: applying, entering an agreement, approving, revoking and printing.
"use strict";

const VEHICLES_COUNTED_EVERY = 300e3, VEHICLE_PAGES = 4;
let vehicleCount = { n: 0, at: -Infinity };

// readWaitingVehicles finds the passes that wait for an approver. The route has no filter, so it reads a few pages at most.
async function readWaitingVehicles() {
  const passes = [];
  let after, pages = 0;
  do {
    const page = await read("/v1/vehicles/office", { division: me.source.padEnd(6, "0"), after, limit: 500 });
    passes.push(...page.passes.filter((v) => v.state === "awaits_office"));
    after = page.next;
  } while (after && ++pages < VEHICLE_PAGES);
  vehicleCount = { n: passes.length, at: performance.now() };
  return { passes, more: Boolean(after) };
}

async function countWaitingVehicles() {
  if (may("approver") && performance.now() - vehicleCount.at > VEHICLES_COUNTED_EVERY) {
    vehicleCount.at = performance.now();
    await readWaitingVehicles().catch(() => { /* the inbox says so */ });
  }
  return vehicleCount.n;
}

function vehicleDetails(v) {
  const sheet = ui.el("div", {}, vehicleSheet(v), vehiclePrinter(v));
  const send = async (act, values) => {
    const receipt = await writeToBoth(`/v1/vehicles/${v.pass}/${act}`, signed(values));
    vehicleCount.at = -Infinity;
    read("/v1/vehicles/office", { pass: v.pass }).then(({ passes }) => ui.put(sheet, passes.map(vehicleSheet), passes.map(vehiclePrinter)), () => { /* the answer stands */ });
    return receipt;
  };
  return [backTo("vehicles"), ui.el("div", { class: "panel" }, sheet,
    v.state === "awaits_crew" && may("officer") && [ui.el("p", { class: "hint" }, ui.t("vehicleConsent")), inlineForm({
      id: "vehicleEnter", label: ui.t("vehicleEnter"), fields: { number: input("number") }, run: async ({ number }) => outcome(await send("agreement", { document: vehicleDocument(number) })),
    })],
    v.state === "awaits_office" && may("approver") && decision({ id: "vehicleApprove", label: ui.t("vehicleApprove"), kind: "main", run: () => send("approval") }),
    /^(awaits|approved)/.test(v.state) && decision({ id: "vehicleRevoke", label: ui.t("vehicleRevoke"), confirm: ui.t("sure"), fields: { reason: input("vehicleWhy") }, run: (values) => send("revocation", values) }))];
}

views.vehicles = async (pass) => {
  const [one] = pass ? (await read("/v1/vehicles/office", { pass })).passes : [], list = ui.el("div");
  if (one) return vehicleDetails(one);
  const state = input("progress", { options: [["", ui.t("allKinds")]].concat(choices("vehicleStates")), required: false, onchange: () => draw() });
  const load = async (after) => {
    const { passes, next } = await read("/v1/vehicles/office", { division: me.source.padEnd(6, "0"), after, limit: !state.input.value && PAGE_ROWS });
    const rows = passes.filter((v) => v.state.startsWith(state.input.value));
    return rows.length || !next ? { rows, next } : load(next);
  };
  const draw = () => ui.put(list, ui.table({ id: "vehicles", caption: ui.t("navVehicles"), empty: ui.t("noVehicles"), why: refusal, load, columns: [
    column("", "vehicleFields.plate", (v) => link("vehicles/" + v.pass, v.plate)), column("", "vehicleFields.route", vehicleRoute),
    column("", "vehicleFields.dates", (v) => v.from + " – " + v.until), column("", "progress", vehicleState),
  ] }));
  const apply = (body) => writeToBoth("/v1/vehicles", signed(body)).then((receipt) => { draw(); return receipt; });
  return [ui.el("div", { class: "panel" }, state, draw()), may("officer") && ui.panel({ title: ui.t("vehicleApply") }, vehicleForm(true, apply, refusal))];
};
