// When a booth may try again after a failure.
//
// A round sends one request to up to five processes in turn, so pauses between rounds alone would let a booth multiply
// an overload. Each server error therefore spends a retry from a budget. A round is always finished, so that it
// reaches the other carrier. If that overdraws the budget, the next round waits until the debt is paid.

const PAUSES = [1000, 2000, 5000, 10000, 30000]; // after so many failures in a row
// A booth sends a tube every 90 s or so. Retries after a few seconds would multiply an overload.
const PAUSES_OVERLOADED = [30000, 60000, 120000];

const RETRIES_SAVED = 15;
/** The budget gains a retry in this time, and one with each success. */
const RETRY_INTERVAL = 30000;

/** When the budget is full again, by performance.now(). */
let fullAt = 0;

/** Charges failed requests to the budget, and returns how long it will be in debt. */
function spend(requests: number): number {
  if (requests === 0) return 0; // a device without a network costs the province nothing
  const spent = Math.max(fullAt - performance.now(), 0) + requests * RETRY_INTERVAL;
  fullAt = performance.now() + spent;
  return spent - RETRIES_SAVED * RETRY_INTERVAL;
}

/** Returns a jittered pause. `earlier` is how many failures in a row came before this one. */
function backoff(earlier: number, pauses = PAUSES): number {
  return (pauses[Math.min(earlier, pauses.length - 1)] ?? 0) * (0.5 + Math.random());
}

/** Notes a failed round, and returns how long to wait. earlier counts the failures of its kind in a row. */
function noteFailure({ code, wait = 0, serverErrors = [] }: Trouble, earlier: number): number {
  const asked = serverErrors.length > 0 ? Math.min(...serverErrors) : 0;
  const pause = backoff(earlier, code === "overloaded" ? PAUSES_OVERLOADED : PAUSES);
  return Math.max(wait, asked, pause, spend(serverErrors.length));
}

function noteSuccess() {
  fullAt -= RETRY_INTERVAL;
}

Object.assign(window, { retries: { backoff, noteFailure, noteSuccess } });

export {};
