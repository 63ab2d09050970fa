/**
 * The form in which two logs record the forwards between their instances: a transactional outbox.
 *
 *     @On() commit() { this.store.set(this.log[this.applied++].key, "x"); } // all three are durable, and `store` moves
 *
 * The sender stores the forward with its write to `applied`, and the receiver counts it with its write to `store`. The
 * forwards to one instance are numbered from 1, over all incarnations.
 */
import { encodedOf, type Encoded } from "../wire/codec/block.ts";
import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import { encodeItems, items } from "../wire/codec/payloadEncoder.ts";
import type { InstanceAddress, LogicalAddress } from "../wire/address.ts";
import { ItemList } from "./itemList.ts";

/** The sender's entry in its log. It holds {@link StoredStreams}. */
export const FORWARDS = "#forwards";
/** The receiver's entry in its log: the number of the last forward that it has applied. */
export const APPLIED = "#applied";

/** By {@link streamName}. */
export type StoredStreams = Map<string, StoredStream>;

export interface StoredStream {
  /** The number of the last forward. */
  sent: number;
  /** The forwards that the receiver may lack, oldest first. Each is an encoded {@link ForwardBlock}, under its last number. */
  readonly blocks: Map<number, Uint8Array>;
}

/** Consecutive forwards. Each payload has the handler and the sender that were last named before it. */
export type ForwardBlock = readonly [
  first: number,
  ...rest: (readonly [handler: string, role: string, id: string] | Uint8Array)[],
];

export interface LoggedForward {
  readonly number: number;
  readonly handler: string;
  /** The sender of the original message. */
  readonly from: LogicalAddress;
  readonly payload: Uint8Array;
}

export function streamName({ component, partition }: Pick<InstanceAddress, "component" | "partition">): string {
  return `${component}.${String(partition)}`;
}

export function forwardsIn([first, ...rest]: ForwardBlock): readonly LoggedForward[] {
  const forwards: LoggedForward[] = [];
  let [handler, role, id] = ["", "", ""];
  for (const item of rest) {
    if (!ArrayBuffer.isView(item)) [handler, role, id] = item;
    else forwards.push({ number: first + forwards.length, handler, from: { role, id }, payload: item });
  }
  return forwards;
}

/** Lists the stored forwards that a receiver has yet to apply. */
export function forwardsAfter({ blocks }: StoredStream, applied: number): readonly LoggedForward[] {
  return [...blocks]
    .flatMap(([last, block]) => (last > applied ? forwardsIn(decodePayload(block) as ForwardBlock) : []))
    .filter(({ number }) => number > applied);
}

/** A block of this size is complete, so that it fits a message. */
const FULL_BYTES = 64 * 1024;

/** Collects forwards in blocks. It copies their bytes, and creates no object for one. */
export class BlockWriter {
  /** The number of the last forward. */
  #last: number;
  #complete: (readonly [last: number, block: Uint8Array])[] = [];
  readonly #items = new ItemList();
  #handler = "";
  #from: LogicalAddress | undefined;

  constructor(last: number) {
    this.#last = last;
  }

  get last(): number {
    return this.#last;
  }

  add(handler: string, from: LogicalAddress, payload: Encoded | Uint8Array): void {
    const encoded = ArrayBuffer.isView(payload) ? encodedOf(payload) : payload;
    if (this.#items.size + encoded.end - encoded.start > FULL_BYTES) this.#endBlock();
    this.#last++;
    if (handler !== this.#handler || from !== this.#from) this.#name(handler, from);
    this.#items.appendAsBytes(encoded);
  }

  /** Moves the forwards since the last call to a stream, and returns the keys of their blocks. */
  moveTo(stream: StoredStream): readonly number[] {
    this.#endBlock();
    const complete = this.#complete;
    this.#complete = [];
    for (const [last, block] of complete) stream.blocks.set(last, block);
    stream.sent = this.#last;
    return complete.map(([last]) => last);
  }

  #name(handler: string, from: LogicalAddress): void {
    const isFirst = this.#items.count === 0;
    const head = items.write(() => {
      if (isFirst) items.value(this.#last);
      items.array(3);
      items.value(handler);
      items.value(from.role);
      items.value(from.id);
    });
    this.#items.append(head, isFirst ? 2 : 1);
    items.discard();
    this.#handler = handler;
    this.#from = from;
  }

  #endBlock(): void {
    if (this.#items.count === 0) return;
    this.#complete.push([this.#last, encodeItems(() => this.#items.moveToItems())]);
    this.#from = undefined;
  }
}
