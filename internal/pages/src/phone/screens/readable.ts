// Turns the JSON of a person's data into labelled lines. Fields without a label, which are internal
// identifiers and details, are only in the JSON.

import type { operations } from "@api/display";
import { siteName } from "../../shared/site-name";
import { labels, t, values } from "./copy-texts";

export type Copy = operations["exportPerson"]["responses"][200]["content"]["application/json"];

export interface Section {
  title: string;
  entries: string[];
}

const TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-][\d:]+)$/;
const PSEUDONYM = /^p_[a-z2-7]{26}$/;
const CHINA_OFFSET = 8 * 3600e3;
const PLACE_FIELDS = ["division", "source", "scope", "office", "city", "to", "origin", "destination"];
const FREE_TEXT_FIELDS = ["name", "text", "note", "evidence", "title"];

const isGroup = (value: unknown): value is object => typeof value === "object" && value !== null;

const siteNames = new Map<string, string | undefined>();

/** Looks up the names of a copy's sites, which the sections then use. */
export async function learnSiteNames(group: object) {
  const learn = async ([field, value]: [string, unknown]) => {
    if (isGroup(value)) await learnSiteNames(value);
    else if (field === "site") siteNames.set(String(value), await siteName(String(value)));
  };
  await Promise.all(Object.entries(group).map(learn));
}

function personName(pseudonym: string): string {
  const member = people.find(({ person }) => person === pseudonym);
  return (member && label(member)) || t.somebodyElse;
}

function describe(field: string, value: unknown): string {
  if (Array.isArray(value)) return value.map((item) => describe(field, item)).join("; ");
  if (isGroup(value)) return linesOf(value).join(", ");
  if (typeof value === "boolean") return value ? t.yes : t.no;
  const text = String(value ?? "");
  if (FREE_TEXT_FIELDS.includes(field)) return text;
  if (field === "by" && text.startsWith("p_")) return t.citizensDevice;
  if (PSEUDONYM.test(text)) return personName(text);
  if (field === "site") return siteNames.get(text) || text;
  if (TIMESTAMP.test(text)) return new Date(Date.parse(text) + CHINA_OFFSET).toISOString().slice(0, 16).replace("T", " ");
  if (PLACE_FIELDS.includes(field)) return placeOf(text);
  return Object.keys(values).includes(text) ? values[text] : text;
}

function linesOf(record: object, wanted: (value: unknown) => boolean = () => true): string[] {
  const lines: string[] = [];
  for (const [field, value] of Object.entries(record)) {
    const text = labels[field] && wanted(value) && describe(field, value);
    if (text) lines.push(t.line(labels[field], text));
  }
  return lines;
}

export function sectionsOf(copy: Copy): Section[] {
  const sections: Section[] = [];
  const add = (field: string, group: object) => {
    const entries = (Array.isArray(group) ? group : [group]).map((record) => linesOf(record).join("\n") || t.seeJSON);
    if (entries.length) sections.push({ title: labels[field] ?? field, entries });
  };
  for (const document of copy.documents) {
    sections.push({ title: t.document, entries: [linesOf(document, (value) => !isGroup(value)).join("\n")] });
    for (const [field, value] of Object.entries(document)) if (isGroup(value)) add(field, value);
  }
  add("appeals", copy.appeals);
  return sections;
}

export function asText(copy: Copy): string {
  const sections = sectionsOf(copy).map(({ title, entries }) => `== ${title} ==\n${entries.join("\n\n")}`);
  return [t.heading(describe("at", copy.at)), copy.whole ? t.copyHint : t.copyPartial, ...sections, t.jsonHasMore].join("\n\n");
}
