// Two rules for every text field of a page: a full field says so, and a field with only spaces counts as empty.

import { catalogue } from "./catalogue";

type TextField = HTMLInputElement | HTMLTextAreaElement;

const t = catalogue(
  { full: (limit: number) => `最多 ${limit} 个字，多出的没有录入` },
  { full: (limit) => `This takes ${limit} characters, and no more` },
);

/** Shorter fields hold codes of a fixed length, such as a country's, and are full when they are right. */
const MIN_TEXT_LIMIT = 20;

let note: HTMLElement | undefined;

function noteLimit({ target }: Event) {
  const field = target as TextField;
  note?.remove();
  if (!(field.maxLength >= MIN_TEXT_LIMIT && field.value.length >= field.maxLength)) return;
  note = Object.assign(document.createElement("span"), { className: "error", textContent: t.full(field.maxLength) });
  note.setAttribute("role", "alert");
  field.after(note);
}

function emptyBlankFields(event: Event) {
  const form = event.target as HTMLFormElement;
  const blank = Array.from(form.querySelectorAll<TextField>("input, textarea")).filter(({ value }) => /^\s+$/.test(value));
  for (const field of blank) field.value = "";
  if (!blank.length || form.reportValidity()) return;
  event.preventDefault();
  event.stopPropagation();
}

addEventListener("input", noteLimit, true);
addEventListener("reset", () => note?.remove(), true);
addEventListener("submit", emptyBlankFields, true);
