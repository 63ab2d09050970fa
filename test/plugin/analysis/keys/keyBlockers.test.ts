/** What is said to be in the way of a key: which access is blamed, and for what. */
import type { KeyScope, UnreliableEquation } from "../../../../plugin/analysis/dependencies/keyScope.ts";
import { solveKeys } from "../../../../plugin/analysis/keys/inferKeys.ts";
import type { KeyBlocker } from "../../../../plugin/analysis/keys/keyBlockers.ts";
import { keyProblem } from "../../../../plugin/analysis/keys/keyProblem.ts";
import type { KeyTerm } from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler, mapField, read, role, write, type HandlerSketch } from "../../../support/model.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const [A, B, C, ID] = [column("a"), column("b"), column("c"), column("id")];
const HASH = pure("protocol.ts#hash", A);
const OPTIONAL = { path: ["id"], type: "string", gives: "string", keyable: true, optional: true } as const;

/** Functions may be keys, and this would be known of `put` if it could be relied on. */
function functions(...unreliable: readonly UnreliableEquation[]): KeyScope {
  return { equations: new Map(), unreliable: new Map([["put", unreliable]]) };
}

/** What is in the way when messages to `put` are routed by this key. */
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

describe("a column that messages do not have", () => {
  it("is not the matter where the state has no keys", () => {
    const put = { columns: ["id"], writes: [write("count"), write("store", ID)] };
    expect(blockerTo(A, put)).toMatchObject({ kind: "keyless" });
    expect(blockerTo(A, { ...put, writes: [write("store", ID)] })).toMatchObject({ kind: "column" });
  });

  it("is the matter where they only sometimes lack it", () => {
    expect(blockerTo(ID, { columns: [OPTIONAL], writes: [write("count")] })).toMatchObject({ kind: "column" });
  });

  it("is the matter in whatever handler", () => {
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
  ["put together from texts, where only columns are keys", "derived", pure("`${}/${}`", A, ID)],
  ["computed from nothing that differs", "constant", pure("+", { kind: "self" }, { kind: "literal", value: "a" })],
])("a key may be %s", (_what, kind, key) => {
  expect(blockerTo(ID, { columns: ["a", "id"], reads: [read("store", key)] })).toMatchObject({ kind });
});

it("takes a key of what has none for none", () => {
  expect(blockerTo(ID, { columns: ["id"], reads: [read("count", ID)] })).toMatchObject({ kind: "keyless" });
});

it("points to others that use one entry, not to those that see all", () => {
  const put = { columns: ["a", "b"], writes: [write("store", A)] };
  const whole = { columns: ["id"], reads: [read("store")] };
  const one = { columns: ["id"], reads: [read("store", ID)] };
  expect(blockerTo(B, put, { get: whole })).toMatchObject({ kind: "other-key", other: undefined });
  expect(blockerTo(B, put, { get: one })).toMatchObject({ kind: "other-key", other: { handler: "get" } });
});

it("blames what is kept under another key than the rest", () => {
  const put = { columns: ["a", "b", "c"], reads: [read("store", A, C), read("store", A, B)] };
  expect(blockerTo(B, put, { scope: functions() })).toMatchObject({ kind: "two-keys", key: C });
});

it("speaks of what cannot be relied on only where that would be enough", () => {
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
