// The testing sites of an office's territory: hours, seats and queues, and the form that publishes a site.

import type { components } from "@api/nucleic";
import { useState } from "preact/hooks";
import { Classic, mount, type Values } from "./classic";
import { siteTexts as t } from "./texts";

type Listing = components["schemas"]["Listing"];
type Site = Listing & Partial<components["schemas"]["PublicSite"]>;

const QUEUE_TONES = { short: "good", busy: "warn", crowded: "bad" } as const;

/** The public list is cached. What was saved here stands in for it meanwhile, so that a second edit undoes nothing. */
const LIST_LAG = 90e3;
const justSaved = new Map<string, { site: Site; at: number }>();

function withJustSaved(sites: Site[]): Site[] {
  const byID = new Map(sites.map((site) => [site.site, site]));
  for (const [id, { site, at }] of justSaved) if (time.now() - at < LIST_LAG) byID.set(id, site);
  return [...byID.values()];
}

async function readSites(after?: string): Promise<Site[]> {
  const territory = me.source.padEnd(6, "0").slice(0, 6);
  const query = { division: !territory.endsWith("0000") && territory, after };
  const page = await read<components["schemas"]["PublicSites"]>("/v1/sites", query, { subsystem: "nucleic" });
  return page.next ? [...page.sites, ...(await readSites(page.next))] : page.sites;
}

export const sitesView = async () => mount(<Sites published={await readSites()} />);

function Sites({ published }: { published: Site[] }) {
  const [sites, setSites] = useState(withJustSaved(published));
  const [edited, setEdited] = useState<Partial<Site>>();
  const [filter, setFilter] = useState("");
  const shown = sites.filter((site) => dotted(site.name, site.site, placeName(site.division ?? "")).includes(filter.trim()));
  const edit = (site: Partial<Site>) => {
    setEdited(site);
    scrollTo(0, 0);
  };
  const save = async (values: Values) => {
    const site = listingOf(values);
    const said = outcome(await writeToBoth("/v1/sites/batch", { rows: [site] }, "nucleic"));
    justSaved.set(site.site, { site, at: time.now() });
    setSites(withJustSaved(sites));
    return said;
  };
  return (
    <>
      {edited && (
        <section class="panel">
          <h2>{edited.name ?? t.add}</h2>
          <p class="hint">{t.formHint}</p>
          <Classic
            of={edited}
            build={() => inlineForm({ id: "publishSite", label: t.save, kind: "main", fields: fieldsOf(edited), run: save })}
          />
        </section>
      )}
      <div class="panel">
        <div class="panel-head">
          <label class="field">
            {t.filter}
            <input type="search" onInput={(event) => setFilter(event.currentTarget.value)} />
          </label>
          <button type="button" class="main" onClick={() => edit({})}>
            {t.add}
          </button>
        </div>
        <Classic of={shown} build={() => siteTable(shown, edit)} />
      </div>
      <details class="panel">
        <summary>{t.unpublished}</summary>
        <p class="hint">{ui.t("siteHint")}</p>
        <Classic build={unpublishedForm} />
      </details>
    </>
  );
}

function stateOf(site: Site): Node {
  if (site.open === undefined) return ui.tag("info", t.justSaved);
  if (site.open) return ui.tag("good", t.open);
  return ui.tag("", site.opens_at ? t.opensAt(ui.when(site.opens_at)) : t.closed);
}

function siteTable(sites: Site[], edit: (site: Site) => void): Node {
  return ui.table({
    id: "siteTable",
    caption: ui.t("navSites"),
    empty: t.empty,
    rows: sites.map((site) => ({ ...site, wait: site.open ? site.queue?.minutes : undefined })),
    columns: [
      { label: ui.t("siteName"), key: "name" },
      { label: t.place, key: "division", cell: (site) => placeName(site.division ?? "") },
      { label: t.hours, cell: (site) => site.hours },
      { label: t.state, cell: stateOf },
      { label: t.seats, key: "seats", numeric: true },
      {
        label: t.queue,
        key: "wait",
        numeric: true,
        cell: ({ open, queue }) => (open && queue ? ui.tag(QUEUE_TONES[queue.level], t.minutes(queue.minutes)) : "—"),
      },
      { label: "", cell: (site) => ui.action({ label: t.edit, run: () => edit(site) }) },
    ],
  });
}

function identityFields({ site, name, division = me.source }: Partial<Site>): Record<string, Node> {
  const isAboveCounty = division.length <= 6 && division.padEnd(6, "0").endsWith("00");
  return {
    site: ui.field({ label: ui.t("siteId"), required: true, maxlength: 64, value: site, readonly: Boolean(site) }),
    name: ui.field({ label: ui.t("siteName"), required: true, maxlength: 100, value: name }),
    division: placeInput("sitePlace", { value: isAboveCounty ? "" : division }),
  };
}

function fieldsOf(site: Partial<Site>): Record<string, Node> {
  const number = (label: string, max: number, value?: number, step: number | "any" = "any") =>
    ui.field({ label, type: "number", min: 0, max, step, value });
  const neverOpens = site.open === false && !site.opens_at;
  return {
    ...identityFields(site),
    address: ui.field({ label: t.address, value: site.address }),
    hours: ui.field({ label: t.hours, value: site.hours, placeholder: "8:30-12:00 14:00-18:00" }),
    seats: number(t.seats, 500, site.seats, 1),
    state: ui.field({
      label: t.state,
      value: site.state ?? (neverOpens ? "closed" : "open"),
      options: [
        ["open", t.byHours],
        ["closed", t.closed],
      ],
    }),
    note: ui.field({ label: ui.t("note"), value: site.note }),
    lon: number(t.longitude, 180, site.position?.lon),
    lat: number(t.latitude, 90, site.position?.lat),
    datum: ui.field({
      label: t.datum,
      value: site.position?.datum ?? "gcj02",
      options: [
        ["gcj02", t.gcj02],
        ["bd09", t.bd09],
        ["wgs84", "GPS (WGS 84)"],
      ],
    }),
  };
}

function listingOf({ site, name, division, seats, lat, lon, datum, ...texts }: Values): Listing {
  const position = lat || lon ? { lat: Number(lat), lon: Number(lon), datum } : undefined;
  return { ...texts, site, name, division: codeOf(division), seats: Number(seats), position, operator: me.operator };
}

function unpublishedForm(): Node {
  const run = async (values: Values) =>
    outcome(await writeToBoth("/v1/sites", { ...values, division: codeOf(values.division), operator: me.operator }, "nucleic"));
  return inlineForm({ id: "openSite", label: ui.t("openSite"), fields: identityFields({}), run });
}
