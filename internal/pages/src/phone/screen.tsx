import { useLayoutEffect, useRef } from "preact/hooks";
import { Icon } from "./icons";
import type { PersonProps } from "./model";
import { Pending, useRequest } from "./request";
import { goBack, type ScreenName } from "./router";
import { t, titles } from "./texts";

type ScreenProps = PersonProps & { name: ScreenName };

/** A screen with its title bar. The scripts of most screens are loaded when the first is opened. */
export function Screen({ name, person }: ScreenProps) {
  const title = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    scrollTo(0, 0);
    title.current?.focus();
  }, []);
  const Component = screenComponents[name];
  const scripts = useRequest(async () => {
    if (!Component) for (const chunk of ["rest", "screens"]) await loadChunk(chunk);
    return true;
  });
  const fallback = scripts.value ? <ClassicScreen name={name} person={person} /> : <Pending request={scripts} />;
  return (
    <>
      <div class="title-bar">
        <button type="button" onClick={goBack}>
          <Icon name="back" />
          {t.back}
        </button>
        <h1 ref={title} tabIndex={-1}>
          {titles[name]}
        </h1>
        <span>{label(person)}</span>
      </div>
      {Component ? <Component person={person} /> : fallback}
    </>
  );
}

/** Shows a screen of a classic script: its section of index.html if it has one, or else a box for it to fill. */
function ClassicScreen({ name, person }: ScreenProps) {
  const section = document.querySelector<HTMLElement>(`main > #${name}`);
  const holder = useRef<HTMLDivElement>(null);
  const box = useRef(section ?? document.createElement("div")).current;
  useLayoutEffect(() => {
    box.hidden = false;
    if (!section) holder.current?.appendChild(Object.assign(box, { id: name, className: "sheet" }));
    return () => {
      box.hidden = true;
      if (!section) box.remove(); // which tells its script to stop
    };
  }, []);
  const drawn = useRequest(async () => {
    await screens[name](box, person);
    return true;
  });
  return (
    <>
      <div ref={holder} />
      {(drawn.error || !section) && <Pending request={drawn} />}
    </>
  );
}
