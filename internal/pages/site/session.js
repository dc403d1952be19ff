// A citizen's sessions. The phone keeps one secret, for its owner and the family, and gets a short
// pass for each of them with it.
"use strict";

const session = {
  read: () => store.read("session", { owner: "", secret: "", passes: {} }), // passes: by person
  has: (person) => person in session.read().passes,
  isWard: (person) => session.has(person) && !claimsOf(session.read().passes[person]).persons.includes(person),

  keep(answer, secret) {
    const s = session.read(), passes = s.secret === secret ? s.passes : {};
    store.write("session", { owner: answer.owner, secret, passes: Object.assign(passes, { [answer.person]: answer.pass }) });
    return answer;
  },

  // open signs a person in: who is {document} or {person}, with a slip unless the pass or the
  // owner's guardianship proves it. It returns {person, holder}.
  async open(who, pass) {
    const attempt = async (s) => {
      const body = Object.assign({ owner: s.owner, secret: s.secret }, who);
      const answer = session.keep(await (await ask("/v1/sessions", { body, pass: pass || "", limit: 8000 })).json(), s.secret);
      delete signIn.refusals[answer.person];
      return answer;
    };
    const s = session.read();
    if (s.owner && !(s.ended && (who.slip || pass))) {
      try { return await attempt(s); } catch (e) { if (!e.signedOut || !(who.slip || pass)) throw e; } // the owner was shut out: this person is the next
    }
    const secret = store.get("spareSecret") || toBase32(crypto.getRandomValues(new Uint8Array(20)));
    store.set("spareSecret", secret); // a repeat after a lost answer has the same
    if (store.get("spareSecret") !== secret) throw trouble("refused", { code: "keeps_nothing" });
    const answer = await attempt({ owner: "", secret });
    store.set("spareSecret", null);
    return answer;
  },

  async renew(person) {
    const s = session.read();
    try {
      const answer = await (await ask("/v1/sessions/passes", { body: { owner: s.owner, secret: s.secret, person }, pass: "", anywhere: true })).json();
      return session.read().secret === s.secret ? session.keep(answer, s.secret).pass : answer.pass;
    } catch (e) {
      if (e.signedOut && person === s.owner && session.read().secret === s.secret) store.write("session", Object.assign(session.read(), { ended: true }));
      throw e;
    }
  },

  // fromProvider turns the pass that the provider or a real-name service led to into sessions, and returns what open returns for each.
  // A pass for "*" stays an account.
  async fromProvider() {
    const account = signIn.account(), claims = passClaims();
    const { owner, ended } = session.read(), hasOtherOwner = owner && !ended && !claims.persons.includes(owner);
    const linked = signIn.link.has("pass") && !new URLSearchParams(location.search).has("person") && !hasOtherOwner;
    if (!account || claims.grant || claims.persons.includes("*") || !(linked || store.get("atProvider"))) return [];
    const opened = [];
    for (const person of claims.persons) opened.push(await session.open({ person }, account.pass));
    store.set("atProvider", null);
    await signIn.remove(account);
    return opened;
  },

  list: async (person) => (await ask("/v1/sessions?" + new URLSearchParams({ person }), { person })).json(),

  // end ends a person's session: which is its id, "others" or "current".
  end: (person, which) => ask("/v1/sessions/endings", { person, body: { person, session: which }, limit: 8000 }),

  // close signs a person out here, and with the owner everybody. It returns who they were. The
  // phone forgets them also where the province cannot be told.
  async close(person) {
    const s = session.read(), all = person === s.owner ? Object.keys(s.passes).filter((p) => p !== person).concat(person) : [person];
    for (const p of all) {
      await session.end(p, "current").catch(() => { /* another phone can shut this one out */ });
      delete s.passes[p];
    }
    store.write("session", person === s.owner ? null : s);
    return all;
  },
};

const accountCredential = signIn.credential;
signIn.credential = (person) => session.has(person) ? { id: person, pass: session.read().passes[person], renew: () => session.renew(person) } : accountCredential();
