/**
 * The output of a worker's turn leaves at its end, and wakes its receiver. A turn therefore lasts long enough to share
 * that cost, but takes only a small part of the queue, so that the receiver works meanwhile. The reply of a slow handler
 * waits for no other. These are wall times, because CPU time would be that of all threads.
 */
import { performance } from "node:perf_hooks";
import { LIMIT_BYTES } from "./backlogs.ts";

const SHORTEST_MILLISECONDS = 1;
/** Only a queue that holds four times as much work reaches this, so it adds little to the wait that calls have anyway. */
const LONGEST_MILLISECONDS = 25;
const PART_OF_QUEUE = 1 / 4;

/** Begins a turn. The result tests, after each message, whether the turn should end with this many still queued. */
export function beginTurn(links: { readonly unflushedBytes: number }): (depth: number) => boolean {
  const begun = performance.now();
  let handled = 0;
  return (depth) => {
    const limit = ++handled >= depth * PART_OF_QUEUE ? SHORTEST_MILLISECONDS : LONGEST_MILLISECONDS;
    return performance.now() - begun >= limit || links.unflushedBytes > LIMIT_BYTES;
  };
}
