// A table that is read a page at a time. Given rows, it sorts and pages them itself; given
// load(after), which answers {rows, next, total}, it follows the server's cursor.
// A column is {key, label, cell(row), value(row), numeric, sort}: value is what it is sorted by.
"use strict";

const TABLE_RETRY = 5000; // a first page that got no answer has no button, so it is asked for again while its table is shown

ui.table = (o) => {
  const size = o.size || 50, head = ui.el("tr"), body = ui.el("tbody"), empty = ui.el("div"), place = ui.el("span", { class: "hint num", role: "status" });
  const caption = ui.el("caption", { class: "sr" }), table = ui.el("table", { id: o.id }, caption, ui.el("thead", {}, head), body);
  const scroller = ui.el("div", { class: "scroll", tabindex: 0, role: "group" }, table);
  const fault = ui.el("p", { class: "notice", "data-tone": "bad", role: "alert" });
  const previous = ui.el("button", { type: "button", class: "previous", onclick: () => turn(page - 1) });
  const next = ui.el("button", { type: "button", class: "next-page", onclick: () => turn(page + 1) });
  const pager = ui.el("div", { class: "pager" }, place, previous, next);
  const box = ui.el("div", { class: "table" + (o.stack === false ? "" : " stack") }, fault, scroller, empty, pager);
  const said = (v) => typeof v === "function" ? v() : v, valueOf = (c, row) => c.value ? c.value(row) : row[c.key];
  const sorts = (c) => !o.load && c.sort !== false && Boolean(c.key), missing = (v) => v === undefined || v === null || v === "";
  const collator = new Intl.Collator("zh", { numeric: true });
  let rows = o.rows || [], sort = o.sort || "", page = 0, loads = 0;
  let starts = [{ after: "", first: 0 }], loaded = null; // of a server's pages: where each begins, and the one that is shown

  const heads = o.columns.map((c) => {
    const flip = () => { sort = sort === c.key || (sort !== "-" + c.key && c.numeric) ? "-" + c.key : c.key; turn(0); };
    return ui.el("th", { scope: "col", class: c.numeric ? "numeric" : null }, sorts(c) && ui.el("button", { type: "button", onclick: flip }));
  });
  ui.put(head, heads);

  // Rows without a value stand last in either order, and equal ones stay as they came.
  function sorted() {
    const c = o.columns.find((column) => column.key === sort.replace(/^-/, "")), sign = sort[0] === "-" ? -1 : 1;
    if (!c) return rows;
    const compare = (a, b) => missing(a) || missing(b) ? missing(a) - missing(b) : sign * (typeof a === "number" ? a - b : collator.compare(a, b));
    return rows.map((row, i) => ({ row, i, value: valueOf(c, row) })).sort((a, b) => compare(a.value, b.value) || a.i - b.i).map((r) => r.row);
  }

  function line(row) {
    return ui.el("tr", Object.assign({ "data-tone": (o.tone && o.tone(row)) || null }, o.attrs && o.attrs(row)), o.columns.map((c) => {
      const value = c.cell ? c.cell(row) : valueOf(c, row), shown = c.numeric && typeof value === "number" ? ui.number(value) : value;
      return ui.el("td", { class: c.numeric ? "numeric" : null, "data-label": said(c.label) }, (shown || shown === 0) && ui.el("div", {}, shown));
    }));
  }

  function draw() {
    if (!o.load) page = Math.max(0, Math.min(page, Math.ceil(rows.length / size) - 1));
    const first = o.load ? starts[page].first : page * size, shown = o.load ? rows : sorted().slice(first, first + size);
    const total = o.load ? loaded && loaded.total : rows.length, more = o.load ? Boolean(loaded && loaded.next) : first + size < rows.length;
    o.columns.forEach((c, i) => {
      const label = said(c.label) || ui.el("span", { class: "sr" }, ui.say("操作", "Actions"));
      ui.put(sorts(c) ? heads[i].firstChild : heads[i], label);
      if (sorts(c)) heads[i].setAttribute("aria-sort", sort === c.key ? "ascending" : sort === "-" + c.key ? "descending" : "none");
    });
    ui.put(caption, said(o.caption));
    ui.set(scroller, { "aria-label": said(o.caption) }).hidden = !shown.length;
    ui.put(body, shown.map(line));
    const nothing = o.load && !loaded ? !fault.textContent && ui.say("正在读取…", "Loading…") : said(o.empty) || ui.say("没有记录", "Nothing here");
    ui.put(empty, !shown.length && (typeof nothing === "string" ? ui.empty(nothing) : nothing));
    const range = `${ui.number(first + 1)}–${ui.number(first + shown.length)}`, of = total ? ui.number(total) : "";
    ui.put(place, shown.length > 0 && ui.say(`第 ${range} 条${of && `，共 ${of} 条`}`, range + (of && " of " + of)));
    ui.put(previous, ui.say("上一页", "Previous")).disabled = !page;
    ui.put(next, ui.say("下一页", "Next")).disabled = !more;
    pager.hidden = !page && !more;
  }

  // Of loads that overlap only the last counts, and one that fails leaves the page that is shown.
  async function turn(to) {
    if (o.load) {
      const mine = ++loads;
      try {
        const answer = await o.load(starts[to].after);
        if (mine !== loads) return;
        rows = (loaded = answer).rows || [];
        starts = starts.slice(0, to + 1).concat({ after: answer.next, first: starts[to].first + rows.length });
        ui.put(fault);
      } catch (e) {
        if (mine !== loads) return;
        const passing = !loaded && e.kind && e.kind !== "refused";
        ui.put(fault, passing ? ui.say("现在读不到，稍后自动重试", "This cannot be read now. It is tried again in a moment") : ui.why(e, o.why));
        if (passing) setTimeout(() => mine === loads && box.offsetParent && turn(0), Math.max(e.wait || 0, TABLE_RETRY));
        to = page;
      }
    }
    page = to;
    draw();
  }

  box.set = (all) => { rows = all; draw(); return box; };
  box.reload = (fromStart) => turn(fromStart ? 0 : page);
  box.draw = draw;
  draw();
  if (o.load) turn(0);
  return box;
};
