// What people hold up, as text: a number that a hand has typed, or what a reader of cards
// or passports types in its place.
"use strict";

// checkDigit ends the 17 digits before it (GB 11643).
const checkDigit = (n) => "10X98765432"[[7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2].reduce((sum, w, i) => sum + w * Number(n[i]), 0) % 11];

const checksOut = (n) => /^\d{17}.$/.test(n) && checkDigit(n) === n[17];

// plainNumber is a number as the province compares it (internal/domain/identity).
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
