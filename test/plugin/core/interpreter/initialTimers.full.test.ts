/** The timers that a constructor starts, as handlers of their own. */
import { checkFixture } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { codesOf, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

const BY_KEY = '{ main: { by: "key", into: 3 } }';
const HITS = `private readonly hits = new Map<string, { n: number; at: number }>();
  @Ask() hit(m: { key: string }): number {
    const n = (this.hits.get(m.key)?.n ?? 0) + 1;
    this.hits.set(m.key, { n, at: Date.now() });
    return n;
  }
  private sweep(): void {
    const now = Date.now();
    for (const [key, { n, at }] of this.hits) if (at + 5 < now || n > 2) this.hits.delete(key);
  }`;
const SWEEP = "setInterval(() => this.sweep(), 5000)";
const IDLE = "setInterval(() => undefined, 9)";
const TELL = 'for (const client of this.clients) client.got({ text: "beat" });';
const TIMER = "ReturnType<typeof setTimeout>";
const CACHE = `export class Cache {
  private readonly counts = new Map<string, number>();
  private readonly timer: ${TIMER};
  constructor(period: number) {
    this.timer = setInterval(() => { for (const [key, n] of this.counts) if (n > 1) this.counts.delete(key); }, period);
  }
  hit(key: string): number { const n = (this.counts.get(key) ?? 0) + 1; this.counts.set(key, n); return n; }
  stop(): void { clearInterval(this.timer); }
}`;
const CACHED = "@Ask() hit(m: { key: string }): number { return this.first.hit(m.key); }";
const TWO_CACHES = `private readonly first = new Cache(5000); private readonly second = new Cache(7000); ${CACHED}
  @Ask() other(m: { key: string }): number { return this.second.hit(m.key); }`;
const ELECTION = `${HITS} private term = 0; private timer?: ${TIMER};
  constructor() { this.reset(); }
  private reset(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => { this.term++; this.reset(); }, 100 + Math.random() * 100);
  }
  @Ask() beat(): number { this.reset(); return this.term; }`;

describe("a partitioned role", () => {
  it.each([
    ["a sweep with a configurable period", "constructor(ms = 5000) { setInterval(() => this.sweep(), ms); }"],
    ["a sweep with a random period", "constructor() { setInterval(() => this.sweep(), 5000 + Math.random()); }"],
    [
      "a sweep that then throws",
      'constructor(bad = true) { setInterval(() => { this.sweep(); if (bad) throw new Error("no"); }, 5000); }',
    ],
    ["a bound method", "private readonly timer = setInterval(this.sweep.bind(this), 5000);"],
    ["an async callback", "constructor() { setInterval(async () => { this.sweep(); }, 5000); }"],
    ["two sweeps", `constructor() { ${SWEEP}; setInterval(() => this.hits.clear(), 9000); }`],
    [
      "an interval that only the application clears",
      `private timer = ${SWEEP}; close() { clearInterval(this.timer); }`,
    ],
    ["an interval that an argument enables", `constructor(isOn = true) { if (isOn) ${SWEEP}; }`],
    ["an interval that an argument disables", `constructor(isOn = false) { if (isOn) ${SWEEP}; }`],
    ["an interval that the constructor clears", `constructor() { clearInterval(${SWEEP}); }`],
    ["an interval that sends", `constructor() { setInterval(() => { ${TELL} }, 5000); }`],
    ["a timeout that sends", `constructor() { setTimeout(() => { ${TELL} }, 5000); }`],
    ["a timeout that logs", "constructor() { setTimeout(() => console.debug(this.hits.size), 5000); }"],
    [
      "an interval that clears itself",
      `constructor() { const t = setInterval(() => { clearInterval(t); ${TELL} }, 9); }`,
    ],
    [
      "an interval that a handler clears",
      `private t = setInterval(() => { ${TELL} }, 9); @On() stop(): void { clearInterval(this.t); }`,
    ],
  ])("may start %s", (_, members) => expectVerified(HITS + members, BY_KEY));

  it("may also be a singleton of its module", () => {
    const { files } = serverFixture(`${HITS} constructor() { this.begin(); } private begin() { ${SWEEP}; }`, BY_KEY);
    const protocol = `${files["protocol.ts"] ?? ""} export const server = new Server();`.replace(
      /private readonly clients.*?;/,
      "",
    );
    expect(checkFixture({ files: { ...files, "protocol.ts": protocol } }).errors).toEqual([]);
  });

  it("may sweep a durable collection", () => expectVerified(`@Durable() ${HITS} constructor() { ${SWEEP}; }`, BY_KEY));

  it.each([
    ["creates", "private readonly first = new Cache(5000);"],
    ["takes as a default", "constructor(private readonly first = new Cache(5000)) {}"],
  ])("may use a helper with an interval that it %s", (_, members) => expectVerified(members + CACHED, BY_KEY, CACHE));

  it.each([
    ["a sweep that a handler stops", `private t = ${SWEEP}; @On() stop(): void { clearInterval(this.t); }`, "RVN338"],
    [
      "a sweep that a handler starts",
      `private t?: ${TIMER}; @On() go(): void { this.t = ${SWEEP}; } @On() stop(): void { clearInterval(this.t); }`,
      "RVN338",
    ],
    ["a sweep that fires once", "constructor() { setTimeout(() => this.sweep(), 5000); }", "RVN338"],
    [
      "a captured collection",
      "constructor() { const { hits } = this; setInterval(() => hits.clear(), 5000); }",
      "RVN315",
    ],
    [
      "a captured counter",
      "constructor() { let i = 0; setInterval(() => { if (i++ > 1) this.hits.clear(); }, 5000); }",
      "RVN315",
    ],
    [
      "a captured draw",
      "constructor() { const r = Math.random(); setInterval(() => { if (r < 0.5) this.hits.clear(); }, 5000); }",
      "RVN315",
    ],
    ["intervals from a loop", `constructor() { for (const _ of [1, 2]) ${SWEEP}; }`, "RVN315"],
    [
      "intervals from a recursion",
      `constructor() { this.begin(2); } private begin(n: number): void { ${SWEEP}; if (n > 0) this.begin(n - 1); }`,
      "RVN315",
    ],
    ["an interval that starts by chance", `constructor() { if (Math.random() < 0.5) ${SWEEP}; }`, "RVN315"],
    [
      "an interval that is cleared by chance",
      `constructor() { const t = ${SWEEP}; if (Math.random() < 0.5) clearInterval(t); }`,
      "RVN315",
    ],
  ])("is refused for %s", (_, members, code) => {
    expect(codesOf(HITS + members, BY_KEY)).toEqual([code]);
  });

  it.each([
    ["an exception skips", `try { "x".repeat(Math.random() - 1.5); ${SWEEP}; } catch {}`],
    ["an exception starts", `try { if (Math.random() < 0.5) throw new Error("no"); } catch { ${SWEEP}; }`],
    ["a return in `try` skips", `(() => { try { "x".repeat(Math.random() - 1.5); return; } catch {} ${SWEEP}; })();`],
    ["a callback decides on", `if ([1].some(() => Math.random() < 0.5)) ${SWEEP};`],
    ["a callback delays", "[1, 2].forEach((n) => setInterval(() => this.sweep(), n + Math.random()));"],
  ])("is refused for an interval that %s by chance", (_, body) => {
    expect(codesOf(`${HITS} constructor() { ${body} }`, BY_KEY)).toEqual(["RVN315"]);
  });

  it.each([
    ["a generator", "void [...steps()];", `function* steps() { ${IDLE}; yield 1; }`],
    ["a reviver", `JSON.parse("1", () => ${IDLE});`, ""],
    ["a tag", "tag`x`;", `function tag(_: TemplateStringsArray) { ${IDLE}; }`],
    ["a getter", `Object.assign({}, { get x() { return ${IDLE}; } });`, ""],
    ["a proxy of the module", "void LAZY.x;", `const LAZY = new Proxy({ x: 1 }, { get: () => ${IDLE} });`],
    ["reflection", "Reflect.apply(setInterval, undefined, [() => undefined, 9]);", ""],
    ["a computed member of the global object", 'globalThis["setInterval"](() => undefined, 9);', ""],
  ])("is refused if %s starts a timer that shifts the numbers", (_, first, top) => {
    expect(codesOf(`${HITS} constructor() { ${first} ${SWEEP}; }`, BY_KEY, top)).toEqual(["RVN315"]);
  });

  it.each([
    ["a generator", "void [...steps()];", `function* steps() { ${IDLE}; yield 1; }`],
    ["a reviver", `JSON.parse("1", () => ${IDLE});`, ""],
    ["a computed member of the global object", 'globalThis["setInterval"](() => undefined, 9);', ""],
  ])("is refused if %s starts its only timer", (_, body, top) => {
    expect(codesOf(`${HITS} constructor() { ${body} }`, BY_KEY, top)).toEqual(["RVN315"]);
  });

  it("may run unanalysed code beside a module's sink that has timers", () => {
    const top = `import { sink } from "riven"; function* steps() { yield 1; }
      export const log = sink({ flush() { setTimeout(() => undefined, 9); } });`;
    expect(codesOf(`${HITS} constructor() { void [...steps()]; }`, BY_KEY, top)).toEqual([]);
  });

  it.each([
    ["inside `try`", `try { ${SWEEP}; } catch {}`, ""],
    ["after unanalysed code without timers", `void [...steps()]; ${SWEEP};`, "function* steps() { yield 1; }"],
    [
      "through an exported function, with a period from outside",
      "every(() => this.sweep(), Number(process.env.PERIOD));",
      `declare const process: { env: { PERIOD?: string } };
       export function every(task: () => void, period: number) { setInterval(task, period); }`,
    ],
  ])("may start a sweep %s", (_, body, top) => expectVerified(`${HITS} constructor() { ${body} }`, BY_KEY, top));

  it.each(["String(this.t)", "[this.t].join()"])("is refused for %s, which differs between partitions", (text) => {
    const members = `private t = setTimeout(() => { ${TELL} }, 9);
      @Ask() show(m: { key: string }): string { return ${text} + String(this.hits.has(m.key)); }`;
    expect(codesOf(HITS + members, BY_KEY)).toEqual(["RVN338"]);
  });
});

describe("a decoupled role", () => {
  it("runs each interval beside its helper", () =>
    expectVerified(
      TWO_CACHES,
      '{ rest: { moves: ["second"], by: "key", into: 2 }, main: { by: "key", into: 3 } }',
      CACHE,
    ));

  it("lets the plan name an interval", () =>
    expectVerified(TWO_CACHES, '{ rest: { moves: ["other", "constructor#2"] } }', CACHE));

  it("moves all intervals under the name of all timers", () =>
    expectVerified(
      `private seen = new Map<string, number>(); private n = 0;
      constructor() { setInterval(() => this.seen.clear(), 10); }
      @On() see(m: { key: string }): void { this.seen.set(m.key, 1); }
      @Ask() count(): number { return ++this.n; }`,
      '{ rest: { moves: ["see", "constructor#timers"] } }',
    ));

  it.each(['["hits"]', '["timer", "term"]'])("runs an election timer once if %s moves", (moves) =>
    expectVerified(ELECTION, `{ rest: { moves: ${moves} } }`),
  );

  it("counts the timers as reached, and may keep one in a field of any type", async () => {
    const fixture = serverFixture(ELECTION.replace(`timer?: ${TIMER}`, "timer: any"), '{ rest: { moves: ["hits"] } }');
    const { reach } = await verifyGenerated(fixture, checkFixture(fixture), 1500);
    expect(reach?.unreachedHandlers).toEqual(["Client.got"]);
  });

  it("keeps an interval with the state that it sweeps", () => {
    expect(codesOf(TWO_CACHES, '{ rest: { moves: ["other"] } }', CACHE)).toEqual(["RVN201"]);
  });

  it("keeps a timer with the handler that clears it", () => {
    const members = `private t = setInterval(() => { ${TELL} }, 9); @On() stop(): void { clearInterval(this.t); }`;
    expect(codesOf(members, '{ rest: { moves: ["stop"] } }')).toEqual(["RVN201"]);
  });

  it.each(["go", "constructor#1"])("moves no statement of %s that a callback runs", (handler) => {
    const members = `private n = 0; constructor() { setInterval(() => this.tell(), 5000); } @On() go(): void { this.tell(); }
      private tell(): void { const n = ++this.n; for (const client of this.clients) client.got({ text: String(n) }); }`;
    expect(codesOf(members, `{ rest: { moves: ["${handler} -> Client.got"] } }`)).toEqual(["RVN209"]);
  });
});

it("lets an interval stand for a later one if an argument can disable it", () => {
  const members = `private a = 0; private b = 0; @Ask() read(): number { return this.a + this.b; }
    constructor(isOn = true) { if (isOn) setInterval(() => this.a++, 9); setInterval(() => this.b++, 9); }`;
  const server = checkFixture(serverFixture(members, "{}")).protocol.roles.find(({ name }) => name === "Server");
  const written = server?.handlers.map(({ name, body }) => [
    name,
    body?.effects.flatMap((effect) => (effect.kind === "write" ? effect.cell.field : [])),
  ]);
  expect(written).toEqual([
    ["read", []],
    ["constructor#1", ["a", "b"]],
    ["constructor#2", ["b"]],
  ]);
});

it("counts the timers of a constructor as reached once one has fired", async () => {
  const fixture = serverFixture(`${HITS} constructor() { setTimeout(() => { ${TELL} }, 9); }`, BY_KEY);
  const { reach } = await verifyGenerated(fixture, checkFixture(fixture), 1500);
  expect(reach?.unreachedHandlers).toEqual([]);
});

describe("a durable helper", () => {
  const queue = (start: string): string => `export class Queue {
    list: number[] = [];
    constructor() { ${start} }
    async loop(): Promise<void> { await null; this.sweep(); }
    sweep(): void { this.list = this.list.filter((n) => n > 0); }
  }`;
  const members = (start: string): string => `@Durable() private readonly queue = new Queue();
    constructor() { ${start} }
    @On() add(m: { n: number }): void { this.queue.list.push(m.n); }`;

  it.each([
    ["its own timer", SWEEP, ""],
    ["its own timers from a loop", `for (const _ of [1, 2]) ${SWEEP};`, ""],
    ["a bound method", "", "setInterval(this.queue.sweep.bind(this.queue), 9);"],
    ["a local", "", "const { list } = this.queue; setInterval(() => list.pop(), 9);"],
    ["its own timer, after unanalysed code", `Reflect.ownKeys(this); new Proxy(this, {}); ${SWEEP};`, ""],
    ["its own async loop", "void this.loop();", ""],
    ["an async call", "", "void (async (list: number[]) => { await null; list.pop(); })(this.queue.list);"],
    ["a record", "", "const held = { queue: this.queue }; setInterval(() => held.queue.sweep(), 9);"],
  ])("must not be captured by %s", (_, inHelper, inRole) => {
    expect(codesOf(members(inRole), "{ main: {} }", queue(inHelper))).toEqual(["RVN188"]);
  });

  it("may be reached through the role", () =>
    expectVerified(members("setInterval(() => this.queue.sweep(), 5000);"), "{ main: {} }", queue("")));
});

it.each([
  ["const { queue } = this; setInterval(() => { for (const job of queue) job.n++; }, 9);", true],
  ["void this.drain(this.queue);", true],
  [
    "const all = (function* (q) { yield* q; })(this.queue); setInterval(() => { for (const job of all) job.n++; }, 9);",
    true,
  ],
  ["const all = (function* () { yield 1; })(); setInterval(() => void all.next(), 9);", false],
  ["void this.drain();", true],
  ["setInterval(() => void this.drain(), 9);", false],
])("decides whether `%s` reaches durable entries through a captured volatile list", (start, isRefused) => {
  const members = `@Durable() private readonly jobs = new Map<string, { n: number }>();
    private readonly queue: { n: number }[] = [];
    constructor() { ${start} }
    async drain(queue?: { n: number }[]): Promise<void> { await null; for (const job of queue ?? this.queue) job.n++; }
    @On() add(m: { key: string }): void { const job = { n: 0 }; this.jobs.set(m.key, job); this.queue.push(job); }`;
  expect(codesOf(members, "{ main: {} }").includes("RVN188")).toBe(isRefused);
});

it("refuses a timer that keeps the initial value of a durable constant", () => {
  const members = `@Durable() private readonly node = { id: Math.random() };
    constructor() { const { node } = this; setInterval(() => console.log(node.id), 9); }`;
  expect(codesOf(HITS + members, "{ main: {} }")).toEqual(["RVN188"]);
});
