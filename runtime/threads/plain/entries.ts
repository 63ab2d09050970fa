/**
 * The frames between the application and the threads of a plain service. They never leave the process, so no reader
 * checks them. A frame is a list of entries:
 *
 *     length of the payload i32 · kind u8 · has attachments u8 · index u16 · call i32 · number f64 · target f64 · payload
 */
import type { BatchAttachments, OnBatch } from "../../batches/batchWriter.ts";
import { describeError } from "../../system/errors.ts";
import { encodeReply, type Outcome, type ReplyFormat } from "../../system/replies.ts";
import type { Attachment } from "../../wire/codec/attachments.ts";
import { ByteBlock, copyBytes, encodedOf, type Encoded } from "../../wire/codec/block.ts";

/** To a worker: calls the method `index`. `number` is the time of the call, if the service needs that. */
export const CALL = 0;
/** To a worker: the outcome of its request `number`. */
export const ANSWER = 1;
/** To the first worker: another's part of a call that spans keys. */
export const PART = 2;
/** To the application: the outcome of a call. It has no payload if the result is undefined. */
export const REPLY = 3;
/** To the application: calls the known path `index` of the object `target`. */
export const TELL = 4;
/** To the application: any other use of its objects, by the operation `index`. An `ask` is the request `number`. */
export const USE = 5;
/** To the application: work that descends from the call may follow its reply, and needs its async context. */
export const KEEP = 6;
/** Reverses {@link KEEP}. */
export const FORGET = 7;
/** To the application: the calls that this worker has answered need their contexts no longer, unless they are kept. */
export const END_OF_TURN = 8;
/** To the application: the next entries belong to the round of a sweep at the position `index`, `number`, `target`. */
export const ROUND = 9;
/** To the application: ends this worker's share of a sweep, which its first round has begun. */
export const END_OF_SWEEP = 10;

export const OPERATIONS = ["tell", "ask", "set", "release"] as const;

/** The `call` of an entry that descends from none. */
export const NO_CALL = 0;
export const NO_PAYLOAD = encodedOf(new Uint8Array(0));

const HEADER_BYTES = 28;
const BLOCK_BYTES = 64 * 1024;

export class EntryWriter {
  readonly #post: OnBatch;
  #block = allocate(BLOCK_BYTES);
  #position = 0;
  #entries = 0;
  #attachments: (readonly Attachment[])[] | undefined;

  constructor(post: OnBatch) {
    this.#post = post;
  }

  /** The application's stack may overflow in any call, so an entry joins its frame only when it is complete. */
  append(kind: number, index: number, call: number, payload: Encoded, number = 0, target = 0): void {
    const size = payload.end - payload.start;
    if (this.#position + HEADER_BYTES + size > this.#block.bytes.length) this.#makeRoom(HEADER_BYTES + size);
    const { attached } = payload.block;
    const { view } = this.#block;
    const start = this.#position;
    view.setInt32(start, size, true);
    view.setInt32(start + 4, kind | (attached === undefined ? 0 : 0x100) | (index << 16), true);
    view.setInt32(start + 8, call, true);
    view.setFloat64(start + 12, number, true);
    view.setFloat64(start + 20, target, true);
    const end = copyBytes(payload, this.#block, start + HEADER_BYTES);
    if (attached !== undefined) (this.#attachments ??= []).push(attached);
    this.#position = end;
    this.#entries++;
  }

  /** Posts the open frame, if there is one. */
  seal(): void {
    if (this.#entries === 0) return;
    const { bytes } = this.#block;
    const frame = bytes.subarray(0, this.#position);
    const entries = this.#entries;
    const attachments = this.#attachments;
    this.#position = this.#entries = 0;
    this.#attachments = undefined;
    if (bytes.length > BLOCK_BYTES) this.#block = allocate(BLOCK_BYTES);
    this.#post(frame, entries, attachments);
  }

  #makeRoom(size: number): void {
    this.seal();
    if (size > BLOCK_BYTES) this.#block = allocate(size);
  }
}

export interface Entry extends Encoded {
  readonly kind: number;
  readonly index: number;
  readonly call: number;
  readonly number: number;
  readonly target: number;
}

export function readEntries(frame: Uint8Array, attachments: BatchAttachments | undefined): Entry[] {
  const shared = new ByteBlock(frame);
  const { view } = shared;
  const entries: Entry[] = [];
  for (let position = 0, attached = 0; position < frame.length;) {
    const start = position + HEADER_BYTES;
    const end = start + view.getInt32(position, true);
    const tag = view.getInt32(position + 4, true);
    const kind = tag & 0xff;
    entries.push({
      kind,
      index: tag >>> 16,
      call: view.getInt32(position + 8, true),
      number: view.getFloat64(position + 12, true),
      target: view.getFloat64(position + 20, true),
      // A predictor may decode a call before its method does.
      block: (tag & 0x100) === 0 ? shared : shared.withAttached(attachments?.[attached++] ?? [], kind !== CALL),
      start,
      end,
    });
    position = end;
  }
  return entries;
}

/** Never throws: a result that cannot be sent becomes an error. The result is valid until the next write. */
export function encodeOutcome(format: ReplyFormat, outcome: Outcome): Encoded {
  try {
    return encodeReply(format, outcome, true);
  } catch (error) {
    // Otherwise a getter within the error has thrown, or the trap of a proxy.
    return encodeOutcome(format, { error: "value" in outcome ? error : describeError(outcome.error) });
  }
}

function allocate(size: number): ByteBlock {
  return new ByteBlock(Buffer.allocUnsafeSlow(size));
}
