// The appeals and approvals that wait for whoever is signed in. A source that cannot be read is named, and hides no other.

import type { components } from "@api/display";
import { Classic, mount } from "./classic";
import { inboxTexts as t } from "./texts";

type Proposal = { proposal: string; subsystem: string; until: string };
type Vehicle = components["schemas"]["VehiclePass"];

declare function readProposals(query: object): Promise<{ proposals: Proposal[]; more: boolean; unseen?: boolean }>;
declare function proposalSummary(proposal: Proposal): Node[];
declare function readWaitingSearches(): Promise<{ searches: { search: string; source: string; at: string }[]; unseen?: boolean }>;
declare function readWaitingGrants(): Promise<{ principal: string; until: string }[]>;
declare function readWaitingVehicles(): Promise<{ passes: Vehicle[]; more: boolean }>;
declare function openPerson(person: string): void;
declare function vehicleRoute(vehicle: Vehicle): string;

interface Item {
  about: string | Node[];
  due: string;
  /** The item has no deadline to miss, and should be handled now. `due` only sorts it. */
  urgent?: boolean;
  open(): unknown;
}

interface Source {
  view: string;
  title: string;
  applies(): boolean;
  read(): Promise<{ items: Item[]; partial?: unknown }>;
}

const ROWS_OF_A_SOURCE = 50;
const ROWS_ABOVE_TASKS = 3;
const signedInAs =
  (...roles: string[]) =>
  () =>
    Boolean(passed.name) && may(...roles);

const SOURCES: Source[] = [
  {
    view: "appeals",
    title: "navAppeals",
    applies: () => may("officer"),
    async read() {
      const page = await read<{ appeals: components["schemas"]["Appeal"][]; next?: string }>("/v1/appeals", {
        division: me.source,
        limit: ROWS_OF_A_SOURCE,
      });
      const items = page.appeals.map((appeal) => ({
        about: dotted(appeal.urgent && ui.t("urgent"), appeal.name, placeName(appeal.division)),
        due: appeal.due ?? appeal.at,
        open: () => openPerson(appeal.person),
      }));
      return { items, partial: page.next };
    },
  },
  {
    view: "approvals",
    title: "navApprovals",
    applies: signedInAs("approver", "operator"),
    async read() {
      const { proposals, more, unseen } = await readProposals({ for_me: true });
      const items = proposals.map((p) => ({
        about: proposalSummary(p),
        due: p.until,
        open: () => nav.go("approvals", `${p.subsystem}.${p.proposal}`),
      }));
      return { items, partial: more || unseen };
    },
  },
  {
    view: "searches",
    title: "navSearches",
    applies: signedInAs("approver"),
    async read() {
      const { searches, unseen } = await readWaitingSearches();
      // Contacts are not told until the search runs.
      const items = searches.map((s) => ({
        about: dotted(placeName(s.source), ui.when(s.at)),
        due: s.at,
        urgent: true,
        open: () => nav.go("searches", s.search),
      }));
      return { items, partial: unseen };
    },
  },
  {
    view: "vehicles",
    title: "navVehicles",
    applies: () => may("approver"),
    async read() {
      const { passes, more } = await readWaitingVehicles();
      const items = passes.map((v) => ({
        about: dotted(v.plate, vehicleRoute(v)),
        due: `${v.from}T00:00+08:00`,
        open: () => nav.go("vehicles", v.pass),
      }));
      return { items, partial: more };
    },
  },
  {
    view: "grants",
    title: "navGrants",
    applies: signedInAs("operator"),
    async read() {
      const grants = await readWaitingGrants();
      return { items: grants.map((grant) => ({ about: grant.principal, due: grant.until, open: () => nav.go("approvals") })) };
    },
  },
];

type Row = Item & { kind: string; dueAt: number };

export async function waitingDecisions(): Promise<Node | undefined> {
  const sources = SOURCES.filter((source) => source.applies());
  const pages = await Promise.all(sources.map((source) => source.read().catch(() => ({ items: [], partial: true }))));
  const rows: Row[] = [];
  for (const [index, { items }] of pages.entries()) {
    for (const item of items) rows.push({ ...item, kind: ui.t(sources[index].title), dueAt: Date.parse(item.due) });
  }
  const isEmpty = !rows.length && !pages.some((page) => page.partial);
  if (isEmpty && may("officer")) return;
  return mount(
    <div class="panel">
      {sources.map(
        ({ view, title }, index) =>
          pages[index].partial && (
            <p key={view} class="notice">
              {t.partial} <a href={`#${view}`}>{ui.t(title)}</a>
            </p>
          ),
      )}
      <Classic build={() => decisionsTable(rows)} />
    </div>,
  );
}

function decisionsTable(rows: Row[]): Node {
  return ui.table({
    id: "decisions",
    size: may("officer") ? ROWS_ABOVE_TASKS : ROWS_OF_A_SOURCE,
    caption: ui.t("navInbox"),
    empty: t.empty,
    rows,
    sort: "dueAt",
    columns: [
      { label: t.kind, key: "kind" },
      { label: t.about, cell: (row) => row.about },
      {
        label: ui.t("due"),
        key: "dueAt",
        cell: (row) => (row.urgent ? ui.tag("warn", t.now) : dueCell(row.due, row.dueAt < time.now())),
      },
      { label: "", cell: (row) => ui.action({ label: t.open, run: row.open, why: refusal }) },
    ],
  });
}
