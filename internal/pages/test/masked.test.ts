// A list that may lack the past says so, and what to do. The screens run with their own texts, for a person without records.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { runInThisContext } from "node:vm";
import { type ComponentType, h, render } from "preact";
import type { Person, PersonProps } from "../src/phone/model";
import { Tests } from "../src/phone/screens/tests";
import { Vaccinations } from "../src/phone/screens/vaccinations";
import { readScript } from "./support/device";
import { documentOf, Node } from "./support/dom";

const EMPTY: Record<string, object> = {
  "/v1/record": { whole: true, entries: [], documents: [] },
  "/v1/immunisations/lookup": { remarks: [], doses: [], courses: [] },
  "/v1/peers": { peers: [] },
  "/v1/arrivals": { arrivals: [], tests: [], doses: [], measures: [], followed_by: [] },
  "/v1/vehicles": { passes: [] },
};
const SCRIPTS = ["texts", "screens", "phone-texts", "parts", "records", "travel-texts", "travel", "vehicles-texts", "vehicles"];

const person = { person: "p_a" } as Person;
let masked: boolean;

Object.assign(globalThis, {
  Node,
  document: documentOf("<body></body>"),
  lang: "en",
  apiLang: () => "en",
  spoken: String,
  civilDay: String,
  time: { now: () => 0 },
  doors: { list: [{}] },
  $: () => new Node("section"),
  ask: async (url: string) => ({ json: async () => ({ ...EMPTY[url.split("?")[0]], masked }) }),
  fill: (parent: Node, children: Node[]) => Object.assign(parent, { childNodes: children }),
  vehicleForm: () => [],
  vehicleFault: () => "",
});
runInThisContext(`${SCRIPTS.map((name) => readScript(`/page/${name}.js`)).join("\n")}\nconst T = () => TEXTS.en;`);

const component = (screen: ComponentType<PersonProps>) => (box: HTMLElement) => render(h(screen, { person } as PersonProps), box);

const SCREENS: Record<string, (box: HTMLElement, person: Person) => unknown> = {
  tests: component(Tests),
  vaccinations: component(Vaccinations),
  arrivals: screens.travel,
  vehicles: screens.vehicles,
};

for (const [name, draw] of Object.entries(SCREENS)) {
  test(`the list of ${name} says whether it is masked`, async () => {
    for (masked of [true, false]) {
      const box = new Node("main").appendChild(new Node("div"));
      await draw(box as unknown as HTMLElement, person);
      while (box.textContent.includes("Loading")) await setImmediate();
      assert.equal(/second sign-in code/.test(box.textContent), masked, box.textContent);
      if (masked) assert.doesNotMatch(box.textContent, /No test is on record/);
    }
  });
}
