// The screen of a lorry's crew: applying for a pass, agreeing to one, leaving it, and its sheet.
"use strict";

screens.vehicles = async (box, p) => {
  const list = ui.el("div");
  const send = async (path, body) => {
    const got = await (await ask(`/v1/vehicles${path}?ack=replicated&wait=3s`, { person: p.person, body: { person: p.person, ...body }, key: newKey(), limit: 8000 })).json();
    await read((got.receipt || {}).level === "committed" && ui.notice("warn", "", ui.t("vehicleOneCarrier")));
    return got;
  };
  const button = (v, act, label, more) => ui.action({ label: ui.t(label), why: vehicleFault, run: () => send(`/${v.pass}/${act}`).then(() => ""), ...more });
  const item = (v) => ui.el("div", { class: "next" }, vehicleSheet(v), vehiclePrinter(v), /^(awaits|approved)/.test(v.state) && [
    v.crew.some((m) => m.own && !m.agreed) && button(v, "agreement", "vehicleAgree", { kind: "main" }), button(v, "withdrawal", "vehicleLeave", { confirm: ui.t("vehicleLeaveSure") }),
  ]);
  const read = (note) => readAbout("/v1/vehicles", p.person).then((got) => ui.put(list, note, maskedHint(got), got.passes.map(item)), (e) => ui.put(list, ui.notice("bad", "", ui.why(e))));
  ui.put(box, ui.el("p", { class: "hint" }, ui.t("vehicleConsent")), list, vehicleForm(false, (body) => send("", body), vehicleFault));
  return read();
};
