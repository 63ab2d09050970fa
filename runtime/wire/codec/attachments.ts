/**
 * Between threads, a long string or byte array is sent beside its payload, by structured clone or as a shared copy,
 * which is faster than the codec. The payload has a private tag and an index in its place:
 *
 *     store.put({ key: "a", text: longText }); // sends { key: "a", text: tag(0) }, and the list [longText]
 *
 * The tags never reach a socket or a log, and a decoder without the list refuses them.
 */
import { BYTES, headOf, MAJOR_BITS, ONE_BYTE_HEAD, TAG, TAG_BUFFER, TEXT, UNSIGNED } from "./heads.ts";
import { isSharedCopy, surrender, takeOver } from "./sharedCopies.ts";
import { encodeWtf8, TAG_WTF8 } from "./wtf8.ts";

export type Attachment = string | Uint8Array;

/** The length from which a value is attached. */
export const SHORTEST_ATTACHED = 2048;

export const TAG_ATTACHED_TEXT = 0xfff0;
export const TAG_ATTACHED_BYTES = 0xfff1;
export const TAG_ATTACHED_BUFFER = 0xfff2;

export function isAttachmentTag(tag: number): boolean {
  return tag >= TAG_ATTACHED_TEXT && tag <= TAG_ATTACHED_BUFFER;
}

/** The attachments of a payload that is being encoded. */
export class AttachmentList {
  readonly values: Attachment[] = [];
  /** An upper bound of the bytes by which the ordinary encoding is longer. Counting those of a string takes a pass. */
  surplus = 0;
  #exactSurplus = 0;
  #unmeasured: { readonly tag: number; readonly value: Attachment; readonly index: number }[] = [];

  /** Returns the index of the value. */
  add(tag: number, value: Attachment): number {
    const index = this.values.push(value) - 1;
    this.#unmeasured.push({ tag, value, index });
    // The heads of a value are at most four bytes longer than those of its reference.
    this.surplus += (typeof value === "string" ? 3 * value.length : value.length) + 4;
    return index;
  }

  /** Makes {@link surplus} exact, and returns it. */
  measure(): number {
    for (const { tag, value, index } of this.#unmeasured.splice(0)) {
      const reference = headOf(TAG, tag).length + headOf(UNSIGNED, index).length;
      this.#exactSurplus += sizeOf(encodingOf(tag, value)) - reference;
    }
    return (this.surplus = this.#exactSurplus);
  }
}

/**
 * Must follow the posting of a list. Its shared copies will be overwritten, so they leave the list, and a message that
 * has any can be posted only once.
 */
export function releaseAttachments(attached: readonly Attachment[]): void {
  const copies = attached.filter(isSharedCopy);
  for (const copy of copies) surrender(copy);
  if (copies.length > 0) (attached as Attachment[]).length = 0;
}

/** Returns a list that has been posted to this thread, without shared memory. */
export function receiveAttachments(posted: readonly Attachment[]): readonly Attachment[] {
  return posted.map((value) => (isSharedCopy(value) ? takeOver(value) : value));
}

/** Returns the ordinary encoding of a payload with attachments. It leaves the cursors of the codec alone. */
export function inlined(payload: Uint8Array, attached: readonly Attachment[]): Uint8Array {
  const pieces: Uint8Array[] = [];
  let [position, copied] = [0, 0];
  const readArgument = (): number => {
    const kind = (payload[position++] ?? 0) & ~MAJOR_BITS;
    if (kind < ONE_BYTE_HEAD) return kind;
    const digits = payload.subarray(position, (position += 1 << (kind - ONE_BYTE_HEAD)));
    return digits.reduce((argument, digit) => argument * 0x100 + digit, 0);
  };
  while (position < payload.length) {
    const start = position;
    const major = (payload[start] ?? 0) & MAJOR_BITS;
    const argument = readArgument();
    if (major === BYTES || major === TEXT) position += argument;
    if (major !== TAG || !isAttachmentTag(argument)) continue;
    const value = attached[readArgument()];
    if (value === undefined) throw new Error("A payload lacks one of its attachments.");
    pieces.push(payload.subarray(copied, start), ...encodingOf(argument, value));
    copied = position;
  }
  pieces.push(payload.subarray(copied));
  return new Uint8Array(Buffer.concat(pieces));
}

function encodingOf(tag: number, value: Attachment): readonly Uint8Array[] {
  const tagHead = (ordinary: number): Uint8Array => Uint8Array.from(headOf(TAG, ordinary));
  const string = (major: number, content: Uint8Array): Uint8Array[] => [
    Uint8Array.from(headOf(major, content.length)),
    content,
  ];
  if (typeof value !== "string")
    return tag === TAG_ATTACHED_BUFFER ? [tagHead(TAG_BUFFER), ...string(BYTES, value)] : string(BYTES, value);
  return value.isWellFormed()
    ? string(TEXT, Buffer.from(value))
    : [tagHead(TAG_WTF8), ...string(BYTES, encodeWtf8(value))];
}

export function sizeOf(values: readonly Attachment[]): number {
  return values.reduce((size, { length }) => size + length, 0);
}
