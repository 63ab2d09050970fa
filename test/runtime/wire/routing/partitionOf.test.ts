import * as fc from "fast-check";
import { hashKey, partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import type { KeyValue } from "../../../../runtime/wire/routing/routingTable.ts";

interface Vector {
  readonly value: KeyValue;
  readonly hash: number;
  readonly of3: number;
  readonly of5: number;
}

/** Stored entries are placed by these results, so they must never change. */
const VECTORS: readonly Vector[] = [
  { value: undefined, hash: 0x364b2db0, of3: 2, of5: 0 },
  { value: null, hash: 0x0d99329b, of3: 2, of5: 1 },
  { value: true, hash: 0xa582e422, of3: 2, of5: 2 },
  { value: false, hash: 0xdebabd80, of3: 2, of5: 0 },
  { value: 0, hash: 0x2f1575eb, of3: 0, of5: 0 },
  { value: -0, hash: 0x2f1575eb, of3: 0, of5: 0 },
  { value: 1, hash: 0x08ca198a, of3: 1, of5: 3 },
  { value: -1, hash: 0x09a19a49, of3: 1, of5: 2 },
  { value: 0.5, hash: 0x22a285c0, of3: 2, of5: 1 },
  { value: 9007199254740991, hash: 0xd4bd870e, of3: 1, of5: 0 },
  { value: Infinity, hash: 0x13bd3452, of3: 0, of5: 2 },
  { value: NaN, hash: 0xfe8bb430, of3: 0, of5: 1 },
  { value: 0n, hash: 0x75643a0b, of3: 1, of5: 1 },
  { value: 1n, hash: 0x567f6f2e, of3: 1, of5: 0 },
  { value: -1n, hash: 0xc0fe47b5, of3: 2, of5: 3 },
  { value: 18446744073709551616n, hash: 0x8f49589e, of3: 0, of5: 2 },
  { value: "", hash: 0x7ebe3e58, of3: 1, of5: 1 },
  { value: "1", hash: 0x971e06c4, of3: 2, of5: 3 },
  { value: "a", hash: 0x6d80c141, of3: 0, of5: 0 },
  { value: "ballot-1", hash: 0x7cf9c0ea, of3: 1, of5: 4 },
  { value: "client-1:42", hash: 0xbac23b3f, of3: 1, of5: 2 },
  { value: "zażółć", hash: 0x9958a525, of3: 2, of5: 3 },
  { value: "🦊", hash: 0x7fbc7265, of3: 2, of5: 0 },
  { value: "\ud800", hash: 0xc58ec79b, of3: 0, of5: 3 },
  { value: [], hash: 0x74b8aa5a, of3: 2, of5: 0 },
  { value: [1], hash: 0x1caaaa6e, of3: 1, of5: 3 },
  { value: ["a", "b"], hash: 0x6dd6d96b, of3: 2, of5: 2 },
  { value: ["ab", ""], hash: 0x43009f6d, of3: 2, of5: 0 },
  { value: ["a", ["b"]], hash: 0x4f580e7f, of3: 2, of5: 3 },
  { value: ["tenant-1", 7], hash: 0x19a67762, of3: 0, of5: 3 },
];

const key = fc.letrec<{ key: KeyValue }>((tie) => ({
  key: fc.oneof(
    { maxDepth: 3 },
    fc.string({ unit: "binary" }),
    fc.double(),
    fc.bigInt(),
    fc.boolean(),
    fc.constant(null),
    fc.constant(undefined),
    fc.array(tie("key"), { maxLength: 3 }),
  ),
})).key;

describe("the routing hash", () => {
  it.each(VECTORS)("gives vector %# the hash $hash", ({ value, hash, of3, of5 }) => {
    expect({ hash: hashKey(value), of3: partitionOf(value, 3), of5: partitionOf(value, 5) }).toEqual({
      hash,
      of3,
      of5,
    });
  });

  it("distinguishes keys of different types, but not -0 from 0", () => {
    const alike: readonly KeyValue[] = [1, 1n, "1", true, ["1"], [1], null, undefined, 0, 0n, "", false, []];
    expect(new Set(alike.map(hashKey)).size).toBe(alike.length);
    expect(hashKey(-0)).toBe(hashKey(0));
  });

  it("hashes every NaN alike, because a Map has one NaN key", () => {
    const negative = new DataView(Uint8Array.of(0xff, 0xf8, 0, 0, 0, 0, 0, 1).buffer).getFloat64(0);
    expect([hashKey(negative), hashKey([negative])]).toEqual([hashKey(Number.NaN), hashKey([Number.NaN])]);
  });

  it("returns a valid partition deterministically", async () => {
    await fc.assert(
      fc.property(key, fc.integer({ min: 1, max: 64 }), (value, partitions) => {
        const partition = partitionOf(value, partitions);
        expect(Number.isInteger(partition) && partition >= 0 && partition < partitions).toBe(true);
        expect(partitionOf(structuredClone(value), partitions)).toBe(partition);
      }),
    );
  });

  it.each([2, 3, 5, 8, 16])("distributes numbered ids evenly over %d partitions", (partitions) => {
    const keys = 20_000;
    const counts = new Array<number>(partitions).fill(0);
    for (let n = 0; n < keys; n++) {
      const partition = partitionOf(`ballot-${String(n)}`, partitions);
      counts[partition] = (counts[partition] ?? 0) + 1;
    }
    // Allows five standard deviations of a binomial distribution, which a fair hash exceeds less than once in a
    // million.
    const expected = keys / partitions;
    const tolerance = 5 * Math.sqrt(expected * (1 - 1 / partitions));
    for (const count of counts) expect(Math.abs(count - expected)).toBeLessThan(tolerance);
  });

  it("rejects an invalid key", () => {
    const keyOfUncheckedMessage = { id: "a" } as never;
    expect(() => partitionOf(keyOfUncheckedMessage, 2)).toThrow(/routing key/);
  });
});
