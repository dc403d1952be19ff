// The trip card. Nothing of it is stored on the phone.

import type { components } from "@api/places";
import { useState } from "preact/hooks";
import { Clock } from "../clock";
import { codeView, identityOf } from "../code";
import { dayRanges } from "../days";
import { Icon } from "../icons";
import type { Person, PersonProps } from "../model";
import { Pending, useRequest } from "../request";
import { Unbroken } from "../unbroken";
import { Masked } from "./masked";
import { sourceKinds, t } from "./trips-texts";

type Card = components["schemas"]["Card"];
type City = components["schemas"]["City"];

declare function readTrips(person: Person): Promise<{ card: Card | null; fault: Trouble | null }>;

const RELOAD_EVERY = 600e3;
const RISK_MARKS: Record<string, string> = { high: "*", medium: "*", unknown: "?" };

const markOf = (city: City) => RISK_MARKS[city.risk ?? ""] ?? "";
const cityLabel = (city: City) => spoken(city.name ?? "") + markOf(city) + (city.disputed ? t.disputed : "");
const explain = (error: Trouble) => placesFault(error) || signInForm.why(error);

export function Trips({ person }: PersonProps) {
  // The moving clock tells a guard that the card is current, so an open card is reloaded periodically.
  const period = Math.floor(time.now() / RELOAD_EVERY);
  const request = useRequest(async () => {
    const { card, fault } = await readTrips(person);
    if (fault && fault.kind !== "refused") throw fault;
    return { card, refusal: fault };
  }, period);
  const { card, refusal } = request.value ?? {};
  const gaps = card ? gapsOf(card) : [];
  return (
    <div id="trips">
      <Pending request={request} />
      {refusal && (
        <p class="notice" data-tone="info">
          {explain(refusal)}
        </p>
      )}
      {card && <Summary person={person} card={card} />}
      {card?.cities?.map((city) => (
        <CityDetails key={city.code} person={person} city={city} onDisputed={request.retry} />
      ))}
      {gaps.length > 0 && (
        <section class="sheet">
          <h2>{t.gaps}</h2>
          <Lines lines={gaps} />
        </section>
      )}
      <p class="hint">{t.privacy}</p>
    </div>
  );
}

const Lines = ({ lines }: { lines: string[] }) => (
  <>
    {lines.map((line) => (
      <p key={line} class="hint">
        <Unbroken text={line} />
      </p>
    ))}
  </>
);

function Summary({ person, card }: PersonProps & { card: Card }) {
  const { cities = [], days = 0, withheld_before: withheldBefore } = card;
  const marks = cities.map(markOf);
  const withoutCities = withheldBefore ? t.incomplete : t.none;
  return (
    <section class="sheet centred">
      <p>{identityOf(person)}</p>
      {codeView(person).fresh && <Clock />}
      <div class="emblem">
        <Icon name="trips" />
      </div>
      <p class="hint">{t.heading(days)}</p>
      <p id="cities">{cities.length ? t.list(cities.map(cityLabel)) : withoutCities}</p>
      {withheldBefore && <Masked what={t.withheld(withheldBefore)} />}
      {marks.includes("*") && <p class="hint">{t.starMeans}</p>}
      {marks.includes("?") && <p class="hint">{t.riskUnknown}</p>}
      {gapsOf(card).length > 0 && <p class="hint">{t.gaps}</p>}
    </section>
  );
}

/** Returns a line for each source that has not reported all days. */
function gapsOf({ sources = [] }: Card): string[] {
  const lines: string[] = [];
  for (const { name, kind = "", missing = [], no_data_since: since } of sources) {
    const gaps = dayRanges(missing).concat(since ? t.noDataSince(since) : []);
    if (gaps.length) lines.push(t.line(name || sourceKinds[kind], t.list(gaps)));
  }
  return lines;
}

/** Returns a line for each SIM card, train or flight that places the person in the city. */
function evidenceOf(city: City): string[] {
  const daysBySource = new Map<string, string[]>();
  for (const { source = "", kind, detail, day = "", disputed } of city.trips ?? []) {
    let title = source;
    if (detail) title += ` ${kind === "mobile" ? t.simEnding(detail) : detail}`;
    if (disputed && !city.disputed) title += t.disputed;
    daysBySource.set(title, [...(daysBySource.get(title) ?? []), day]);
  }
  return Array.from(daysBySource, ([title, days]) => t.line(title, t.list(dayRanges(days))));
}

function CityDetails({ person, city, onDisputed }: PersonProps & { city: City; onDisputed(): void }) {
  const [stage, setStage] = useState<"reading" | "confirming" | "sending">("reading");
  const [error, setError] = useState("");
  const dispute = async () => {
    const days = (city.trips ?? []).map((trip) => trip.day).sort();
    setStage("sending");
    setError("");
    try {
      await askPlaces(person, "/v1/trips/disputes?ack=replicated&wait=2s", { city: city.code, through: days.pop() });
      onDisputed();
    } catch (thrown) {
      setError(explain(thrown as Trouble));
    }
    setStage("reading");
  };
  return (
    <section class="sheet" data-city={city.code}>
      <div class="with-button">
        <h2>{cityLabel(city)}</h2>
        {!city.disputed && (
          <button type="button" disabled={stage === "sending"} onClick={() => setStage("confirming")}>
            {t.notMe}
          </button>
        )}
      </div>
      <Lines lines={evidenceOf(city)} />
      {error && (
        <p class="notice" role="alert">
          {error}
        </p>
      )}
      {stage === "confirming" && (
        <>
          <p role="alert">{t.disputeWarning}</p>
          <div class="pair">
            <button type="button" onClick={() => setStage("reading")}>
              {t.cancel}
            </button>
            <button type="button" class="danger" onClick={dispute}>
              {t.dispute}
            </button>
          </div>
        </>
      )}
    </section>
  );
}
