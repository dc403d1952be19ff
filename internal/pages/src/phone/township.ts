// The township in the application form. The names are a chunk of their own, since only this form needs them.

import { catalogue } from "../shared/catalogue";

declare const TOWNSHIPS: Record<string, string>;

const t = catalogue(
  { label: "居住的乡镇或街道", unlisted: "不确定，或不在其中" },
  { label: "Township where you live", unlisted: "Not sure, or not listed" },
);

/** Lists the chosen county's townships. Without their names, the county alone is sent. */
function listTownships(): void {
  const county = ($("applyCounty") as HTMLSelectElement).value;
  const codes = county ? Object.keys(TOWNSHIPS).filter((code) => code.startsWith(county)) : [];
  const select = $("applyTownship") as HTMLSelectElement;
  select.length = 0;
  select.add(new Option("", ""));
  for (const code of codes) select.add(new Option(spoken(TOWNSHIPS[code]), code));
  select.add(new Option(t.unlisted, county));
  select.required = codes.length > 0;
  $("applyTownshipLine").hidden = codes.length === 0;
  $("applyTownshipLabel").textContent = t.label;
}

function offerTownships(): void {
  $("applyCounty").oninput = offerTownships;
  listTownships();
  loadChunk("townships").then(listTownships, listTownships);
}

Object.assign(window, { offerTownships });
