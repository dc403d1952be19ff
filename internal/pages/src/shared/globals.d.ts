// What modules use of the classic scripts in site/, which share the global scope.

type Language = "zh" | "hant" | "en";
type Tone = "" | "good" | "warn" | "bad" | "info";

/** Why a request has no answer. */
interface Trouble {
  kind: "offline" | "silent" | "slow" | "busy" | "refused";
  code?: string;
  signedOut?: boolean;
  /** Milliseconds that the server asked to wait. */
  wait?: number;
  /** For each process that answered with a server error, the milliseconds that it asked to wait. */
  serverErrors?: number[];
}

interface AskOptions {
  subsystem?: "display" | "nucleic" | "vaccine" | "places";
  /** Asks only this carrier. */
  carrier?: string;
  /** On a phone, whose pass to send. */
  person?: string;
  pass?: string;
  /** The header, in place of a pass. */
  authorization?: string;
  body?: object;
  /** The idempotency key. */
  key?: string;
  /** Milliseconds to wait for each endpoint. */
  limit?: number;
  /** Asks only this origin. */
  origin?: string;
  /** Is called after each failed try. True ends the request as "busy". */
  givesUp?(timeouts: number): boolean;
}

// client.js
declare let lang: Language;
declare const time: { now(): number };
declare const store: {
  get(key: string): string | null;
  set(key: string, value: string | null): void;
  read<Value>(key: string, otherwise: Value): Value;
  write(key: string, value: unknown): void;
};
declare const doors: {
  list: { subsystem: string; carrier: string }[];
  learn(): Promise<boolean | undefined>;
  reserved(): string;
};
declare function storePage(done: () => void, withoutWorker: () => void): void;
declare function $(id: string): HTMLElement;
/** Sends a request, failing over between endpoints. It rejects with a Trouble. */
declare function ask(path: string, options?: AskOptions): Promise<Response>;
declare function trouble(kind: Trouble["kind"], problem?: { code: string }): Trouble;
declare function newKey(): string;
declare function loadChunk(name: string): Promise<void>;
declare function spoken(simplified: string): string;
declare function apiLang(): "zh" | "en";
declare function clock(at: number, form?: "second"): string;
declare function civilDay(at: number): string;

// share.js
/** Sends a batch's unreplicated rows to the other carrier, and updates the answer's receipts. */
declare function shareRows<Answer>(
  path: string,
  rows: unknown[],
  answer: Answer,
  options: AskOptions,
  unshared?: number[],
): Promise<Answer & { missingElsewhere: number[] }>;

// signin.js
declare const signInForm: { why(trouble: Trouble): string };

// places.js
declare function placeOf(division: string): string;
