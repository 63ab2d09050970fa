import { predictableHashOf } from "../../../../runtime/wire/codec/collidingKeys.ts";
import { decodePayload, decodeUntrusted } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { fromTaggedJson, toTaggedJson } from "../../../../runtime/tcp/relay/taggedJson.ts";

const KINDS = Object.entries<(n: number) => unknown>({
  integers: (n) => n,
  fractions: (n) => n + 0.5,
  bigints: BigInt,
});

it.each([...KINDS, ["large bigints", (n: number) => BigInt(n) << 64n] as const])(
  "rejects colliding %s only from an untrusted sender",
  (_, keyAt) => {
    const bucketOf = (n: number): number => (predictableHashOf(keyAt(n)) ?? 0) & 511;
    const bucket = bucketOf(1);
    const keys = new Set<unknown>();
    for (let n = 1; keys.size < 520; n++) if (bucketOf(n) === bucket) keys.add(keyAt(n));
    for (const collection of [keys, new Map(keys.entries())]) {
      const bytes = encodePayload(collection);
      expect(() => decodeUntrusted(bytes)).toThrow("colliding keys");
      expect(() => fromTaggedJson(toTaggedJson(collection))).toThrow("colliding keys");
      expect(decodePayload(bytes)).toHaveProperty("size", keys.size);
    }
  },
);

it("rejects a property name that V8 does not hash only from an untrusted sender", () => {
  const named = (length: number): Uint8Array => encodePayload({ ["x".repeat(length)]: 1 });
  expect(() => decodeUntrusted(named(16_384))).toThrow("too long");
  expect(() => decodeUntrusted(named(16_383))).not.toThrow();
  expect(() => decodePayload(named(16_384))).not.toThrow();
});

it.each([...KINDS, ["offsets as text", (n: number) => String(512 * n)] as const])(
  "accepts many ordinary %s",
  (_, keyAt) => {
    const keys = new Set(Array.from({ length: 20_000 }, (_none, n) => keyAt(1000 * n)));
    expect(decodeUntrusted(encodePayload(keys))).toHaveProperty("size", keys.size);
  },
);
