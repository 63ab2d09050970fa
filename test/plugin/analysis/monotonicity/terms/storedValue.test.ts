import { isStoredValue } from "../../../../../plugin/analysis/monotonicity/terms/storedValue.ts";
import { literal, pure, type Term } from "../../../../../plugin/model/term.ts";

const key: Term = { kind: "payload", path: ["id"] };
const otherKey: Term = { kind: "payload", path: ["x"] };

describe("a read of a stored property", () => {
  const name: Term = { kind: "literal", value: "n" };
  const at = (field: string, ...keys: readonly Term[]): Term => ({
    kind: "read",
    cell: { field, keys, aspect: "value" },
  });
  const [entry, value, nothing] = [at("rows", key), at("rows", key, name), literal(undefined)];
  const place = { field: "rows", keys: [key, name] };

  test.each<[string, Term]>([
    ["it", value],
    ["a read guarded by its entry", pure("?:", entry, value, nothing)],
    ["a default of zero", pure("??", value, literal(0))],
    ["a configured default", pure("??", value, { kind: "configuration", field: "limit", path: "this.limit" })],
    ["a default of minus infinity", pure("??", value, pure("-", pure({ kind: "libraryValue", name: "Infinity" })))],
  ])("matches %s", (_, term) => {
    expect(isStoredValue(term, place)).toBe(true);
  });

  test.each<[string, Term]>([
    ["a read guarded by itself", pure("?:", value, value, nothing)],
    ["a read guarded by a nested cell", pure("?:", at("rows", key, name, name), value, nothing)],
    ["a read guarded by another entry", pure("?:", at("rows", otherKey), value, nothing)],
    ["a read guarded by another field", pure("?:", at("others", key), value, nothing)],
    ["a read guarded by the message", pure("?:", key, value, nothing)],
    ["a conditional whose alternative is zero", pure("?:", entry, value, literal(0))],
    ["another property of the entry", pure("?:", entry, at("rows", key, key), nothing)],
    ["a function of the value", pure({ kind: "function", name: "f" }, entry, value, nothing)],
    ["a default of undefined", pure("??", value, nothing)],
    ["a default of NaN", pure("??", value, literal(Number.NaN))],
    ["a quotient as the default", pure("??", value, pure("/", literal(0), literal(0)))],
    [
      "a difference as the default",
      pure(
        "??",
        value,
        pure("-", pure({ kind: "libraryValue", name: "Infinity" }), pure({ kind: "libraryValue", name: "Infinity" })),
      ),
    ],
    ["a root as the default", pure("??", value, pure("Math.sqrt", literal(-1)))],
    ["a default of null", pure("??", value, { kind: "literal", value: null })],
    ["a default from the message", pure("??", value, key)],
  ])("does not match %s", (_, term) => {
    expect(isStoredValue(term, place)).toBe(false);
  });
});
