import { runInNewContext } from "node:vm";
import { decodePayload } from "../../../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload, resetEncoder } from "../../../../../runtime/kernel/wire/codec/payloadEncoder.ts";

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
