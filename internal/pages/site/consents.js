// The screen of a person's consents: who holds one, giving one, and ending it.
"use strict";

function consentItem(c, send) {
  const t = T(), guardian = c.role === "guardian", holder = guardian ? c.holder_name || spoken(t.namelessGuardian) : c.holder;
  const term = c.holder_unknown ? spoken(t.noHolder) : c.until && spoken(t.paperUntil(dated(c.until)));
  const item = element("li", [spoken(t[c.role + "Consent"]), holder, term, c.evidence].filter(Boolean).join(" · ") + " ");
  const end = () => send("/v1/consents/end", { [c.role]: guardian ? { person: c.holder } : c.holder }, t.consentEnded);
  item.appendChild(confirming(element("button", spoken(t.endConsent), { type: "button" }), () => T().sure, end));
  return item;
}

screens.consents = (box, p) => {
  const list = ui.el("ul", { id: "consentList", class: "rows" }), hint = ui.el("p", { class: "hint" }), answer = ui.el("p", { id: "consentAnswer", class: "answer", role: "status" });
  const role = ui.field({ id: "consentRole", label: ui.t("consentTo"), options: ["community", "group", "vaccines", "guardian"].map((r) => [r, ui.t(r + "Consent")]) });
  const holder = ui.field({ id: "consentHolder", required: true, maxlength: 64, autocapitalize: "none", spellcheck: false });
  const button = ui.el("button", { id: "consentSend", type: "submit", class: "main" }, ui.t("giveConsent"));
  const say = (tone, text) => box.parentNode ? ui.put(ui.set(answer, { "data-tone": tone }), text) : ui.put($("fault"), addressed(p, text));

  let reads = 0;
  const read = async () => {
    const mine = ++reads;
    fill(list, [element("li", ui.t("slowNothing"))]);
    const items = await readAbout("/v1/consents", p.person).then((got) => got.consents.map((c) => consentItem(c, send)), (e) => [element("li", signInForm.why(e))]);
    if (mine === reads) fill(list, items.length ? items : [element("li", ui.t("noRecords"))]);
  };

  // send says done only where the province has no remark.
  const send = async (path, body, done) => {
    button.disabled = true;
    say("", "");
    try {
      const { rows } = await (await ask(path + "?ack=replicated&wait=3s", { person: p.person, body: { person: p.person, ...body }, key: newKey(), limit: 8000 })).json();
      const remark = rows.length && rows[0].code;
      say(remark ? "warn" : "good", spoken(remark ? T().consentCodes[remark] || rows[0].message : done));
      if (!remark) holder.input.value = "";
    } catch (e) {
      say(e.unsure ? "warn" : "bad", signInForm.doubted(e, spoken(T().consentCodes[e.code] || "") || signInForm.why(e)));
    }
    button.disabled = false;
    if (box.parentNode) await read();
  };

  const onsubmit = (event) => {
    event.preventDefault();
    const number = holder.input.value.trim(), to = role.input.value;
    return send("/v1/consents", { [to]: to === "guardian" ? { document: { kind: kindOf("resident", number), number } } : number }, T().consentGiven);
  };
  (role.input.onchange = () => {
    ui.put(holder.firstChild, ui.t(role.input.value + "Holder"));
    ui.put(hint, ui.t(role.input.value + "May"));
  })();
  ui.put(box, list, ui.el("form", { onsubmit }, role, hint, holder, button, answer));
  return read();
};
