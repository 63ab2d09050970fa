import fc from "fast-check";
import type { Schema } from "../../../../decorators/schema.ts";
import { compileAcceptor } from "../../../../runtime/kernel/schema/compileAcceptor.ts";
import { createValidator } from "../../../../runtime/kernel/schema/findMismatch.ts";

const name = fc.constantFrom("a", "b", "length", "size", "constructor");

const { schema } = fc.letrec<{ schema: Schema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom<Schema[]>(
      { kind: "string" },
      { kind: "number" },
      { kind: "null" },
      { kind: "undefined" },
      { kind: "literal", value: "a" },
      { kind: "typedArray", name: "Uint8Array" },
      { kind: "typedArray", name: "Buffer", length: 2 },
    ),
    tie("schema").map((element): Schema => ({ kind: "array", element })),
    fc
      .tuple(fc.constantFrom<Schema[]>({ kind: "string" }, { kind: "number" }), tie("schema"))
      .map(([key, type]): Schema => ({ kind: "object", properties: [], index: { key, value: type } })),
    fc.array(tie("schema"), { maxLength: 3 }).map((members): Schema => ({ kind: "union", members })),
    fc.dictionary(name, fc.tuple(tie("schema"), fc.boolean()), { maxKeys: 2 }).map((properties): Schema => ({
      kind: "object",
      properties: Object.entries(properties).map(([key, [type, optional]]) => ({
        name: key,
        schema: type,
        ...(optional && { optional }),
      })),
    })),
  ),
}));

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom<unknown[]>(
      "a",
      "b",
      0,
      null,
      undefined,
      [],
      new Map(),
      new Uint8Array(2),
      Buffer.alloc(1),
      Buffer.alloc(2),
      new Int8Array(2),
    ),
    fc.array(tie("value"), { maxLength: 2 }),
    fc.dictionary(name, tie("value"), { maxKeys: 2, noNullPrototype: true }),
  ),
}));

it("accepts only messages that the validator accepts", () => {
  let records = 0;
  fc.assert(
    fc.property(schema, fc.array(value, { minLength: 30 }), (type, payloads) => {
      const accepted = payloads.filter(compileAcceptor(type));
      records += accepted.filter((payload) => typeof payload === "object" && payload !== null).length;
      expect(accepted.flatMap((payload) => createValidator(type, {}, "message")(payload) ?? [])).toEqual([]);
    }),
    { numRuns: 300 },
  );
  expect(records).toBeGreaterThan(50);
});

it("accepts bytes, lists and index signatures without the validator", () => {
  const bytes: Schema = { kind: "typedArray", name: "Uint8Array" };
  const index = { key: { kind: "string" }, value: { kind: "array", element: bytes } } as const;
  const accepts = compileAcceptor({ kind: "object", properties: [], index });
  expect(accepts({ "participant-1": [new Uint8Array(16)] })).toBe(true);
  expect(accepts({ "participant-1": [new Uint8Array(16), "text"] })).toBe(false);
});
