// The one request that shows a code.

import { hasValidTest, isAhead, isFree, lacksData, offlineOf } from "./code";
import type { Answer, Person } from "./model";

/** How long a browser remembers a CORS preflight. */
const PREFLIGHT_LIFE = 600e3;
const MIN_BUSY_AFTER_REFUSAL = 30e3;
const MAX_BUSY = 600e3;

/** An urgent phone that has no answer by then also asks at the reserved address. */
const HEDGE_AFTER = 700;
/** Silence may also be a lost carrier, so every so many tries a phone that can wait asks all endpoints. */
const FULL_ROUND_EVERY = 4;
const HOUR = 3600e3;
/** A token rounds its test's age up by as much as this. */
const ROUNDING = 2 * HOUR;

const sentSeen = new Map<string, { state: string; seen: string; at: number }>();

/**
 * Returns the `seen` parameter for the next request, reusing the previous value while the code is unchanged.
 * Browsers cache CORS preflights by URL, so at another origin each new value would cost a second request.
 */
function steadySeen(answer: Answer): string {
  const state = JSON.stringify([answer.colour, answer.nucleic?.status, answer.reasons.map((r) => [r.code, r.since, r.until])]);
  const sent = sentSeen.get(answer.person);
  if (sent?.state === state && time.now() - sent.at < PREFLIGHT_LIFE) return sent.seen;
  sentSeen.set(answer.person, { state, seen: answer.seen, at: time.now() });
  return answer.seen;
}

/** Reports whether a gate may find the test too old. Where tests last up to 72 hours, many venues want 48. */
function hasOldTest(answer: Answer): boolean {
  const sampled = Date.parse(answer.nucleic?.sampled_at ?? "");
  const validity = Date.parse(answer.nucleic?.valid_until ?? "") - sampled || 72 * HOUR;
  const required = validity > 72 * HOUR ? validity : Math.min(validity, 48 * HOUR);
  return !hasValidTest(answer) || time.now() + ROUNDING - sampled > required;
}

/** Reports whether the saved code would pass a gate. Every other phone is urgent. */
function canWait(person?: Person): boolean {
  if (person?.last?.answer.colour !== "green") return false;
  const { answer } = person.last;
  const needsResult = answer.nucleic?.pending_since || hasOldTest(answer);
  return Boolean(offlineOf(person, answer)) && (isFree(answer) || !needsResult);
}

/** Takes silence for overload. At the shared name, moving on would use the capacity that urgent phones need. */
function askPatiently(path: string, options: AskOptions): Promise<Response> {
  const isFullRound = (Number(store.get("refusalsInARow")) + 1) % FULL_ROUND_EVERY === 0;
  return ask(path, { ...options, givesUp: (timeouts) => !isFullRound && timeouts >= (doors.reserved() ? 1 : 2) });
}

/**
 * Asks at the page's own origin first, which on an ordinary day saves a connection and a preflight.
 * If the reserved address refuses, the first request may still be served, but it tries no further address.
 */
function askUrgently(path: string, options: AskOptions): Promise<Response> {
  const origin = doors.reserved();
  let settled = false;
  let refusal: Trouble | undefined;
  return new Promise<Response>((resolve, reject) => {
    ask(path, { ...options, givesUp: () => settled || Boolean(refusal) }).then(resolve, (error) => reject(refusal ?? error));
    setTimeout(() => {
      if (settled || !origin) return;
      ask(path, { ...options, origin }).then(resolve, (error: Trouble) => {
        if (error.kind === "busy") refusal = error;
      });
    }, HEDGE_AFTER);
  }).finally(() => {
    settled = true;
  });
}

function queryOf(person: Person, more: Record<string, string>): URLSearchParams {
  const query = new URLSearchParams({ person: person.person, lang: apiLang(), ...more });
  if (person.holder) query.set("holder", person.holder);
  const saved = person.last?.answer;
  // A green code without an offline token soon has nothing to show. Without `seen` it is served first.
  const lapses = saved?.colour === "green" && !saved.under_management && !offlineOf(person, saved);
  if (saved?.seen && !lapses) query.set("seen", steadySeen(saved));
  return query;
}

async function requestOpening(person: Person): Promise<Response> {
  const { owner, secret } = session.read();
  const hasSession = session.has(person.person);
  const withPass = { person: person.person };
  const tag = isAhead(person.offline?.until) && person.offline?.secret && person.offline.tag;
  const query = queryOf(person, tag ? { offline: tag } : {});
  const urgent = !canWait(person);
  if (urgent && query.has("seen")) query.set("urgent", "true");
  const send = urgent ? askUrgently : askPatiently;
  try {
    return await send(`/v1/opening?${query}`, hasSession ? { pass: "", authorization: `Device ${owner}.${secret}` } : withPass);
  } catch (error) {
    const { code, signedOut } = error as Trouble;
    // This display may not have heard of the session yet. A renewal asks the others, and fails if it has ended.
    if (signedOut && hasSession) await session.renew(person.person);
    else if (code !== "not_found" && code !== "unknown_field") throw error; // 0.3 lacks the route, and 0.4 `urgent`
    return ask(`/v1/code?${queryOf(person, { include: "offline" })}`, withPass);
  }
}

export async function fetchCode(person: Person): Promise<Answer> {
  const response = await requestOpening(person).catch((error: Trouble) => {
    if (error.kind === "busy") noteRefusal(error.wait ?? 0);
    throw error;
  });
  store.set("refusalsInARow", null);
  noteBusy(1000 * Number(response.headers.get("X-Busy")));
  return response.json();
}

/**
 * Backs off exponentially. That delays only a phone that can wait (see holdBackFor).
 * Other phones follow Retry-After, which is a few seconds.
 */
function noteRefusal(retryAfter: number) {
  const earlierRefusals = Number(store.get("refusalsInARow") ?? 0);
  store.set("refusalsInARow", String(earlierRefusals + 1));
  // Phones that were refused together must return over several refresh intervals, or they form the same crowd again.
  const jitter = 1 + 3 * Math.random();
  noteBusy(Math.max(retryAfter, MIN_BUSY_AFTER_REFUSAL * 2 ** earlierRefusals * jitter));
}

function noteBusy(milliseconds: number) {
  store.set("busyUntil", milliseconds > 0 ? String(time.now() + Math.min(milliseconds, MAX_BUSY)) : null);
}

/** Returns for how many more milliseconds the province is overloaded. That is remembered across openings. */
export function busyFor(): number {
  const left = Number(store.get("busyUntil")) - time.now();
  return left > 0 && left <= MAX_BUSY ? left : 0;
}

/** Returns how long the phone should not ask by itself. */
export const holdBackFor = (person?: Person): number => (canWait(person) ? busyFor() : 0);

/** Saves an answer, and the offline token that came with it. An answer without data never replaces that token. */
export function saveAnswer(person: Person, answer: Answer) {
  if (answer.token) answer.qr = drawQR(answer.token);
  person.last = { answer, at: time.now() };
  if (answer.known === false || lacksData(answer)) return;
  const { colour, offline_token: token, offline_expires_at: until, offline_tag: tag } = answer;
  const { offline_locator: locator, offline_secret: secret } = answer;
  if (token && until) person.offline = { qr: drawQR(token), token, locator, secret, colour, until, tag };
}
