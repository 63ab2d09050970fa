/**
 * Compiled code performs only the common writes. At any other it gives up: the host rolls the activation back and repeats it
 * with the membrane, which the instance then keeps.
 */
import v8 from "node:v8";
import { compiledActivation, type StateTracker } from "../state/membraneTracker.ts";

/** The undo log holds the writes to local objects too, so it is limited to about this many words. */
const MAX_WORDS = 2 ** 22;
const WORDS_PER_CHANGE = 16;
/**
 * The log also keeps those objects alive, whatever their size, so the heap is checked after this many writes. The first checks
 * come sooner, so that the number of writes at most doubles between two.
 */
const WRITES_PER_CHECK = 256;
const FIRST_CHECK = 16;

const LEFT = new Error("Compiled code has left this activation to the membrane.");

export function leave(tracker: StateTracker): never {
  tracker.hasLeft = true;
  throw LEFT;
}

/** Begins each `catch` and `finally` block, because the handler must not treat the end of compiled code as its own error. */
export function rethrow(): void {
  if (compiledActivation.tracker?.hasLeft === true) throw LEFT;
}

/** Leaves if the log is too large. Call it before a write. */
export function reserve(tracker: StateTracker, copiedWords = 0): void {
  if ((tracker.copiedWords += copiedWords) + WORDS_PER_CHANGE * tracker.changes.length > MAX_WORDS) leave(tracker);
  const writes = ++tracker.writes;
  if (writes % FIRST_CHECK === 0 && (writes % WRITES_PER_CHECK === 0 || (writes & (writes - 1)) === 0))
    checkHeap(tracker);
}

function checkHeap(tracker: StateTracker): void {
  const heap = v8.getHeapStatistics();
  // The content of a byte array lies outside the heap.
  if (2 * (heap.used_heap_size + heap.external_memory) > heap.heap_size_limit) leave(tracker);
}
