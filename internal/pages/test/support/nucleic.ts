// A model of the routes that a booth uses, with the rules of nucleic/rules for tubes without a result.
import type { Call, Reply } from "./device";

interface Who {
  person?: string;
  document?: { number: string };
}
interface Row extends Who {
  tube: string;
  pool: number;
  site?: string;
  sampled_at: string;
  corrected_at?: string;
  channel?: string;
  revision?: number;
  rebind?: Who;
  phone?: string;
}
interface Member {
  person: string;
  pool: number;
  sampled_at: string;
  revision: number;
  voided_revision: number;
  phone?: string;
}
interface Tube {
  members: Member[];
  corrections: object[];
  boxes: object[];
  sealed?: object;
}

/** A document's pseudonym ends like its number, in letters: 0021 is aacb. */
export function pseudonymOf({ person, document }: Who): string {
  return (
    person ??
    `p_${document?.number
      .slice(-4)
      .replace(/./g, (digit) => "abcdefghij"[Number(digit)] ?? "x")
      .padStart(26, "z")}`
  );
}

const isLive = (member: Member) => member.revision > member.voided_revision;
const NOT_FOUND = { status: 404, body: { code: "not_found" } };

export class Nucleic {
  tubes = new Map<string, Tube>();
  calls: Call[] = [];
  /** The site that the caller is signed in for. */
  site = "unit-1";
  overloaded = false;
  /** The reply to every request, while it is set. */
  failure?: Reply;
  level = "replicated";
  private replies = new Map<string, { body: Call["body"]; reply: Reply }>();

  livePeople(code: string): Member[] {
    return this.tubes.get(code)?.members.filter(isLive) ?? [];
  }

  serve = (call: Call): Reply => {
    this.calls.push(call);
    if (this.failure) return this.failure;
    if (this.overloaded) return { status: 429, body: { code: "overloaded" } };
    const kept = this.replies.get(call.key ?? "");
    if (kept) return kept.body === call.body ? kept.reply : { status: 422, body: { code: "key_reused" } };
    const reply = this.route(call.url.pathname, JSON.parse(String(call.body ?? "{}")));
    if (call.key) this.replies.set(call.key, { body: call.body, reply });
    return reply;
  };

  private route(path: string, body: Row & { rows: Row[]; tubes: string[] }): Reply {
    const [, , resource, name, verb] = path.split("/");
    if (path === "/v1/registrations") return this.answerOne(this.register(body));
    if (path === "/v1/registrations/batch") return this.answer(body.rows.map((row) => this.register(row)));
    if (path === "/v1/registrations/check") return this.answer(body.rows.map((row) => this.judge(row)));
    if (path === "/v1/corrections") return this.answerOne(this.correct(body));
    if (path === "/v1/receipts") return { body: {}, headers: { "X-Receipt-Levels": "replicated" } };
    if (resource === "doses") return this.answerOne("accepted");
    if (resource === "boxes") {
      for (const code of body.tubes) this.tube(code).boxes.push(body);
      return this.answerOne("accepted");
    }
    if (verb === "seal") {
      this.tube(name).sealed ??= body;
      return this.answerOne("accepted");
    }
    if (verb === "tubes") return { body: { tubes: [...this.tubes.keys()].map((code) => this.show(code)) } };
    return resource === "tubes" && this.tubes.has(name) ? { body: this.show(name) } : NOT_FOUND;
  }

  private tube(code: string): Tube {
    const tube = this.tubes.get(code) ?? { members: [], corrections: [], boxes: [] };
    this.tubes.set(code, tube);
    return tube;
  }

  private member(code: string, who: Who) {
    return this.tubes.get(code)?.members.find(({ person }) => person === pseudonymOf(who));
  }

  private show(code: string) {
    const tube = this.tube(code);
    const members = tube.members.map((member) => ({ ...member, live: isLive(member) }));
    return { ...tube, tube: code, pool: this.livePeople(code)[0]?.pool, members };
  }

  /** Returns "accepted", "duplicate" or the code of a refusal. */
  private judge(row: Row): string {
    const held = this.member(row.tube, row);
    const live = this.livePeople(row.tube);
    const revision = row.revision ?? 1;
    if (row.site !== this.site) return "scope_forbidden";
    if (held && held.voided_revision >= revision) return "registration_voided";
    if (held && held.revision >= revision) return "duplicate";
    if (this.tubes.get(row.tube)?.sealed && row.channel !== "offline") return "tube_sealed";
    if (live.some(({ pool }) => pool !== row.pool)) return "pool_mismatch";
    return live.filter((other) => other !== held).length < row.pool ? "accepted" : "tube_full";
  }

  private register(row: Row): string {
    const verdict = this.judge(row);
    if (verdict === "accepted")
      this.bind(row.tube, row, { pool: row.pool, sampled_at: row.sampled_at, revision: row.revision ?? 1 });
    return verdict;
  }

  private bind(code: string, who: Who & { phone?: string }, swab: Pick<Member, "pool" | "sampled_at" | "revision">) {
    const held = this.member(code, who);
    if (held) Object.assign(held, swab);
    else this.tube(code).members.push({ ...swab, person: pseudonymOf(who), voided_revision: 0, phone: who.phone });
  }

  private correct(row: Row): string {
    const held = this.member(row.tube, row);
    if (!held || (row.revision ?? 0) > held.revision) return "registration_unknown";
    const revision = row.revision ?? held.revision;
    if (held.voided_revision >= revision) return row.rebind ? "already_corrected" : "duplicate";
    held.voided_revision = revision;
    const rebind_to = row.rebind && pseudonymOf(row.rebind);
    this.tube(row.tube).corrections.push({ person: held.person, rebind_to, corrected_at: row.corrected_at });
    if (!row.rebind) return "accepted";
    const next = this.member(row.tube, row.rebind);
    const nextRevision = Math.max((next?.voided_revision ?? 0) + 1, next?.revision ?? 0);
    this.bind(row.tube, row.rebind, { pool: held.pool, sampled_at: held.sampled_at, revision: nextRevision });
    return "accepted";
  }

  private answer(verdicts: string[]): Reply {
    const count = (verdict: string) => verdicts.filter((other) => other === verdict).length;
    const rows = verdicts.map((code, row) => ({ row, code, status: "rejected" })).filter(({ code }) => code.includes("_"));
    const receipt = { level: this.level, origin: "unicom/nucleic/0/1", last: this.calls.length };
    return { body: { accepted: count("accepted"), duplicate: count("duplicate"), rejected: rows.length, rows, receipt } };
  }

  private answerOne(verdict: string): Reply {
    return verdict.includes("_") ? { status: 409, body: { code: verdict, message: verdict } } : this.answer([verdict]);
  }
}
