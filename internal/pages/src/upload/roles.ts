// The names of columns' roles. The province gives Chinese labels, and field names such as document.kind.

import type { Survey } from "./profiles";

/** The roles whose field names do not explain them. */
const ENGLISH: Record<string, string> = {
  descriptive: "Description only, not read",
  watched: "Confirm each of its values",
  auto: "Recognise automatically",
  "document.kind": "Document type",
  "document.country": "Issuing country",
  division: "Division code",
  outcome: "Result",
  person: "Pseudonym",
  phone: "Telephone",
  pool: "Pool size",
};

/** Words a role in the reader's language. */
export function roleName(role: string, roles: Survey["roles"] = []): string {
  if (lang !== "en") return spoken(roles.find(({ value }) => value === role)?.label ?? role);
  return ENGLISH[role] ?? role.replace(/[._]/g, " ").replace(/^./, (first) => first.toUpperCase());
}
