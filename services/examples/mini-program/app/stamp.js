// A saved code changes every 30 seconds, so that a screenshot of it soon passes no gate. See docs/reference/qr-format.md.

const STEP = 30e3;

const primes = [];
for (let n = 2; primes.length < 64; n++) if (primes.every((prime) => n % prime)) primes.push(n);
const fraction = (root) => ((root % 1) * 2 ** 32) | 0;
const rotate = (word, by) => (word >>> by) | (word << (32 - by));

/** Returns the first word of the SHA-256 of up to 55 ASCII characters. Mini-programs have no crypto.subtle. */
function digest(text) {
  const words = Array(16).fill(0);
  for (let i = 0; i <= text.length; i++) words[i >> 2] |= (text.charCodeAt(i) || 0x80) << (24 - 8 * (i % 4));
  words[15] = 8 * text.length;
  const initial = primes.slice(0, 8).map((prime) => fraction(Math.sqrt(prime)));
  let state = initial;
  primes.forEach((prime, i) => {
    const [x, y] = [words[i + 1], words[i + 14]];
    const mixed = (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
    words.push((words[i] + words[i + 9] + mixed) | 0);
    const [a, b, c, d, e, f, g, h] = state;
    const t1 = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + fraction(Math.cbrt(prime)) + words[i];
    const t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    state = [(t1 + t2) | 0, a, b, c, (d + t1) | 0, e, f, g];
  });
  return (state[0] + initial[0]) >>> 0;
}

/** Returns the text of the saved code at a time. A code without a secret stays the same, and needs a document. */
function stamped({ token, locator, secret }, now) {
  if (!secret) return token;
  const proof = (digest(`${secret}:${Math.floor(now / STEP)}`) + 2 ** 32).toString(16).slice(1).toUpperCase();
  return `QM3:${locator}${proof}${token}`;
}

module.exports = { stamped };
