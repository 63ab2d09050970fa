/**
 * The memory into which payloads are encoded. Encoding is synchronous and not reentrant, so all payloads share one
 * cursor, and follow each other in one block until that is full.
 *
 * A writer takes a position and returns the next. A payload that outgrows its block moves to a new one, so a position
 * is valid only until the next writer is called.
 */
import { AttachmentList, type Attachment } from "./attachments.ts";
import { ByteBlock, type Encoded } from "./block.ts";
import { PayloadTooLarge } from "./payloadError.ts";
import { UNRESTRICTED } from "./payloadRules.ts";
import type { TreeWalk } from "./treeWalk.ts";

const BLOCK_BYTES = 64 * 1024;
/** The room after the limit. A property's name and a short value fit in it, so they need only one test together. */
const SLACK = 256;
/** The room for the values that follow a long one. */
const TAIL_BYTES = 2 * 1024;

class Output {
  block = allocate(BLOCK_BYTES);
  /** Copied from the block, to save a load. */
  bytes = this.block.bytes;
  view = this.block.view;
  limit = this.bytes.length - SLACK;
  /** The start of the current payload. */
  start = 0;
  /** The end of the last payload, or of the last of a series of items. */
  position = 0;
  /** The levels around the running generated code, which counts further ones from zero. */
  depth = 0;
  isBusy = false;
  rules = UNRESTRICTED;
  /** The payload holds something that a receiver may refuse whatever its type. */
  isUnusual = false;
  /** Generated code could not confirm the payload's type. */
  isUnproven = false;
  /** The number of bytes that generated code has left to the general routine. */
  unexpectedBytes = 0;
  attachments: AttachmentList | undefined;
  /** Present while a writer runs that must refuse all but a tree. */
  tree: TreeWalk | undefined;
  /** See `MessageCodec.keepsPrototypes`. */
  keepsPrototypes = false;
  /** The writers test each record with `hidesData`. */
  inspects = false;
  /** See outline.ts. The caller that has asked for it takes it from here. */
  outline: unknown;
  isOutlineComplete = false;
}

export const out = new Output();

const latest = { block: out.block, start: 0, end: 0 };

/** Skips the filling with zeros, because no byte is read before it is written. */
function allocate(size: number): ByteBlock {
  return new ByteBlock(new Uint8Array(Buffer.allocUnsafeSlow(size).buffer));
}

/**
 * Begins a payload, and returns its position. The caller must clear `out.isBusy` in a `finally`, and not through a call,
 * for which a stack overflow would leave no room.
 */
export function begin(rules: Output["rules"]): number {
  if (out.isBusy) throw new Error("An accessor in a payload sends a message or appends a record when it is read.");
  out.isBusy = true;
  if (out.rules !== rules) out.rules = rules;
  if (out.attachments !== undefined) out.attachments = undefined;
  out.depth = 0;
  out.isUnusual = false;
  out.isUnproven = false;
  out.unexpectedBytes = 0;
  return (out.start = out.position);
}

/** Ends the payload, and describes it in `written`, which by default is one shared object. */
export function finish(end: number, written = latest): Encoded {
  requireWithinLimit(end);
  out.position = end;
  const block = out.attachments === undefined ? out.block : out.block.withAttached(out.attachments.values);
  out.attachments = undefined;
  if (written.block !== block) written.block = block;
  written.start = out.start;
  written.end = end;
  return written;
}

/** Lets the next payload overwrite the latest one, to which nothing may refer. */
export function discard(): void {
  out.position = out.start;
}

/** Makes the encoder usable again after a termination, which may have interrupted any update of its state. */
export function resetEncoder(): void {
  Object.assign(out, new Output());
}

/** Ensures room for a name and a short value. */
export function reserveItem(position: number): number {
  return position > out.limit ? reserve(position, 0) : position;
}

/** Ensures room for an item that is certain to have at least `size` bytes. */
export function reserve(position: number, size: number): number {
  if (position + size <= out.limit) return position;
  requireWithinLimit(position + size);
  return move(position, size);
}

/** Ensures room for a payload that is likely to have this size, so that it need not move when it is half written. */
export function anticipate(position: number, size: number): number {
  return position + size <= out.limit ? position : move(position, size + (size >>> 4));
}

/** Adds a value to the attachments of the payload, whose reference is to follow at `position`. Returns its index. */
export function attach(position: number, tag: number, value: Attachment): number {
  requireWithinLimit(position);
  return (out.attachments ??= new AttachmentList()).add(tag, value);
}

/** The limit applies to the ordinary encoding, so it does not depend on where the receiver runs. */
function requireWithinLimit(end: number): void {
  const { attachments, rules } = out;
  const size = end - out.start;
  if (size + (attachments?.surplus ?? 0) <= rules.maxBytes) return;
  const exact = size + (attachments?.measure() ?? 0);
  if (exact > rules.maxBytes) throw new PayloadTooLarge(exact, rules.maxBytes);
}

/** Doubles only the part that it copies. One long value therefore gets a block of about its size. */
function move(position: number, size: number): number {
  const begun = out.bytes.subarray(out.start, position);
  const block = allocate(Math.max(BLOCK_BYTES, 2 * begun.length + size + TAIL_BYTES));
  block.bytes.set(begun);
  out.block = block;
  out.bytes = block.bytes;
  out.view = block.view;
  out.limit = block.bytes.length - SLACK;
  out.start = out.position = 0;
  return begun.length;
}
