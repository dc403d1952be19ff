type Message = string | ((...args: never[]) => string);

/**
 * Returns texts that follow the reader's language. The type checker requires the same keys and
 * arguments in both languages. Traditional Chinese is derived from the simplified text.
 */
export function catalogue<Texts extends Record<keyof Texts, Message>>(zh: Texts, en: NoInfer<Widened<Texts>>): Texts {
  return new Proxy(zh, {
    get(_, key) {
      const message = (lang === "en" ? en : zh)[key as keyof Texts] as Message | undefined;
      if (typeof message === "function") return (...args: never[]) => spoken(message(...args));
      return message && spoken(message);
    },
  });
}

/** Words a number in English: counted(1, "row is", "rows are") is "1 row is". */
export const counted = (count: number, one: string, many = `${one}s`) => `${count} ${count === 1 ? one : many}`;

type Widened<Texts> = {
  [Key in keyof Texts]: Texts[Key] extends (...args: infer Args) => string ? (...args: Args) => string : string;
};
