/**
 * The format of a component's log records, which are encoded as payloads. Primitives are written as they are. Every
 * mutable container (Map, Set, array, record, bytes, date) has a number, so that a change can name its target anywhere.
 * Writer and reader both number containers from 1 in the order of writing, a container before its content. Number 0 is
 * the component, whose entries are its fields. A snapshot restarts the numbering. Immutable values have no number,
 * unless recovery has thawed them. Those count down from -1, which the writer need not follow.
 *
 * A record of changes holds those of one or more activations, in order.
 *
 * A container that is too deep for a payload, or too large for one piece of a snapshot, is written incomplete. Each
 * `fill` then moves further entries to its end, and an array receives `elements`.
 */
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodeItems, encodePayload, items } from "../../../wire/codec/payloadEncoder.ts";
import type { ItemList } from "../../../state/itemList.ts";
import type { JournalEntry } from "../../../state/journals.ts";

/** The tag of a written container. `known` refers to one by its number, and `unchanging` is an immutable value. */
export const CONTAINER = {
  known: 0,
  map: 1,
  set: 2,
  array: 3,
  record: 4,
  bytes: 5,
  unchanging: 6,
  /** A record without a prototype. */
  dictionary: 7,
  buffer: 8,
  /** An array with holes: its length, then alternating indexes and elements. */
  sparse: 9,
  /** An instance of a class: the name of the class, then alternating names and values. */
  instance: 10,
  date: 11,
} as const;

export const OPERATION = { set: 0, remove: 1, add: 2, elements: 3, bytes: 4, fill: 5 } as const;

/** The number of the component itself. */
export const FIELDS = 0;

/** A primitive, or an array that begins with one of {@link CONTAINER}. */
type WrittenValue = unknown;
/** The number of a container, one of {@link OPERATION}, and its operands. */
type WrittenChange = readonly [container: number, operation: number, ...operands: readonly unknown[]];

export type DurableRecord =
  | {
      readonly kind: "snapshot";
      readonly fields: readonly (readonly [name: string, value: WrittenValue])[];
      readonly fills: readonly WrittenChange[];
    }
  | {
      readonly kind: "changes";
      readonly changes: readonly WrittenChange[];
      readonly journals: readonly JournalEntry[];
    };

export const SNAPSHOT = 0;
export const CHANGES = 1;
/** Changes that continue a snapshot. */
export const PIECE = 2;

/**
 * Encodes a record that exists as data. A component writes the same format directly; see `RecordWriter`.
 *
 * @throws PayloadError when a value is not plain data.
 */
export function encodeRecord(record: DurableRecord): Uint8Array {
  switch (record.kind) {
    case "snapshot":
      return encodePayload([SNAPSHOT, record.fields, record.fills]);
    case "changes":
      return encodePayload([CHANGES, record.changes, record.journals.map((entry) => [entry.journal, entry.record])]);
  }
}

/** Encodes the changes and the journal entries of some activations as one record, and empties both lists. */
export function takeRecord(kind: typeof CHANGES | typeof PIECE, changes: ItemList, journals?: ItemList): Uint8Array {
  return encodeItems(() => {
    items.array(3);
    items.value(kind);
    changes.moveToItems();
    if (journals === undefined) items.array(0);
    else journals.moveToItems();
  });
}

export function journalEntriesOf(bytes: Uint8Array): readonly JournalEntry[] {
  const record = bytes[1] === CHANGES ? decodeRecord(bytes) : undefined; // the kind follows the head of the array
  return record?.kind === "changes" ? record.journals : [];
}

/** @throws Error when the bytes are not a record. */
export function decodeRecord(bytes: Uint8Array): DurableRecord {
  const [kind, first, second] = decodePayload(bytes) as readonly [number, readonly never[], readonly never[]];
  switch (kind) {
    case SNAPSHOT:
      return { kind: "snapshot", fields: first, fills: second };
    case PIECE:
    case CHANGES: {
      const journals: readonly (readonly [string, Uint8Array])[] = second;
      return { kind: "changes", changes: first, journals: journals.map(([journal, record]) => ({ journal, record })) };
    }
    default:
      throw new Error(`The log has a record of unknown kind ${String(kind)}.`);
  }
}
