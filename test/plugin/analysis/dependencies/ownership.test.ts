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
import { keySegmentOf } from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler } from "../../../support/model.ts";

const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const put = handler("put", {
  columns: ["a", "b", { path: ["n"], type: "number", gives: "number", keyable: true, optional: false }],
});
const [A, B, N] = [column("a"), column("b"), column("n")];
const HASH = "protocol.ts#hash";
const KEPT = pure("`${}/${}`", A, N);

const idOf = (term: Term): string => compoundOf(put, term)?.id ?? "";
const first = { segments: [{ id: idOf(KEPT), index: 0 }], image: KEY };

describe("ownershipsFor", () => {
  it("finds the key itself, a function of it, a part of it, and a function of that", () => {
    expect(ownershipsFor(put, A, A, [])).toEqual([IDENTITY]);
    expect(ownershipsFor(put, A, pure(HASH, A), [])).toEqual([{ segments: [], image: pure(HASH, KEY) }]);
    expect(ownershipsFor(put, KEPT, A, [])).toEqual([first]);
    expect(ownershipsFor(put, KEPT, pure(HASH, A), [])).toEqual([{ ...first, image: pure(HASH, KEY) }]);
  });

  it("finds each once, however many forms the route has", () => {
    const equations = [
      { of: B, is: A },
      { of: A, is: B },
    ];
    expect(ownershipsFor(put, A, B, equations)).toEqual([IDENTITY]);
  });

  it("finds none for what is about something else too, or about nothing", () => {
    expect(ownershipsFor(put, A, pure(HASH, A, B), [])).toEqual([]);
    expect(ownershipsFor(put, A, pure("protocol.ts#LIMIT"), [])).toEqual([]);
  });
});

it("tells ownerships apart by what they take and by the function, not by its name alone", () => {
  const hashed = { segments: [], image: pure(HASH, KEY) };
  expect(isSameOwnership(hashed, { ...hashed })).toBe(true);
  expect(isSameOwnership(hashed, { ...hashed, image: pure("other.ts#hash", KEY) })).toBe(false);
  expect(isSameOwnership(IDENTITY, first)).toBe(false);
  expect([IDENTITY, hashed, first, { ...first, image: pure(HASH, KEY) }].map(ownershipId)).toEqual([
    "",
    "hash(m)",
    "part 0 of `${}/${}` of string, number",
    "part 0 of `${}/${}` of string, number, then hash(m)",
  ]);
});

describe("applyOwnership", () => {
  it("gives each form of the owner once", () => {
    expect(applyOwnership(first, put, KEPT, [{ of: A, is: B }])).toEqual([A, B]);
  });

  it("does not know a part of what is one piece, but for the key of a timer, which somebody has put together", () => {
    expect(applyOwnership(first, put, A, [])).toEqual([]);
    expect(applyOwnership(first, put, { kind: "timerKey" }, [])).toEqual([
      pure("part 0 of `${}/${}` of string, number of", { kind: "timerKey" }),
    ]);
  });
});

it("reads the part of the form of a key that an ownership is about", () => {
  const numbers = pure("`${}/${}`", N, N);
  const ownership = { segments: [{ id: idOf(numbers), index: 0 }], image: KEY };
  expect(toOwner(ownership, 0, put, KEPT, [{ of: A, is: N }], keySegmentOf)).toMatchObject({ name: "Number" });
  expect(toOwner(ownership, 0, put, KEPT, [], keySegmentOf)).toBeUndefined();
});
