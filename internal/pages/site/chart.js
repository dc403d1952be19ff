// Curves and bars. The marks are SVG that stretches with its box and the labels are text
// beside it, so a chart is never drawn again for another width. Whatever a chart shows
// can be read as numbers too: under the pointer, with the arrow keys, and as a table.
"use strict";

(() => {
  const SIZE = 1000, DASHES = ["", "6 3", "2 3", "9 3 2 3"]; // the side of the SVG's square; curves differ by more than colour
  const svg = (tag, attributes, ...children) => ui.put(ui.set(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes), children);
  const known = (v) => typeof v === "number" && isFinite(v);
  const styled = (e, name, value) => { e.style[name] = value; return e; };
  const paint = (s, i) => s.colour ? { "data-colour": s.colour } : s.tone ? { "data-tone": s.tone } : { "data-series": i % 4 };
  const plain = (n) => ui.number(Math.abs(n) >= 100 ? Math.round(n) : Number(n.toPrecision(3)));

  // ticks are round numbers from 0 to at least top; those of whole numbers are whole.
  function ticks(top, whole) {
    const least = whole ? Math.max(top / 4, 1) : top / 4, power = Math.pow(10, Math.floor(Math.log10(least)));
    const step = [1, 2, 5, 10].map((n) => n * power).find((n) => n >= least);
    return Array.from({ length: Math.max(1, Math.ceil(top / step)) + 1 }, (_, i) => Number((i * step).toPrecision(12)));
  }

  function tickLabel(t, step) {
    const civil = new Date(Number(new Date(t)) + 8 * 3600e3), [month, day] = [civil.getUTCMonth() + 1, civil.getUTCDate()];
    return step === "day" ? ui.say(`${month}月${day}日`, civil.toUTCString().slice(5, 11).replace(/^0/, "")) : civil.toISOString().slice(11, 16);
  }

  // A value between two gaps is a stroke of no length, which its round ends make a dot.
  function curve(s, i, x, y) {
    const d = s.values.map((v, j) => !known(v) ? "" : known(s.values[j - 1]) ? `L${x(j)} ${y(v)}` : `M${x(j)} ${y(v)}h0`).join("");
    const dots = s.values.map((v, j) => known(v) && !known(s.values[j - 1]) && !known(s.values[j + 1]) ? `M${x(j)} ${y(v)}h0` : "").join("");
    return [svg("path", Object.assign({ d, class: "curve", "stroke-dasharray": DASHES[i % 4] || null }, paint(s, i))),
      dots && svg("path", Object.assign({ d: dots, class: "curve", "stroke-width": 6 }, paint(s, i)))];
  }

  function stacks(series, x, y, width) {
    const sums = [];
    return series.map((s, i) => svg("path", Object.assign({ class: "stack", d: s.values.map((v, j) => {
      const from = sums[j] || 0;
      sums[j] = from + (v || 0);
      return v ? `M${x(j) - width / 2} ${y(from)}V${y(sums[j])}h${width}V${y(from)}z` : "";
    }).join("") }, paint(s, i))));
  }

  // numbers is the chart as a table, made when it is opened.
  function numbers(o, moment, text) {
    const box = ui.el("details", {}, ui.el("summary", {}, ui.say("查看数据", "Show the numbers")));
    box.addEventListener("toggle", () => box.appendChild(ui.el("div", { class: "scroll", tabindex: 0, role: "group", "aria-label": o.title }, ui.el("table", {},
      ui.el("tr", {}, ui.el("th", { scope: "col" }, ui.say("时间", "Time")), o.series.map((s) => ui.el("th", { scope: "col", class: "numeric" }, s.name))),
      o.x.map((_, j) => ui.el("tr", {}, ui.el("td", {}, moment(j)), o.series.map((s) => ui.el("td", { class: "numeric" }, text(s.values[j]))))).reverse(),
    ))), { once: true });
    return box;
  }

  // chart draws series of {name, values, tone or colour} over the moments x. A value that is
  // null is not known, and leaves a gap. kind "bar" stacks them.
  ui.chart = (o) => {
    const n = o.x.length, bars = o.kind === "bar", format = o.format || plain, text = (v) => known(v) ? format(v) : "—";
    const figure = ui.el("figure", { id: o.id, class: "chart" }), title = ui.el("figcaption", {}, o.title);
    const latest = o.x.reduce((last, _, j) => o.series.some((s) => known(s.values[j])) ? j : last, -1);
    if (latest < 0) return ui.put(figure, title, ui.empty(o.empty || ui.say("还没有数据", "No data yet")));

    const heights = o.x.map((_, j) => o.series.reduce((h, s) => bars ? h + (s.values[j] || 0) : Math.max(h, s.values[j] || 0), 0));
    const marks = ticks(heights.reduce((a, b) => Math.max(a, b)) || 1, o.series.every((s) => s.values.every((v) => !known(v) || v % 1 === 0)));
    const x = (j) => Math.round(10 * SIZE * (j + 0.5) / n) / 10, y = (v) => Math.round(SIZE * (1 - v / marks[marks.length - 1]));
    const moment = (j) => ui.when(o.x[j], { day: o.step === "day", seconds: o.step === "second" });
    const cursor = svg("path", { class: "cursor" }), legend = ui.el("p", { class: "legend" });
    const picture = svg("svg", { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none", "aria-hidden": true },
      svg("path", { class: "grid", d: marks.map((v) => `M0 ${y(v)}H${SIZE}`).join("") }),
      bars ? stacks(o.series, x, y, Math.min(0.72 * SIZE / n, 80)) : o.series.map((s, i) => curve(s, i, x, y)), cursor);

    let at = latest;
    const read = (j, pointed) => {
      at = Math.max(0, Math.min(n - 1, j));
      cursor.setAttribute("d", pointed ? `M${x(at)} 0V${SIZE}` : "");
      ui.put(legend, ui.el("span", { class: "hint" }, moment(at)), o.series.map((s, i) =>
        ui.el("span", {}, ui.el("i", paint(s, i)), s.name, " ", ui.el("strong", {}, text(s.values[at])))));
    };
    const point = (event) => {
      const box = picture.getBoundingClientRect();
      read(Math.floor(n * (event.clientX - box.left) / box.width), true);
    };
    const press = (event) => {
      const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: n - 1 }[event.key];
      if (to === undefined) return;
      event.preventDefault();
      legend.setAttribute("aria-live", "polite");
      read(to, true);
    };
    const every = Math.ceil(n / 4), labelled = o.x.map((_, j) => j).filter((j) => (n - 1 - j) % every === Math.floor(every / 3));
    const label = o.title + ui.say("。用左右方向键逐点读数", ". The arrow keys read each point");
    const plot = ui.el("div", { class: "plot", tabindex: 0, role: "img", "aria-label": label, onmousemove: point, onclick: point, onkeydown: press },
      ui.el("div", { class: "y" }, marks.slice().reverse().map((v) => ui.el("span", {}, format(v)))),
      ui.el("div", { class: "area" }, picture, labelled.map((j) => styled(ui.el("span", {}, tickLabel(o.x[j], o.step)), "left", 100 * x(j) / SIZE + "%"))));
    plot.onmouseleave = plot.onblur = () => read(latest);
    read(latest);
    return ui.put(figure, title, legend, plot, numbers(o, moment, text));
  };

  // bars compares amounts, {label, value, tone or colour}, on one scale.
  ui.bars = (rows) => {
    const top = rows.reduce((most, r) => Math.max(most, r.value || 0), 0);
    const bar = (r) => svg("rect", Object.assign({ width: Math.max(0.5, 100 * r.value / top) + "%", height: "100%" }, paint(r, 0)));
    return ui.el("dl", { class: "amounts" }, rows.map((r) => ui.el("div", {}, ui.el("dt", {}, r.label), ui.el("dd", {},
      svg("svg", { "aria-hidden": true }, r.value > 0 && bar(r)),
      ui.el("strong", {}, r.text || (known(r.value) ? ui.number(r.value) : "—"))))));
  };
})();
