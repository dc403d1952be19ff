// For booths and offices: whoever has seen a person's document issues the slip with which that
// person signs in on a phone. An officer can also shut all of the person's phones out.
"use strict";

function buildSlipPart(parent) {
  const labelled = (text, control) => {
    const label = element("label", "");
    fill(label, [element("span", "", { "data-text": text }), control]);
    return label;
  };
  const part = element("details", "", { id: "slipPart" }), form = element("form", ""), kind = element("select", "", { id: "slipKind" });
  const number = element("input", "", { id: "slipNumber", required: "", maxlength: "128", autocomplete: "off", spellcheck: "false" });
  const country = element("input", "", { maxlength: "3", placeholder: "KOR", autocomplete: "off" }), countryLine = labelled("country", country);
  const digits = element("strong", "", { id: "slipDigits" }), said = element("p", "", { id: "slipSaid", role: "status" });
  const picture = element("div", "");
  const say = (text, issued) => {
    said.textContent = text;
    digits.textContent = issued ? issued.slip : "";
    const link = issued && `${location.origin}/#slip=${issued.slip}&person=${issued.person}`;
    fill(picture, issued ? [element("img", "", { id: "slipQR", src: drawQR(link), alt: spoken(T().slipTitle) })] : []);
  };
  const attempt = (path, more, answered) => {
    const document = (readPassport(number.value) || {}).document || { kind: kindOf(kind.value, number.value), number: number.value, country: country.value.trim().toUpperCase() };
    say("");
    ask(path, { body: Object.assign({ document }, more), limit: 8000 }).then((r) => r.json()).then((answer) => {
      answered(answer, plainNumber(document.kind, document.number).slice(-4));
      if (answer.doubtful) said.textContent = spoken(T().slipDoubtful) + " " + said.textContent;
      form.reset();
      number.blur(); // the next scan is a swab again
      kind.onchange();
    }, (e) => say(((e.problem || {}).details || {}).office && window.refusal ? refusal(e) : signInForm.why(e))); // the office's page names the county
  };
  fill(kind, ["resident", "hk_macau_permit", "taiwan_permit", "residence_permit", "foreign_permanent", "passport", "birth_certificate", "guardian_child"].map((k) => element("option", "", { value: k, "data-text": k })));
  (kind.onchange = () => { countryLine.hidden = kind.value !== "passport"; })();
  fill(form, [element("p", "", { class: "hint", "data-text": "slipHint" }), labelled("kind", kind), countryLine, labelled("number", number), element("button", "", { type: "submit", class: "main", "data-text": "issueSlip" })]);
  form.onsubmit = (event) => {
    event.preventDefault();
    const staff = signIn.roles[0] === "booth" ? store.read("booth", {}).operator : undefined;
    attempt("/v1/slips", { operator: staff }, (a, tail) => say(spoken(T().slipFor(tail, location.host, clock(Date.parse(a.until)))), a));
  };
  if (signIn.roles[0] === "officer") {
    const shutOut = () => attempt("/v1/sessions/endings", { session: "others" }, (a) => say(spoken(a.unconfirmed ? T().shutOutUnconfirmed : T().shutOutAll(a.ended))));
    form.appendChild(confirming(element("button", "", { id: "slipShutOut", type: "button", "data-text": "lostPhone" }), () => T().sure, shutOut));
  }
  part.ontoggle = () => say(""); // the next person does not see it
  fill(part, [element("summary", "", { "data-text": "slipTitle" }), form, picture, digits, said]);
  parent.insertBefore(part, parent.lastElementChild);
  words(part);
}

if (passClaims().roles.indexOf(signIn.roles[0]) >= 0) buildSlipPart($("work"));
