// oxlint-disable typescript/no-confusing-void-expression, typescript/require-await -- the idioms ignore types on purpose
/**
 * Compares handlers with V8. Every idiom runs on every kind of value, once as plain code and once on the state of a host. It
 * must give the same result and the same state, or fail with an error that names the fix.
 */
import assert from "node:assert";
import { Console } from "node:console";
import { Writable } from "node:stream";
import util, { format, inspect, isDeepStrictEqual, types } from "node:util";
import { deserialize, serialize } from "node:v8";
import { pino } from "pino";
import { sink } from "../../../decorators/index.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { fault } from "../../support/fault.ts";
import { Stage, type Actor } from "../parts/async/stage.ts";

class Account {
  cents = 5;
  readonly history = [{ n: 1 }];
  readonly tags = new Set(["a"]);

  get balance(): number {
    return this.cents + this.tags.size;
  }

  set balance(cents: number) {
    this.history.push({ n: this.cents });
    this.cents = cents;
  }

  toString(): string {
    return `account of ${String(this.balance)}`;
  }
}

class Money {
  cents = 4;

  toJSON(): string {
    return `$${String(this.cents)}`;
  }
}

class Meter extends Account {
  readonly use = (): number => ++this.cents;
}

class Overdrawn extends RangeError {
  readonly code = "E_FUNDS";
}

/** A stack would differ between the two runs. */
function overdrawn(): Error {
  return Object.assign(new Overdrawn("too low", { cause: { left: [1] } }), {
    stack: "RangeError: too low\n    at here",
  });
}

function cyclic(): object {
  const parent = { children: [] as object[] };
  parent.children.push({ parent }, { parent });
  return parent;
}

const PLAIN_DATA = {
  "a flat record": () => ({ a: 1, b: "x" }),
  "a record of collections": () => ({ a: 1, tags: new Set(["a", "b"]), byKey: new Map([["a", { n: [1] }]]) }),
  "a deep record": () => ({ a: [{ n: 1 }], at: new Date(5), bytes: Buffer.alloc(2, "ab"), tags: new Set(["a", "b"]) }),
  numbers: () => [3, 1, 2],
  "an array of records": () => [{ a: 2, list: [1] }, { a: 1 }, [1, [2]]],
  "a map": () =>
    new Map<string, unknown>([
      ["a", { n: [1] }],
      ["b", { n: 2 }],
      ["c", 3],
    ]),
  "a set": () => new Set(["a", "b", 1]),
  "a date": () => new Date(86_400_000),
  "a buffer": () => Buffer.alloc(8, "hello"),
  bytes: () => Uint8Array.of(3, 1, 2),
};

const DURABLE = {
  ...PLAIN_DATA,
  "a sparse array": () => Object.assign([1], { 3: 4 }),
  "a dictionary": () => Object.assign(Object.create(null) as object, { a: [1], b: 2 }),
  "an instance": () => new Account(),
  "an instance with toJSON": () => new Money(),
  "a cycle": cyclic,
};

const VOLATILE = {
  ...DURABLE,
  "an instance with an arrow": () => new Meter(),
  "an error": overdrawn,
  "a record with an error": () => ({ a: overdrawn() }),
  "a frozen record": () => Object.freeze({ a: [1], b: Object.freeze([2]) }),
  "a sealed record": () => Object.seal({ a: 1, b: [2] }),
  "a set of records": () => new Set([{ a: [1] }, { a: 2 }]),
  "a map by records": () => new Map([[{ a: [1] }, 1]]),
  "a small record with accessors": () => ({
    tags: new Set(["a", "b"]),
    get count(): number {
      return this.tags.size;
    },
  }),
  "a deep record with accessors": () => ({
    list: [1],
    tags: new Set(["a", "b"]),
    get a(): number {
      return this.tags.size + this.list.length;
    },
    set a(n: number) {
      this.list.push(n);
    },
  }),
};

type Any = Record<string, unknown>;
type Idiom = (value: never, make: () => unknown) => unknown;

/** Calls a method if the value has it. */
function call(value: unknown, name: string, ...args: unknown[]): unknown {
  const method: unknown = (Object(value) as Any)[name];
  return typeof method === "function" ? Reflect.apply(method, value, args) : "absent";
}

function childrenOf(value: object): unknown[] {
  return value instanceof Map || value instanceof Set ? [...value.keys(), ...value.values()] : Object.values(value);
}

/** Makes a removal that the membrane defers until the commit. */
function shrink<T extends object>(value: T): T {
  for (const part of [value, ...childrenOf(value)]) if (part instanceof Map || part instanceof Set) part.delete("a");
  return value;
}

let printed = "";
const stdout = new Writable({ write: (chunk: Buffer, _, done) => ((printed += chunk.toString()), done()) });
const logger = pino({ base: null, timestamp: false }, { write: (line) => void (printed += line) });
/** The loader does not rewrite packages, so their code sees the views directly. */
const unbound = jest.requireActual<typeof util>("node:util");

const PRINTERS: Record<string, (value: never) => unknown> = {
  inspect: (x) => [inspect(x), inspect({ x }, { depth: 9, showHidden: true, showProxy: true, customInspect: false })],
  format: (x) => [format("%s %o %O %d", x, x, x, x), util.formatWithOptions({}, "%o", x)],
  "unbound inspect": (x) => unbound.inspect([x], { depth: 9 }),
  console: (x) => [console.log("%o", x, x), console.dir(x), console.table(x)],
  JSON: (x) => [JSON.stringify(x), JSON.stringify(x, (_, v: unknown) => (v instanceof Set ? [...v] : v), 1)],
  structuredClone: (x) => inspect(structuredClone({ x, again: x }), { depth: 9 }),
  serialize: (x) => inspect(deserialize(serialize(x)), { depth: 9 }),
  "a spread": (x: object) => ({ ...x }),
};

const IDIOMS: Record<string, Idiom> = {
  ...PRINTERS,
  ...Object.fromEntries(
    Object.entries(PRINTERS).map(([name, print]) => [`${name} after a removal`, (x: never) => print(shrink(x))]),
  ),
  "deep equality": (x, make) => [
    isDeepStrictEqual(x, make()),
    isDeepStrictEqual([make()], [x]),
    isDeepStrictEqual(x, {}),
  ],
  "deep assertions": (x, make) => [assert.deepStrictEqual(x, make()), assert.deepEqual(make(), x)],
  "an assertion of difference": (x, make) => assert.notDeepStrictEqual(x, make()),
  "an assertion of identity": (x) => assert.strictEqual(x, x),
  "util.types": (x) => Object.entries(types).flatMap(([name, is]) => (Reflect.apply(is, types, [x]) ? [name] : [])),
  "a package's test for a collection": (x) => [unbound.types.isMap(x), unbound.types.isSet(x), unbound.types.isDate(x)],
  "its class": (x: object) => [
    Object.prototype.toString.call(x),
    [Object, Array, Map, Set, Error, Account].map((one) => [x instanceof one, x.constructor === one]),
    [x.constructor === Date, x instanceof Date, Array.isArray(x), Buffer.isBuffer(x)],
  ],
  "its keys": (x: object) => {
    const names = [];
    for (const name in x) names.push(name);
    return [names, Object.keys(x), Object.entries(x), Object.getOwnPropertyNames(x), "a" in x, Object.hasOwn(x, "a")];
  },
  "its integrity": (x) => [Object.isFrozen(x), Object.isSealed(x), Object.isExtensible(x)],
  "methods that are called through their prototype": (x: object) => [
    x instanceof Map && [Map.prototype.get.call(x, "a"), Map.prototype.set.call(x, "z", 1).size],
    x instanceof Set && [Set.prototype.has.call(x, "a"), [...Set.prototype.values.call(x)]],
  ],
  conversions: (x: unknown) => [String(x), Number(x), "".concat(x as string), [x].join()],
  "copies by iteration": (x: []) => [[...x], Array.from(x), new Set(x), [0].concat(x), [x].flat(2)],
  "copies of entries": (x: []) => [new Map(x), Object.fromEntries(x)],
  "a buffer of it": (x: []) => [Buffer.from(x), Uint8Array.from(x)],
  "a query of it": (x: Record<string, string>) => String(new URLSearchParams(x)),
  iterators: (x) =>
    ["keys", "values", "entries"].map((name) => {
      const iterator = call(x, name);
      return [call(iterator, "next"), inspect(iterator), JSON.stringify(iterator), String(iterator)];
    }),
  "the identity of its parts": (x: object) =>
    childrenOf(x).map((part, i) => [part === childrenOf(x)[i], call(x, "has", part), call(x, "indexOf", part)]),
  "a removal of each part": (x: object) => childrenOf(x).map((part) => call(x, "delete", part)),
  "a change to each part": (x: object) => childrenOf(x).map((part) => Reflect.set(Object(part) as object, "0", 7)),
  "changes while iterating": (x: Iterable<unknown>) => {
    const seen = [];
    for (const one of x) {
      if (seen.push(one) > 2) continue;
      call(x, "delete", "b");
      call(x, "add", 9);
      call(x, "set", "z", 9);
    }
    return seen;
  },
  assignments: (x: Any) => [(x["a"] = 7), (x["message"] = "new"), Object.assign(x, { balance: 9 }), call(x, "use")],
  "an assignment to one property": (x: Any) => (x["a"] = 7),
  "an assignment to length": (x: unknown[]) => Array.isArray(x) && (x.length = 1),
  deletions: (x: Any) => [delete x["a"], delete x[0], Object.keys(x)],
  "Object.freeze": (x) => Object.isFrozen(Object.freeze(x)),
  "Object.defineProperty": (x: Any) => Object.defineProperty(x, "a", { value: 7 })["a"],
  throwing: (x) => {
    try {
      throw x as Error;
    } catch (error) {
      return [error === x, (error as Error).message, (error as Error).stack, (error as Error).cause];
    }
  },
};

/** These changes are outside the language for a collection, a date or bytes, whose types have no such properties. */
const ONLY_FOR_RECORDS = /^(assignments|an assignment to one|Object\.|a change to each part)/;

const ARGUMENTS: readonly (() => unknown[])[] = [
  () => [],
  () => [1],
  () => ["a", { n: [2] }],
  () => [0, 2, 1],
  () => [(a: unknown, b: unknown) => (typeof a === "number" && typeof b === "number" ? a - b : [a])],
];

/** Calls every method of a built-in class, which includes those of the library table. */
function methodsOf(value: object): [string, Idiom][] {
  const names = new Set<string>();
  for (let next: unknown = value; next !== null; next = Object.getPrototypeOf(next))
    for (const name of Object.getOwnPropertyNames(next))
      if (typeof (value as Any)[name] === "function") names.add(name);
  // Bytes have no view, so a few of their methods suffice.
  const chosen = [...names].filter((name) => !/^(__|constructor)|(Slice|Write|LE|BE)$/.test(name));
  return chosen.flatMap((name) =>
    ARGUMENTS.map((args, i): [string, Idiom] => [`${name} ${String(i)}`, (x) => call(x, name, ...args())]),
  );
}

/** Describes a value using only operations that a view supports exactly. */
function describeValue(value: unknown, seen: unknown[] = []): unknown {
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return `${typeof value} ${String(value)}`;
  if (seen.includes(value)) return seen.indexOf(value);
  seen.push(value);
  if (value instanceof Date) return value.getTime();
  const isListed = !Array.isArray(value) && Symbol.iterator in value;
  const parts = isListed ? [...(value as Iterable<unknown>)].entries() : Object.entries(value);
  const { constructor, length, message } = value as Any;
  const head = [(constructor as { name: string } | undefined)?.name, length, message];
  return [...head, ...[...parts].map(([key, part]) => [key, describeValue(part, seen)])];
}

const textOf = (value: unknown): string => JSON.stringify(describeValue(value));

function outcomeOf(run: () => unknown): string {
  printed = "";
  try {
    return (textOf(run()) + printed).replaceAll(HIDDEN_STACK, "[stack]: [Getter/Setter]");
  } catch (error) {
    const { name, message } = error as Error;
    return NAMES_A_FIX.test(message) ? REFUSED : `throws ${name}`;
  }
}

/** With `showHidden`, Node 24 prints the stack of a plain error as an accessor, and that of a stored error as its text. */
const HIDDEN_STACK = /\[stack\]: 'RangeError: too low\\+n {4}at here'/g;
const NAMES_A_FIX = /\. (Freeze a copy|Change a copy|Copy the collection|Assign the property|Store it in a field)/;
const REFUSED = "refused";

interface Setting {
  readonly values: Record<string, () => unknown>;
  readonly field: "entries" | "stored";
  readonly options?: ConstructorParameters<typeof Stage>[0];
}

const onConstruct = (node: Actor): void =>
  void node.stored.set("classes", { n: 0, extra: [new Account(), new Money()] });
const received = Object.entries(PLAIN_DATA).map(
  ([name, make]) => [name, () => (decodePayload(encodePayload({ x: make() })) as Any)["x"]] as const,
);

beforeAll(() => {
  const real = new Console(stdout);
  for (const name of ["log", "dir", "table"] as const)
    jest.spyOn(console, name).mockImplementation(real[name] as () => void);
});
afterAll(() => jest.restoreAllMocks());

it.each<[string, Setting]>([
  ["volatile state", { values: VOLATILE, field: "entries" }],
  ["observed state", { values: VOLATILE, field: "entries", options: { observer: { onRead() {}, onWrite() {} } } }],
  ["durable state", { values: DURABLE, field: "stored", options: { onConstruct } }],
])("treats %s as plain code would, through rollback and recovery", (_, { values, field, options }) => {
  let stage = new Stage(options);
  const differences: string[] = [];
  const finals = new Map<string, string>();
  const stateAt = (key: string): string => stage.read((node) => textOf(node[field].get(key)?.extra));
  for (const [kind, make] of Object.entries(values)) {
    const sample = make() as object;
    const isRecord = !(Symbol.iterator in sample || sample instanceof Date) || Array.isArray(sample);
    const idioms = Object.entries(IDIOMS).filter(([name]) => isRecord || !ONLY_FOR_RECORDS.test(name));
    for (const [name, idiom] of [...idioms, ...methodsOf(sample)]) {
      const key = `${name} on ${kind}`;
      const compare = (what: string, hosted: string, plain: string): unknown =>
        hosted === plain || differences.push(`${key}: ${what} is ${hosted} instead of ${plain}`);
      const attempt = (fails: boolean): string => {
        let outcome = "";
        stage.failures.length = 0;
        stage.act((node) => {
          outcome = outcomeOf(() => idiom(node[field].get(key)?.extra as never, make));
          if (fails || outcome === REFUSED) fault();
        });
        return stage.failures.some(({ error }) => NAMES_A_FIX.test(String(error))) ? REFUSED : outcome;
      };
      const [plain, initial] = [make(), textOf(make())];
      const expected = outcomeOf(() => idiom(plain as never, make));
      stage.act((node) => void node[field].set(key, { n: 0, extra: make() }));
      // The reference documents this difference: such an instance keeps a property that was rolled back, as undefined.
      if (!(sample instanceof Meter && name.includes("assignment"))) attempt(true);
      compare("the state after a rollback", stateAt(key), initial);
      const outcome = attempt(false);
      // A durable field refuses a function, as an argument of `push` for example.
      const isRefused = outcome === REFUSED || /would hold/.test(String(stage.failures[0]?.error));
      if (!isRefused) compare("the result", outcome, expected);
      finals.set(key, isRefused ? initial : textOf(plain));
      compare("the state", stateAt(key), finals.get(key) ?? "");
    }
  }
  if (field === "stored") {
    stage.disk.crash(stage.disk.stable);
    stage = new Stage({ ...options, disk: stage.disk });
    for (const [key, state] of finals) if (stateAt(key) !== state) differences.push(`${key}: recovery differs`);
  }
  expect(differences).toEqual([]);
});

it("reads a payload as plain code would, whether it is new or stored", () => {
  const stage = new Stage();
  const differences: string[] = [];
  for (const [kind, receive] of received) {
    const make = PLAIN_DATA[kind as keyof typeof PLAIN_DATA];
    stage.act((node) => void node.entries.set(kind, { n: 0, extra: receive() }));
    for (const [name, idiom] of [...Object.entries(IDIOMS), ...methodsOf(make())]) {
      const plain = make();
      const expected = outcomeOf(() => idiom(plain as never, make));
      // A payload is frozen, and the compiler reports a change to one.
      if (textOf(plain) !== textOf(make()) || ONLY_FOR_RECORDS.test(name) || name === "its integrity") continue;
      stage.act((node) => {
        for (const value of [receive(), node.entries.get(kind)?.extra]) {
          const outcome = outcomeOf(() => idiom(value as never, make));
          const isRefused =
            outcome === REFUSED || (outcome === "throws TypeError" && /^(\w+ \d|deletions)$/.test(name));
          if (outcome !== expected && !isRefused) differences.push(`${name} on ${kind}: ${outcome} for ${expected}`);
        }
      });
    }
  }
  expect(differences).toEqual([]);
});

it.each(Object.entries(VOLATILE).filter(([kind]) => !/toJSON|accessors/.test(kind)))(
  "gives a sink what plain code would give it for %s",
  (_, make) => {
    const stage = new Stage();
    const log = (to: typeof logger, x: unknown): string =>
      outcomeOf(() => {
        to.info({ x, err: x });
      });
    stage.act((node) => void node.entries.set("a", { n: 0, extra: make() }));
    expect(stage.read((node) => log(sink(logger), node.entries.get("a")?.extra))).toBe(log(logger, make()));
  },
);

it("stores and sends a clone, although Jest's `structuredClone` belongs to another realm", () => {
  const make = (): object => ({ list: [new Set(["a"]), new Date(0)], map: new Map([["a", Uint8Array.of(1)]]) });
  const stage = new Stage();
  stage.act((node) => void node.stored.set("a", { n: 0, extra: structuredClone(make()) }));
  const sent = stage.restart().read((node) => encodePayload(structuredClone(node.stored.get("a")?.extra)));
  expect([stage.failures, sent]).toEqual([[], encodePayload(make())]);
});

describe("across activations", () => {
  type Script = (state: Actor["stored"], step: () => Promise<void>) => Promise<unknown>;
  const entry = (n = 1): { n: number; list: number[] } => ({ n, list: [] });
  const message = (): { n: number } => decodePayload(encodePayload(entry())) as { n: number };

  /** Runs each script to its end before the next one starts. Every `step` ends an activation. */
  it.each<[string, (shared: { promise?: Promise<Any> }) => Script[]]>([
    [
      "recognises a stored payload",
      () => [
        async (state, step) => {
          const m = message();
          state.set("a", m).set("queue", { n: 0, extra: [m] });
          await step();
          return [state.get("a") === m, call(state.get("queue")?.extra, "indexOf", m)];
        },
      ],
    ],
    [
      "finishes a work list that grows while it waits",
      () => [
        async (state) => void state.set("a", { n: 0, tags: new Set(["x"]) }),
        async (state, step) => {
          const work = state.get("a")?.tags ?? new Set();
          const seen = [];
          for (const one of work) {
            await step();
            work.delete(one);
            if (seen.push(one) < 4) work.add(`${one}x`).add(`${one}y`);
          }
          return seen;
        },
      ],
    ],
    [
      "finds the entries in a frozen copy of a list",
      () => [
        async (state) => void state.set("a", entry()),
        async (state) => void state.set("copy", { n: 0, extra: Object.freeze([state.get("a")]) }),
        async (state) => call(state.get("copy")?.extra, "includes", state.get("a")),
      ],
    ],
    ...[false, true].map((isWrapped): [string, (shared: { promise?: Promise<Any> }) => Script[]] => [
      `changes an entry that a cached promise holds${isWrapped ? " inside a result" : ""}`,
      (shared) => [
        async (state) => {
          const created = entry();
          state.set("a", created);
          shared.promise = Promise.resolve(isWrapped ? { created } : created);
        },
        async (state, step) => [state.get("a")?.n, await step()],
        async (state) => {
          const stored = state.get("a");
          const result = await shared.promise;
          const cached = (result?.["created"] ?? result) as ReturnType<typeof entry>;
          cached.list.push(++cached.n);
          return cached === stored;
        },
      ],
    ]),
  ])("a handler %s", async (_, scripts) => {
    const step = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
    const plain: Actor["stored"] = new Map();
    const expected = [];
    for (const script of scripts({})) expected.push(textOf(await script(plain, step)));
    const stage = new Stage();
    for (const script of scripts({})) {
      stage.act(async (node, say) => say(textOf(await script(node.stored, step))));
      while (stage.clock.pending.length > 0) stage.ring();
    }
    expect([stage.failures, stage.said]).toEqual([[], expected]);
    const content = (state: Actor["stored"]): string =>
      JSON.stringify([...state], (_key, x: unknown) => (x instanceof Set ? [...x] : x));
    expect(stage.restart().read((node) => content(node.stored))).toBe(content(plain));
  });
});
