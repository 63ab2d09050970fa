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
import { codeOfTerm } from "../../../decorators/keyTerm.ts";
import type { OwnedKey } from "../../../decorators/plainService.ts";
import type { KeyInputs } from "./keyInputs.ts";
import { ownerText } from "./keyOwners.ts";

const { randomUUID: drawId, randomBytes: drawBytes } = crypto;
/** By the number of bytes, which is undefined for `randomUUID`. */
const tests = new Map<unknown, (drawn: unknown) => boolean>();

/** A key with very few values may have none on this thread. The check of its field then reports that. */
const MOST_DRAWS = 1_000_000;

function redraw<T>(size: number | undefined, draw: () => T): T {
  const isOwn = tests.get(size);
  for (let count = 0; ; count++) {
    const drawn = draw();
    if (isOwn === undefined || isOwn(drawn) || count === MOST_DRAWS) return drawn;
  }
}

function randomUUID(...options: Parameters<typeof drawId>): ReturnType<typeof drawId> {
  return redraw(undefined, () => drawId(...options));
}

function randomBytes(size: number, callback?: (error: Error | null, bytes: Buffer) => void): Buffer | undefined {
  return callback === undefined ? redraw(size, () => drawBytes(size)) : void drawBytes(size, callback);
}

crypto.randomUUID = globalThis.crypto.randomUUID = randomUUID;
crypto.randomBytes = randomBytes as typeof drawBytes;
syncBuiltinESMExports();

/** @param keys See `PlainService.drawnKeys`. */
export function drawOnly(
  keys: readonly OwnedKey[] | undefined,
  inputs: KeyInputs,
  owns: (text: string) => boolean,
): void {
  if (keys === undefined) tests.set(undefined, (id) => owns(id as string));
  const sizeOf = ({ key }: OwnedKey): unknown => nodesOfKind(codeOfTerm(key), "drawn")[0]?.[2];
  for (const [size, ofSize] of Map.groupBy(keys ?? [], sizeOf))
    tests.set(size, (chosen) => ofSize.every((key) => owns(ownerText(key, { values: {}, inputs, chosen }))));
}
