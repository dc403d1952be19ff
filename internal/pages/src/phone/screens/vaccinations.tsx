// All of a person's vaccinations, and what is due. Nothing of it is stored on the phone.

import type { components, operations } from "@api/display";
import { useState } from "preact/hooks";
import { SiteName } from "../../shared/site-name";
import type { PersonProps } from "../model";
import { Pending, useRequest } from "../request";
import { Masked } from "./masked";
import { courseStates, doseReasons, doseStates, remarks, t } from "./vaccinations-texts";

type Lookup = operations["lookUpImmunisations"]["responses"][200]["content"]["application/json"];
type Course = Lookup["courses"][number];

/** In the order in which courses are shown. */
const COURSE_TONES: Record<Course["status"], Tone> = {
  overdue: "bad",
  due: "warn",
  unknown: "",
  not_yet: "info",
  complete: "good",
  immune: "good",
  aged_out: "",
  contraindicated: "",
};
const DOSE_TONES: Record<string, Tone> = { valid: "good", too_early: "bad" };

const rank = (course: Course) => Object.keys(COURSE_TONES).indexOf(course.status);
const dotted = (...parts: (string | undefined)[]) => parts.filter(Boolean).join(" · ");

const GivenAt = ({ site }: { site?: string }) => <span class="hint">{site && <SiteName site={site} />}</span>;

export const Vaccinations = ({ person }: PersonProps) => (
  <>
    <CovidDoses person={person} />
    <OtherVaccines person={person} />
    <p class="hint">{t.hint}</p>
  </>
);

function CovidDoses({ person: { person } }: PersonProps) {
  const request = useRequest(() => readAbout<components["schemas"]["Record"]>("/v1/record", person));
  const record = request.value;
  const doses = record?.entries.filter((entry) => entry.dose) ?? [];
  return (
    <section class="sheet">
      <h2>{t.covid}</h2>
      <Pending request={request} />
      {record?.whole === false && <p class="notice">{remarks.cut}</p>}
      {record?.whole && !doses.length && <p class="hint">{t.noCovidDoses}</p>}
      <ol class="timeline">
        {doses.map(
          ({ dose }) =>
            dose && (
              <li key={dose} data-tone="good">
                <time>{dose.day}</time>
                <strong>{t.dose(dose.dose)}</strong>
                <span class="hint">{dose.product}</span>
                <GivenAt site={dose.site} />
              </li>
            ),
        )}
      </ol>
    </section>
  );
}

function OtherVaccines({ person: { person } }: PersonProps) {
  const [born, setBorn] = useState<string>();
  const request = useRequest<Lookup>(
    async () => (await ask("/v1/immunisations/lookup", { person, body: { person, born }, limit: 8000 })).json(),
    born,
  );
  const asksBirthDate = born !== undefined || request.value?.courses.length === 0;
  const submit = (event: Event) => {
    event.preventDefault();
    setBorn(String(new FormData(event.target as HTMLFormElement).get("born")));
  };
  return (
    <section class="sheet">
      <h2>{t.others}</h2>
      <Pending request={request} />
      {request.value && <Schedule lookup={request.value} />}
      {asksBirthDate && (
        <form onSubmit={submit}>
          <label>
            <span>{t.birthDate}</span>
            <input name="born" type="date" required max={civilDay(time.now())} autocomplete="off" />
          </label>
          <button type="submit">{t.showDue}</button>
        </form>
      )}
    </section>
  );
}

function Schedule({ lookup }: { lookup: Lookup }) {
  // Without any record only what lies ahead is shown: nothing says that the rest was missed.
  const hasRecord = !lookup.remarks.includes("no_record");
  const courses = lookup.courses.filter((course) => hasRecord || course.status === "not_yet");
  return (
    <>
      {lookup.remarks.map((remark) => (
        <p key={remark} class={remark === "no_record" ? "hint" : "notice"}>
          {remarks[remark]}
        </p>
      ))}
      {lookup.masked && <Masked what={t.masked} />}
      <ul class="rows">
        {courses
          .sort((a, b) => rank(a) - rank(b))
          .map(({ course, name, status, next }) => (
            <li key={course} data-course={course}>
              <strong>{spoken(name[apiLang()])}</strong>{" "}
              <span class="tag" data-tone={COURSE_TONES[status]}>
                {courseStates[status]}
              </span>
              {next && <p class="hint">{t.nextDose(next.dose, next.recommended)}</p>}
              {status === "unknown" && <p class="hint">{t.unsettled}</p>}
            </li>
          ))}
      </ul>
      {lookup.doses.length > 0 && <h3>{t.given}</h3>}
      <ol class="timeline">
        {[...lookup.doses].reverse().map((dose) => (
          <li key={dose} data-tone={DOSE_TONES[dose.status] ?? ""}>
            <time>{dose.day}</time>
            <strong>{spoken(dose.name[apiLang()])}</strong>
            <span class="hint">{dotted(doseStates[dose.status], doseReasons[dose.reason ?? ""])}</span>
            <GivenAt site={dose.site} />
          </li>
        ))}
      </ol>
    </>
  );
}
