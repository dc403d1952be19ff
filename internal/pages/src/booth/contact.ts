// The form in which a nurse types the name and telephone of somebody whom the province does not know.
// It is offered for known people too, because a household register often has a name without a telephone.

import { catalogue } from "../shared/catalogue";
import type { Entry, Swab } from "./shift";

interface Contact {
  name: string;
  phone: string;
}

declare const queue: { save(changed: Entry[]): Promise<void> };
declare const ui: {
  el(tag: string, attributes: object, ...children: (Node | string)[]): HTMLElement;
  put(parent: HTMLElement, content?: Node): void;
};
declare function entryOf(id?: string): Entry | undefined;
declare function enqueue(path: string, body: object, more: object): Promise<Entry>;
declare function keepShift(): void;
declare function inTurn(work: () => Promise<void>): Promise<void>;
declare function endsInPerson(text: string): boolean;
declare function sayFailure(failure: unknown): void;
declare function signal(kind: "bad"): void;
declare function show(): void;

const t = catalogue(
  {
    open: "登记姓名和电话",
    name: "姓名",
    phone: "联系电话（儿童填监护人的）",
    save: "保存",
    purpose: "仅在结果异常时用于联系本人。",
    phoneForm: "电话号码不完整：手机号 11 位，固定电话请带区号，境外号码以 + 开头。",
    scanned: "证件扫进了这个表格，此人没有录入。请改正并保存，再重新扫码。",
  },
  {
    open: "Add name and telephone",
    name: "Name",
    phone: "Telephone (for a child, the guardian's)",
    save: "Save",
    purpose: "Used only to reach the person if the result is not negative.",
    phoneForm:
      "The telephone is not whole. A mobile has 11 digits, a landline has its area code, and a foreign number begins with +.",
    scanned: "A card was scanned into this form, and its person is not entered. Fix the field, save, and scan again.",
  },
);

/** A mobile, a landline with its area code, or an international number. */
const PHONE = /^(1\d{10}|0\d{9,11}|(\+|00)\d{7,15})$/;

const isPhone = (text: string) => PHONE.test(text.normalize("NFKC").replace(/[\s()-]/g, ""));

function registrationOf(swab: Swab): Entry | undefined {
  const entry = entryOf(swab.id);
  return entry?.path === "/v1/registrations" && entry.state !== "refused" ? entry : undefined;
}

/** Adds a contact to a swab's row. A row that may have left the device is sent again, and the duplicate adds the contact. */
async function addContact(swab: Swab, contact: Contact): Promise<void> {
  const entry = registrationOf(swab);
  if (!entry) throw trouble("refused", { code: "not_found" });
  const body = { ...entry.body, ...contact };
  if (entry.tried) {
    swab.id = (await enqueue(entry.path, body, { note: swab.tail, tried: true, repeated: true })).id;
  } else {
    entry.body = body;
    await queue.save([entry]);
  }
  if (contact.name) swab.name = `${Array.from(contact.name)[0]}*`;
  swab.contactAdded = true;
  keepShift();
}

function contactForm(swab: Swab): Node {
  const field = (attributes: object) => ui.el("input", { autocomplete: "off", ...attributes }) as HTMLInputElement;
  const name = field({ id: "contactName", required: true, pattern: ".*\\S.*", maxlength: 64 });
  const phone = field({ id: "contactPhone", type: "tel", maxlength: 64 });
  const hint = ui.el("p", { class: "hint", role: "alert" }, t.purpose);
  const save = ui.el("button", { type: "submit", class: "main" }, t.save);
  const form = ui.el("form", {}, ui.el("label", {}, t.name, name), ui.el("label", {}, t.phone, phone), hint, save);
  form.onsubmit = async (event) => {
    event.preventDefault();
    const contact = { name: name.value.trim(), phone: phone.value.trim() };
    if (endsInPerson(contact.name) || endsInPerson(contact.phone)) {
      hint.textContent = t.scanned;
      return signal("bad");
    }
    if (contact.phone && !isPhone(contact.phone)) {
      hint.textContent = t.phoneForm;
      return signal("bad");
    }
    await inTurn(() => addContact(swab, contact).catch(sayFailure));
    show();
    $("text").focus();
  };
  const askForWhatLacks = () => {
    name.required = !swab.name;
    phone.required = !name.required;
    (name.required ? name : phone).focus();
  };
  return ui.el("details", { class: "panel", ontoggle: askForWhatLacks }, ui.el("summary", {}, t.open), form);
}

let shown: { swab?: Swab; lang?: Language } = {};

/** Offers the form for the last scan. The page is redrawn often, so a form that is being filled in is left alone. */
function showContactForm(scanned?: Swab | null): void {
  const swab = scanned && !scanned.contactAdded && registrationOf(scanned) ? scanned : undefined;
  if (swab === shown.swab && lang === shown.lang) return;
  shown = { swab, lang };
  ui.put($("contact"), swab && contactForm(swab));
}

Object.assign(window, { showContactForm });
