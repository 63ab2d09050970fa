/** The log does not store every value, and does not restore all of one. A plan must not depend on the difference. */
import { checkFixture, removeScratchFolder, type CheckedFixture } from "../../support/fixtures.ts";
import { codesOf, expectVerified, restartOf, serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_KEY = '{ main: { by: "k", into: 3 } }';

/** Stores `value` at the first message for a key, and answers the later ones with `use` of the stored `v`. */
function storing(type: string, value: string, use: string, decorator = "@Durable()"): string {
  return `${decorator} private readonly all = new Map<string, ${type}>();
    @On() go(m: { k: string; list: string[] }, from: Ref<Client>): void {
      const v = this.all.get(m.k);
      if (v === undefined) this.all.set(m.k, ${value});
      else from.got({ text: String(${use}) });
    }`;
}

describe("a change that a restart makes to a durable object", () => {
  const BYTES = "{ whole: Uint8Array; part: Uint8Array }";
  const INDICES = '(/b/d.exec("b") as unknown as { indices: object }).indices';
  const OVERLAPPING = "((whole) => ({ whole, part: whole.subarray(1) }))(new Uint8Array(4))";

  describe.each([
    ["a frozen list accepts an empty push", "string[]", "Object.freeze(m.list) as string[]", "v.push()"],
    ["a frozen record becomes writable", "{ n: number; l: string[] }", "Object.freeze({ n: 0, l: [] })", "v.n++"],
    ["a match loses its index", "string[]", '"ab".match(/b/) ?? []', "Object.keys(v).length"],
    ["the indices of a match lose their groups", "object", INDICES, "Object.keys(v).length"],
    ["a namespace of the library becomes empty", "unknown", "Math", "(v as Math).max(1, 2)"],
    ["overlapping bytes become writable", BYTES, OVERLAPPING, "(v.whole[1] = 1)"],
  ])("%s", (_, type, value, use) => {
    it("refuses the plan", () => {
      expect(codesOf(storing(type, value, use), BY_KEY)).toContain("RVN315");
    });

    it("does not concern volatile state", () => {
      expect(codesOf(storing(type, value, use, ""), BY_KEY)).toEqual([]);
    });
  });

  it.each([
    ["a received list that is only read", "string[]", "m.list", "v.length"],
    ["a received list that grows", "string[]", "m.list", 'v.push("x")'],
    ["a copy of a received list", "string[]", "[...m.list]", 'v.push("x")'],
  ])("accepts %s", async (_, type, value, use) => {
    await expectVerified(storing(type, value, use), BY_KEY);
  });

  it("refuses the plan if a prototype loses its methods", () => {
    const top = "class Tariff { fee(): number { return 1; } }";
    const members = (decorator: string): string =>
      storing("unknown", "Tariff.prototype", "(v as Tariff).fee()", decorator);
    expect(codesOf(members("@Durable()"), BY_KEY, top)).toEqual(["RVN315"]);
    expect(codesOf(members(""), BY_KEY, top)).toEqual([]);
  });

  it("accepts a view in a handler that stores no bytes", async () => {
    const members = `@Durable() private readonly all = new Map<string, Uint8Array>();
      @On() create(m: { k: string }): void { this.all.set(m.k, new Uint8Array(4)); }
      @On() go(m: { k: string }, from: Ref<Client>): void {
        const page = this.all.get(m.k);
        if (page === undefined) return;
        page[0] = 1;
        from.got({ text: page.subarray(1).join() });
      }`;
    await expectVerified(members, BY_KEY);
  });
});

describe("a write that the log refuses", () => {
  const MOVED = '{ store: { moves: ["all"], hold: true } }';
  const writing = (options: string, value: string): string => `private n = 0;
    @Durable(${options}) private readonly all = new Map<string, unknown>();
    @On() go(m: { k: string }, from: Ref<Client>): void {
      this.n++;
      from.got({ text: String(this.n) });
      this.all.set(m.k, ${value});
    }`;
  const CLASSES = "class A { n = 0; get(): number { return this.n; } } class B extends A {}";

  it("is not that of a typed array", () => expectVerified(writing("", "new Float64Array(2)"), MOVED));

  it.each(["() => [A].filter(() => false)", "(): (typeof A)[] => [B]"])("does not take %s to list A", (classes) => {
    expect(codesOf(writing(`{ classes: ${classes} }`, "new A()"), MOVED, CLASSES)).toContain("RVN181");
  });

  it.each(["classes: () => [B, A] as const", "classes() { return [A]; }"])("takes %s to list A", (option) => {
    expect(codesOf(writing(`{ ${option} }`, "new A()"), MOVED, CLASSES)).not.toContain("RVN181");
  });
});

describe("an identity that a restart changes", () => {
  const TOP = `const head = pure((bytes: Uint8Array): Uint8Array => new Uint8Array(bytes.buffer, 0, 2));`;
  const twice = (value: string): string => `((x) => [x, x])(${value})`;
  const cloning = (write: string): string => `((c) => (${write}, JSON.stringify(c)))(structuredClone(v))`;

  describe.each([
    ["a clone of a frozen record", "{ n: number }[]", twice("Object.freeze({ n: 1 })"), cloning("c[0]!.n = 5")],
    ["a clone of a date", "Date[]", twice("new Date(0)"), cloning("c[0]!.setTime(5)")],
  ])("%s", (_, type, value, use) => {
    it("restarts the partitions together", () =>
      expect(restartOf(storing(type, value, use), BY_KEY, TOP)).toBe("together"));
  });

  it("refuses a write to a view from a `pure` function", () => {
    const members = storing("Uint8Array[]", "((b) => [b, head(b)])(new Uint8Array(4))", "(v[0]![1] = 1)");
    expect(codesOf(members, BY_KEY, TOP)).toContain("RVN315");
  });

  it("restarts the partitions together if code compares the stored ids of peers", () => {
    const members = (use: string): string =>
      `private readonly nodes = peers(() => Client); ${storing("readonly string[]", "this.nodes.ids", use)}`;
    expect(restartOf(members("v === this.nodes.ids"), BY_KEY)).toBe("together");
    expect(restartOf(members("v.length"), BY_KEY)).toBe("alone");
  });

  it("accepts a changed clone of a stored payload", async () => {
    const members = `@Durable() private readonly all = new Map<string, { n: number; tags: string[] }>();
      @On() put(m: { k: string; value: { n: number; tags: string[] } }): void { this.all.set(m.k, m.value); }
      @On() go(m: { k: string }, from: Ref<Client>): void {
        const next = structuredClone(this.all.get(m.k) ?? { n: 0, tags: [] });
        next.n++;
        this.all.set(m.k, next);
        from.got({ text: String(next.n) });
      }`;
    await expectVerified(members, BY_KEY);
  });
});

describe("an alias that a restart separates", () => {
  const TOP = "const ONE = { n: 1 };";
  const [ONE, LIST] = ["{ n: number }", "{ n: number }[]"];
  const TWICE = "((x) => [x, x])(Object.freeze({ n: 1 }))";
  const OVERLAPPING = "((whole) => [whole, whole.subarray(0, 2)])(new Uint8Array(4))";
  const changing = (source: string, write = "c[0]!.n = 5"): string =>
    `((c) => (${write}, JSON.stringify(c)))(structuredClone(${source}))`;

  describe.each([
    ["a clone of a constant and its stored copy", ONE, "ONE", changing("[v, ONE]"), "together"],
    ["a clone of a clone", LIST, TWICE, changing("structuredClone(v)"), "together"],
    ["a clone of overlapping bytes", "Uint8Array[]", OVERLAPPING, changing("v", "c[0]![0] = 5"), "together"],
    ["a stored clone of overlapping bytes", "Uint8Array[]", `structuredClone(${OVERLAPPING})`, "v[0]![0]!++", "RVN315"],
  ])("%s", (_, type, value, use, expected) => {
    it("keeps a partition from restarting alone", () =>
      expect(restartOf(storing(type, value, use), BY_KEY, TOP)).toContain(expected));

    it("does not concern volatile state", () =>
      expect(codesOf(storing(type, value, use, ""), BY_KEY, TOP)).toEqual([]));
  });

  describe.each([
    ["a comparison", "this.tiers.indexOf(v)"],
    ["a clone", changing("[v, this.tiers[0]!]")],
  ])("%s with a part of an unchanging field", (_, use) => {
    const members = `private readonly tiers = [{ n: 0 }]; ${storing(ONE, "this.tiers[0]!", use)}`;

    it("refuses the plan if only the original logs that field", () =>
      expect(codesOf(`@Durable() ${members}`, BY_KEY)).toContain("RVN315"));
  });

  describe("a part of an unchanging field that no log holds", () => {
    const members = (use: string): string =>
      `private readonly tiers = [{ n: 0 }]; ${storing(ONE, "this.tiers[0]!", use)}`;

    it("may be cloned with its stored copy", () => expectVerified(members(changing("[v, this.tiers[0]!]")), BY_KEY));

    it("cannot be compared with it, because even the original would then miss it", () =>
      expect(codesOf(members("this.tiers.indexOf(v)"), BY_KEY)).toEqual(["RVN179"]));
  });

  it("verifies a cyclic entry", () =>
    expectVerified(storing("{ me?: unknown }", "((o: { me?: unknown }) => (o.me = o))({})", "v.me === v"), BY_KEY));
});

describe("a printed value that a restart changes", () => {
  const TOP = `import { format, inspect } from "node:util";
    type Ring = { next?: Ring }; const RING: Ring = {}; RING.next = RING;`;
  const UTIL = `declare module "node:util" {
    export function inspect(...args: unknown[]): string; export function format(...args: unknown[]): string; }`;
  const check = (...args: Parameters<typeof storing>): CheckedFixture => {
    const { files } = serverFixture(storing(...args), BY_KEY, TOP);
    return checkFixture({ files: { ...files, "util.d.ts": UTIL } });
  };
  const codes = (...args: Parameters<typeof storing>): readonly string[] =>
    check(...args).errors.map(({ code }) => code);
  const VIEW = "new Uint8Array(8).subarray(2, 4)";

  it.each(["inspect(v, true)", "inspect([v], { showHidden: true })", 'format("%o", v)', "format(m.k, v)"])(
    "refuses %s, which shows the buffer of a typed array",
    (use) => expect(codes("Uint8Array", VIEW, use)).toContain("RVN315"),
  );

  it.each(["inspect(v)", 'format("%O", v)', "format(v)", "inspect(m.list, { depth: 1 })"])("accepts %s", (use) =>
    expect(codes("Uint8Array", VIEW, use)).toEqual([]),
  );

  it.each(["inspect([v, RING])", 'format("%O", [v, RING])'])("notices %s, which numbers the cycles", (use) =>
    expect(check("Ring", "RING", use).protocol.roles.some(({ observesRestart }) => observesRestart)).toBe(true),
  );

  it("accepts a cycle that the log restores", () =>
    expect(codes("Ring", "((ring: Ring) => (ring.next = ring))({})", "inspect(v)")).toEqual([]));

  it("keeps the bits of a NaN", () =>
    expectVerified(
      storing(
        "number",
        "(Buffer.from([1, 0, 0, 0, 0, 0, 248, 255]) as any).readDoubleLE(0)",
        '((b: any) => (b.writeDoubleLE(v), b.toString("hex")))(Buffer.alloc(8))',
      ),
      BY_KEY,
    ));
});

describe("a class that the log may not know", () => {
  const MOVED = '{ store: { moves: ["all"], hold: true } }';
  const TOP = `class A { n = 0; get(): number { return this.n; } } class Data { n = 0; }
    namespace Old { export class B { get(): number { return 1; } } } class B { get(): number { return 2; } }`;
  const writing = (field: string, write: string): string => `private n = 0; ${field}
    @On() go(m: { k: string }, from: Ref<Client>): void { from.got({ text: String(++this.n) }); ${write}; }`;
  const seeded = (name: string, options = ""): string => `@Durable(${options}) private all = new Map<string, ${name}>();
    constructor(keys: string[] = []) { for (const k of keys) this.all.set(k, new ${name}()); }`;
  const STORE = "this.all.set(m.k, new A())";

  it.each([
    ["only some constructors store", seeded("A"), STORE],
    [
      "has the name of a listed one",
      "@Durable({ classes: () => [B] }) private all = new Map<string, unknown>();",
      "this.all.set(m.k, new Old.B())",
    ],
  ])("keeps a write in place if it %s", (_, field, write) =>
    expect(codesOf(writing(field, write), MOVED, TOP)).toEqual(["RVN206"]),
  );

  it.each([
    ["is listed", seeded("A", "{ classes: () => [A] }"), STORE],
    ["is certainly initial", "@Durable() private all = { last: new A() };", "this.all.last = new A()"],
  ])("moves a write if it %s", (_, field, write) => expectVerified(writing(field, write), MOVED, TOP));

  it.each([
    ["a constant", "", "ONE"],
    ["a part of the configuration", "private readonly one = Object.freeze(new A());", "this.one"],
  ])("keeps a write in place if only some constructors store %s", (_, member, value) => {
    const field = `${member} @Durable() private all = new Map<string, A>();
      constructor(keys: string[] = []) { for (const k of keys) this.all.set(k, ${value}); }`;
    const members = writing(field, `this.all.set(m.k, ${value})`);
    expect(codesOf(members, MOVED, `${TOP} const ONE = new A();`)).toEqual(["RVN206"]);
  });

  it("refuses a test for the class of a `pure` function's result", () => {
    const top = `${TOP} const make = pure((): Data => Reflect.construct(Data, []));`;
    expect(codesOf(storing("Data", "make()", "v instanceof Data"), BY_KEY, top)).toEqual(["RVN315"]);
    expect(codesOf(storing("Data", "make()", "v.n"), BY_KEY, top)).toEqual([]);
  });

  describe("if only some constructors store it, and a handler tests for it", () => {
    const members = `constructor(keys: string[] = []) { for (const k of keys) this.all.set(k, new P()); }
      ${storing("{ n: number }", "new P()", "v instanceof P")}`;
    const IS_ON = '"ab".split("").includes("z")';

    it.each([
      `class P { n = 1; } if (${IS_ON}) (P.prototype as any).z = 1;`,
      'class P { n = 1; } for (const k of "".split("")) (P.prototype as any)[k] = 1;',
      "class P { n = 1; z?(): void {} } delete P.prototype.z;",
      `class A { z(): void {} } class B {} const Base: new () => object = ${IS_ON} ? A : B; class P extends Base { n = 1; }`,
    ])("refuses a class that may lack methods: %s", (top) => expect(codesOf(members, BY_KEY, top)).toEqual(["RVN315"]));

    it.each(["class P { n = 1; z(): void {} }", "class A { z(): void {} } class P extends A { n = 1; }"])(
      "accepts a class that has a method, which the log never takes for a record: %s",
      (top) => expect(codesOf(members, BY_KEY, top)).toEqual([]),
    );
  });

  it("partitions a seeded map", () =>
    expectVerified(`${seeded("A")} @On() go(m: { k: string }): void { ${STORE}; }`, BY_KEY, TOP));

  it("does not separate a field from the one that lists its class", () => {
    const members = `${seeded("A")} @Durable({ classes: () => [A] }) private other = new Map<string, A>();
      @On() go(m: { k: string }): void { ${STORE}; }
      @On() idle(m: { k: string }): void { this.other.set(m.k, new A()); }`;
    expect(codesOf(members, '{ store: { moves: ["go"] } }', TOP)).toEqual(["RVN212"]);
  });

  it("refuses a test for a class that a restart may drop", () => {
    const members = `${seeded("Data")} @On() go(m: { k: string }, from: Ref<Client>): void {
      if (!this.all.has(m.k)) this.all.set(m.k, new Data());
      from.got({ text: String(this.all.get(m.k) instanceof Data) });
    }`;
    expect(codesOf(members, BY_KEY, TOP)).toEqual(["RVN315"]);
  });
});

describe("a `#` member in the state", () => {
  const MOVED = '{ store: { moves: ["all"], hold: true } }';
  const members = `private n = 0; private readonly all = new Map<string, { get(): number }>();
    @On() put(m: { k: string }): void { this.all.set(m.k, new Item()); }
    @On() go(m: { k: string }, from: Ref<Client>): void {
      from.got({ text: String(++this.n) });
      const item = this.all.get(m.k);
      if (item !== undefined) from.got({ text: String(item.get()) });
    }`;

  it.each([
    "const Item = class { #n = 1; get(): number { return this.#n; } };",
    "namespace N { export class A { get #n(): number { return 1; } get(): number { return this.#n; } } } const Item = N.A;",
  ])("refuses the plan for %s", (top) => {
    expect(codesOf(members, MOVED, top)).not.toEqual([]);
    expect(codesOf(members, MOVED, top.replaceAll("#", ""))).toEqual([]);
  });
});

it.each([
  ["this.picked.n++", ["RVN216"]],
  ["this.picked = { n: this.picked.n + 1 }", ["RVN183"]],
])("knows whether `%s` changes entries that only an earlier version has stored", (change, codes) => {
  const members = `@Durable() private readonly all = new Map<string, { n: number }>();
    private picked = { n: 0 };
    @Ask() pick(m: { k: string }): void { this.picked = this.all.get(m.k) ?? { n: 0 }; }
    @Ask() bump(): void { ${change}; }
    @Ask() read(m: { k: string }): number { return this.all.get(m.k)?.n ?? 0; }`;
  expect(codesOf(members, '{ reader: { moves: ["read"] } }')).toEqual(codes);
});
