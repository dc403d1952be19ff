// The address names the open screen, as in #/records, so the phone's own Back button works.

import { titles } from "./texts";

export type ScreenName = keyof typeof titles;

export function currentScreen(): ScreenName | undefined {
  return Object.keys(titles).find((name) => location.hash === `#/${name}`) as ScreenName | undefined;
}

/** The screen finds `state` in history.state. */
export function openScreen(name: ScreenName, state?: object) {
  if (currentScreen() !== name) history.pushState({ ...state, openedHere: true }, "", `#/${name}`);
  show();
}

/** Shows the first screen in place of the open screen. */
export function goHome() {
  history.replaceState(null, "", location.pathname + location.search);
  show();
}

/** Goes back, but never out of the page, as it would from a screen that a link has opened. */
export function goBack() {
  if (history.state?.openedHere) history.back();
  else goHome();
}
