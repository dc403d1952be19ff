// Where data comes from: suppliers of lists, and the provinces that are trusted.
"use strict";

const MAX_CARD = 1 << 16;
const byMe = (values) => Object.assign({ operator: me.operator }, values);
const folded = (label, ...children) => ui.el("details", {}, ui.el("summary", {}, ui.t(label)), children);
const silenceTag = (s) => ui.tag(s.silent ? "bad" : "good", ui.t(s.silent ? "isSilent" : "onTime"));
const decidesForAll = () => may("operator") && wholeProvince();
// civilMoment is what a field of date and time says, in the province's zone.
const civilMoment = (text) => text ? new Date(text.slice(0, 16) + ":00+08:00").toJSON() : undefined;
const momentField = (label, more) => input(label, Object.assign({ type: "datetime-local" }, more));
const choiceField = (label, options, id) => ui.field({ id, label: ui.t(label), required: true, options });
const readSuppliers = () => read("/v1/suppliers").then((got) => got.suppliers);

// deliveryForm records a list as a supplier's, or without one that a supplier had nothing new.
function deliveryForm(all, list, changed) {
  const own = all.filter((s) => s.kind === "supplier" && (!signIn.enforced() || inTerritory(s.source)));
  return may("officer") && own.length > 0 && ui.panel({ title: ui.t(list ? "listOfSupplier" : "supplierHadNobody"), hint: ui.t(list ? "deliveryHint" : "hadNobodyHint") }, inlineForm({
    id: "delivery", label: ui.t("recordDelivery"),
    fields: { supplier: choiceField("supplier", [["", ""]].concat(own.map((s) => [s.id, nameIn(s.name)]))), at: momentField("dataAsOf", { required: false }) },
    run: (v) => sendAndRead("/v1/suppliers/deliveries", { supplier: v.supplier, list, as_of: civilMoment(v.at) }, changed),
  }));
}

async function sendAndRead(path, body, changed) {
  const said = outcome(await writeToBoth(path, byMe(body)));
  if (changed) await changed().catch(() => { /* the answer stands, beside the old table */ });
  return said;
}

const supplierTable = () => ui.table({
  id: "supplierTable", caption: ui.t("suppliers"), empty: ui.t("noSuppliers"), columns: [
    column("id", "supplier", (s) => dotted(nameIn(s.name), s.id)), column("source", "takenBy", (s) => placeName(s.source)),
    column("as_of", "dataAsOf", (s) => ui.time(s.as_of)), column("due_at", "nextDue", (s) => ui.time(s.due_at)),
    column("", "progress", (s) => [silenceTag(s), " ", s.waiting && (may(...DESK) ? link("lists/" + s.waiting, ui.t("listUnapproved")) : ui.t("listUnapproved"))]),
    decidesForAll() && column("", "", (s) => folded("retireSupplier", decision({
      label: ui.t("retireSupplier"), fields: { approver: approverField() }, run: (v) => writeToBoth("/v1/suppliers/retirements", byMe(Object.assign({ supplier: s.id }, v))),
    }))),
  ].filter(Boolean),
});

const supplierForm = (changed) => folded("nameSupplier", inlineForm({
  id: "nameSupplier", label: ui.t("submitIt"),
  fields: {
    supplier: input("supplierId", { maxlength: 32 }), zh: input("nameChinese", { maxlength: 21 }), en: input("nameEnglish", { required: false, maxlength: 64 }),
    hours: input("dueHours", { type: "number", min: 1, max: 744, value: 24 }),
    source: placeInput("takenBy", { required: false }), approver: approverField(),
  },
  run: (v) => sendAndRead("/v1/suppliers/names", {
    supplier: v.supplier, name: { zh: v.zh, en: v.en }, due_hours: Number(v.hours), source: v.source && codeOf(v.source).padEnd(6, "0"), approver: v.approver,
  }, changed),
}));

const peerTable = () => ui.table({
  id: "peerTable", caption: ui.t("peers"), empty: ui.t("noPeerTrusted"), columns: [
    column("id", "peer", (p) => [callLink(dotted(nameIn(p.name), p.id), p.telephone), " ", p.hub && ui.tag("info", ui.t("theHub"))]),
    column("as_of", "lastHeard", (p) => ui.time(p.as_of)),
    column("", "progress", (p) => [silenceTag(p), " ", (p.missing_days || []).length > 0 && ui.tag("warn", ui.t("daysMissing", p.missing_days.join(" ")))]),
  ].concat(!decidesForAll() ? [] : [
    column("", "askedToday", (p) => ui.number(p.asked_today) + " / " + ui.number(p.quota)), column("", "fingerprint", (p) => ui.el("code", {}, p.fingerprint)),
    column("", "", (p) => folded("distrust", ui.el("p", {}, ui.t("distrustMeans")), decision({
      label: ui.t("distrust"), kind: "danger", fields: { reason: input("reasonWhy"), approver: approverField() },
      run: (v) => writeToBoth("/v1/exchange/distrust", byMe(Object.assign({ province: p.id }, v))),
    }))),
  ]),
});

function trustForm(changed) {
  const file = input("peerCard", { id: "peerCard", type: "file" }), hub = ui.field({ label: ui.t("isHub"), type: "checkbox" });
  return folded("trustPeer", ui.el("p", { class: "hint" }, ui.t("trustHint")), inlineForm({
    id: "trustPeer", label: ui.t("submitIt"),
    fields: { file, quota: input("peerQuota", { type: "number", min: 1, required: false }), hub, approver: approverField() },
    run: async (v) => file.input.files[0].size > MAX_CARD ? { tone: "bad", text: ui.t("noCard") } : sendAndRead("/v1/exchange/trust", {
      card: await new Response(file.input.files[0]).text(), hub: hub.input.checked, quota: Number(v.quota) || undefined, approver: v.approver,
    }, changed),
  }));
}

views.peers = async () => {
  const suppliers = supplierTable(), peers = peerTable();
  const load = async () => {
    const [all, ...more] = await Promise.all([readSuppliers(), read("/v1/peers"), decidesForAll() ? read("/v1/exchange") : { peers: [] }]);
    suppliers.set(all.filter((s) => s.kind === "supplier"));
    peers.set(all.filter((s) => s.kind === "peer").map((s) => Object.assign({}, ...more.map((got) => got.peers.find((p) => p.province === s.id)), s)));
    return all;
  };
  const all = await load();
  return [
    ui.panel({ title: ui.t("suppliers"), hint: ui.t("silenceMeans") }, suppliers, decidesForAll() && supplierForm(load)), deliveryForm(all, undefined, load),
    ui.panel({ title: ui.t("peers") }, peers, decidesForAll() && trustForm(load)),
  ];
};
