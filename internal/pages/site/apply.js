// What the phone's page has beside the code: the application of somebody who has not applied, and
// the devices on which a person is signed in.
"use strict";

screens.apply = (box, p) => {
  $("applyNumberLine").hidden = Boolean(typedDocuments[p.person]);
  $("applyKindLine").hidden = Boolean(p.paper); // a sign-in by link or provider has not asked for the kind
  $("applyCountryLine").hidden = true;
  fill($("applyKind"), Array.from($("kind").options, (option) => option.cloneNode(true)));
  $("applyForm").reset();
  $("applyPhone").required = Boolean(p.applied); // an empty field would remove the stored telephone
  $("applyFault").textContent = "";
  const counties = Object.keys(PLACES).filter((code) => code.length === 6);
  fill($("applyCounty"), [element("option", "", { value: "" })].concat(counties.map((code) => element("option", placeOf(code.slice(0, 4)) + " " + placeOf(code), { value: code }))));
  offerTownships();
};

$("applyKind").onchange = () => { $("applyCountryLine").hidden = $("applyKind").value !== "passport"; };

$("applyForm").onsubmit = async (event) => {
  event.preventDefault();
  const p = current(), number = $("applyNumber").value, owner = session.read().owner;
  const kind = kindOf($("applyKind").value, number), country = kind === "passport" ? $("applyCountry").value.trim().toUpperCase() : undefined;
  const document = typedDocuments[p.person] || Object.assign({ kind, country, number }, p.paper);
  const body = { document, name: $("applyName").value, phone: $("applyPhone").value, division: $("applyTownship").value || $("applyCounty").value };
  if (document.kind === "guardian_child" && session.has(p.person) && owner !== p.person) body.guardian = { person: owner };
  try {
    await ask("/v1/citizens?ack=replicated&wait=3s", { person: p.person, body, key: newKey(), limit: 8000 });
    delete typedDocuments[p.person];
    Object.assign(p, { applied: true, name: "" }); // without a name, the refresh reads the new name and county
    goHome();
    await refresh();
  } catch (e) { $("applyFault").textContent = signInForm.doubted(e, signInForm.why(e.code === "scope_forbidden" ? trouble("refused", { code: "other_document" }) : e)); }
};

// showDevices lists a person's sessions, after an act on them if one is given.
async function showDevices(act) {
  const t = T(), person = current().person;
  try {
    const done = act ? await (await act()).json() : {};
    const listed = await session.list(person);
    if (person !== current().person) return;
    fill($("deviceList"), listed.sessions.map((s) => {
      const item = element("li", [s.current ? spoken(t.thisPhone) : s.platform, spoken(t.since(civilDay(Date.parse(s.at)))), s.issuer].filter(Boolean).join(" · ") + " ");
      if (!s.current) item.appendChild(confirming(element("button", spoken(t.shutOut), { type: "button" }), () => t.sure, () => showDevices(() => session.end(person, s.session))));
      return item;
    }));
    $("deviceFault").textContent = done.unconfirmed ? spoken(t.shutOutUnconfirmed) : listed.more || listed.unconfirmed ? spoken(t.moreDevices) : "";
  } catch (e) { $("deviceFault").textContent = signInForm.why(e); }
}

screens.devices = () => {
  fill($("deviceList"), []);
  return showDevices();
};
