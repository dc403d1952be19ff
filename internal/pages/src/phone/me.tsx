import { useEffect, useState } from "preact/hooks";
import { identityOf } from "./code";
import { Icon, type IconName } from "./icons";
import type { PersonProps } from "./model";
import { openScreen, type ScreenName } from "./router";
import { t, titles } from "./texts";

const Cell = ({ screen }: { screen: ScreenName & IconName }) => (
  <button type="button" onClick={() => openScreen(screen)}>
    <Icon name={screen} />
    {titles[screen]}
  </button>
);

export function Me({ person }: PersonProps) {
  // The person may have applied on another device. The form stays on offer, since a register may have old details.
  useEffect(() => void learnName(person).catch(() => {}), [person]);
  const isOwn = !session.isWard(person.person);
  return (
    <>
      <p class="sheet profile" hidden={!identityOf(person)}>
        <Icon name="me" />
        <strong>{identityOf(person)}</strong>
      </p>
      <div class="sheet cells">
        {isOwn && <Cell screen="apply" />}
        {person.last.answer.known !== false && (
          <button type="button" onClick={() => print()}>
            <Icon name="print" />
            {t.printCard}
          </button>
        )}
      </div>
      <div class="sheet cells">
        <Cell screen="consents" />
        {isOwn && <Cell screen="looks" />}
        <Cell screen="copy" />
        {isOwn && session.has(person.person) && <Cell screen="devices" />}
      </div>
      <Removal person={person} />
    </>
  );
}

function Removal({ person: { person } }: PersonProps) {
  const [confirming, setConfirming] = useState(false);
  const [removing, setRemoving] = useState(false);
  const remove = () => {
    setRemoving(true);
    forgetPerson(person);
  };
  if (removing)
    return (
      <p class="sheet" role="status">
        {t.removing}
      </p>
    );
  if (!confirming)
    return (
      <button type="button" class="sheet remove" onClick={() => setConfirming(true)}>
        {t.removeFromPhone}
      </button>
    );
  return (
    <div class="sheet">
      <p role="alert">{person === session.read().owner ? t.removeOwnerWarning : t.removeWarning}</p>
      <div class="pair">
        <button type="button" onClick={() => setConfirming(false)}>
          {t.cancel}
        </button>
        <button type="button" class="danger" onClick={remove}>
          {t.remove}
        </button>
      </div>
    </div>
  );
}
