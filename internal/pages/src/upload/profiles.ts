import type { components } from "@api/display";

export type Survey = components["schemas"]["LayoutSurvey"];
export type Question = Survey["questions"][number];
export type Answers = Record<string, string>;
type Profile = Survey["profile"];

const KEY = "profiles";
const MAX_PROFILES = 50; // as many as a file route takes

/** The profiles that were confirmed in this browser, the newest first. */
export const storedProfiles = () => store.read<Profile[]>(KEY, []);

export function keepProfile(profile: Profile) {
  const others = storedProfiles().filter(({ name }) => name !== profile.name);
  store.write(KEY, [profile, ...others].slice(0, MAX_PROFILES));
}

export function forgetProfile(name: string) {
  store.write(
    KEY,
    storedProfiles().filter((profile) => profile.name !== name),
  );
}

/** Keeps the profile in an exported file, and reports whether the file had one. */
export async function importProfile(file: File): Promise<boolean> {
  const profile = await new Response(file).json().catch(() => null);
  const valid = profile?.profile === 1 && typeof profile.kind === "string" && Boolean(profile.columns);
  if (valid) keepProfile({ name: file.name, ...profile });
  return valid;
}

interface Read {
  survey?: Survey;
  /** The lab's page calls a row's fields its result. */
  rows: { row?: unknown; result?: unknown }[];
}

const sendable = ({ rows }: Read) => JSON.stringify(rows.map(({ row, result }) => row ?? result).filter(Boolean));

/**
 * Reports whether the answers that a survey proposes would send something else than the file's rows, which were
 * read without them. Such a file is sent only after its layout is confirmed.
 */
export async function needsConfirming(file: Read, resurvey: (answers: Answers) => Promise<Read>): Promise<boolean> {
  if (!file.survey?.open || !file.rows.length) return false;
  // No reading has names before the sender confirms that they are sent.
  const proposesNames = file.survey.questions.some((q) => q.topic === "names" && q.answer === "send" && !q.confirmed);
  return proposesNames || sendable(await resurvey({})) !== sendable(file);
}

/** The body of a file route. */
export function fileForm(file: Blob, answers?: Answers): FormData {
  const form = new FormData();
  form.append("profiles", JSON.stringify(storedProfiles()));
  if (answers) form.append("answers", JSON.stringify(answers));
  form.append("file", file, "file");
  return form;
}
