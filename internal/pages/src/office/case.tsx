// The steps of a case, above the record of somebody whose own tube is positive.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { waitingDecision } from "./casework";
import { Classic, mount, type PersonRecord } from "./classic";
import { Messages } from "./messages";
import { readSearchProgress, type SearchProgress } from "./search-progress";
import { callProgress } from "./tasks/progress";
import { TaskTable } from "./tasks/table";
import { caseTexts as t } from "./texts";

const DIAGNOSES = ["confirmed", "asymptomatic"];
const isDiagnosis = ({ reason }: { reason?: string }) => DIAGNOSES.includes(reason ?? "");

export function casePanel(record: PersonRecord): Node | undefined {
  const positive = record.entries.find(
    ({ test }) => test?.outcome === "positive" && test.tube_pool === "1" && !test.discharged && !test.lapsed,
  );
  if (!positive?.test) return;
  return mount(<Case record={record} tested={positive.person} />);
}

const Step = ({ title, done, children }: { title: string; done?: boolean; children: ComponentChildren }) => (
  <li data-done={done}>
    <h3>{title}</h3>
    {children}
  </li>
);

/** `tested` is the document under which the positive was taken. */
function Case({ record, tested }: { record: PersonRecord; tested: string }) {
  const { calls, called } = callProgress(record);
  const diagnosis = record.code.reasons.find((reason) => DIAGNOSES.includes(reason.code));
  const canSearch = passed.name && doors.list.some((door) => door.subsystem === "places");
  return (
    <section id="case" class="panel">
      <h2>{dotted(t.title, record.documents.find((document) => document.name)?.name)}</h2>
      <ol>
        <Step title={t.call} done={called}>
          {calls.length ? <TaskTable tasks={calls} onChanged={redraw} /> : <p class="hint">{t.callUnknown}</p>}
        </Step>
        <Step title={t.confirm} done={Boolean(diagnosis)}>
          {diagnosis ? (
            <span class="tag" data-tone="info">
              {reasonWord(diagnosis.code)}
            </span>
          ) : (
            <Classic build={() => waitingDecision(record, isDiagnosis) ?? diagnosisForm(record.person)} />
          )}
        </Step>
        {canSearch ? <SearchSteps person={tested} /> : <ListStep />}
      </ol>
    </section>
  );
}

/** The progress is read after the record is shown, so that the record never waits for the places subsystem. */
function SearchSteps({ person }: { person: string }) {
  const [{ search, list }, setProgress] = useState<SearchProgress>({});
  const [failed, setFailed] = useState(false);
  useLayoutEffect(() => void readSearchProgress(person).then(setProgress, () => setFailed(true)), [person]);
  const propose = () => ui.action({ label: t.proposeSearch, why: refusal, run: () => proposeSearch(person) });
  return (
    <>
      <Step title={t.search} done={search?.state === "done"}>
        {search ? (
          <>
            <Classic of={search} build={() => [searchState(search), " ", search.ran_at && t.found(search.found ?? 0)]} />
            {Boolean(search.found) && <Messages search={search.search} />}
            <p>
              <a href={`#searches/${search.search}`}>{t.openSearch}</a>
            </p>
          </>
        ) : (
          <div>
            <p class="hint">{failed ? t.searchUnknown : t.searchHint}</p>
            <Classic build={propose} />
          </div>
        )}
      </Step>
      <ListStep search={search} list={list} />
    </>
  );
}

function ListStep({ search, list }: SearchProgress) {
  const canListFound = Boolean(search?.found) && !list;
  return (
    <Step title={t.list} done={list?.state === "in_force"}>
      {list && (
        <>
          <Classic of={list} build={() => listState(list)} />
          <p>
            <a href={`#lists/${list.list}`}>{t.openList}</a>
          </p>
        </>
      )}
      {canListFound && (
        <p>
          <a href={`#searches/${search?.search}`}>{t.listFound}</a>
        </p>
      )}
      <p>
        <a href="#upload">{t.listNamed}</a>
      </p>
    </Step>
  );
}

function diagnosisForm(person: string): Node {
  return decision({
    id: "diagnose",
    label: t.propose,
    fields: {
      reason: ui.field({ label: t.diagnosis, options: DIAGNOSES.map((code) => [code, reasonWord(code)]) }),
      evidence: input("", { label: t.evidence }),
      approver: approverField(),
    },
    run: (values) => writeToBoth("/v1/restrictions", signed({ ...partyOf(person), ...values })),
  });
}

/** Proposing again returns the search that exists. */
async function proposeSearch(person: string) {
  const { search } = await writePlaces<{ search: string }>("/v1/searches", { person });
  nav.go("searches", search);
}
