import { inspect } from "node:util";
import * as fc from "fast-check";
import { Packing } from "../../../runtime/system/packing.ts";
import { MessageCodec } from "../../../runtime/wire/codec/messageCodec.ts";
import { UNRESTRICTED } from "../../../runtime/wire/codec/payloadRules.ts";
import { isObject, rawJson } from "../../../runtime/wire/codec/plainData.ts";

class Money {
  constructor(readonly cents: number) {}
}

class Known extends Error {}

class Socket {
  readonly address = "here";
  close(): void {}
}

const PLANS = { free: { limits: [1, 2] } };
const createPacking = (): Packing => new Packing([Money, Known, undefined, { constant: PLANS }]);
const packing = createPacking();
const copyOf = <T>(value: T, unknown?: "flatten"): T => packing.unpack(packing.pack(value, unknown)) as T;

/** Copies values as the replies of one method are, which may first have sent many like `usual`. */
function channelAfter(usual?: unknown, isReceived = false): (value: unknown) => unknown {
  const [own, codec] = [createPacking(), new MessageCodec([])];
  const send = (value: unknown): unknown => {
    codec.doubts = 0;
    const encoded =
      own.writeTree(codec, { value }, UNRESTRICTED, isReceived) ?? codec.write(own.pack({ value }), UNRESTRICTED);
    return (own.restore(codec.read(encoded)) as { value: unknown }).value;
  };
  if (usual !== undefined) for (let count = 0; count < 1000; count++) send(usual);
  return send;
}

/** Prints a graph with all that code can see of it, and with a number for each object. */
function describeGraph(root: unknown): readonly unknown[] {
  const numbers = new Map<object, number>();
  const refer = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    return value === PLANS.free || value === PLANS.free.limits
      ? ["constant", value]
      : [numbers.getOrInsert(value, numbers.size)];
  };
  const described: unknown[] = [refer(root)];
  for (const object of numbers.keys()) {
    const entries = object instanceof Map || object instanceof Set ? [...object.entries()].flat().map(refer) : [];
    const properties = Object.entries(Object.getOwnPropertyDescriptors(object));
    const own = properties.map(([name, { value, enumerable }]) => [name, refer(value), enumerable]);
    described.push([
      Reflect.getPrototypeOf(object)?.constructor.name,
      object instanceof Date && object.getTime(),
      entries,
      own,
    ]);
  }
  return described;
}

const SHELLS: readonly (() => object)[] = [
  ...[() => ({}), () => ({}), () => [], () => [], () => [0.5, 2], () => new Map(), () => new Set()],
  ...[() => Object.create(null) as object, () => new Money(1), () => /(?<a>b)/.exec("ab") as object],
  ...[() => new Array<unknown>(2), () => new Date(7), () => Uint8Array.of(1), () => PLANS.free],
];
const primitive = fc.oneof(fc.constantFrom(undefined, null, -0, NaN, true, 5n), fc.string(), fc.double(), fc.nat());
const edge = fc.tuple(
  fc.nat(),
  fc.constantFrom("a", "b", "__proto__", "constructor"),
  fc.oneof(fc.nat(), fc.tuple(primitive)),
);

/** Each edge stores an object, or a primitive, in another object. */
const graph = fc
  .tuple(fc.array(fc.constantFrom(...SHELLS), { minLength: 1, maxLength: 8 }), fc.array(edge, { maxLength: 12 }))
  .map(([shells, edges]): unknown => {
    const objects = shells.map((create) => create());
    for (const [from, name, to] of edges) {
      const holder = objects[from % objects.length] as object;
      const value = typeof to === "number" ? objects[to % objects.length] : to[0];
      if (holder instanceof Map) holder.set(name === "a" ? value : name, value);
      else if (holder instanceof Set) holder.add(value);
      else if (Array.isArray(holder)) holder.push(value);
      else if (!(holder instanceof Date || holder instanceof Uint8Array || holder === PLANS.free))
        Object.defineProperty(holder, name, { value, enumerable: true, writable: true, configurable: true });
    }
    return objects[0];
  });

it.each([
  ["the general routine", undefined],
  ["the code for records", { a: { a: [1], b: {} }, b: [[], new Date(0), Uint8Array.of(1)] }],
  ["the code for lists", [{ a: 1 }, { b: [{}] }, [[0.5], {}], new Map([["b", {}]]), new Date(0), Uint8Array.of(1)]],
  ["the code for trees", { a: { a: { a: null } } }],
])("copies each graph with the identities of its objects, through %s", async (_, usual) => {
  const send = channelAfter(usual);
  await fc.assert(
    fc.property(graph, (value) => {
      expect(describeGraph(send(value))).toEqual(describeGraph(value));
      expect(describeGraph(packing.unwrap(packing.wrap(value)))).toEqual(describeGraph(value));
    }),
    { numRuns: 500 },
  );
});

it.each([0, 22, 23, 24, 100])("finds one object twice, with %i others between", (count) => {
  const [shared, others] = [{ wins: 0 }, Array.from({ length: count }, () => ({ wins: 1 }))];
  const copy = channelAfter([{ wins: 2 }])([shared, ...others, shared]) as object[];
  expect([copy[0] === copy.at(-1), new Set(copy).size]).toEqual([true, count + 1]);
  expect(Object.keys(packing.wrap([shared, others]))).toEqual(["data"]);
});

it("copies a long chain, and a long sparse array", () => {
  let chain: { next?: object } = {};
  for (let count = 0; count < 20_000; count++) chain = { next: chain };
  const sparse = Object.assign(new Array<number>(2 ** 31), { 5: 1 });
  expect(describeGraph(channelAfter()(chain))).toHaveLength(20_002);
  expect(describeGraph(channelAfter()(sparse))).toEqual(describeGraph(sparse));
});

it("keeps hidden and named properties, and seeks them in all values once it has met one", () => {
  const send = channelAfter();
  const page = (): object => Object.assign(["a"], { total: 7 });
  const hidden = Object.defineProperty({}, "secret", { value: [1], writable: true });
  expect(describeGraph(send([page(), hidden]))).toEqual(describeGraph([page(), hidden]));
  for (let count = 0; count < 1000; count++) send(["a"]);
  expect(describeGraph(send(page()))).toEqual(describeGraph(page()));
});

it.each([
  Temporal.Instant.fromEpochNanoseconds(1_700_000_000_123_456_789n),
  new Temporal.ZonedDateTime(-3_000_000_000_000_000_001n, "Africa/Monrovia", "hebrew"),
  new Temporal.PlainDate(-5, 2, 28, "japanese"),
  new Temporal.PlainDateTime(2026, 1, 2, 3, 4, 5, 6, 7, 8),
  new Temporal.PlainTime(3, 4, 5, 6, 7, 8),
  new Temporal.PlainYearMonth(2026, 5),
  new Temporal.PlainMonthDay(2, 29),
  Temporal.Duration.from({ hours: -30, milliseconds: -1500 }),
  Object.assign(/a(b)/dgu, { lastIndex: 2 }),
  new URL("https://ada@example.org/a?b=1#c"),
])("copies %s", (value) => {
  const NAMES = ["calendarId", "epochNanoseconds", "milliseconds", "lastIndex", "constructor"];
  const describe = (object: object): unknown[] => [
    (object as RegExp).toString(),
    ...NAMES.map((name): unknown => Reflect.get(object, name)),
  ];
  expect(describe(channelAfter()(value) as object)).toEqual(describe(value));
});

it.each([
  [{ sockets: [new Socket()] }, "value.sockets[0] is an instance of Socket"],
  [{ jobs: new Map([["a", { run: () => 1 }]]) }, 'value.jobs.get("a").run is a function'],
  [{ tags: new Set([Symbol("tag")]) }, "value.tags.values() is a symbol"],
  [{ row: { [Symbol("id")]: 1 } }, "value.row has the key Symbol(id)"],
  [{ cart: Object.defineProperty({}, "total", { get: () => 1, enumerable: true }) }, "value.cart.total is a getter"],
  [{ counts: new (class Counts extends Map {})() }, "value.counts is an instance of Counts"],
  [{ home: new (class Link extends URL {})("https://example.org") }, "value.home is an instance of Link"],
])("refuses what has no copy, with its path: %#", (value, message) => {
  expect(() => createPacking().wrap(value)).toThrow(message);
});

it("gives a logger the data of what no thread can restore", () => {
  class Secret {
    readonly password = "hunter2";
    toJSON = (): string => "hidden";
  }
  expect(copyOf([new Socket(), new Secret()], "flatten")).toEqual([{ address: "here" }, "hidden"]);
});

it("gives a service a copy of a constant, which it may change", () => {
  const copy = packing.unpack(packing.packAs(PLANS.free, { name: "plan", isReceived: true }));
  expect([copy === PLANS.free, copy]).toEqual([false, PLANS.free]);
});

it("copies an error with its hidden properties and its cycle of causes, and throws for its socket", () => {
  const marks = Object.assign(Object.create({}) as object, { traits: new Set(["known"]) });
  const error = Object.assign(new Known("outer"), { code: 7, socket: new Socket() });
  Object.defineProperty(error, "marks", { get: () => marks });
  error.cause = new RangeError("inner", { cause: error });
  const copy = copyOf(error);
  const cause = copy.cause as Error;
  expect([copy instanceof Known, Error.isError(copy), cause instanceof RangeError]).toEqual([true, true, true]);
  expect([copy.message, Object.keys(copy), cause.cause === copy]).toEqual(["outer", ["code", "cause"], true]);
  expect([...(Reflect.get(copy, "marks") as typeof marks).traits]).toEqual(["known"]);
  expect(() => copy.socket).toThrow("value.socket is an instance of Socket");
});

it.each([
  new DOMException("Too late.", "TimeoutError"),
  new AggregateError([new TypeError("inner")], "outer"),
  new SuppressedError(1, 2, "both"),
  Object.assign(new URIError("bad"), { [Symbol.for("brand")]: true }),
])("keeps the built-in class of %s", (error) => {
  const describe = (of: Error): unknown[] => [
    Reflect.getPrototypeOf(of),
    of.name,
    of.message,
    of.stack,
    Object.assign({}, of),
  ];
  expect(describe(copyOf(error))).toEqual(describe(error));
});

it("runs the constructor of a package's error whose methods are its own properties", () => {
  class Invalid extends Error {
    readonly count: () => number;
    constructor(readonly issues: readonly string[]) {
      super(issues.join());
      this.count = () => issues.length;
    }
  }
  const own = new Packing([[{ Invalid }, "Invalid"]]);
  const copyWith = (extra: object) => own.unpack(own.pack(Object.assign(new Invalid(["a", "b"]), extra))) as Invalid;
  expect([copyWith({ id: 7 }).count(), Reflect.get(copyWith({ id: 7 }), "id")]).toEqual([2, 7]);
  expect(() => copyWith({ message: "changed" }).count()).toThrow("value.count is a function");
});

it("shows no data of an unknown class that chooses what a serialiser sees", () => {
  class Denied extends Known {
    readonly password = "hunter2";
    toJSON(): string {
      return "denied";
    }
  }
  const copy = copyOf(new Denied());
  expect([copy instanceof Known, copy.password, JSON.stringify(copy)]).toEqual([true, "hunter2", "{}"]);
});

describe("an object that only looks like a record", () => {
  it.each([undefined, { id: { rawJSON: "1" } }])("is copied with its raw JSON, after %j", (usual) => {
    expect(JSON.stringify(channelAfter(usual)({ id: rawJson("12345678901234567890") }))).toBe(
      '{"id":12345678901234567890}',
    );
  });

  it("is refused if it is a Proxy", () => {
    const counts = new Proxy({}, { get: (target, name): unknown => Reflect.get(target, name) ?? 0 });
    expect(() => channelAfter()({ counts })).toThrow("value.value.counts is a Proxy");
  });
});

it("copies a view with its buffer, and the parameters of a query", () => {
  const [view, query] = copyOf([
    new DataView(Uint8Array.of(1, 2, 3).buffer, 1, 1),
    new URLSearchParams("a=1&a=+"),
  ] as const);
  expect([view.byteOffset, view.getUint8(0), view.buffer.byteLength, query.getAll("a")]).toEqual([1, 2, 3, ["1", " "]]);
});

it("keeps the order of an error's properties", () => {
  const error = Object.assign(new Known("late"), { from: 1, code: "LATE", name: "Late" });
  expect(Object.keys(copyOf(error))).toEqual(["from", "code", "name"]);
});

it("keeps the name of an error's unknown class, and throws when one of its methods is read", () => {
  class Conflict extends Known {
    isRetryable(): boolean {
      return true;
    }
  }
  const copy = copyOf(new Conflict());
  expect([copy.constructor.name, copy instanceof Known]).toEqual(["Conflict", true]);
  expect(() => typeof copy.isRetryable).toThrow("isRetryable is a function");
});

it("finds the class of an error within a member of its package", () => {
  const own = new Packing([[{ default: { errors: { Known } } }, "errors.Known"]]);
  expect(own.unpack(own.pack(new Known()))).toBeInstanceOf(Known);
});

it.each([undefined, { page: "1" }])("gives no prototype to a dictionary that inherits nothing, after %j", (usual) => {
  const query = Object.assign(Object.create(Object.create(null) as object) as object, { page: "2" });
  expect("constructor" in (channelAfter(usual)(query) as object)).toBe(false);
});

describe("an argument that looks like a thousand earlier ones", () => {
  const user = (): object => ({ name: "ada" });
  const banned = (): object => Object.defineProperty(user(), "isBanned", { value: true });
  const places: readonly ((record: object) => unknown)[] = [
    (record) => record,
    (record) => ({ session: { record } }),
    (record) => [record],
  ];

  it.each(places)("keeps a property that is not enumerable: %#", (place) => {
    const copy = channelAfter(place(user()), true)(place(banned()));
    expect(inspect(copy, { showHidden: true })).toContain("[isBanned]: true");
  });

  it.each(places)("is refused if it is a Proxy: %#", (place) => {
    const send = channelAfter(place(user()), true);
    expect(() => send(place(new Proxy(user(), {})))).toThrow("is a Proxy");
  });

  it("is refused if it is a dictionary with defaults", () => {
    const limits = { größe: 1 };
    const send = channelAfter(
      [limits, limits].map((record) => ({ ...record })),
      true,
    );
    const withDefault = new Proxy(
      { ...limits },
      { get: (own, key): unknown => (key === "bob" ? 5 : Reflect.get(own, key)) },
    );
    expect(() => send([limits, withDefault])).toThrow("value[1] is a Proxy");
  });
});

it("refuses an instance that would become a record, if the service reads classes", () => {
  class Paid {
    cents = 1;
  }
  const own = new Packing([Money], undefined, { readsClasses: true });
  const copy = (event: object): unknown => own.unpack(own.packAs({ event }, { name: "", isReceived: true }));
  expect(own.writeTree(new MessageCodec([]), { event: new Paid() }, UNRESTRICTED, true)).toBeUndefined();
  expect(() => copy(new Paid())).toThrow("event would lose its class Paid");
  expect(copy({ price: new Money(1) })).toStrictEqual({ event: { price: new Money(1) } });
});
