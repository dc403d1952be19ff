// Doses at a booth: the vaccine is set once, then each scan is a dose.
"use strict";

const DOSE_UNDO = 30000; // a dose is sent after so long, and until then undone without a trace
const VACCINE_FIELDS = ["product", "batch", "dose"];

async function addDose(who) {
  const [product, batch, number] = VACCINE_FIELDS.map((id) => $(id).value.trim()), dose = Number(number), mark = markOf(who);
  const wrong = !product ? "product" : !batch ? "batch" : !(Number.isInteger(dose) && dose >= 1 && dose <= 20) && "dose";
  if (wrong) return say("bad", "vaccineFirst");
  if (shift.doses.some((d) => d.mark === mark && (d.product || product) === product && civilDay(d.at) === today() && !isRefused(d))) return say("bad", "dosedBefore");
  const d = { at: time.now(), tail: tailOf(who), mark, product, dose, batch };
  const body = Object.assign({ product, batch, dose, site: place.site, day: today(), operator: place.operator }, who);
  d.id = (await enqueue("/v1/doses", body, { subsystem: "vaccine", due: Date.now() + DOSE_UNDO, note: d.tail })).id;
  shift.doses.push(d);
  actions.dosed(d);
  keepShift();
  readBack(d, who, () => ui.t("dosed", nameOf(d), dose));
}

const canUndoDose = (d) => Boolean(d && entryOf(d.id)) && (isRefused(d) ? !entryOf(d.id).mayBeHeld : !entryOf(d.id).tried);

async function dropDose(d) {
  await queue.drop(entryOf(d.id));
  shift.doses = shift.doses.filter((other) => other !== d);
  actions.doseDropped(d);
  keepShift();
}

async function undoDose(d) {
  if (!canUndoDose(d)) return say("bad", "doseSent");
  await dropDose(d);
  say("ask", "undone", nameOf(d));
}

const doseTable = $("given").appendChild(ui.table({
  caption: () => ui.t("boothViews.doses"), empty: () => ui.t("noDosesToday"), size: 10,
  columns: [
    { label: () => ui.t("personWord"), cell: (d) => [nameOf(d), " ", d.red && ui.colour("red", ui.t("redWord"))] },
    { label: () => ui.t("doseNumber"), cell: (d) => [d.product, d.dose, d.batch].filter(Boolean).join(" · ") },
    { label: () => ui.t("stateWord"), cell: (d) => [clock(d.at), " ", deliveryTag(d)] },
    { cell: (d) => canUndoDose(d) && press("undoDose", () => undoDose(d)) },
  ],
}));

for (const id of VACCINE_FIELDS) {
  $(id).value = store.get("vaccine-" + id) || $(id).value;
  $(id).onchange = () => {
    if (endsInPerson($(id).value)) {
      $(id).value = "";
      say("bad", "scannedIntoVaccine");
    }
    store.set("vaccine-" + id, $(id).value);
  };
  $(id).onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    $("text").focus();
  };
}
