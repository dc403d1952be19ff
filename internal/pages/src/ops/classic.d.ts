// The types of what the operator's classic scripts have observed.

export interface Process {
  name: string;
  carrier: string;
  subsystem: string;
  url: string;
}

/** An alert that a process has found in its own metrics. */
export interface Reported {
  name: string;
  firing: boolean;
  labels?: Record<string, string>;
  value: number;
}

/** What a process said last. */
export interface Seen {
  state?: "ready" | "unready" | "unseen";
  /** When this page saw the state change, or 0. */
  changedAt?: number;
  /** The last request that failed timed out, and was not refused. */
  slow?: boolean;
  refused?: boolean;
  faults: string[];
  shards?: { shard: number; leader: string }[];
  marks?: Record<string, { seq: number }>;
  expected?: Record<string, number>;
  report?: { alerts: Reported[]; gauges: Record<string, number> } | null;
  traffic: { metrics?: Record<string, number> }[];
}

export type Content = Node | string | false | undefined | Content[];
