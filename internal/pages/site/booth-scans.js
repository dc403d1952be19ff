// What a scanned or typed text is: a person, a tube, or neither. What could be a document's
// number, whole or mistyped, never becomes a tube by scanning alone.
"use strict";

const TUBE_CODE = /^[0-9A-Za-z-]{4,32}$/;
const RESIDENT = /^\d{6}(18|19|20)\d\d(0\d|1[0-2])[0-3]\d{4}[\dX]$/;

// A form is how a site's labels begin, and where they have letters and digits.
const formOf = (code) => code.slice(0, 2).toUpperCase() + code.slice(2).replace(/[a-z]/gi, "A").replace(/\d/g, "9");
const knownForms = () => store.read("tubeForms", []);
const learnForm = (code) => store.write("tubeForms", [formOf(code)].concat(knownForms()).slice(0, 20));

// likeDocument holds for numbers of any kind of document, also with a character more, less or wrong.
function likeDocument(plain) {
  const digits = plain.replace(/\D/g, "").length;
  return /^\d+X?$|^[HM]\d{6,11}$|^[A-Z]{1,2}\d{7,9}$|^[A-Z]{3}\d{12}$/.test(plain) || (/^\d/.test(plain) && digits >= 13 && plain.length - digits <= 2);
}

// readScan answers one of {who}, {tube}, or {fault, maybeTube}, where fault names a text.
function readScan(scanned, kind, country) {
  const text = scanned.normalize("NFKC"), plain = text.toUpperCase().replace(/\s/g, ""), passport = readPassport(text);
  const person = (k, more) => ({ who: { document: Object.assign({ kind: k, number: plain }, more) } });
  if (/^QM\d:/i.test(text)) return { fault: "healthCode" };
  if (readCard(text)) return { who: { person: readCard(text).person } };
  if (passport) return passport.document ? { who: passport } : { fault: passport.half ? "halfPassport" : "misread" };
  if (checksOut(plain) && kind === "guardian_child") return { fault: "childsPlace" };
  if (checksOut(plain)) kind = "resident";
  if (kind !== "resident" && !likeDocument(plain) && allTubes().some((t) => formOf(t.code) === formOf(text))) return { tube: text };
  if (kind === "passport" && /^\d{15,}X?$/.test(plain)) return { fault: "misread" };
  if (kind === "passport") return /^[A-Z]{3}$/.test(country) ? person(kind, { country }) : { fault: "errors.country_missing" };
  if (kind !== "resident") return person(kind);
  const long = plainNumber(kind, plain), isCode = TUBE_CODE.test(text), known = isCode && knownForms().includes(formOf(text));
  if (RESIDENT.test(long) && checkDigit(long) === long[17] && !(known && plain.length === 15)) return person(kindOf(kind, long), { number: long });
  if (RESIDENT.test(plain)) return { fault: "misread" };
  if (known) return { tube: text };
  const other = kindOf(kind, plain), likeLabels = knownForms().some((form) => form.slice(2) === formOf(text).slice(2));
  const isDistinct = other !== kind && other !== "taiwan_permit"; // bare digits are more often a slip of the hand
  if (isDistinct && plain.length < 18 && !likeLabels) return Object.assign(person(other), { maybeTube: isCode });
  if (likeDocument(plain) || likeDocument(plain.replace(/-/g, "")) && /^\d/.test(plain)) {
    return { fault: /^\d{6}/.test(plain) && plain.length > 12 ? "misread" : "whichDocument", maybeTube: isCode };
  }
  return isCode ? { tube: text } : { fault: "noTube" };
}

// endsInPerson holds for a field that a person's card or code was scanned into.
const endsInPerson = (text) => (RESIDENT.test(text.slice(-18).toUpperCase()) && checksOut(text.slice(-18).toUpperCase())) || /p_[a-z2-7]{26}/i.test(text);

const tailOf = (who) => (who.person || plainNumber(who.document.kind, who.document.number)).slice(-4);

// markOf knows a person again without keeping the number: its last four characters and 16 bits of a hash (FNV-1a).
function markOf(who) {
  const text = who.person || plainNumber(who.document.kind, who.document.number);
  return tailOf(who) + ":" + (Array.from(text).reduce((hash, c) => Math.imul(hash ^ c.charCodeAt(0), 16777619), 2166136261) >>> 16);
}
