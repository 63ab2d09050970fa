import fc from "fast-check";
import { decompose } from "../../../../plugin/analysis/dependencies/decomposeKey.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler } from "../../../support/model.ts";

const put = handler("put", {
  columns: [
    { path: ["shard"], type: "string", gives: "string", keyable: true, optional: false },
    { path: ["n"], type: "number", gives: "number", keyable: true, optional: false },
  ],
});

const SHARD = column("shard");
const NUMBER = column("n");

function pure(name: string, ...args: readonly Term[]): Term {
  return { kind: "pure", name, args, injective: false };
}

function text(value: string | number): Term {
  return { kind: "literal", value };
}

const SHARD_FIRST = pure("`${}:${}`", SHARD, NUMBER);
const NUMBER_FIRST = pure("`${}:${}`", NUMBER, SHARD);

function upTo(id: Term, find: string): Term {
  return pure(".slice", id, text(0), pure(find, id, text(":")));
}

describe("decompose", () => {
  it("extracts a string segment up to the last separator", () => {
    expect(decompose(put, upTo(SHARD_FIRST, ".lastIndexOf"))).toEqual(SHARD);
  });

  it("does not extract a string segment up to the first separator, which it may contain", () => {
    const term = upTo(SHARD_FIRST, ".indexOf");
    expect(decompose(put, term)).toBe(term);
    const split = pure(".0", pure(".split", SHARD_FIRST, text(":")));
    expect(decompose(put, split)).toBe(split);
  });

  it("extracts and parses a number up to the first separator", () => {
    for (const read of [upTo(NUMBER_FIRST, ".indexOf"), pure(".0", pure(".split", NUMBER_FIRST, text(":")))]) {
      expect(decompose(put, read)).toEqual(pure("String", NUMBER));
      expect(decompose(put, pure("Number", read))).toEqual(NUMBER);
    }
  });

  it("inlines module functions, and simplifies keys that contain a state read", () => {
    const read: Term = { kind: "read", cell: { field: "next", keys: [SHARD], aspect: "value" }, gives: "number" };
    const counted = pure("+", pure("??", read, text(0)), text(1));
    const id = pure("`${}:${}`", SHARD, counted);
    const means = upTo({ kind: "payload", path: [] }, ".lastIndexOf");
    const shardOf: Term = { kind: "pure", name: "protocol.ts#shardOf", args: [id], injective: false, means };
    expect(decompose(put, shardOf)).toEqual(SHARD);
  });

  it("does not inline module functions that extract nothing or are not fully analysed", () => {
    const id = pure("`${}:${}`", SHARD, NUMBER);
    const [key, shard] = [column(), upTo(column(), ".lastIndexOf")];
    for (const means of [pure(".trim", key), pure("unnamed", shard, key)]) {
      const call: Term = { kind: "pure", name: "protocol.ts#shardOf", args: [id], injective: false, means };
      expect(decompose(put, call)).toBe(call);
    }
  });

  const split = (id: Term, by = ":", ...more: readonly Term[]): Term => pure(".split", id, text(by), ...more);
  const two = pure("`${}/${}:${}`", NUMBER, NUMBER, SHARD);

  it.each([
    ["the first element of a split", pure("[]", split(NUMBER_FIRST), text(0)), pure("String", NUMBER)],
    ["the left of two numbers", pure(".slice", two, text(0), pure(".indexOf", two, text("/"))), pure("String", NUMBER)],
    ["a printed number", pure("+", pure("String", NUMBER)), NUMBER],
  ])("extracts %s", (_, term, segment) => {
    expect(decompose(put, term)).toEqual(segment);
  });

  it.each([
    ["a split at another separator", pure(".0", split(NUMBER_FIRST, "/"))],
    ["a split with a limit", pure(".0", split(NUMBER_FIRST, ":", text(0)))],
    ["a split of a key with a prefix", pure(".0", split(pure("`k${}:${}`", NUMBER, SHARD)))],
    ["a later element of a split", pure(".1", split(NUMBER_FIRST))],
    ["the second element of a split", pure(".1", split(two))],
    ["the tail of a split", pure(".slice", split(NUMBER_FIRST), text(0))],
    ["a split of a modified key", pure(".0", split(pure(".slice", NUMBER_FIRST, text(1))))],
    ["an element of another list", pure(".0", pure(".concat", NUMBER_FIRST, text(":")))],
    ["an element selected by a string", pure("?:", pure("===", SHARD, text("")), SHARD, NUMBER)],
    ["a boolean conversion", pure("Boolean", pure("String", NUMBER))],
    ["a number parsed from a string segment", pure("Number", pure("String", SHARD))],
    ["a number parsed from another format", pure("Number", pure(".trim", NUMBER))],
    ["a segment that needs a parser", pure(".slice", pure("JSON.stringify", pure("array", SHARD, NUMBER)), text(2))],
    ["a concatenation", pure("+", pure("String", NUMBER), text("0"))],
  ])("does not treat %s as a segment", (_, term) => {
    expect(decompose(put, term)).toBe(term);
  });

  it("drops a `??` fallback if the value is certainly present", () => {
    const read = upTo(SHARD_FIRST, ".lastIndexOf");
    const term = pure("??", read, text(""));
    expect(decompose(put, term)).toEqual(SHARD);
  });

  it("agrees with JavaScript's evaluation", () => {
    fc.assert(
      fc.property(fc.string(), fc.double(), (shard, n) => {
        const [first, last] = [`${shard}:${String(n)}`, `${String(n)}:${shard}`];
        expect(first.slice(0, first.lastIndexOf(":"))).toBe(shard);
        expect(last.slice(0, last.indexOf(":"))).toBe(String(n));
        expect(last.split(":")[0]).toBe(String(n));
      }),
    );
  });
});
