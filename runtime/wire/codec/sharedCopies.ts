/**
 * The copies of attached byte arrays, which their owners may change as soon as they have sent them.
 *
 * Every few dozen megabytes of new array buffers make V8 collect the whole heap, which costs more than filling them.
 * A copy therefore lies in shared memory, which is posted by reference, and used again once the receiver has made its own
 * array. Only memory that has been posted is used again, so a message that waits or is dropped needs no care.
 */

/** The memory of a copy begins with a cell that is 1 until the receiver has read it. The rest stays aligned. */
const HEADER_BYTES = 8;
/** Shared memory does not prompt a collection, so beyond this much, a thread makes ordinary copies. */
const MOST_BYTES = 32 * 1024 * 1024;

/** The memory that has been posted, oldest first, by its length. */
const posted = new Map<number, Buffer[]>();
const memories = new WeakMap<ArrayBufferLike, Buffer>();
let allocatedBytes = 0;
const collected = new FinalizationRegistry<number>((bytes) => (allocatedBytes -= bytes));

export function copyToShare(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  // `fill` would take a proxy of an array for a number.
  const memory = ArrayBuffer.isView(bytes) ? takeMemory(HEADER_BYTES + 2 ** Math.ceil(Math.log2(length))) : undefined;
  if (memory === undefined) return new Uint8Array(bytes);
  memory[0] = 1;
  // Unlike `set`, which copies shared memory word by word, or even byte by byte, this is one `memcpy`.
  memory.fill(bytes, HEADER_BYTES, HEADER_BYTES + length);
  return new Uint8Array(memory.buffer, HEADER_BYTES, length);
}

export function isSharedCopy(value: string | Uint8Array): value is Uint8Array<SharedArrayBuffer> {
  // Under a test runner, a posted value belongs to another realm, so `instanceof` would fail.
  return typeof value !== "string" && value.buffer[Symbol.toStringTag] === "SharedArrayBuffer";
}

/** Gives up a copy that has been posted. This thread must not read it again. */
export function surrender({ buffer }: Uint8Array): void {
  const memory = memories.get(buffer) as Buffer;
  const queue = posted.get(memory.length);
  if (queue === undefined) posted.set(memory.length, [memory]);
  else queue.push(memory);
}

/** Turns a copy that has arrived into an ordinary array, and returns its memory to the sender. */
export function takeOver(copy: Uint8Array): Uint8Array {
  const own = new Uint8Array(Buffer.allocUnsafeSlow(copy.length).fill(copy).buffer);
  Atomics.store(new Uint8Array(copy.buffer), 0, 0);
  return own;
}

function takeMemory(length: number): Buffer | undefined {
  const queue = posted.get(length) ?? [];
  if (queue[0] !== undefined && Atomics.load(queue[0], 0) === 0) return queue.shift();
  if (length > MOST_BYTES / 4) return undefined;
  if (allocatedBytes + length > MOST_BYTES) {
    // The arrays have changed their sizes, so the collector may have the memory of the earlier ones.
    if (!posted.has(length)) posted.clear();
    return undefined;
  }
  const memory = Buffer.from(new SharedArrayBuffer(length));
  allocatedBytes += length;
  memories.set(memory.buffer, memory);
  collected.register(memory.buffer, length);
  return memory;
}
