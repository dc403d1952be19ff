// The ledger of positives: every tube that is not negative is in one row.

import type { components } from "@api/display";
import { catalogue } from "../shared/catalogue";
import { Classic, mount } from "./classic";

type Ledger = components["schemas"]["Ledger"];
type Line = components["schemas"]["LedgerLine"];

const stateNames = catalogue<Record<Line["state"], string>>(
  {
    stray: "归属待核查",
    awaiting_call: "待电话通知",
    returned: "已退回",
    awaiting_swab: "等待采样记录",
    awaiting_retest: "等待复检",
    called: "已通知",
    settled: "已了结",
    voided: "已作废",
  },
  {
    stray: "Owner unknown",
    awaiting_call: "Waiting for a call",
    returned: "Returned",
    awaiting_swab: "Waiting for its swab",
    awaiting_retest: "Waiting for a retest",
    called: "Called",
    settled: "Settled",
    voided: "Voided",
  },
);

const t = catalogue(
  {
    title: "阳性台账",
    state: "状态",
    tubes: "管数",
    oldest: "最早的一管",
    overdue: (tubes: number) => `${tubes} 管超时`,
    total: (tubes: number) => `非阴性结果共 ${tubes} 管，每管只计一次。`,
    empty: "没有非阴性的结果。",
    catchingUp: (tubes: number) => `正在补查，还剩约 ${tubes} 管，数字可能不全。`,
    incomplete: "暂时读不到新的结果，数字可能不全。",
    unreadable: "暂时读不到台账，请稍后刷新。",
  },
  {
    title: "Ledger of positives",
    state: "State",
    tubes: "Tubes",
    oldest: "Oldest tube",
    overdue: (tubes: number) => `${tubes} overdue`,
    total: (tubes: number) => `Tubes that are not negative: ${tubes}. Each is counted once.`,
    empty: "No tube is positive or in doubt.",
    catchingUp: (tubes: number) => `Catching up, so the counts may be incomplete. Tubes left to check: about ${tubes}.`,
    incomplete: "New results cannot be read now, so the counts may be incomplete.",
    unreadable: "The ledger cannot be read now. Refresh in a moment.",
  },
);

/** Never fails, so that an unreadable ledger hides nothing else of its view. */
export async function ledgerPanel(): Promise<Node> {
  const ledger = await read<Ledger>("/v1/positives", { division: me.source }).catch(() => undefined);
  const warning = warningOf(ledger);
  return mount(
    <section id="ledger" class="panel">
      <div class="panel-head">
        <h2>{t.title}</h2>
      </div>
      {warning && <p class="notice">{warning}</p>}
      {ledger?.tubes ? <States ledger={ledger} /> : !warning && <p class="hint">{t.empty}</p>}
    </section>,
  );
}

function warningOf(ledger?: Ledger): string {
  if (!ledger) return t.unreadable;
  if (ledger.tubes_to_check) return t.catchingUp(ledger.tubes_to_check);
  return ledger.positives_unknown ? t.incomplete : "";
}

function States({ ledger }: { ledger: Ledger }) {
  return (
    <>
      <p class="hint">{t.total(ledger.tubes)}</p>
      <Classic build={() => stateTable(ledger.states.filter((line) => line.tubes > 0))} />
    </>
  );
}

function stateTable(rows: Line[]): Node {
  return ui.table({
    id: "ledgerStates",
    caption: t.title,
    empty: t.empty,
    rows,
    columns: [
      {
        label: t.state,
        cell: (line) => [stateNames[line.state], " ", line.overdue > 0 && ui.tag("bad", t.overdue(line.overdue))],
      },
      { label: t.tubes, key: "tubes", numeric: true },
      { label: t.oldest, cell: ({ oldest }) => oldest && dotted(oldest.tube, placeName(oldest.division), ui.when(oldest.since)) },
    ],
  });
}
