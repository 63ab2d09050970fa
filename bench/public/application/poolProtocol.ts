/**
 * The messages between the two ends of the pool. A batch is one flat array, which is cheaper to clone than an array of
 * records. Calls take three elements each: id, method and arguments. So do outputs: tag, id and value.
 */
import { WORKERS } from "./messages.ts";

export const REPLY = 0;
export const FAILURE = 1;
export const EVENT = 2;
/** The id is that of the handle, and the value lists the method and its arguments. */
export const HANDLE_CALL = 3;

/** Takes the place of a handle among the arguments. */
export interface HandleReference {
  readonly handleId: number;
  readonly methods: readonly string[];
}

export function shardOf(key: string): number {
  let hash = 0;
  for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0;
  return (hash >>> 0) % WORKERS;
}
