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
  const me: { operator: string; source: string };
  const passed: { name: string };
  const views: Record<string, (rest: string) => Content | Promise<Content>>;
  const nav: { go(view: string, rest?: string): void };
  const ui: {
    t(key: string): string;
    when(at?: string): string;
    put(parent: HTMLElement, content: Content): void;
    tag(tone: Tone, text: string): Node;
    field(options: object): Node;
    action(options: { label: string; run(): unknown; why?: typeof refusal }): Node;
    table<Row>(options: {
      id: string;
      caption: string;
      empty: string;
      rows: Row[];
      sort?: keyof Row;
      columns: Column<Row>[];
    }): Node;
  };
  function may(...roles: string[]): boolean;
  function read<Body>(path: string, query?: object | null, options?: AskOptions): Promise<Body>;
  function writeToBoth(path: string, body: object, subsystem?: string): Promise<Receipt>;
  function readPlaces<Body>(path: string, query?: object): Promise<Body>;
  function writePlaces<Body>(path: string, body: object): Promise<Body>;
  /** Words a receipt, and throws if its row was refused. */
  function outcome(receipt: Receipt): unknown;
  function refusal(trouble: Trouble): string;
  function signed(body: object): object;
  function partyOf(person: string): object;
  function inlineForm(form: Form): Node;
  function decision(form: Form): Node;
  function approverField(): Node | false;
  function placeInput(label: string, options: object): Node;
  function documentFields(): Record<string, Node>;
  function documentOf(kind: string, number: string, country: string): object;
  function codeOf(place: string): string;
  function placeName(division: string): string;
  function reasonWord(code: string): string;
  function word(table: string, code: string): string;
  function dotted(...parts: (string | false | undefined)[]): string;
  function dueCell(at: string, late: boolean): Content;
  function tasksOf(query: object): Promise<{ tasks: Task[]; next?: string; positives_unknown?: boolean }>;
  function taskTitle(task: Task): string;
  function taskSubject(task: Task): string;
  function takeUp(task: Task): Promise<void>;
  function searchState(search: object): Node;
  function listState(list: object): Node;
  function tubeCard(tasks: Task[]): Node;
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
