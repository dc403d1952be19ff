// Reads the bars on tubes (Code 128) in a picture, for browsers that do not do so themselves.
// The widths of three bars and three gaps, for each of 107 signs: 103 to 105 begin, 106 ends.
const SIGNS = "212222222122222221121223121322131222122213122312132212221213221312231212112232122132122231113222123122123221223211221132221231213212223112312131311222321122321221312212322112322211212123212321232121111323131123131321112313132113132311211313231113231311112133112331132131113123113321133121313121211331231131213113213311213131311123311321331121312113312311332111314111221411431111111224111422121124121421141122141221112214112412122114122411142112142211241211221114413111241112134111111242121142121241114212124112124211411212421112421211212141214121412121111143111341131141114113114311411113411311113141114131311141411131211412211214211232233111".match(/.{6}/g).map((s) => Array.from(s, Number));

// widths are the lengths of what is dark and light in turn along a line of a picture, to
// parts of a dot. The border between them follows the light: half way between the
// extremes around.
function widths(line) {
  const out = [], step = Math.max(8, line.length >> 5), low = [], high = [];
  for (let i = 0; i < line.length; i += step) {
    const part = line.slice(Math.max(0, i - step), i + 2 * step);
    low.push(Math.min.apply(null, part));
    high.push(Math.max.apply(null, part));
  }
  let dark = false, from = 0;
  for (let i = 1; i < line.length; i++) {
    const k = Math.floor(i / step), half = (low[k] + high[k]) / 2;
    if ((high[k] - low[k] > 40 && line[i] < half) === dark) continue;
    const at = i - 1 + Math.max(0, Math.min(1, (half - line[i - 1]) / (line[i] - line[i - 1] || 1)));
    out.push(at - from);
    from = at;
    dark = !dark;
  }
  return out.concat(line.length - from); // the first is light
}

// signAt is the sign whose widths are nearest to six of a line, which are eleven modules
// together; -1: none is near. It looks among the signs from some number on.
function signAt(w, from, first) {
  const six = w.slice(from, from + 6), module = six.reduce((n, v) => n + v, 0) / 11;
  let best = -1, least = 1.6;
  for (let i = first; i < SIGNS.length; i++) {
    let off = 0;
    for (let k = 0; k < 6 && off < least; k++) off += Math.abs(six[k] / module - SIGNS[i][k]);
    if (off < least) { least = off; best = i; }
  }
  return best;
}

// signsOf reads one line from a sign that begins to one that ends, whose sum is right.
function signsOf(w) {
  for (let from = 1; from + 24 < w.length; from += 2) {
    const first = signAt(w, from, 103);
    if (first < 0 || first > 105) continue;
    const signs = [first];
    for (let at = from + 6; at + 6 <= w.length && signs.length < 80; at += 6) {
      const s = signAt(w, at, 0);
      if (s === 106) {
        const check = signs.pop(), sum = signs.reduce((n, v, i) => n + v * (i || 1), 0);
        if (signs.length > 1 && sum % 103 === check) return signs;
        break;
      }
      if (s < 0 || s > 102) break;
      signs.push(s);
    }
  }
  return null;
}

// textOf says what signs stand for, in the three sets that they switch between.
function textOf(signs) {
  let set = "ABC"[signs[0] - 103], once = "", out = "";
  for (const v of signs.slice(1)) {
    const now = once || set;
    once = "";
    if (now === "C" && v < 100) out += (v < 10 ? "0" : "") + v;
    else if (v < 96) out += String.fromCharCode(now === "A" && v > 63 ? v - 64 : v + 32);
    else if (v === 98) once = now === "A" ? "B" : "A";
    else if (v === 99) set = "C";
    else if (v === 100 && now !== "B") set = "B";
    else if (v === 101 && now !== "A") set = "A"; // the rest are functions, which say nothing
  }
  return out;
}

// readBars is the text of the bars in a picture, upright or lying; "" without any.
export function readBars(picture) {
  const d = picture.data, w = picture.width, h = picture.height;
  const grey = (i) => (d[4 * i] * 2 + d[4 * i + 1] * 5 + d[4 * i + 2]) >> 3;
  for (const part of [8, 6, 10, 4, 12, 7, 9, 5, 11, 3, 13]) {
    const row = Math.floor(h * part / 16), column = Math.floor(w * part / 16);
    for (const line of [Array.from({ length: w }, (_, x) => grey(row * w + x)), Array.from({ length: h }, (_, y) => grey(y * w + column))]) {
      const found = widths(line);
      const signs = signsOf(found) || signsOf((found.length % 2 ? found : found.concat(0)).slice().reverse());
      if (signs) return textOf(signs);
    }
  }
  return "";
}
