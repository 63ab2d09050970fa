/** The newer members of collections, iterators, URLs and `Intl` in a keyed service. The analysis needs none from the engine. */
import { SET_OPERATIONS } from "../../../../decorators/collections.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import {
  codesOf,
  COUNT,
  diagnosticsOf,
  expectServiceVerified,
  returning,
  type Service,
} from "../../../support/keyedService.ts";
import { isNightly } from "../../../support/tier.ts";

afterAll(removeScratchFolder);

const FIELDS = `
  @Durable() private readonly lists = new Map<string, number[]>();
  @Durable() private readonly tags = new Map<string, Set<string>>();
  @Durable() private readonly jobs = new Map<string, { done: boolean }[]>();
  private readonly seen = new Set<string>();`;

/** Fills each field under the key, so that no loop over it is dead. */
const FILL = `${COUNT} this.seen.add(m.k);
  const list = this.lists.get(m.k) ?? []; this.lists.set(m.k, list); list.push(m.n);
  const tags = this.tags.get(m.k) ?? new Set<string>(); this.tags.set(m.k, tags); tags.add(String(m.n));
  const jobs = this.jobs.get(m.k) ?? []; this.jobs.set(m.k, jobs); jobs.push({ done: false });`;

const serviceOf = (statements: string, top = ""): Service => ({
  top,
  fields: FIELDS,
  body: `${FILL} ${statements} return 0;`,
});

/** A use that keeps to the key, and one that differs from it in reaching a second key or in being unknown. */
const TWINS: readonly (readonly [name: string, accepted: string, refused: string])[] = [
  ["getOrInsert", "this.lists.getOrInsert(m.k, []).push(1);", 'this.lists.getOrInsert("all", []).push(1);'],
  [
    "the callback of getOrInsertComputed",
    'this.tags.getOrInsertComputed(m.k, (k) => new Set([String(this.counts.get(k))])).add("a");',
    'this.tags.getOrInsertComputed(m.k + "", () => new Set([String(this.counts.get("all"))]));',
  ],
  [
    "a default that getOrInsert stores",
    "this.boxes.getOrInsert(m.k, { n: 0 }).n++;",
    "this.boxes.getOrInsert(m.k, this.shared).n++;",
  ],
  ...SET_OPERATIONS.flatMap(
    (name) =>
      [
        [`the receiver of ${name}`, `void tags.${name}(new Set([m.k]));`, `void this.seen.${name}(new Set([m.k]));`],
        [`the operand of ${name}`, `void new Set([m.k]).${name}(tags);`, `void new Set([m.k]).${name}(this.counts);`],
      ] as const,
  ),
  [
    "an operand that only resembles a set",
    "this.tags.set(m.k, tags.union(new Map([[m.k, 1]])));",
    'tags.union({ size: 1, has: () => true, keys: () => { this.seen.add("all"); return tags.keys(); } });',
  ],
  [
    "the members of a union",
    "for (const box of new Set([{ n: 0 }]).union(new Set([{ n: 1 }]))) box.n++;",
    "for (const box of new Set([{ n: 0 }]).union(new Set([this.shared]))) box.n++;",
  ],
  ...["Object", "Map"].map(
    (owner) =>
      [
        `the callback of ${owner}.groupBy`,
        `void ${owner}.groupBy(list, (n) => n + (this.counts.get(m.k) ?? 0));`,
        `void ${owner}.groupBy(list, (n) => this.counts.get(String(n)) ?? 0);`,
      ] as const,
  ),
  [
    "the members of a group in a record",
    'for (const job of Object.groupBy(jobs, (one) => String(one.done))["false"] ?? []) job.done = true;',
    'for (const box of Object.groupBy([this.shared], () => "a")["a"] ?? []) box.n++;',
  ],
  [
    "the members of a group in a map",
    "for (const job of Map.groupBy(jobs, (one) => one.done).get(false) ?? []) job.done = true;",
    "for (const box of Map.groupBy([this.shared], () => 0).get(0) ?? []) box.n++;",
  ],
  ...["forEach", "some", "every", "find", "reduce", "map", "filter"].map(
    (name) =>
      [
        `the callback of ${name}`,
        `void list.values().${name}((n: number) => n + (this.counts.get(m.k) ?? 0));`,
        `void list.values().${name}((n: number) => this.counts.get(String(n)) ?? 0);`,
      ] as const,
  ),
  ["toArray", "void tags.values().toArray();", "void this.seen.values().toArray();"],
  [
    "a chain",
    "void list.values().drop(1).flatMap((n) => [n, n]).filter((n) => n > 0).take(m.n).toArray();",
    "void this.counts.values().drop(1).take(1).toArray();",
  ],
  [
    "the items of a chain",
    "jobs.values().filter((job) => !job.done).forEach((job) => { job.done = true; });",
    "[this.shared].values().filter(() => true).forEach((box) => { box.n++; });",
  ],
  [
    "a key that changes before a lazy callback runs",
    "const key = m.k; const late = list.values().map(() => this.counts.get(key)); late.toArray();",
    'let key = m.k; const late = list.values().map(() => this.counts.get(key)); key = "all"; late.toArray();',
  ],
  [
    "a list that grows before a lazy callback runs",
    "const own: number[] = []; const late = own.values().map(() => this.counts.get(m.k)); own.push(1); late.toArray();",
    'const own: number[] = []; const late = own.values().map(() => this.counts.get("all")); own.push(1); late.toArray();',
  ],
  [
    "an entry that changes before a lazy callback runs",
    "const late = list.values().map(() => this.counts.get(m.k)); this.counts.set(m.k, 1); late.toArray();",
    'this.counts.set(m.k, 0); const late = list.values().map(() => this.counts.get(m.k) === 1 && this.seen.add("all")); this.counts.set(m.k, 1); late.toArray();',
  ],
  [
    "an exception of a lazy callback",
    'const late = list.values().map(() => { throw new Error("no"); }); try { late.toArray(); } catch { this.seen.add(m.k); }',
    'const late = list.values().map(() => { throw new Error("no"); }); try { late.toArray(); } catch { this.seen.add("all"); }',
  ],
  [
    "a result of flatMap",
    "list.values().flatMap(() => tags).toArray();",
    'list.values().flatMap(() => ({ next: () => ({ done: this.seen.add("all").has("all") as true, value: 0 }) })).toArray();',
  ],
  ["a stored iterator", "void list.values().take(1);", "this.kept.set(m.k, list.values().take(1));"],
  [
    "the parameters of a query",
    "const query = new URLSearchParams(m.k); for (const [name, value] of query) tags.add(name + value); void [Object.fromEntries(query.entries()), [...query.keys()], query.values().toArray(), query.size];",
    "for (const [name] of new URLSearchParams(m.k)) this.seen.add(name);",
  ],
  [
    "the callback of a query",
    "new URLSearchParams(m.k).forEach((value) => tags.add(value));",
    "new URLSearchParams(m.k).forEach((value) => this.seen.add(value));",
  ],
  ["flags in any order", 'void new RegExp(m.k, "sg").test("a");', 'void new RegExp(m.k, "gy").test("a");'],
  [
    "Promise.try",
    "await Promise.try((k) => void this.seen.add(k), m.k);",
    'await Promise.try((k) => void this.seen.add(k), "all");',
  ],
  ["String.raw", "void String.raw`\\d${m.k}`;", 'void String.raw`\\d${this.counts.get("all")}`;'],
  ["console.count", "console.count(m.k);", 'console.count(this.seen.add("all").has(m.k));'],
  [
    "the answer of a WeakSet",
    "const met = new WeakSet<object>(jobs); const own = {}; if (!met.add(own).has(own)) this.seen.add(m.k); met.delete(own);",
    'const met = new WeakSet(); const own = {}; met.add(own); if (met.has(own)) this.seen.add("all");',
  ],
  [
    "a comparison of a collator",
    'void [...tags].sort(new Intl.Collator("en", { numeric: true }).compare);',
    'if (new Intl.Collator("en").compare(m.k, "a") > 0) this.seen.add("all");',
  ],
  [
    "the segments of a text",
    'for (const { segment } of new Intl.Segmenter("en").segment(m.k)) tags.add(segment);',
    'for (const { isWordLike } of new Intl.Segmenter("en").segment(m.k)) if (isWordLike) this.seen.add("all");',
  ],
];

const withObjects = (statements: string): Service => ({
  ...serviceOf(statements),
  fields: `${FIELDS} private readonly boxes = new Map<string, { n: number }>(); private readonly shared = { n: 0 };
    private readonly kept = new Map<string, unknown>();`,
});

const errorsOf = (service: Service): readonly string[] =>
  diagnosticsOf(service).flatMap(({ code, severity, label }) =>
    severity === "error" ? [`${code} ${label ?? ""}`] : [],
  );

it("accepts each use under the key", () => {
  expect(errorsOf(withObjects(TWINS.map(([, accepted]) => `{ ${accepted} }`).join("\n")))).toEqual([]);
});

/** The twins that repeat another one for a sibling. */
const SIBLINGS = /of (difference|symmetricD|isSuperset|isDisjoint|intersection|every|find|some|filter|Map\.)/;

it.each(TWINS.filter(([name]) => isNightly || !SIBLINGS.test(name)))("refuses %s beyond the key", (_, __, refused) => {
  const codes = codesOf(withObjects(refused));
  expect(codes).toContainEqual(expect.stringMatching(/^RVN3/));
  expect(codes).not.toContain("RVN100");
});

const UTC = 'new Intl.DateTimeFormat("en", { timeZone: "UTC" })';

it("verifies the rewrite of the members that every supported Node has", () =>
  expectServiceVerified("newer-built-ins", {
    top: `import { hash } from "node:crypto";
      const DAY = ${UTC};
      const { compare } = new Intl.Collator("en", { numeric: true });`,
    fields:
      'private readonly words = new Intl.Segmenter("en", { granularity: "word" }); @Durable() private readonly last = new Map<string, string[]>();',
    body: `const words = Array.from(this.words.segment(m.k), ({ segment }) => segment).sort(compare);
      this.last.set(m.k, words);
      const [seen, tried] = [new WeakSet([words]), await Promise.try((n) => n + 1, m.n)];
      return [
        this.last.get(m.k), seen.has(words), tried, DAY.format(new Date(0)), DAY.formatToParts(0), hash("sha256", m.k), URL.canParse(m.k),
        [...new URLSearchParams(m.k)], m.k.isWellFormed(), String.raw\`\\\\d\${m.k}\`, new RegExp("a.", "gs").test(m.k),
        new Intl.PluralRules("en").select(m.n), new Intl.ListFormat("en").format(words),
      ];`,
  }));

it.each<[string, Service, string]>([
  ["a format without a time zone", returning('new Intl.DateTimeFormat("en").format(0)'), "RVN102"],
  ["a format without a locale", returning('new Intl.Collator().compare(m.k, "a")'), "RVN102"],
  ["a format without a date", returning(`${UTC}.format()`), "RVN102"],
  ["a date that only a cast supplies", returning(`${UTC}.format(this.counts.get(m.k + "")! && [0][m.n]!)`), "RVN315"],
  [
    "a time zone that only a cast supplies",
    returning('new Intl.DateTimeFormat("en", {} as { timeZone: string }).format(0)'),
    "RVN315",
  ],
  [
    "another locale in a constant",
    { ...returning('DE.compare(m.k, "a")'), top: 'const DE = new Intl.Collator("de");' },
    "RVN315",
  ],
  ["a WeakSet of a module", { ...returning("MET.has(m)"), top: "export const MET = new WeakSet();" }, "RVN315"],
])("refuses %s", (_, service, code) => {
  expect(errorsOf(service)).toContainEqual(expect.stringContaining(code));
});

it("only warns of another constant locale in a handler", () => {
  const service = returning('new Intl.Collator("de").compare(m.k, "a")');
  expect([errorsOf(service), codesOf(service)]).toEqual([[], ["RVN105"]]);
});
