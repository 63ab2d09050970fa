/**
 * Notices a change to the classes and constants on which a running system relies, at a bounded cost. Freezing them would
 * change the application: in sloppy mode, as in lodash's `merge`, a write to a frozen object vanishes without an error.
 *
 * Each look compares the small parts through generated code. In slices that take a hundredth of the time, it also compares
 * all parts exactly.
 */
import { performance } from "node:perf_hooks";
import { ENTRIES } from "../../../decorators/ambient.ts";
import type { Content } from "../../../decorators/constants.ts";
import { contentOf } from "../../../decorators/content.ts";
import { compileComparison } from "./comparison.ts";
import { findChange, isCode, KEEP_CONSTANT, KEEP_METHOD, type Part } from "./part.ts";

/** The most values that each look compares: in one part that is not a class, and in all of those. */
const SMALL_PART = 32;
const SMALL_PARTS = 256;

/** The exact comparison pauses after a part that brings its values to this number. */
const SLICE = 4096;
const ROUND_MILLISECONDS = 100;
const PAUSE_FACTOR = 100;

interface Watched extends Part {
  readonly content: Content;
}

/** Tests fake the global clock, and the simulator traps it. */
const now = performance.now.bind(performance);

/** A system that starts again must not take a change that has ended its predecessor for the original. */
const originals = new WeakMap<object, Watched>();

export class ChangeWatch {
  readonly #parts: readonly Watched[];
  readonly #small: readonly Watched[];
  #isIntact: () => boolean;
  /** The position and the time at which the exact comparison continues. */
  #next = 0;
  #due = 0;
  #change: Error | undefined;

  /** @throws Error when a part has changed since an earlier system began to watch it. */
  constructor(parts: readonly Part[]) {
    const change = describeChange(parts.flatMap((part) => originals.get(part.object) ?? []));
    if (change !== undefined) throw change;
    let room = SMALL_PARTS;
    this.#parts = parts.map((part) => ({ ...part, content: copyOf(part.object) }));
    this.#small = this.#parts.filter(
      ({ object, content: { values } }) =>
        isCode(object) || (values.length <= SMALL_PART && (room -= values.length + 1) >= 0),
    );
    this.#isIntact = this.#compile();
  }

  /** Holds later systems to the same content. Call it once that is known to be what the handlers see. */
  keep(): void {
    for (const part of this.#parts) originals.set(part.object, part);
  }

  /** Returns the error for a change, from the look that notices it onwards. */
  look(): Error | undefined {
    if (this.#change === undefined && !this.#isIntact()) {
      this.#change = describeChange(this.#small);
      // The change may be harmless, such as a new static field.
      this.#isIntact = this.#compile();
    }
    return (this.#change ??= now() < this.#due ? undefined : this.#compareSlice());
  }

  #compile(): () => boolean {
    const exact = new Set(this.#small.filter(({ onlyMethods }) => !onlyMethods).map(({ object }) => object));
    const objects = new Set(this.#small.map(({ object }) => object));
    return compileComparison([...objects], (owner, value) => !exact.has(owner) && typeof value !== "function");
  }

  #compareSlice(): Error | undefined {
    const start = now();
    const first = this.#next;
    for (let size = 0; size < SLICE && this.#next < this.#parts.length;)
      size += (this.#parts[this.#next++] as Watched).content.values.length + 1;
    const change = describeChange(this.#parts.slice(first, this.#next));
    if (this.#next === this.#parts.length) this.#next = 0;
    this.#due = start + Math.max(PAUSE_FACTOR * (now() - start), this.#next === 0 ? ROUND_MILLISECONDS : 0);
    return change;
  }
}

/** Includes the members that have symbols, and the entries of an instance of a subclass of Map or Set. */
function copyOf(object: object): Content {
  return contentOf((Object.getOwnPropertyDescriptor(object, ENTRIES)?.value ?? object) as object, Reflect.ownKeys);
}

function describeChange(parts: readonly Watched[]): Error | undefined {
  for (const { object, content, onlyMethods, nameOf } of parts) {
    const path = findChange(content, copyOf(object), onlyMethods);
    if (path === undefined) continue;
    const help = isCode(object) ? KEEP_METHOD : `Change a deep copy instead. ${KEEP_CONSTANT}`;
    return new Error(`${nameOf(path)} has changed since the start, but the rewrite relies on it. ${help}`);
  }
  return undefined;
}
