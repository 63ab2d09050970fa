/** What replicas that count collisions hash with. */
import { createHash } from "node:crypto";
import { pure } from "riven";

/**
 * Three hexadecimal digits of the SHA-256 of an element without its last character. So neighbours collide, also in the
 * shortest run, and yet there are enough values to be spread evenly: of 16, one of two partitions would get ten.
 */
export const hash = pure((element: string): string =>
  createHash("sha256").update(element.slice(0, -1)).digest("hex").slice(0, 3),
);
