// Makes a paste ready for the province's reader. A table with a header goes as it is. Loose lines,
// as they come in a chat, are sorted into columns first.
"use strict";

const RULED_OUT = /已(排除|解除|作废|删除|撤销)|(^|[\s,;(])((排除|解除)(隔离|观察|管控|次?密接|密切接触者?)?|作废|非密(接|切接触者?)|excluded|released|void)($|[\s,;)])/i;
const VERDICT = /密接|密切|伴随|入境|风险|确诊|感染|阳性|[红橙黄绿]码/; // no name has these
const SHORT_DAY = /(^|[\s,;])(\d{4}[-/.])?\d\d?[-/.]\d\d?($|[\s,;])/;
const COLUMN_NAME = /(姓名|号码?|身份证|电话|手机|原因|类型|级别|日期|时间|备注|name|number|document|phone|reason)$/i;

// joined has the numbers of a line without the blanks and hyphens that people write them with.
const joined = (text) => text.normalize("NFKC").replace(/['"‘’“”\u200b-\u200f\u202a-\u202e\ufeff]/g, "")
  .replace(/\b(\d{6}[ -]+\d{4}[ -]*\d\d[ -]*\d\d[ -]+\d{3}|(\d{4}[ -]+){4}\d)[\dXx]\b/g, (id) => id.replace(/[ -]/g, ""))
  .replace(/(?:\+86[ -]?|\b)(1[3-9]\d)[ -]?(\d{4})[ -]?(\d{4})\b/g, " $1$2$3");

// readLine finds the one person of a loose line. fault says why the line is not taken; more, that
// it has words, days or telephones beside one name and one telephone. Eight digits may be a landline, so a Taiwan
// permit has to be called one. Three capitals among others may be part of a name, so they are no country.
function readLine(text, i) {
  const plain = joined(text);
  const cells = plain.split(/[\t,;]/).map((c) => c.replace(/\s/g, "")), parts = plain.split(/[\s,;:、。|()/]+|([\u4e00-\u9fff·]+)/).filter(Boolean);
  const all = (form) => Array.from(new Set(cells.concat(parts).filter((c) => form.test(c)).map((c) => c.toUpperCase())));
  const isDay = (n) => /^(19|20)\d\d[01]\d[0-3]\d$/.test(n), phones = all(/^1[3-9]\d{9}$/);
  const permits = /台胞|台湾|taiwan/i.test(plain) ? all(/^\d{8}(\d\d)?$/).filter((n) => !isDay(n)) : [];
  const numbers = all(/^(\d{14}|\d{14,17}[\dXx]|[A-Za-z]{1,3}\d{6,16})$/).concat(permits), number = numbers[0] || "";
  const words = all(/^[\u4e00-\u9fff·]{2,20}$/).filter((w) => !/护照|证|电话|手机/.test(w));
  const names = words.filter((w) => !VERDICT.test(w));
  const capitals = /^[A-Z]/.test(number) && !/通行证|回乡证|permit/i.test(plain) ? parts.filter((p) => /^(?!PASSPORT$)[A-Z]{2,}$/.test(p)) : [];
  const codes = capitals.filter((p) => p.length === 3), country = capitals.length === 1 && codes[0] || "";
  const kind = codes.length || /护照|passport/i.test(plain) ? "passport" : kindOf("resident", number);
  const faults = {
    out: RULED_OUT.test(plain),
    several: numbers.length > 1 || (!number && phones.length > 1 && names.length !== 1),
    rounded: !number && /\dE\+\d/i.test(plain),
    unclear: !number && (plain.match(/\d{8,}/g) || []).some((n) => !isDay(n) && !phones.includes(n)),
    none: !number && !phones.length,
    country: !country && (kind === "passport" || (kind === "resident" && /^[A-Z]/.test(number))),
  };
  const fault = Object.keys(faults).find((name) => faults[name]) || "";
  // A day, or a landline's worth of digits beside those that were read, is named, however it is grouped.
  const digits = (text) => text.replace(/\D/g, "").length;
  const more = words.length > Math.min(names.length, 1) || phones.length > 1 || SHORT_DAY.test(plain) ||
    digits(plain) - digits(number + phones.join("")) >= 7;
  return { line: i + 1, fault, kind, number, country, phone: phones[0] || "", name: names[0] || "", more: !fault && more };
}

const documentWords = (d) => dotted(d.kind !== "resident" && word("documentKinds", d.kind), d.country, d.number);

// readLoose answers for every line that is not blank, as the province's reader does for a table. Any kind
// of document but a resident's card is a guess, and is named: a Korean passport looks like a Macau permit.
async function readLoose(lines, readTable) {
  const found = lines.map((text, i) => text.trim() && readLine(text, i)).filter(Boolean), people = found.filter((p) => !p.fault && p.number);
  const sorted = ["document_kind\tdocument_number\tdocument_country\tname\tphone"].concat(people.map((p) =>
    [p.kind, p.number, p.country, p.name, p.phone].join("\t")));
  const read = people.length ? (await readTable(sorted.join("\n") + "\n")).rows : [];
  const guessed = (r) => r.row && r.row.document.kind !== "resident" && ui.t("readAs", documentWords(r.row.document));
  const about = (p, r) => Object.assign(r, { line: p.line, said: !r.code && dotted(word("lineFaults", p.fault || (p.more && "more")), guessed(r)) });
  const others = found.filter((p) => p.fault || !p.number).map((p) => about(p, p.fault ? {} : { lead: { name: p.name, phone: p.phone } }));
  return { columns: [], notes: [], rows: read.map((r) => about(people[r.line - 2], r)).concat(others) };
}

// headerOf is the line that may be a table's header, or -1: it comes before anybody's number.
function headerOf(lines) {
  const i = lines.slice(0, 5).findIndex((l) => /\d{11}/.test(l) || (/[\t,]/.test(l) && !/\d{6}/.test(l) && /姓名|证|号码|name|number|document/i.test(l)));
  return /\d{11}/.test(lines[i]) ? -1 : i;
}

// readPaste accounts for every line but blank ones and a sure header, which has two usual names of
// columns. "张三,身份证丢了" has one: it is named, and heads a table only if the reader takes rows below it.
async function readPaste(text, readTable) {
  const lines = text.split(/\r\n?|\n/), header = headerOf(lines);
  const sure = header >= 0 && lines[header].split(/[\t,]/).filter((cell) => COLUMN_NAME.test(cell.trim())).length > 1;
  const noTable = (e) => e.kind === "refused" && header === 0 && !meanings.size && (!sure || (e.problem.details || {}).columns) &&
    !lines.some((l) => /\d{17}.*\d{17}/.test(l)) ? null : Promise.reject(e);
  const table = header >= 0 && await readTable(lines.join("\n") + "\n").catch(noTable);
  const file = table && (sure || table.rows.some((r) => r.row)) ? table : await readLoose(lines, readTable);
  const known = new Set(file.rows.map((r) => r.line).concat(sure ? header + 1 : []));
  lines.forEach((l, i) => { if (l.trim() && !known.has(i + 1)) file.rows.push({ line: i + 1, said: word("lineFaults", "remark") }); });
  file.rows.sort((a, b) => a.line - b.line);
  return file;
}
