/** The hash function of the replicas that count collisions. */
import { createHash } from "node:crypto";
import { pure } from "riven";

/**
 * Returns three hexadecimal SHA-256 digits of an element without its last character. Neighbours therefore collide even
 * in short runs, yet hashes balance across partitions. With one digit, two partitions would split 10 to 6.
 */
export const hash = pure((element: string): string =>
  createHash("sha256").update(element.slice(0, -1)).digest("hex").slice(0, 3),
);
