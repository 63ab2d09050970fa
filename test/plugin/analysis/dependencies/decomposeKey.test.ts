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
  it("reads a free text up to the last separator", () => {
    expect(decompose(put, upTo(SHARD_FIRST, ".lastIndexOf"))).toEqual(SHARD);
  });

  it("does not read a free text up to the first separator, which may be in it", () => {
    const term = upTo(SHARD_FIRST, ".indexOf");
    expect(decompose(put, term)).toBe(term);
    const split = pure(".0", pure(".split", SHARD_FIRST, text(":")));
    expect(decompose(put, split)).toBe(split);
  });

  it("reads the text of a number up to the first separator, and the number from that", () => {
    for (const read of [upTo(NUMBER_FIRST, ".indexOf"), pure(".0", pure(".split", NUMBER_FIRST, text(":")))]) {
      expect(decompose(put, read)).toEqual(pure("String", NUMBER));
      expect(decompose(put, pure("Number", read))).toEqual(NUMBER);
    }
  });

  it("looks into functions of modules, and knows what is the same whatever was read from state", () => {
    const read: Term = { kind: "read", cell: { field: "next", keys: [SHARD], aspect: "value" }, gives: "number" };
    const counted = pure("+", { ...pure("??", read, text(0)), certain: true } as Term, text(1));
    const id = pure("`${}:${}`", SHARD, counted);
    const means = upTo({ kind: "payload", path: [] }, ".lastIndexOf");
    const shardOf: Term = { kind: "pure", name: "protocol.ts#shardOf", args: [id], injective: false, means };
    expect(decompose(put, shardOf)).toEqual(SHARD);
  });

  it("leaves functions of modules alone that take nothing apart, or that are not followed to the end", () => {
    const id = pure("`${}:${}`", SHARD, NUMBER);
    const [key, shard] = [column(), upTo(column(), ".lastIndexOf")];
    for (const means of [pure(".trim", key), pure("??", shard, key)]) {
      const call: Term = { kind: "pure", name: "protocol.ts#shardOf", args: [id], injective: false, means };
      expect(decompose(put, call)).toBe(call);
    }
  });

  const split = (id: Term, by = ":", ...more: readonly Term[]): Term => pure(".split", id, text(by), ...more);
  const two = pure("`${}/${}:${}`", NUMBER, NUMBER, SHARD);

  it.each([
    ["the first of what is split", pure("[]", split(NUMBER_FIRST), text(0)), pure("String", NUMBER)],
    [
      "a number of two, from the left",
      pure(".slice", two, text(0), pure(".indexOf", two, text("/"))),
      pure("String", NUMBER),
    ],
    ["the text of a number", pure("+", pure("String", NUMBER)), NUMBER],
  ])("reads %s", (_, term, segment) => {
    expect(decompose(put, term)).toEqual(segment);
  });

  it.each([
    ["what is split at something else", pure(".0", split(NUMBER_FIRST, "/"))],
    ["what is split in part", pure(".0", split(NUMBER_FIRST, ":", text(0)))],
    ["what is split off behind another text", pure(".0", split(pure("`k${}:${}`", NUMBER, SHARD)))],
    ["the rest of what is split", pure(".1", split(NUMBER_FIRST))],
    ["the second of what is split once", pure(".1", split(two))],
    ["all but the first of what is split", pure(".slice", split(NUMBER_FIRST), text(0))],
    ["what is split after a change", pure(".0", split(pure(".slice", NUMBER_FIRST, text(1))))],
    ["what is no longer split", pure(".0", pure(".concat", NUMBER_FIRST, text(":")))],
    ["what is chosen by a text", { ...pure("?:", pure("===", SHARD, text("")), SHARD, NUMBER), certain: true } as Term],
    ["whether a number has a text", pure("Boolean", pure("String", NUMBER))],
    ["the number that a text is", pure("Number", pure("String", SHARD))],
    ["the number of another text of a number", pure("Number", pure(".trim", NUMBER))],
    [
      "what can be told only by reading all of it again",
      pure(".slice", pure("JSON.stringify", pure("array", SHARD, NUMBER)), text(2)),
    ],
    ["a sum of texts", pure("+", pure("String", NUMBER), text("0"))],
  ])("does not take %s for a part", (_, term) => {
    expect(decompose(put, term)).toBe(term);
  });

  it("takes a value for its default only where that is certain", () => {
    const read = upTo(SHARD_FIRST, ".lastIndexOf");
    const term = pure("??", read, text(""));
    expect(decompose(put, { ...term, certain: true } as Term)).toEqual(SHARD);
    expect(decompose(put, term)).toEqual(pure("??", SHARD, text("")));
  });

  it("reads what the language reads", () => {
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
