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
  /** The id of its entry in the queue. */
  id?: string;
  at: number;
  /** A short hash that recognises the person's next scan. A swab that another device took has none. */
  mark?: string;
  tail?: string;
  /** The pseudonym, once the province has listed the swab. */
  person?: string;
  /** Masked. */
  name?: string;
  disease?: string;
  contactAdded?: boolean;
}

/** A swab that has left its tube, with everything needed to put it back without a network. */
export interface Removed {
  swab: Swab;
  who: Who;
  removedAt: number;
  /**
   * How many other rows of the tube had the same sampling time, as rows from a file may. A swab keeps its time when it
   * is reassigned, so a further row with this time means that the swab is now somebody else's.
   */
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
