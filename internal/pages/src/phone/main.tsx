// The phone's view. site/app.js keeps the people and their answers, and calls renderPhone when they change.

import { render } from "preact";
import { PaperCard, Reasons, TestingCode } from "./card";
import { codeView, isAhead, isFree, isOutdated, offlineOf } from "./code";
import { Family, Home } from "./home";
import { Me } from "./me";
import type { Person, PersonWithCode } from "./model";
import { busyFor, fetchCode, holdBackFor, saveAnswer } from "./opening";
import { currentScreen, goHome, openScreen } from "./router";
import { Scan } from "./scan";
import { Screen } from "./screen";
import { followVersions } from "./versions";

/** Draws a person's code and the open screen. The keys leave nothing of one person under the name of the next. */
function renderPhone(person?: PersonWithCode, awaited?: Person) {
  const screen = person && currentScreen();
  const view = person && codeView(person);
  Object.assign(document.body.dataset, {
    screen: screen ?? "",
    colour: view?.colour ?? "none",
    fresh: view?.fresh ?? false,
    paper: person ? person.last.answer.known !== false : false,
  });
  $("code").hidden = Boolean(screen);
  // While a first answer is awaited, the rest of the family stays within reach.
  render(person ? <Home key={person.person} person={person} /> : awaited && <Family person={awaited} />, $("code"));
  render(screen && <Screen key={screen + person.person} name={screen} person={person} />, $("screen"));
  render(person && <PaperCard key={person.person} person={person} />, $("paper"));
}

// These screens are in the main bundle, so they open without a network from the first visit on.
Object.assign(screenComponents, { me: Me, scan: Scan, testing: TestingCode, why: Reasons });

// What classic scripts call.
Object.assign(window, { renderPhone, currentScreen, openScreen, goHome });
Object.assign(window, { fetchCode, followVersions, saveAnswer, busyFor, holdBackFor, isAhead, isFree, isOutdated, offlineOf });
