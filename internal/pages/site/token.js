// Checks the codes of this system without a network: takes one apart as the
// issuer wrote it, and compares its signature with the published keys.
"use strict";

const BASE45 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";
const CLAIMS = ["kind", "issuer", "subject", "colour", "level", "issued", "expires", "asOf", "flags", "holder"]; // the last in layout 2 alone
const CLOCK_LEEWAY = 30e3;
const COLOURS = ["", "green", "yellow", "orange", "red"];

function unbase45(text) {
  const out = [];
  for (let i = 0; i < text.length; i += 3) {
    const group = text.slice(i, i + 3);
    let n = 0;
    for (let j = group.length - 1; j >= 0; j--) {
      const v = BASE45.indexOf(group[j]);
      if (v < 0) return null;
      n = n * 45 + v;
    }
    if (group.length === 1 || n > (group.length === 3 ? 0xffff : 0xff)) return null;
    if (group.length === 3) out.push(n >> 8);
    out.push(n & 255);
  }
  return new Uint8Array(out);
}

// Reader walks the few forms of CBOR that a code consists of. It throws at what
// is not one of them.
class Reader {
  constructor(bytes) { this.b = bytes; this.i = 0; }
  next() {
    if (this.i >= this.b.length) throw new Error("short");
    const first = this.b[this.i++], small = first & 31, size = small < 24 ? 0 : [1, 2, 4, 8][small - 24];
    if (size === undefined) throw new Error("form");
    let n = small;
    if (size) n = 0;
    for (let k = 0; k < size; k++) n = n * 256 + this.b[this.i++];
    switch (first >> 5) {
      case 0: return n;
      case 1: return -1 - n;
      case 2: return this.take(n);
      case 3: return String.fromCharCode.apply(null, this.take(n));
      case 4: return this.list(n);
      case 5: return this.list(2 * n);
      case 6: return this.next(); // a tag says nothing more here
    }
    throw new Error("form");
  }
  take(n) {
    if (this.i + n > this.b.length) throw new Error("short");
    return this.b.slice(this.i, this.i += n);
  }
  list(n) {
    if (n > 32) throw new Error("long");
    const out = [];
    for (let k = 0; k < n; k++) out.push(this.next());
    return out;
  }
}

const head = (major, n) => n < 24 ? [major << 5 | n] : [major << 5 | 24, n];
const bstr = (b) => head(2, b.length).concat(Array.from(b));

// parseEnvelope is the values behind a prefix, with what their signature covers. It throws at anything else.
function parseEnvelope(text) {
  if (text.length > 512) throw new Error("long");
  const bytes = unbase45(text.slice(4)), r = new Reader(bytes), [signedHead, , payload, signature] = r.next();
  const [, algorithm, , kid] = new Reader(signedHead).next(), values = new Reader(payload).next();
  if (r.i !== bytes.length || algorithm !== -8) throw new Error("form");
  const covered = [].concat([0x84], head(3, 10), Array.from("Signature1", (c) => c.charCodeAt(0)), bstr(signedHead), [0x40], bstr(payload));
  return { values, signature, kid: Array.from(kid, (b) => ("0" + b.toString(16)).slice(-2)).join(""), covered: new Uint8Array(covered) };
}

// withoutStamp removes what a phone puts before its saved code. Only a server can check that.
const withoutStamp = (text) => text.replace(/^QM3:[0-9A-F]{40}/, "");

// parseToken is a code's envelope with its claims; null for what is no code.
function parseToken(scanned) {
  const text = withoutStamp(scanned), layout = ["QM1:", "QM2:"].indexOf(text.slice(0, 4)) + 1, claims = {};
  try {
    const envelope = parseEnvelope(text);
    CLAIMS.forEach((name, i) => { claims[name] = envelope.values[i]; });
    claims.colour = COLOURS[claims.colour];
    return layout && envelope.values.length === CLAIMS.length - 2 + layout && claims.colour ? { claims, ...envelope } : null;
  } catch (e) {
    return null;
  }
}

// holderOf is what a code of layout 2 says of a card, as display/token has it.
async function holderOf(kind, number, issued) {
  const day = Math.floor((issued / 1000 + 8 * 3600) / 86400);
  const sum = await crypto.subtle.digest("SHA-256", new TextEncoder().encode("qianma holder 1:" + day + ":" + kind + ":" + plainNumber(kind, number)));
  const b = new Uint8Array(sum);
  return b[0] << 8 | b[1];
}

async function signed(key, token) {
  const raw = Uint8Array.from(atob(key.public.replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0));
  if (window.crypto && crypto.subtle) {
    try {
      const own = await crypto.subtle.importKey("raw", raw, { name: "Ed25519" }, false, ["verify"]);
      return await crypto.subtle.verify({ name: "Ed25519" }, own, token.signature, token.covered);
    } catch (e) { /* this browser has no Ed25519 of its own */ }
  }
  await import("/page/ed25519/nacl.js"); // it puts itself into the window
  return nacl.sign.detached.verify(token.covered, token.signature, raw);
}

// signatureFault is why an envelope is not its issuer's; "": it is.
async function signatureFault(envelope, { issuer, issued }, keys) {
  const key = keys.find((k) => k.kid === envelope.kid && k.alg === "EdDSA" && k.carrier === issuer);
  if (!key || 1000 * issued < Date.parse(key.not_before) || 1000 * issued >= Date.parse(key.not_after)) return "unknown_key";
  return await signed(key, envelope) ? "" : "bad_signature";
}

// checkOffline says whether a code counts, by the keys at hand: {valid, reason, claims}.
async function checkOffline(text, keys) {
  const token = parseToken(text);
  if (!token) return { valid: false, reason: "malformed" };
  const c = token.claims, reason = await signatureFault(token, c, keys);
  if (reason) return { valid: false, reason };
  const claims = { colour: c.colour, kind: c.kind === 2 ? "offline" : "online", stale: Boolean(c.flags & 1), holder: c.holder, issued_at: 1000 * c.issued, expires_at: 1000 * c.expires };
  const steps = c.flags >> 2; // of two hours, as display/token has them
  Object.assign(claims, { under_management: Boolean(c.flags & 2) }, steps ? { negative_within_h: steps === 63 ? 0 : 2 * steps } : {});
  if (c.level >> 3) claims.test_valid_for_h = 2 * ((c.level >> 3) - 1); // as display/token/validity.go has it
  if (time.now() >= 1000 * c.expires) return { valid: false, reason: "expired", claims };
  if (1000 * c.issued > time.now() + CLOCK_LEEWAY) return { valid: false, reason: "not_yet_valid", claims };
  return { valid: true, claims };
}

// checkWithNeighbours is checkOffline by the province's own keys, and then by each neighbour's, whom the answer names.
async function checkWithNeighbours(text, { keys, trusted }) {
  const own = await checkOffline(text, keys);
  for (const neighbour of (own.reason === "unknown_key" && trusted) || []) {
    const theirs = await checkOffline(text, neighbour.keys);
    if (theirs.claims) return Object.assign(theirs, { neighbour });
  }
  return own;
}
