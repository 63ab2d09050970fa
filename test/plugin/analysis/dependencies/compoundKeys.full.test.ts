import * as fc from "fast-check";
import { compoundOf, readSegment } from "../../../../plugin/analysis/dependencies/compoundKeys.ts";
import { operatorId } from "../../../../plugin/model/operator.ts";
import type { Column } from "../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { column, handler } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

type Type = "string" | "number" | "bigint" | "boolean";

const pure = (name: string, args: readonly Term[], injective = false): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective,
});

function handlerOf(types: readonly Type[]): ReturnType<typeof handler> {
  const columns = types.map((type, i): Column => ({
    path: [`c${String(i)}`],
    type,
    keyable: true,
    gives: type,
    optional: false,
  }));
  return handler("put", { columns });
}

function template(texts: readonly string[]): Term {
  const args = texts.slice(1).map((_, i) => column(`c${String(i)}`));
  return pure(`\`${texts.join("${}")}\``, args);
}

function problemsOf(texts: readonly string[], types: readonly Type[]): readonly (string | undefined)[] | undefined {
  return compoundOf(handlerOf(types), template(texts))?.segments.map(({ reason }) => reason);
}

describe("compoundOf", () => {
  it.each<[readonly string[], readonly Type[], readonly (string | undefined)[]]>([
    [
      ["", "/", ""],
      ["number", "number"],
      [undefined, undefined],
    ],
    [
      ["", "/", ""],
      ["string", "number"],
      [undefined, undefined],
    ],
    [
      ["", "/", ""],
      ["number", "string"],
      [undefined, undefined],
    ],
    [
      ["", "", ""],
      ["number", "string"],
      ["no-separator", "no-separator"],
    ],
    [
      ["", "-", ""],
      ["number", "number"],
      ["no-separator", "no-separator"],
    ],
    [
      ["", "e5/", ""],
      ["number", "string"],
      ["no-separator", "no-separator"],
    ],
    [
      ["", "/5", ""],
      ["string", "number"],
      ["no-separator", "no-separator"],
    ],
    [
      ["", "/", ""],
      ["string", "string"],
      ["two-strings", "two-strings"],
    ],
    [
      ["a", "/", ":", "z"],
      ["number", "string", "bigint"],
      [undefined, undefined, undefined],
    ],
    [
      ["", ".", ""],
      ["bigint", "bigint"],
      [undefined, undefined],
    ],
    [
      ["", "t", ""],
      ["number", "boolean"],
      ["no-separator", "no-separator"],
    ],
  ])("classifies the segments of %j with types %j", (texts, types, reasons) => {
    expect(problemsOf(texts, types)).toEqual(reasons);
  });

  it("treats string concatenation as a template", () => {
    const sum = pure("+", [pure("+", [column("c0"), { kind: "literal", value: "/" }]), column("c1")]);
    const types: readonly Type[] = ["string", "number"];
    expect(compoundOf(handlerOf(types), sum)?.id).toBe(compoundOf(handlerOf(types), template(["", "/", ""]))?.id);
  });

  it("does not treat a numeric sum before a string as concatenation", () => {
    const sum = pure("+", [pure("+", [column("c0"), column("c1")]), column("c2")]);
    expect(compoundOf(handlerOf(["number", "number", "string"]), sum)?.segments).toHaveLength(2);
  });

  it("recovers strings from JSON, but not numbers, which may become null", () => {
    const json = pure("JSON.stringify", [pure("array", [column("c0"), column("c1")])]);
    const segments = compoundOf(handlerOf(["string", "number"]), json)?.segments.map(({ reason }) => reason);
    expect(segments).toEqual([undefined, "number-in-json"]);
  });

  it.each<[readonly Type[], readonly (string | undefined)[]]>([
    [
      ["string", "boolean"],
      [undefined, undefined],
    ],
    [
      ["boolean", "number"],
      [undefined, "number-in-json"],
    ],
    [
      ["string", "bigint"],
      [undefined, "type"],
    ],
  ])("classifies each JSON segment by its own type: %j", (types, reasons) => {
    const json = pure("JSON.stringify", [pure("array", [column("c0"), column("c1")])]);
    expect(compoundOf(handlerOf(types), json)?.segments.map(({ reason }) => reason)).toEqual(reasons);
  });

  const id = (term: Term): string | undefined => compoundOf(handlerOf(["string", "number"]), term)?.id;
  const text = (value: string | number): Term => ({ kind: "literal", value });
  const both = pure("array", [column("c0"), column("c1")]);

  it.each([
    ["a joined list", pure(".join", [both, text("/")]), template(["", "/", ""])],
    ["a `String()` call", pure("String", [column("c0")]), template(["", ""])],
    [
      "a literal in a hole",
      pure("`a${}b${}c${}d${}`", [column("c0"), column("c1"), text(1), column("c1")]),
      pure("`a${}b${}c1d${}`", [column("c0"), column("c1"), column("c1")]),
    ],
  ])("treats %s as a template", (_, term, same) => {
    expect(id(term)).toBeDefined();
    expect(id(term)).toBe(id(same));
  });

  it.each([
    pure("Number", [column("c0")]),
    pure("JSON.stringify", [pure(".split", [column("c0"), text("/")])]),
    pure("JSON.stringify", [both, column("c1")]),
    pure(".at", [both, text("/")]),
    pure(".join", [pure(".split", [column("c0"), text("/")]), text("/")]),
    pure(".join", [pure("array", []), text("/")]),
    pure(".join", [pure("array", [column("c0"), column("c9")]), text("/")]),
    pure("+", [column("c1"), column("c1")]),
  ])("does not treat %j as compound", (term) => {
    expect(id(term)).toBeUndefined();
  });

  it("has no reader for segments of JSON or of an injective function", () => {
    for (const term of [pure("f", [column("c0")], true), pure("JSON.stringify", [pure("array", [column("c0")])])]) {
      const compound = compoundOf(handlerOf(["string"]), term);
      expect(compound?.segments).toHaveLength(1);
      expect(compound === undefined ? column() : readSegment(compound, 0, column())).toBeUndefined();
    }
  });

  it("distinguishes keys whose segments have different types", () => {
    const ids = [["number"], ["string"]].map(
      (types) => compoundOf(handlerOf(types as readonly Type[]), template(["k", ""]))?.id,
    );
    expect(new Set(ids).size).toBe(2);
  });
});

const values = (type: Type): fc.Arbitrary<string | number | bigint | boolean> => {
  switch (type) {
    case "string":
      return fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom("1/2", "-", "e1", "/", "true", ""));
    case "number":
      return fc.oneof(
        fc.double({ noNaN: true }),
        fc.integer({ min: -12, max: 12 }),
        fc.constantFrom(Infinity, 1e21, -0),
      );
    case "bigint":
      return fc.bigInt({ min: -99n, max: 99n });
    case "boolean":
      return fc.boolean();
  }
};

const rowOf = (types: readonly Type[]): fc.Arbitrary<readonly (string | number | bigint | boolean)[]> =>
  types.reduce<fc.Arbitrary<readonly (string | number | bigint | boolean)[]>>(
    (rows, type) => fc.tuple(rows, values(type)).map(([row, value]) => [...row, value]),
    fc.constant([]),
  );

const sketches = fc
  .array(fc.constantFrom<Type>("string", "number", "bigint", "boolean"), { minLength: 1, maxLength: 3 })
  .chain((types) =>
    fc.record({
      types: fc.constant(types),
      texts: fc.array(fc.constantFrom("", "/", "-", "a", ":", ".", "1", "x/"), {
        minLength: types.length + 1,
        maxLength: types.length + 1,
      }),
      one: rowOf(types),
      other: rowOf(types),
    }),
  );

describe("recoverable segments", () => {
  it("are equal whenever the keys are, and can be read from the key", async () => {
    await fc.assert(
      fc.property(sketches, ({ types, texts, one, other }) => {
        const compound = compoundOf(handlerOf(types), template(texts));
        const write = (row: readonly unknown[]): string =>
          texts.slice(1).reduce<string>((text, next, i) => `${text}${String(row[i])}${next}`, texts[0] ?? "");
        compound?.segments.forEach(({ reason }, i) => {
          if (reason !== undefined) return;
          // Compare as keys are compared: 0 and -0 are equal.
          if (write(one) === write(other)) expect(one[i] === other[i]).toBe(true);
          const segment = readSegment(compound, i, { kind: "payload", path: ["0"] });
          expect(segment).toBeDefined();
          if (segment !== undefined) expect(evaluate(segment, write(one)) === one[i]).toBe(true);
        });
      }),
      { numRuns: 2000 },
    );
  });

  it("are read from every key of a family by one function", async () => {
    const tags = fc.constantFrom("", ":", "a:", "bb:", "a:b:", "::", ":a", ":bb", ":a:b", "/", "a");
    await fc.assert(
      fc.property(sketches, tags, tags, ({ types, texts, one }, first, last) => {
        const retagged = [first, ...texts.slice(1, -1), last];
        const [own, other] = [texts, retagged].map((parts) => compoundOf(handlerOf(types), template(parts)));
        if (own === undefined || own.family !== other?.family) return;
        const key = retagged.slice(1).reduce<string>((text, next, i) => `${text}${String(one[i])}${next}`, first);
        own.segments.forEach(({ reason }, i) => {
          const segment = reason === undefined ? readSegment(own, i, { kind: "payload", path: ["0"] }) : undefined;
          if (segment !== undefined) expect(evaluate(segment, key) === one[i]).toBe(true);
        });
      }),
      { numRuns: 5000 },
    );
  });
});

/** Evaluates a term as a repartitioning tool would. */
function evaluate(term: Term, key: string): unknown {
  if (term.kind === "payload") return key;
  if (term.kind === "literal") return term.value;
  if (term.kind !== "pure") throw new Error(`Not a function of the key: ${term.kind}`);
  const args = term.args.map((arg) => evaluate(arg, key));
  const [first, second, third] = args;
  switch (operatorId(term)) {
    case ".split":
      return String(first).split(String(second));
    case ".join":
      return (first as readonly string[]).join(String(second));
    case ".slice":
      return (first as string | readonly string[]).slice(
        Number(second),
        third === undefined ? undefined : Number(third),
      );
    case ".indexOf":
      return String(first).indexOf(String(second));
    case ".lastIndexOf":
      return String(first).lastIndexOf(String(second));
    case "+":
      return Number(first) + Number(second);
    case "===":
      return first === second;
    case "Number":
      return Number(first);
    case "BigInt":
      return BigInt(String(first));
    default:
      throw new Error(`Not known: ${operatorId(term)}`);
  }
}
