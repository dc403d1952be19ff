// What a person sends from the phone: a health declaration, and a request for help.
"use strict";

// addressed says whom an answer is about, where another of the family is shown by now.
const addressed = (p, text) => p === current() ? text : (label(p) || "#" + (people.indexOf(p) + 1)) + spoken(T().colon) + text;

// submitWith sends what request() returns, {path, body}, and says beside the button what came of it.
// A repeat after a lost answer has the same key, so it counts once, unless the form has sent something else since. A form that was emptied by
// sending it is not sent again, until it is edited or ten minutes have passed.
function submitWith(button, request) {
  const answer = button.form.querySelector(".answer"), say = (tone, text) => { answer.dataset.tone = tone; answer.textContent = text; };
  const form = button.form, filled = () => JSON.stringify([current().person, request()]);
  form.addEventListener("input", () => { form.emptied = null; });
  return async (event) => {
    if (event) event.preventDefault();
    const p = current(), person = p.person, { path, body } = request(), sent = filled();
    if (form.emptied && form.emptied.sent === sent && time.now() - form.emptied.at < 600e3) return say("good", spoken(T().receivedBefore));
    const unanswered = form.unanswered = form.unanswered && form.unanswered.sent === sent ? form.unanswered : { sent, key: newKey() };
    button.disabled = true;
    say("", "");
    try {
      await ask(path + "?ack=replicated&wait=3s", { person, body: Object.assign({ person }, body), key: unanswered.key, limit: 8000 });
      form.unanswered = null;
      if (p === current()) form.reset();
      form.emptied = p === current() && button.type === "submit" && { sent: filled(), at: time.now() };
      say("good", addressed(p, spoken(T().received)));
      refresh();
    } catch (e) {
      const unsure = unanswered.unsure = unanswered.unsure || e.unsure, refused = e.kind === "refused";
      if (refused && !e.signedOut) form.unanswered = null;
      const why = refused ? T().refusals[e.code] || refusal(e) : T()[e.kind + "Appeal"] || T().silentAppeal;
      say(unsure ? "warn" : "bad", addressed(p, signInForm.doubted({ kind: e.kind, unsure }, spoken(why))));
      if (!form.offsetParent) $("fault").textContent = answer.textContent; // its screen is closed
    }
    button.disabled = false;
  };
}

$("declareForm").onsubmit = submitWith($("declareSend"), () => ({
  path: "/v1/declarations",
  body: { symptoms: Array.from($("declareForm").querySelectorAll("[name=symptom]:checked"), (box) => box.value), contact: $("contact").checked },
}));
$("undeclare").onclick = submitWith($("undeclare"), () => ({ path: "/v1/declarations/withdrawal", body: {} }));
$("helpForm").onsubmit = submitWith($("helpSend"), () => ({
  path: "/v1/help",
  body: { need: $("need").value, text: $("helpText").value, phone: $("helpPhone").value, urgent: $("urgent").checked },
}));

// readHelp shows what became of the requests, while their screen is open.
async function readHelp(p) {
  if ($("help").hidden) return;
  const t = T(), { requests } = await readAbout("/v1/help", p.person);
  const state = (r) => r.state === "done" ? t.helpDone : t.helpOpen(placeOf(r.division), clock(Date.parse(r.due)), r.state === "claimed");
  if (p === current()) fill($("helpList"), requests.map((r) => element("li", spoken(t[r.need] + t.colon + state(r)))));
}

function showDeclaration(p) {
  $("undeclare").hidden = !p.last.answer.reasons.some((r) => /^declared_/.test(r.code));
}

screens.help = (box, p) => readHelp(p);
screens.declare = (box, p) => showDeclaration(p);

words(document); // the texts of these forms came with this chunk
