import fc from "fast-check";
import { decodeMessage, DecodingSite } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { holdsUnread } from "../../../runtime/wire/codec/unread.ts";

/** Returns a decoder that has learned the shape `{ part, n }`, and needs only `n`. */
function passingDecoder(): (bytes: Uint8Array) => unknown {
  const site = new DecodingSite(["n"]);
  for (let n = 0; n < 20; n++) decodeMessage(encodePayload({ part: {}, n }), site);
  return (bytes) => decodeMessage(bytes, site);
}

it("sends an unread part on as the same bytes", () => {
  const decode = passingDecoder();
  expect(holdsUnread(decode(encodePayload({ part: { a: ["é", 70_000, null] }, n: 1 })))).toBe(true);
  fc.assert(
    fc.property(fc.jsonValue(), (part) => {
      const bytes = encodePayload({ part, n: 1 });
      expect(encodePayload({ ...(decode(bytes) as object) })).toEqual(bytes);
    }),
  );
});

it("refuses NaN and truncated bytes in a part that the handler does not read", () => {
  const decode = passingDecoder();
  expect(() => decode(encodePayload({ part: { a: NaN }, n: 1 }))).toThrow("payload.part.a is NaN");
  const bytes = encodePayload({ part: { a: ["text", 70_000, { b: true }] }, n: 1 });
  for (let end = 0; end < bytes.length; end++) expect(() => decode(bytes.subarray(0, end))).toThrow("not a payload");
});

it.each([
  ["1817", false],
  ["1818", true],
  ["1900ff", false],
  ["190100", true],
  ["1a0000ffff", false],
  ["1a00010000", true],
  ["9800", false],
])("leaves a part with the item %s encoded only if no head is longer than necessary", (item, isUnread) => {
  const bytes = Buffer.from(`a2647061727481${item}616e01`, "hex");
  expect(holdsUnread(passingDecoder()(bytes))).toBe(isUnread);
});
