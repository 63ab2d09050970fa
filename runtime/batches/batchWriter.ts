/**
 * Writes the messages for one link into batches; see batchFormat.ts. A client appends on the stack of the application,
 * which may overflow in any call. An entry therefore joins its batch only when it is complete.
 */
import type { DeployedNode } from "../wire/address.ts";
import type { Attachment } from "../wire/codec/attachments.ts";
import { ByteBlock, bytesOf, copyBytes, encodedOf, type Encoded } from "../wire/codec/block.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import type { Fragment } from "../wire/fragment.ts";
import { requireStack } from "../wire/requireStack.ts";
import { ExtendedMessage, type Message, type ReplyAddress } from "../wire/message.ts";
import {
  BATCH_FRAME,
  BATCH_HEADER_BYTES,
  CHANNELS,
  ENTRY_HEADER_BYTES,
  HAS_ASK,
  HAS_ATTACHMENTS,
  HAS_CAUSE,
  HAS_DEADLINE,
  HAS_FRAGMENT,
  HAS_ROUND,
  HAS_STREAM,
  HAS_TRACE,
  LENGTH_BYTES,
  LONGEST_WAIT,
  MAX_HEADER_BYTES,
  NAME_ENTRY,
  NAMES_PER_MESSAGE,
} from "./batchFormat.ts";
import { NAMED_CLIENTS, type Numbering } from "./numbering.ts";

/** Receives a frame, the number of its messages, and their attachments. */
export type OnBatch = (frame: Uint8Array, messages: number, attachments: BatchAttachments | undefined) => void;

/** One list for each message that has any. */
export type BatchAttachments = readonly (readonly Attachment[])[];

/** Blocks double in size, so that an idle link keeps little memory. A batch lies in one block. */
const FIRST_BLOCK_BYTES = 1024;
const BLOCK_BYTES = 64 * 1024;
const NO_BLOCK = new ByteBlock(new Uint8Array(0));
const FRAME_HEADER_BYTES = LENGTH_BYTES + BATCH_HEADER_BYTES;

export class BatchWriter {
  readonly #numbering: Numbering;
  readonly #onBatch: OnBatch;
  readonly #isCopied: boolean;
  #block = NO_BLOCK;
  #capacity = 0;
  /** The open batch lies between these positions. */
  #start = 0;
  #position = 0;
  /** The end of the entry that is being written. */
  #cursor = 0;
  #messages = 0;
  #hasRequests = false;
  #attachments: (readonly Attachment[])[] | undefined;
  /** The slots of the clients that this link has named, by role and id. An unlisted client has many objects. */
  readonly #slots = new Map<string, Map<string, number>>();
  #slotCount = 0;
  /** The slots of the latest role. */
  #role: { readonly name: string; readonly slots: Map<string, number> } | undefined;
  /** The handler of the latest message, which most messages of a link repeat. */
  #handlerName = "";
  #handlerNumber = 0;

  /** @param isCopied True if `onBatch` copies each frame, so that the next may overwrite it. */
  constructor(numbering: Numbering, onBatch: OnBatch, isCopied = false) {
    this.#numbering = numbering;
    this.#onBatch = onBatch;
    this.#isCopied = isCopied;
  }

  /** The bytes of the open batch. */
  get size(): number {
    return this.#position - this.#start;
  }

  /** Adds a message to the open batch, and seals that before if it is full. */
  append(message: Message): void {
    const { destination, from, handler } = message;
    const { nodes, instances } = this.#numbering;
    const isToServer = destination.number >= 0 && destination.number < instances;
    const isFromServer = from.number >= 0 && from.number < nodes;
    if (!(isToServer && isFromServer) && this.#slotCount > NAMED_CLIENTS - NAMES_PER_MESSAGE) this.#freeSlots();
    const to = isToServer ? destination.number : instances + this.#slotOf(destination.node);
    const sender = isFromServer ? from.number : nodes + this.#slotOf(from);
    if (handler !== this.#handlerName) {
      this.#handlerNumber = this.#numberOf(handler);
      this.#handlerName = handler;
    }

    const { attached } = message.block;
    const inlines = attached !== undefined && this.#numbering.carriesAttachments !== true;
    const payload = inlines ? encodedOf(bytesOf(message)) : message;
    const start = this.#beginEntry(payload.end - payload.start + (message.trace?.length ?? 0));
    const attaches = attached !== undefined && !inlines;
    const extensions = message instanceof ExtendedMessage ? this.#writeExtensions(message) : 0;
    const flags = attaches ? extensions | HAS_ATTACHMENTS : extensions;
    const end = this.#endEntry(start, this.#handlerNumber | (flags << 16), to | (sender << 16), payload);
    if (attaches) (this.#attachments ??= []).push(attached);
    this.#position = end;
    this.#messages++;
  }

  /** Hands the open batch over, if there is one. */
  seal(): void {
    const { bytes, view } = this.#block;
    const start = this.#start;
    const end = this.#position;
    const messages = this.#messages;
    const attachments = this.#attachments;
    if (end === start) return;
    view.setUint32(start, end - start - LENGTH_BYTES);
    view.setUint8(start + LENGTH_BYTES, BATCH_FRAME);
    view.setUint8(start + LENGTH_BYTES + 1, Number(this.#hasRequests));
    view.setUint16(start + LENGTH_BYTES + 2, messages, true);
    this.#start = this.#position = this.#isCopied ? 0 : end;
    this.#messages = 0;
    this.#hasRequests = false;
    this.#attachments = undefined;
    // Otherwise each idle client would keep its last reply of 2 MB in memory.
    if (this.#capacity > BLOCK_BYTES) this.#use(NO_BLOCK);
    this.#onBatch(bytes.subarray(start, end), messages, attachments);
  }

  /** Gives up the memory of an idle link. The next batch begins in a small block. */
  shrink(): void {
    if (this.size === 0) this.#use(NO_BLOCK);
  }

  #numberOf(handler: string): number {
    return this.#numbering.handlers.get(handler) ?? 0;
  }

  #freeSlots(): void {
    for (const slots of this.#slots.values()) slots.clear();
    this.#slotCount = 0;
  }

  #slotOf({ role, id }: DeployedNode): number {
    if (this.#role?.name !== role) {
      const slots = this.#slots.get(role) ?? new Map<string, number>();
      this.#slots.set(role, slots);
      this.#role = { name: role, slots };
    }
    return this.#role.slots.get(id) ?? this.#name(role, id, this.#role.slots);
  }

  #name(role: string, id: string, slots: Map<string, number>): number {
    const slot = this.#slotCount++;
    const name = encodedOf(encodePayload([role, id]));
    const end = this.#endEntry(this.#beginEntry(name.end), NAME_ENTRY, slot, name);
    slots.set(id, slot);
    this.#position = end;
    return slot;
  }

  /** Makes room for an entry, moves the cursor past its header, and returns its position. */
  #beginEntry(variableBytes: number): number {
    const needed = FRAME_HEADER_BYTES + MAX_HEADER_BYTES + variableBytes;
    if (this.#position + needed > this.#capacity) this.#beginBlock(needed);
    const start = this.#position === this.#start ? this.#position + FRAME_HEADER_BYTES : this.#position;
    this.#cursor = start + ENTRY_HEADER_BYTES;
    return start;
  }

  #beginBlock(needed: number): void {
    requireStack();
    const doubled = Math.min(Math.max(2 * this.#capacity, FIRST_BLOCK_BYTES), BLOCK_BYTES);
    this.seal();
    const size = Math.max(doubled, needed);
    if (!this.#isCopied || size > this.#capacity) this.#use(new ByteBlock(Buffer.allocUnsafeSlow(size)));
  }

  #use(block: ByteBlock): void {
    this.#block = block;
    this.#capacity = block.bytes.length;
    this.#start = this.#position = 0;
  }

  /** Returns the end of the entry. */
  #endEntry(start: number, handlerAndFlags: number, addresses: number, payload: Encoded): number {
    const block = this.#block;
    const end = copyBytes(payload, block, this.#cursor);
    block.view.setInt32(start, end - start, true);
    block.view.setInt32(start + 4, handlerAndFlags, true);
    block.view.setInt32(start + 8, addresses, true);
    return end;
  }

  /** Returns their flags. */
  #writeExtensions({ ask, expires, stream, round, fragment, trace, cause }: ExtendedMessage): number {
    let flags = 0;
    if (ask !== undefined) {
      flags |= HAS_ASK;
      this.#writeAsk(ask);
    }
    if (expires !== undefined) {
      flags |= HAS_DEADLINE;
      this.#writeUint32(waitUntil(expires));
    }
    this.#hasRequests ||= flags !== 0;
    if (stream !== undefined) {
      flags |= HAS_STREAM;
      this.#writeUint16(CHANNELS.indexOf(stream.channel));
      this.#writeUint16(stream.sender);
    }
    if (round !== undefined) {
      flags |= HAS_ROUND;
      this.#writeFloat64(round);
    }
    if (fragment !== undefined) {
      flags |= HAS_FRAGMENT;
      this.#writeFragment(fragment);
    }
    if (trace !== undefined) {
      flags |= HAS_TRACE;
      this.#writeUint16(trace.length);
      this.#writeAscii(trace);
    }
    const slot = cause && this.#numbering.causes?.toSlot(cause);
    if (slot !== undefined) {
      flags |= HAS_CAUSE;
      this.#writeUint32(slot);
    }
    return flags;
  }

  #writeAsk({ component, partition, id }: ReplyAddress): void {
    this.#writeUint16(component);
    this.#writeUint16(partition);
    this.#block.view.setUint8(this.#cursor++, id.length);
    this.#writeAscii(id);
  }

  #writeFragment({ epoch, round, ordinal, partition, partitions, by }: Fragment): void {
    for (const count of [epoch, round, ordinal]) this.#writeFloat64(count);
    for (const number of [partition, partitions, this.#numberOf(by)]) this.#writeUint16(number);
  }

  #writeAscii(text: string): void {
    const { view } = this.#block;
    const position = this.#cursor;
    for (let i = 0; i < text.length; i++) view.setUint8(position + i, text.charCodeAt(i));
    this.#cursor = position + text.length;
  }

  #writeUint16(value: number): void {
    this.#block.view.setUint16(this.#cursor, value, true);
    this.#cursor += 2;
  }

  #writeUint32(value: number): void {
    this.#block.view.setUint32(this.#cursor, value, true);
    this.#cursor += 4;
  }

  #writeFloat64(value: number): void {
    this.#block.view.setFloat64(this.#cursor, value, true);
    this.#cursor += 8;
  }
}

function waitUntil(expires: number): number {
  if (expires === Infinity) return LONGEST_WAIT;
  return Math.min(Math.max(0, Math.ceil(expires - performance.now())), LONGEST_WAIT);
}
