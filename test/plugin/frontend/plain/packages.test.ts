/** Services that use zod, and the help that they get. */
import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { sourceOf, type Case } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const ENTRIES = "private readonly entries = new Map<string, unknown>();";

function running(expected: string, module: string, body: string, options = ""): Case {
  const members = `${ENTRIES} @Ask() async put(id: string, text: string): Promise<void> { ${body} }`;
  return { expected, module: `import { z } from "zod"; ${module}`, members, options };
}

/** It changes what it has parsed. */
function changing(expected: string, ui: string, change = "found.ui.tags.push(id);", result = "parsed"): Case {
  const module = `const EMPTY = { tags: ["new"] }; const Ui = z.object({ tags: z.array(z.string()) });
    const Prefs = z.object({ ui: ${ui}, theme: z.enum(["day", "night"]), name: z.string().min(1, { error: "Empty." }) });
    const parse = pure((text: string) => { const parsed = Prefs.parse(JSON.parse(text)); return ${result}; });`;
  return running(expected, module, `const found = parse(text); this.entries.set(id, found); ${change}`);
}

const NAME = "const Name = z.string();";
const CONTEXT = 'import { AsyncLocalStorage } from "node:async_hooks"; const user = new AsyncLocalStorage<string>();';
const STORES_USER = "this.entries.set(id, user.getStore());";

const CASES = {
  "a default that is changed": changing("RVN108", "Ui.default({ tags: [] })"),
  "a constant as a default": changing("RVN108", "Ui.default(EMPTY)"),
  "a fallback that is assigned to": changing("RVN108", "Ui.catch({ tags: [] })", "found.ui.tags = [id];"),
  "`Object.assign` to a fallback": changing("RVN108", "Ui.catch(EMPTY)", "Object.assign(found.ui, { tags: [id] });"),
  "a change beside a default": changing("id", "Ui.default({ tags: [] })", "found.name = id;"),
  "a change without a default": changing("id", "Ui"),
  "a default that a function creates": changing("id", "Ui.default(() => ({ tags: [] }))"),
  "a change of a clone": changing("id", "Ui.default({ tags: [] })", undefined, "structuredClone(parsed)"),
  "a generic pure function": running(
    "id",
    `${NAME} const parse = pure(<T>(schema: z.ZodType<T>, value: unknown): T => schema.parse(value));`,
    "this.entries.set(id, parse(Name, text));",
  ),
  "an asynchronous pure function": running(
    "id",
    `${NAME} const parse = pure(async (value: unknown) => await Name.parseAsync(value));`,
    "this.entries.set(id, await parse(text));",
  ),
  "the error of `safeParse`": running(
    "id",
    `${NAME} const parse = pure((value: unknown) => Name.safeParse(value));`,
    "const { data, error } = parse(text); if (error) throw error; this.entries.set(id, data);",
  ),
  "calls without `pure`": running("RVN315", NAME, "this.entries.set(id, [Name.parse(text), Name.safeParse(id).data]);"),
  "a file": running(
    "RVN315",
    'import { readFile } from "node:fs/promises";',
    "this.entries.set(id, await readFile(text));",
  ),
  "the exit code": running("RVN108", "", "this.entries.set(id, text); process.exitCode = 1;", "{ isolated: [] }"),
  "a context": running("id, error RVN108", CONTEXT, STORES_USER),
  "a context under `isolated`": running("id, error RVN108", CONTEXT, STORES_USER, '{ isolated: ["entries"] }'),
  "a context in a hosted service": running("hosted, error RVN108", CONTEXT, STORES_USER, "{ hosted: true }"),
  "a context in a pure function": running(
    "id, error RVN108",
    `${CONTEXT} const current = pure(() => user.getStore());`,
    "this.entries.set(id, current());",
  ),
  "a memo that the application fills through the class": {
    ...running("RVN108", "const seen = new Set<string>();", "this.entries.set(id, seen.add(text).size);"),
    application: 'import { Subject } from "./self.ts"; void new Subject().put("a", "b");',
  },
  "a setting that the application changes later": {
    ...running("id", 'export const MODE = process.env.MODE ?? "a";', "this.entries.set(id, MODE);"),
    application: 'import "./self.ts"; process.env.MODE = "b";',
  },
} satisfies { readonly [title: string]: Case };

type Title = keyof typeof CASES;
const TITLES = Object.keys(CASES) as Title[];
const fileOf = (title: Title): string => `case${String(TITLES.indexOf(title))}.ts`;
let verdicts: ReadonlyMap<string, PlainVerdict>;

beforeAll(() => {
  const files = TITLES.flatMap((title): (readonly [string, string])[] => {
    const [name, sample]: [string, Case] = [fileOf(title), CASES[title]];
    const application = sample.application?.replace("./self.ts", `./${name}`);
    return [[name, sourceOf(sample)], ...(application === undefined ? [] : [[`use-${name}`, application] as const])];
  });
  verdicts = proveAll(Object.fromEntries(files));
}, 120_000);

function refusalOf(title: Title): Diagnostic | undefined {
  const verdict = verdicts.get(fileOf(title));
  return verdict?.kind === "refused" ? verdict.diagnostics[0] : undefined;
}

it.each(TITLES)("decides on %s", (title) => {
  expect(summarise(verdicts.get(fileOf(title)))).toBe(CASES[title].expected);
});

it("advises only what helps with a file, or with the exit code", () => {
  expect(refusalOf("a file")?.help).toMatch(/^if .* `isolated: \["entries"\]`/);
  expect(refusalOf("the exit code")?.help).toContain("in the application");
});

it("wraps the calls of a package in `pure`", () => {
  const fixed = applyEdits(
    sourceOf(CASES["calls without `pure`"]),
    refusalOf("calls without `pure`")?.fixes[0]?.edits ?? [],
  );
  expect(fixed).toContain("[pureNameParse(text), pureNameSafeParse(id).data]");
  expect(summarise(proveAll({ "fixed.ts": fixed }).get("fixed.ts"))).toBe("id");
}, 60_000);
