// How a list's file was read, column by column and text by text, and what the officer says of these.
// What is shown as read is always the province's answer, and never the choice.
"use strict";

const meanings = new Map(); // fields, by header or text; "": it is ignored
const AS_FOUND = "auto";

function forgetReading() {
  meanings.clear();
  ui.put($("reading"));
}

// readAsMeant has a table read. A refusal that a choice may settle has the file's columns and texts.
async function readAsMeant(table, query) {
  const form = new FormData();
  form.append("columns", JSON.stringify(Object.assign({}, ...Array.from(meanings, ([text, field]) => ({ [text]: field })))));
  form.append("file", new Blob([table]), "list");
  const file = await read("/v1/lists/file", query, { file: form, form: true, limit: 60000 });
  if (file.refusal) throw Object.assign(trouble("refused", file.refusal), { file });
  return file;
}

function unsettled({ refusal: problem }) {
  const { rivals, settle } = problem.details || {};
  if (rivals) return ui.t("settleRivals", dotted(...rivals.split(",")));
  return settle ? ui.t(settle === "texts" ? "settleTexts" : "settleColumns") : faultOf(problem);
}

// listNotes leaves to the tables what they say better.
const listNotes = (file) => notesOf(file).map((note, i) => {
  const { code, values } = (file.note_details || [])[i] || {};
  if (code !== "text_unread") return code !== "layout" && note;
  const lines = Array.from(new Set(values[0].match(/line \d+|and more$/g)), (place) => place.replace(/\D/g, "") || "…");
  return ui.t("textsUnread", lines.join(", "));
}).filter(Boolean);

function meaningChoice(text, options) {
  const choose = () => {
    if (select.value === AS_FOUND) meanings.delete(text);
    else meanings.set(text, select.value);
    forgetPreview();
  };
  const select = ui.el("select", { "aria-label": text, onchange: choose }, options.map(([value, label]) => new Option(label, value)));
  select.value = meanings.has(text) ? meanings.get(text) : AS_FOUND;
  return select;
}

function showReading(file) {
  const columns = file.columns.map((c, i) => Object.assign({ number: i + 1 }, c)).filter((c) => c.name || c.values), texts = (file.texts || []).slice();
  for (const [text, field] of meanings) { // each choice can be taken back, also where the reading did not come to it
    if (columns.some((c) => c.name === text) || texts.some((t) => t.text === text)) continue;
    if (field) columns.push({ name: text, field: !file.refusal && field });
    else texts.push({ text, ignored: true });
  }
  const fields = [[AS_FOUND, ui.t("asFound")], ["", ui.t("ignoreColumn")]].concat(choices("listFields"));
  const unread = (ignored) => ui.tag(ignored ? "info" : "warn", ui.t(ignored ? "ignoredNow" : "columnUnread"));
  const part = (id, hint, rows, parts) => rows.length > 0 &&
    [ui.el("h3", {}, ui.t(id)), ui.el("p", { class: "hint" }, ui.t(hint)), ui.table({ id, caption: ui.t(id), rows, columns: parts })];
  ui.put($("reading"), part("fileColumns", "columnsHint", columns, [
    column("", "fileColumn", (c) => c.name || ui.t("unnamedColumn", c.number)),
    column("", "columnValues", (c) => c.values && (c.field ? c.values[0] : dotted(...c.values, c.more && "…"))),
    column("", "columnRead", (c) => c.field ? word("listFields", c.field.replace(".", "_")) : c.screens ? ui.t("columnScreens") : unread(c.ignored)),
    column("", "columnMeant", (c) => c.name ? meaningChoice(c.name, fields) : ui.t("nameColumn")),
  ]), part("fileTexts", "textsHint", texts, [
    column("", "lineColumn", (t) => t.line ? dotted(t.sheet, ui.t("lineOf", t.line)) : ui.t("besideTable")),
    column("", "fileText", (t) => [t.text, " ", t.ignored && unread(true)]),
    column("", "columnMeant", (t) => meaningChoice(t.text, [[AS_FOUND, ui.t("heedText")], ["", ui.t("ignoreText")]])),
  ]));
}
