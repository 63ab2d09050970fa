/** State that a view or a restart would silently change behaves as in the plain class, or is refused. */
import type { ProtocolSchema } from "../../../../decorators/schema.ts";
import type { CompileResult } from "../../../../plugin/compileResult.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { isWidening } from "../../../../runtime/parts/durable/durability/isWidening.ts";
import { temporaryDirectory } from "../../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { compileBothForms } from "../../../support/bothForms.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { codesOf as codesWithPlan } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const IMPORTS = 'import { Ask, Durable, MaxReg, port, pure, Role } from "riven";';
const TIERS = `interface Tier { readonly name: string; readonly perks: readonly string[] }
  const BASIC: Tier = { name: "basic", perks: [] }; const GOLD: Tier = { name: "gold", perks: ["lounge"] };
  function isSame(a: Tier, b: Tier): boolean { return a === b; }`;

const COMPARISONS = [
  "return !(this.tier !== GOLD);",
  "switch (this.tier) { case GOLD: return true; default: return false; }",
  "return [GOLD].includes(this.tier);",
  "return [this.tier].indexOf(GOLD) === 0;",
  "return new Set([GOLD]).has(this.tier);",
  "return Object.is(this.tier, GOLD);",
  "return isSame(this.tier, GOLD);",
  "return this.tier.perks === GOLD.perks;",
];

/** Compiles one role for each list of members, each in a line of its own. */
function compileRoles(top: string, roles: readonly string[], decorator = "Role"): CompileResult {
  const classes = roles.map(
    (members, i) => `@${decorator}() export class R${String(i)} { ${members.replaceAll("\n", " ")} }`,
  );
  const source = [`${IMPORTS} ${top.replaceAll("\n", " ")}`, ...classes].join("\n");
  const currencies = `export interface Currency { readonly code: string }
    export declare const USD: Currency; export declare const ALL: { readonly eur: Currency };
    export declare function currencyOf(code: string): Currency;
    export declare const registry: { find(code: string): Currency };
    interface Dictionary<T> { [key: string]: T }
    export declare function includes<T>(list: Dictionary<T> | ArrayLike<T> | null | undefined, wanted: T): boolean;
    export declare function without<T>(list: ArrayLike<T> | null | undefined, ...values: T[]): T[];
    export declare function difference<T>(list: readonly T[], ...others: (readonly T[])[]): T[];
    export declare function concat<T>(...values: (T | readonly T[])[]): T[];
    export declare function equals<T>(a: T, b: T): boolean;
    export declare function eq(a: any, b: any): boolean;
    export declare function isSameCurrency(a: Currency, b: Currency): boolean;
    export declare function merge<A, B>(a: A, b: B): A & B;
    export declare function audit(value: unknown): void;`;
  return compileProject(openInMemory({ "protocol.ts": source, "currencies.d.ts": currencies }));
}

/** Returns the codes of the errors in the line of each role. */
function errorsOf(top: string, roles: readonly string[], decorator?: string): readonly string[] {
  const { diagnostics } = compileRoles(top, roles, decorator);
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.filter(({ span }) => span.line === 1)).toEqual([]);
  return roles.map((_, i) =>
    [...new Set(errors.flatMap(({ span, code }) => (span.line === i + 2 ? code : [])))].join(),
  );
}

function expectErrors(top: string, cases: readonly (readonly [members: string, codes: string])[]): void {
  const found = errorsOf(
    top,
    cases.map(([members]) => members),
  );
  expect(cases.map(([members], i) => [members, found[i]])).toEqual(cases);
}

it("finds a constant in the volatile state of a role with durable objects", async () => {
  const handlers = COMPARISONS.map((body, i) => `@Ask() is${String(i)}(_m: {}): boolean { ${body} }`);
  const protocol = `${IMPORTS} ${TIERS}
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Club {
      @Durable() private readonly log = new Map<string, { readonly n: number }>();
      private tier = BASIC;
      private readonly isCaptured = new Map<string, (list: string[]) => boolean>();
      private readonly lists = new Map<string, string[]>();
      @Ask() upgrade(_m: {}): void {
        this.tier = GOLD;
        this.log.set("a", { n: 1 });
        const list: string[] = [];
        this.lists.set("a", list);
        this.isCaptured.set("a", (other) => other === list);
      }
      @Ask() keeps(_m: {}): boolean { return this.isCaptured.get("a")?.(this.lists.get("a") ?? []) === true; }
      ${handlers.join("\n")}
    }`;
  await compileBothForms({ name: "club", files: { "protocol.ts": protocol } })("original", async (running) => {
    await running.ask("Club.upgrade", {});
    for (const name of [...COMPARISONS.map((_, i) => `is${String(i)}`), "keeps"])
      expect([name, await running.ask(`Club.${name}`, {})]).toEqual([name, true]);
  });
});

it("refuses to compare a durable field with a constant", () => {
  // Each role has constants of its own, because the roles of a protocol share what is known about a constant.
  const roles = [...COMPARISONS.filter((body) => !body.includes("isSame")), "return this.tier.name === GOLD.name;"].map(
    (body, i) =>
      `@Durable() private tier = BASIC; @Ask() up(_m: {}): void { this.tier = GOLD; } @Ask() is(_m: {}): boolean { ${body} }`
        .replaceAll("GOLD", `GOLD${String(i)}`)
        .replaceAll("BASIC", `BASIC${String(i)}`),
  );
  const constants = roles.flatMap((_, i) =>
    ["GOLD", "BASIC"].map((name) => `const ${name}${String(i)}: Tier = { name: "${name}", perks: [] };`),
  );
  const paying = (test: string): string =>
    `@Durable() private currency = USD; @Ask() is(_m: {}): boolean { return ${test}; }`;
  expectErrors(`import { USD } from "./currencies.js"; ${TIERS} ${constants.join(" ")}`, [
    ...roles.map((members, i) => [members, i < roles.length - 1 ? "RVN179" : ""] as const),
    [
      `private readonly gold = { name: "gold" }; @Durable() private tier = { name: "basic" };
      @Ask() up(_m: {}): void { this.tier = this.gold; } @Ask() is(_m: {}): boolean { return this.tier === this.gold; }`,
      "RVN179",
    ],
    [paying("this.currency.code === USD.code"), ""],
    [paying("this.currency === USD"), "RVN179"],
  ]);
});

it("refuses a comparison with a constant of a package or of a look-up, wherever it is made", () => {
  const top = `import { ALL, currencyOf, USD, type Currency } from "./currencies.js";
    const isSame = (a: Currency, b: Currency): boolean => a === b;
    const isEqual = <T>(a: T, b: T): boolean => a === b;
    const hasSameCode = (a: Currency, b: Currency): boolean => a.code === b.code;`;
  const paying = (value: string, body: string): string => `@Durable() private paid: readonly Currency[] = [];
    @Ask() pay(_m: {}): void { this.paid = [...this.paid, ${value}]; }
    @Ask() is(_m: {}): boolean { const last = this.paid[0]!; ${body} }`;
  const refused = [
    paying("USD", "return isSame(last, USD);"),
    paying("ALL.eur", "return isEqual(last, ALL.eur);"),
    paying("this.base", "return last === this.base;") + " private readonly base = USD;",
    paying('currencyOf("a")', 'const wanted = currencyOf("a"); return last === wanted;'),
    paying('currencyOf("a")', "return this.paid.indexOf(this.paid[1]!) === 0;"),
  ];
  const accepted = [
    paying("USD", "return hasSameCode(last, USD) && isEqual(last.code, USD.code);"),
    paying('{ ...USD }, { ...currencyOf("a") }', "return this.paid.indexOf(last) === 0;"),
  ];
  const codesOf = (members: string, declarations = top): readonly string[] => {
    const { diagnostics } = compileRoles(declarations, [members]);
    return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
  };
  expect(refused.map((members) => codesOf(members))).toEqual(refused.map(() => ["RVN179"]));
  expect(accepted.flatMap((members) => codesOf(members))).toEqual([]);
  const lookUp = `interface Currency { readonly code: string } const KNOWN = [{ code: "a" }];
    const known = pure((index: number): Currency => Reflect.get(KNOWN, index));`;
  expect(codesOf(paying("known(0)", "return last === known(0);"), lookUp)).toEqual(["RVN179"]);
  expect(codesOf(paying("known(0)", "return this.paid.lastIndexOf(last) === 0;"), lookUp)).toEqual(["RVN179"]);
});

it("refuses to compare a stored part of a volatile field that the constructor creates again", () => {
  const assigning = (pool: string, test: string): string => `private readonly pool = ${pool};
    @Durable() private readonly owners = new Map<string, { name: string; jobs: number }>();
    @Ask() take(m: { id: string }): void { const first = this.pool[0]!; first.jobs++; this.owners.set(m.id, first); }
    @Ask() is(m: { id: string }): boolean { const owner = this.owners.get(m.id)!; return ${test}; }`;
  expectErrors("", [
    [assigning('[{ name: "a", jobs: 0 }]', "this.pool.includes(owner)"), "RVN179"],
    [assigning('"a b".split(" ").map((name) => ({ name, jobs: 0 }))', "this.pool[0] === owner"), "RVN179"],
    [assigning('[{ name: "a", jobs: 0 }]', "this.pool[0]!.name === owner.name"), ""],
    [
      `private batch = { n: 0 }; @Durable() private readonly closed: { n: number }[] = [];
      @Ask() close(_m: {}): void { this.closed.push(this.batch); this.batch = { n: 1 }; }
      @Ask() place(_m: {}): number { return this.closed.indexOf(this.closed.find(({ n }) => n > 0)!); }`,
      "",
    ],
  ]);
});

it("refuses to compare a received object with a constant, unless the comparison can be true", () => {
  const top = `${TIERS} export interface Db { tier(): Promise<Tier> }
    const TOP = new Set([GOLD]); const NAMES: readonly unknown[] = ["gold"];
    function isEqual(a: Tier, b: Tier): boolean { return a === b || a.name === b.name; }
    function isDefault(tier = GOLD): boolean { return tier === GOLD; }
    function complete(tier = GOLD): Tier { return tier === GOLD ? tier : { ...GOLD, ...tier }; }`;
  const testing = (test: string): string =>
    `@Ask() is(m: { tier: Tier; other?: Tier; list: string[] }): boolean { return ${test}; }`;
  const storing = (initial: string): string => `private tier = ${initial};
    @Ask() set(m: { tier: Tier }): void { this.tier = m.tier; } ${testing("this.tier === GOLD")}`;
  expectErrors(top, [
    [testing("m.tier === GOLD"), "RVN179"],
    [testing("[BASIC, GOLD].includes(m.tier)"), "RVN179"],
    [testing("Object.is(GOLD, m.tier)"), "RVN179"],
    [testing("TOP.has(m.tier)"), "RVN179"],
    [
      `price(tier = BASIC): number { return tier === GOLD ? 80 : 100; } ${testing("this.price(m.other) < 90")}`,
      "RVN179",
    ],
    [storing("BASIC"), "RVN179"],
    [
      `private readonly db = port<Db>("db");
      @Ask() async is(_m: {}): Promise<boolean> { return (await this.db.tier()) === GOLD; }`,
      "RVN179",
    ],
    [storing("GOLD"), ""],
    [testing("(m.other ?? GOLD) === GOLD"), ""],
    [testing("isDefault(m.other)"), ""],
    [testing("isSame(m.tier, GOLD) || isSame(GOLD, GOLD)"), ""],
    [testing("isEqual(m.tier, GOLD) && complete(m.tier).name === GOLD.name"), ""],
    [testing("NAMES.includes(m.list)"), ""],
  ]);
});

it("refuses to let a package search for a stored or a received constant", () => {
  const storing = (test: string): string => `@Durable() private tiers: readonly Tier[] = [];
    @Ask() up(_m: {}): void { this.tiers = [...this.tiers, GOLD]; } @Ask() is(_m: {}): boolean { return ${test}; }`;
  const receiving = (test: string): string => `@Ask() is(m: { tier: Tier }): boolean { return ${test}; }`;
  expectErrors(`import { concat, difference, equals, includes, without } from "./currencies.js"; ${TIERS}`, [
    [storing("includes(this.tiers, GOLD)"), "RVN179"],
    [storing("includes([BASIC, GOLD], this.tiers[0]!)"), "RVN179"],
    [storing("without(this.tiers, GOLD).length === 0"), "RVN179"],
    [storing("difference(this.tiers, [GOLD]).length === 0"), "RVN179"],
    [receiving("includes([GOLD], m.tier)"), "RVN179"],
    [storing("equals(this.tiers[0], GOLD)"), "RVN179"],
    [storing("equals(this.tiers[0], { ...GOLD }) && concat(this.tiers, GOLD).length > 1"), ""],
    [storing("includes(this.tiers.map(({ name }) => name), GOLD.name) && includes([GOLD], BASIC)"), ""],
    [receiving("includes([GOLD.name], m.tier.name) && equals(m.tier, { ...GOLD })"), ""],
  ]);
});

it("refuses to let a package compare a constant, although its signature shows no search", () => {
  const top = `import { eq, includes, isSameCurrency, merge, USD, type Currency } from "./currencies.js"; ${TIERS}
    const EPOCH = new Date(0);`;
  const testing = (
    test: string,
  ): string => `private tier = BASIC; @Ask() set(m: { tier: Tier }): void { this.tier = m.tier; }
    @Ask() is(m: { tier: Tier; currency: Currency; at: Date; value: unknown }): boolean { return ${test}; }`;
  expectErrors(top, [
    [testing("eq(m.tier, GOLD)"), "RVN179"],
    [testing("eq(GOLD, m.value)"), "RVN179"],
    [testing("eq(this.tier, GOLD)"), "RVN179"],
    [testing("includes([GOLD], this.tier)"), "RVN179"],
    [testing("isSameCurrency(m.currency, USD)"), "RVN179"],
    [`has(a: Tier, b: Tier): boolean { return eq(a, b); } ${testing("this.has(m.tier, GOLD)")}`, "RVN179"],
    [testing("eq(m.tier.name, GOLD.name) && eq(m.tier, { ...GOLD }) && eq(BASIC, GOLD) && eq(m.tier, this.tier)"), ""],
    [testing('merge(GOLD, m.tier).name === "" && eq(m.currency, GOLD) && eq(m.at, EPOCH)'), ""],
  ]);
});

it("refuses to compare two received objects", () => {
  const top = `import { audit } from "./currencies.js"; ${TIERS}
    function isEqual(a: Tier, b: Tier): boolean { return a === b || (a.name === b.name && a.perks[0] === b.perks[0]); }
    function isDeepEqual(a: any, b: any): boolean {
      if (a === b) return true;
      return typeof a === "object" && Object.keys(a).every((key) => isDeepEqual(a[key], b[key]));
    }`;
  const testing = (body: string): string =>
    `@Ask() is(m: { a: Tier; b: Tier; all: Tier[]; x: unknown; y: unknown }): boolean { ${body} }`;
  const helping = (body: string, second: string): string =>
    `test(a: Tier, b: Tier): boolean { ${body} } ${testing(`return this.test(m.a, ${second});`)}`;
  const keeping = (test: string): string => `private readonly kept: Tier[] = [];
    @Ask() add(m: { a: Tier }): void { this.kept.push(m.a); } ${testing(`return ${test};`)}`;
  expectErrors(top, [
    [testing("return m.a === m.b;"), "RVN179"],
    [testing("audit(m); const { a, b } = m; return a !== b;"), "RVN179"],
    [testing("return m.all.includes(m.a);"), "RVN179"],
    [testing("return [m.a].includes(m.b);"), "RVN179"],
    [testing("return m.all.some((tier) => tier === m.a);"), "RVN179"],
    [testing("for (const tier of m.all) if (tier === m.a) return true; return false;"), "RVN179"],
    ['@Ask({ parameters: ["a", "b"] }) is(a: Tier, b: Tier): boolean { return a === b; }', "RVN179"],
    [helping("return a === b;", "m.b"), "RVN179"],
    [helping("if (a === b) return true; return false;", "GOLD"), "RVN179"],
    [helping("return a === b || a.name > b.name;", "GOLD"), "RVN179"],
    [keeping("this.kept.includes(m.a)"), "RVN179"],
    [keeping("this.kept.indexOf(this.kept.find(({ name }) => name === m.a.name)!) === 0"), ""],
    [testing("return m.a.name === m.b.name && m.x === m.y && m.a.perks.includes(m.b.name);"), ""],
    [testing("return isEqual(m.a, m.b) && isDeepEqual(m.a, m.b) && isDeepEqual(m.a, GOLD);"), ""],
  ]);
});

describe("a test of the identity of a received object", () => {
  const top = `import { Service } from "riven"; import { audit, eq, includes } from "./currencies.js"; ${TIERS}
    class Link { next(): void {} }
    function isDeepEqual(a: any, b: any): boolean {
      if (a === b) return true;
      return typeof a === "object" && Object.keys(a).every((key) => isDeepEqual(a[key], b[key]));
    }`;
  const testing = (body: string): string => `private readonly values = new Map<string, unknown>();
    private readonly own: Tier[] = []; private readonly links = [new Link()];
    @Ask() async put(m: { x: unknown }): Promise<void> { this.values.set("k", m.x); }
    @Ask() async open(_m: {}): Promise<Tier> { const tier = { name: "", perks: [] }; this.own.push(tier); return tier; }
    @Ask() async is(m: { a: Tier; b?: Tier; all: Tier[]; x: unknown; y: any; flags: { on: boolean } }): Promise<boolean> { ${body} }`;
  const onlyInService = [
    'return this.values.get("k") === m.x;',
    "return m.x === m.y;",
    'audit(m); const held = this.values.get("k"); return held !== m.x;',
    "switch (m.x) { case m.y: return true; default: return false; }",
    "return m.all.at(0) === m.all.at(1);",
    'return m.all.indexOf(m.all.find(({ name }) => name === "")!) === 0;',
    "return new Set(m.all).size === 1;",
    "return new Map(m.all.map((tier) => [tier, 1])).size === 1;",
    "const seen = new WeakSet<Tier>(); return m.all.some((tier) => seen.has(tier) || !seen.add(tier));",
    "const [a, b] = structuredClone(m.all); return a === b;",
    "return this.own.includes(m.a);",
    "let isSame = false; audit((tier: Tier) => (isSame = tier === m.x)); return isSame;",
    "audit(m); return new Set(m.all).size === 1;",
    "return eq(m.a, m.b);",
    "return includes(this.own, m.a);",
  ];
  const harmless = [
    'const { x } = m; return typeof x === "string" && this.values.get("k") === x;',
    'return isDeepEqual(this.values.get("k"), m.x) && m.x !== null && m.y === 1;',
    "return new Set(m.all.map(({ name }) => name)).size === new Set(m.all.map((tier) => ({ ...tier }))).size;",
    'const { b } = m; const tier = b ?? { name: "", perks: [] }; return tier === b;',
    "return this.own.indexOf(this.own.at(-1)!) === 0 && new Set(this.links).has(this.links[0]!);",
    'audit(m); switch (m.x) { case 1: return new Set([m.a.name]).has(""); default: return false; }',
    "return new Set(Object.values(m.flags)).size === 1;",
    "audit(m); return m.a.name === m.b?.name && eq(m.a.name, m.x) && eq(m.a, { ...m.b });",
  ];

  it("is refused in a service, unless it is harmless", () => {
    const cases = [...onlyInService.map((body) => [body, "RVN179"]), ...harmless.map((body) => [body, ""])];
    const found = errorsOf(
      top,
      cases.map(([body = ""]) => testing(body)),
      "Service",
    );
    // These services have no key, which is no error of the language.
    const ofLanguage = found.map((codes) => codes.replaceAll(/,?RVN3\d\d/g, ""));
    expect(cases.map(([body], i) => [body, ofLanguage[i]])).toEqual(cases);
  });

  it("is refused in unanalysed code only if the service receives objects", () => {
    const isRefused = (parameter: string, list: string): boolean => {
      const source = `import { Ask, pure, Service } from "riven"; ${TIERS}
        const distinct = pure((all: Tier[]): number => Reflect.get(new Set(Reflect.get({ all }, "all")), "size"));
        @Service() export class Tiers { @Ask() async count(${parameter}): Promise<number> { return distinct(${list}); } }`;
      const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
      return diagnostics.some(({ code }) => code === "RVN179");
    };
    expect(isRefused("_id: string, all: Tier[]", "all")).toBe(true);
    expect(isRefused("name: string", "[{ name, perks: [] }]")).toBe(false);
  });

  it("is accepted in a protocol, whose original gets copies too", () => {
    const bodies = [
      'return this.values.get("k") === m.x;',
      "return new Set(m.all).size === 1;",
      "return eq(m.a, m.b);",
    ];
    expectErrors(
      top,
      bodies.map((body) => [testing(body), ""]),
    );
  });
});

it("finds an indirect comparison in a large role", () => {
  const steps = Array.from(
    { length: 12 },
    (_, i) => `const f${String(i + 1)} = (): void => { ${`f${String(i)}(); `.repeat(2)} };`,
  );
  const large = (test: string): string => `private n = 0; private tier = BASIC;
    @Ask() work(_m: {}): void { const f0 = (): void => { ${"this.n++; ".repeat(60)} }; ${steps.join(" ")} f12(); }
    @Ask() set(m: { tier: Tier }): void { this.tier = m.tier; }
    @Ask() is(_m: {}): boolean { return ${test}; }`;
  expectErrors(TIERS, [[large("this.tier === GOLD"), "RVN179"]]);
  const { protocol } = compileRoles(TIERS, [large("this.tier.name === GOLD.name")]);
  expect(protocol.roles.some(({ isSkipped }) => isSkipped)).toBe(true);
});

it("refuses an async callback inside the argument of a sink", () => {
  const top = `import { sink } from "riven";
    interface Tracer { trace(options: { steps: { work(): Promise<void> }[] }): Promise<void>; info(data: object): void }`;
  const calling = (call: string): string => `private n = 0; private readonly tracer: Tracer;
    constructor(tracer?: Tracer) { this.tracer = sink(tracer); } @Ask() go(_m: {}): void { ${call}; }`;
  expectErrors(top, [
    [calling("void this.tracer.trace({ steps: [{ work: async () => { this.n++; } }] })"), "RVN193"],
    [calling("void this.tracer.trace({ steps: [{ async work() { await null; } }] })"), "RVN193"],
    [calling("this.tracer.info({ retry: async () => { await null; } })"), ""],
  ]);
});

it("refuses to compare a received object with a constant that a sender may have, also in an opaque role", () => {
  const top = `import { audit, USD, type Currency } from "./currencies.js"; interface Options { readonly n: number }
    export const OPEN: Options = { n: 1 }; const SENT: Options = { n: 2 }; const OWN: Options = { n: 3 };
    const HIDDEN: Options = { n: 4 }; export function hidden(): Options { return HIDDEN; }
    type Id = string & { readonly brand: true }; export const ROOT = "root" as Id;`;
  const defaulting = (name: string): string =>
    `@Ask() is({ options = ${name} }: { options?: Options }): number { return options === ${name} ? 1 : 0; }`;
  const opaque = "@Ask() other(m: { n: number }): void { audit(m); }";
  expectErrors(top, [
    [defaulting("OPEN"), "RVN179"],
    [defaulting("HIDDEN"), "RVN179"],
    [defaulting("SENT"), "RVN179"],
    ["@Ask() get(_m: {}): Options { return SENT; }", ""],
    [defaulting("OWN"), ""],
    [`${opaque} ${defaulting("OWN")}`, ""],
    [
      `${opaque} isOpen(o: Options): boolean { return o === OPEN; }
      @Ask() is(m: { o: Options }): boolean { return this.isOpen(m.o); }`,
      "RVN179",
    ],
    ["@Ask() is(m: { o: Options }): boolean { audit(m); const { o } = m; return o === OPEN; }", "RVN179"],
    ["@Ask() is(m: { o?: Options }): boolean { audit(m); return (m.o ?? OPEN) === OPEN; }", "RVN179"],
    ["@Ask() is(m: { currency: Currency }): boolean { return m.currency === USD; }", "RVN179"],
    ["@Ask() is({ currency = USD }: { currency?: Currency }): boolean { return currency === USD; }", "RVN179"],
    ["@Ask() is(m: { id: Id; o: Options }): boolean { audit(m); return m.id === ROOT && m.o.n === OPEN.n; }", ""],
  ]);
});

it("refuses to compare the argument of a service's method with its exported default", () => {
  const service = (name: string): string => `@Service() export class Notes {
    private readonly seen = new Map<string, boolean>();
    @Ask() async note(id: string, options = ${name}): Promise<void> { this.seen.set(id, options === ${name}); } }`;
  const codesOf = (name: string): readonly string[] => {
    const source = `import { Ask, Service } from "riven"; export const OPEN = { n: 1 }; const OWN = { n: 2 };
      ${service(name)}`;
    const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
    return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
  };
  expect([codesOf("OPEN"), codesOf("OWN")]).toEqual([["RVN179"], []]);
});

it("refuses to compare two stored results of a look-up", () => {
  const top = `import { currencyOf, registry, type Currency } from "./currencies.js"; const KNOWN = [{ code: "a" }];
    const known = pure((code: string): Currency => Reflect.get(KNOWN, code));
    const parse = pure((code: string): Currency => Reflect.get({ [code]: { code } }, code));`;
  const storing = (lookUp: string, test: string): string => `
    @Durable() private readonly paid = new Map<string, Currency>();
    @Ask() pay(m: { id: string; code: string }): void { this.paid.set(m.id, ${lookUp}(m.code)); }
    @Ask() is(m: { a: string; b: string }): boolean { const [a, b] = [this.paid.get(m.a), this.paid.get(m.b)]; return ${test}; }`;
  expectErrors(top, [
    [storing("currencyOf", "a === b"), "RVN179"],
    [storing("registry.find", "[a].includes(b)"), "RVN179"],
    [storing("known", "a === b"), "RVN179"],
    [storing("currencyOf", "a?.code === b?.code"), ""],
    [storing("parse", "a === b"), ""],
  ]);
});

it("partitions a durable copy of the elements of a match, but not of its other properties", () => {
  const storing = (...values: readonly string[]): readonly string[] =>
    codesWithPlan(
      `@Durable() private readonly found = new Map<string, unknown[]>();
      @On() go(m: { k: string }): void {
        const match = /(a)(b)/d.exec(m.k);
        if (match) this.found.set(m.k, [${values.join()}]);
      }`,
      '{ main: { by: "k", into: 2 } }',
    );
  expect(storing("[...match]", "match.slice(1)", "Array.from(match)")).toEqual([]);
  expect(storing("Object.values(match)")).toEqual(["RVN315"]);
});

it("keeps the aliases of received and frozen records that code compares after a restart", async () => {
  const protocol = `${IMPORTS} @Role({ external: true }) export abstract class Client {}
    @Role() export class Queue {
      @Durable() private readonly byId = new Map<string, { id: string }>();
      @Durable() private readonly order: { id: string }[] = [];
      private store(job: { id: string }): void { this.byId.set(job.id, job); this.order.push(job); }
      @Ask() add(m: { job: { id: string } }): void { this.store(m.job); }
      @Ask() create(m: { id: string }): void { this.store(Object.freeze({ id: m.id })); }
      @Ask() places(_m: {}): number[] { return [...this.byId.values()].map((job) => this.order.indexOf(job)); }
    }`;
  const run = compileBothForms({ name: "queue", files: { "protocol.ts": protocol } });
  const data = temporaryDirectory("riven-data-");
  try {
    await run("original", (running) => running.ask("Queue.add", { job: { id: "a" } }), data.path);
    await run("original", (running) => running.ask("Queue.create", { id: "b" }), data.path);
    expect(await run("original", (running) => running.ask("Queue.places", {}), data.path)).toEqual([0, 1]);
  } finally {
    data.release();
  }
});

it("refuses a second name of an initial value that changes, and an array with named properties", () => {
  const capturing = (initial: string, write: string, read: string): string => `@Durable() private state = ${initial};
    private readonly read: () => unknown;
    constructor() { const { state } = this; this.read = () => ${read}; }
    @Ask() go(_m: {}): string { ${write}; return String(this.read()); }`;
  const storing = (value: string): string =>
    `@Durable() private last: readonly string[] = []; @Ask() go(m: { text: string }): void { this.last = ${value}; }`;
  expectErrors("const create = () => ({ n: 0 });", [
    [capturing("{ n: 0 }", "this.state.n++", "state.n"), "RVN187"],
    [capturing("[0]", "this.state.push(1)", "state.length"), "RVN187"],
    [capturing("new Uint8Array(1)", "this.state[0] = 1", "state[0]"), "RVN187"],
    [capturing("{ n: 0 }", "", "state.n"), ""],
    [capturing("{ n: 0 }", "this.state.n++", "this.state.n"), ""],
    ["@Durable() private a = { n: 0 }; private b = this.a; @Ask() go(_m: {}): number { return this.b.n++; }", "RVN187"],
    ["@Durable() private a = create(); private b = create(); @Ask() go(_m: {}): number { return this.b.n++; }", ""],
    [storing("m.text.match(/a/) ?? []"), "RVN179"],
    [storing("[...(m.text.match(/a/) ?? [])]"), ""],
    [storing("m.text.match(/a/g) ?? []"), ""],
  ]);
});

it("refuses a stored enum with a computed member", () => {
  const storing = (field: string): string => `@Durable() private ${field}; @Ask() go(_m: {}): void {}`;
  expectErrors('enum Size { Small = 1, Large = "large".length } enum Flag { Read = 1 << 0, Write = 1 << 1 }', [
    [storing("readonly sizes = new Map<string, { size: Size }>()"), "RVN179"],
    [storing("counts: Partial<Record<Size, number>> = {}"), "RVN179"],
    [storing("readonly most = new MaxReg(Size.Small)"), "RVN179"],
    [storing("size: number = Size.Large"), ""],
    [storing("flag: Flag = Flag.Read"), ""],
  ]);
});

it("refuses a refreshed timer that keeps a collection whose identity matters", () => {
  const restarting = (restart: string, test: string): string => `
    @Durable() private readonly log = new Map<string, { n: number }>();
    private readonly rooms = new Map<string, { tags: Set<string>; timer: NodeJS.Timeout }>();
    @Ask() open(m: { id: string }): void {
      const tags = new Set<string>();
      this.rooms.set(m.id, { tags, timer: setTimeout(() => { if (${test}) tags.clear(); }, 1) });
    }
    @Ask() touch(m: { id: string }): void { this.rooms.get(m.id)?.timer.${restart}(); }`;
  expectErrors("", [
    [restarting("refresh", "this.rooms.get(m.id)?.tags === tags"), "RVN188"],
    [restarting("close", "this.rooms.get(m.id)?.tags === tags"), ""],
    [restarting("refresh", "this.rooms.has(m.id)"), ""],
  ]);
});

it("refuses such a timer if only loans or logged rounds need views", () => {
  const rooms = `private readonly rooms = new Map<string, { tags: Set<string>; timer: NodeJS.Timeout }>();
    @On() open(m: { k: string }): void {
      const tags = new Set<string>();
      const timer = setTimeout(() => { if (this.rooms.get(m.k)?.tags === tags) tags.clear(); }, 1);
      this.rooms.set(m.k, { tags, timer });
    }
    @On() touch(m: { k: string }): void { this.rooms.get(m.k)?.timer.refresh(); }`;
  const loan = `private readonly sums = new Map<string, number>();
    @On() move(m: { k: string; to: string }): void { if (this.sums.delete(m.k)) this.sums.set(m.to, 1); }`;
  const round = `@Durable() private epoch = 0; @On() begin(_m: {}): void { this.epoch++; }
    @On() close(m: { k: string }): void { if (this.epoch > 1) this.rooms.delete(m.k); }`;
  expect(codesWithPlan(rooms, '{ main: { by: "k", into: 2 } }')).toEqual([]);
  expect(codesWithPlan(rooms + loan, '{ main: { by: "k", into: 2, borrows: ["move"] } }')).toEqual(["RVN188"]);
  expect(codesWithPlan(rooms + round, '{ main: { by: "k", into: 2 } }')).toEqual(["RVN188"]);
});

it("notices renumbered members of an enum in the keys of a record, and in a register", () => {
  const versions = { First: "Low, High", Appended: "Low, High, Top", Swapped: "High, Low" };
  const roles = Object.entries(versions).map(
    ([name, members]) => `enum Of${name} { ${members} } @Role() export class ${name} {
      @Durable() private counts: Partial<Record<Of${name}, number>> = {};
      @Durable() private literal = { [Of${name}.Low]: 0, [Of${name}.High]: 0 };
      @Durable() private readonly most = new MaxReg(Of${name}.Low);
      @Ask() go(_m: {}): void {} }`,
  );
  const schema = compileProject(openInMemory({ "protocol.ts": IMPORTS + roles.join("\n") })).schema as ProtocolSchema;
  const withoutMembers = JSON.parse(
    JSON.stringify(schema, (key, value: unknown) => (["member", "members"].includes(key) ? undefined : value)),
  ) as ProtocolSchema;
  const fits = (before: ProtocolSchema, role: string): readonly boolean[] =>
    Object.entries(before.roles["First"]?.durable ?? {}).map(([field, stored]) =>
      isWidening(
        { schema: stored, definitions: {} },
        { schema: schema.roles[role]?.durable[field] ?? stored, definitions: {} },
      ),
    );
  expect(fits(schema, "Appended")).toEqual([true, true, true]);
  expect(fits(schema, "Swapped")).toEqual([false, false, false]);
  // An earlier version of Riven recorded no members.
  expect(fits(withoutMembers, "First")).toEqual([true, true, true]);
});
