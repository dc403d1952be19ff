// The worklist that a team shares. It is drawn into one node, so a refresh keeps focus, typing and selection.

import { render } from "preact";
import { Action, Classic, type Task } from "../classic";
import { actOn, type Filter, readTasks, type TaskPage } from "./api";
import { completeContacts } from "./contact";
import { downloadMine } from "./download";
import { Filters, Tabs } from "./filters";
import { narrow, place, takeNext, turnTo } from "./state";
import { TaskTable } from "./table";
import { t } from "./texts";

const PAGE_ROWS = 50;

const root = document.createElement("div");
let shown: TaskPage | undefined;
let message: Outcome | undefined;
let reads = 0;

const isOpen = () => root.offsetParent !== null;
const draw = () => render(<Worklist key={lang} />, root);
const readPage = (names: boolean) =>
  readTasks(place.filter, PAGE_ROWS, { names, after: place.cursors[place.cursors.length - 1] });

addEventListener("scroll", () => {
  if (isOpen()) place.scrollY = scrollY;
});

/** Of overlapping reads only the last is shown. A failed read shows no tasks: they may belong to another filter. */
async function reload(said?: Outcome) {
  const turn = ++reads;
  message = said; // set now: if a refresh overtakes this read, that refresh keeps the message
  const result = await readPage(true).then(
    (page) => ({ page, said }),
    (error: Trouble) => ({
      page: undefined,
      said: { tone: "bad" as Tone, text: error.kind === "refused" ? ui.why(error, refusal) : ui.t("notRead") },
    }),
  );
  if (turn !== reads) return;
  shown = result.page;
  message = result.said;
  draw();
  completeContacts(shown?.tasks ?? []).then(draw, draw); // opening a task shows why its contact cannot be read
}

export async function worklist(): Promise<Node> {
  const top = place.scrollY;
  await reload();
  requestAnimationFrame(() => isOpen() && scrollTo(0, top));
  return root;
}

const VARYING = ["name", "phone", "open", "next"];
const essence = (page?: TaskPage) => JSON.stringify(page, (key, value) => (VARYING.includes(key) ? undefined : value));

/** Reading names is audited, so they are read again only if the page has changed. */
export async function refreshWorklist() {
  if (!isOpen()) return;
  if (essence(await readPage(false)) !== essence(shown)) await reload(shown && message);
  else draw();
}

function filterBy(change: Partial<Filter>) {
  narrow(change);
  draw();
  reload();
}

const selection = {
  has: (task: Task) => place.selected.has(task.task),
  set(tasks: Task[], selected: boolean) {
    for (const { task } of tasks) {
      if (selected) place.selected.add(task);
      else place.selected.delete(task);
    }
    draw();
  },
};

const selectedTasks = () => shown?.tasks.filter(selection.has) ?? [];

async function actOnSelection(act: "claimed" | "handed_on", more?: object) {
  const tasks = selectedTasks();
  const said = outcome(await actOn(tasks, act, more));
  place.selected.clear();
  if (act === "claimed") narrow({ tab: "mine" });
  await reload(typeof said === "string" ? { tone: "good", text: t[act](tasks.length) } : said);
}

function Worklist() {
  const { filter } = place;
  return (
    <div class="panel">
      {may("officer") && (
        <div class="panel-head">
          <Tabs filter={filter} onChange={filterBy} />
          {filter.tab === "mine" && <Action label={t.download} run={() => downloadMine(place.filter)} />}
          <Action label={t.takeNext} kind="main" run={takeNext} />
        </div>
      )}
      <Filters filter={filter} onChange={filterBy} />
      <p class="notice" role="status" data-tone={message?.tone} hidden={!message}>
        {message?.text}
      </p>
      {shown && <Page {...shown} />}
    </div>
  );
}

function Page(page: TaskPage) {
  const { tasks, next, tubes_to_check: unchecked } = page;
  const showTube = (tube?: string) => filterBy({ tab: "all", division: "", kind: "", urgency: "", tube });
  return (
    <>
      {page.positives_unknown &&
        (unchecked ? <p class="notice">{t.catchingUp(unchecked)}</p> : <Classic build={positivesUnknown} />)}
      {page.follow_ups_unknown && <p class="hint">{ui.t("followUpsUnknown")}</p>}
      {tasks.length > 0 && may("officer") && <SelectionBar tasks={tasks} />}
      {tasks.length > 0 && (
        <TaskTable
          id="inbox"
          tasks={tasks}
          selection={may("officer") ? selection : undefined}
          onChanged={() => reload()}
          onTube={place.filter.tube ? undefined : showTube}
        />
      )}
      {!tasks.length && !page.positives_unknown && (
        <p class="empty">{place.filter.tab === "unclaimed" ? t.seeMine : ui.t("noTasks")}</p>
      )}
      <Pager next={next} />
    </>
  );
}

function SelectionBar({ tasks }: { tasks: Task[] }) {
  const count = selectedTasks().length;
  const handOnForm = () =>
    inlineForm({
      label: t.handOnSelected,
      fields: { to: placeInput("toDivision") },
      run: ({ to }) => actOnSelection("handed_on", { division: codeOf(to) }),
    });
  return (
    <div class="selection">
      <label>
        <input
          type="checkbox"
          checked={count === tasks.length}
          onChange={(event) => selection.set(tasks, event.currentTarget.checked)}
        />
        {count ? t.selected(count) : t.selectPage}
      </label>
      {count > 0 && place.filter.tab !== "mine" && <Action label={t.claimSelected} run={() => actOnSelection("claimed")} />}
      {count > 0 && <Classic build={handOnForm} />}
    </div>
  );
}

function Pager({ next }: { next?: string }) {
  const { cursors } = place;
  const turn = async (to: string[]) => {
    turnTo(to);
    await reload();
    root.scrollIntoView();
  };
  return (
    <div class="pager" hidden={cursors.length === 1 && !next}>
      <span class="hint">{t.page(cursors.length)}</span>
      <button type="button" disabled={cursors.length === 1} onClick={() => turn(cursors.slice(0, -1))}>
        {t.previous}
      </button>
      <button type="button" disabled={!next} onClick={() => next && turn([...cursors, next])}>
        {t.next}
      </button>
    </div>
  );
}
