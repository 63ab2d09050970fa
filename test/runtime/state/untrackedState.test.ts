/** State that starts or arrives without a view must still be rolled back, and must hold back the messages that reveal it. */
import { BOUND } from "../../../decorators/binding.ts";
import { createMembrane } from "../../../runtime/parts/membrane/createMembrane.ts";
import type { StateMembrane } from "../../../runtime/state/membrane.ts";

function run(membrane: StateMembrane, outcome: "commit" | "rollback", handler: () => unknown): void {
  membrane.begin();
  handler();
  membrane.conclude();
  membrane[outcome]();
}

describe.each<[string, () => object]>([
  ["a function", () => () => undefined],
  ["a binding", () => ({ [BOUND]: true })],
])("a field that starts with %s", (_, create) => {
  it("is no state until a handler assigns it, and is then rolled back", () => {
    const [first, second] = [create(), create()];
    const node = { phase: first };
    const membrane = createMembrane(node, {});
    expect([...membrane.fields()]).toEqual([]);
    run(membrane, "rollback", () => (node.phase = second));
    expect(node.phase).toBe(first);
    run(membrane, "commit", () => (node.phase = second));
    run(membrane, "rollback", () => (node.phase = first));
    expect(node.phase).toBe(second);
  });
});

describe.each(["level", "valueOf"] as const)("an assignment over the inherited member %s", (name) => {
  class Helper {
    readonly arrow = (): number => 0;
    level(): number {
      return 1;
    }
  }
  const louder = (): number => 2;

  it.each(["a role", "an instance with an arrow member"])("is rolled back in %s", (holder) => {
    const node = Object.assign(new Helper(), { helper: new Helper() });
    const membrane = createMembrane(node, {});
    const target = holder === "a role" ? node : node.helper;
    const inherited: unknown = Reflect.get(target, name);
    run(membrane, "rollback", () => (target[name] = louder));
    expect(Reflect.get(target, name)).toBe(inherited);
    run(membrane, "commit", () => (target[name] = louder));
    expect(target[name]()).toBe(2);
  });
});

describe("a named property that a new array has brought into the state", () => {
  const start = (): readonly [{ rows: number[][] }, StateMembrane] => {
    const node = { rows: [] as number[][] };
    const membrane = createMembrane(node, {});
    run(membrane, "commit", () => (node.rows = Object.assign([], { [-1]: [0] })));
    return [node, membrane];
  };

  it("has a view, whose writes are rolled back", () => {
    const [node, membrane] = start();
    run(membrane, "rollback", () => node.rows[-1]?.push(1));
    expect(node.rows[-1]?.length).toBe(1);
  });

  it("can be replaced, deleted and added, and each is rolled back", () => {
    const [node, membrane] = start();
    run(membrane, "rollback", () => (node.rows[-1] = [1]));
    run(membrane, "rollback", () => Reflect.deleteProperty(node.rows, -1));
    run(membrane, "rollback", () => (node.rows[0.5] = [2]));
    run(membrane, "commit", () => (node.rows[NaN] = [3]));
    expect(JSON.stringify(Object.entries(node.rows))).toBe('[["-1",[0]],["NaN",[3]]]');
  });

  it("must have a name that the log keeps", () => {
    const [node] = start();
    expect(() => Reflect.set(node.rows, "total", 1)).toThrow("cannot have a property total");
  });
});

it("inspects a large new structure once, however many new entries share it", () => {
  let reads = 0;
  const shared = Array.from({ length: 500 }, () => ({
    get probe() {
      return reads++;
    },
  }));
  const node = { entries: new Map<number, object>() };
  run(createMembrane(node, {}), "commit", () => shared.forEach((_, key) => node.entries.set(key, { shared })));
  expect(reads).toBe(shared.length);
});

it("keeps a property read-only after a rollback", () => {
  const node = { limits: Object.defineProperty({ low: 1, high: 2 }, "high", { writable: false }) };
  const membrane = createMembrane(node, {});
  run(membrane, "rollback", () => (node.limits.low = 0));
  run(membrane, "rollback", () => expect(() => (node.limits.high = 3)).toThrow(TypeError));
});

it("rolls back an assignment over a method in a copy of an instance with an arrow member", () => {
  class Helper {
    readonly arrow = (): number => 0;
    level(): number {
      return 1;
    }
  }
  const node = { helper: new Helper(), copy: undefined as Helper | undefined };
  const membrane = createMembrane(node, {});
  run(membrane, "commit", () => (node.copy = Object.create(Object.getPrototypeOf(node.helper) as object) as Helper));
  run(membrane, "rollback", () => node.copy && (node.copy.level = () => 2));
  expect(node.copy?.level()).toBe(1);
  // The function makes the next access anchor the copy.
  run(membrane, "commit", () => node.copy && (node.copy.level = () => 3));
  run(membrane, "rollback", () => node.copy && (node.copy.level = () => 4));
  expect([node.copy?.level(), node.copy?.arrow]).toEqual([3, undefined]);
});

const fixed = (value: object, name: string): object => Object.defineProperty(value, name, { configurable: false });

it.each<[string, object, (value: object) => unknown]>([
  ["a write beside a fixed property", fixed({ a: 1, b: 2 }, "b"), (it) => Reflect.set(it, "a", 0)],
  ["a deletion before a fixed property", fixed({ a: 1, b: 2 }, "b"), (it) => Reflect.deleteProperty(it, "a")],
  [
    "a shift that fails at a fixed element",
    fixed([1, 2, 3], "2"),
    (it) => expect(() => (it as number[]).shift()).toThrow(TypeError),
  ],
  ["a truncation at a fixed element", fixed([1, 2, 3], "1"), (it) => Reflect.set(it, "length", 0)],
  [
    "a deletion from an inextensible record",
    Object.preventExtensions({ a: 1 }),
    (it) => Reflect.deleteProperty(it, "a"),
  ],
  ["a deletion from an inextensible array", Object.preventExtensions([1]), (it) => Reflect.deleteProperty(it, 0)],
  ["a truncation of an inextensible array", Object.preventExtensions([1]), (it) => Reflect.set(it, "length", 0)],
])("leaves no trace of %s after a rollback", (_, value, change) => {
  const before = JSON.stringify(value);
  const node = { value };
  run(createMembrane(node, {}), "rollback", () => change(node.value));
  expect(JSON.stringify(value)).toBe(before);
});

it("refuses and undoes a change to a regular expression", () => {
  const node: { word: { compile(source: string): unknown } } = { word: /a/i };
  const membrane = createMembrane(node, {});
  expect(() => run(membrane, "commit", () => node.word.compile("b"))).toThrow("cannot be changed");
  membrane.rollback();
  expect(node.word).toEqual(/a/i);
});

it("lends a global regular expression, unless an activation leaves its position changed", () => {
  const node = { word: /a/g };
  const membrane = createMembrane(node, {});
  run(membrane, "commit", () => expect("aa".replace(node.word, "b")).toBe("bb"));
  expect(() => run(membrane, "commit", () => node.word.test("a"))).toThrow("cannot keep a position");
  membrane.rollback();
  expect(node.word.lastIndex).toBe(0);
});
