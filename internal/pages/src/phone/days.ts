// Days as people say them. A day is written 2022-09-05, in the province's time zone.

import { t } from "./texts";

export const DAY = 86400e3;

export const dayOf = (moment: string) => civilDay(Date.parse(moment));
const withoutYear = (day: string) => day.slice(5);

/** Returns "today", "tomorrow", or a date such as "09-07". */
export function dayName(day: string): string {
  if (day === civilDay(time.now())) return t.today;
  return day === civilDay(time.now() + DAY) ? t.tomorrow : withoutYear(day);
}

/** Returns a time of day such as "18:00". */
export const hourOf = (moment: string) => clock(Date.parse(moment), "second").slice(0, 5);

/** Returns a moment such as "tomorrow 18:00". */
export const momentName = (moment: string) => `${dayName(dayOf(moment))} ${hourOf(moment)}`;

/**
 * Replaces "09-06 18:00" in a text from the server with "tomorrow 18:00".
 * The server cannot write "tomorrow" itself, because a saved answer is also read on later days.
 */
export function withMomentName(text: string, moment?: string): string {
  return moment ? text.replace(`${withoutYear(dayOf(moment))} ${hourOf(moment)}`, momentName(moment)) : text;
}

/** Joins consecutive days into ranges, as in ["09-01 to 09-03", "09-05"]. */
export function dayRanges(days: string[]): string[] {
  const ranges: { first: string; last: string }[] = [];
  for (const day of [...new Set(days)].sort()) {
    const previous = ranges[ranges.length - 1];
    if (previous && Date.parse(day) - Date.parse(previous.last) === DAY) previous.last = day;
    else ranges.push({ first: day, last: day });
  }
  return ranges.map(({ first, last }) => (first === last ? withoutYear(first) : t.range(withoutYear(first), withoutYear(last))));
}
