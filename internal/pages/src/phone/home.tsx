// The first screen: the code, what is done with it, the next steps, and the services.

import type { ComponentChildren } from "preact";
import { Card } from "./card";
import { codeView, restrictingReasons, testView } from "./code";
import { ConsentQuestion } from "./consent";
import { momentName } from "./days";
import { Icon, type IconName } from "./icons";
import type { Person, PersonProps } from "./model";
import { openScreen, type ScreenName } from "./router";
import { type Step, stepsOf } from "./steps";
import { t, titles } from "./texts";
import { Unbroken } from "./unbroken";

const ACKNOWLEDGED_KEPT = 30;

type Service = ScreenName & IconName;

export function Home({ person }: PersonProps) {
  const { warning } = codeView(person);
  const { silent } = person.last.answer;
  return (
    <>
      <Family person={person} />
      <div class="notice with-button" hidden={!warning}>
        <span id="state" role="status">
          {warning}
        </span>
        <button type="button" onClick={refresh}>
          {t.refresh}
        </button>
      </div>
      <Notice person={person} />
      <Card person={person} />
      <div class="pair primary">
        {runsPlaces() && <Open screen="scan" />}
        <Open screen="testing" />
      </div>
      <Tiles person={person} />
      <NextSteps person={person} />
      <ConsentQuestion person={person} />
      <Services person={person} />
      <p id="overdue" class="hint" hidden={!silent}>
        {silent && t.overdue(silent.map((source) => source.name))}
      </p>
    </>
  );
}

const Open = ({ screen, children }: { screen: Service; children?: ComponentChildren }) => (
  <button type="button" onClick={() => openScreen(screen)}>
    <Icon name={screen} />
    <span>{titles[screen]}</span>
    {children}
  </button>
);

export function Family({ person }: { person: Person }) {
  return (
    <nav class="family" aria-label={t.family}>
      <div id="people">
        {people.length > 1 &&
          people.map((member, index) => (
            <button key={member.person} type="button" aria-pressed={member === person} onClick={() => choose(index)}>
              {label(member) || index + 1}
            </button>
          ))}
        <button id="add" type="button" onClick={addFamilyMember}>
          <Icon name="add" />
          {t.add}
        </button>
      </div>
      {person.last && <Open screen="me" />}
    </nav>
  );
}

function Tiles({ person }: PersonProps) {
  const { answer } = person.last;
  const test = testView(answer);
  const swabbedAt = answer.nucleic?.pending_since;
  return (
    <div id="tiles">
      <Open screen="records">
        <strong data-tone={test.tone}>{test.result}</strong>
        {test.hours !== undefined && (
          <small id="tested">
            <b id="hours">{test.hours}</b> {t.hoursAgo}
          </small>
        )}
        <small>{test.origin}</small>
        {swabbedAt && <small data-tone="info">{t.swabPending(momentName(swabbedAt))}</small>}
      </Open>
      <Open screen="vaccines">
        <strong>{answer.doses ? t.covidDoses(answer.doses.count) : t.unavailable}</strong>
        <small>{answer.doses?.last_day}</small>
      </Open>
      {runsPlaces() && (
        <Open screen="trips">
          <strong>{t.view}</strong>
          <small>{t.lastDays}</small>
        </Open>
      )}
    </div>
  );
}

/** The first notice that the person has not acknowledged. It stays among the next steps afterwards. */
function Notice({ person }: PersonProps) {
  const { acknowledged = [] } = person;
  const step = stepsOf(person).find(({ notice, id }) => notice && !acknowledged.includes(id));
  if (!step) return null;
  const acknowledge = () => {
    person.acknowledged = [step.id, ...acknowledged].slice(0, ACKNOWLEDGED_KEPT);
    keep();
    show();
  };
  const content = (
    <>
      <span>{spoken(step.text)}</span>
      <button type="button" onClick={acknowledge}>
        {t.gotIt}
      </button>
    </>
  );
  // Guards see this screen, so the words about a contact stay folded until the person asks for them.
  return step.code === "found" ? (
    <details id="news" key={person.person} class="notice personal">
      <summary>
        <span role="alert">{t.personalNotice}</span>
      </summary>
      <div class="with-button">{content}</div>
    </details>
  ) : (
    <div id="news" class="notice with-button" role="alert">
      {content}
    </div>
  );
}

function StepItem({ code, text, bookable, booked, from, until, hasCode }: Step & { hasCode: boolean }) {
  const button = (label: string, onClick: () => void) => (
    <button type="button" onClick={onClick}>
      {label}
    </button>
  );
  return (
    <li class="with-button" data-step={code}>
      <span>
        <Unbroken text={spoken(text)} />
      </span>
      {bookable && !booked && button(t.book, () => openScreen("booking", { step: { from, until } }))}
      {code === "booked" && button(t.view, () => openScreen("booking"))}
      {code === "apply" && button(hasCode ? t.fillIn : t.apply, () => openScreen("apply"))}
    </li>
  );
}

function NextSteps({ person }: PersonProps) {
  return (
    <section class="sheet steps">
      <h2>{t.next}</h2>
      <ol id="todo">
        {stepsOf(person).map((step) => (
          <StepItem key={step.text} {...step} hasCode={person.last.answer.known} />
        ))}
      </ol>
      {/* appeal.js fills these. */}
      <div id="inCharge" class="hint" />
      <div id="appealed" role="status" />
    </section>
  );
}

function Services({ person }: PersonProps) {
  const { answer } = person.last;
  return (
    <section class="sheet">
      <h2>{t.services}</h2>
      <div id="services">
        {restrictingReasons(answer).length > 0 && <Open screen="help" />}
        {window.canAppeal?.(person) && <Open screen="appeal" />}
        <Open screen="booking" />
        <Open screen="declare" />
        <Open screen="travel" />
        <Open screen="areas">
          <small id="areasNear" hidden={!answer.areas_in}>
            {t.inYourCounty}
          </small>
        </Open>
        {runsPlaces() && <Open screen="visits" />}
        <Open screen="vehicles" />
        <Open screen="why" />
        <a href="/outbreaks">
          <Icon name="outbreaks" />
          {t.outbreaks}
        </a>
      </div>
    </section>
  );
}
