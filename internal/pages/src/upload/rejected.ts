// The file of rejected rows, which a clerk corrects and uploads again.
import type { FileRow } from "./api";
import { classic } from "./classic";

const ADDED_COLUMNS = ["row", "code", "message", "fix"];

/** The province reads these parts of a fix again: what holds the row back, and the options of its first upload. */
const HELD = /\(held: ([a-z_ ]+)\)/;
const OPTIONS = /\(read with \{.*\}\)/;

/** A line is rejected twice where both its swab and its result are. */
function byLine(rows: FileRow[]): FileRow[][] {
  const lines = new Map<string, FileRow[]>();
  for (const row of rows) {
    const key = JSON.stringify([row.line, row.cells]);
    lines.set(key, [...(lines.get(key) ?? []), row]);
  }
  return [...lines.values()].sort(([a], [b]) => a.line - b.line);
}

/** The column message has the advice in the reader's language, so the column fix keeps only what the province reads. */
function addedCells(faults: FileRow[]): string[] {
  const fixes = faults.map(({ fix }) => fix ?? "");
  const holds = fixes.map((fix) => HELD.exec(fix)?.[1]).filter(Boolean);
  const fix = [holds.length > 0 && `(held: ${holds.join(" ")})`, fixes.map((fix) => OPTIONS.exec(fix)?.[0]).find(Boolean)];
  // This code keeps a row back where the file is read without its profile.
  const { line, code } = faults.find(({ code }) => code === "unconfirmed_value") ?? faults[0];
  const messages = new Set(faults.map((fault) => classic.faultOf(fault)));
  return [String(line), code ?? "", [...messages].join("; "), fix.filter(Boolean).join(" ")];
}

export function rejectedTable(header: string[], rows: FileRow[]): string[][] {
  const names = header.length ? header : ["input"];
  const wasRejected = ADDED_COLUMNS.every((name) => names.includes(name));
  const own = (cells: string[]) =>
    cells.slice(0, names.length).filter((_, i) => !wasRejected || !ADDED_COLUMNS.includes(names[i]));
  const lines = byLine(rows).map((faults) => {
    const [{ cells }] = faults;
    return [...own(cells), ...addedCells(faults), ...cells.slice(names.length)];
  });
  return [[...own(names), ...ADDED_COLUMNS], ...lines];
}
