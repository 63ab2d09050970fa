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

const draw = crypto.randomUUID;
let isOwn: (id: string) => boolean = () => true;

function randomUUID(...options: Parameters<typeof draw>): ReturnType<typeof draw> {
  for (;;) {
    const id = draw(...options);
    if (isOwn(id)) return id;
  }
}

crypto.randomUUID = globalThis.crypto.randomUUID = randomUUID;
syncBuiltinESMExports();

export function drawOnly(test: (id: string) => boolean): void {
  isOwn = test;
}
