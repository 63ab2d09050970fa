import type { Exact } from "../../../../plugin/model/exact.ts";
import { isTestedAt, mayChange, viewComponent } from "../../../../plugin/analysis/monotonicity/component.ts";
import type { LatticeUpdate } from "../../../../plugin/analysis/monotonicity/joins.ts";
import type { Field, Handler, Role, Shape } from "../../../../plugin/model/protocol.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import type { Cell, Term } from "../../../../plugin/model/term.ts";
import { operatorNamed } from "../../../support/operators.ts";

const SPAN: Span = { file: "a.ts", start: 0, end: 1, line: 1, column: 1, endLine: 1, endColumn: 2 };
const SCALAR: Shape = { kind: "scalar" };
const SET: Shape = { kind: "set" };

const field = (name: string, shape: Shape): Field => ({
  name,
  is: { kind: "state", shape },
  durable: false,
  initial: { kind: "record", spreads: [], fields: {} },
  type: "",
  span: SPAN,
  nameSpan: SPAN,
});

const HANDLER: Handler = {
  role: "Node",
  name: "go",
  trigger: { kind: "message", fifo: false },
  span: SPAN,
  nameSpan: SPAN,
  payload: undefined,
  from: undefined,
  body: undefined,
};

const ROLE: Role = {
  name: "Node",
  external: false,
  exported: true,
  file: "a.ts",
  span: SPAN,
  nameSpan: SPAN,
  fields: [
    field("votes", { kind: "map", value: SET }),
    field("tally", { kind: "map", value: SET, lattice: "Tally" }),
    field("rows", { kind: "map", value: { kind: "record", fields: { votes: SET, n: SCALAR } } }),
    field("grid", { kind: "map", value: { kind: "map", value: SCALAR } }),
  ],
  handlers: [HANDLER],
  members: [],
  decorators: [],
  foreignDecorators: [],
  opaque: [],
};

const literal = (value: string | number): Term => ({ kind: "literal", value });
const payload = (...path: readonly string[]): Term => ({ kind: "payload", path });
const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const set = (...elements: readonly Term[]): Term => pure("set", ...elements);
const record = (fields: { readonly [name: string]: Term }, ...spreads: readonly Term[]): Term => ({
  kind: "record",
  spreads,
  fields,
});

const [ID, X] = [payload("id"), payload("x")];
const [A, B] = [literal("a"), literal("b")];
const [N, VOTES] = [literal("n"), literal("votes")];

const cell = (aspect: Cell["aspect"], name: string, ...keys: readonly Term[]): Cell => ({ field: name, keys, aspect });
const at = (name: string, ...keys: readonly Term[]): Cell => cell("value", name, ...keys);
const value = (of: Term): LatticeUpdate => ({ kind: "value", replacesInitial: false, value: of });
const ELEMENT: LatticeUpdate = { kind: "element" };

it.each<[what: string, update: LatticeUpdate, written: Cell, asked: Cell, expected: boolean]>([
  ["a write-back", { kind: "nothing" }, at("votes", ID), cell("has", "votes", ID), false],
  ["a deletion", { kind: "delete" }, at("votes", ID), cell("has", "votes", ID), false],

  ["the same key", value(A), at("grid", A, B), cell("has", "grid", A, B), true],
  ["a different literal key", value(A), at("grid", A, B), cell("has", "grid", A, A), false],
  ["a written key that may alias", value(A), at("grid", A, B), cell("has", "grid", A, ID), true],
  ["a tested key that may alias", value(A), at("grid", A, ID), cell("has", "grid", A, B), true],

  ["an element, the size", ELEMENT, at("votes", ID, X), cell("size", "votes", ID), true],
  ["an element, the presence of its set", ELEMENT, at("votes", ID, X), cell("has", "votes", ID), false],
  ["an element, the presence of its tally", ELEMENT, at("tally", ID, X), cell("has", "tally", ID), true],

  ["a set with elements, its size", value(set(X)), at("votes", ID), cell("size", "votes", ID), true],
  ["an empty set, its size", value(set()), at("votes", ID), cell("size", "votes", ID), false],
  ["a nested set", value(record({ votes: set() })), at("rows", ID), cell("has", "rows", ID, VOTES), true],
  ["its size", value(record({ votes: set(X) })), at("rows", ID), cell("size", "rows", ID, VOTES), true],
  ["its size, when empty", value(record({ votes: set() })), at("rows", ID), cell("size", "rows", ID, VOTES), false],
  [
    "its size, when it is an empty map",
    value(record({ votes: pure("map") })),
    at("rows", ID),
    cell("size", "rows", ID, VOTES),
    false,
  ],
  [
    "its size, when a function creates it",
    value(record({ votes: pure("f") })),
    at("rows", ID),
    cell("size", "rows", ID, VOTES),
    true,
  ],
  ["its size, when given", value(record({ votes: X })), at("rows", ID), cell("size", "rows", ID, VOTES), true],
  ["an omitted property", value(record({ n: A })), at("rows", ID), cell("has", "rows", ID, VOTES), false],
  [
    "a property that a spread may supply",
    value(record({ n: A }, X)),
    at("rows", ID),
    cell("has", "rows", ID, VOTES),
    true,
  ],
  ["the entries of an object", value(record({ a: A })), at("grid", ID), cell("size", "grid", ID), true],

  ["the same value", value(A), at("rows", ID, N), at("rows", ID, N), true],
  ["an enclosing object", value(record({ n: A })), at("rows", ID), at("rows", ID, N), true],
  ["a property of the value", value(A), at("rows", ID, N), at("rows", ID), false],
  ["another value", value(A), at("grid", ID), at("rows", ID), false],

  ["a property of an entry, all entries", value(A), at("rows", ID, N), cell("entries", "rows"), true],
  ["the object that encloses the entries", value(A), at("votes"), cell("order", "votes", ID), true],
  ["other entries", value(A), at("grid", ID), cell("entries", "votes"), false],
])("mayChange: %s", (_what, update, written, asked, expected) => {
  const component = viewComponent(ROLE as Exact<Role>, {});
  const [handler] = component.handlers;
  if (handler === undefined) throw new Error("The role has a handler.");
  const effect = { kind: "write", id: 0, span: SPAN, guard: [], reads: [], operation: "set" } as const;
  const write = { handler, guards: [], update, effect: { ...effect, cell: written, value: undefined } };
  expect(mayChange(component, write, asked)).toBe(expected);
});

const MEMBERS: Term = { kind: "configuration", field: "members", path: "this.members.ids" };
const each = (of: Term): Term => ({ kind: "element", loop: 1, of });

it.each<[what: string, asked: readonly Term[], written: readonly Term[], expected: boolean]>([
  ["the same key", [ID], [ID], true],
  ["another key", [X], [ID], false],
  ["a cell inside the written one", [ID, X], [ID], true],
  ["each member", [each(MEMBERS)], [ID], true],
  ["each element of a list in the message", [each(X)], [ID], false],
  ["one literal key", [A], [ID], false],
])("isTestedAt: %s", (_what, asked, written, expected) => {
  expect(isTestedAt(asked, written)).toBe(expected);
});
