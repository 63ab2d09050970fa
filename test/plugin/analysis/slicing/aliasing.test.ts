import { isFromPayload, isScalarType, mayLoseAliasing } from "../../../../plugin/analysis/slicing/aliasing.ts";
import type { LocalUse, Operand } from "../../../../plugin/model/effect.ts";
import type { Column, Handler } from "../../../../plugin/model/protocol.ts";
import type { Span } from "../../../../plugin/model/span.ts";

const SPAN: Span = { file: "a.ts", start: 0, end: 1, line: 1, column: 1, endLine: 1, endColumn: 2 };

const column = (type: string, ...path: readonly string[]): Column => ({
  path,
  type,
  keyable: isScalarType(type),
  optional: false,
});

const HANDLER: Handler = {
  role: "Node",
  name: "go",
  trigger: { kind: "message", fifo: false },
  span: SPAN,
  nameSpan: SPAN,
  payload: {
    name: "m",
    type: "Order",
    span: SPAN,
    columns: [
      column("string", "id"),
      column("number", "n"),
      column("Line[]", "lines"),
      column("Line[]", "gifts"),
      column("Address", "to"),
      column("string", "to", "street"),
      column("string", "to", "town"),
    ],
  },
  from: undefined,
  body: undefined,
};

/** Creates a variable that is bound to a payload path or, without a path, to a value that the handler created. */
const use = (type: string, path: readonly string[] | undefined, columns?: readonly string[]): LocalUse => ({
  name: "x",
  binding: "variable",
  columns,
  type,
  term: path === undefined ? undefined : { kind: "payload", path },
});

const value = (type: string): Operand => ({
  span: SPAN,
  reads: [],
  throws: undefined,
  uses: [],
  type,
  conditional: false,
});

it.each<[what: string, uses: readonly LocalUse[], hoisted: readonly Operand[], several: boolean, received: boolean]>([
  [
    "strings and numbers",
    [use("string", undefined), use("number", ["n"])],
    [value("number"), value("string")],
    false,
    true,
  ],
  ["one message", [use("Order", [])], [], false, true],
  ["scalar columns of a message", [use("Order", [], ["id", "n"])], [], false, true],
  ["scalar columns of a nested object", [use("Address", ["to"], ["street", "town"])], [], false, true],
  ["one list of a message", [use("Order", [], ["id", "lines"])], [], false, true],
  ["two lists of a message", [use("Order", [], ["lines", "gifts"])], [], true, true],
  ["a message and one of its lists", [use("Order", []), use("Line[]", ["lines"])], [], true, true],
  ["an object that the handler created", [use("Line", undefined)], [], true, false],
  ["a property of such an object", [use("Line", undefined, ["article"])], [], true, false],
  ["an object from state, which may contain aliases", [], [value("Line[]")], true, true],
])("%s", (_what, uses, hoisted, several, received) => {
  expect(mayLoseAliasing(HANDLER, uses, hoisted)).toBe(several);
  expect(uses.every((one) => isFromPayload(HANDLER, one))).toBe(received);
});

it.each<[type: string, expected: boolean]>([
  ["string", true],
  ["number | undefined", true],
  ['"open" | "shut"', true],
  ["-1 | 3 | 12n", true],
  ["string[]", false],
  ["Strings", false],
  ["{ id: string }", false],
  ["Map<string, number>", false],
])("isScalarType: %s", (type, expected) => {
  expect(isScalarType(type)).toBe(expected);
});
