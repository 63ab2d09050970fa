import * as fc from "fast-check";
import type { Schema } from "../../../../decorators/schema.ts";
import { createValidator } from "../../../../runtime/schema/findMismatch.ts";
import { typeChecksOf } from "../../../../runtime/schema/typeChecksOf.ts";
import { ByteBlock, bytesOf, encodedOf, type Encoded } from "../../../../runtime/wire/codec/block.ts";
import { generateReader } from "../../../../runtime/wire/codec/generateReader.ts";
import { generateWriter, type WriterTask } from "../../../../runtime/wire/codec/generateWriter.ts";
import { emptyLayout, observe, type PayloadLayout } from "../../../../runtime/wire/codec/layout.ts";
import { completed } from "../../../../runtime/wire/codec/outline.ts";
import { begin, finish, out } from "../../../../runtime/wire/codec/output.ts";
import {
  configure,
  decodePayload,
  decodeUntrusted,
  decodeWritable,
  whole,
} from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../../../runtime/wire/codec/payloadError.ts";
import { UNRESTRICTED } from "../../../../runtime/wire/codec/payloadRules.ts";
import { from, seek } from "../../../../runtime/wire/codec/readLeaves.ts";
import { NO_CHECKS, type TypeChecks } from "../../../../runtime/wire/codec/typeChecks.ts";
import { byTier } from "../../../support/tier.ts";

const RUNS = byTier({ standard: 150, nightly: 3_000 });

/** There are few names, so that layouts often match or nearly match other records. */
const name = fc.oneof(
  { arbitrary: fc.constantFrom("a", "b", "id", "operation"), weight: 12 },
  fc.constantFrom("constructor", "length", "0", "a-b", '"];', "\\", "${a}", "*/", "long".repeat(7)),
  fc.constantFrom("żółć", "__proto__", "", "long".repeat(17)),
);

const leaf = fc.oneof(
  fc.constantFrom<unknown[]>("a", "b", 0, -0, 1, NaN, null, undefined, true, false, 2 ** 32, -(2 ** 53) + 1, 2 ** 53),
  fc.string({ maxLength: 60, size: "max" }),
  fc.string({ unit: "binary" }),
  fc.integer(),
  fc.double(),
  fc.uint8Array({ maxLength: 80, size: "max" }),
  fc.constantFrom<unknown[]>(
    "\ud83d",
    "\ufffd",
    7n,
    new Date(5),
    new Date(NaN),
    new Set(["a"]),
    Buffer.of(1, 2),
    Int16Array.of(1),
  ),
);

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, depthSize: "large" },
    { arbitrary: leaf, weight: 3 },
    { arbitrary: fc.array(fc.tuple(name, tie("value")), { maxLength: 4 }).map(Object.fromEntries), weight: 4 },
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(fc.tuple(name, tie("value")), { maxLength: 2 }).map((entries) => new Map(entries)),
  ),
}));

/** Replaces, removes, adds or moves some parts of a value, as the choices decide. */
function vary(original: unknown, choices: Iterator<number>, others: Iterator<unknown>): unknown {
  const choice = (choices.next().value as number) % 16;
  if (choice === 1) return others.next().value;
  if (Array.isArray(original)) return original.map((element) => vary(element, choices, others));
  if (Object.getPrototypeOf(original ?? 0) !== Object.prototype) return original;
  const entries = Object.entries(original as object).map(([key, part]) => [key, vary(part, choices, others)]);
  if (choice === 2) entries.pop();
  if (choice === 3) entries.reverse();
  if (choice === 4) entries.push(["b", others.next().value]);
  return Object.fromEntries(entries);
}

/** Values that resemble the first. */
function families(first: fc.Arbitrary<unknown>): fc.Arbitrary<readonly unknown[]> {
  return fc
    .tuple(
      first,
      fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }),
      fc.iterator(value, { minLength: Infinity }),
    )
    .map(([original, choices, others]) => [
      original,
      ...Array.from({ length: 11 }, () => vary(original, choices, others)),
    ]);
}

function layoutOf(samples: readonly unknown[]): PayloadLayout {
  const layout = emptyLayout();
  for (const sample of samples) observe(layout, decodeWritable(encodePayload(sample)));
  return layout;
}

function writerOf(layout: PayloadLayout, checks: TypeChecks, task?: WriterTask): (payload: unknown) => Uint8Array {
  const write = generateWriter(layout, checks, task);
  return (payload) => {
    try {
      const end = write(begin(UNRESTRICTED), payload);
      return bytesOf(typeof end === "number" ? finish(end) : end);
    } finally {
      out.isBusy = false;
    }
  };
}

function readerOf(layout: PayloadLayout, checks: TypeChecks): (encoded: Encoded) => unknown {
  const read = generateReader(layout, checks);
  return ({ block, start, end }) => {
    seek(block.bytes, start, end);
    configure(0, true, true);
    return whole(read(block.view));
  };
}

/** Returns the error, or the result as bytes, which compare exactly. */
function outcome(decode: () => unknown): string {
  try {
    const decoded = decode();
    const { isUnusual } = from;
    return `${hex(encodePayload(decoded))} ${String(isUnusual)} ${String(countWritable(decoded))}`;
  } catch (error) {
    if (error instanceof PayloadError) return error.message;
    throw error;
  }
}

function countWritable(decoded: unknown): number {
  if (typeof decoded !== "object" || decoded === null || ArrayBuffer.isView(decoded)) return 0;
  const parts: unknown[] = decoded instanceof Map ? [...decoded.values()] : Object.values(decoded);
  return parts.reduce<number>((sum, part) => sum + countWritable(part), Object.isFrozen(decoded) ? 0 : 1);
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const sampleCount = fc.constantFrom(1, 1, 3, 12);

describe("generated code agrees with the general routine", () => {
  it("on the bytes of any value", async () => {
    await fc.assert(
      fc.property(families(value), sampleCount, fc.constantFrom("repeats", undefined), (family, count, task) => {
        const write = writerOf(layoutOf(family.slice(0, count)), NO_CHECKS, task);
        const payloads = family.flatMap((payload) => [payload, payload]);
        const written = payloads.map((payload) => ({ bytes: write(payload), isUnusual: out.isUnusual }));
        const expected = payloads.map((payload) => [hex(encodePayload(payload)), out.isUnusual]);
        expect(written.map(({ bytes, isUnusual }) => [hex(bytes), isUnusual])).toEqual(expected);
      }),
      { numRuns: RUNS },
    );
  });

  it("on the payload that an outline stands for", async () => {
    await fc.assert(
      fc.property(families(value), sampleCount, (family, count) => {
        const write = writerOf(layoutOf(family.slice(0, count)), NO_CHECKS, "outline");
        for (const payload of family) {
          const bytes = write(payload);
          const isComplete = out.isOutlineComplete && out.unexpectedBytes === 0;
          const sent = isComplete ? out.outline : completed(out.outline, () => decodeWritable(bytes));
          expect(hex(encodePayload(sent))).toBe(hex(bytes));
        }
      }),
      { numRuns: RUNS / 3 },
    );
  });

  it("on the value or the error of any bytes, whatever follows them", async () => {
    const damage = fc.record({ at: fc.noBias(fc.nat()), byte: fc.nat(255), length: fc.noBias(fc.nat()) });
    await fc.assert(
      fc.property(families(value), sampleCount, fc.array(damage, { minLength: 4 }), (family, count, damages) => {
        const read = readerOf(layoutOf(family.slice(0, count)), NO_CHECKS);
        const cases = family.flatMap((payload): Encoded[] => {
          const intact = encodePayload(payload).slice();
          const damaged = damages
            .slice(0, 4)
            .flatMap(({ at, byte, length }) => [
              encodedOf(intact.with((at + count) % intact.length, byte)),
              encodedOf(intact.slice(0, length % intact.length)),
              { block: new ByteBlock(Buffer.from([0, ...intact])), start: 1, end: 1 + (length % intact.length) },
            ]);
          return [encodedOf(intact), ...damaged];
        });
        expect(cases.map((encoded) => outcome(() => read(encoded)))).toEqual(
          cases.map((encoded) => outcome(() => decodeUntrusted(bytesOf(encoded)))),
        );
      }),
      { numRuns: RUNS },
    );
  });

  it.each([23, 24, 25, 64, 65, 300])("on records of %i properties, around the sizes of heads", (size) => {
    const wide = (length: number): object =>
      Object.fromEntries(Array.from({ length }, (_, index) => [`p${String(index)}`, index]));
    for (const layout of [
      layoutOf([wide(size)]),
      layoutOf([wide(21), wide(22)]),
      layoutOf([wide(size - 1), wide(size)]),
    ]) {
      const bytes = writerOf(layout, NO_CHECKS)(wide(size));
      expect(hex(bytes)).toBe(hex(encodePayload(wide(size))));
      expect(readerOf(layout, NO_CHECKS)(encodedOf(bytes))).toEqual(wide(size));
    }
  });

  it("on a tree of any depth, around the limits of nesting", () => {
    const tree = (levels: number): unknown =>
      levels === 0
        ? new Map([["a", { a: [] }]])
        : { id: levels, children: [{ id: 0, children: [] }, tree(levels - 1)] };
    const layout = layoutOf([tree(2), tree(1)]);
    const [write, read] = [writerOf(layout, NO_CHECKS), readerOf(layout, NO_CHECKS)];
    write(tree(20));
    expect(out.unexpectedBytes).toBe(0);
    for (let levels = 25; levels <= 40; levels++) {
      const [bytes, { isUnusual }] = [write(tree(levels)), out];
      expect([hex(bytes), isUnusual]).toEqual([hex(encodePayload(tree(levels))), out.isUnusual]);
      expect(outcome(() => read(encodedOf(bytes)))).toBe(outcome(() => decodeUntrusted(bytes)));
    }
    expect(() => read(encodedOf(write(tree(106))))).not.toThrow();
    const tooDeep = Buffer.concat([encodePayload({ id: 0, children: [0] }).subarray(0, -1), write(tree(106))]);
    expect(() => read(encodedOf(tooDeep))).toThrow("nested more than");
  });

  it("on payloads that outgrow their block at any point", () => {
    const rows = (length: number): object[] =>
      Array.from({ length }, (_, id) => ({ id, ...(id % 2 === 0 && { at: { text: "x".repeat(id % 90) } }) }));
    const write = writerOf(layoutOf([rows(4)]), NO_CHECKS);
    for (let length = 1_000; length < 4_000; length += 211)
      expect(hex(write(rows(length)))).toBe(hex(encodePayload(rows(length))));
  });
});

const { schema } = fc.letrec<{ schema: Schema; record: Schema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 3, depthSize: "large" },
    fc.constantFrom<Schema[]>(
      ...(["string", "number", "boolean", "null", "undefined", "unknown", "date"] as const).map((kind) => ({ kind })),
      { kind: "literal", value: "a" },
      { kind: "literal", value: 1 },
      { kind: "reference", name: "List" },
      { kind: "typedArray", name: "Uint8Array" },
      { kind: "typedArray", name: "Buffer", length: 2 },
    ),
    tie("record"),
    tie("schema").map((element): Schema => ({ kind: "array", element })),
    fc
      .array(fc.oneof(tie("schema"), tie("record")), { minLength: 1, maxLength: 3 })
      .map((members): Schema => ({ kind: "union", members })),
  ),
  record: fc
    .tuple(
      fc.uniqueArray(fc.record({ name, schema: tie("schema"), isOptional: fc.boolean() }), {
        maxLength: 3,
        selector: (property) => property.name,
      }),
      fc.option(
        fc.record({ key: fc.constantFrom<Schema[]>({ kind: "string" }, { kind: "number" }), value: tie("schema") }),
        { freq: 2 },
      ),
    )
    .map(([properties, index]): Schema => ({
      kind: "object",
      properties: properties.map(({ isOptional, ...property }) => ({
        ...property,
        ...(isOptional && { optional: true }),
      })),
      ...(index !== null && { index }),
    })),
}));

const DEFINITIONS: { readonly List: Schema } = {
  List: { kind: "object", properties: [{ name: "a", schema: { kind: "reference", name: "List" }, optional: true }] },
};

/** Returns values that mostly have a type. */
function valuesOf(type: Schema): fc.Arbitrary<unknown> {
  if (type.kind === "union") return fc.oneof(...type.members.map(valuesOf));
  if (type.kind === "array") return fc.array(valuesOf(type.element), { maxLength: 2 });
  if (type.kind === "literal") return fc.constant(type.value);
  if (type.kind === "object") {
    const declared = type.properties.map((property) => fc.tuple(fc.constant(property.name), valuesOf(property.schema)));
    const indexed = type.index === undefined ? [] : [fc.tuple(name, valuesOf(type.index.value))];
    return fc.tuple(...indexed, ...declared).map(Object.fromEntries);
  }
  const examples = {
    string: "b",
    number: 2,
    boolean: true,
    null: null,
    undefined,
    typedArray: Buffer.of(1, 2),
    date: new Date(5),
    reference: { a: {} },
  };
  return type.kind in examples ? fc.constant(Reflect.get(examples, type.kind)) : value;
}

describe("the generated checks of a type", () => {
  /** Returns whether the writer and the reader have proven each payload. */
  function prove(
    type: Schema,
    isClosed: boolean,
    samples: readonly unknown[],
    payloads: readonly unknown[],
  ): boolean[][] {
    const [layout, checks] = [layoutOf(samples), typeChecksOf(type, DEFINITIONS, isClosed)];
    const [write, read] = [writerOf(layout, checks), readerOf(layout, checks)];
    return payloads.map((payload) => {
      read(encodedOf(write(payload)));
      return [out, from].map(({ isUnproven, unexpectedBytes }) => !isUnproven && unexpectedBytes === 0);
    });
  }

  it("pass only payloads that the validator accepts", async () => {
    const counts = { proven: 0, invalid: 0 };
    const typed = schema.chain((type) =>
      fc.tuple(fc.constant(type), families(valuesOf(type)), families(valuesOf(type))),
    );
    await fc.assert(
      fc.property(typed, sampleCount, fc.boolean(), ([type, family, others], count, isClosed) => {
        const payloads = [...family, ...others];
        const validate = createValidator(type, DEFINITIONS, isClosed ? "message" : "open");
        const proofs = prove(type, isClosed, [...family.slice(0, count), ...others.slice(0, count - 1)], payloads);
        const invalid = payloads.filter((payload) => validate(decodePayload(encodePayload(payload))) !== undefined);
        const proven = payloads.filter((_, index) => proofs[index]?.includes(true));
        expect(proven.filter((payload) => invalid.includes(payload))).toEqual([]);
        counts.proven += proven.filter((payload) => typeof payload === "object").length;
        counts.invalid += invalid.length;
      }),
      { numRuns: 2 * RUNS },
    );
    expect(Math.min(counts.proven, counts.invalid)).toBeGreaterThan(RUNS);
  });

  it("pass the members of a discriminated union, in any order of properties, but no mixture of them", () => {
    const member = (kind: string, field: string, type: Schema): Schema => ({
      kind: "object",
      properties: [
        { name: "kind", schema: { kind: "literal", value: kind } },
        { name: field, schema: type },
      ],
    });
    const bytes: Schema = { kind: "typedArray", name: "Uint8Array" };
    const work: Schema = {
      kind: "object",
      properties: [],
      index: { key: { kind: "string" }, value: { kind: "array", element: bytes } },
    };
    const type: Schema = {
      kind: "union",
      members: [member("get", "key", { kind: "string" }), member("put", "work", work)],
    };
    const valid = [
      { kind: "get", key: "k" },
      { key: "k", kind: "get" },
      { kind: "put", work: { żółć: [new Uint8Array(16)] } },
    ];
    const invalid = [
      { kind: "put", key: "k" },
      { kind: "get", key: "k", work: {} },
      { kind: "put", work: { a: ["text"] } },
    ];
    expect(prove(type, true, [...valid, ...invalid], valid).flat()).not.toContain(false);
    expect(prove(type, true, [...valid, ...invalid], invalid).flat()).not.toContain(true);
  });
});
