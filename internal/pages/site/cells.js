// Tables as spreadsheets read them.
"use strict";

// What a spreadsheet would calculate, round or take for a day is marked as text.
const CHANGES = /^([=+\-@\t\r]|0[0-9]+$|[0-9]{12,}$|[0-9]+[eE][0-9]+$|[0-9]{1,2}[-/][0-9]{1,2}$|[0-9]{1,2}[-/.][0-9]{1,2}[-/.][0-9]{2,4}( .*)?$)/;
const asText = (cell) => CHANGES.test(cell) && !/^="[^"]*"$/.test(cell) ? '="' + cell.replace(/"/g, '""') + '"' : cell;

// table writes rows as CSV, a line each.
function table(rows) {
  return rows.map((row) => row.map((cell) => '"' + String(cell).replace(/[\r\n]+/g, " ").replace(/"/g, '""') + '"').join(",")).join("\r\n") + "\r\n";
}

function download(name, text, type) {
  const link = element("a", "", { download: name });
  link.href = URL.createObjectURL(new Blob([(type ? "" : "\ufeff") + text], { type: type || "text/csv" }));
  document.body.appendChild(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}
