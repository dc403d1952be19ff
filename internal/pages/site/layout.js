// The large parts of a page that is worked with all day: navigation, panels and figures.
"use strict";

// nav shows one of the page's [data-view] at a time. The address says which (#view/rest), so
// that a reload and the back button work; one that names no view shows the first. An item is
// {id, label, hidden}, and opened(id, rest) is called once the page's script has run. Items with a
// group stand under its heading, and only those of the current group are shown.
ui.nav = (box, items, opened) => {
  const counts = {}, value = (v) => typeof v === "function" ? v() : v, offered = () => items.filter((item) => !value(item.hidden));
  const links = new Map(items.map((item) => [item, ui.el("a", { href: "#" + item.id })]));
  const headings = new Map(items.filter((item) => item.group).map((item) => [item.group, ui.el("a", { class: "group" })]));
  const nav = {
    current: "",
    go(id, rest) {
      const hash = "#" + id + (rest ? "/" + encodeURIComponent(rest) : "");
      if (location.hash !== hash) history.pushState(null, "", hash);
      open();
    },
    count(id, n, tone) {
      counts[id] = n ? ui.tag(tone || "info", typeof n === "number" ? ui.number(n) : n) : null;
      nav.draw();
    },
    draw() {
      box.setAttribute("aria-label", ui.say("页面导航", "Sections"));
      const currentGroup = items.find((item) => item.id === nav.current).group;
      for (const [group, heading] of headings) {
        const first = offered().find((item) => item.group === group);
        ui.put(ui.set(heading, { href: first && "#" + first.id }), ui.el("span", {}, ui.t("groups." + group)), " ", counts[group]).hidden = !first;
      }
      for (const [item, link] of links) {
        link.hidden = Boolean(value(item.hidden)) || item.group !== currentGroup;
        ui.put(ui.set(link, { "aria-current": item.id === nav.current && "page" }), value(item.label), " ", counts[item.id]);
      }
    },
  };
  const choose = () => {
    const [id, ...rest] = location.hash.slice(1).split("/"), named = offered().find((item) => item.id === id);
    nav.current = (named || offered()[0] || items[0]).id;
    for (const view of document.querySelectorAll("[data-view]")) view.hidden = view.dataset.view !== nav.current;
    nav.draw();
    try { return named ? decodeURIComponent(rest.join("/")) : ""; } catch (e) { return ""; }
  };
  const open = () => {
    const before = nav.current, rest = choose();
    if (before !== nav.current) scrollTo(0, 0);
    if (opened) opened(nav.current, rest);
  };
  box.classList.add("nav");
  if (!box.classList.contains("tabs")) box.parentNode.classList.add("with-sidebar");
  const linksOf = (group) => items.filter((item) => item.group === group).map((item) => links.get(item));
  ui.put(box, linksOf(undefined), Array.from(headings, ([group, heading]) => [heading, linksOf(group)]));
  addEventListener("hashchange", open);
  choose();
  Promise.resolve().then(open);
  return nav;
};

ui.panel = (o, ...children) => ui.el("section", { id: o.id, class: "panel" },
  ui.el("div", { class: "panel-head" }, ui.el("h2", {}, o.title), o.actions && ui.el("div", { class: "actions" }, o.actions)),
  o.hint && ui.el("p", { class: "hint" }, o.hint), children);

// figures are the few numbers that a page is opened for. One that is not known is a dash, not 0.
ui.figures = (figures) => ui.el("ul", { class: "figures" }, figures.filter(Boolean).map((f) => {
  const value = f.value === null || f.value === undefined ? "—" : typeof f.value === "number" ? ui.number(f.value) : f.value;
  return ui.el("li", { "data-tone": f.tone || "" }, ui.el(f.href ? "a" : "div", { href: f.href },
    ui.el("span", {}, f.label), ui.el("strong", { id: f.id }, value), f.note && ui.el("small", {}, f.note)));
}));
