import { useEffect, useMemo, useState } from "preact/hooks";
import { Clock } from "./clock";
import { codeView, identityOf, restrictingReasons, timeOf } from "./code";
import type { Answer, PersonProps, Reason } from "./model";
import { t } from "./texts";
import { Unbroken } from "./unbroken";

const YEAR = 365 * 86400e3;
const PAPER_QR_DELAY = 500;

export function Card({ person }: PersonProps) {
  const view = codeView(person);
  const [enlarged, setEnlarged] = useState(false);
  return (
    <div id="card">
      <div id="banner">
        <span aria-hidden="true">{SHAPES[view.colour]}</span>{" "}
        <strong id="word" tabIndex={-1}>
          {view.word}
        </strong>
      </div>
      <Restriction answer={person.last.answer} />
      <p id="who">{identityOf(person)}</p>
      {view.fresh && <Clock />}
      <button
        id="picture"
        type="button"
        hidden={!view.qr}
        title={t.enlarge}
        aria-expanded={enlarged}
        onClick={() => setEnlarged(!enlarged)}
      >
        <img id="qr" src={view.qr} alt={t.qrCode} />
      </button>
      <p class="hint" hidden={view.fresh && restrictingReasons(person.last.answer).length > 0}>
        {view.caption}
      </p>
    </div>
  );
}

const Call = ({ name, telephone }: { name: string; telephone: string }) => (
  <a href={`tel:${telephone.replace(/ /g, "")}`}>
    {spoken(name)} {telephone}
  </a>
);

/** Why a code is not plain green, and whom to call. Whoever checks the code sees this, so it names no other disease. */
function Restriction({ answer }: { answer: Answer }) {
  const reasons = restrictingReasons(answer);
  const ofDisease = reasons.find((reason) => reason.disease);
  const shown = reasons.filter((reason) => !reason.disease).concat(ofDisease ? { ...ofDisease, text: t.seeReasons } : []);
  return (
    <div id="restriction" hidden={!reasons.length}>
      <ul id="reasons">
        {shown.map((reason) => (
          <li key={reason}>
            <Unbroken text={spoken(reason.text)} /> {reason.office && <Call {...reason.office} />}
          </li>
        ))}
      </ul>
      <p id="calls">
        <Call name={t.hotline} telephone="12345" />
        <Call name={t.emergency} telephone="120" />
      </p>
    </div>
  );
}

function ReasonDetails({ reason }: { reason: Reason }) {
  const names = store.read<Record<string, string>>("carrierNames", {});
  const text = reason.text.replace(
    /unicom|mobile|telecom/g,
    (carrier) => names[carrier] ?? t[carrier as "unicom" | "mobile" | "telecom"],
  );
  return (
    <li data-level={reason.level}>
      <Unbroken text={spoken(text)} />
      {reason.order && !text.includes(reason.order) && <p>{spoken(reason.order)}</p>}
      {reason.test_by && <p>{t.testBy(timeOf(reason.test_by))}</p>}
      {reason.office && (
        <p>
          <Call {...reason.office} />
        </p>
      )}
    </li>
  );
}

export function Reasons({ person }: PersonProps) {
  const { reasons, data } = person.last.answer;
  const source = data.source === "other_carrier" || data.source === "last_known" ? t[data.source] : "";
  return (
    <div class="sheet">
      <ul class="rows">
        {reasons.map((reason) => (
          <ReasonDetails key={reason} reason={reason} />
        ))}
      </ul>
      <p class="hint">{data.as_of ? t.asOf(timeOf(data.as_of)) + source : t.blind}</p>
    </div>
  );
}

export function TestingCode({ person }: PersonProps) {
  return (
    <div class="sheet centred">
      <h2>{identityOf(person) || t.qrCode}</h2>
      <img id="testingqr" src={useMemo(() => drawQR(person.person), [person.person])} alt={t.qrCode} />
      <p class="hint">{t.testingHint}</p>
    </div>
  );
}

/** The card that is printed for somebody without a phone. It has no colour: a gate looks that up. */
export function PaperCard({ person }: PersonProps) {
  const until = civilDay(time.now() + YEAR);
  const text = cardText(person.person, until);
  // Drawing a QR code is slow on a cheap phone, so the card's is drawn after the health code is on the screen.
  const [qr, setQR] = useState<string>();
  useEffect(() => {
    const timer = setTimeout(() => setQR(drawQR(text)), PAPER_QR_DELAY);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <>
      <div>
        <strong>{t.paperTitle}</strong>
        <span>{identityOf(person)}</span>
        <span>{t.paperUntil(until)}</span>
        <small>{t.paperHint}</small>
      </div>
      <img id="paperqr" src={qr} alt="" />
    </>
  );
}
