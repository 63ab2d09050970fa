import {
  findRoutingProblem,
  hasKeysAt,
  isKeyTerm,
  narrowness,
  printKey,
  routableKeys,
  type KeyTerm,
} from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Shape } from "../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler, mapField, sender } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const pure = (name: string, ...args: readonly Term[]): Extract<Term, { readonly kind: "pure" }> => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const text = (value: string): Term => ({ kind: "literal", value });
const [ID, N, OPTIONAL, LIST, NONE] = ["id", "n", "perhaps", "list", "none"].map((name) => column(name) as KeyTerm);
const TIMER: KeyTerm = { kind: "timerKey" };

const put = handler("put", {
  columns: [
    "id",
    { path: ["n"], type: "number", gives: "number", keyable: true, optional: false },
    { path: ["perhaps"], type: "string", gives: "string", keyable: true, optional: true },
    { path: ["list"], type: "string[]", keyable: false, optional: false },
    { path: ["kind"], type: '"a" | "b"', gives: "string", keyable: true, listed: true, optional: false },
    { path: ["order", "sku"], type: "string", gives: "string", keyable: true, optional: false },
    { path: ["order"], type: "Order", keyable: false, optional: false },
  ],
});
const late = handler("late", { trigger: { kind: "after", timer: "late", key: undefined } });

it("routes by columns, the sender, and functions of these", () => {
  for (const term of [column("id"), sender, TIMER, pure("f", column("id"), text("a"))])
    expect(isKeyTerm(term)).toBe(true);
  for (const term of [text("a"), pure("f", text("a")), pure("f", column("id"), { kind: "self" })]) {
    expect(isKeyTerm(term)).toBe(false);
  }
  expect(printKey(TIMER)).toBe("timerKey");
});

describe("findRoutingProblem", () => {
  const orElse = (value: Term, other: Term): KeyTerm => pure("??", value, other);

  it.each<readonly [KeyTerm | undefined, string | undefined]>([
    [ID, undefined],
    [sender as KeyTerm, undefined],
    [TIMER, "missing"],
    [NONE, "missing"],
    [LIST, "not-a-key"],
    [OPTIONAL, "optional"],
    [pure("`${}/${}`", column("id"), column("n")), undefined],
    [pure("`${}/${}`", column("perhaps"), column("id")), undefined],
    [pure(".trim", column("perhaps")), "optional"],
    [orElse(column("perhaps"), column("id")), undefined],
    [pure("`${}/${}`", orElse(column("perhaps"), column("id")), pure(".trim", column("perhaps"))), "optional"],
    [orElse(column("list"), column("id")), "not-a-key"],
    [pure("`${}/${}`", column("list"), column("none")), "missing"],
    [pure("`${}/${}`", column("id"), column("list")), "not-a-key"],
    [pure("`${}/${}`", column("id"), { kind: "self" }), "missing"],
    [pure("protocol.ts#(hash)", column("id")), "unexported"],
    [pure("protocol.ts#(hash)", text("a")), "unexported"],
    [pure("BigInt", column("id")), "not-computable"],
  ])("of %j is %s", (key, reason) => {
    expect(key === undefined ? undefined : findRoutingProblem(put, key)?.kind).toBe(reason);
  });

  it("lets a timer handler be routed only by its timer key", () => {
    expect(findRoutingProblem(late, TIMER)).toBeUndefined();
    expect(findRoutingProblem(late, pure("protocol.ts#(hash)", TIMER))).toBeUndefined();
    expect(findRoutingProblem(late, sender as KeyTerm)).toEqual({ kind: "missing" });
    expect(routableKeys(late)).toEqual([]);
    expect(routableKeys(put)).toEqual([ID, N, column("kind"), column("order", "sku"), sender]);
  });
});

it("estimates how many values a key has", () => {
  const keys = [ID, column("order", "sku"), sender, column("kind"), TIMER] as readonly KeyTerm[];
  expect(keys.map((key) => narrowness(put, key))).toEqual([0, 1, 2, 3, 0]);
  const functions = [pure("String", column("id")), pure("`${}/${}`", column("kind"), sender), pure("!", column("id"))];
  expect(functions.map((key) => narrowness(put, key))).toEqual([1, 2, 3]);
});

describe("hasKeysAt", () => {
  const scalar: Shape = { kind: "scalar" };
  const map = (value: Shape): Shape => ({ kind: "map", value });
  const set: Shape = { kind: "set" };
  const record: Shape = { kind: "record", fields: { all: map(scalar) } };
  const at = (shape: Shape, position: number, first: Term = column("a")): boolean =>
    hasKeysAt({ ...mapField("f", 0), is: { kind: "state", shape } }, [first, column("b")], position);

  it("accepts key paths through maps, arrays and record properties", () => {
    expect([at(map(scalar), 0), at(map(map(scalar)), 1), at(map(set), 1), at(set, 0)]).toEqual([
      true,
      true,
      true,
      true,
    ]);
    expect(at({ kind: "array", value: scalar }, 0)).toBe(true);
    expect(at(record, 1, text("all"))).toBe(true);
  });

  it("rejects property names, and positions below a scalar", () => {
    expect([at(map(scalar), 1), at(set, 1), at(scalar, 0), at({ kind: "opaque" }, 0)]).toEqual([
      false,
      false,
      false,
      false,
    ]);
    expect([at(record, 0, text("all")), at(record, 1, text("none")), at(record, 1)]).toEqual([false, false, false]);
    expect(hasKeysAt(undefined, [column("a")], 0)).toBe(false);
    expect(hasKeysAt({ ...mapField("f", 1), is: { kind: "configuration" } }, [column("a")], 0)).toBe(false);
  });
});
