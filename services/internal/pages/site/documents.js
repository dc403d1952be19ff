// What people hold up, as text: a number that a hand has typed, or what a reader of cards
// or passports types in its place.
"use strict";

// checkDigit ends the 17 digits before it (GB 11643).
const checkDigit = (n) => "10X98765432"[[7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2].reduce((sum, w, i) => sum + w * Number(n[i]), 0) % 11];

const checksOut = (n) => /^\d{17}.$/.test(n) && checkDigit(n) === n[17];

// plainNumber is a number as the province compares it (cluster/identity).
function plainNumber(kind, number) {
  const n = number.normalize("NFKC").toUpperCase().replace(/[\s—()'-]/g, "").replace("×", "X");
  if (kind === "hk_macau_permit") return n.slice(0, 9);
  if (kind !== "resident" || !/^\d{15}$/.test(n)) return n;
  const long = n.slice(0, 6) + "19" + n.slice(6);
  return long + checkDigit(long);
}

// FORMS are numbers that can only be of one kind. Whoever chose no kind showed what most show.
const FORMS = [[/^8[123]0000\d{11}[\dX]$/, "residence_permit"], [/^9\d{16}[\dX]$|^[A-Z]{3}\d{12}$/, "foreign_permanent"], [/^[HM](\d{8}|\d{10})$/, "hk_macau_permit"], [/^(\d{8}|\d{10})$/, "taiwan_permit"]];

function kindOf(chosen, number) {
  const plain = plainNumber("", number);
  if (checksOut(plain) && chosen !== "guardian_child") chosen = "resident"; // the choice was for somebody else
  const form = chosen === "resident" && FORMS.find((f) => f[0].test(plain));
  return form ? form[1] : chosen;
}

// A phone's code for testing is a pseudonym. A paper card is one with its last day: p_…-20231231.
const cardText = (person, until) => person + "-" + until.replace(/-/g, "");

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
