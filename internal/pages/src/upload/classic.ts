// What these modules use of the classic scripts beside those of shared/globals.d.ts.
import { t } from "./texts";

/** Why a row or a request was refused. */
export interface Fault {
  code?: string;
  message?: string;
  fix?: string;
  field?: string;
  subject?: string;
}

type Failure = Partial<Trouble> & { problem?: Fault };

declare const ui: { language(draw: () => void): void; why(error: unknown, own: (error: Failure) => unknown): string };
declare const doors: { learn(): Promise<void> };
declare function passClaims(): { roles: string[]; unit: string };
declare function faultOf(fault: Fault): string;
declare function notesOf(file: { notes: string[] }): string[];
declare function download(name: string, text: string, type?: string): void;
declare function table(rows: string[][]): string;
declare function asText(cell: string): string;

interface Account {
  pass: string;
  key?: object;
}
declare function claimsOf(pass: string): { roles: string[]; unit: string; grant: string };
declare const signIn: {
  accounts(): Account[];
  enforced(): boolean;
  prove(grant: string, account: Account, options: AskOptions): Promise<string>;
};

const labAccount = () => signIn.accounts().find(({ pass }) => claimsOf(pass).roles.includes("lab"));

/** A fresh access token of this browser's sign-in as a lab, if it has such a sign-in. */
async function labPass(): Promise<string | undefined> {
  const account = labAccount();
  return account?.key ? signIn.prove(claimsOf(account.pass).grant, account, { subsystem: "nucleic" }) : account?.pass;
}

/** Words a request's failure. The page does not try again by itself. */
function wordsOf({ kind, problem }: Failure): string | undefined {
  if (kind === "refused") return problem?.message && faultOf(problem);
  if (kind === "offline" || kind === "busy") return t[kind];
  return kind && t.silent;
}

export const classic = {
  labPass,
  labUnit: () => claimsOf(labAccount()?.pass ?? "").unit,
  mayActAsLab: () => Boolean(labAccount()) || !signIn.enforced(),
  ui,
  doors,
  passClaims,
  faultOf,
  notesOf,
  download,
  downloadTable: (name: string, rows: string[][]) => download(name, table(rows.map((cells) => cells.map(asText)))),
  explain: (error: unknown) => ui.why(error, wordsOf),
};
