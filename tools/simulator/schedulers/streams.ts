/** Seeded pseudorandom streams. */
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import type { Concern } from "./scheduler.ts";

/** Draws uniformly from 0 to `n - 1`. It consumes no randomness if `n` is 1. */
export type Draw = (n: number) => number;

/**
 * One stream per concern, and one for a strategy's own decisions. They are distant subsequences of one generator, so an
 * extra draw from one does not shift the others.
 */
export type Streams = { readonly [Name in Concern | "strategy"]: Draw };

/** Creates independent random streams from a 32-bit seed. */
export function streamsOf(seed: number): Streams {
  return {
    schedule: streamOf(seed, 0),
    network: streamOf(seed, 1),
    workload: streamOf(seed, 2),
    faults: streamOf(seed, 3),
    strategy: streamOf(seed, 4),
    batches: streamOf(seed, 5),
    drivers: streamOf(seed, 6),
  };
}

function streamOf(seed: number, index: number): Draw {
  const stream = xoroshiro128plus(scatter(seed));
  for (let i = 0; i < index; i++) stream.jump();
  return (n) => (n === 1 ? 0 : uniformInt(stream, 0, n - 1));
}

/**
 * Mixes the bits of a seed with the bijective finaliser of MurmurHash3 (Appleby, public domain). The generator's first
 * outputs are linear in its seed, and seeds are mostly small. Unmixed, they would cover few initial draws and repeat
 * them every fourth or eighth seed, the same period with which the verifier rotates routing salts.
 */
function scatter(seed: number): number {
  let bits = seed | 0;
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}

export function pick<T>(draw: Draw, alternatives: readonly T[]): T {
  const picked = alternatives[draw(alternatives.length)];
  if (picked === undefined) throw new Error("There is nothing to pick from.");
  return picked;
}
