// Signs the office out when nobody has used any of its tabs for the province's idle_minutes.

declare const signIn: {
  access: { idleMinutes?: number };
  link: URLSearchParams;
  account(): { key?: object; binding?: string } | undefined;
  out(): Promise<void>;
};

const LAST_INPUT = "office/lastInput";
const CHECK_EVERY_MS = 5000;

function noteInput(): void {
  store.write(LAST_INPUT, Date.now());
}

function mustSignOut(): boolean {
  const account = signIn.account();
  const minutes = signIn.access.idleMinutes;
  if (!account || !minutes) return false;
  // Signing out deletes the key, and an enrolled key can be replaced only with a new grant.
  const enrolled = account.key && !account.binding;
  return !enrolled && Date.now() - store.read(LAST_INPUT, 0) > minutes * 60_000;
}

function signOutIfIdle(): void {
  if (mustSignOut()) signIn.out();
}

// Timers stop while a computer sleeps, so the input that wakes it must not extend the session.
function onInput(): void {
  if (mustSignOut()) signIn.out();
  else noteInput();
}

if (signIn.link.has("pass")) noteInput();
for (const event of ["pointerdown", "keydown", "wheel"]) {
  addEventListener(event, onInput, { capture: true, passive: true });
}
setInterval(signOutIfIdle, CHECK_EVERY_MS);
signOutIfIdle();

export {};
