import { runInNewContext } from "node:vm";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { resetEncoder } from "../../../../runtime/wire/codec/output.ts";
import { encodeItems, encodePayload, items } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { MessageCodec } from "../../../../runtime/wire/codec/messageCodec.ts";
import { UNRESTRICTED } from "../../../../runtime/wire/codec/payloadRules.ts";

const codec = new MessageCodec();

it("encodes correctly after it was terminated while it moved to a larger slab", () => {
  // Allocating and filling slabs takes nearly all of the time, so most terminations hit the move.
  const large = new Uint8Array(100_000);
  const earlier = encodePayload("earlier");
  for (let round = 0; round < 200; round++) {
    expect(() => {
      runInNewContext("for (;;) encode()", { encode: () => encodePayload([round, large]) }, { timeout: 2 });
    }).toThrow("timed out");
    resetEncoder();
    expect(decodePayload(encodePayload({ round }))).toEqual({ round });
  }
  expect(decodePayload(earlier)).toBe("earlier");
});

it.each<[string, (value: unknown) => unknown]>([
  ["a payload", (value) => encodePayload(value)],
  ["a message", (value) => codec.write(value, UNRESTRICTED)],
  ["the items of a record", (value) => encodeItems(() => items.value(value))],
])("encodes correctly after the stack has overflowed in %s", (_, encode) => {
  const failures = new Set<string>();
  // Each level has a little more room than the one below it, so the overflow hits every call of the encoder in turn.
  const descend = (depth: number): void => {
    try {
      descend(depth + 1);
    } catch {
      // The stack is full.
    }
    try {
      encode({ depth });
    } catch (error) {
      failures.add((error as Error).name);
    }
  };
  descend(0);
  expect([...failures]).toEqual(["RangeError"]);
  expect(decodePayload(encodePayload({ depth: 1 }))).toEqual({ depth: 1 });
});
