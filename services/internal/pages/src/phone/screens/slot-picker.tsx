// The times at which a site has seats: first the day, then the part of the day, then the half hour.

import type { components } from "@api/nucleic";
import { render } from "preact";
import { useState } from "preact/hooks";
import { catalogue } from "../../shared/catalogue";
import { dayName, dayOf, hourOf } from "../days";

type Slot = components["schemas"]["Slot"];

const t = catalogue(
  {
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
export function showSlots(box: HTMLElement, slots: Slot[]) {
  render(slots.length ? <SlotPicker slots={slots} /> : null, box);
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
