import type { Packing } from "../../../system/packing.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { limitedTo, UNRESTRICTED } from "../../../wire/codec/payloadRules.ts";
import { MAX_PAYLOAD_BYTES } from "../../../wire/message.ts";
import { kindOf } from "../../../wire/codec/plainData.ts";
import type { MergedColumn } from "../../../wire/routing/routingTable.ts";

/**
 * Merges the payloads of a sealed message. In each sealed column, arrays are concatenated in partition order, and Maps,
 * Sets and records are united; the result is sorted if the column has an order. Counts are added. All other columns
 * must be equal.
 *
 * @param fragments At least one encoded payload, in partition order.
 * @param isReply The first rejection among the fragments then stands for the whole.
 * @param packing Restores the fragments of a reply that are packed, and packs the whole.
 * @throws Error when the payloads are incompatible, and PayloadTooLarge when the result could not be sent on.
 */
export function mergePayloads(
  fragments: readonly Uint8Array[],
  columns: readonly MergedColumn[],
  isReply = false,
  packing?: Packing,
): Uint8Array {
  const decoded = fragments.map((bytes) => decodePayload(bytes));
  const packs = decoded.map((payload) => valueAt(payload, ["packed"]) as Uint8Array | undefined);
  const restoring = isReply && packs.some((packed) => packed !== undefined) ? packing : undefined;
  const payloads = packs.map((packed, index) =>
    restoring && packed ? { value: restoring.unpack(packed) } : decoded[index],
  );
  const encode = (payload: unknown, rules = UNRESTRICTED): Uint8Array =>
    encodePayload(restoring === undefined ? payload : { packed: restoring.pack(valueAt(payload, ["value"])) }, rules);
  const rejection = isReply
    ? fragments.find((_, index) => valueAt(payloads[index], ["error"]) ?? valueAt(payloads[index], ["whole"]))
    : undefined;
  if (rejection !== undefined) return rejection;
  const merged = columns.reduce((payload, column) => {
    const pieces = payloads.map((fragment) => valueAt(fragment, column.path));
    const all = unite(pieces, column);
    return all === undefined ? payload : withValueAt(payload, column.path, all);
  }, payloads[0]);
  const skeleton = payloads.map((payload) => encode(skeletonOf(payload, columns)));
  if (skeleton.some((other) => Buffer.compare(other, skeleton[0] ?? other) !== 0)) {
    throw new Error("The fragments of a message differ outside their sealed columns.");
  }
  return encode(merged, limitedTo(MAX_PAYLOAD_BYTES));
}

function unite(pieces: readonly unknown[], { path, order }: MergedColumn): unknown {
  if (pieces.every((piece) => piece === undefined)) return undefined;
  if (pieces.every((piece) => typeof piece === "number")) return pieces.reduce((sum, count) => sum + count);
  const sorted = <T>(all: T[]): T[] => (order === undefined ? all : all.sort(order as (a: T, b: T) => number));
  if (pieces.every((piece): piece is readonly unknown[] => Array.isArray(piece))) return sorted(pieces.flat());
  if (pieces.every((piece): piece is Map<unknown, unknown> => piece instanceof Map))
    return new Map(sorted(pieces.flatMap((piece) => [...piece])));
  if (pieces.every((piece): piece is Set<unknown> => piece instanceof Set))
    return new Set(sorted(pieces.flatMap((piece) => [...piece])));
  if (pieces.every(isRecord)) {
    const record = Object.fromEntries(sorted(pieces.flatMap((piece) => Object.entries(piece))));
    return Object.setPrototypeOf(record, Reflect.getPrototypeOf(pieces[0] ?? {}));
  }
  throw new Error(`The fragments of a message do not hold collections of one kind in ${path.join(".")}.`);
}

/** Returns a payload with null in place of its sealed columns. */
function skeletonOf(payload: unknown, columns: readonly MergedColumn[]): unknown {
  return columns.reduce(
    (rest, { path }) => (valueAt(payload, path) === undefined ? rest : withValueAt(rest, path, null)),
    payload,
  );
}

function valueAt(payload: unknown, path: readonly string[]): unknown {
  return path.reduce(
    (value, name) => (isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined),
    payload,
  );
}

function withValueAt(payload: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  if (!isRecord(payload)) throw new Error(`A fragment of a message has no column ${name}.`);
  const inner = Object.hasOwn(payload, name) ? payload[name] : undefined;
  return { ...payload, [name]: withValueAt(inner, rest, value) };
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && kindOf(value) === "record";
}
