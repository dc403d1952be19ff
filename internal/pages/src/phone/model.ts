// The phone's state, which site/app.js keeps, and what else the phone's modules use of classic scripts.

import type { components } from "@api/display";
import type { ComponentType } from "preact";

export type Reason = components["schemas"]["Reason"];
/** The server's answer. The phone draws `qr` itself. */
export type Answer = components["schemas"]["Answer"];

export interface OfflineCode {
  /** The picture without a stamp, which passes only with a document. Releases before 0.7 stored no token, locator and secret. */
  qr: string;
  token?: string;
  locator?: string;
  secret?: string;
  colour: string;
  until: string;
  /** Tells the server which token the phone holds. Release 0.3 stored none. */
  tag?: string;
}

/** A member of the family, as stored under `people` in localStorage. */
export interface Person {
  person: string;
  holder?: string;
  /** Masked. */
  name: string;
  /** The last four characters of the document's number. */
  tail: string;
  applied?: boolean;
  /** Where the person lives. The list of testing sites opens there. */
  county?: string;
  last?: { answer: Answer; at: number };
  offline?: OfflineCode;
  /** The purposes of visits that were agreed to on this phone, and those whose withdrawal is being sent. */
  agreed?: string[];
  withdrawn?: string[];
  askedAboutVisits?: boolean;
  /** As the booking screen read them at `bookingsAt`. */
  bookings?: { start: string; end: string; name: string; state: string }[];
  bookingsAt?: number;
  /** The ids of the notices that were acknowledged. */
  acknowledged?: string[];
}

export type PersonWithCode = Person & Required<Pick<Person, "last">>;
export type PersonProps = { person: PersonWithCode };

export interface Venue {
  name: string;
  /** Absent for a private place, such as a clinic, whose visits never leave the phone. */
  poster?: string;
  unchecked?: boolean;
}

declare global {
  // app.js
  const people: Person[];
  const fault: Trouble | null;
  let linkedPoster: string | null;
  function current(): Person | undefined;
  function choose(index: number): void;
  function label(person: Person): string;
  function keep(): void;
  function show(): void;
  function refresh(): Promise<void>;
  function refreshPerson(person: Person): Promise<void>;
  function resume(): void;
  function backoff(attempts: number): number;
  function addFamilyMember(): void;
  function forgetPerson(person: string): Promise<void>;
  function learnName(person: Person): Promise<void>;

  // screens.js
  const screens: Record<string, (box: HTMLElement, person: Person) => unknown>;
  const screenComponents: Record<string, ComponentType<PersonProps> | undefined>;
  function runsPlaces(): boolean;

  // session.js
  const session: {
    read(): { owner: string; secret: string };
    has(person: string): boolean;
    isWard(person: string): boolean;
    renew(person: string): Promise<string>;
  };

  // client.js, signin.js, draw.js, documents.js
  const SHAPES: Record<string, string>;
  const signIn: { credential(person: string): object | null };
  function drawQR(text: string): string;
  function cardText(person: string, until: string): string;

  // The chunk "rest".
  interface Window {
    canAppeal?(person: Person): boolean;
    stampedPicture?(offline: OfflineCode): string | undefined;
  }
  function readAbout<Body>(path: string, person: string, query?: object): Promise<Body>;
  function dated(moment: string): string;
  function readPoster(text: string): Promise<Venue>;
  function recordVisit(visitors: Person[], venue: Venue): void;
  function setConsent(person: Person, purpose: "venues" | "position", agreed: boolean): Promise<void>;
  function askPlaces(person: Person, path: string, body: object): Promise<unknown>;
  function placesFault(trouble: Trouble): string | false;

  // The chunk "screens".
  function readPhoto(photo: File): Promise<string>;
  function scanOnce(video: HTMLVideoElement): Promise<string>;
}
