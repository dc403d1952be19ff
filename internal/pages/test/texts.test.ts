import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { createContext, runInContext } from "node:vm";
import { catalogue } from "../src/shared/catalogue";
import { t as upload } from "../src/upload/texts";

function keysOf(texts: object, prefix = ""): string[] {
  return Object.entries(texts).flatMap(([key, text]) =>
    typeof text === "object" ? keysOf(text, `${prefix}${key}.`) : prefix + key,
  );
}

for (const page of readdirSync("site").filter((file) => file.endsWith(".html"))) {
  test(`${page} has each text in both languages`, () => {
    const context = createContext();
    for (const file of readFileSync(`site/${page}`, "utf8").match(/(?<=\/page\/)[\w-]*texts\.js/g) ?? []) {
      runInContext(readFileSync(`site/${file}`, "utf8"), context);
    }
    const { zh, en } = runInContext("TEXTS", context);
    assert.deepEqual(keysOf(en).sort(), keysOf(zh).sort());
  });
}

test("a catalogue follows the language", () => {
  const texts = catalogue({ code: "码", codes: (n: number) => `${n} 码` }, { code: "code", codes: (n) => `${n} codes` });
  Object.assign(globalThis, { lang: "en", spoken: (text: string) => text.replace("码", "碼") });
  assert.deepEqual([texts.code, texts.codes(2)], ["code", "2 codes"]);
  Object.assign(globalThis, { lang: "hant" });
  assert.deepEqual([texts.code, texts.codes(2)], ["碼", "2 碼"]);
});

test("no English text of the upload page counts one thing in the plural", () => {
  Object.assign(globalThis, { lang: "en", spoken: String });
  for (const [key, text] of Object.entries(upload)) {
    if (typeof text !== "function") continue;
    assert.doesNotMatch((text as (...counts: number[]) => string)(1, 1, 1, 1), /\b1 (\w+ )?(rows|children)\b/, key);
  }
});
