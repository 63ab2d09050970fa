/** Helpers that the constructor creates only for some arguments, and records that group collections. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const CLASSES = `
  export class Counts { private n = new Map<string, number>(); hit(k: string) { return this.n.set(k, (this.n.get(k) ?? 0) + 1).get(k); } }
  export class Seen { private seen = new Set<string>(); hit(k: string) { const was = this.seen.has(k); this.seen.add(k); return was; } }
  export class Total { private n = 0; hit(_: string) { return ++this.n; } }`;
const HIT = "@On() hit(m: { k: string }, from: Ref<Client>): void { from.got({ text: String(this.c?.hit(m.k)) }); }";
const BY_KEY = '{ main: { by: "k", into: 3 } }';
const OPTIONAL = "private c: Counts | undefined; constructor(on = true) { if (on) this.c = new Counts(); }";

it.each([
  ["may be missing", OPTIONAL],
  ["is null", "@Durable() private c: Counts | null = null; constructor(on = false) { if (on) this.c = new Counts(); }"],
  [
    "is one of two strategies",
    "private c: Counts | Seen; constructor(on = true) { if (on) this.c = new Counts(); else this.c = new Seen(); }",
  ],
])("partitions the state of a helper that %s", (_, members) => expectVerified(members + HIT, BY_KEY, CLASSES));

it.each([
  [
    "may have state without keys",
    "private c: Counts | Total; constructor(on = true) { if (on) this.c = new Total(); else this.c = new Counts(); }",
    "RVN301",
  ],
  [
    "depends on a draw",
    "private c?: Counts; constructor() { if (Math.random() < 0.5) this.c = new Counts(); }",
    "RVN315",
  ],
  ["a handler creates", `${OPTIONAL} @On() start(m: { k: string }): void { this.c ??= new Counts(); }`, "RVN302"],
  ["a handler removes", `${OPTIONAL} @On() stop(m: { k: string }): void { this.c = undefined; }`, "RVN302"],
])("refuses to partition a helper that %s", (_, members, code) => {
  expect(codesOf(members + HIT, BY_KEY, CLASSES)).toEqual([code]);
});

describe("a helper that a missing field might have held too", () => {
  const SERVICES = `${CLASSES} export class Service { constructor(readonly counts: Counts) {} } export class Idle {}`;
  const hit = (path: string): string => HIT.replace("c?", path);

  it.each([
    [
      "a field",
      "private c?: Counts; private d = new Counts(); constructor(on = false) { if (on) this.c = this.d; }",
      "d",
    ],
    [
      "a required service",
      `private audit?: Service; private main = new Service(new Counts());
      constructor(on = false) { if (on) this.audit = new Service(this.main.counts); }`,
      "main.counts",
    ],
    [
      "a service beside a strategy",
      `private audit: Service | Idle; private main = new Service(new Counts());
      constructor(on = false) { this.audit = on ? new Service(this.main.counts) : new Idle(); }`,
      "main.counts",
    ],
  ])("is named by %s that always holds it", (_, members, path) =>
    expectVerified(members + hit(path), BY_KEY, SERVICES),
  );

  it("is an ordinary object if each of its paths may be missing", () => {
    const members = `private c?: Counts; private d?: Counts;
      constructor(on = false) { const counts = new Counts(); if (on) this.c = counts; else this.d = counts; }`;
    expect(codesOf(members + hit("d?"), BY_KEY, SERVICES)).toEqual(["RVN302"]);
  });

  it("is not replicated if a closure may change it where the runtime cannot see the change", () => {
    const members = (
      optional: string,
    ): string => `private total?: Total; private c = new Counts(); private next: () => number;
      constructor(on = false) { const total = new Total(); this.next = () => total.hit(""); ${optional} this.total = total; }
      @Ask() draw(m: { fails: boolean }): number { const n = this.next(); if (m.fails) throw new Error("no"); return n; }`;
    expect(codesOf(members("if (on)") + HIT, BY_KEY, CLASSES)).not.toEqual([]);
    expect(codesOf(members("") + HIT, BY_KEY, CLASSES)).toEqual([]);
  });
});

it.each([
  ["counts through both", "this.service.counts.hit(m.k)"],
  ["keeps a metric through the longer one", "this.service.total.hit(m.k)"],
])("verifies a role that has two paths to a helper, and %s", (_, statement) =>
  expectVerified(
    `private readonly c = new Counts(); private readonly total = new Total(); private readonly service = new Service(this.c, this.total);
    @On() hit(m: { k: string }, from: Ref<Client>): void { ${statement}; from.got({ text: String(this.c.hit(m.k)) }); }`,
    BY_KEY,
    `${CLASSES} export class Service { constructor(readonly counts: Counts, readonly total: Total) {} }`,
  ),
);

it.each([
  [
    "a closure captures after the constructor has checked an argument",
    `private readonly c: Counts; private readonly count: (k: string) => unknown;
    constructor(limit = 1) { const c = new Counts(); if (limit < 1) throw new Error("no"); this.c = c; this.count = (k) => c.hit(k); }`,
  ],
  [
    "the constructor adds to a copy of its options",
    `private readonly c: Counts;
    constructor(given: { c?: Counts } = {}) { const options = Object.assign({}, given); options.c = options.c || new Counts(); this.c = options.c; }`,
  ],
  [
    "is a default export",
    "private readonly c: Seen | Exported; constructor(given?: Exported) { this.c = given ?? new Seen(); }",
  ],
])("partitions the state of a helper that %s", (_, members) =>
  expectVerified(members + HIT, BY_KEY, `${CLASSES} export default class Exported extends Counts {}`),
);

it("points at the statement that has put a collection into two fields", () => {
  const members = `private old = new Map<string, number>(); private active = new Map<string, number>();
    @On() hit(m: { k: string }): void { this.old.delete(m.k); this.active.set(m.k, 1); }
    @Every(10) rotate(): void { this.old = this.active; }`;
  const fixture = serverFixture(members, BY_KEY);
  const [error] = checkFixture(fixture).errors;
  const marked = error && fixture.files[error.span.file]?.slice(error.span.start, error.span.end);
  expect([error?.code, marked, error?.help]).toEqual([
    "RVN302",
    "this.old = this.active",
    expect.stringContaining("loop"),
  ]);
});

it("reports only the async function of a constructor, although its objects then make other code opaque", () => {
  const members = `private readonly c: Ticking;
    constructor() { const options: { c?: Ticking } = Object.assign({}, {}); options.c = new Ticking(); void options.c.start(); this.c = options.c; }`;
  const top = `${CLASSES} export class Ticking extends Counts { async start() { await 0; this.hit(""); } }`;
  const { files } = serverFixture(members + HIT, BY_KEY, top);
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": files["protocol.ts"] ?? "" }));
  expect(diagnostics.map(({ code, help }) => [code, help])).toEqual([["RVN185", expect.stringContaining("@OnStart")]]);
});

describe("a helper that code without a visible function has captured", () => {
  const members = (ids: string): string => `private c = new Counts(); private total: Total;
    private ids: { readonly next: number };
    constructor() { const total = new Total(); this.total = total; this.ids = ${ids}; }
    @Ask() draw(m: { fails: boolean }): number { const n = this.ids.next; if (m.fails) throw new Error("no"); return n; }
    ${HIT}`;
  const NEXT = 'get next() { return total.hit(""); }';

  it.each([
    ["a class", `new (class { ${NEXT} })()`],
    ["a base class", `(() => { class Base { ${NEXT} } return new (class extends Base {})(); })()`],
  ])("is not replicated if the members of %s change it, because the runtime cannot see the change", (_, ids) => {
    expect(codesOf(members(ids), BY_KEY, CLASSES)).toEqual(["RVN301"]);
    const { files } = serverFixture(members(ids), BY_KEY, CLASSES);
    const { diagnostics } = compileProject(openInMemory({ "protocol.ts": files["protocol.ts"] ?? "" }));
    expect(diagnostics.map(({ code }) => code)).toEqual(["RVN180"]);
  });

  it.each([
    ["alone", `{ ${NEXT} }`],
    ["beside a function", `Object.freeze({ reset: () => 0, ${NEXT} })`],
  ])("is replicated if the getter of a literal changes it, %s", (_, ids) =>
    expectVerified(members(ids), BY_KEY, CLASSES),
  );

  it("is replicated if an instance holds it in a property", () =>
    expectVerified(
      members("new Ids(total)"),
      BY_KEY,
      `${CLASSES} export class Ids { constructor(private total: Total) {} get next() { return this.total.hit(""); } }`,
    ));
});

describe("a helper that a closure has captured", () => {
  const members = (
    stats: string,
  ): string => `private c = new Counts(); private stats: Stats; private next: () => number;
    constructor() { const stats = ${stats}; this.stats = stats; this.next = () => stats.drawn.push(1); }
    @Ask() draw(m: { fails: boolean }): number { const n = this.next(); if (m.fails) throw new Error("no"); return n; }
    @Ask() hit(m: { k: string }): string { return [this.c.hit(m.k), this.stats.drawn.length].join(); }`;
  const top = `${CLASSES} export class Stats { drawn: number[] = []; }`;

  it("is replicated although its class has no methods", () => expectVerified(members("new Stats()"), BY_KEY, top));

  it("is not replicated if it is frozen, because the runtime then cannot see a change to its parts", () =>
    expect(codesOf(members("Object.freeze(new Stats())"), BY_KEY, top)).toEqual(["RVN301"]));
});

it("finds a default export among the durable classes", () => {
  const members = `@Durable({ classes: () => [Room] }) private readonly rooms = new Map<string, Room>();
    @On() open(m: { k: string }): void { this.rooms.set(m.k, new Room()); }`;
  expect(codesOf(members, BY_KEY, "export default class Room { n = 0; bump() { return ++this.n; } }")).toEqual([]);
});

describe("a record that groups collections", () => {
  const STATE = "s = { hits: new Map<string, number>(), step: 2, total: 0, counts: new Counts() };";
  const BUMP = `@Ask() bump(m: { k: string }): number {
    const { hits, step } = this.s;
    hits.set(m.k, (hits.get(m.k) ?? 0) + step);
    return hits.get(m.k)!;
  }`;
  const also = (body: string): string => `@Ask() also(m: { k: string; other: string }): unknown { ${body} }`;

  it.each([
    ["a setting", STATE],
    [
      "a counter that is only logged",
      STATE + also("this.s.total++; if (this.s.total < 0) console.log(this.s.total); return 0;"),
    ],
    ["a map that is replaced", `${STATE} @On() reset(_: { k: string }): void { this.s.hits = new Map(); }`],
    ["a store", STATE + also("return this.s.counts.hit(m.k);")],
    ["a map that is counted", `${STATE} @Ask() size(): number { return this.s.hits.size; }`],
    [
      "a durable map that is swept",
      `@Durable() ${STATE} @Every(50) sweep(): void { for (const [k, n] of this.s.hits) if (n > 2) this.s.hits.delete(k); }`,
    ],
    [
      "a further record",
      `private db = { inner: { hits: new Map<string, number>(), step: 1 } }; private get s() { return this.db.inner; }`,
    ],
  ])("is partitioned although it holds %s", (_, members) => expectVerified(members + BUMP, BY_KEY, CLASSES));

  it("is not counted on all partitions if it is an argument, which may have entries", () => {
    const members = `constructor(private s = { hits: new Map<string, number>(), step: 2 }) {}
      @Ask() size(): number { return this.s.hits.size; }`;
    expect(codesOf(members + BUMP, BY_KEY, CLASSES)).toEqual(["RVN340"]);
  });

  it.each([
    ["changes a part without a key", also("this.s.hits.delete(m.k); return ++this.s.total;")],
    [
      "uses a second field for it",
      "private t = this.s;" + also("this.s.hits.delete(m.k); return this.t.hits.get(m.other);"),
    ],
    ["copies it", also("this.s.hits.delete(m.k); return { ...this.s }.hits.get(m.other);")],
  ])("is not partitioned if a handler %s", (_, members) => expectCaught(STATE + members + BUMP, BY_KEY, CLASSES));
});

describe("a durable value that no handler writes", () => {
  const members = (
    setting: string,
    get: string,
  ): string => `@Durable() private s = { hits: new Set<string>(), ${setting} };
    @Durable() private version = 1;
    @Ask() put(m: { k: string }): void { this.s.hits.add(m.k); }
    @Ask() get(m: { k: string }): unknown { return ${get}; }`;
  const MOVED = '{ reader: { moves: ["get"] } }';

  it.each([
    ["a property", "by every partition", "this.s.limit", BY_KEY, []],
    ["a property", "by another component", "this.s.limit", MOVED, ["RVN183"]],
    ["a primitive field", "by another component, which then stores it", "this.version", MOVED, []],
    ["neither", "by another component", "m.k", MOVED, []],
  ])("checks a plan in which %s is read %s", (_, __, get, plan, codes) => {
    expect(codesOf(members("limit: 2", get), plan)).toEqual(codes);
  });

  it("includes the class of an instance", () => {
    const top = "export class Tariff { fee(): number { return 1; } }";
    expect(codesOf(members("tariff: new Tariff()", "this.s.tariff.fee()"), MOVED, top)).toEqual(["RVN183"]);
  });

  it("prevents partitioning if each partition would store another one", () => {
    expect(codesOf(members("since: Date.now()", "0"), BY_KEY)).toEqual(["RVN301"]);
  });
});

it.each([
  ["a record", "private s = { a: new Set<string>(), b: new Set<string>() };", "this.s"],
  ["the role", "private a = new Set<string>(); private b = new Set<string>();", "this"],
])("lets a handler fetch from %s a collection that only another component uses", (_, fields, holder) => {
  const handlers = ["a", "b"].map(
    (name) =>
      `@Ask() ${name}Add(m: { k: string }): number { const { a, b } = ${holder}; return ${name}.add(m.k).size; }`,
  );
  return expectVerified(fields + handlers.join(""), '{ other: { moves: ["bAdd"] } }');
});
