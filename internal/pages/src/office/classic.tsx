// How the office's components meet its classic scripts: requests, words, and the forms and tables that all views share.

import type { components } from "@api/display";
import { type ComponentChild, render } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

export type PersonRecord = components["schemas"]["Record"];
export type Task = components["schemas"]["TaskRow"];
export type Values = Record<string, string>;
type Content = Node | string | number | false | undefined | Content[];
type Receipt = object;

interface Form {
  id?: string;
  label: string;
  kind?: "main";
  fields?: Record<string, Node | false>;
  run(values: Values): Promise<unknown>;
}

interface Column<Row> {
  label: string;
  /** The field to sort by, which is shown unless there is a cell. */
  key?: keyof Row;
  numeric?: boolean;
  cell?(row: Row): Content;
}

declare global {
  type Outcome = { tone: Tone; text: string };
  const me: { operator: string; source: string };
  const waiting: { kinds: Record<string, { open: number } | undefined> };
  const passed: { name: string };
  const views: Record<string, (rest: string) => Content | Promise<Content>>;
  const nav: { go(view: string, rest?: string): void };
  const ui: {
    t(key: string, ...args: unknown[]): string;
    number(count: number): string;
    why(trouble: Trouble, own: typeof refusal): string;
    facts(pairs: ([string, Content] | "" | false | undefined)[]): Node;
    timeline(events: { at: string; title: string; text: string }[]): Node;
    when(at?: string): string;
    put(parent: HTMLElement, content: Content): void;
    tag(tone: Tone, text: string): Node;
    field(options: object): Node;
    action(options: { label: string; kind?: "main"; run(): unknown; why?: typeof refusal }): Node;
    table<Row>(options: {
      id: string;
      caption: string;
      empty: string;
      rows: Row[];
      size?: number;
      sort?: keyof Row;
      columns: Column<Row>[];
    }): Node;
  };
  function inTerritory(division: string): boolean;
  function may(...roles: string[]): boolean;
  function read<Body>(path: string, query?: object | null, options?: AskOptions): Promise<Body>;
  function writeToBoth(path: string, body: object, subsystem?: string): Promise<Receipt>;
  function readPlaces<Body>(path: string, query?: object): Promise<Body>;
  function writePlaces<Body>(path: string, body: object): Promise<Body>;
  /** Words a receipt, and throws if its row was refused. */
  function outcome(receipt: Receipt): Outcome | string;
  function refusal(trouble: Trouble): string;
  function signed(body: object): object;
  function partyOf(person: string): object;
  function inlineForm(form: Form): HTMLElement;
  function decision(form: Form): Node;
  function approverField(options?: object): Node | false;
  function placeInput(label: string, options?: object): Node;
  function documentFields(): Record<string, Node>;
  function documentOf(kind: string, number: string, country: string): object;
  function codeOf(place: string): string;
  function placeName(division: string): string;
  function reasonWord(code?: string): string;
  function word(table: string, code?: string): string;
  function dotted(...parts: (string | false | undefined)[]): string;
  function dueCell(at: string, late?: boolean): Content;
  function write<Body>(path: string, body: object): Promise<Body>;
  function input(label: string, options?: object): Node & { input: HTMLInputElement };
  function choices(table: string): [string, string][];
  function link(hash: string, text: string): Node;
  function staff(name?: string): string;
  function isMe(name?: string): boolean;
  function personLink(person: string, name?: string): Node | string;
  function telephone(row: { phone?: string }): Content;
  function testsUnknown(row: object): Content;
  function positivesUnknown(): Node;
  function redraw(): Promise<void>;
  function searchState(search: object): Node;
  function listState(list: object): Node;
}

/** Returns a node with a component in it, for a view to show. */
export function mount(component: ComponentChild): Node {
  const node = document.createElement("div");
  render(component, node);
  return node;
}

/** Shows what a classic script builds. It is built once, and again when `of` changes. */
export function Classic({ build, of }: { build(): Content; of?: unknown }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (box.current) ui.put(box.current, build());
  }, [of]);
  return <div ref={box} />;
}

/** A button that runs one request at a time, and shows its outcome beside it. */
export function Action({ label, kind, run }: { label: string; kind?: "main"; run(): unknown }) {
  const latest = useRef(run);
  latest.current = run;
  return <Classic of={label} build={() => ui.action({ label, kind, why: refusal, run: () => latest.current() })} />;
}
