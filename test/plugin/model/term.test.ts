import type { Term } from "../../../plugin/model/term.ts";
import { printTerm, printTermWith, termSignature } from "../../../plugin/model/printTerm.ts";
import { column, opaque, sender } from "../../support/model.ts";
import { operatorNamed } from "../../support/operators.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const [A, B] = [column("a"), column("b")];
const forwarded: Term = {
  kind: "pure",
  op: operatorNamed("internal name"),
  args: [sender],
  injective: false,
  display: "seq",
};

it.each<[string, Term]>([
  ["(m.a + m.b) % 4", pure("%", pure("+", A, B), { kind: "literal", value: 4 })],
  ["`${m.a}/${from.id}`", pure("`${}/${}`", A, sender)],
  ["hash(m.a.slice(m.b))", pure("protocol.ts#hash", pure(".slice", A, B))],
  ["!m.a.has(m.b)", pure("!", pure(".has", A, B))],
  ["waiting[seq]", { kind: "read", cell: { field: "waiting", keys: [forwarded], aspect: "value" } }],
  ["a value computed from m.a, m.b", opaque([A, B])],
])("prints %s", (text, term) => {
  expect(printTerm(term)).toBe(text);
});

it("prints columns under another payload name, or none", () => {
  expect(["order", ""].map((name) => printTermWith(pure("+", A, B), name))).toEqual(["order.a + order.b", "a + b"]);
});

it("ignores display names in a signature", () => {
  expect(termSignature(pure("+", A, forwarded))).toBe("+(m.a, internal name(from.id))");
});
