// The screen that saves a copy of a person's data.
"use strict";

screens.copy = (box, p) => {
  const answer = ui.el("p", { id: "copyAnswer", class: "answer", role: "status" }), save = ui.el("button", { id: "copySave", type: "button" }, ui.t("saveCopy"));
  save.onclick = async () => {
    save.disabled = true;
    ui.put(answer, ui.t("slowNothing"));
    try {
      const copy = await (await ask("/v1/persons/export", { person: p.person, body: { person: p.person }, limit: 30000 })).json();
      const href = URL.createObjectURL(new Blob([JSON.stringify(copy, null, 2)], { type: "application/json" }));
      element("a", "", { href, download: copy.whole ? "qianma.json" : "qianma-incomplete.json" }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60000);
      ui.put(answer, ui.t(copy.whole ? "copySaved" : "copyPartial"));
    } catch (e) {
      ui.put(answer, signInForm.why(e));
    }
    save.disabled = false;
  };
  ui.put(box, ui.el("p", { class: "hint" }, ui.t("copyHint")), save, answer);
};
