/** The messages between the pool and its workers. A worker answers each request, in order. */
import { isKeyObject } from "node:util/types";
import type { KeyObject } from "node:crypto";
import type { MessagePort } from "node:worker_threads";
import { encodedOf } from "../wire/codec/block.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";

export interface PoolSetup {
  readonly port: MessagePort;
  /** Counts the messages of all workers, so that a thread can block until the next. */
  readonly answers: Int32Array;
}

/** A component, and the module from which its packages are resolved. */
export interface PlacedComponent {
  readonly program: string;
  readonly imports: readonly string[];
  readonly file: string;
}

export interface LoadRequest extends PlacedComponent {
  readonly component: number;
}

/** The codec has no form for a key, but threads can share one. It is listed with its position among the operands. */
export type EncodedOperands = readonly [bytes: Uint8Array, keys: readonly (readonly [number, KeyObject])[]];

/** A worker keeps the keys that it has received in numbered slots, so a later call names only the slot. */
export type SentKey = readonly [position: number, slot: number, key?: KeyObject];

export type CallRequest = readonly [component: number, name: string, bytes: Uint8Array, ...keys: readonly SentKey[]];

export type PoolRequest = LoadRequest | CallRequest;

/** A primitive is sent as it is, and an object as its encoding. */
export type EncodedResult = readonly [value: unknown, isAsync: boolean];

/** The result, or the reason why there is none. */
export type PoolAnswer = EncodedResult | string;

const WRITABLE = new MessageCodec([]);

/** Returns bytes with a buffer of their own, because a message between threads copies the whole buffer. */
function encodeValue(value: unknown): Uint8Array {
  return encodePayload(value).slice();
}

export function decodeValue(bytes: Uint8Array): unknown {
  return WRITABLE.read(encodedOf(bytes));
}

export function encodeResult(value: unknown, isAsync: boolean): EncodedResult {
  return [typeof value === "object" && value !== null ? encodeValue(value) : value, isAsync];
}

/** Returns a new copy at each call. */
export function decodeResult([value]: EncodedResult): unknown {
  return ArrayBuffer.isView(value) ? decodeValue(value as Uint8Array) : value;
}

export function sizeOfAnswer(answer: PoolAnswer | undefined): number {
  const value = typeof answer === "object" ? answer[0] : undefined;
  return typeof value === "string" || ArrayBuffer.isView(value) ? (value as string | Uint8Array).length : 0;
}

/** Returns undefined if the codec refuses an operand. */
export function encodeOperands(operands: readonly unknown[]): EncodedOperands | undefined {
  const keys: [number, KeyObject][] = [];
  const data = operands.map((operand, index) => (isKeyObject(operand) ? keys.push([index, operand]) : operand));
  try {
    return [encodeValue(data), keys];
  } catch {
    return undefined;
  }
}
