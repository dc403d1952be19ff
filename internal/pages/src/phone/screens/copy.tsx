// A copy of a person's data: to read, and to save as text or JSON.

import { useState } from "preact/hooks";
import type { PersonProps } from "../model";
import { t } from "./copy-texts";
import { asText, type Copy, learnSiteNames, sectionsOf } from "./readable";

function download(name: string, type: string, content: string) {
  const href = URL.createObjectURL(new Blob([content], { type }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60e3);
}

/** Each copy is audited and counts against a rate limit, so it is made only on a tap. */
export function DataCopy({ person: { person } }: PersonProps) {
  const [state, setState] = useState<{ copy?: Copy; error?: Trouble; loading?: boolean }>({});
  const load = async () => {
    setState({ loading: true });
    try {
      const copy = await (await ask("/v1/persons/export", { person, body: { person }, limit: 30e3 })).json();
      setState({ copy });
      learnSiteNames(copy).then(() => setState({ copy }));
    } catch (error) {
      setState({ error: error as Trouble });
    }
  };
  if (state.copy) return <Contents copy={state.copy} />;
  return (
    <div class="sheet">
      <p>{t.copyHint}</p>
      <button type="button" class="main" disabled={state.loading} onClick={load}>
        {t.make}
      </button>
      <p class="notice" role="alert">
        {state.error && signInForm.why(state.error)}
      </p>
    </div>
  );
}

function Contents({ copy }: { copy: Copy }) {
  const name = copy.whole ? "qianma" : "qianma-incomplete";
  // The byte order mark keeps Chinese viewers from reading the file as GBK.
  const saveText = () => download(`${name}.txt`, "text/plain;charset=utf-8", `\ufeff${asText(copy)}`);
  const saveJSON = () => download(`${name}.json`, "application/json", JSON.stringify(copy, null, 2));
  return (
    <>
      <div class="sheet">
        <p id="copyAnswer" class={copy.whole ? "hint" : "notice"} role="status">
          {copy.whole ? t.copyHint : t.copyPartial}
        </p>
        {copy.masked && <p class="hint">{t.copyMasked}</p>}
        <div class="pair">
          <button type="button" class="main" onClick={saveText}>
            {t.saveText}
          </button>
          <button type="button" onClick={saveJSON}>
            {t.saveJSON}
          </button>
        </div>
        <p class="hint">{t.jsonHasMore}</p>
      </div>
      {sectionsOf(copy).map((section) => (
        <section key={section} class="sheet">
          <h2>{section.title}</h2>
          <ul class="rows lines">
            {section.entries.map((entry, index) => (
              <li key={index}>{entry}</li>
            ))}
          </ul>
        </section>
      ))}
    </>
  );
}
