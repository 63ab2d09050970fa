/** An input that may address one of many independent objects. */
import { keyOfValue } from "../plainValue.ts";

export interface Keyed {
  /** Plain data that identifies the object. */
  readonly key?: unknown;
}

/** Partitions a model by the key of its input. */
export const keyed = { partition: ({ key }: Keyed): unknown => keyOfValue(key ?? null) };
