// How far the search for a case's contacts has come.

import type { components } from "@api/places";

export type Search = components["schemas"]["Search"];

export interface SearchList {
  list: string;
  reference: string;
  state: string;
}

export interface SearchProgress {
  /** The case's newest search that has not lapsed. */
  search?: Search;
  /** The newest list of the people found, if it is on the first page of the office's lists. */
  list?: SearchList;
}

export async function readSearchProgress(person: string): Promise<SearchProgress> {
  const { searches } = await readPlaces<{ searches: Search[] }>("/v1/searches", { person });
  const newest = searches.find(({ state }) => state !== "lapsed");
  if (!newest) return {};
  const search = await readPlaces<Search>(`/v1/searches/${newest.search}`);
  if (search.case?.person !== person) return {}; // release 0.3 ignores the filter
  if (!search.case.stands) return {}; // its positive was withdrawn, so the present positive needs a new search
  if (!search.found) return { search };
  const { lists } = await read<{ lists: SearchList[] }>("/v1/lists", { source: search.source });
  return { search, list: lists.find(({ reference }) => reference === `search-${search.search}`) };
}
