/** Each idiom of a keyed service that the compiler partitions has a twin that it must report. */
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { clocked, codesOf, COUNT, diagnosticsOf, filesOf, NOW, type Service } from "./services.ts";

afterAll(removeScratchFolder);

const money = (members = ""): Service => ({
  top: `export class Money {
    static readonly ZERO = new Money(0);
    private constructor(public cents: number) {}
    plus(cents: number): Money { return new Money(this.cents + cents); }
    ${members}
  }
  export class Account { balance = Money.ZERO; }`,
  fields: "@Durable({ classes: () => [Account, Money] }) private readonly accounts = new Map<string, Account>();",
  body: `if (!this.accounts.has(m.k)) this.accounts.set(m.k, new Account());
    const account = this.accounts.get(m.k)!;
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    if (m.n > 1) account.balance = account.balance.plus(m.n);
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    return account.balance.cents;`,
});

const missing = (argument: string, result: string): Service => ({
  top: 'import { NotFoundException } from "@nestjs/common";',
  body: `try { if (!this.counts.has(m.k)) throw new NotFoundException(${argument}); }
    catch (e) { ${COUNT} return e instanceof NotFoundException && ${result}; }
    throw new NotFoundException();`,
});

const failing = (statement: string): Service => ({
  top: `export class Failure extends Error {
    constructor() { super("failed"); this.name = "Failure"; Object.setPrototypeOf(this, Failure.prototype); }
    keyFor(k: string): string { return k; }
  }
  export class Missing extends Failure {
    constructor() { super(); this.name = "Missing"; Object.setPrototypeOf(this, Missing.prototype); }
    override keyFor(_: string): string { return "missing"; }
  }`,
  body: `if (m.n < 0) { ${statement} } ${COUNT} return 0;`,
});

const caughtList = (result: string): Service => ({
  top: "class Failed extends Error { constructor(readonly all: number[]) { super(); } }",
  body: `try { if (m.n < 0) throw new Failed([m.n]); } catch (e) { if (e instanceof Failed) return ${result}; }
    ${COUNT} return 0;`,
});

const LOGGER = 'import { Logger } from "@nestjs/common";';

const constructing = (statement: string): Service => ({
  top: "class Keys { of(k: string): string { return k; } }",
  fields: `constructor() { ${statement} } of(k: string): string { return new Keys().of(k); }`,
  body: "this.counts.set(this.of(m.k), m.n); return this.counts.get(this.of(m.k));",
});

const indexing = (statement: string): Service => ({
  body: `const order = [0]; ${statement} return this.counts.get(m.k);`,
});

const synchronous = (body: string): Service => ({
  fields: `@Ask() other(m: { k: string; n: number }): Promise<number> | number { ${body} }`,
  body: `${COUNT} return 0;`,
});

const child = (logger: string): Service => ({
  top: `import { pino } from "pino"; export const log = ${logger};`,
  fields: "private readonly log = log.child({ role: 1 });",
  body: `${COUNT} this.log.info(this.counts.size); return 0;`,
});

/** The class is exported, so the application may create it and call the arrow function. */
const withArrow = (arrow: string, table = 'enum Kind { A = "a", B = "b" }'): Service => ({
  top: `${table} export class Names { readonly of = ${arrow}; }`,
  body: `${COUNT} return this.counts.get(Kind.A === "a" ? m.k : "other");`,
});
const TABLE = 'const Kind: Record<string, any> = { A: "a" };';
const READER = '(k: string) => (k === "" ? Kind.A : () => Kind[k])';

const constant = (method: string): Service => ({
  top: `export class Amount {
    private text: string;
    constructor(value: any) { this.text = trimmed(value); }
    read(): string { ${method} }
  }
  import { pure } from "riven";
  const trimmed = pure((value: string): string => escape(value));
  const ZERO = new Amount("0");`,
  body: `${COUNT} return ZERO.read();`,
});

const logged = (callback: string): Service => ({
  fields: "private readonly stats = { hits: 0 };",
  body: `${COUNT} this.stats.hits++; return await Promise.reject(new Error("lost")).catch(${callback});`,
});

const injected = (key: string): Service => ({
  top: `export class Store {
    private readonly data = new Map<string, number>();
    add(key: string, n: number): number { return this.data.set(key, (this.data.get(key) ?? 0) + n).get(key)!; }
  }`,
  fields: "@Durable() private readonly store: Store; constructor(store = new Store()) { this.store = store; }",
  body: `return this.store.add(${key}, m.n);`,
});

const keyed = (key: string): Service => ({
  body: `this.counts.set(${key}, m.n); return this.counts.has(JSON.stringify([m.k, "a"]));`,
});

const withOptions = (clock: string): Service =>
  clocked(
    `private readonly o: { ttl?: number; ${clock}: () => number } = { clock: Math.random }`,
    "(this.o.clock ?? Date.now)()",
  );

const dated = (date: string): Service => ({
  fields: "private readonly dates = new Map<string, Date>();",
  body: `const date = ${date}; date.setUTCDate(date.getUTCDate() + m.n); this.dates.set(m.k, date); return date.getTime();`,
});
const COPIED_DATE = dated("new Date(this.dates.get(m.k) ?? 0)");

/** Uses a value before and after a change as keys, which are equal only if the change is harmless. */
const changed = (create: string, change: string, read: string): Service => ({
  body: `const x = ${create}; const key = m.k + ${read}; ${change}; this.counts.set(key, 1); return this.counts.has(m.k + ${read});`,
});

const labelled = (text: string, use: string): Service => ({
  top: `class Label { n = 0; constructor(readonly own: Map<string, number>) {} toString(): string { return ${text}; } toJSON(): string { return ${text}; } }`,
  body: `${COUNT} const label = new Label(${text.includes("own") ? "this.counts" : "new Map()"}); ${use}`,
});

const stored = (callback: string, call = "m.n", before = ""): Service => ({
  fields: `private readonly callbacks = new Map<string, (x: never) => unknown>();
    private readonly rows = new Map<string, { n: number }>();`,
  body: `const row = this.rows.get(m.k) ?? { n: 0 }; row.n++; this.rows.set(m.k, row);
    const result = this.callbacks.get(m.k)?.(${call} as never); ${before} this.callbacks.set(m.k, ${callback}); return result;`,
});
const CALLBACK = stored("(x: number) => this.counts.set(m.k, (this.counts.get(m.k) ?? m.n) + x).get(m.k)");

const copied = (copy: string, key: string): Service => ({
  top: "interface Order { owner: string; lines: { n: number }[] }",
  fields: "private readonly orders = new Map<string, Order>();",
  body: `const order: Order = ${copy}(this.orders.get(m.k) ?? { owner: m.k, lines: [] })${copy.includes("(") ? ")" : ""};
    for (const line of order.lines) line.n++;
    order.lines.push({ n: m.n }); order.owner = "all"; this.orders.set(${key}, order); return order.lines;`,
});

const tested = (key: string): Service => ({
  top: "class Card { charge(): void {} } class Cash { n = 0; }",
  body: `const paid = m.n > 1 ? new Card() : new Cash(); ${COUNT} if ("charge" in paid) this.counts.delete(${key}); return 0;`,
});

const locked = (wait: string): Service => ({
  fields: "private readonly tails = new Map<string, Promise<unknown>>();",
  body: `const run = ${wait}.then(async () => {
      if (this.counts.has(m.k)) return;
      await new Promise((resolve) => setTimeout(resolve, 1));
      this.counts.set(m.k, m.n);
    });
    this.tails.set(m.k, run); return await run;`,
});

const adapted = (key: string, clause = "implements Store"): Service => ({
  top: `export interface Store { add: (key: string, n: number) => Promise<number>; close?: () => void }
  export class Memory ${clause} {
    private readonly data = new Map<string, number>();
    async add(key: string, n: number): Promise<number> { return this.data.set(key, (this.data.get(key) ?? 0) + n).get(key)!; }
  }`,
  fields: "constructor(private readonly store: Store) {}",
  body: `return await this.store.add(${key}, m.n);`,
});

const queued = (whenFunction: string, whenList = ""): Service => ({
  fields: "private readonly locks: Record<string, 1 | (() => void) | (() => void)[] | undefined> = {};",
  body: `const lock = this.locks[m.k];
    if (lock === undefined) this.locks[m.k] = 1;
    else if (lock === 1) await new Promise<void>((resolve) => { this.locks[m.k] = resolve; });
    else if (lock instanceof Function) { lock(); this.locks[${whenFunction}] = []; }
    else await new Promise<void>((resolve) => { lock.push(resolve); ${whenList} });
    return 0;`,
});

const listed = (key: string): Service => ({
  fields: "private readonly lists = new Map<string, number | string[]>();",
  body: `const list = this.lists.get(m.k) ?? (m.n > 0 ? [] : 0); this.lists.set(m.k, list);
    (list as string[]).push("all"); return this.counts.set(${key}, m.n).has(m.k);`,
});

const EXPIRY = "new Date(JSON.parse(JSON.stringify({ due: [m.n] })).due).getTime() > 0";

const defaulted = (options: string): Service => ({
  top: `const DEFAULTS = { limit: 1 };
  export class Limiter { options = { limit: 0 }; reset(): void { this.options = ${options}; } }
  let shared: Limiter | undefined;
  export function limiter(): Limiter { return (shared ??= new Limiter()); }`,
  body: `${COUNT} return DEFAULTS.limit;`,
});

const bound = (key: string): Service => ({
  top: `export class Store { readonly seen = new Set<string>(); }
  export class Adding { constructor(readonly store: Store) {} use(k: string) { return this.store.seen.add(${key}).has(${key}); } }
  export class Removing { constructor(readonly store: Store) {} use(k: string) { return this.store.seen.delete(${key}); } }`,
  fields: `private readonly store = new Store(); private readonly use: (k: string) => boolean;
  constructor(adds: boolean) { const one = adds ? new Adding(this.store) : new Removing(this.store); this.use = one.use.bind(one); }`,
  body: "return this.use(m.k);",
});

const BANNING = `private bans(key: string, n: number): boolean {
  if (n === 0) return false;
  if (this.counts.has(key)) return true;
  if (n > 5) { this.counts.set(key, n); return true; }
  return false;
}`;

const returning = (value: string): Service => ({ body: `${COUNT} return ${value};` });

it.each<[idiom: string, accepted: Service, twin: Service, code: string]>([
  [
    "a test for a member of a timer",
    {
      body: `const t = setTimeout(() => {}, 1); if (typeof t === "object" && "unref" in t) t.unref(); ${COUNT} return 0;`,
    },
    returning('"size" in this.counts'),
    "RVN302",
  ],
  [
    "a test for a property of any data",
    returning('((x: unknown) => typeof x === "object" && x !== null && m.k in x)(structuredClone(JSON.parse(m.k)))'),
    returning("m.k in ((): void => {})"),
    "RVN315",
  ],
  ["defaults that a singleton copies", defaulted("{ ...DEFAULTS }"), defaulted("DEFAULTS"), "RVN315"],
  ["a method that is bound to one of two strategies", bound("k"), bound('"all"'), "RVN301"],
  ["a static instance", money(), money("clear(): void { this.cents = 0; }"), "RVN106"],
  ["a durable store that may be injected", injected("m.k"), injected('"all"'), "RVN301"],
  ["an exception of NestJS", missing("m.k", "e.message"), missing("{ message: m.k }", "e.message"), "RVN315"],
  ["the name of such an exception", missing("m.k", "e.name"), missing("m.k", "e.stack"), "RVN315"],
  ["its text", missing("m.k", "String(e)"), missing("m.k", '"status" in e'), "RVN315"],
  ["its class", missing("m.k", "true"), missing("m.k", "({ ...e })"), "RVN315"],
  ["a field with the result of a sink", child("sink(pino())"), child("pino()"), "RVN122"],
  [
    "a callback that only logs",
    logged('(e) => console.error("failed", e, this.stats)'),
    logged("(e) => (console.error(e), String(this.stats.hits))"),
    "RVN301",
  ],
  [
    "a random id in a compound key",
    keyed("JSON.stringify([m.k, randomUUID()])"),
    keyed("JSON.stringify([randomUUID(), m.k])"),
    "RVN3",
  ],
  [
    "a throw before a write",
    { body: `if (m.n < 0) throw new Error("no"); ${COUNT} return 0;` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a throw after a write on another branch",
    { body: `if (m.n > 5) { ${COUNT} } if (!(m.n > 5)) throw new Error("no"); return 0;` },
    { body: `if (!this.counts.has(m.k)) { ${COUNT} } if (m.n < 0) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a throw after a deletion that finds nothing",
    { body: `if (!this.counts.delete(m.k)) throw new Error("no"); ${COUNT} return 0;` },
    { body: `if (this.counts.delete(m.k)) throw new Error("no"); ${COUNT} return 0;` },
    "RVN173",
  ],
  [
    "a throw if a stored entry is missing",
    { body: `${COUNT} if (!this.counts.has(m.k)) throw new Error("no"); return 0;` },
    { body: `const had = this.counts.has(m.k); ${COUNT} if (!had) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a logger that is named after the class of the role",
    {
      top: LOGGER,
      fields: "private readonly log = new Logger(this.constructor.name);",
      body: `this.log.log(1); ${COUNT} return 0;`,
    },
    { fields: "private readonly label = this.constructor.name;", body: `${COUNT} return this.label;` },
    "RVN315",
  ],
  ...[
    "new.target.prototype",
    "(() => new.target)().prototype",
    "Object.getPrototypeOf(class extends (new.target as any) {}.prototype)",
    "this.constructor.prototype",
    "Object.getPrototypeOf(new Keys())",
    "Reflect.getPrototypeOf(class extends Keys {}.prototype)",
  ].map((prototype): [string, Service, Service, string] => [
    `a constructor that leaves \`${prototype}\` alone`,
    constructing("console.log(new.target.name);"),
    constructing(`(${prototype} as { of: unknown }).of = () => "all";`),
    "RVN315",
  ]),
  [
    "an index that may be missing",
    indexing("this.counts.set(m.k, [5, 6][order[m.n]!] ?? 0);"),
    indexing("this.counts.set([m.k][order[m.n]!] ?? 'none', 1);"),
    "RVN3",
  ],
  [
    "a read, but not a write, at an index that may be missing",
    indexing("this.counts.set(m.k, [5][order[m.n]!] ?? 0);"),
    indexing("const r: any = [0]; r[order[m.n]!] = 1; this.counts.set(r.undefined === 1 ? 'all' : m.k, 1);"),
    "RVN315",
  ],
  ...[
    "if (this.constructor !== Service) throw new Error('final');",
    "if (new.target.name !== 'Service') throw new Error('final');",
    "if (![`${new.target.name}!`].includes('Service!')) throw new Error('final');",
    "({ Service: [1] } as Record<string, number[]>)[new.target.name]!.length;",
    "const { name } = new.target; [...(function* () { if (name !== 'Service') throw new Error('final'); })()];",
    "(Reflect.get(new Keys(), 'constructor') as any).prototype.of = () => 'all';",
    "Reflect.apply(Object.getPrototypeOf, null, [new Keys()]).of = () => 'all';",
  ].map((statement): [string, Service, Service, string] => [
    `a constructor that only logs its class, unlike \`${statement}\``,
    constructing(
      "if ((new.target as unknown) === Keys) throw new Error('abstract'); console.log(`${new.target.name}!`);",
    ),
    constructing(statement),
    "RVN315",
  ]),
  [
    "the name of a role's class, unless a static member replaces it",
    constructing("console.log(new.target.name);"),
    { fields: "static name: any = {}; constructor() { console.log(new.target.name); }", body: `${COUNT} return 0;` },
    "RVN315",
  ],
  [
    "a setting that `Reflect.apply` does not receive",
    { top: "const F = { all: false };", body: "this.counts.set(F.all ? 'all' : m.k, 1); return this.counts.get(m.k);" },
    {
      top: "const F = { all: false }; Reflect.apply(Object.assign, null, [F, { all: true }]);",
      body: "this.counts.set(F.all ? 'all' : m.k, 1); return this.counts.get(m.k);",
    },
    "RVN315",
  ],
  [
    "a list in a caught error",
    caughtList("e.all.filter((x) => x < -1).map((x) => ({ x })).length"),
    caughtList("e.all.map((x) => this.counts.get(String(x))).length"),
    "RVN3",
  ],
  [
    "a test for a member of the library",
    { body: `if ("captureStackTrace" in Error) ${COUNT} return 0;` },
    { body: `if (m.k in Error) ${COUNT} return 0;` },
    "RVN315",
  ],
  [
    "error classes that set their prototypes",
    failing("throw new Missing();"),
    failing("return this.counts.get(new Missing().keyFor(m.k));"),
    "RVN3",
  ],
  [
    "a caught error that has set its prototype",
    failing("try { throw new Missing(); } catch (e) { return e instanceof Missing && e.keyFor(m.k); }"),
    failing("try { throw new Missing(); } catch (e) { return this.counts.get((e as Failure).keyFor(m.k)); }"),
    "RVN3",
  ],
  [
    "a change of the prototype of an error",
    failing("return this.counts.get(Object.setPrototypeOf(new Failure(), Failure.prototype).keyFor(m.k));"),
    failing("return this.counts.get(Object.setPrototypeOf(new Failure(), Missing.prototype).keyFor(m.k));"),
    "RVN3",
  ],
  [
    "a rejection before a write",
    synchronous(`if (m.n < 0) return Promise.reject(new Error("no")); ${COUNT} return 0;`),
    synchronous(`${COUNT} if (m.n < 0) return Promise.reject(new Error("no")); return 0;`),
    "RVN173",
  ],
  [
    "a rejection that an `async` handler returns",
    { body: `${COUNT} return Promise.reject(new Error("no"));` },
    synchronous(`${COUNT} return Promise.reject(new Error("no"));`),
    "RVN173",
  ],
  [
    "a rejection that an `async` function passes on",
    synchronous(`${COUNT} return (async () => Promise.reject(new Error("no")))();`),
    synchronous(`${COUNT} return (async () => { throw new Error("no"); })();`),
    "RVN173",
  ],
  [
    "a ban that a method reports",
    { fields: BANNING, body: "return this.bans(m.k, m.n) ? 1 : 0;" },
    { fields: BANNING, body: 'if (this.bans(m.k, m.n)) throw new Error("no"); return 0;' },
    "RVN173",
  ],
  [
    "a throw after a wait",
    { body: `${COUNT} await 0; throw new Error("no");` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return await 0;` },
    "RVN173",
  ],
  [
    "a throw in an awaited function",
    { body: `const fail = async () => { ${COUNT} throw new Error("no"); }; await fail(); return 0;` },
    { body: `const fail = () => { ${COUNT} throw new Error("no"); }; fail(); return 0;` },
    "RVN173",
  ],
  [
    "a throw in a loop that waits",
    { body: `for (;;) { ${COUNT} if (Date.now() > m.n) throw new Error("no"); await 0; }` },
    { body: `for (;;) { ${COUNT} if (Date.now() > m.n) throw new Error("no"); }` },
    "RVN173",
  ],
  [
    "a throw that is caught",
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch { return 1; } return 0;` },
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch (e) { ${COUNT} throw e; } return 0;` },
    "RVN173",
  ],
  ["an injected clock", NOW, clocked("private readonly now: () => number", "this.now()"), "RVN315"],
  [
    "a default that counts",
    NOW,
    clocked("private n = 0, private readonly now = () => this.n++", "this.now()"),
    "RVN301",
  ],
  [
    "a clock among options",
    withOptions("clock?"),
    clocked("private readonly o: { clock: () => number }", "this.o.clock()"),
    "RVN315",
  ],
  [
    "options with a default",
    withOptions("clock"),
    clocked("private readonly o: { ttl: number; clock: () => number }", "this.o.clock()"),
    "RVN315",
  ],
  ["a change to a copy of a date", COPIED_DATE, dated("this.dates.get(m.k) ?? new Date(0)"), "RVN315"],
  [
    "a date that changes between two keys",
    COPIED_DATE,
    changed("new Date(0)", "x.setTime(m.n)", "x.getTime()"),
    "RVN3",
  ],
  [
    "a change to a query",
    returning('((url) => (url.searchParams.set("k", m.k), url.href))(new URL("http://a"))'),
    changed('new URL("http://a")', 'x.searchParams.set("n", String(m.n))', "x.href"),
    "RVN3",
  ],
  [
    "a parsed date",
    returning("new Date(m.k).getTime() + Date.parse(m.k) > 0"),
    { top: 'const START = Date.parse("2024-01-01T00:00");', body: `${COUNT} return START;` },
    "RVN315",
  ],
  ["a number in English", returning('m.n.toLocaleString("en-US")'), returning("[m.n].toLocaleString()"), "RVN315"],
  [
    "a format",
    returning('new Intl.NumberFormat("en").format(m.n)'),
    returning("new Intl.NumberFormat().format(m.n)"),
    "RVN102",
  ],
  [
    "a random integer",
    returning("randomInt(1, 7)"),
    { body: `${COUNT} return this.counts.has(String(randomInt(7)));` },
    "RVN190",
  ],
  [
    "a computed expression",
    returning('new RegExp(m.k, "i").test("a")'),
    returning('new RegExp("a", m.k).test("a")'),
    "RVN315",
  ],
  [
    "a template",
    labelled("String(this.n)", "return `${label}`;"),
    labelled("String(this.n++)", "return `${label}`;"),
    "RVN315",
  ],
  [
    "a nested `toJSON`",
    labelled("String(this.n)", "return JSON.stringify({ label });"),
    labelled("String(this.own.size)", "return JSON.stringify({ label });"),
    "RVN3",
  ],
  [
    "a log of an instance",
    labelled("String(this.n)", "console.log(m.k, label, () => 0); return 0;"),
    labelled("String(this.n)", "console.log(m.k, { toString: () => String(this.counts.clear()) }); return 0;"),
    "RVN315",
  ],
  ["a stored function", CALLBACK, stored('(x: number) => void this.counts.set("all", x)'), "RVN301"],
  ["its argument", CALLBACK, stored("(x: string) => this.counts.delete(x)", "m.k"), "RVN3"],
  ["its variables", CALLBACK, stored("() => calls++", "0", "let calls = 0;"), "RVN315"],
  ["its objects", CALLBACK, stored("() => row.n++"), "RVN315"],
  ["a mutable argument", CALLBACK, stored("(x: { n: number }) => x.n++", "row"), "RVN315"],
  ["a mutable result", CALLBACK, stored("() => this.rows.get(m.k)"), "RVN315"],
  ["its draws", CALLBACK, stored("() => randomUUID()"), "RVN315"],
  ["a clone", copied("structuredClone", "m.k"), copied("structuredClone", "order.owner"), "RVN3"],
  [
    "a copy through JSON",
    copied("JSON.parse(JSON.stringify", "m.k"),
    copied("JSON.parse(JSON.stringify", "order.owner"),
    "RVN3",
  ],
  ["an interface whose methods are properties", adapted("m.k"), adapted('"all"'), "RVN301"],
  ["the class that implements it", adapted("m.k"), adapted("m.k", ""), "RVN315"],
  ["a test for a function", queued("m.k"), queued('"all"'), "RVN3"],
  ["the other branch of that test", queued("m.k"), queued("m.k", 'this.locks["all"] = 1;'), "RVN3"],
  ["`Function` only in that test", queued("m.k"), returning('new Function("") instanceof Function'), "RVN128"],
  ["a list that may be a number", listed("m.k"), listed("String((list as string[]).pop())"), "RVN3"],
  [
    "a date from parsed data",
    returning(EXPIRY),
    { top: "const START = new Date(JSON.parse('[\"2024-01-01T00:00\"]')).getTime();", body: `${COUNT} return START;` },
    "RVN315",
  ],
  [
    "a segment of any type beside the key",
    keyed("JSON.stringify([m.k, m.n > 0 ? undefined : JSON.parse(m.k)])"),
    keyed("JSON.stringify([m.n > 0 ? undefined : JSON.parse(m.k), m.k])"),
    "RVN3",
  ],
  [
    "a segment of any type, unless it is spread",
    keyed("JSON.stringify([m.k, m.k.split(',')])"),
    { body: "this.counts.set(JSON.stringify([...String(m.n).split('1'), m.k, ...m.k.split(',')]), 1); return 0;" },
    "RVN3",
  ],
  ["a test for a method", tested("m.k"), tested('"all"'), "RVN3"],
  ["a test under a lock", locked("(this.tails.get(m.k) ?? Promise.resolve())"), locked("Promise.resolve()"), "RVN172"],
  [
    "an arrow member that reads an enumeration",
    withArrow(READER.replace("Kind[k]", "Kind.B")),
    withArrow("() => Object.assign(Kind, { A: 1 })"),
    "RVN315",
  ],
  ...(
    [
      ["assigns to", '() => { Kind.A = "b"; }'],
      ["creates a function that assigns to", '() => () => { Kind.A = "b"; }'],
      ["chooses", '(k: string) => { (k === "" ? Kind : {}).A = "b"; }'],
      ["passes on", "(change: (table: object) => void) => change(Kind)"],
      ["has a generator that assigns to", '() => (function* () { Kind.A = "b"; })().next()'],
    ] as const
  ).map(([verb, twin]): [string, Service, Service, string] => [
    `an arrow member that reads a table, unless it ${verb} the table`,
    withArrow(READER, TABLE),
    withArrow(twin, TABLE),
    "RVN",
  ]),
  [
    "a table of primitives that an arrow member reads",
    withArrow(READER, TABLE),
    withArrow('() => { Kind.self.A = "b"; }', `${TABLE} Kind.self = Kind;`),
    "RVN",
  ],
  [
    "a constant whose method returns the result of a pure function",
    constant("return this.text;"),
    constant('return (this.text += "!");'),
    "RVN",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOf(accepted), codesOf(twin)]).toEqual([[], expect.arrayContaining([expect.stringContaining(code)])]);
});

it.each([
  ["shared-constant", money()],
  ["injected-durable-store", injected("m.k")],
  ["injected-clock", NOW],
  ["table-of-an-arrow-member", withArrow(READER, TABLE)],
  [
    "injected-console",
    {
      fields: "constructor(private readonly log: { info(text: string): void } = console) {}",
      body: `${COUNT} if (m.k === String(m.n).repeat(99)) this.log.info(m.k); return 0;`,
    },
  ],
  ["clock-in-a-constant", { top: "const DEFAULTS = { now: Date.now };", body: `${COUNT} return DEFAULTS.now();` }],
  ["copied-date", COPIED_DATE],
  ["random-integer", returning("randomInt(1, 7)")],
  ["stored-function", CALLBACK],
  ["test-for-a-function", queued("m.k")],
  ["list-or-number", listed("m.k")],
  ["date-from-parsed-data", returning(EXPIRY)],
  ["segment-of-any-type", keyed("JSON.stringify([m.k, m.n > 0 ? undefined : [m.n]])")],
])("verifies the rewrite of %s", async (name, service) => {
  const fixture = { name, files: filesOf(service) };
  const report = await verifyGenerated(fixture, checkFixture(fixture), 2500);
  expect(report.counterexample).toBeUndefined();
  expect(report.runs).toBeGreaterThan(0);
});

it.each([
  ["JSON.parse(m.k, (_, value) => value)", "parse without a reviver"],
  ["JSON.stringify(m, (_, value) => value)", "pass no replacer"],
  ["v4()", "`randomUUID`"],
])("says what to write in place of %s", (value, help) => {
  const diagnostics = diagnosticsOf({ ...returning(value), top: 'import { v4 } from "uuid";' });
  expect(diagnostics.map((one) => one.help)).toEqual([expect.stringContaining(help)]);
});

describe.each([true, false])("opaque code (with a plan: %p)", (hasPlan) => {
  it("is reported together with an unrelated error", () => {
    const top = 'import { v4 } from "uuid"; import { readFileSync } from "node:fs";';
    const fields = '@Ask() read(m: { k: string }): string { return readFileSync(m.k, "utf8"); }';
    const found = diagnosticsOf({ top, fields, body: `${COUNT} return v4();` }, hasPlan);
    expect(found.map(({ code }) => code)).toEqual(["RVN103", "RVN185"]);
    expect(found[1]?.help).toContain("`randomUUID`");
  });

  it("points at a cause that lies elsewhere", () => {
    const top = 'import { v4 } from "uuid"; const PREFIX = v4();';
    const [found] = diagnosticsOf({ top, body: `${COUNT} return PREFIX.length;` }, hasPlan);
    expect(found?.related.map(({ message }) => message)).toContain("the cause is here");
  });

  it("names a constructor that returns another object", () => {
    const fields = "constructor() { const all = globalThis as any; if (all.service) return all.service; }";
    expect(diagnosticsOf({ fields, body: "return 0;" }, hasPlan)[0]?.help).toContain("only initialise `this`");
  });
});

it.each([
  ["RVN335", "all(): string[] { return [...this.counts.keys()]; }"],
  ["RVN303", "both(m: { a: string; b: string }): boolean { return this.counts.has(m.a) && this.counts.has(m.b); }"],
])("blames the request that ignores the key (%s), and not the writers of its map", (code, method) => {
  const fields = `@Ask() ${method}
    private readonly seen = new Map<string, number>();
    @Ask() see(m: { k: string }): void { this.seen.set(m.k, 1); }
    @Ask() drop(m: { k: string }): void { this.seen.delete(m.k); this.counts.delete(m.k); }`;
  const found = diagnosticsOf({ fields, body: `${COUNT} return 0;` }).filter((one) => one.code !== "RVN186");
  const name = method.slice(0, method.indexOf("("));
  expect(found).toMatchObject([{ code, message: expect.stringContaining(`\`${name}\``) as string }]);
});

it("reports a reply that is not plain data", () => {
  const replying = (member: string): Service => ({
    top: `class Price { cents = 1; ${member} }`,
    fields: "@Ask() async price(m: { k: string }) { return { price: new Price() }; }",
    body: `${COUNT} return 0;`,
  });
  expect([codesOf(replying("")), codesOf(replying("half() { return this.cents / 2; }"))]).toEqual([[], ["RVN121"]]);
});

it("does not hint at an order that only reaches a log", () => {
  const first = "[...this.counts.keys()][0]";
  const codesFor = (body: string): readonly string[] => diagnosticsOf({ body }, false).map(({ code }) => code);
  expect(codesFor(`${COUNT} console.log(${first}); return 0;`)).toEqual([]);
  expect(codesFor(`${COUNT} return ${first};`)).toEqual(["RVN127"]);
});

it.each([
  ["counting(this.rows)", ["RVN187"]],
  ["(id: string) => counting(this.rows)(id)", []],
])("checks a durable helper for the closure `%s`", (closure, codes) => {
  const top = `export class Rows { private readonly ids = new Set<string>(); add(id: string) { this.ids.add(id); } }
    const counting = (rows: Rows) => (id: string) => rows.add(id);`;
  const fields = `@Durable() private readonly rows = new Rows(); private readonly count = ${closure};`;
  expect(codesOf({ top, fields, body: "return this.count(m.k);" })).toEqual(codes);
});

it.each(["this.lists.get(m.k)![m.n] = 1;", "await this.lists.get(m.k);"])(
  "does not blame `%s` for what a dynamic import may change",
  (use) => {
    const fields = `private readonly lists = new Map<string, number[]>();
      @Ask() async load(m: { k: string }) { this.lists.set(m.k, ((await import("node:crypto")) as any).constants); }`;
    expect(codesOf({ fields, body: `${use} return 0;` })).toEqual(["RVN128"]);
  },
);

it("says how to replace an AsyncLocalStorage", () => {
  const top = 'import { AsyncLocalStorage } from "node:async_hooks"; const context = new AsyncLocalStorage<string>();';
  const found = diagnosticsOf({ top, body: "return context.getStore();" });
  expect(found).toMatchObject([{ code: "RVN102", help: expect.stringContaining("as a parameter") as string }]);
});

it.each([
  ["Item, Items", 1],
  ["type Item, Items", 0],
  ["Items", 0],
])("offers to list a durable class only if it is a value in scope: `%s`", (names, fixes) => {
  const items = `export class Item { size(): number { return 1; } }
    export class Items { private readonly all = new Map<string, Item>(); add(id: string) { this.all.set(id, new Item()); } }`;
  const top = `import { ${names} } from "./items.ts";`;
  const files = filesOf({
    top,
    fields: "@Durable() private readonly items = new Items();",
    body: "return this.items.add(m.k);",
  });
  const { diagnostics } = compileProject(openInMemory({ ...files, "items.ts": items }));
  expect(diagnostics.find(({ code }) => code === "RVN181")?.fixes).toHaveLength(fixes);
});

it.each([
  ["one.seen.delete(id)", []],
  ['one.votes.get("a")?.add(id + "x")', ["RVN302"]],
])("decides whether the loop of a sweep changes its own collection by `%s`", (change, codes) => {
  const fields = `private readonly all = new Map<string, { votes: Map<string, Set<string>>; seen: Set<string> }>();
    @Ask() sweep(m: { user: string }): void {
      for (const one of this.all.values()) {
        const votes = one.votes.get(m.user);
        if (votes) for (const id of votes) ${change};
      }
    }`;
  const body = "this.all.set(m.k, { votes: new Map([[m.k, new Set([m.k])]]), seen: new Set() }); return 0;";
  expect(codesOf({ fields, body })).toEqual(codes);
});

it("blames the handler that prevents replicating a small table", () => {
  const fields = `private readonly members = new Set<string>();
    @Ask() join(m: { member: string }): void { this.members.add(m.member); }
    @Ask() announce(): void { this.counts.set(String(Date.now()), 0); }`;
  const [found] = diagnosticsOf({ fields, body: `${COUNT} setTimeout(() => undefined, 1); return this.members.size;` });
  expect(JSON.stringify(found)).toContain("`announce`");
});

it("accepts a function of `node:net` that only computes, behind `pure`", () => {
  const top =
    'import { pure } from "riven"; import { isIP } from "node:net"; const family = pure((ip: string) => isIP(ip));';
  expect(codesOf({ top, body: `${COUNT} return family(m.k);` })).toEqual([]);
});

it.each([
  ["HttpStatus.OK", []],
  ["HttpStatus.UNKNOWN", ["RVN315"]],
  ["statuses.OK", ["RVN315"]],
  ["nest.HttpStatus.OK", []],
  ["nest.statuses.OK", ["RVN315"]],
  ["(nest as unknown as { statuses: typeof HttpStatus }).statuses.OK", ["RVN315"]],
])("reads %s of a package only if its declaration gives the value", (member, codes) => {
  const top = 'import { HttpStatus, statuses } from "@nestjs/common"; import * as nest from "@nestjs/common";';
  expect(codesOf({ top, body: `${COUNT} return ${member};` })).toEqual(codes);
});

it.each([
  ["nothing else", "", "0", []],
  ["a handler", "", "SEEN.length", ["RVN315"]],
  ["the constructor", "private readonly seen = SEEN.length;", "this.seen", ["RVN315"]],
])("checks a sink in a field whose code changes a table that %s reads", (_, field, result, codes) => {
  const top = `const SEEN: string[] = [];
    class Audit { note(text: string): void { SEEN.push(text); } }`;
  const fields = `${field} private readonly audit = sink(new Audit());`;
  expect(codesOf({ top, fields, body: `${COUNT} this.audit.note(m.k); return ${result};` })).toEqual(codes);
});

it.each(["status", "statusCode"])("counts the reads of an error's `%s`, which the caller receives", (name) => {
  const rejecting = (key: string): Service => ({
    body: `const { counts } = this; if (m.n < 0) throw { get ${name}() { return counts.get(${key}); } }; ${COUNT} return 0;`,
  });
  expect(codesOf(rejecting("m.k"))).toEqual([]);
  expect(codesOf(rejecting('"other"'))).not.toEqual([]);
});

it("accepts `setImmediate` of `node:timers/promises`", () => {
  const top = 'import { setImmediate as later } from "node:timers/promises";';
  expect(codesOf({ top, body: `await later(); ${COUNT} return 0;` })).toEqual([]);
});

it("accepts `console.time` as a sink", () => {
  const top = "const terminal: any = console;";
  expect(codesOf({ top, body: `terminal.time(m.k); ${COUNT} terminal.timeEnd(m.k); return 0;` })).toEqual([]);
});

it("says how to replace a JSON module", () => {
  const files = filesOf({
    top: 'import limits from "./limits.json" with { type: "json" };',
    body: `${COUNT} return limits.max;`,
  });
  const { errors } = checkFixture({ files: { ...files, "limits.json": '{ "max": 5 }' } });
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("import it in `run.ts`")]);
});

it("does not take a part of a caught error for a payload", () => {
  const top = "class Invalid extends Error { path: string[] = []; }";
  const body =
    "try { throw new Invalid(); } catch (error) { if (error instanceof Invalid) error.path.push(m.k); } return 0;";
  expect(codesOf({ top, fields: "", body })).toEqual(["RVN315"]);
});

it("says how to replace `hasOwnProperty` on a table", () => {
  const service = (test: string): Service => ({
    fields: "private rows: Record<string, number> = {};",
    body: `if (${test}) return 1; this.rows[m.k] = m.n; return 0;`,
  });
  expect(diagnosticsOf(service("this.rows.hasOwnProperty(m.k)"))[0]?.help).toContain("Object.hasOwn(");
  expect(codesOf(service("Object.hasOwn(this.rows, m.k)"))).toEqual([]);
});

it.each([
  ['"b"', true],
  ['"1"', false],
  ["1", false],
])('decides whether "1" == %s never holds', (other, isNever) => {
  const body = `const one: unknown = "1"; return one == ${other} ? ++this.total : 0;`;
  expect(codesOf({ fields: "private total = 0;", body }).includes("RVN301")).toBe(!isNever);
});
