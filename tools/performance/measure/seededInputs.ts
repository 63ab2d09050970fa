import type { InputSource } from "../../../runtime/index.ts";

/** The date at which every run begins. */
const EPOCH = Date.UTC(2030, 0);

/**
 * Returns the virtual clock and a seeded generator, so that an instance draws the same values in every run and replay.
 */
export function seededInputs(seed: number, now: () => number): InputSource {
  let [state, names] = [Math.imul(seed + 1, 0x85ebca6b), 0];
  // SplitMix32
  const next = (): number => {
    state = (state + 0x9e3779b9) | 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    const again = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return (again ^ (again >>> 15)) >>> 0;
  };
  const bytes = (size: number): Buffer => {
    const drawn = Buffer.allocUnsafeSlow(size);
    for (let i = 0; i < size; i++) drawn[i] = next();
    return drawn;
  };
  const hex = (digits: number): string => next().toString(16).slice(-digits).padStart(digits, "0");
  const sources = {
    clock: () => EPOCH + Math.floor(now()),
    elapsed: now,
    random: () => next() / 2 ** 32,
    uuid: () => `${hex(4)}${hex(4)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(6)}${hex(6)}`,
    bytes,
    name: () => `measured${(names++).toString(36)}`,
    origin: () => `measured${(names++).toString(36)}`,
  };
  return { draw: (kind, size) => sources[kind](size) as never, discard: () => undefined };
}
