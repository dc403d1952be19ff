// Signing in, for every page. A page names its roles in <body data-roles>; ask() then sends the
// pass of the browser's account for those roles, and renews it. Signing in or out reloads the page.
"use strict";

const toBase64 = (bytes) => btoa(String.fromCharCode.apply(null, new Uint8Array(bytes)));
const toBase32 = (bytes) => Array.from(bytes, (b) => b.toString(2).padStart(8, "0")).join("").replace(/.{5}/g, (bits) => "abcdefghijklmnopqrstuvwxyz234567"[parseInt(bits, 2)]);

// claimsOf reads a pass without checking it. What it does not say is empty.
function claimsOf(pass) {
  let c = {};
  try { c = JSON.parse(new TextDecoder().decode(Uint8Array.from(atob(pass.split(".")[1].replace(/-/g, "+").replace(/_/g, "/")), (x) => x.charCodeAt(0)))) || {}; } catch (e) { /* there is no pass */ }
  return {
    name: c.sub || "", roles: [].concat(c.roles || []), unit: c.unit || "", division: c.division ? String(c.division).padEnd(6, "0") : "", persons: c.persons || [],
    grant: c.jti || "", begins: 1000 * (c.nbf || 0), ends: 1000 * (c.exp || 0),
  };
}

const currentPass = () => (signIn.account() || {}).pass || "";
const passClaims = () => claimsOf(currentPass());

// browserKeys are P-256 keys that scripts can sign with and cannot read. A key is known by
// {point, digest}: its public half and the SHA-256 of that.
const browserKeys = {
  inStore(mode, act) {
    return new Promise((done, fail) => {
      const opening = indexedDB.open("keys", 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("keys");
      opening.onerror = () => fail(opening.error);
      opening.onsuccess = () => {
        const work = opening.result.transaction("keys", mode), request = act(work.objectStore("keys"));
        work.oncomplete = () => done(request.result);
        work.onabort = () => fail(work.error);
        opening.result.close();
      };
    });
  },

  // spare is the key for the next account. It is stored before a code is spent on it.
  async spare() {
    if (!window.crypto || !crypto.subtle) throw trouble("refused", { code: "needs_https" });
    try {
      const pair = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]), point = await crypto.subtle.exportKey("raw", pair.publicKey);
      const key = { point: toBase64(point), digest: toBase64(await crypto.subtle.digest("SHA-256", point)) }, kept = store.read("spareKey", null);
      if (kept && await browserKeys.inStore("readonly", (keys) => keys.get(kept.digest))) return kept;
      await browserKeys.inStore("readwrite", (keys) => keys.put(pair.privateKey, key.digest));
      localStorage.setItem("spareKey", JSON.stringify(key));
      if (navigator.storage && navigator.storage.persist) navigator.storage.persist();
      return key;
    } catch (e) { throw trouble("refused", { code: "keeps_nothing" }); }
  },

  async sign(key, text) {
    const secret = await browserKeys.inStore("readonly", (keys) => keys.get(key.digest));
    if (!secret) throw trouble("refused", { code: "pass_missing" });
    return toBase64(await crypto.subtle.sign({ name: "ECDSA", hash: "SHA-256" }, secret, new TextEncoder().encode(text)));
  },

  drop: (key) => browserKeys.inStore("readwrite", (keys) => keys.delete(key.digest)),
};

// An account is {pass, key, binding}; one without a key was handed a pass and cannot renew it.
// A credential is {id, pass, renew(options)}: what a request is sent with.
const signIn = {
  roles: document.body.dataset.roles.split(" "),
  access: store.read("access", {}), // {mode, provider, idleMinutes}, as last heard
  link: new URLSearchParams(location.hash.slice(1)), // what came behind #, which no server sees
  refusals: {}, // by credential: {error, at}
  renewals: {}, // by credential: the one under way
  ahead: 0,     // the judging process's time less time.now()

  accounts: () => store.read("accounts", []), // the one in use first
  fits: (account) => claimsOf(account.pass).roles.some((role) => signIn.roles.includes(role)),
  account: () => signIn.accounts().find(signIn.fits),
  idOf: (account) => account ? (account.key ? account.key.digest : account.pass) : "",
  enforced: () => signIn.access.mode === "enforce",
  refusal: () => (signIn.refusals[signIn.idOf(signIn.account())] || {}).error,
  // needed: the page can do no work. A phone decides that for each of its people.
  needed: () => signIn.enforced() && signIn.roles[0] !== "citizen" && (!signIn.account() || Boolean(signIn.refusal())),

  // add puts an account in the place of those whose roles it has. A handed pass costs no key.
  add(account) {
    const roles = claimsOf(account.pass).roles;
    if (!roles.length) return;
    if (account.key) store.set("spareKey", null);
    for (const old of signIn.accounts()) if ((account.key || !old.key) && claimsOf(old.pass).roles.every((role) => roles.includes(role))) signIn.remove(old);
    signIn.use(account);
  },
  without: (account) => signIn.accounts().filter((a) => signIn.idOf(a) !== signIn.idOf(account)),
  use(account) { store.write("accounts", [account].concat(signIn.without(account))); },
  remove(account) {
    store.write("accounts", signIn.without(account));
    return account.key ? browserKeys.drop(account.key).catch(() => { /* nothing names it any more */ }) : Promise.resolve();
  },

  // credential is for a request about a person; the phone's page puts its sessions in front.
  credential() {
    const account = signIn.account(), id = signIn.idOf(account);
    if (!account) return null;
    const renew = async (o) => {
      const pass = await signIn.prove(claimsOf(account.pass).grant, account, o);
      store.write("accounts", signIn.accounts().map((a) => signIn.idOf(a) === id ? Object.assign(a, { pass }) : a));
      return pass;
    };
    return { id, pass: account.pass, renew: account.key && renew };
  },

  // prove gets a pass for a grant with an account's key, from any process that knows the grant.
  async prove(grant, account, o) {
    const options = { subsystem: o.subsystem, pass: "", anywhere: true };
    const attempt = async () => {
      const at = new Date(time.now() + signIn.ahead).toISOString().replace(/\.\d+/, "");
      const signature = await browserKeys.sign(account.key, "qianma pass\n" + grant + "\n" + at);
      return (await (await ask("/v1/access/passes", Object.assign({ body: { grant, at, signature, key: account.key.point, binding: account.binding } }, options))).json()).pass;
    };
    return attempt().catch((e) => e.code === "pass_not_yet_valid" ? signIn.learn(o.subsystem).then(attempt) : Promise.reject(e));
  },

  // renew shares one renewal among all requests. One with a deadline does not wait beyond it.
  renew(c, o) {
    const over = () => { delete signIn.renewals[c.id]; };
    if (!signIn.renewals[c.id]) (signIn.renewals[c.id] = c.renew(o)).then(over, over);
    return Promise.race([signIn.renewals[c.id]].concat(o.within ? new Promise((_, fail) => setTimeout(fail, o.within, trouble("silent"))) : []));
  },

  // withPass makes a request with a pass that counts. A refusal destroys nothing, since a process
  // may be behind: the credential is tried again after ten seconds.
  async withPass(o, request) {
    const c = signIn.credential(o.person);
    if (!c) return request("");
    const refused = signIn.refusals[c.id], life = claimsOf(c.pass), now = time.now() + signIn.ahead;
    if (refused && performance.now() - refused.at < 10e3) throw refused.error;
    const renewed = () => signIn.renew(c, o).then(request);
    try {
      const over = c.renew && now >= life.ends;
      if (c.renew && !over && now > (life.begins + life.ends) / 2) signIn.renew(c, o).catch(() => { /* this pass still counts */ });
      const answer = await (over ? renewed() : request(c.pass).catch((e) => e.signedOut && c.renew ? renewed() : Promise.reject(e)));
      if (refused) location.reload();
      return answer;
    } catch (e) {
      if (e.signedOut && signIn.enforced()) signIn.refusals[c.id] = { error: e, at: performance.now() };
      signInForm.show();
      throw e;
    }
  },

  // pass is for requests that a page makes with once(); "": there is none that counts.
  pass: (o) => signIn.withPass(o || {}, (pass) => Promise.resolve(pass)).catch(() => ""),

  async learn(subsystem) {
    const a = await (await ask("/v1/access", { subsystem, pass: "" })).json();
    signIn.ahead = Date.parse(a.now) - time.now() || 0;
    signIn.access = { mode: a.mode, provider: a.provider, idleMinutes: a.idle_minutes };
    store.write("access", signIn.access);
    signInForm.show();
  },

  // known waits until the mode has been heard once.
  async known() { if (!signIn.access.mode) await signIn.learn(); },

  // check renews an idle page's pass, and finds a revocation before the next visitor does.
  check(subsystem) {
    const o = { subsystem: subsystem || (doors.list.length && line.subsystem) || "display" };
    return signIn.learn(o.subsystem).then(() => signIn.account() && ask("/v1/access", o)).catch(() => { /* line or the form says so */ });
  },

  // enrol signs in with a one-time code: typed, or scanned as a link.
  async enrol(text) {
    const typed = text.replace(/^.*code=/, "").normalize("NFKC").toLowerCase().replace(/[\s-]/g, "").replace(/[018]/g, (d) => ({ 0: "o", 1: "i", 8: "b" })[d]);
    if (!/^([a-z2-7]{16}){1,2}$/.test(typed)) throw trouble("refused", { code: "code_form" });
    const account = { key: await browserKeys.spare() }, secret = typed.slice(-16);
    const grant = typed.slice(0, -16) || toBase32(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode("qianma grant\n" + secret)), 0, 10));
    try {
      account.pass = (await (await ask("/v1/access/enrolments", { body: { code: grant + "-" + secret, key: account.key.digest }, pass: "", anywhere: true, limit: 8000 })).json()).pass;
    } catch (e) { // an earlier attempt may have been taken, and its answer lost
      if (e.problem && (e.problem.details || {}).cause === "provider_required") throw trouble("refused", { code: "provider_required" });
      account.pass = await signIn.prove(grant, account, {}).catch(() => Promise.reject(e.signedOut || e.code === "conflict" ? trouble("refused", { code: e.signedOut ? "code_invalid" : "code_waits" }) : e));
    }
    signIn.add(account);
    if (!signIn.fits(account)) throw trouble("refused", { code: "other_page" });
    location.reload();
  },

  // provider leaves for the identity provider, which leads back to this page.
  async provider() {
    const key = await browserKeys.spare();
    store.set("atProvider", "yes");
    location.assign("/v1/access/sign-in?" + new URLSearchParams({ to: location.pathname, role: signIn.roles.join(","), key: key.digest, from: location.origin }));
  },

  out: () => signIn.remove(signIn.account()).then(() => location.reload()),

  // arrive takes the pass that a link or the provider has brought, or that release 0.2 kept.
  arrive() {
    for (const name of ["pass", "pass/", "pass/gate", "pass/booth", "pass/lab", "pass/office", "pass/ops"]) {
      if (store.get(name)) signIn.add({ pass: store.get(name) });
      store.set(name, null);
    }
    const pass = signIn.link.get("pass"), binding = signIn.link.get("binding");
    if (pass) signIn.add(binding && store.get("atProvider") ? { pass, binding, key: store.read("spareKey", undefined) } : { pass });
    if (pass && binding) store.set("atProvider", null);
    if (signIn.brought()) history.replaceState(null, "", location.pathname + location.search);
  },
  brought: () => /^#(pass|code|slip|poster|refused)=/.test(location.hash),
};

// confirming makes a button act on its second press within five seconds; the first shows a warning.
function confirming(button, warning, act) {
  let armed = -Infinity;
  button.onclick = () => {
    if (performance.now() - armed < 5000) return act();
    const label = button.textContent;
    armed = performance.now();
    button.textContent = spoken(warning());
    setTimeout(() => { button.textContent = label; }, 5000);
  };
  return button;
}

// signInForm is the form at the head of <main>, which hides all else while it is needed, and the
// line at its foot that says who is signed in.
const signInForm = {
  wanted: signIn.link.has("code") || (signIn.link.has("refused") && signIn.roles[0] !== "citizen"),
  fault: signIn.link.has("refused") ? trouble("refused", { code: "provider_" + signIn.link.get("refused") }) : null,
  drawn: "",
  warning: () => "", // what a page would leave undone if its account changed

  build() {
    const main = document.querySelector("main"), form = element("form", "", { id: "signin", hidden: "" }), label = element("label", "");
    const button = (id, text, type) => element("button", "", { id, type: type || "button", "data-text": text, class: type ? "main" : "" });
    fill(label, [element("span", "", { "data-text": "oneTimeCode" }), element("input", "", { id: "signinCode", required: "", maxlength: "300", autocomplete: "off", autocapitalize: "characters", spellcheck: "false", placeholder: "XXXX-XXXX-XXXX-XXXX" })]);
    fill(form, [element("h2", "", { "data-text": "signIn" }), element("p", "", { id: "signinWhy" }), label, element("video", "", { id: "signinVideo", hidden: "", muted: "", playsinline: "" }),
      button("signinSend", "signIn", "submit"), button("signinScan", "scanCode"), button("signinProvider", "byProvider"), element("p", "", { id: "signinFault", class: "notice", role: "alert" })]);
    main.insertBefore(form, main.firstChild);
    main.appendChild(element("p", "", { id: "account", class: "tools hint" }));
    $("signinCode").value = signIn.link.get("code") || "";
    form.onsubmit = (event) => { event.preventDefault(); signInForm.attempt(() => signIn.enrol($("signinCode").value)); };
    $("signinScan").onclick = () => signInForm.attempt(async () => signIn.enrol(await scanOnce($("signinVideo"))));
    $("signinProvider").onclick = () => signInForm.attempt(signIn.provider);
  },

  async attempt(act) {
    $("signinSend").disabled = true;
    signInForm.fault = await Promise.resolve().then(act).then(() => null, (e) => e);
    $("signinSend").disabled = false;
    signInForm.show();
  },

  // why puts a refusal into words.
  why(e) {
    const t = T();
    return spoken(e.kind !== "refused" ? t[(e.kind || "silent") + "Nothing"] : t.errors[e.code] || (/^provider_/.test(e.code) ? t.errors.provider_other : t.errors.other(e.code)));
  },

  // doubted is a write's failure in words, where an earlier try may have been done.
  doubted: (e, text) => !e.unsure ? text : e.kind === "refused" ? text + spoken(T().earlierTry) : spoken(T().unanswered),

  show() {
    const t = T(), needed = signIn.needed(), refusal = signIn.refusal(), device = /^(booth|lab|gate)$/.test(signIn.roles[0]);
    document.body.dataset.signedOut = String(needed);
    $("signin").hidden = !needed && !signInForm.wanted;
    const roles = signIn.roles.map((role) => t.roles[role] || role).join(" / "), isSignedIn = signIn.account() && !refusal;
    $("signinWhy").textContent = isSignedIn ? signInForm.warning() + spoken(t.signedInAs(passClaims().name)) : spoken((refusal ? t.signedOut : t.signInFirst)(roles));
    $("signinFault").textContent = signInForm.fault ? signInForm.why(signInForm.fault) : "";
    $("signinProvider").hidden = !signIn.access.provider || device;
    $("signinScan").hidden = !window.scanOnce || !navigator.mediaDevices;
    const own = signIn.accounts().filter(signIn.fits), offered = $("signin").hidden && signIn.roles[0] !== "citizen";
    const drawn = JSON.stringify([lang, offered, own.map(signIn.idOf)]);
    if (drawn !== signInForm.drawn) fill($("account"), signInForm.accountLine(own, offered)); // else a press could be lost
    signInForm.drawn = drawn;
  },

  accountLine(own, offered) {
    const t = T(), button = (text, onclick, id) => Object.assign(element("button", spoken(text), id ? { type: "button", id } : { type: "button" }), { onclick });
    const who = (account) => { const c = claimsOf(account.pass); return c.name + " · " + spoken(c.roles.map((role) => t.roles[role] || role).join(" / ")); };
    const parts = own.slice(1).map((account) => {
      const use = () => { signIn.use(account); location.reload(); }, control = button(t.switchTo + " " + who(account));
      const confirmed = confirming(control, () => signInForm.warning() + t.sure, use).onclick;
      return Object.assign(control, { onclick: () => signInForm.warning() ? confirmed() : use() });
    });
    if (offered) parts.push(button(own.length ? t.signInOther : t.signIn, () => { signInForm.wanted = true; signInForm.show(); $("signinCode").focus(); }, "signinOpen"));
    if (!own.length) return parts;
    return [element("span", who(own[0])), confirming(button(t.signOut, null, "signout"), () => signInForm.warning() + (own[0].key && !own[0].binding ? t.signOutSure : t.sure), signIn.out)].concat(parts);
  },
};

signIn.arrive();
signInForm.build();
addEventListener("hashchange", () => { if (signIn.brought()) location.reload(); });
if (signIn.roles[0] !== "citizen") { // phones are many, and ask only when they must
  const began = signIn.idOf(signIn.account());
  addEventListener("storage", () => { if (signIn.idOf(signIn.account()) !== began) location.reload(); }); // in another tab
  addEventListener("DOMContentLoaded", () => signIn.check());
  line.poll(() => signIn.check(), 30e3);
}
