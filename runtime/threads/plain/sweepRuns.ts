/**
 * Runs one thread's share of a sweep. If the application can see the order of its rounds, each round gets its position among
 * those of all threads, by which the events and the results are merged.
 *
 * A loop may run over a copy, as in `[...this.rooms.keys()]`, so no iterator can tell which entry it has reached. The method
 * therefore runs once for each entry, and sees only that one. The proof has shown that the code outside its loops has no
 * effect, and that the rounds are independent.
 */
import type { SweepRoute } from "../../../decorators/plainService.ts";
import { followPath } from "../../wire/routing/fieldPaths.ts";
import type { OwnedField } from "./ownedField.ts";

/** `step` counts the loops. `time` is that of the entry's insertion, and `rank` orders the insertions of one call. */
export type RoundPosition = readonly [step: number, time: number, rank: number];

export function comparePositions(first: RoundPosition, second: RoundPosition): number {
  return first[0] - second[0] || first[1] - second[1] || first[2] - second[2];
}

export interface SweepCall {
  /** The arguments, by the names of the parameters. */
  readonly values: object;
  readonly method: () => unknown;
  /** Tests whether this thread owns the key of an element of the split list. */
  readonly ownsElement: (element: unknown) => boolean;
  /** Precedes the first run and each round, and gets undefined after the last. */
  readonly mark: (position: RoundPosition | undefined) => void;
}

export interface SweepRun {
  readonly position: RoundPosition;
  readonly result: unknown;
}

const START: RoundPosition = [0, -Infinity, 0];

export class SweepRuns {
  /** The index of the element that a split loop has reached. */
  rank = 0;
  /** The latest sweep has reached its first loop. */
  hasBegun = false;
  readonly #fields: ReadonlyMap<string, OwnedField>;

  constructor(fields: ReadonlyMap<string, OwnedField>) {
    this.#fields = fields;
  }

  run({ isOrdered, split, result }: SweepRoute, call: SweepCall): readonly SweepRun[] {
    const mark = isOrdered === true ? call.mark : () => undefined;
    mark(START);
    this.hasBegun = false;
    try {
      if (split !== undefined)
        return this.#split(followPath(call.values, split.list), result === "list", { ...call, mark });
      if (isOrdered === true) return this.#replay(call);
      for (const field of this.#fields.values()) field.select = this.#selectAll;
      return [{ position: START, result: call.method() }];
    } finally {
      this.rank = 0;
      for (const field of this.#fields.values()) field.select = undefined;
      mark(undefined);
    }
  }

  readonly #selectAll: OwnedField["select"] = (operation) => {
    this.hasBegun = true;
    return operation === "clear" ? [] : undefined;
  };

  /** Lets the first loop over a list see only this thread's elements. Any other code finds the whole list. */
  #split(list: unknown, isReplayed: boolean, call: SweepCall): readonly SweepRun[] {
    if (!Array.isArray(list) && Symbol.iterator in Object(list))
      throw new TypeError(`The list of keys must be an array, and has the type ${typeof list}.`);
    if (!Array.isArray(list)) return [{ position: START, result: call.method() }];
    const all = [...list.keys()].filter((index) => call.ownsElement(list[index]));
    let selected: readonly number[] = [];
    const reach = (index: number): unknown => {
      this.rank = index;
      call.mark([0, 0, index]);
      return list[index];
    };
    const own = (): IteratorObject<unknown> => {
      this.hasBegun = true;
      Object.setPrototypeOf(list, Array.prototype);
      return selected.values().map(reach);
    };
    type Visit = (element: unknown) => unknown;
    // An array's own `Symbol.iterator` would make V8 give up its fast loops over all arrays of this thread.
    const prototype = {
      __proto__: Array.prototype,
      [Symbol.iterator]: own,
      forEach: (visit: Visit) => own().forEach(visit),
      map: (visit: Visit) => own().map(visit).toArray(),
      filter: (visit: Visit) => own().filter(visit).toArray(),
    };
    const runWith = (indexes: readonly number[], position: RoundPosition): SweepRun => {
      selected = indexes;
      Object.setPrototypeOf(list, prototype);
      try {
        return { position, result: call.method() };
      } finally {
        Object.setPrototypeOf(list, Array.prototype);
      }
    };
    if (!isReplayed) return [runWith(all, START)];
    return [runWith([], START), ...all.map((index) => runWith([index], [0, 0, index]))];
  }

  #replay({ method, mark }: SweepCall): readonly SweepRun[] {
    const runs: SweepRun[] = [];
    let [step, count] = [0, 0];
    let selected: readonly unknown[] = [];
    let reached: OwnedField | undefined;
    for (const field of this.#fields.values())
      field.select = (operation) => {
        this.hasBegun = true;
        if (count++ !== step) return operation === "list" ? [] : undefined;
        reached = operation === "list" ? field : undefined;
        return selected;
      };
    const runWith = (keys: readonly unknown[], position: RoundPosition): void => {
      [selected, count] = [keys, 0];
      mark(position);
      runs.push({ position, result: method() });
    };
    for (; ; step++) {
      // This run finds the field of the step, and does all of it if it is a `clear`.
      runWith([], START);
      if (count <= step) return runs;
      const { keys, times, ranks } = reached?.list("keys") ?? { keys: [], times: [], ranks: [] };
      for (const [index, key] of keys.entries()) runWith([key], [step, times[index] ?? 0, ranks[index] ?? 0]);
    }
  }
}
