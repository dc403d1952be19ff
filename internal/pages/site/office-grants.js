// For operators: who may sign in as what. A one-time code is shown once, and kept nowhere.
"use strict";

const ROLE_PAGES = { booth: "/booth", lab: "/lab", group: "/upload", gate: "/gate", sre: "/ops", officer: "/office", approver: "/office", operator: "/office" };
const GRANT_TONES = { waiting: "warn", granted: "info", enrolled: "good", revoked: "bad", distrusted: "bad" };

// grantEnd is the term of a grant that waits: until it is confirmed, its end is that of the request.
const grantEnd = (g) => g.state === "waiting" ? ui.t("daysOnceConfirmed", g.days) : ui.time(g.until, { day: true });

function issuedCode(wish, issued) {
  const page = ROLE_PAGES[wish.roles[0]], short = issued.code.split("-").pop().toUpperCase().replace(/(.{4})(?=.)/g, "$1-");
  const address = page && location.origin + page + "#code=" + issued.code;
  return ui.notice(issued.waits ? "warn" : "good", ui.t(issued.waits ? "codeWaits" : "codeFor", wish.principal),
    ui.el("p", { id: "grantCode", class: "num" }, page ? short : issued.code),
    page && [ui.el("img", { id: "grantQR", src: drawQR(address), alt: ui.t("oneTimeCode") }), ui.el("p", { id: "grantLink" }, address)],
    ui.el("p", {}, ui.t("codeOnce")));
}

function grantForm(granted) {
  const place = ui.el("div", { role: "status" }), roles = choices("staffRoles").filter(([role]) => !["citizen", "rules", "metrics"].includes(role));
  const fields = {
    principal: input("account", { id: "grantName", maxlength: 64 }), role: ui.field({ id: "grantRole", label: ui.t("role"), options: roles }),
    division: placeInput("territory", { id: "grantPlace", required: false, value: passed.division }),
    unit: input("unit", { id: "grantUnit", required: false }), days: input("days", { type: "number", min: 1, max: 1098, value: 365 }),
  };
  const run = async (v) => {
    const wish = { principal: v.principal, roles: [v.role], division: fullCodeOf(v.division), unit: v.unit, days: Number(v.days) };
    ui.put(place);
    ui.put(place, issuedCode(wish, await write("/v1/access/grants", wish)));
    await granted();
  };
  return ui.panel({ title: ui.t("newGrant") }, inlineForm({ id: "grant", label: ui.t("grantIt"), kind: "main", fields, run }), place);
}

const mayConfirm = (g) => g.state === "waiting" && !isMe(g.by) && !isMe(g.principal);

const confirmation = (g, changed) => action("confirmGrant", () => write("/v1/access/confirmations", { grant: g.grant }).then(changed),
  { kind: "main", confirm: ui.t("sure") });

// revocation says which processes have not heard of it yet: a pass still counts there.
function revocation(g, changed) {
  const run = async (v) => {
    const result = await write("/v1/access/revocations", { what: g.grant, reason: v.reason });
    if ((result.missing || []).length) return { tone: "warn", text: ui.t("revokedNotAll", result.missing.length) };
    await changed();
  };
  return ui.el("details", {}, ui.el("summary", {}, ui.t(g.state === "waiting" ? "refuse" : "revoke")),
    inlineForm({ label: ui.t("revokeNow"), kind: "danger", fields: { reason: input("reasonWhy") }, run }));
}

const grantTable = (id, query, changed) => pagedTable("/v1/access/grants", query, "grants", {
  id, caption: ui.t("navGrants"), empty: ui.t("nobodyFits"), attrs: (g) => ({ "data-state": g.state }), columns: [
    column("principal", "account"), column("", "role", (g) => dotted(...g.roles.map((role) => word("staffRoles", role)))),
    column("", "territory", (g) => g.persons ? dotted(...g.persons) : dotted(placeName(g.division || "province"), g.unit)), column("", "grantedBy", (g) => dotted(g.by, g.confirmed_by)),
    column("", "ends", grantEnd),
    column("", "progress", (g) => [ui.tag(GRANT_TONES[g.state], word("grantStates", g.state)), " ", g.reason]),
    column("", "", (g) => [mayConfirm(g) && confirmation(g, changed), ["waiting", "granted", "enrolled", "excluded"].includes(g.state) && revocation(g, changed)]),
  ],
});

// readWaitingGrants are the grants that wait for the operator who is signed in.
const readWaitingGrants = async () => passed.name && may("operator") ? (await read("/v1/access/grants", { state: "waiting" })).grants.filter(mayConfirm) : [];

views.grants = () => {
  const found = ui.el("div"), query = {};
  const list = () => { ui.put(found, grantTable("grants", query, list)); };
  const fields = {
    principal: input("account", { id: "grantsOf", required: false }),
    state: ui.field({ label: ui.t("progress"), options: [["", ui.t("allKinds")]].concat(choices("grantStates")) }),
  };
  list();
  return [grantForm(list), ui.panel({ title: ui.t("allGrants") },
    inlineForm({ id: "findGrants", label: ui.t("filter"), fields, run: (v) => { Object.assign(query, v); list(); } }), found)];
};
