import { isDeterminedBy } from "../../../../plugin/analysis/monotonicity/keyDetermined.ts";
import type { Column } from "../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { cell, column, handler, sender, freshSpan } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

function part(path: string, more: Partial<Column> = {}): Column {
  return { path: path.split("."), type: "string", keyable: true, optional: false, ...more };
}

const ask = {
  ...handler("ask", {
    columns: [
      "id",
      "client",
      "region",
      "zone",
      part("order"),
      part("order.id"),
      part("order.sku"),
      part("order.sku.size"),
      part("order.bag.size"),
      part("item"),
      part("item.id"),
      part("note"),
      part("note.id", { partial: true }),
      part("other.id"),
    ],
  }),
  determines: [
    { from: ["id"], to: "client", handlers: ["ask"] },
    { from: ["order.id"], to: "item.id", handlers: ["ask"] },
    { from: ["region"], to: "zone", handlers: ["ask"] },
    { from: ["zone"], to: "region", handlers: ["ask"] },
  ],
};

const literal: Term = { kind: "literal", value: "x" };
const entry: Term = { kind: "read", cell: cell("names", [column("id")]) };

function call(name: string, injective: boolean, ...args: readonly Term[]): Term {
  return { kind: "pure", op: operatorNamed(name, args.length), args, injective };
}

function each(of: Term): Term {
  return { kind: "element", loop: 1, of };
}

const SAME: { readonly [name: string]: readonly [Term, ...(readonly Term[])] } = {
  "a constant": [literal],
  "the key": [column("id"), column("id")],
  "one of several keys": [column("region"), column("id"), column("region")],
  "a function of the key": [call("hash", false, column("id")), column("id")],
  "an argument of an injective key": [column("id"), call("pair", true, column("region"), column("id"))],
  "a nested argument of an injective key": [column("id"), call("pair", true, call("wrap", true, column("id")))],
  "a column assumed to depend on the key": [column("client"), column("id")],
  "a column that depends on a key segment": [column("item", "id"), column("order", "id")],
  "an object whose columns are all determined": [column("item"), column("item", "id")],
  "an object inside an object": [column("order", "sku"), column("order", "sku", "size")],
  "an object whose only column is determined": [column("item"), column("order", "id")],
  "an element of a determined collection": [each(column("id")), column("id")],
};

const DIFFERENT: typeof SAME = {
  "another column": [column("order", "id"), column("id")],
  "a column that depends on another column": [column("client"), column("region")],
  "two columns that determine each other": [column("region"), column("id")],
  "a column that determines the key": [column("id"), column("client")],
  "an argument of a non-injective key": [column("id"), call("hash", false, column("id"))],
  "a partly determined object": [column("order"), column("order", "id")],
  "an object that may have other properties": [column("note"), column("note", "id")],
  "an object without columns": [column("id"), column("other", "id")],
  "the whole message": [{ kind: "payload", path: [] }, column("id")],
  "the sender": [sender, column("id")],
  "the key of a timer": [{ kind: "timerKey" }, column("id")],
  "the state": [entry, column("id")],
  "a function of more than the key": [call("pair", true, column("id"), column("region")), column("id")],
  "an opaque value": [{ kind: "opaque", id: 0, inputs: [], why: "", span: freshSpan() }, column("id")],
  "a forwarded value": [
    { kind: "pure", op: { kind: "forwarded", name: "names" }, args: [column("id")], injective: false },
    column("id"),
  ],
};

describe("activations with the same key", () => {
  test.each(Object.entries(SAME))("agree on: %s", (_, [term, ...keys]) => {
    expect(isDeterminedBy(ask, term, keys)).toBe(true);
  });

  test.each(Object.entries(DIFFERENT))("may differ in: %s", (_, [term, ...keys]) => {
    expect(isDeterminedBy(ask, term, keys)).toBe(false);
  });
});
