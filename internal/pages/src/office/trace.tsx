// "Where is my result?": follows a person's newest swab, or a tube, through both carriers.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { SiteName } from "../shared/site-name";
import { Classic, mount, type PersonRecord, type Values } from "./classic";
import { findings, traceTexts as t } from "./texts";
import { type CarrierView, fullestTube, type Tube, whereabouts } from "./whereabouts";

interface Trace {
  finding: ReturnType<typeof whereabouts>;
  tube?: Tube;
}

/** Returns each carrier's answer: null if the carrier has no such record, and undefined if it is unreachable. */
function atEachCarrier<Body>(path: string, query: object, subsystem?: "nucleic") {
  const carriers = [...new Set(doors.list.map((door) => door.carrier))];
  if (!carriers.length) throw trouble("silent");
  const noAnswer = (error: Trouble) => {
    if (error.code === "not_found") return null;
    if (error.kind === "refused") throw error;
    return undefined;
  };
  return Promise.all(carriers.map((carrier) => read<Body>(path, query, { subsystem, carrier, limit: 8000 }).catch(noAnswer)));
}

async function traceTube(label: string, whose?: string): Promise<Trace> {
  const carriers = (await atEachCarrier<Tube>(`/v1/tubes/${encodeURIComponent(label)}`, {}, "nucleic")).map((tube) => ({ tube }));
  const tube = fullestTube(carriers);
  const person = whose ?? (tube?.members.find((member) => member.live) ?? tube?.members[0])?.person;
  if (!person) return { finding: whereabouts(person, carriers), tube };
  const [records, codes] = await Promise.all([
    atEachCarrier<PersonRecord>("/v1/record", { person }),
    atEachCarrier<CarrierView["code"]>("/v1/code", { person }),
  ]);
  const views = carriers.map((carrier, i) => ({ ...carrier, record: records[i], code: codes[i] }));
  return { finding: whereabouts(person, views), tube };
}

/** Traces each tube with a printed number: several sites may use the same number. */
async function traceNumber(number: string): Promise<Trace[]> {
  const found = await atEachCarrier<{ tubes: { tube: string }[] }>("/v1/tubes", { printed: number }, "nucleic");
  const codes = new Set<string>();
  for (const answer of found) for (const { tube } of answer?.tubes ?? []) codes.add(tube);
  return Promise.all((codes.size ? [...codes] : [number]).map((code) => traceTube(code)));
}

async function tracePerson({ kind, number, country }: Values): Promise<Trace> {
  const { person } = await read<{ person: string }>("/v1/persons/resolve", null, {
    body: { document: documentOf(kind, number, country) },
  });
  const records = await atEachCarrier<PersonRecord>("/v1/record", { person });
  const [newest] = records
    .map((record) => record?.entries.find(({ test }) => test && !test.province))
    .filter((entry) => !!entry)
    .sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  if (newest?.test?.tube) return traceTube(newest.test.tube, newest.person);
  return { finding: records.every((record) => record?.whole) ? "not_registered" : "unreachable" };
}

export const traceView = () => mount(<Tracer />);

function Tracer() {
  const [traces, setTraces] = useState<Trace[]>([]);
  const form = (label: string, fields: Record<string, Node>, find: (values: Values) => Promise<Trace | Trace[]>) => {
    const run = async (values: Values) => {
      setTraces([]);
      const found = await find(values);
      setTraces(Array.isArray(found) ? found : [found]);
    };
    return inlineForm({ label, fields, run });
  };
  return (
    <div class="panel">
      <Classic build={() => form(t.byPerson, documentFields(), tracePerson)} />
      <Classic
        build={() =>
          form(t.byTube, { tube: ui.field({ label: t.tube, required: true, maxlength: 32 }) }, ({ tube }) => traceNumber(tube))
        }
      />
      <div role="status">
        {traces.map((trace) => (
          <div key={trace.tube?.tube}>
            <p class="notice" data-tone={trace.finding === "arrived" ? "good" : "warn"}>
              {findings[trace.finding]}
            </p>
            {trace.tube && <Stations tube={trace.tube} />}
          </div>
        ))}
      </div>
    </div>
  );
}

function Stations({ tube }: { tube: Tube }) {
  const site = tube.members[0]?.site;
  return (
    <dl class="facts">
      <Fact label={t.tube}>{tube.tube}</Fact>
      <Fact label={t.sampled}>
        {ui.when(tube.sampled_at ?? "")} {site && <SiteName site={site} />}
      </Fact>
      <Fact label={t.received}>{dotted(ui.when(tube.received_at ?? ""), tube.receptions[0]?.lab)}</Fact>
      <Fact label={t.reported}>{dotted(ui.when(tube.reported_at ?? ""), word("outcomes", tube.outcome))}</Fact>
    </dl>
  );
}

const Fact = ({ label, children }: { label: string; children: ComponentChildren }) => (
  <div>
    <dt>{label}</dt>
    <dd>{children}</dd>
  </div>
);
