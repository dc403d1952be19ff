// The form by which an office applies for somebody without a phone, or updates their telephone and home.

import { catalogue } from "../shared/catalogue";
import { Classic, mount, type PersonRecord, type Values } from "./classic";

const t = catalogue(
  {
    title: "代办申领或更新联系方式",
    hint: "用于没有手机的人。请核对证件。保存后将取代原有的姓名、电话和住址。",
    name: "姓名",
    phone: "联系电话",
    home: "居住的乡镇或街道",
    guardian: "监护人身份证号（儿童）",
    save: "保存",
  },
  {
    title: "Apply for this person, or update their details",
    hint: "For somebody without a phone. Check their document. This replaces the stored name, telephone and home.",
    name: "Name",
    phone: "Telephone",
    home: "Township where they live",
    guardian: "Guardian's ID number (for a child)",
    save: "Save",
  },
);

declare function placeList(kind: "places"): string;

/** An application needs the document, so the panel is offered only if the officer has typed it. */
export function applicationPanel({ person }: PersonRecord): Node | false {
  const party = partyOf(person);
  if (!may("officer") || !("document" in party)) return false;
  return mount(
    <details id="application" class="panel">
      <summary>{t.title}</summary>
      <p class="hint">{t.hint}</p>
      <Classic build={() => applicationForm(party)} />
    </details>,
  );
}

function applicationForm(party: object): Node {
  const fields = {
    name: ui.field({ id: "applicantName", label: t.name, required: true, maxlength: 50 }),
    phone: ui.field({ id: "applicantPhone", label: t.phone, type: "tel", maxlength: 20 }),
    home: ui.field({ id: "applicantHome", label: t.home, required: true, list: placeList("places") }),
    guardian: ui.field({ id: "applicantGuardian", label: t.guardian, maxlength: 32 }),
  };
  const run = (values: Values) => {
    const guardian = values.guardian ? { document: documentOf("resident", values.guardian, "") } : undefined;
    return writeToBoth("/v1/citizens", {
      ...party,
      name: values.name,
      phone: values.phone,
      division: codeOf(values.home),
      guardian,
    });
  };
  return decision({ label: t.save, kind: "main", fields, run });
}
