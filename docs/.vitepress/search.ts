/**
 * Ranks the results of the search: an exact title first, and the manual before the API and the internals.
 *
 * VitePress sends each function to the browser as text, so none can use anything outside itself.
 */
import type { DefaultTheme } from "vitepress";

export const miniSearch: NonNullable<DefaultTheme.LocalSearchOptions["miniSearch"]> = {
  options: {
    // MiniSearch compares only terms, so a whole title and a whole query each become one more term, which starts with "=".
    tokenize: (text, field) => {
      const wordsOf = (phrase: string): string[] => phrase.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
      const stem = (word: string): string => word.replace(/bility$/, "ble").replace(/(?<=\w\w[^s])(ation|s)$/, "");
      const whole = (phrase: string): string =>
        `=${wordsOf(phrase)
          .map(stem)
          .join(" ")
          .replace(/^(an?|the) /, "")}`;
      const words = wordsOf(text);
      if (field === undefined) return words.length === 0 ? [] : [...words, whole(text)];
      if (field !== "title") return words;
      // A diagnostic is known by its code, and by its name.
      const names = /^(RVN\d+) (.+)/.exec(text) ?? [text];
      return [...words, ...words.map(stem), ...names.map(whole)];
    },
  },
  searchOptions: {
    prefix: (term) => !term.startsWith("="),
    // A code that differs by one digit is no misspelling.
    fuzzy: (term) => (/^=|\d/.test(term) ? false : 0.2),
    boostTerm: (term) => (term.startsWith("=") ? 100 : 1),
    boostDocument: (id: string, term, stored) => {
      const isManual = !/\/(docs\/internals\/|docs\/reference\/api\/|bench\/results\/|ARCHITECTURE|CONTRIBUTING)/.test(
        id,
      );
      const depth = (stored?.["titles"] as readonly string[]).length;
      if (!term.startsWith("=")) return (isManual ? 1 : 0.1) * (depth === 0 ? 2 : 1);
      if (isManual) return depth === 0 ? 100 : 10;
      // The API names its modules at depth 0 and its symbols at depth 2. Deeper headings, such as "Example", name nothing.
      if (id.includes("/reference/api/")) return depth === 0 || depth === 2 ? 0.1 : 0.001;
      return depth === 0 ? 1 : 0.001;
    },
  },
};
