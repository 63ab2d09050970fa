import type { ProtocolSchema, Schema } from "../../../decorators/schema.ts";
import { createInputRules, type InputRules } from "../../../runtime/schema/inputRules.ts";
import { encodedOf } from "../../../runtime/wire/codec/block.ts";
import { MessageCodec } from "../../../runtime/wire/codec/messageCodec.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { UNRESTRICTED } from "../../../runtime/wire/codec/payloadRules.ts";

const PAYLOAD: Schema = {
  kind: "object",
  properties: [
    { name: "kind", schema: { kind: "literal", value: "bid" } },
    { name: "amount", schema: { kind: "number" } },
    { name: "extra", schema: { kind: "unknown" }, optional: true },
  ],
};
const SCHEMA: ProtocolSchema = {
  definitions: {},
  roles: {
    Auction: {
      external: false,
      parameters: [],
      durable: {},
      handlers: { bid: { payload: PAYLOAD, senders: ["Client", "Agent"], unproven: ["Agent"] } },
    },
  },
};
const VALID = { kind: "bid", amount: 1 };

function rulesAfter(payloads: readonly unknown[]): InputRules {
  const codec = new MessageCodec(["closed"], [["amount"]]);
  for (let i = 0; i < 1_200 * payloads.length; i++) codec.write(payloads[i % payloads.length], UNRESTRICTED);
  return createInputRules(SCHEMA, "Auction", "bid", codec) as InputRules;
}

it.each<[string, object, string]>([
  ["type", { amount: "1" }, "payload.amount"],
  ["literal", { kind: "ask" }, "payload.kind"],
  ["undeclared property", { admin: true }, "payload.admin is not declared"],
  ["NaN", { amount: NaN }, "payload.amount is NaN"],
  ["date", { extra: new Date(NaN) }, "invalid Date"],
  ["long name", { extra: { ["a".repeat(16_384)]: 1 } }, "too long"],
])("refuses a wrong %s in the same words, even if the code was generated for it", (_, change, problem) => {
  const wrong = { ...VALID, ...change };
  for (const input of [rulesAfter([]), rulesAfter([wrong]), rulesAfter([VALID, wrong])]) {
    expect(input.write("Client", wrong, UNRESTRICTED).problem).toContain(problem);
    expect(input.read("Client", encodedOf(encodePayload(wrong))).problem).toContain(problem);
    expect(input.write("Client", VALID, UNRESTRICTED)).toHaveProperty("payload", VALID);
  }
});

it("checks each sender anew after it has accepted another", () => {
  const input = rulesAfter([VALID]);
  const wrong = encodedOf(encodePayload({}));
  const nan = encodedOf(encodePayload({ ...VALID, amount: NaN }));
  expect(input.findServerProblem("Client", wrong, false)).toBeUndefined();
  expect(input.findServerProblem("Client", nan, true)).toContain("is NaN");
  expect(input.findServerProblem("Agent", wrong, false)).toContain("payload.kind");
  expect(input.findServerProblem("Stranger", wrong, false)).toContain("may send it");
  expect(input.write("Stranger", VALID, UNRESTRICTED).problem).toContain("may send it");
});
