// The small parts that pages are made of: fields, buttons with their answers, status and
// dates. Whatever they are given is shown as text. A child is a string, a number, a node,
// an array of children, or nothing. A tone is "good", "warn", "bad", "info" or "".
"use strict";

const ui = {
  ids: 0,
  id: () => "ui" + ++ui.ids,

  // t is a text of the page in the reader's language; "a.b" names one within another.
  t(key, ...args) {
    const text = key.split(".").reduce((texts, name) => texts && texts[name], T());
    return text === undefined ? key : spoken(typeof text === "function" ? text(...args) : text);
  },
  // say is for the few words of the parts themselves.
  say: (zh, en) => lang === "en" ? en : spoken(zh),
  number: (n) => Number(n).toLocaleString("en"),

  // language draws the page now, and again when the reader chooses another language.
  language(draw) {
    const all = () => { $("lang").value = lang; words(document); draw(); };
    $("lang").onchange = () => { lang = $("lang").value; store.set("lang", lang); all(); };
    all();
  },

  el: (tag, attributes, ...children) => ui.put(ui.set(document.createElement(tag), attributes), children),
  // set leaves out what is false or missing, but for ARIA, where "false" says something.
  set(e, attributes) {
    for (const [name, value] of Object.entries(attributes || {})) {
      const spelt = /^(aria-|data-|spellcheck)/.test(name);
      if (typeof value === "function") e[name] = value;
      else if (value !== undefined && value !== null && (value !== false || spelt)) e.setAttribute(name, value === true && !spelt ? "" : value);
    }
    return e;
  },
  put(parent, ...children) {
    const nodes = [], add = (c) => {
      if (Array.isArray(c)) c.forEach(add);
      else if (c || c === 0) nodes.push(c instanceof Node ? c : document.createTextNode(c));
    };
    add(children);
    fill(parent, nodes);
    return parent;
  },

  field(o) {
    const id = o.id || ui.id(), attributes = Object.assign({ autocomplete: "off" }, o, { id, label: null, hint: null, options: null, value: null });
    const options = (o.options || []).map(([value, text]) => ui.el("option", { value }, text));
    const input = ui.el(o.options ? "select" : o.rows ? "textarea" : "input", attributes, options);
    const label = ui.el("label", { for: id }, o.label), hint = o.hint && ui.el("span", { id: id + "-hint", class: "hint" }, o.hint);
    if (o.value !== undefined) input.value = o.value;
    if (hint) input.setAttribute("aria-describedby", hint.id);
    return Object.assign(ui.el("div", { class: "field" }, o.type === "checkbox" ? [input, label, hint] : [label, hint, input]), { input });
  },
  // invalid says above a field what is wrong with it, until it is edited.
  invalid(input, text) {
    const id = (input.id = input.id || ui.id()) + "-error";
    const described = (input.getAttribute("aria-describedby") || "").split(" ").filter((other) => other && other !== id);
    if (input.error) input.error.remove();
    input.error = text && input.parentNode.insertBefore(ui.el("span", { id, class: "error", role: "alert" }, text), input);
    ui.set(input, { "aria-invalid": Boolean(text), "aria-describedby": described.concat(text ? id : []).join(" ") });
    if (text) input.addEventListener("input", () => ui.invalid(input, ""), { once: true });
  },

  action(o) {
    const button = ui.el("button", { id: o.id, type: o.type || "button", class: o.kind }, o.label), action = ui.el("span", { class: "action" }, button);
    if (o.run) ui.act(button, o.run, o);
    return Object.assign(action, { button });
  },
  // act runs a task when a button is pressed or a form is sent, one at a time, and puts what
  // comes of it beside the button: a text, {tone, text}, or what is thrown in the words of o.why.
  act(target, run, options) {
    const o = options || {}, form = target.tagName === "FORM", button = form ? target.querySelector("[type=submit]") : target;
    let busy = false, warned = -Infinity;
    if (button.parentNode) ui.answer(button, "", ""); // a screen reader hears only of a region that was there before
    target[form ? "onsubmit" : "onclick"] = async (event) => {
      event.preventDefault();
      if (busy) return;
      if (o.confirm && performance.now() - warned > 10000) {
        warned = performance.now();
        ui.answer(button, "warn", typeof o.confirm === "function" ? o.confirm() : o.confirm);
        return;
      }
      warned = -Infinity;
      button.setAttribute("aria-busy", busy = true);
      ui.answer(button, "", "");
      try {
        const said = await run(event);
        if (said) ui.answer(button, typeof said === "string" ? "good" : said.tone, typeof said === "string" ? said : said.text);
      } catch (e) {
        ui.answer(button, "bad", ui.why(e, o.why));
      }
      button.setAttribute("aria-busy", busy = false);
    };
    return target;
  },
  // why puts a failure into words. What is no trouble of the line is the page's own fault.
  why(e, own) {
    if (!e.kind) console.error(e);
    return signInForm.doubted(e, (own && own(e)) || (e.kind ? signInForm.why(e) : ui.say("页面出错，请刷新后再试", "The page failed. Reload it and try again")));
  },
  answer(button, tone, text) {
    if (!button.answer) button.answer = ui.el("span", { id: button.id ? button.id + "-answer" : null, class: "answer", role: "status" });
    if (button.parentNode && button.nextSibling !== button.answer) button.parentNode.insertBefore(button.answer, button.nextSibling);
    ui.put(ui.set(button.answer, { "data-tone": tone }), text);
  },

  tag: (tone, text) => ui.el("span", { class: "tag", "data-tone": tone || "" }, text),
  colour: (colour, text) => ui.el("span", { class: "tag", "data-colour": colour }, ui.el("span", { "aria-hidden": true }, SHAPES[colour] || "?", " "), text),
  notice: (tone, title, ...children) => ui.el("div", { class: "notice", "data-tone": tone || "" }, title && ui.el("strong", {}, title), children),
  empty: (title, hint, action) => ui.el("div", { class: "empty" }, ui.el("strong", {}, title), hint && ui.el("p", {}, hint), action),
  facts: (pairs) => ui.el("dl", { class: "facts" }, pairs.filter(Boolean).map(([label, value]) =>
    ui.el("div", {}, ui.el("dt", {}, label), ui.el("dd", {}, value)))),

  // when is a moment in the province's civil time: with its year, unless it is within a day of today.
  when(t, options) {
    const o = options || {}, civil = (ms) => new Date(ms + 8 * 3600e3), d = civil(Number(new Date(t)));
    if (!t || isNaN(d)) return "—";
    const near = Math.floor(d / 86400e3) - Math.floor(civil(time.now()) / 86400e3) + 1, [y, m, day] = [d.getUTCFullYear(), d.getUTCMonth(), d.getUTCDate()];
    const date = ui.say(["昨天", "今天", "明天"][near] || `${y}年${m + 1}月${day}日`,
      ["yesterday", "today", "tomorrow"][near] || `${day} ${"JanFebMarAprMayJunJulAugSepOctNovDec".substr(3 * m, 3)} ${y}`);
    return o.day ? date : date + " " + d.toISOString().slice(11, o.seconds ? 19 : 16);
  },
  time: (t, options) => ui.el("time", { datetime: t ? new Date(t).toJSON() : null }, ui.when(t, options)),
  date: (label, t, options) => ui.el("span", {}, label && [ui.el("span", { class: "hint" }, label), " "], ui.time(t, options)),
  span(ms) {
    const [size, zh, en] = [[86400e3, "天", "days"], [3600e3, "小时", "h"], [60e3, "分钟", "min"]].find(([unit]) => ms >= 2 * unit) || [1000, "秒", "s"];
    return Math.floor(Math.max(ms, 0) / size) + " " + ui.say(zh, en);
  },
  timeline: (events) => ui.el("ol", { class: "timeline" }, events.slice().sort((a, b) => new Date(b.at) - new Date(a.at)).map((e) =>
    ui.el("li", { "data-tone": e.tone || "" }, ui.time(e.at, e), ui.el("strong", {}, e.title), e.text && ui.el("div", {}, e.text)))),
};
