import fc from "fast-check";
import type { Schema } from "../../../decorators/schema.ts";
import { compileAcceptor } from "../../../runtime/schema/compileAcceptor.ts";
import { createValidator } from "../../../runtime/schema/findMismatch.ts";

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
    ),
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
    fc.constantFrom<unknown[]>("a", "b", 0, null, undefined, [], new Map()),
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
