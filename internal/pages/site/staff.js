// What only staff pages need: probing the line, and reading what scanners type. Phones do not download it.
"use strict";

const IDLE_AFTER = 120e3, PROBE_AFTER = 30e3;

// A staff page that is in use probes after PROBE_AFTER without an answer, and every two seconds while nobody answers.
Object.assign(line, {
  idle: () => performance.now() - line.used > IDLE_AFTER,
  // poll runs a task while the page is visible: every so many milliseconds, and ten times more rarely while nobody uses it.
  poll(task, every) {
    let skipped = 0;
    setInterval(() => {
      if (document.hidden || (line.idle() && ++skipped < 10)) return;
      skipped = 0;
      task();
    }, every);
  },
  watch(subsystem, changed) {
    line.subsystem = subsystem;
    line.changed = changed;
    line.used = performance.now();
    for (const kind of ["pointerdown", "touchstart", "keydown", "click", "submit"]) addEventListener(kind, () => { line.used = performance.now(); });
    const look = () => {
      const quiet = !line.heard || performance.now() - line.heard > PROBE_AFTER;
      const due = line.kind || (quiet && !line.idle());
      if (document.hidden || !due) return;
      ask("/livez", { subsystem, limit: 1200, pass: "" }).catch(() => { /* line has it */ });
    };
    setInterval(look, 2000);
    addEventListener("offline", () => line.is("offline"));
    addEventListener("online", look);
    if (navigator.onLine === false) line.is("offline");
    else look();
  },
});

// catchScans gives the field that is shown the keys that are typed outside all fields: a hand scanner types wherever the last tap was.
const catchScans = (...ids) => addEventListener("keydown", (event) => {
  if (!/^\S$/.test(event.key) || event.ctrlKey || event.metaKey || document.activeElement.matches("input:not([type=checkbox]), textarea")) return;
  for (const id of ids) $(id).focus();
});

// readCard answers {person, until} for either, with until "" for the first; null for any other text.
function readCard(text) {
  const card = /^(p_[a-z2-7]{26})(?:-(\d{4})(\d\d)(\d\d))?$/.exec(text.toLowerCase());
  return card && { person: card[1], until: card[2] ? card.slice(2).join("-") : "" };
}

// usualKind is what the next person shows, most likely.
function usualKind() {
  $("kind").value = "resident";
  $("countryline").hidden = true;
}

// lacksCountry leaves a passport's number where it was typed, and asks for its country.
function lacksCountry(text, say) {
  $("text").value = text;
  say();
  $("country").focus();
}

// strayScan reports whether a scan has gone into the country's field, and makes ready for it to be repeated.
function strayScan() {
  if ($("country").value.trim().length <= 3) return false;
  $("text").value = $("country").value = "";
  $("text").focus();
  return true;
}

// readPassport reads the two lines at the foot of a passport (ICAO 9303), which readers
// type together or one after the other. null: this is none of them; half: the second line
// is still to come.
let issuer = "";
function readPassport(text) {
  const lines = /^(?:P[A-Z<]([A-Z<]{3})[A-Z<]{39})?\s*(?:([A-Z0-9<]{9})([0-9])([A-Z<]{3})[0-9<]{7}[MFX<][0-9<]{7}[A-Z0-9<]{16})?$/.exec(text.toUpperCase());
  if (!lines || !(lines[1] || lines[2])) return null;
  const country = (lines[1] || issuer || lines[4]).replace(/</g, "");
  issuer = lines[2] ? "" : lines[1];
  if (!lines[2]) return { half: true };
  const value = (c) => c === "<" ? 0 : parseInt(c, 36), sum = Array.from(lines[2]).reduce((n, c, i) => n + value(c) * [7, 3, 1][i % 3], 0);
  if (sum % 10 !== Number(lines[3])) return { misread: true };
  return { document: { kind: "passport", number: lines[2].replace(/</g, ""), country: country === "D" ? "DEU" : country } };
}
