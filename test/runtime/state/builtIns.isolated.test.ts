/** A key that a client chooses must not reach an object that activations share. */
import { takeThread } from "../../../runtime/state/owner.ts";
import { fault } from "../../support/fault.ts";
import { Stage, type Probe } from "../host/probe.ts";

takeThread("process");

type Tree = { [key: string]: Tree };

const INHERITED = ["__proto__", ...Object.getOwnPropertyNames(Object.prototype)];

/** Lists every object that a chain of keys leads to from an empty record, with its path. */
function reachable(): ReadonlyMap<object, readonly string[]> {
  const paths = new Map<object, readonly string[]>([[{}, []]]);
  for (const [object, path] of paths) {
    const names = new Set(["__proto__"]);
    for (let one: object | null = object; one !== null; one = Reflect.getPrototypeOf(one))
      for (const name of Object.getOwnPropertyNames(one)) names.add(name);
    for (const name of names) {
      const value: unknown = name === "caller" || name === "arguments" ? undefined : Reflect.get(object, name);
      if (Object(value) === value && !paths.has(value as object)) paths.set(value as object, [...path, name]);
    }
  }
  return paths;
}

describe.each<readonly [string, (node: Probe) => object]>([
  ["a local record", () => ({})],
  ["a durable record", (node) => node.record],
])("through %s", (_, rootOf) => {
  it("no write changes a built-in", () => {
    const stage = new Stage();
    // Only in a handler is `__proto__` an ordinary key.
    const builtIns: (readonly [object, readonly string[]])[] = [];
    new Stage().ask(() => builtIns.push(...[...reachable()].slice(1)));
    const describeAll = (): unknown[] =>
      builtIns.flatMap(([object]) =>
        Reflect.ownKeys(object).map((name) => Object.getOwnPropertyDescriptor(object, name)),
      );
    const before = describeAll();
    expect(builtIns.length).toBeGreaterThan(30);
    for (const [object, path] of builtIns) {
      const target = (node: Probe): Tree => path.reduce((tree, key) => (tree[key] ??= {}), rootOf(node) as Tree);
      for (const name of ["polluted", ...Object.getOwnPropertyNames(object)]) {
        stage.ask((node) => void (target(node)[name] = {}));
        expect(stage.answers.filter((answer) => answer !== "before")).toHaveLength(0);
        stage.ask((node) => Reflect.deleteProperty(target(node), name));
      }
    }
    expect(describeAll()).toEqual(before);
  });

  it.each(INHERITED)("%s can be assigned like any key, and affects no other", (key) => {
    const answer = new Stage().ask((node) => {
      const root = rootOf(node) as Record<string, unknown>;
      root[key] = { other: 1 };
      return [Object.keys(root), root[key], root["other"]];
    });
    expect(answer).toEqual([[key], { other: 1 }, undefined]);
  });
});

describe.each([0, 20])("__proto__ in a durable record with %i other entries", (others) => {
  const entries = (node: Probe): unknown => Object.entries(node.record).filter(([key]) => !/^\d/.test(key));
  const start = (): Stage => {
    const stage = new Stage();
    stage.ask((node) => Array.from({ length: others }, (_, n) => (node.record[n] = {})));
    return stage;
  };

  it("survives a restart", () => {
    const stage = start();
    stage.ask((node) => ((node.record["__proto__"] ??= {})["x"] = 1));
    stage.ask((node) => ((node.record["__proto__"] ??= {})["y"] = 2));
    expect(new Stage(undefined, {}, stage.records).ask(entries)).toEqual([["__proto__", { x: 1, y: 2 }]]);
    expect("x" in {}).toBe(false);
  });

  it("is rolled back", () => {
    const stage = start();
    stage.ask((node) => {
      node.record["__proto__"] = { x: 1 };
      fault();
    });
    expect(stage.ask(entries)).toEqual([]);
    expect(stage.failures).toHaveLength(1);
  });
});

it("lets a library that loads later assign an existing member, or shadow an inherited one", () => {
  new Stage().ask(() => undefined);
  expect(Reflect.set(Object, "hasOwn", Object.hasOwn)).toBe(true);
  expect(Reflect.set(new Error(), "toString", String)).toBe(true);
});

it("accepts a member that code outside handlers replaces", () => {
  const stage = new Stage();
  const original = Object.getOwnPropertyDescriptor(Object.prototype, "toLocaleString") ?? {};
  Reflect.set(Object.prototype, "toLocaleString", () => "replaced");
  try {
    expect(stage.ask(() => (Reflect.get({}, "toLocaleString") as () => string)())).toBe("replaced");
  } finally {
    Object.defineProperty(Object.prototype, "toLocaleString", original);
  }
});
