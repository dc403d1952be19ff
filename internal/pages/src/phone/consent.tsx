import { useState } from "preact/hooks";
import { isFree } from "./code";
import type { PersonProps, PersonWithCode } from "./model";
import { t } from "./texts";

export function shouldAskConsent(person: PersonWithCode): boolean {
  const answered = person.askedAboutVisits || person.agreed?.length || person.withdrawn;
  const visitsAreRecorded = runsPlaces() && !isFree(person.last.answer);
  return !answered && visitsAreRecorded && signIn.credential(person.person) !== null;
}

/** Asks once whether scanned venues may be sent. Both answers look alike and take one tap. */
export function ConsentQuestion({ person }: PersonProps) {
  const [sending, setSending] = useState(false);
  const [error, setError] = useState("");
  if (!shouldAskConsent(person)) return null;

  const close = () => {
    person.askedAboutVisits = true;
    keep();
    show();
  };
  const agree = async () => {
    setSending(true);
    try {
      await loadChunk("rest");
      await setConsent(person, "venues", true);
      close();
    } catch {
      setError(t.consentUnconfirmed);
    }
    setSending(false);
  };
  const decline = () => {
    if (error) person.withdrawn = ["venues"]; // the unconfirmed agreement may have arrived
    close();
  };
  return (
    <section class="sheet">
      <h2>{t.consentQuestion}</h2>
      <p class="hint">{t.consentTerms}</p>
      <p class="notice" role="alert">
        {error || null}
      </p>
      <div class="pair">
        <button type="button" disabled={sending} onClick={decline}>
          {t.no}
        </button>
        <button type="button" disabled={sending} onClick={agree}>
          {t.yes}
        </button>
      </div>
    </section>
  );
}
