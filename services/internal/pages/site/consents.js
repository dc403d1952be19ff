// A person's consents on the phone: who holds one, giving one, and ending it. It is loaded when its part is opened.
"use strict";

fill($("consentRole"), ["community", "group", "guardian"].map((role) => element("option", "", { value: role, "data-text": role + "Consent" })));

function labelConsentForm() {
  $("consentHolderLabel").dataset.text = $("consentRole").value + "Holder";
  $("consentHint").dataset.text = $("consentRole").value + "May";
  words($("consents"));
}

function sayOfConsent(tone, text) {
  Object.assign($("consentAnswer"), { textContent: text }).dataset.tone = tone;
}

function consentItem(c, person) {
  const t = T(), guardian = c.role === "guardian", holder = guardian ? c.holder_name || spoken(t.namelessGuardian) : c.holder;
  const term = c.holder_unknown ? spoken(t.noHolder) : c.until && spoken(t.paperUntil(dated(c.until)));
  const item = element("li", [spoken(t[c.role + "Consent"]), holder, term, c.evidence].filter(Boolean).join(" · ") + " ");
  const end = () => sendConsent("/v1/consents/end", { person, [c.role]: guardian ? { person: c.holder } : c.holder }, T().consentEnded);
  item.appendChild(confirming(element("button", spoken(t.endConsent), { type: "button" }), () => T().sure, end));
  return item;
}

let consentReads = 0;
async function showConsents() {
  const p = current(), mine = ++consentReads;
  labelConsentForm();
  $("consentForm").hidden = false;
  fill($("consentList"), [element("li", spoken(T().slowNothing))]);
  const items = await readAbout("/v1/consents", p.person).then((got) => got.consents.map((c) => consentItem(c, p.person)), (e) => [element("li", signInForm.why(e))]);
  if (p === current() && mine === consentReads) fill($("consentList"), items.length ? items : [element("li", spoken(T().noRecords))]);
}

// sendConsent says done only where the province has no remark.
async function sendConsent(path, body, done) {
  const p = current(), say = (tone, text) => sayOfConsent(tone, addressed(p, text));
  $("consentSend").disabled = true;
  sayOfConsent("", "");
  try {
    const { rows } = await (await ask(path + "?ack=replicated&wait=3s", { person: body.person, body, key: newKey(), limit: 8000 })).json();
    const remark = rows.length && rows[0].code;
    say(remark ? "warn" : "good", spoken(remark ? T().consentCodes[remark] || rows[0].message : done));
    if (!remark && p === current()) $("consentHolder").value = "";
  } catch (e) {
    say(e.unsure ? "warn" : "bad", signInForm.doubted(e, spoken(T().consentCodes[e.code] || "") || signInForm.why(e)));
  }
  $("consentSend").disabled = false;
  if (p === current()) await showConsents();
}

$("consentRole").onchange = labelConsentForm;
$("consentForm").onsubmit = (event) => {
  event.preventDefault();
  const role = $("consentRole").value, typed = $("consentHolder").value.trim();
  const holder = role === "guardian" ? { document: { kind: kindOf("resident", typed), number: typed } } : typed;
  return sendConsent("/v1/consents", { person: current().person, [role]: holder }, T().consentGiven);
};
