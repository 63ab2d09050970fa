import { compoundOf } from "../../../../plugin/analysis/dependencies/compoundKeys.ts";
import { KEY } from "../../../../plugin/analysis/dependencies/equations.ts";
import {
  applyOwnership,
  isSameOwnership,
  IDENTITY,
  ownershipsFor,
  ownershipId,
  toOwner,
} from "../../../../plugin/analysis/dependencies/ownership.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const put = handler("put", {
  columns: ["a", "b", { path: ["n"], type: "number", gives: "number", keyable: true, optional: false }],
});
const [A, B, N] = [column("a"), column("b"), column("n")];
const HASH = "protocol.ts#hash";
const COMPOUND = pure("`${}/${}`", A, N);

const idOf = (term: Term): string => compoundOf(put, term)?.family ?? "";
const first = { segments: [{ id: idOf(COMPOUND), index: 0 }], image: KEY };

describe("ownershipsFor", () => {
  it("finds the key, a segment of it, and functions of both", () => {
    expect(ownershipsFor(put, A, A, [])).toEqual([IDENTITY]);
    const image = { ...pure(HASH, KEY), takes: ["string"] };
    expect(ownershipsFor(put, A, pure(HASH, A), [])).toEqual([{ segments: [], image }]);
    expect(ownershipsFor(put, COMPOUND, A, [])).toEqual([first]);
    expect(ownershipsFor(put, COMPOUND, pure(HASH, A), [])).toEqual([{ ...first, image }]);
  });

  it("finds each ownership once, however many forms the route has", () => {
    const equations = [
      { of: B, is: A },
      { of: A, is: B },
    ];
    expect(ownershipsFor(put, A, B, equations)).toEqual([IDENTITY]);
  });

  it("finds none if the route depends on another column, or on no column", () => {
    expect(ownershipsFor(put, A, pure(HASH, A, B), [])).toEqual([]);
    expect(ownershipsFor(put, A, pure("protocol.ts#LIMIT"), [])).toEqual([]);
  });
});

it("distinguishes ownerships by segment and by module-qualified function", () => {
  const hashed = { segments: [], image: pure(HASH, KEY) };
  expect(isSameOwnership(hashed, { ...hashed })).toBe(true);
  expect(isSameOwnership(hashed, { ...hashed, image: pure("other.ts#hash", KEY) })).toBe(false);
  expect(isSameOwnership(IDENTITY, first)).toBe(false);
  expect([IDENTITY, hashed, first, { ...first, image: pure(HASH, KEY) }].map(ownershipId)).toEqual([
    "",
    "hash(m)",
    "segment 0 of `${}/${}` of string, number",
    "segment 0 of `${}/${}` of string, number, then hash(m)",
  ]);
});

describe("applyOwnership", () => {
  it("returns each form of the routing key once", () => {
    expect(applyOwnership(first, put, COMPOUND, [{ of: A, is: B }])).toEqual([A, B]);
  });

  it("finds no segment in a simple key, except in a timer key", () => {
    expect(applyOwnership(first, put, A, [])).toEqual([]);
    expect(applyOwnership(first, put, { kind: "timerKey" }, [])).toEqual([
      expect.objectContaining({ kind: "pure", args: [{ kind: "timerKey" }], display: "timerKey" }),
    ]);
  });
});

it("extracts the segment from the form of the key that the ownership refers to", () => {
  const numbers = pure("`${}/${}`", N, N);
  const ownership = { segments: [{ id: idOf(numbers), index: 0 }], image: KEY };
  expect(toOwner(ownership, 0, put, COMPOUND, [{ of: A, is: N }])).toMatchObject({ op: "Number" });
  expect(toOwner(ownership, 0, put, COMPOUND, [])).toBeUndefined();
});
