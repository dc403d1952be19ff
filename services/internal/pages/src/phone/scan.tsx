// Scanning a venue's poster. What the result shows never depends on a consent.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Clock } from "./clock";
import { codeView, identityOf, testView } from "./code";
import { ConsentQuestion, shouldAskConsent } from "./consent";
import { Icon } from "./icons";
import type { Person, PersonProps, Venue } from "./model";
import { t } from "./texts";

export function Scan({ person }: PersonProps) {
  const [venue, setVenue] = useState<Venue>();
  const [scannedAt, setScannedAt] = useState(0);
  const checkIn = (place: Venue, companions: Person[]) => {
    recordVisit([person, ...companions], place);
    setScannedAt(time.now());
    scrollTo(0, 0);
    resume();
  };
  const onRead = (place: Venue) => {
    setVenue(place);
    // A link takes a tap, since it may have been forwarded.
    const hasQuestion = linkedPoster || people.length > 1 || shouldAskConsent(person);
    if (!hasQuestion) checkIn(place, []);
  };
  useLayoutEffect(() => {
    return function forgetLinkOnClose() {
      linkedPoster = null;
    };
  }, []);

  if (!venue) return <Reader onRead={onRead} />;
  if (scannedAt) return <Result person={person} venue={venue} scannedAt={scannedAt} />;
  return <Confirmation person={person} venue={venue} onConfirm={(companions) => checkIn(venue, companions)} />;
}

function Reader({ onRead }: { onRead(venue: Venue): void }) {
  const video = useRef<HTMLVideoElement>(null);
  const [error, setError] = useState("");
  const film = async () => {
    await loadChunk("screens");
    if (!navigator.mediaDevices || !video.current) throw trouble("refused", { code: "not_scanned" });
    return scanOnce(video.current);
  };
  const read = async () => {
    setError("");
    try {
      await loadChunk("rest");
      const venue = await readPoster(linkedPoster ?? (await film()));
      if (video.current) onRead(venue);
    } catch (thrown) {
      const cause = thrown as Trouble;
      const refused = cause.kind === "refused";
      if (refused) linkedPoster = null;
      setError((refused && placesFault(cause)) || t.scanFailed);
    }
  };
  useLayoutEffect(() => void read(), []);
  return (
    <div class="sheet centred">
      <div class="viewfinder" hidden={Boolean(error || linkedPoster)}>
        <video ref={video} hidden muted playsInline />
        <Icon name="scan" />
      </div>
      <p class={error ? "notice" : "hint"} role="status">
        {error || t.aimAtPoster}
      </p>
      {error && (
        <button type="button" class="main" onClick={read}>
          {t.scanAgain}
        </button>
      )}
    </div>
  );
}

function Confirmation({ person, venue, onConfirm }: PersonProps & { venue: Venue; onConfirm(companions: Person[]): void }) {
  const companions = useRef(new Set<Person>()).current;
  const toggle = (member: Person) => (companions.has(member) ? companions.delete(member) : companions.add(member));
  return (
    <>
      {venue.poster && <ConsentQuestion person={person} />}
      <div class="sheet">
        <div class="emblem">
          <Icon name="visits" />
        </div>
        <h2 class="venue centred">{venue.name}</h2>
        {!venue.poster && <p class="hint">{t.diaryOnly}</p>}
        {people.map(
          (member, index) =>
            member !== person && (
              <label key={member.person} class="choice">
                <input type="checkbox" onChange={() => toggle(member)} />
                {t.cameAlong(label(member) || String(index + 1))}
              </label>
            ),
        )}
        <button id="checkIn" type="button" class="main" onClick={() => onConfirm([...companions])}>
          {t.iAmHere}
        </button>
      </div>
    </>
  );
}

/** What the doorkeeper sees. It follows the person's code for as long as it is open. */
function Result({ person, venue, scannedAt }: PersonProps & { venue: Venue; scannedAt: number }) {
  const view = codeView(person);
  const test = testView(person.last.answer);
  return (
    <div id="scanned">
      <h2 class="venue">{venue.name}</h2>
      <p>
        {t.scannedAt(clock(scannedAt))} {venue.unchecked && t.posterUnchecked}
      </p>
      <div class="shape" aria-hidden="true">
        {SHAPES[view.colour]}
      </div>
      <p class="word" role="status">
        {view.word}
      </p>
      <p>{identityOf(person)}</p>
      <div class="sheet">
        {view.fresh && <Clock />}
        {view.warning && <p class="notice">{view.warning}</p>}
        <p class="venue">{test.result}</p>
        <p>
          {test.hours !== undefined && `${test.hours} ${t.hoursAgo}`} {test.origin}
        </p>
      </div>
    </div>
  );
}
