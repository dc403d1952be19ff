// Where a person's swabs were taken and tested. Only the testing subsystem knows, and no screen waits for it.

import type { operations } from "@api/nucleic";

type Origins = operations["showOrigins"]["responses"][200]["content"]["application/json"];
export type Origin = Origins["origins"][number];

/** From site/booking.js. */
declare function askFor(path: string, body: object): Promise<Origins>;

const MAX_TUBES = 50;

/** Reads the origins of the first tubes. */
export async function readOrigins(person: string, tubes: string[]): Promise<Origin[]> {
  if (!tubes.length) return [];
  return (await askFor("/v1/results/origins", { person, tubes: tubes.slice(0, MAX_TUBES) })).origins;
}

/** A barcode may have been used again, so the swab that is nearest in time is meant. */
export function originOf(origins: Origin[], tube: string | undefined, sampledAt: string): Origin | undefined {
  const distance = (origin: Origin) => Math.abs(Date.parse(origin.sampled_at) - Date.parse(sampledAt));
  return origins.filter((origin) => origin.tube === tube).sort((a, b) => distance(a) - distance(b))[0];
}
