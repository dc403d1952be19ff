import type { ParsedFile, Part } from "./api";
import { classic } from "./classic";
import { roleName } from "./roles";

/** Words the notes about a file. A column that one part reads as a field is not called unread for another part. */
export function notesOfParts(parts: Part[]): string[] {
  const notes = new Set<string>();
  for (const { file } of parts) {
    for (const [i, note] of classic.notesOf(file).entries()) {
      const details = file.note_details?.[i];
      const isRead = details?.code === "column_unread" && parts.some((part) => readsField(part.file, details.values?.[0]));
      if (!isRead) notes.add(details?.code === "profile" ? withFieldLabels(note, file) : note);
    }
  }
  return [...notes];
}

function readsField({ rows, survey }: ParsedFile, header?: string): boolean {
  const role = survey?.questions.find(({ id }) => id === header)?.answer ?? "";
  return rows.length > 0 && !["", "auto", "descriptive", "watched"].includes(role);
}

/** Translates the fields among a profile's values: pool=10, tested_at=reported_at. */
function withFieldLabels(note: string, { survey }: ParsedFile): string {
  return note.replace(/[\w.]+(?==)|\w+_at\b/g, (field) => roleName(field, survey?.roles));
}
