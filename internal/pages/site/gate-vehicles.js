// The gate's check of a vehicle pass. Without a network a sheet proves that it was issued, and never lets pass by itself.
"use strict";

const PLATE_SHOWN = 10e3; // to compare it with the vehicle

// parseSheet is what display/token writes; null for anything else.
function parseSheet(text) {
  try {
    const envelope = parseEnvelope(text), [issuer, issued, from, until, , ...texts] = envelope.values;
    const [plate, origin, destination, crew] = texts.map((bytes) => new TextDecoder().decode(bytes));
    return { ...envelope, issuer, issued, sheet: { plate, origin, destination, crew, from: civilDay(1000 * from), until: civilDay(1000 * until - 1) } };
  } catch (e) {
    return null;
  }
}

async function sheetOffline(text) {
  const read = parseSheet(text), fault = read ? await signatureFault(read, read, keys.keys) : "malformed";
  if (fault) return { reason: fault };
  const { sheet } = read, today = civilDay(time.now()), untimely = today > sheet.until ? "expired" : today < sheet.from && "not_yet_valid";
  return { sheet, instruction: untimely ? "stop" : "ask", reason: untimely || "offline" };
}

async function checkVehicle(token) {
  const t = T(), mine = checks;
  const rule = followsProvince() ? { valid_test: true } : { negative_within_h: requiredHours() };
  let answer;
  shown = { claims: null, token: "", at: 0 };
  try {
    answer = await (await ask("/v1/vehicles/verify", { body: { token, ...rule }, ...QUICK })).json();
  } catch (e) {
    if (mine !== checks) return;
    if (e.signedOut || /_forbidden$/.test(e.code)) return say("none", "", t.deviceTrouble, t.errors[e.code]);
    if (!keys.keys.length || time.now() - keys.at > KEYS_LAST) return unsure(keys.keys.length ? t.keysOld : t.keysNone);
    answer = await sheetOffline(token);
  }
  if (mine !== checks) return;
  const { sheet: s, instruction, reason } = answer;
  if (!s) return refuse(reason);
  const [colour, what, sound] = { pass: ["green", t.pass, "good"], stop: ["red", t.stop, "bad"] }[instruction] || ["unknown", t.scanCrew, "ask"];
  say(colour, SHAPES[colour], what, [s.plate, routeEndName(s.origin) + " → " + routeEndName(s.destination), s.from + " – " + s.until, t.crewEnding(s.crew)].join(" · "));
  $("step").textContent = spoken(t.vehicleSteps[reason || "pass"]);
  answered(sound, PLATE_SHOWN);
}
