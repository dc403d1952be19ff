// A device that runs a page's own scripts, with its storage, a simulated clock and a network that a test can cut.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { setImmediate } from "node:timers/promises";
import { createContext, runInContext, Script } from "node:vm";
import { documentOf, Node } from "./dom";

export interface Call {
  url: URL;
  key?: string;
  body?: string | FormData;
}
export interface Reply {
  status?: number;
  headers?: Record<string, string>;
  body: object;
}
export type Server = (call: Call) => Reply;

/** "lossy": the server gets each request, and its answer is lost. */
export type Network = "up" | "cut" | "lossy";

const ORIGIN = "https://code.example";
const LATENCY = 40;
/** Long enough for a request and its answer. */
export const MOMENT = 300;
const DOORS = ["display", "nucleic", "vaccine"].map((subsystem) => ({
  subsystem,
  carrier: "unicom",
  url: `${ORIGIN}/${subsystem}`,
}));

const compiled = new Map<string, Script>();

/** Returns the JavaScript of a script that a page names. */
export function readScript(url: string): string {
  if (url.startsWith("/page/")) return readFileSync(url.replace("/page", "site"), "utf8");
  const { buildSync } = createRequire(`${process.cwd()}/`)("esbuild"); // it cannot be bundled into the test
  return buildSync({ entryPoints: [`.${url}`], bundle: true, write: false }).outputFiles[0].text;
}

function scriptOf(html: string): Script {
  const script =
    compiled.get(html) ?? new Script([...html.matchAll(/defer src="(.+?)"/g)].map(([, url]) => readScript(url)).join("\n"));
  compiled.set(html, script);
  return script;
}

export class Device {
  now = Date.parse("2022-09-05T09:00:00+08:00");
  network: Network = "up";
  storage = new Map<string, string>();
  /** The booth's database, by the ids of its entries. */
  entries = new Map<string, string>();
  /** The most requests that nucleic had to answer at one time, without probes. */
  mostInFlight = 0;

  private inFlight = 0;
  private timers = new Set<{ at: number; run(): void }>();
  private listeners: [string, (event: object) => void][] = [];
  private context = {};
  private document = documentOf("<body>");

  constructor(
    private page: string,
    roles: string[],
    private server: Server,
    private random = () => 0.5,
  ) {
    this.storage.set("doors", JSON.stringify(DOORS));
    this.signIn(roles, "unit-1");
  }

  signIn(roles: string[], unit: string) {
    const pass = `e30.${btoa(JSON.stringify({ sub: "device-1", roles, unit }))}.`;
    this.storage.set("accounts", JSON.stringify([{ pass }]));
  }

  /** Opens the page, in place of the one that is open. */
  async load() {
    const html = readFileSync(`site/${this.page}.html`, "utf8");
    this.timers.clear();
    this.listeners = [];
    this.inFlight = 0;
    this.document = documentOf(html);
    this.context = createContext(this.globals());
    this.run("var window = globalThis; Date.now = wallClock; Math.random = seededRandom");
    scriptOf(html).runInContext(this.context);
    await this.wait(200);
  }

  run(code: string) {
    return runInContext(code, this.context);
  }

  /** Lets so many milliseconds pass. */
  async wait(ms: number) {
    const end = this.now + ms;
    for (;;) {
      await setImmediate();
      const [next] = [...this.timers].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
      if (!next) break;
      this.timers.delete(next);
      this.now = Math.max(this.now, next.at);
      next.run();
    }
    this.now = end;
  }

  setNetwork(network: Network) {
    const event = network === "cut" ? "offline" : this.network === "cut" && "online";
    this.network = network;
    for (const [type, listener] of this.listeners) if (type === event) listener({});
  }

  $(id: string): Node {
    return this.document.getElementById(id) ?? new Node("missing");
  }

  async tap(id: string, thenWait = MOMENT) {
    this.$(id).click();
    await this.wait(thenWait);
  }

  /** Returns the visible button with a label, if there is one. */
  button(label: string, within: Node = this.document) {
    return within.querySelectorAll("button").find((button) => button.isVisible && button.textContent === label);
  }

  private after(ms: number, run: () => void) {
    const timer = { at: this.now + Math.ceil(ms || 0), run };
    this.timers.add(timer);
    return timer;
  }

  private answer(call: Call): Reply {
    const path = call.url.pathname;
    if (path === "/v1/doors") return { body: { doors: DOORS, province: "guizhou", carrier: "unicom" } };
    if (path === "/v1/access") return { body: { mode: "enforce", now: new Date(this.now).toJSON() } };
    return path === "/livez" ? { body: {} } : this.server(call);
  }

  private async fetch(url: string, init: { headers: Record<string, string>; body?: string }) {
    const sleep = () => new Promise<void>((done) => this.after(LATENCY, done));
    if (this.network === "cut") throw new TypeError("offline");
    const counts = Number(/nucleic\/v1\/(registrations|corrections|receipts|tubes|boxes)/.test(url));
    this.inFlight += counts;
    this.mostInFlight = Math.max(this.mostInFlight, this.inFlight);
    await sleep();
    const call = {
      url: new URL(url.replace(/\/(display|nucleic|vaccine)\//, "/")),
      key: init.headers["Idempotency-Key"],
      body: init.body,
    };
    const { status = 200, headers = {}, body } = this.answer(call);
    const text = JSON.stringify(body);
    await sleep();
    this.inFlight -= counts;
    if (this.network !== "up") throw new TypeError("the answer is lost");
    return { url, status, ok: status === 200, headers: new Map(Object.entries(headers)), json: async () => JSON.parse(text) };
  }

  private indexedDB() {
    const finished = (event: string, result?: object) => {
      const request = { result };
      this.after(1, () => Reflect.get(request, event)?.());
      return request;
    };
    const objectStore = () => ({
      getAll: () => finished("onsuccess", JSON.parse(`[${[...this.entries.values()]}]`)),
      put: (entry: { id: string }) => this.entries.set(entry.id, JSON.stringify(entry)),
      delete: (id: string) => this.entries.delete(id),
    });
    return { open: () => finished("onsuccess", { transaction: () => Object.assign(finished("oncomplete"), { objectStore }) }) };
  }

  private globals() {
    const location = Object.assign(new URL(`${ORIGIN}/${this.page}`), { reload() {} });
    const isOnline = () => this.network !== "cut";
    const setInterval = (run: () => void, ms: number) =>
      this.after(ms, () => {
        setInterval(run, ms);
        run();
      });
    return {
      ...{ URL, URLSearchParams, FormData, Blob, TextDecoder, TextEncoder, atob, crypto, console, Node, location, setInterval },
      document: this.document,
      navigator: Object.defineProperty({ language: "en" }, "onLine", { get: isOnline }),
      history: { pushState: (_: null, __: string, hash: string) => Object.assign(location, { hash }) },
      localStorage: {
        getItem: (key: string) => this.storage.get(key) ?? null,
        setItem: (key: string, value: string) => this.storage.set(key, value),
        removeItem: (key: string) => this.storage.delete(key),
      },
      indexedDB: this.indexedDB(),
      fetch: this.fetch.bind(this),
      performance: { now: () => this.now - Date.parse("2022-09-05T00:00:00+08:00") },
      wallClock: () => this.now,
      seededRandom: this.random,
      setTimeout: (run: () => void, ms: number) => this.after(ms, run),
      clearTimeout: (timer: never) => this.timers.delete(timer),
      addEventListener: (type: string, listener: () => void) => this.listeners.push([type, listener]),
      requestAnimationFrame: (run: () => void) => this.after(16, run),
      cancelAnimationFrame: (timer: never) => this.timers.delete(timer),
      scrollTo() {},
    };
  }
}
