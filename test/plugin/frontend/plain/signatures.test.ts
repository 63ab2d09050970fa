import { sourceOf } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const SEEN =
  "private readonly seen = new Map<string, number>(); @Ask() see(id: string): void { this.seen.set(id, 1); }";
const OPTIONS = "options: { id: string; tries?: number; out: { send(): void } }";

/** The routes or the refusals of some further members, and a part of the refusal's text. */
const CASES: { readonly [title: string]: readonly [expected: string, members: string, text?: string] } = {
  "a key from a rest parameter": [
    'parts.join("/")',
    '@Ask() get(...parts: string[]) { return this.seen.get(parts.join("/")); }',
  ],
  "a rest parameter that is changed before it names keys": [
    "(gather seen entries)",
    '@Ask() get(...ids: string[]) { ids.push("x"); return ids.map((id) => this.seen.get(id)); }',
  ],
  "a write under each key of a rest parameter": [
    "RVN305",
    "@Ask() drop(...ids: string[]) { for (const id of ids) this.seen.delete(id); }",
  ],
  "a write to an element of one": ["(any), error RVN198", "@Ask() mark(...rows: { n: number }[]) { rows[0].n++; }"],
  "handles in one": ["RVN121", "@Ask() call(...callbacks: (() => void)[]) {}"],
  "a name of a property": ["(any)", "@Ask() pick<T, K extends keyof T>(value: T, name: K) { return value[name]; }"],
  "a key beside a handle": [
    "options.id",
    `@Ask() get(${OPTIONS}) { sink(options.out).send(); return this.seen.get(options.id); }`,
  ],
  "an unawaited call of that handle": ["(any), error RVN197", `@Ask() get(${OPTIONS}) { options.out.send(); }`],
  "a write to their record": ["(any), error RVN198", `@Ask() get(${OPTIONS}) { options.tries ??= 3; }`],
  "their record as a result": ["RVN121", `@Ask() get(${OPTIONS}): unknown { return { ...options }; }`],
  "a call of the constructor": [
    "error RVN196",
    "constructor({ out }: { out: { send(): void }; n: number }) { sink(out).send(); }",
  ],
  "a handle that returns another": [
    "RVN121",
    "constructor(given: { pool: { begin(): Promise<{ commit(): Promise<void> }> } }) {}",
    "`begin` returns an object with methods",
  ],
  "a handle that may answer at once": [
    "(any)",
    "@Ask() async time(clock: { now(): number | Promise<number> }) { return await clock.now(); }",
  ],
  "an unawaited call of such a handle": [
    "(any), error RVN197",
    "@Ask() time(clock: { now(): number | Promise<number> }) { return typeof clock.now(); }",
  ],
  "a default that holds state": [
    "RVN121",
    "constructor(private all: { next(): number } = [1].values() as never) {}",
    "make it a field",
  ],
  "a signal": ["RVN121", "@Ask() run(options: { signal?: AbortSignal }) {}", "`options.signal`"],
};

const sources = Object.values(CASES).map(
  ([, members], index) => [`case${String(index)}.ts`, sourceOf({ members: SEEN + members })] as const,
);
let verdicts: ReturnType<typeof proveAll>;

beforeAll(() => void (verdicts = proveAll(Object.fromEntries(sources))));

it.each(
  Object.entries(CASES).map(([title, [expected, , text]], index) => [title, expected, text ?? "", index] as const),
)("%s: %s", (_, expected, text, index) => {
  const verdict = verdicts.get(`case${String(index)}.ts`);
  expect(summarise(verdict).replace(/^id, /, "")).toBe(expected);
  expect(JSON.stringify(verdict?.kind === "refused" && verdict.diagnostics)).toContain(text);
});
