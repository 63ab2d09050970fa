/** A call through the runtime acts like a direct one whose argument, result and error are copied. */
import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import { Ask, Durable, Role } from "../../../decorators/index.ts";
import type { PayloadFact, ProtocolSchema } from "../../../decorators/schema.ts";
import { instances, system } from "../../../runtime/index.ts";
import {
  copyOfError,
  dataOfError,
  errorClassesOf,
  errorOfRejection,
  rejectionOf,
} from "../../../runtime/system/errors.ts";
import { start } from "../../../runtime/embedded/start.ts";
import type { Remote } from "../../../runtime/client/clientTypes.ts";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

interface Row {
  id: string;
  n?: number | undefined;
  list?: number[];
  tags?: Set<string>;
}

let constructed = 0;

class Missing extends Error {
  constructor(readonly wanted: Row) {
    super(`no ${wanted.id}`);
    constructed++;
  }
}

class Unlisted extends Missing {}

@Role({ external: true })
abstract class Web {}

/** Outside a host, the decorators do nothing. */
@Role()
class Table {
  @Durable() private readonly rows = new Map<string, Row>();

  @Ask() put(m: Row): void {
    this.rows.set(m.id, m);
  }
  @Ask() async stamp(m: Row): Promise<Row> {
    this.rows.set(m.id, m);
    await Promise.resolve();
    m.list?.reverse();
    m.n = 1;
    return m;
  }
  @Ask() patch(m: Row): Row {
    return Object.assign(this.get(m), m);
  }
  @Ask() grow(m: Row): never {
    const row = this.get(m);
    row.list?.push(m.n ?? 0);
    row.tags?.add(String(m.n));
    throw new Missing(row);
  }
  @Ask() get(m: Row): Row {
    const row = this.rows.get(m.id);
    if (row === undefined) throw new Missing(m);
    return row;
  }
  @Ask() hide(m: Row): never {
    throw new Unlisted(m);
  }
}

const METHODS = ["put", "stamp", "patch", "grow", "get"] as const;

function schemaWith(facts: readonly PayloadFact[]): ProtocolSchema {
  const properties = [
    { name: "id", schema: { kind: "string" } },
    { name: "n", schema: { kind: "number" }, optional: true },
  ] as const;
  const handler = { payload: { kind: "object", properties }, senders: ["Web"] } as const;
  const names = [...METHODS, "hide"];
  const handlers = Object.fromEntries(names.map((name) => [name, handler]));
  return {
    roles: {
      Web: { external: true, parameters: [], durable: {}, handlers: {} },
      Table: { external: false, parameters: [], durable: { rows: { kind: "unknown" } }, handlers },
    },
    definitions: {},
    payloads: Object.fromEntries(names.map((name) => [`Table.${name}`, facts])),
    errors: ["Missing"],
  };
}

let data = "";
beforeEach(() => void (data = mkdtempSync(join(tmpdir(), "riven-copies-"))));
afterEach(() => rmSync(data, { recursive: true }));

/** Runs one incarnation on the data directory of the test. */
async function withTable(facts: readonly PayloadFact[], use: (table: Remote<Table>) => Promise<unknown>) {
  const tables = { ...system({ name: "tables", roles: [instances(Table, ["t"])] }), schema: schemaWith(facts) };
  const running = await start({ system: tables, data, log: () => undefined });
  await use(running.connect(Web).at(Table, "t")).finally(() => running.stop());
}

const number = fc.constantFrom(NaN, -0, 2, Infinity);
const row = fc.record(
  {
    id: fc.constantFrom("a", "b"),
    n: fc.option(number, { nil: undefined }),
    list: fc.array(number, { maxLength: 3 }),
    tags: fc.constant(new Set(["x"])),
    extra: fc.constantFrom(undefined, { inner: undefined }, new Map([[NaN, [undefined]]])),
  },
  { requiredKeys: ["id"], noNullPrototype: true },
);

async function outcomeOf(call: () => unknown): Promise<object> {
  try {
    return { value: await call() };
  } catch (error) {
    return { error };
  }
}

it("answers, throws and stores what the class does without a host, also across restarts", async () => {
  const plain = new Table();
  const calls = fc.array(fc.tuple(fc.constantFrom(...METHODS), row), { minLength: 20 });
  const property = fc.property(calls, (history) =>
    withTable([], async (table) => {
      for (const [method, m] of history)
        deepStrictEqual(
          await outcomeOf(() => table[method](m)),
          await outcomeOf(() => plain[method](structuredClone(m))),
        );
    }),
  );
  // The state carries over from one run to the next, so a failure cannot be shrunk.
  await fc.assert(property, { numRuns: 10, endOnFailure: true });
});

it("rejects what a proof excludes, and lets the caller change a reply", () =>
  withTable(["frozen", "closed"], async (table) => {
    await expect(table.put({ id: "a", list: [] })).rejects.toThrow("payload.list is not declared");
    await table.put({ id: "a", n: undefined });
    expect(Object.assign(await table.get({ id: "a" }), { id: "b" })).toStrictEqual({ id: "b", n: undefined });
  }));

it("lets a new version change the payloads that an earlier one has frozen and stored", async () => {
  await withTable(["frozen"], (table) => table.put({ id: "a", n: 1 }));
  await withTable([], (table) => table.patch({ id: "a", n: 2 }));
  await withTable([], (table) => expect(table.get({ id: "a" })).resolves.toEqual({ id: "a", n: 2 }));
});

it("gives an error its nearest exported class, without running a constructor", () =>
  withTable([], async (table) => {
    constructed = 0;
    const error = await table.hide({ id: "a" }).catch((thrown: unknown) => thrown);
    expect(Object.getPrototypeOf(error)).toBe(Missing.prototype);
    expect(constructed).toBe(1);
  }));

it("lets a peer neither run a setter nor replace a member of an error", () => {
  const set = jest.fn();
  const prototype = Object.create(Error.prototype, { leader: { set } }) as object;
  const hostile: unknown = JSON.parse(`{"__proto__":{"admin":1},"constructor":1,"toString":1,"stack":1,"leader":"b"}`);
  const error = copyOfError(hostile, prototype);
  expect([Object.entries(error), "admin" in error, set.mock.calls]).toEqual([[["leader", "b"]], false, []]);
});

it("omits the properties of an error that no message can carry", () => {
  const get = jest.fn();
  const error = Object.assign(new Error("no", { cause: 1 }), { retry: get, dump: "x".repeat(2 ** 21), term: 2 });
  Object.defineProperty(error, "lazy", { get, enumerable: true });
  expect([dataOfError(error), get.mock.calls]).toEqual([{ name: "Error", message: "no", cause: 1, term: 2 }, []]);
});

describe("a rejection", () => {
  const classes = new Map<string, object>([...errorClassesOf([], []), ["Missing", Missing.prototype]] as [
    string,
    object,
  ][]);
  const copied = (thrown: unknown): Error => errorOfRejection({ ...rejectionOf(thrown, classes) }, classes);
  const secret = { config: { password: "hunter2" } };

  it("of an exported class keeps the chain of causes, and ends a cycle", () => {
    const cause = new RangeError("inner");
    const outer = Object.assign(new Missing({ id: "outer" }), { cause });
    cause.cause = outer;
    expect(copied(outer).cause).toBeInstanceOf(RangeError);
    expect(copied(outer)).toHaveProperty("cause.cause.message", "no outer");
  });

  it.each<[string, unknown]>([
    ["a built-in error", Object.assign(new TypeError("no"), secret)],
    ["an error of another class", Object.assign(new (class extends RangeError {})("no"), secret)],
    [
      "an error that only has the name of an exported class",
      Object.assign(new Error("no"), { name: "Missing" }, secret),
    ],
    ["an unexported subclass of an exported one", Object.assign(new (class extends Missing {})({ id: "a" }), secret)],
    ["a thrown record", secret],
    ["a wrapped error", new Error("no", { cause: new Error("hunter2") })],
    ["the errors of Promise.any", new AggregateError([Object.assign(new Error("hunter2"), secret)], "no")],
    [
      "an error that caused an exported one",
      Object.assign(new Missing({ id: "a" }), { cause: Object.assign(new Error(), secret) }),
    ],
    ["a record that caused an exported error", Object.assign(new Missing({ id: "a" }), { cause: secret })],
  ])("does not hold the data of %s", (_, thrown) => {
    expect(JSON.stringify(rejectionOf(thrown, classes))).not.toContain("hunter2");
  });

  it("does not pass on the data that a handler has received from a port's unexported subclass", () => {
    const thrown = Object.assign(new (class extends Missing {})({ id: "a" }), secret);
    const received = errorOfRejection({ ...rejectionOf(thrown, classes, true) }, classes);
    expect(received).toMatchObject(secret);
    expect(JSON.stringify(rejectionOf(received, classes))).not.toContain("hunter2");
  });

  it("keeps the codes of any error", () => {
    expect(Object.entries(copied({ code: 4, why: "x" }))).toEqual([["code", 4]]);
  });
});

it("omits the data of an error that hides some of it, unless the receiver has its class", () => {
  class Denied extends Error {
    password = "hunter2";
    toJSON(): string {
      return this.message;
    }
  }
  const builtIn = errorClassesOf([], []);
  const withClass = errorClassesOf([], [], { Denied });
  const inProcess = errorOfRejection({ ...rejectionOf(new Denied(), builtIn, true) }, builtIn);
  expect(JSON.stringify(inProcess)).not.toContain("hunter2");
  const rejection = { ...rejectionOf(new Denied(), withClass) };
  expect(errorOfRejection(rejection, builtIn)).not.toHaveProperty("password");
  expect(errorOfRejection(rejection, withClass)).toHaveProperty("password");
});
