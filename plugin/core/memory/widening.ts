/**
 * Joins the values that a variable may have in any iteration of a loop, or at any point of a `try` block, and decides
 * how much of an object's path survives that.
 *
 * Accepted, because every value of `job` has the path `jobs[m.id]`:
 *
 *     let job = this.jobs.get(m.id);
 *     for (const id of m.ids) job = this.jobs.get(m.id);
 *     if (job) job.done = true;
 *
 * Refused with this loop, because only the field survives, and the key becomes opaque:
 *
 *     for (const id of m.ids) job = this.jobs.get(id);
 */
import type { Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import type { Iteration } from "../domain/terms.ts";
import { ABSENT, isEmpty, NOTHING, NUMBER, primitive, STRING, union, type Type } from "../domain/types.ts";
import {
  isPrimitive,
  type Binding,
  type Data,
  type LoggedWrite,
  type LocalObject,
  type LocalReference,
  type Value,
} from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import type { Event } from "./events.ts";
import { many } from "./instantiate.ts";
import { mayHaveHoles, nameOf, resolve } from "./locals.ts";
import { partsOf } from "./observe.ts";
import { summarise } from "./publish.ts";

/** A longer path belongs to a recursive structure, which a loop could follow without end. */
const MAX_PATH = 7;

/** Decides what may be kept as it is. */
export interface Boundary {
  /** Local objects that were created later are summarised. */
  readonly creationTime: number;
  /** Selects later objects that are kept nevertheless. */
  readonly keeps?: (object: LocalObject) => boolean;
  readonly varies: (term: Term) => boolean;
  /** The version of the memory, and the iteration, to which a kept location is referred. */
  readonly after: number;
  readonly scope: Iteration | undefined;
}

/** An increasing set of values. It has no terms, so that it stops growing. */
export class Widened {
  #untracked: Type;
  readonly #locals = new Map<LocalObject, LocalReference>();
  readonly #located = new Map<string, { readonly path: readonly (Term | undefined)[]; type: Type; after: number }>();

  constructor(initial = NOTHING) {
    this.#untracked = initial;
  }

  /** Adds a value, and returns whether the set has grown. */
  add(run: Activation, value: Value, boundary: Boundary): boolean {
    const [untracked, size] = [this.#untracked, this.#locals.size];
    let hasGrown = false;
    for (const leaf of leavesOf(run.terms, value)) {
      if (
        leaf.kind === "local" &&
        (leaf.object.creationTime < boundary.creationTime || boundary.keeps?.(leaf.object) === true)
      )
        this.#locals.set(leaf.object, leaf);
      else if (leaf.kind === "data") hasGrown = this.#addData(run, leaf, boundary) || hasGrown;
      else {
        for (const inner of leavesOf(run.terms, resolve(run, leaf))) {
          if (inner.kind === "data") hasGrown = this.#addData(run, inner, boundary) || hasGrown;
          else this.#untracked = union(this.#untracked, summarise(run, inner));
        }
      }
    }
    return hasGrown || untracked !== this.#untracked || size !== this.#locals.size;
  }

  #addData(run: Activation, leaf: Data, { varies, after }: Boundary): boolean {
    const { location, bits, objects } = leaf;
    const isKept = location !== undefined && objects.length > 0 && location.path.length <= MAX_PATH;
    this.#untracked = union(
      this.#untracked,
      isKept || (run.phase === "handler" && objects.length === 0) ? primitive(bits) : summarise(run, leaf),
    );
    if (!isKept) return false;
    const name = location.path.map((key) => (key.kind === "literal" ? run.terms.idOf(key) : "?")).join();
    const known = this.#located.get(name);
    const path = location.path.map((key, i) =>
      varies(key) || (known !== undefined && known.path[i] !== key) ? undefined : key,
    );
    const type = union(known?.type ?? NOTHING, { bits: 0, objects });
    this.#located.set(name, { path, type, after: Math.min(location.after, after, known?.after ?? after) });
    return type !== known?.type || path.some((key, i) => key !== known.path[i]);
  }

  /** Returns any of the values. `unknown` gives a new opaque term each time. */
  value(run: Activation, unknown: () => Term, scope: Iteration | undefined): Value {
    // Primitives need no alternative of their own beside an object with a location.
    const bits = this.#untracked.objects.length === 0 && this.#located.size > 0 ? this.#untracked.bits : 0;
    const alternatives: Value[] = [
      ...(isEmpty(this.#untracked) || bits !== 0 ? [] : [run.data(unknown(), this.#untracked)]),
      ...this.#locals.values(),
      ...[...this.#located.values()].map(({ path, type, after }) =>
        run.data(unknown(), { ...type, bits }, { path: path.map((key) => key ?? unknown()), after, scope }),
      ),
    ];
    return alternatives.reduce<Value>(
      (rest, value, i) => (i === 0 ? value : run.choose(unknown(), value, rest)),
      run.never,
    );
  }
}

/** The changes to one local object: to each constant property of a record, and to everything else. */
interface Changes {
  readonly named: Map<string, { readonly key: Data; readonly values: Widened }>;
  others: { keys: Type; readonly values: Widened; hasHoles: boolean } | undefined;
}

/** The variables and local objects from outside a region that the region changes. */
export class LoopCarried {
  readonly variables = new Map<Binding, Widened>();
  readonly #objects = new Map<LocalObject, Changes>();

  /** Lets a variable be any number, before a change to it is known. Its current value must be a number. */
  addCounter(binding: Binding): void {
    this.variables.set(binding, new Widened(primitive(NUMBER)));
  }

  /** Adds the changes among `events`. Returns the variables and objects whose sets of values have grown. */
  absorb(run: Activation, events: readonly Event[], boundary: Boundary): readonly (Binding | LocalObject)[] {
    const grown: (Binding | LocalObject)[] = [];
    for (const event of events) {
      if (event.kind === "assign" && event.binding.creationTime < boundary.creationTime) {
        const { binding, before, value } = event;
        const known = this.variables.get(binding);
        const values = known ?? new Widened();
        this.variables.set(binding, values);
        if (known === undefined && before !== undefined) values.add(run, before, boundary);
        if (values.add(run, value, boundary) || known === undefined) grown.push(binding);
      } else if (event.kind === "mutate" && event.object.creationTime < boundary.creationTime) {
        if (this.#absorbEntry(run, event.object, event.entry, boundary)) grown.push(event.object);
      }
    }
    return grown;
  }

  #absorbEntry(run: Activation, object: LocalObject, entry: LoggedWrite, boundary: Boundary): boolean {
    const changes: Changes = this.#objects.get(object) ?? { named: new Map(), others: undefined };
    this.#objects.set(object, changes);
    const name = entry.kind === "put" && object.kind === "record" ? nameOf(entry.key) : undefined;
    if (name !== undefined && entry.kind === "put") {
      const known = changes.named.get(name);
      const { values } = known ?? { values: new Widened() };
      changes.named.set(name, { key: entry.key, values });
      return values.add(run, entry.value, boundary) || known === undefined;
    }
    const before = changes.others && { ...changes.others };
    const others = (changes.others ??= { keys: NOTHING, values: new Widened(), hasHoles: false });
    const isKeyed = object.kind === "map" || object.kind === "set";
    if (entry.kind === "havoc") others.keys = union(others.keys, entry.keys);
    else if (entry.kind === "put" && isKeyed)
      others.keys = union(others.keys, isPrimitive(entry.key) ? primitive(entry.key.bits) : summarise(run, entry.key));
    else if (!isKeyed) others.keys = union(others.keys, primitive(object.kind === "array" ? NUMBER : STRING));
    others.hasHoles ||= object.kind === "array" && mayHaveHoles([entry]);
    const spread =
      entry.kind === "spread"
        ? entry.source.objects.map((source) =>
            run.data(entry.source.term, primitive(run.heap.lookup(source, undefined).bits & ~ABSENT)),
          )
        : [];
    const added = [...partsOf(run, entry), ...spread].filter((value) =>
      others.values.add(run, value.kind === "data" ? { ...value, bits: value.bits & ~ABSENT } : value, boundary),
    );
    return added.length > 0 || before?.keys !== others.keys || before.hasHoles !== others.hasHoles;
  }

  /** Gives each changed variable any of its values. */
  widenVariables(run: Activation, unknown: () => Term, scope: Iteration | undefined): void {
    for (const [binding, values] of this.variables) run.assign(binding, values.value(run, unknown, scope), false);
  }

  /** Applies any number of the changes to each object for which `filter` holds. */
  widenObjects(
    run: Activation,
    unknown: () => Term,
    scope: Iteration | undefined,
    filter: (object: LocalObject) => boolean,
  ): void {
    for (const [object, { named, others }] of this.#objects) {
      if (!filter(object)) continue;
      for (const { key, values } of named.values()) {
        run.supposing(unknown(), false, () =>
          run.mutate(object, { kind: "put", key, value: values.value(run, unknown, scope) }),
        );
      }
      if (others === undefined) continue;
      const holes = others.hasHoles ? [run.data(run.undefined.term, primitive(ABSENT))] : [];
      const by = unknown();
      const some = (): Term => run.terms.opaque("some element", [by]);
      const added = many(run, () => [others.values.value(run, some, scope), ...holes]);
      run.mutate(object, { kind: "havoc", keys: others.keys, by, ...added });
    }
  }
}
