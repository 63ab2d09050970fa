import { areEqual, formsOf, type Equation } from "../../../../plugin/analysis/dependencies/equations.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { operatorNamed } from "../../../support/operators.ts";

const column = (name: string): Term => ({ kind: "payload", path: [name] });
const joined = (...args: Term[]): Term => ({ kind: "pure", op: operatorNamed("`${}/${}`"), args, injective: false });
const equal = (of: string, is: string): Equation => ({ of: column(of), is: column(is) });

const equations = [equal("label", "client"), equal("item", "client"), equal("client", "label")];

it("returns each form once", () => {
  expect(formsOf(joined(column("label"), column("slot")), equations)).toEqual([
    joined(column("label"), column("slot")),
    joined(column("client"), column("slot")),
  ]);
});

it("returns a single form for a term without equations, even for a state read", () => {
  const read: Term = { kind: "read", cell: { field: "replies", keys: [column("slot")], aspect: "size" } };
  const term = joined(column("slot"), read);
  expect(formsOf(term, equations)).toEqual([term]);
});

it("terminates with small forms when a column is a function of itself", () => {
  const f = (term: Term): Term => ({ kind: "pure", op: operatorNamed("f"), args: [term], injective: false });
  const forms = formsOf(column("a"), [{ of: column("a"), is: f(column("a")) }]);
  expect(forms).toHaveLength(12);
  expect(forms.at(1)).toEqual(f(column("a")));
});

it("equates terms that share a form", () => {
  expect(areEqual(column("item"), column("label"), equations)).toBe(true);
  expect(areEqual(column("client"), column("item"), equations)).toBe(true);
  expect(areEqual(column("slot"), column("item"), equations)).toBe(false);
});
