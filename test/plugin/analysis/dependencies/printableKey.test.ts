import { isPrintable, unexportedIn } from "../../../../plugin/analysis/dependencies/printableKey.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { cell, column, sender } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const literal = (value: Extract<Term, { readonly kind: "literal" }>["value"]): Term => ({ kind: "literal", value });
const hidden = pure("protocol.ts#(hash)", column("id"));

it.each([column("id"), sender, literal("a"), literal(1), literal(true), pure("protocol.ts#hash", column("id"))])(
  "lets senders compute %j",
  (term) => {
    expect(isPrintable(term)).toBe(true);
  },
);

it.each([
  column(),
  literal(null),
  literal({ bigint: "1" }),
  { kind: "self" } as const,
  { kind: "read", cell: cell("next", []) } as const,
  hidden,
  pure("String", hidden),
  pure("some way that lowering has named", column("id")),
])("does not let senders compute %j", (term) => {
  expect(isPrintable(term)).toBe(false);
});

it("lists unexported declarations at any depth", () => {
  expect(unexportedIn(pure("String", hidden))).toMatchObject([{ name: "hash" }]);
  expect(unexportedIn(pure("protocol.ts#hash", column("id")))).toEqual([]);
});
