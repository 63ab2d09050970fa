/**
 * Guards against byte arrays that share memory, such as an array and its `subarray`. The log sees only the arrays that
 * an activation has read, so it would miss a write through another, and recovery would separate the two.
 */
import { isBound } from "../../../../decorators/binding.ts";
import type { TrackedState } from "../../../state/membrane.ts";
import { rawOf, viewOf } from "../../../state/membraneViews.ts";
import { TrackedMap } from "../../membrane/trackedMap.ts";
import { childrenOf } from "../../../state/walkReferences.ts";
import { bytesOf, anyOverlap, overlap } from "../../../wire/codec/typedArrays.ts";

export class OverlappingBytes {
  /** True while no two arrays of the state can overlap. The first write finds that out, so other roles pay nothing. */
  #areSeparate = false;
  /** True if the last check has searched the state, which a rollback may change again. */
  #hasSearched = false;

  /** @param durable The names of the durable fields. */
  constructor(
    private readonly tracker: TrackedState,
    private readonly durable: readonly string[],
  ) {}

  /**
   * Checks an activation whose handler has returned. An overlap between volatile fields is harmless.
   *
   * @throws TypeError when the activation has changed an array that overlaps an older one, and either is durable.
   */
  check(): void {
    this.#hasSearched = false;
    if (this.#areSeparate || this.tracker.bytes.size > 0) this.#checkArrays();
  }

  #checkArrays(): void {
    const { bytes, slots } = this.tracker;
    // An activation can reach old memory only through the arrays that it has read.
    if (this.#areSeparate) this.#areSeparate = !anyOverlap(new Set([...bytes.keys(), ...this.#storedBytes()]));
    if (this.#areSeparate || bytes.size === 0) return;
    const changed = [...bytes].flatMap(([now, before]) => (Buffer.compare(now, before) === 0 ? [] : [now]));
    if (changed.length === 0) return;
    const all = bytesIn([...slots.values()].map(({ value }) => value));
    this.#hasSearched = true;
    this.#areSeparate = !anyOverlap(new Set([...all, ...changed]));
    if (this.#areSeparate) return;
    const stored = new Set(this.#storedBytes());
    // A new array is logged whole.
    const older = all.filter((array) => bytes.has(array) || !stored.has(array));
    const affected = changed.flatMap((written) => {
      const others = older.filter((other) => other !== written && overlap(written, other));
      return others.length === 0 ? [] : [written, ...others];
    });
    if (affected.length === 0) return;
    const kept = new Set(bytesIn(this.durable.map((name) => slots.get(name)?.value)));
    if (affected.some((array) => kept.has(array)))
      throw new TypeError(
        "A write to two byte arrays that share memory cannot be logged. Store a copy instead: new Uint8Array(part).",
      );
    // The log still knows an array that has left a durable field, and would not repeat its content if it returned.
    for (const array of new Set(affected)) bytes.set(array, contentBefore(array, bytes));
  }

  rollback(): void {
    if (this.#hasSearched) this.#hasSearched = this.#areSeparate = false;
  }

  /** Lists the arrays in the containers that the activation has created. */
  #storedBytes(): readonly Uint8Array[] {
    const { fresh, exposed } = this.tracker;
    const isOld = (value: object): boolean => rawOf(value) !== undefined || exposed.get(value) !== undefined;
    return bytesIn(fresh, isOld);
  }
}

/** Lists the byte arrays that the roots reach, with the changes of the running activation. It reads through no view. */
function bytesIn(roots: Iterable<unknown>, isSkipped?: (value: object) => boolean): readonly Uint8Array[] {
  // The set grows during the iteration.
  const reached = new Set(roots);
  for (const value of reached) {
    if (typeof value !== "object" || value === null) continue;
    if (isBound(value) || isSkipped?.(value) === true) continue;
    const raw = rawOf(value) ?? value;
    const view = viewOf(raw);
    for (const child of view instanceof TrackedMap ? view.currentEntries().flat() : childrenOf(raw))
      if (typeof child === "object") reached.add(child);
  }
  return [...reached].filter((value) => ArrayBuffer.isView(value)).map(bytesOf);
}

/** Returns the content of an array before the activation. The earliest copy of a byte is the right one. */
function contentBefore(array: Uint8Array, copies: ReadonlyMap<Uint8Array, Uint8Array>): Uint8Array {
  const content = new Uint8Array(array);
  for (const [other, before] of [...copies].reverse()) {
    if (!overlap(array, other)) continue;
    const offset = other.byteOffset - array.byteOffset;
    content.set(before.subarray(Math.max(0, -offset), array.length - offset), Math.max(0, offset));
  }
  return content;
}
