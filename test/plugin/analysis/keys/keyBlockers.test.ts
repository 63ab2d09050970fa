import type { KeyScope, UnreliableEquation } from "../../../../plugin/analysis/dependencies/keyScope.ts";
import { solveKeys } from "../../../../plugin/analysis/keys/inferKeys.ts";
import type { KeyBlocker } from "../../../../plugin/analysis/keys/keyBlockers.ts";
import { keyProblem } from "../../../../plugin/analysis/keys/keyProblem.ts";
import type { KeyTerm } from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler, mapField, read, role, write, type HandlerSketch } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const [A, B, C, ID] = [column("a"), column("b"), column("c"), column("id")];
const HASH = pure("protocol.ts#hash", A);
const OPTIONAL = { path: ["id"], type: "string", gives: "string", keyable: true, optional: true } as const;

/** Builds a scope in which the given equation of `put` is unreliable. */
function functions(...unreliable: readonly UnreliableEquation[]): KeyScope {
  return { equations: new Map(), unreliable: new Map([["put", unreliable]]) };
}

/** Returns the blocker for routing `put` by a key. */
function blockerTo(key: Term, put: HandlerSketch, more: Partial<Others> = {}): KeyBlocker | undefined {
  const handlers = [handler("put", put), ...(more.get === undefined ? [] : [handler("get", more.get)])];
  const fields = [mapField("store", 2), mapField("count", 0)];
  const names = handlers.map(({ name }) => name);
  const problem = keyProblem(role(fields, handlers), names, more.scope);
  const solution = solveKeys(problem, names, new Map([["put", key as KeyTerm]]));
  return "blocker" in solution ? solution.blocker : undefined;
}

interface Others {
  readonly get: HandlerSketch;
  readonly scope: KeyScope;
}

describe("a missing column", () => {
  it("is not blamed if the state has no keys", () => {
    const put = { columns: ["id"], writes: [write("count"), write("store", ID)] };
    expect(blockerTo(A, put)).toMatchObject({ kind: "keyless" });
    expect(blockerTo(A, { ...put, writes: [write("store", ID)] })).toMatchObject({ kind: "column" });
  });

  it("is blamed if it is optional", () => {
    expect(blockerTo(ID, { columns: [OPTIONAL], writes: [write("count")] })).toMatchObject({ kind: "column" });
  });

  it("is blamed in any handler", () => {
    const get = { columns: [OPTIONAL], reads: [read("store", ID)] };
    expect(blockerTo(ID, { columns: ["id"], writes: [write("store", ID)] }, { get })).toMatchObject({
      kind: "column",
      handler: "get",
      reason: { kind: "optional" },
    });
  });
});

it.each<[string, KeyBlocker["kind"], Term]>([
  ["computed from a column", "derived", { kind: "record", spreads: [], fields: { a: ID } }],
  ["a template, when only columns may be keys", "derived", pure("`${}/${}`", A, ID)],
  ["computed from constants", "constant", pure("+", { kind: "self" }, { kind: "literal", value: "a" })],
])("classifies a key as %s", (_what, kind, key) => {
  expect(blockerTo(ID, { columns: ["a", "id"], reads: [read("store", key)] })).toMatchObject({ kind });
});

it("treats a keyed access to a keyless field as keyless", () => {
  expect(blockerTo(ID, { columns: ["id"], reads: [read("count", ID)] })).toMatchObject({ kind: "keyless" });
});

it("points to another access to one entry, not to an access to all entries", () => {
  const put = { columns: ["a", "b"], writes: [write("store", A)] };
  const whole = { columns: ["id"], reads: [read("store")] };
  const one = { columns: ["id"], reads: [read("store", ID)] };
  expect(blockerTo(B, put, { get: whole })).toMatchObject({ kind: "other-key", other: undefined });
  expect(blockerTo(B, put, { get: one })).toMatchObject({ kind: "other-key", other: { handler: "get" } });
});

it("blames the access whose key differs from the others", () => {
  const put = { columns: ["a", "b", "c"], reads: [read("store", A, C), read("store", A, B)] };
  expect(blockerTo(B, put, { scope: functions() })).toMatchObject({ kind: "two-keys", key: C });
});

it("reports an unreliable equation only if it would make the key legal", () => {
  const scope = functions({ of: B, is: HASH, why: { kind: "circular", from: "a", to: "b", path: [] } });
  const reads = (...others: readonly ReturnType<typeof read>[]): HandlerSketch => ({
    columns: ["a", "b", "c"],
    reads: [read("store", HASH, B), ...others],
  });
  expect(blockerTo(B, reads(read("store", HASH)), { scope })).toMatchObject({ kind: "unreliable" });
  expect(blockerTo(B, reads(read("store", pure("protocol.ts#hash", C))), { scope })).toMatchObject({
    kind: "derived",
  });
});
