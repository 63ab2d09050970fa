/**
 * Notices a change to the classes, constants and arguments on which a running system relies, at a bounded cost. Freezing
 * them would change the application: in sloppy mode, as in lodash's `merge`, a write to a frozen object vanishes without
 * an error.
 *
 * Each look compares the small parts through generated code, and the sizes of the large collections. It compares the
 * content of the large parts too, as long as that takes a hundredth of the time on average.
 */
import { hash } from "node:crypto";
import { performance } from "node:perf_hooks";
import { ENTRIES } from "../../../decorators/ambient.ts";
import type { Content } from "../../../decorators/constants.ts";
import { contentOf } from "../../../decorators/content.ts";
import { compileComparison } from "./comparison.ts";
import { printLibraryValue } from "./libraryValues.ts";
import { contentOfData, findChange, isCode, KEEP_CONSTANT, KEEP_METHOD, type Part } from "./part.ts";
import { quickComparisonOf, sizeComparisonOf } from "./quickComparison.ts";

/** The most values that each look compares: in one part that is not a class, and in all of those. */
const SMALL_PART = 32;
const SMALL_PARTS = 256;
/** The most collections whose size each look compares. */
const SIZES = 64;
/** The generated code misses `defineProperty`, so the small parts are also compared exactly, this often. */
const EXACT_MILLISECONDS = 100;

/** A look at the large parts ends after the one that brings its values to this number. */
const SLICE = 131_072;
const BYTES_PER_VALUE = 128;
const PAUSE_FACTOR = 100;
/** The pauses that may be owed before one is taken. Until calls are frequent, each therefore sees all of a megabyte. */
const OWED_MILLISECONDS = 20_000;

interface Watched extends Part {
  readonly content: Content;
}

interface LargePart {
  readonly part: Watched;
  readonly size: number;
  readonly isIntact: () => boolean;
}

/** Tests fake the global clock, and the simulator traps it. */
const now = performance.now.bind(performance);

/** A system that starts again must not take a change that has ended its predecessor for the original. */
const originals = new WeakMap<object, Watched>();

export class ChangeWatch {
  readonly #small: Watched[] = [];
  readonly #large: LargePart[] = [];
  readonly #sizes: readonly LargePart[];
  readonly #lookElsewhere: () => Error | undefined;
  #isIntact: () => boolean;
  #exactDue = 0;
  /** The position at which the comparison of the large parts continues, and the end of the pauses that it owes. */
  #next = 0;
  #paidAt = 0;
  #change: Error | undefined;

  /**
   * @param lookElsewhere Finds a change that lies in no object.
   * @throws Error when a part has changed since an earlier system began to watch it.
   */
  constructor(parts: readonly Part[], lookElsewhere: () => Error | undefined = () => undefined) {
    this.#lookElsewhere = lookElsewhere;
    const change = describeChange(parts.flatMap((part) => (part.isArgument ? [] : (originals.get(part.object) ?? []))));
    if (change !== undefined) throw change;
    let room = SMALL_PARTS;
    for (const part of parts) {
      const watched = { ...part, content: copyOf(part) };
      const { length } = watched.content.values;
      const isSmall = length <= SMALL_PART && length < room && !hasHiddenContent(part.object);
      if (isSmall && !isCode(part.object)) room -= length + 1;
      if (isSmall || isCode(part.object)) this.#small.push(watched);
      else this.#large.push(asLarge(watched));
    }
    const sizes = this.#large.flatMap((large) => {
      const isIntact = sizeComparisonOf(large.part.object);
      return isIntact === undefined ? [] : [{ ...large, isIntact }];
    });
    this.#sizes = sizes.sort((a, b) => b.size - a.size).slice(0, SIZES);
    this.#isIntact = this.#compile();
  }

  /** Holds later systems to the same content. Call it once that is known to be what the handlers see. */
  keep(): void {
    for (const part of [...this.#small, ...this.#large.map((large) => large.part)])
      if (!part.isArgument) originals.set(part.object, part);
  }

  /** Returns the error for a change, from the look that notices it onwards. */
  look(): Error | undefined {
    const time = now();
    this.#change ??= this.#lookElsewhere();
    return (this.#change ??= this.#compareSmall(time) ?? this.#compareSizes() ?? this.#compareSlice(time));
  }

  #compile(): () => boolean {
    const exact = new Set(this.#small.filter(({ onlyMethods }) => !onlyMethods).map(({ object }) => object));
    const objects = new Set(this.#small.map(({ object }) => object));
    return compileComparison([...objects], (owner, value) => !exact.has(owner) && typeof value !== "function");
  }

  #compareSmall(time: number): Error | undefined {
    // The change may be harmless, such as a new static field.
    if (!this.#isIntact()) this.#isIntact = this.#compile();
    else if (time < this.#exactDue) return undefined;
    const change = describeChange(this.#small);
    this.#exactDue = time + Math.max(EXACT_MILLISECONDS, PAUSE_FACTOR * (now() - time));
    return change;
  }

  #compareSizes(): Error | undefined {
    for (const { part, isIntact } of this.#sizes) if (!isIntact()) return describeChange([part]);
    return undefined;
  }

  #compareSlice(time: number): Error | undefined {
    if (this.#large.length === 0 || this.#paidAt > time + OWED_MILLISECONDS) return undefined;
    const start = now();
    for (let left = this.#large.length, compared = 0; left > 0 && compared < SLICE; left--) {
      const { part, size, isIntact } = this.#large[this.#next] as LargePart;
      const change = isIntact() ? undefined : describeChange([part]);
      if (change !== undefined) return change;
      compared += size;
      this.#next = (this.#next + 1) % this.#large.length;
    }
    this.#paidAt = Math.max(this.#paidAt, start) + PAUSE_FACTOR * (now() - start);
    return undefined;
  }
}

function asLarge(part: Watched): LargePart {
  const { object, content } = part;
  if (ArrayBuffer.isView(object)) {
    const copy = Buffer.from(bytesOf(object));
    return { part, size: 1 + copy.length / BYTES_PER_VALUE, isIntact: () => copy.equals(bytesOf(object)) };
  }
  const isIntact = hasHiddenContent(object) ? undefined : quickComparisonOf(object, content);
  return { part, size: 1 + content.values.length, isIntact: isIntact ?? (() => false) };
}

function hasHiddenContent(object: object): boolean {
  return ArrayBuffer.isView(object) || printLibraryValue(object) !== undefined;
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return byteLength === 0 ? new Uint8Array() : new Uint8Array(buffer, byteOffset, byteLength);
}

/** Includes the members that have symbols, and the entries of an instance of a subclass of Map or Set. */
function copyOf({ object, isArgument }: Part): Content {
  const hidden = ArrayBuffer.isView(object) ? hash("sha1", bytesOf(object)) : printLibraryValue(object);
  if (hidden !== undefined) return { names: [], values: [hidden], prototype: null };
  if (isArgument) return contentOfData(object);
  return contentOf((Object.getOwnPropertyDescriptor(object, ENTRIES)?.value ?? object) as object, Reflect.ownKeys);
}

const PASS_CHANGES =
  "Pass a value that changes to the methods that need it. If the threads need not see this change, give them a deep copy.";

function describeChange(parts: readonly Watched[]): Error | undefined {
  for (const part of parts) {
    const { object, content, onlyMethods, isArgument, nameOf } = part;
    const path = findChange(content, copyOf(part), onlyMethods);
    if (path === undefined) continue;
    const change = `${nameOf(path)} has changed since the start`;
    if (isArgument) return new Error(`${change}, but each thread has its own copy. ${PASS_CHANGES}`);
    const help = isCode(object) ? KEEP_METHOD : `Change a deep copy instead. ${KEEP_CONSTANT}`;
    return new Error(`${change}, but the rewrite relies on it. ${help}`);
  }
  return undefined;
}
