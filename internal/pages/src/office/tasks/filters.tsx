import type { Filter, Tab } from "./api";
import { t } from "./texts";

// From site/places.js and site/office-common.js.
declare const PLACES: Record<string, unknown>;
declare const TOWNSHIPS: Record<string, string>;
declare function shortDivision(code: string): string;

type Option = [value: string, text: string];
type FilterProps = { filter: Filter; onChange(change: Partial<Filter>): void };

const TABS: Tab[] = ["mine", "unclaimed", "all"];
const COUNTY_DIGITS = 6;

export const Tabs = ({ filter, onChange }: FilterProps) => (
  <fieldset class="switch" aria-label={t.whose}>
    {TABS.map((tab) => (
      <button key={tab} type="button" aria-pressed={tab === filter.tab} onClick={() => onChange({ tab })}>
        {t[tab]}
      </button>
    ))}
  </fieldset>
);

/** Returns the office's counties, and the townships of its own or the chosen county. */
function placeOptions(chosen?: string): Option[] {
  const office = shortDivision(me.source);
  const county = (chosen || office).slice(0, COUNTY_DIGITS);
  const counties = Object.keys(PLACES).filter((code) => code.length === COUNTY_DIGITS);
  const townships = Object.keys(TOWNSHIPS).filter((code) => code.slice(0, COUNTY_DIGITS) === county);
  const within = [...counties, ...townships].filter((code) => code.startsWith(office) && code !== office);
  return within.sort().map((code) => [code, placeName(code)]);
}

function kindOptions(): Option[] {
  return choices("taskKinds").map(([kind, text]) => [kind, `${text} (${ui.number(waiting.kinds[kind]?.open ?? 0)})`]);
}

export function Filters({ filter, onChange }: FilterProps) {
  const select = (name: keyof Filter, label: string, any: string, options: Option[]) => (
    <div class="field">
      <label for={`only-${name}`}>{label}</label>
      <select id={`only-${name}`} value={filter[name] ?? ""} onInput={(event) => onChange({ [name]: event.currentTarget.value })}>
        <option value="">{any}</option>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
  const urgencies = ["urgent", "overdue"].map((urgency): Option => [urgency, ui.t(urgency)]);
  return (
    <div class="inline">
      {select("division", t.place, t.anyPlace, placeOptions(filter.division))}
      {select("kind", t.kind, ui.t("allKinds"), kindOptions())}
      {select("urgency", t.urgency, t.anyUrgency, urgencies)}
      {filter.tube && (
        <span class="action">
          <button type="button" onClick={() => onChange({ tube: "" })}>
            {t.onlyTube(filter.tube)}
          </button>
        </span>
      )}
    </div>
  );
}
