// Scanning a venue's poster. What the result shows never depends on a consent.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Clock } from "./clock";
import { ConsentQuestion, shouldAskConsent } from "./consent";
import { Icon } from "./icons";
import type { Person, PersonProps, Venue } from "./model";
import { holdBackFor } from "./opening";
import { type MemberView, partyView } from "./party";
import { t } from "./texts";

const MIN_COMPANION_REFRESH = 4000;

interface Visit {
  at: number;
  companions: Person[];
}

export function Scan({ person }: PersonProps) {
  const [venue, setVenue] = useState<Venue>();
  const [visit, setVisit] = useState<Visit>();
  const checkIn = (place: Venue, companions: Person[]) => {
    recordVisit([person, ...companions], place);
    setVisit({ at: time.now(), companions });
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
  if (visit) return <Result person={person} venue={venue} visit={visit} />;
  return <Confirmation person={person} venue={venue} onConfirm={(companions) => checkIn(venue, companions)} />;
}

function Reader({ onRead }: { onRead(venue: Venue): void }) {
  const video = useRef<HTMLVideoElement>(null);
  const [error, setError] = useState("");
  const film = async (photo?: File) => {
    await loadChunk("screens");
    if (photo) return readPhoto(photo);
    if (!navigator.mediaDevices || !video.current) throw trouble("refused", { code: "not_scanned" });
    return scanOnce(video.current);
  };
  const read = async (photo?: File) => {
    setError("");
    try {
      await loadChunk("rest");
      const venue = await readPoster(linkedPoster ?? (await film(photo)));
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
        <div class="pair">
          <input
            id="photo"
            type="file"
            accept="image/*"
            capture="environment"
            hidden
            onChange={(event) => read(event.currentTarget.files?.[0])}
          />
          <button type="button" onClick={() => $("photo").click()}>
            {t.takePhoto}
          </button>
          <button type="button" class="main" onClick={() => read()}>
            {t.scanAgain}
          </button>
        </div>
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

/** The phone refreshes only the person whom it shows, so a companion's saved code may be days old. */
function useFreshCompanions({ person }: PersonProps, companions: Person[]) {
  const askedAt = useRef(0);
  useLayoutEffect(() => {
    if (time.now() - askedAt.current < MIN_COMPANION_REFRESH) return;
    askedAt.current = time.now();
    for (const companion of companions) {
      if (people.includes(companion) && !holdBackFor(companion)) refreshPerson(companion).then(show);
    }
  }, [person.last.at]);
}

/** What the doorkeeper sees. It follows everybody's code for as long as it is open. */
function Result({ person, venue, visit }: PersonProps & { venue: Venue; visit: Visit }) {
  useFreshCompanions({ person }, visit.companions);
  // A companion who has been signed out meanwhile is still at the door, without a code.
  const companions = visit.companions.map((member) => (people.includes(member) ? member : { ...member, last: undefined }));
  const { members, worst, fresh, warning, withoutTest } = partyView([person, ...companions]);
  const alone = members.length === 1;
  return (
    <div id="scanned" data-colour={worst.colour} data-fresh={fresh} data-alone={alone}>
      <h2 class="venue">{venue.name}</h2>
      <p>
        {t.scannedAt(clock(visit.at))} {venue.unchecked && t.posterUnchecked}
      </p>
      <div class="shape" aria-hidden="true">
        {worst.colour === "green" && withoutTest ? "!" : SHAPES[worst.colour]}
      </div>
      <p class="word" role="status">
        {worst.word}
      </p>
      <p>{alone ? worst.name : t.party(members.length)}</p>
      {withoutTest > 0 && <p class="band">{alone ? t.noValidTest : t.withoutValidTest(withoutTest)}</p>}
      <div class="sheet">
        {fresh && <Clock />}
        {warning && <p class="notice">{warning}</p>}
        {alone ? <TestLine {...worst} withHours /> : <Members members={members} />}
      </div>
    </div>
  );
}

const TestLine = ({ test, lacksTest, withHours }: MemberView & { withHours?: boolean }) => (
  <p class="test" data-lacking={lacksTest}>
    <strong>{test?.result}</strong> {withHours && test?.hours !== undefined && `${test.hours} ${t.hoursAgo}`} {test?.origin}
  </p>
);

const Members = ({ members }: { members: MemberView[] }) => (
  <ul class="rows party">
    {members.map((member, index) => (
      <li key={index} data-colour={member.colour}>
        <div>
          {member.name || index + 1}
          <TestLine {...member} />
        </div>
        <b>{member.word}</b>
      </li>
    ))}
  </ul>
);
