// The one request that shows a code.

import { isAhead, lacksData, offlineOf } from "./code";
import type { Answer, Person } from "./model";

/** How long a browser remembers a CORS preflight. */
const PREFLIGHT_LIFE = 600e3;
const MIN_BUSY_AFTER_REFUSAL = 30e3;
const MAX_BUSY = 600e3;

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

function queryOf(person: Person, more: Record<string, string>): URLSearchParams {
  const query = new URLSearchParams({ person: person.person, lang: apiLang(), ...more });
  if (person.holder) query.set("holder", person.holder);
  const saved = person.last?.answer;
  // A green code without an offline token soon has nothing to show. Without `seen` it is served first.
  const urgent = saved?.colour === "green" && !offlineOf(person, saved);
  if (saved?.seen && !urgent) query.set("seen", steadySeen(saved));
  return query;
}

async function requestOpening(person: Person): Promise<Response> {
  const { owner, secret } = session.read();
  const hasSession = session.has(person.person);
  const withPass = { person: person.person };
  const tag = isAhead(person.offline?.until) && person.offline?.tag;
  const path = `/v1/opening?${queryOf(person, tag ? { offline: tag } : {})}`;
  try {
    return await ask(path, hasSession ? { pass: "", authorization: `Device ${owner}.${secret}` } : withPass);
  } catch (error) {
    const { code, signedOut } = error as Trouble;
    // This display may not have heard of the session yet. A renewal asks the others, and fails if it has ended.
    if (signedOut && hasSession) await session.renew(person.person);
    else if (code !== "not_found") throw error; // release 0.3 lacks the route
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
 * Backs off exponentially. That delays only a phone with a usable offline code (see holdBackFor).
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

/** Returns how long the phone should not ask by itself. Only a green code with a valid offline token can wait. */
export function holdBackFor(person?: Person): number {
  if (person?.last?.answer.colour !== "green") return 0;
  return offlineOf(person, person.last.answer) ? busyFor() : 0;
}

/** Saves an answer, and the offline token that came with it. An answer without data never replaces that token. */
export function saveAnswer(person: Person, answer: Answer) {
  if (answer.token) answer.qr = drawQR(answer.token);
  person.last = { answer, at: time.now() };
  if (answer.known === false || lacksData(answer)) return;
  const { colour, offline_token: token, offline_expires_at: until, offline_tag: tag } = answer;
  if (token && until) person.offline = { qr: drawQR(token), colour, until, tag };
}
