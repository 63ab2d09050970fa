/**
 * Lets a thread draw only the ids that it owns.
 *
 *     @Ask() create(): string { const id = randomUUID(); this.rooms.set(id, new Room()); return id; }
 *
 * Any thread may run `create`, but later calls go to the owner of the id. A draw that is repeated until it fits is still
 * random. Only the program of a plain service's worker imports this module, and before the author's, which may keep
 * the function in a constant.
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { nodesOfKind } from "../../../decorators/keyCode.ts";
import { codeOfTerm, printTerm } from "../../../decorators/keyTerm.ts";
import type { OwnedKey } from "../../../decorators/plainService.ts";
import type { KeyInputs } from "./keyInputs.ts";
import { ownerText } from "./keyOwners.ts";

const { randomUUID: drawId, randomBytes: drawBytes } = crypto;
/** By the number of bytes, which is undefined for `randomUUID`. */
const tests = new Map<unknown, (drawn: unknown) => boolean>();

/** A thread that finds no key of its own in so many draws has none. */
const TRIAL_DRAWS = 1_000_000;

function redraw<T>(size: number | undefined, draw: () => T): T {
  const isOwn = tests.get(size);
  for (;;) {
    const drawn = draw();
    if (isOwn === undefined || isOwn(drawn)) return drawn;
  }
}

function randomUUID(...options: Parameters<typeof drawId>): ReturnType<typeof drawId> {
  return redraw(undefined, () => drawId(...options));
}

function randomBytes(size: number, callback?: (error: Error | null, bytes: Buffer) => void): Buffer | undefined {
  if (callback === undefined) return redraw(size, () => drawBytes(size));
  drawBytes(size, callback);
  return undefined;
}

crypto.randomUUID = globalThis.crypto.randomUUID = randomUUID;
crypto.randomBytes = randomBytes as typeof drawBytes;
syncBuiltinESMExports();

/**
 * @param keys See `PlainService.drawnKeys`.
 * @throws Error if the keys have so few values that this thread owns none.
 */
export function drawOnly(
  keys: readonly OwnedKey[] | undefined,
  inputs: KeyInputs,
  owns: (text: string) => boolean,
): void {
  if (keys === undefined) tests.set(undefined, (id) => owns(id as string));
  const sizeOf = ({ key }: OwnedKey): unknown => nodesOfKind(codeOfTerm(key), "drawn")[0]?.[2];
  for (const [size, ofSize] of Map.groupBy(keys ?? [], sizeOf)) {
    const isOwn = (chosen: unknown): boolean =>
      ofSize.every((key) => owns(ownerText(key, { values: {}, inputs, chosen })));
    for (let count = 0; !isOwn(typeof size === "number" ? drawBytes(size) : drawId()); count++)
      if (count === TRIAL_DRAWS)
        throw new Error(
          `The key ${ofSize.map(({ key }) => printTerm(key)).join(" or ")} has too few values for each thread to draw ` +
            "its own. Draw it in the application, and pass it as an argument.",
        );
    tests.set(size, isOwn);
  }
}
