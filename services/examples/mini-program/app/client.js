// Signs in through the backend, and from then on asks the carriers directly.

const config = require("./config");

const TIMEOUT = 2500;
/** How long a restriction without an end outweighs older data. The newer data may be lost for good. */
const OPEN_ENDED = 14 * 24 * 3600e3;
/** These reasons say only that a test or data is missing, and outweigh older data for an hour. */
const MISSING = /^(data_|tests_cut|restrictions_stale|negative_expired|never_tested|no_valid_result|result_pending)/;
const COLOURS = ["green", "yellow", "orange", "red"];
const HOUR = 3600e3;
let lastCarrier;

/** Resolves with the response. Its statusCode is 0 if there is none. */
const request = (options) =>
  new Promise((resolve) =>
    wx.request({ timeout: TIMEOUT, ...options, success: resolve, fail: () => resolve({ statusCode: 0 }) }),
  );

function headerOf({ header = {} }, name) {
  return header[Object.keys(header).find((key) => key.toLowerCase() === name)];
}

/** Returns {session, answer, offline, skew, backoff}, as far as they are known. */
const saved = () => wx.getStorageSync("qianma") || {};

/** The province's time. A phone's clock may be wrong. */
const now = () => Date.now() + (saved().skew || 0);

/** Reports whether the backend has verified the person. */
async function signIn(name, number) {
  const { code } = await wx.login();
  const response = await request({
    url: `${config.backend}/sign-in`,
    method: "POST",
    data: { code, name, number },
    timeout: 20000,
  });
  if (response.statusCode !== 200) return false;
  wx.setStorageSync("qianma", { session: response.data });
  return true;
}

/** Reports whether a gate may find the test too old. Where tests last up to 72 hours, many venues want 48. */
function hasOldTest(nucleic) {
  if (!nucleic.valid_until) return true;
  const sampled = Date.parse(nucleic.sampled_at);
  const validity = Date.parse(nucleic.valid_until) - sampled;
  const required = validity > 72 * HOUR ? validity : Math.min(validity, 48 * HOUR);
  return now() + 2 * HOUR - sampled > required; // a token rounds the age up to an even hour
}

/** Reports whether the saved code would pass a gate. Every other phone is urgent. */
function canWait() {
  const { answer, offline } = saved();
  if (!offline || Date.parse(offline.until) <= now()) return false;
  if (answer.colour !== "green" || offline.colour !== "green") return false;
  if (answer.reasons.some((reason) => reason.code === "nothing_applies")) return true;
  return Boolean(answer.nucleic) && !answer.nucleic.pending_since && !hasOldTest(answer.nucleic);
}

async function askForCode(carrier, urgent) {
  const { session, answer, offline } = saved();
  const data = { person: session.person, holder: session.holder };
  if (answer) data.seen = answer.seen;
  if (offline?.secret) data.offline = offline.tag;
  if (urgent) data.urgent = true;
  const header = { Authorization: `Device ${session.owner}.${session.secret}` };
  const response = await request({ url: `${carrier}/v1/opening`, data, header });
  const lacksUrgent = urgent && response.data && response.data.code === "unknown_field"; // a server of release 0.4
  return lacksUrgent ? askForCode(carrier, false) : response;
}

/** Doubles the wait of a phone that can wait. The wait is stored, so that reopening does not shorten it. */
function holdBack() {
  const { failures = 0 } = saved().backoff || {};
  const wait = Math.min(600, 30 * 2 ** failures * (1 + 3 * Math.random()));
  wx.setStorageSync("qianma", { ...saved(), backoff: { failures: failures + 1, until: now() + 1000 * wait } });
  return { ok: false, wait };
}

/** Reports whether an answer would replace a restricted code although it rests on older data. */
function isOutdated(answer) {
  const before = saved().answer;
  if (!before || !answer.data.older_than_seen) return false;
  const gravity = (code) => 2 * COLOURS.indexOf(code.colour) + Number(code.under_management);
  const lifeOf = (reason) => (MISSING.test(reason.code) ? 3600e3 : OPEN_ENDED);
  const endOf = (reason) => Date.parse(reason.until) || Date.parse(before.token_expires_at) + lifeOf(reason);
  const isRestricted = before.reasons.some((reason) => reason.level && reason.level !== "green" && now() < endOf(reason));
  return isRestricted && gravity(answer) < gravity(before);
}

function save(response) {
  const answer = response.data;
  const state = { ...saved(), answer, backoff: null, skew: Date.parse(headerOf(response, "date")) - Date.now() };
  if (answer.offline_token) {
    state.offline = {
      token: answer.offline_token,
      locator: answer.offline_locator,
      secret: answer.offline_secret,
      tag: answer.offline_tag,
      until: answer.offline_expires_at,
      colour: answer.colour,
    };
  }
  wx.setStorageSync("qianma", state);
}

/** Fetches and saves the code. It resolves with whether that succeeded, and the seconds to wait at least. */
async function refresh() {
  const urgent = !canWait();
  const { failures = 0, until = 0 } = saved().backoff || {};
  const secondsLeft = (until - now()) / 1000;
  if (!urgent && secondsLeft > 0 && secondsLeft <= 600) return { ok: false, wait: secondsLeft };
  const carriers = [...config.carriers].sort((a, b) => (b === lastCarrier) - (a === lastCarrier));
  // The carriers' own names are reserved for urgent phones. Every fourth try uses them anyway: the shared name may be down.
  const usesShared = config.shared && !urgent && failures % 4 !== 3;
  let refusals = 0;
  for (const address of usesShared ? [config.shared, ...carriers] : carriers) {
    const response = await askForCode(address, urgent);
    const isShared = address === config.shared;
    // A crowd that is told to wait must not move on to the other carrier.
    const overloaded = response.statusCode === 429 || (isShared && response.statusCode === 0);
    if (overloaded) return urgent ? { ok: false, wait: Number(headerOf(response, "retry-after")) || 0 } : holdBack();
    if (response.statusCode === 401 && !isShared) refusals++;
    if (response.statusCode !== 200 || isOutdated(response.data)) continue;
    lastCarrier = address;
    save(response);
    return { ok: true, wait: response.data.refresh_after_s };
  }
  // One carrier alone may not have heard of a new session yet.
  if (refusals === carriers.length) wx.removeStorageSync("qianma");
  else if (!urgent) return holdBack();
  return { ok: false, wait: 0 };
}

module.exports = { now, refresh, saved, signIn };
