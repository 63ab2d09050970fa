import { isSerializableType, captureOf, type Capture } from "../../../../plugin/analysis/slicing/travel.ts";
import type { LocalUse } from "../../../../plugin/model/effect.ts";
import type { Field, Role } from "../../../../plugin/model/protocol.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import type { Term } from "../../../../plugin/model/term.ts";

const SPAN: Span = { file: "a.ts", start: 0, end: 1, line: 1, column: 1, endLine: 1, endColumn: 2 };

const field = (name: string, is: Field["is"]): Field => ({
  name,
  is,
  durable: false,
  initial: { kind: "record", spreads: [], fields: {} },
  type: "",
  span: SPAN,
  nameSpan: SPAN,
});

const ROLE: Role = {
  name: "Node",
  external: false,
  exported: true,
  file: "a.ts",
  span: SPAN,
  nameSpan: SPAN,
  fields: [
    field("quorum", { kind: "configuration" }),
    field("clients", { kind: "peers", role: "Client" }),
    field("workers", { kind: "peers", role: "Worker" }),
    field("master", { kind: "peer", role: "Master" }),
  ],
  handlers: [],
  members: [],
  decorators: [],
  foreignDecorators: [],
  opaque: [],
};

const variable = (type: string, more: Partial<LocalUse> = {}): LocalUse => ({
  name: "x",
  binding: "variable",
  columns: undefined,
  type,
  term: undefined,
  ...more,
});

const VALUE: Capture = { kind: "value" };
const NONE: Capture = { kind: "none" };

describe("travelOf", () => {
  it.each<[string, LocalUse, Capture]>([
    ["the message, whatever its type is called", variable("Unknown<Date>", { binding: "payload" }), VALUE],
    ["a node of which only the id is used", variable("Ref<Client | Worker>", { columns: ["id"] }), VALUE],
    ["a node that is used whole", variable("Ref<Worker>"), { kind: "reference", field: "workers" }],
    [
      "a node that is sent something",
      variable("Ref<Client>", { columns: ["done"] }),
      { kind: "reference", field: "clients" },
    ],
    ["a node and its id", variable("Ref<Client | Worker>", { columns: ["id", "done"] }), NONE],
    ["a node of a role that this one has no list of", variable("Ref<Master>"), NONE],
    ["one of several nodes", variable("readonly Ref<Worker>[]"), NONE],
    ["a node, or nothing", variable("Ref<Worker> | undefined"), NONE],
    ["nothing, or a node", variable("undefined | Ref<Worker>"), NONE],
    ["a node in a type with blanks", variable("Ref< Worker >"), { kind: "reference", field: "workers" }],
    ["a function", variable("string", { whyNotSerializable: "a function" }), NONE],
  ])("%s", (_, use, travel) => {
    expect(captureOf(ROLE, use)).toEqual(travel);
  });

  it.each([
    "string",
    "readonly string[]",
    '"open" | "it\'s closed" | -1 | 2n',
    "ReadonlyMap<string, number | undefined>",
    "Map<bigint, Set<boolean>>",
    "Record<string, ReadonlySet<true | false>>",
    "ReadonlyArray<Uint8Array> | null",
    "Array<[string, number]>",
  ])("a value of type %s", (type) => {
    expect(captureOf(ROLE, variable(type))).toEqual(VALUE);
    expect(isSerializableType(type)).toBe(true);
  });

  it.each(["Date", "() => void", "MapIterator<string>", "symbol | string", "any", "Promise<string>"])(
    "no value of type %s, even if it was computed from data",
    (type) => {
      expect(captureOf(ROLE, variable(type, { term: { kind: "sender" } }))).toEqual(NONE);
      expect(isSerializableType(type)).toBe(false);
    },
  );

  const pure = (...args: readonly Term[]): Term => ({ kind: "pure", name: "f", args, injective: false });
  const column: Term = { kind: "payload", path: ["order"] };
  const configured = (name: string, path = `this.${name}`): Term => ({ kind: "configuration", field: name, path });
  const worker: Term = { kind: "element", loop: 0, of: configured("workers") };
  const unknown: Term = { kind: "opaque", id: 0, inputs: undefined, why: "", span: SPAN };

  it.each<[string, Capture, Term | undefined]>([
    ["nobody knows where from", NONE, undefined],
    ["not understood", NONE, unknown],
    ["of a message", VALUE, column],
    ["of the state", VALUE, { kind: "read", cell: { field: "orders", keys: [], aspect: "value" } }],
    ["configured", VALUE, configured("quorum")],
    ["the ids of the workers", VALUE, configured("workers", "this.workers.ids")],
    ["something else about the workers", NONE, configured("workers", "this.workers.ids.others")],
    ["the workers", NONE, configured("workers")],
    ["a worker", NONE, worker],
    ["computed from data", VALUE, pure(column, configured("quorum"))],
    ["computed from a worker too", NONE, pure(column, worker)],
    ["an object of data", VALUE, { kind: "record", spreads: [column], fields: { a: column } }],
    ["an object with a worker", NONE, { kind: "record", spreads: [column], fields: { a: column, b: worker } }],
    ["an object with all that a worker has", NONE, { kind: "record", spreads: [worker], fields: { a: column } }],
    ["mixed from orders", VALUE, { kind: "opaque", id: 0, inputs: [column], why: "", span: SPAN }],
    ["mixed with a worker", NONE, { kind: "opaque", id: 0, inputs: [column, worker], why: "", span: SPAN }],
  ])("a value whose type has a name: %s", (_, travel, term) => {
    expect(captureOf(ROLE, variable("Order", { term }))).toEqual(travel);
  });
});
