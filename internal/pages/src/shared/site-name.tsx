// Records hold a site as its sender wrote it: by name or by id. The testing subsystem has the names of published sites.

import type { components } from "@api/nucleic";
import { useEffect, useState } from "preact/hooks";
import { catalogue } from "./catalogue";

const t = catalogue({ unnamed: (id: string) => `点位编号 ${id}` }, { unnamed: (id) => `Site ${id}` });

const isID = (site: string) => /^\w[\w.-]*$/.test(site);
const names = new Map<string, Promise<string | undefined>>();

async function requestName(id: string): Promise<string | undefined> {
  try {
    const response = await ask(`/v1/sites/${id}/slots`, { subsystem: "nucleic", pass: "" });
    const { site }: components["schemas"]["Slots"] = await response.json();
    return site.name;
  } catch (error) {
    if ((error as Trouble).kind !== "refused") names.delete(id); // ask again next time
  }
}

/** Returns the name of a published site. */
export async function siteName(site: string): Promise<string | undefined> {
  if (!isID(site) || !doors.list.some((door) => door.subsystem === "nucleic")) return;
  if (!names.has(site)) names.set(site, requestName(site));
  return names.get(site);
}

/** Shows a site's id until its name is known, so that no record waits for the testing subsystem. */
export function SiteName({ site }: { site: string }) {
  const [named, setNamed] = useState<{ site: string; name?: string }>();
  useEffect(() => {
    siteName(site).then((name) => setNamed({ site, name }));
  }, [site]);
  if (named?.site === site && named.name) return <span>{spoken(named.name)}</span>;
  return <span>{isID(site) ? t.unnamed(site) : site}</span>;
}
