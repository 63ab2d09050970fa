import { sourceOf, type Case } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const SLUG = "const slugify = (text: string): string => text.toLowerCase();";
const GET_OR_SET = "if (!memo.has(text)) memo.set(text, slugify(text)); return memo.get(text)!;";

function using(expected: string, module: string, value = "f(text)", members = ""): Case {
  const method = `@Ask() put(id: string, text: string): void { this.texts.set(id, ${value}); }`;
  return { expected, module, members: `private readonly texts = new Map<string, unknown>(); ${members} ${method}` };
}

const withMemo = (expected: string, body: string): Case =>
  using(expected, `${SLUG} const memo = new Map<string, string>(); function f(text: string): string { ${body} }`);

const CASES: { readonly [title: string]: Case } = {
  "a miss whose helper throws after its store": withMemo(
    "RVN108",
    'if (!memo.has(text)) { memo.set(text, "seen"); JSON.parse(text); } return text;',
  ),
  "a miss that throws before its store": withMemo(
    "id",
    'if (!memo.has(text)) { if (text === "") throw new Error("Empty."); memo.set(text, text); } return memo.get(text)!;',
  ),
  "a miss that returns": withMemo(
    "id",
    "if (!memo.has(text)) { const slug = slugify(text); memo.set(text, slug); return slug; } return memo.get(text)!;",
  ),
  "a table that is cleared before the test": withMemo("id", `if (memo.size > 9) memo.clear(); ${GET_OR_SET}`),
  "a table that is cleared after the store": withMemo(
    "id",
    "let slug = memo.get(text); if (slug == null) { slug = slugify(text); memo.set(text, slug); if (memo.size > 9) memo.clear(); } return slug;",
  ),
  "a record with `in`": using(
    "id",
    `${SLUG} const memo: Record<string, string> = {}; function f(text: string) { if (text in memo) return memo[text]; return (memo[text] = slugify(text)); }`,
  ),
  "another miss that may evict before the read": withMemo(
    "RVN108",
    'if (!memo.has(text)) { if (memo.size > 9) memo.clear(); memo.set(text, text); } if (text) f(""); return memo.get(text) ?? "";',
  ),
  "a miss that yields": using(
    "RVN108",
    "const memo = new Map<string, string>(); function* f(text: string) { if (!memo.has(text)) { yield text; memo.set(text, text); } }",
    "[...f(text)]",
  ),
  "a `var` that a miss sets": withMemo(
    "RVN108",
    "if (!memo.has(text)) { var isNew: boolean | undefined = true; memo.set(text, text); } return String(isNew);",
  ),
  "a hoisted function that reads the entry": withMemo(
    "RVN108",
    'const old = peek(); if (!memo.has(text)) memo.set(text, text); function peek() { return memo.get(text); } return old ?? "";',
  ),
  "a miss that reads its empty variable": withMemo(
    "RVN108",
    'let slug = memo.get(text); if (!slug) { slug = slug === "" ? "again" : ""; memo.set(text, slug); } return slug;',
  ),
  "a lazy table whose filling throws": using(
    "RVN108",
    'let table: number[] | undefined; const fail = () => { throw new Error("No."); }; function f(text: string) { if (!table) { table = []; fail(); } return table[0]; }',
  ),
  "a lazy read of the environment": using("RVN301", "", "(this.mode ??= process.env.MODE)", "private mode?: string;"),
  "a lazy read through an alias of the environment": using(
    "RVN108",
    "const { env } = process; let mode: string | undefined;",
    "(mode ??= env.MODE)",
  ),
};

it("accepts a memo only if a hit and a miss look alike", () => {
  const cases = Object.entries(CASES);
  const verdicts = proveAll(
    Object.fromEntries(cases.map(([, sample], n) => [`case${String(n)}.ts`, sourceOf(sample)])),
  );
  expect(cases.map(([title], n) => [title, summarise(verdicts.get(`case${String(n)}.ts`))])).toEqual(
    cases.map(([title, { expected }]) => [title, expected]),
  );
}, 60_000);
