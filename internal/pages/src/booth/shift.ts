// The shapes in which site/booth-shift.js and site/queue.js keep a shift.

/** Names a person to the province, with the contact that the nurse typed. */
export interface Who {
  person?: string;
  document?: { kind: string; number: string };
  name?: string;
  phone?: string;
}

/** A person in a tube. */
export interface Swab {
  /** Of the queue's entry. */
  id?: string;
  at: number;
  /** Is absent from a swab that another device took. */
  mark?: string;
  tail?: string;
  /** The pseudonym, once the province has listed the swab. */
  person?: string;
  /** Masked. */
  name?: string;
  disease?: string;
  contactAdded?: boolean;
}

/** A swab that has left its tube, with all that puts it back without a network. */
export interface Removed {
  swab: Swab;
  who: Who;
  removedAt: number;
  /** The rows that had its time too, as those of a file may. One more means that the swab has gone to somebody else. */
  sameTime: number;
}

export interface Tube {
  code: string;
  pool: number;
  disease?: string;
  people: Swab[];
  removed?: Removed[];
  sealed?: boolean;
  box?: string;
}

/** A write in the queue. */
export interface Entry {
  id: string;
  path: string;
  body: Who & { tube?: string; rebind?: Who };
  state: "here" | "safe" | "both" | "refused";
  tried?: boolean;
  /** Of a correction: whom it takes out of the tube. */
  before?: { person: Swab };
}

export const isSamePerson = (a: Swab, b: Swab) => (a.mark ? a.mark === b.mark : Boolean(a.person) && a.person === b.person);
