// The times at which a site has seats: first the day, then the part of the day, then the half hour.

import type { components } from "@api/nucleic";
import { render } from "preact";
import { useState } from "preact/hooks";
import { catalogue } from "../../shared/catalogue";
import { dayName, dayOf, hourOf } from "../days";
import type { Person } from "../model";
import { counts, type Step } from "../steps";

type Slot = components["schemas"]["Slot"];

const t = catalogue(
  {
    onlyCounting: "只显示符合您检测要求的时间。",
    someDoNotCount: "其中有些时间不符合您的检测要求，检测不计入。",
    noneCounts: "本采样点没有符合您检测要求的名额。请换一个采样点，或现场排队。",
    allTimes: "全部时间",
    day: "日期",
    part: "时段",
    time: "时间",
    night: "凌晨",
    morning: "上午",
    afternoon: "下午",
    evening: "晚上",
    left: (seats: number) => `余 ${seats}`,
  },
  {
    onlyCounting: "These times count for the test that you need.",
    someDoNotCount: "Some of these times do not count for the test that you need.",
    noneCounts: "This site has no seat at a time that counts. Try another site, or walk in.",
    allTimes: "All times",
    day: "Day",
    part: "Part of the day",
    time: "Time",
    night: "Night",
    morning: "Morning",
    afternoon: "Afternoon",
    evening: "Evening",
    left: (seats) => `${seats} left`,
  },
);

const PARTS_OF_DAY = ["night", "morning", "afternoon", "evening"] as const;
const HOURS_OF_A_PART = 24 / PARTS_OF_DAY.length;

const dayLabel = (slot: Slot) => dayName(dayOf(slot.start));
const partLabel = (slot: Slot) => t[PARTS_OF_DAY[Math.floor(Number.parseInt(hourOf(slot.start), 10) / HOURS_OF_A_PART)]];

/** Draws or updates the picker in a form. The chosen time is the form's field `start`. The slots must be in order. */
export function showSlots(box: HTMLElement, slots: Slot[], person: Person) {
  render(slots.length ? <SlotsThatCount slots={slots} step={stepToFulfil(person)} /> : null, box);
}

/** Returns the step whose button opened the screen, or else the person's first step that asks for a test. */
function stepToFulfil(person: Person): Partial<Step> {
  const pressed = person === current() && history.state?.step;
  return pressed || person.last?.answer.next_steps?.find((step) => step.bookable) || {};
}

function SlotsThatCount({ slots, step }: { slots: Slot[]; step: Partial<Step> }) {
  const [showsAll, setShowsAll] = useState(false);
  const counting = slots.filter((slot) => counts(slot, step));
  const offered = showsAll ? slots : counting;
  return (
    <>
      {offered.length ? <SlotPicker slots={offered} /> : <p class="notice">{t.noneCounts}</p>}
      {counting.length < slots.length && (
        <p class="with-button hint">
          <span>{showsAll ? t.someDoNotCount : t.onlyCounting}</span>
          <button type="button" aria-pressed={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {t.allTimes}
          </button>
        </p>
      )}
    </>
  );
}

function SlotPicker({ slots }: { slots: Slot[] }) {
  const [chosen, setChosen] = useState(slots[0]);
  // If the chosen time has filled up, the picker shows the next times and selects none of them.
  const inView = slots.find((slot) => Date.parse(slot.start) >= Date.parse(chosen.start)) ?? slots[0];
  const ofDay = slots.filter((slot) => dayLabel(slot) === dayLabel(inView));
  const ofPart = ofDay.filter((slot) => partLabel(slot) === partLabel(inView));
  return (
    <>
      <Tabs title={t.day} slots={slots} labelOf={dayLabel} inView={inView} onChoose={setChosen} />
      <Tabs title={t.part} slots={ofDay} labelOf={partLabel} inView={inView} onChoose={setChosen} />
      <div class="slots" role="radiogroup" aria-label={t.time}>
        {ofPart.map((slot) => (
          <label key={slot.start}>
            <input
              type="radio"
              name="start"
              value={slot.start}
              checked={slot.start === chosen.start}
              onChange={() => setChosen(slot)}
            />
            <span>
              {hourOf(slot.start)}
              <small>{t.left(slot.free)}</small>
            </span>
          </label>
        ))}
      </div>
    </>
  );
}

interface TabsProps {
  title: string;
  slots: Slot[];
  labelOf(slot: Slot): string;
  inView: Slot;
  onChoose(slot: Slot): void;
}

/** A tab for each label among the slots. Pressing a tab chooses its earliest slot. */
function Tabs({ title, slots, labelOf, inView, onChoose }: TabsProps) {
  const earliest = slots.filter((slot, index) => index === 0 || labelOf(slot) !== labelOf(slots[index - 1]));
  return (
    <fieldset class="tabs" aria-label={title}>
      {earliest.map((slot) => (
        <button key={slot.start} type="button" aria-pressed={labelOf(slot) === labelOf(inView)} onClick={() => onChoose(slot)}>
          {labelOf(slot)}
        </button>
      ))}
    </fieldset>
  );
}
