import { withMutedSinks } from "../../../decorators/sink.ts";
import { Registry } from "prom-client";
import { Durable, Role } from "../../../decorators/index.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { constructComponent } from "../../../runtime/system/componentObject.ts";
import { findArgumentProblem } from "../../../runtime/system/checkArguments.ts";
import { isOfPackageAt } from "../../../runtime/schema/isCopyable.ts";

const ROLE = { external: false, isSharedAt: () => false };

class Holder {
  readonly values: readonly unknown[];

  constructor(...values: readonly unknown[]) {
    this.values = values;
  }
}

function construct(...configuration: readonly unknown[]): readonly unknown[] {
  return (constructComponent({ componentClass: Holder }, configuration, ROLE) as Holder).values;
}

/** Lists the object at the end of every path. */
function objectsIn(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  const children = value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value);
  return [value, ...children.flatMap(objectsIn)];
}

it("shares no mutable object between two paths, arguments or instances", () => {
  const shared = { list: [1], bytes: new Uint8Array(1), words: new Int32Array(1) };
  const withBehaviour = {
    shared,
    hash: String,
    get computed(): object {
      return shared;
    },
  };
  const values = [shared, [shared, shared], new Map([["a", shared]]), new Set([shared]), withBehaviour];
  const copies = [construct(...values), construct(...values)];
  expect(copies).toEqual([values, values]);
  const objects = [...new Set(objectsIn(values)), ...objectsIn(copies)];
  expect(new Set(objects).size).toBe(objects.length);
});

class Store {
  readonly values = new Map([["a", 1]]);

  get(key: string): number | undefined {
    return this.values.get(key);
  }
}

it("copies an injected instance with its class, and makes the copy of a frozen record writable", () => {
  const store = new Store();
  const [copy, frozen] = construct(store, Object.freeze({ a: 1 }));
  store.values.clear();
  expect([copy instanceof Store && copy.get("a"), Object.isFrozen(frozen)]).toEqual([1, false]);
});

it("passes an instance by reference if a copy would not work", () => {
  class Hidden {
    readonly #count = 1;

    read(): number {
      return this.#count;
    }
  }
  const collaborators = [new Holder(() => 1), new Hidden(), new WeakMap()];
  expect(construct(...collaborators).map((passed, i) => passed === collaborators[i])).toEqual([true, true, true]);
});

it("refuses arguments that share an instance, which copying would separate", () => {
  const store = new Store();
  expect(() => construct(store, { store })).toThrow("its arguments contain one Store twice");
  class Database {
    constructor(readonly rows = new Set<string>()) {}
  }
  const database = new Database();
  expect(() => construct(database, database)).toThrow("one Database twice");
});

it.each(Object.entries({ map: new Map(), set: new Set(), list: [], record: {} }))(
  "warns once of an instance that shares a %s",
  (name, rows) => {
    const holding = (property: string): object => Object.assign(new Store(), { [property]: { rows } });
    const warn = jest.spyOn(process, "emitWarning").mockImplementation();
    construct(holding(name));
    construct(rows, rows);
    withMutedSinks(() => construct(rows, holding(`simulated ${name}`)));
    expect(warn).not.toHaveBeenCalled();
    construct(rows, holding(name));
    construct(holding(name), holding(name));
    expect(warn.mock.calls.map(([message]) => message)).toEqual([expect.stringContaining(`Store.${name} twice`)]);
    warn.mockRestore();
  },
);

it("refuses an argument that contains itself", () => {
  const cycle: unknown[] = [];
  cycle.push({ cycle });
  expect(() => construct(cycle)).toThrow("Holder cannot be constructed: an argument contains itself.");
});

it("validates the arguments of a rest parameter", () => {
  const parameters = [{ name: "limit", schema: { kind: "number" } }] as const;
  const rest = { name: "names", schema: { kind: "array", element: { kind: "string" } } } as const;
  const schema = { roles: { R: { external: false, parameters, rest, durable: {}, handlers: {} } }, definitions: {} };
  expect(findArgumentProblem(schema, "R", [1, "a"])).toBeUndefined();
  expect(findArgumentProblem(schema, "R", [1, "a", 2])).toBe("names[1] is 2, but must be a string");
});

it("refuses a helper with a durable field, unless the role stores the whole helper", () => {
  class Table {
    @Durable() readonly rows = new Map<string, number>();
  }
  class Forgetful {
    readonly tables = { main: new Table() };
  }
  class Storing {
    @Durable() readonly table = new Table();
    readonly back = { owner: this };
  }
  expect(() => constructComponent({ componentClass: Forgetful }, [], ROLE)).toThrow(/Table\.rows.*Forgetful\.tables/);
  expect(() => constructComponent({ componentClass: Storing }, [], ROLE)).not.toThrow();
});

it("passes an instance of a library's class by reference, and copies the options around it", () => {
  @Role()
  class Meter {
    constructor(readonly options: { readonly registry?: Registry }) {}
  }
  const options = { registry: new Registry() };
  const properties = [
    { name: "registry", optional: true, schema: { kind: "opaque", type: "Registry", isOfPackage: true } },
  ] as const;
  const parameters = [{ name: "options", schema: { kind: "object", properties } }] as const;
  const schema = { roles: { Meter: { external: false, parameters, durable: {}, handlers: {} } }, definitions: {} };
  const [role] = deploy(system({ name: "meters", roles: [instances(Meter, 1, options)] }), { schema }).roles.values();
  const meter = constructComponent({ componentClass: Meter }, [options], role ?? ROLE) as Meter;
  expect(meter.options).not.toBe(options);
  expect(meter.options.registry).toBe(options.registry);
});

it("copies an instance where its type is analysed, even if it is a collaborator elsewhere", () => {
  class Store {
    readonly rows = new Map<string, number>();
    count(): number {
      return this.rows.size;
    }
  }
  @Role()
  class Shop {
    constructor(
      readonly store: Store,
      readonly watched: readonly object[],
    ) {}
  }
  const store = new Store();
  const parameters = [
    { name: "store", schema: { kind: "object", class: "Store", properties: [] } },
    { name: "watched", schema: { kind: "array", element: { kind: "opaque", type: "Watched", isOfPackage: true } } },
  ] as const;
  const schema = { roles: { Shop: { external: false, parameters, durable: {}, handlers: {} } }, definitions: {} };
  const [role] = deploy(system({ name: "shops", roles: [instances(Shop, 1, store, [store])] }), {
    schema,
  }).roles.values();
  const shop = constructComponent({ componentClass: Shop }, [store, [store]], role ?? ROLE) as Shop;
  expect(shop.store.rows).not.toBe(store.rows);
  expect(shop.watched[0]).toBe(store);
});

it("shares no instance whose type is an interface of the project", () => {
  expect(isOfPackageAt({ kind: "opaque", type: "Store" }, [], {})).toBe(false);
});

it("refuses a record of a rewritten role that is an instance and cannot be copied, because partitions would share it", () => {
  class Dependencies {
    count = 0;
    constructor(readonly meter: object) {}
  }
  const properties = [
    { name: "count", schema: { kind: "number" } },
    { name: "meter", schema: { kind: "opaque", type: "Meter", isOfPackage: true } },
  ] as const;
  const parameters = [{ name: "given", schema: { kind: "object", properties } }] as const;
  const schema = { roles: { R: { external: false, parameters, durable: {}, handlers: {} } }, definitions: {} };
  const problemOf = (given: object): string | undefined => findArgumentProblem(schema, "R", [given], "analysed");
  const meter = { collect: () => 1 };
  expect([problemOf({ count: 0, meter }), problemOf(new Dependencies({}))]).toEqual([undefined, undefined]);
  expect(problemOf(new Dependencies(meter))).toContain("given is an instance of Dependencies that cannot be copied");
});

it("shares an instance of a package in every kind of container, and in a rest parameter", () => {
  @Role()
  class Meters extends Holder {}
  const element = { kind: "opaque", type: "Registry", isOfPackage: true } as const;
  const holding = (name: string) => ({ kind: "object", properties: [{ name, schema: element }] }) as const;
  const parameters = (
    [
      { kind: "map", key: { kind: "string" }, value: element },
      { kind: "set", element },
      { kind: "object", properties: [], index: { key: { kind: "string" }, value: element } },
      { kind: "union", members: [holding("a"), holding("b")] },
      { kind: "tuple", elements: [element, { kind: "object", class: "Store", properties: [] }], required: 2 },
    ] as const
  ).map((schema) => ({ name: schema.kind, schema }));
  const rest = { name: "others", schema: { kind: "array", element } } as const;
  const schema = {
    roles: { Meters: { external: false, parameters, rest, durable: {}, handlers: {} } },
    definitions: {},
  };
  const [one, store] = [new Registry(), new Store()];
  const values = [new Map([["a", one]]), new Set([one]), { a: one }, { b: one }, [one, store], one];
  const [role] = deploy(system({ name: "meters", roles: [instances(Meters, 1, ...values)] }), {
    schema,
  }).roles.values();
  const objects = objectsIn(constructComponent({ componentClass: Meters }, values, role ?? ROLE));
  expect(objects.filter((object) => object === one)).toHaveLength(values.length);
  expect(objects).not.toContain(store);
});
