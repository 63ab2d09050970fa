/**
 * The facts known about an object besides its content. Each comment shows protocol code that establishes the fact,
 * and, after "Unmarked", what would go wrong without the flag.
 * In the examples, `parse` is a `pure` function whose code is not analysed.
 */
import type { Span } from "../../model/span.ts";

export type Flag =
  // Two paths may lead to it. Unmarked, this write would seem to leave `b` alone, and a plan could separate the fields.
  //   this.b.set(m.id, this.a.get(m.id));
  //   this.a.get(m.id).done = true;
  | "shared"
  // It is an initial object that was passed on without a key. Unmarked, each partition would count in its own copy.
  //   this.users.set(m.id, this.injected.guest);
  //   this.users.get(m.id).visits++;
  | "passedWithoutKey"
  // Its precise description has been duplicated. Unmarked, a write would miss one copy, and hide a live branch.
  //   const job = { done: false }; setTimeout(() => job.done && from.finished({}), 10);
  //   job.done = true;
  | "describedTwice"
  // It stands for at most one object per node. Only then can it be a helper, or all stores would count as one field.
  //   store = new Store();
  | "singleton"
  // The analysis relies on the literals in the type of this part of a message, so a sender's cast must not add another.
  //   this[m.op](m.id);
  | "literalsAssumed"
  // It is a helper only until it is shared. Unmarked, a write through `last` would not count for `tables.users`.
  //   tables = { users: new Map() };
  //   this.last = this.tables;
  | "helperUnlessShared"
  // It is a container in a constructor's argument. Unmarked, it would seem to hold only what handlers store.
  //   constructor(private users: Map<string, User>) {}
  | "injected"
  // A write may throw. Unmarked, code that fails here could move away from the code that the failure skips.
  //   this.jobs.set(m.id, Object.freeze({ done: false }));
  //   this.jobs.get(m.id).done = true;
  | "frozen"
  // It may have properties that its type does not list. Unmarked, this write would be dead code, and need no key.
  //   @On() put(m: { id: string }) { if ("all" in m) this.users.clear(); }
  | "open"
  // It is the value of such a property. One object stands for all of these, so a write could miss an alias.
  //   (structuredClone(m) as any).extra.count++;
  | "undeclared"
  // It is a client's record, and must have no such property. Unmarked, a client could replace this key.
  //   const entry = { owner: from.id, ...m };
  //   this.entries.set(entry.owner, entry);
  | "assumedClosed"
  // It is one of the kinds that any plain data may have. Unmarked, this would pass for a write to a record.
  //   const value = JSON.parse(m.text);
  //   value[m.name] = 0; // truncates an array if the name is "length"
  | "untyped"
  // It is an untyped array that such a write has reached. Unmarked, `value.total` would miss the written value.
  | "hasNamedProperties"
  // The codec would not reproduce it. Unmarked, this list could be forwarded, and would arrive without its total.
  //   const page = Object.assign([m.id], { total: 1 });
  | "alteredByCodec"
  // It is a prototype or a class. Unmarked, this copy would seem to have the methods, which are not enumerable.
  //   const copy = { ...Job.prototype };
  | "nonEnumerable"
  // It is a date that began with a time other than NaN. Unmarked, this would seem to throw, and block safe plans.
  //   @On() put(m: { at: Date }) { this.last = m.at.toISOString(); }
  | "validDate"
  // It is a `Uint8Array` from outside. Unmarked, this would seem to copy, but a `Buffer` shares its bytes.
  //   const head = m.bytes.slice(0, 4);
  | "mayBeBuffer"
  // It is a set that a `GrowMap` creates with members. Unmarked, `at` would seem to add an empty set.
  //   votes = new GrowMap(() => new GrowSet(["self"]));
  | "startsFilled"
  // It is an iterator whose array may shrink. Unmarked, `job` would never seem undefined, nor `job.done` to throw.
  //   jobs.find((job) => { jobs.pop(); return job.done; });
  | "mayPassEnd"

  // Encoding throws for a cycle or a very deep value. Four flags decide whether a send of `value` may fail.
  // It is a clone, which has no cycle unless its original has. Unmarked, safe sends would seem to throw.
  //   const value = structuredClone(m);
  | "cloned"
  // It is a clone of a received object. Unmarked, a service could compare two parts that the caller passed as one.
  //   const [a, b] = structuredClone(m.items);
  | "clonedCopy"
  // It is a clone or a summary of a value that may contain a cycle.
  //   node.next = node;
  //   const value = structuredClone(node);
  | "cyclic"
  // It is a clone of an object whose depth has no limit.
  //   const value = (this.last = structuredClone({ previous: this.last }));
  | "unboundedDepth"
  // Only a text limits its depth.
  //   const value = JSON.parse(m.text);
  | "parsed"

  // A `pure` function has returned it, so it may be a constant, an argument, or another part of the result. Unmarked,
  // this write would seem to be local.
  //   const options = parse(m.text);
  //   options.count++;
  | "pureResult"
  // It is such a result in a module. Unmarked, it would not count as an object that all nodes of a process share.
  //   const DEFAULTS = parse("{}");
  | "pureResultInModule"
  // It is such a result that is `open`, or an undeclared value in one. Unmarked, this send would seem unable to fail.
  //   from.parsed(parse(m.text)); // an undeclared property may hold a function
  | "openPureResult"
  // It is the cell of a stored function whose result some caller uses. Unmarked, the result would count as undefined.
  //   this.checks.set(m.id, () => true);
  //   if (this.checks.get(m.id)()) this.passed++;
  | "resultUsed"
  // It is a promise whose value reaches more than one immediate reply. Unmarked, `n` could be a forward's placeholder.
  //   const n = await new Promise((resolve) => this.waiting.set(m.id, resolve));
  | "valueObserved"
  // It comes from unanalysed code, and a handler changes it. Unmarked, this write could bypass the log unreported.
  //   const job = lodash.first(this.durableJobs);
  //   this.finish = () => { job.done = true; };
  | "changedByHandler"

  // It is an isolated entry, or any value that one has returned. Unmarked, each use would be opaque.
  //   const index = new MiniSearch(OPTIONS); // with `isolated: ["indexes"]`
  //   this.indexes.set(m.workspace, index);
  | "isolated"
  // An isolated entry has received it. Unmarked, a durable field could hold it, and the log would miss the changes.
  //   index.add(m.doc);
  | "passedToEntry"
  // It is an export of a package. Unmarked, this call could not be told from that of any other unknown function.
  //   applyUpdate(this.docs.get(m.id), m.update);
  | "imported"

  // It is a prototype that some code tests for. Unmarked, a copy of the class or of the instance would fail the test.
  //   if (job instanceof Retry) this.retries++;
  | "classTested"
  // It is a prototype that an argument may have. Unmarked, a component could copy the class that `run.ts` instantiates.
  //   constructor(private policy: Policy) {}
  | "injectedPrototype"
  // It is a class, its prototype or a function, and code reads the name. Unmarked, a component could rename it.
  //   from.failed({ kind: Timeout.name });
  | "nameRead";

/**
 * The facts that a diagnostic must point at, each with one expression that has established it. An analysis asks only
 * whether there is such an expression; which one it is never changes a verdict.
 */
export interface Witnesses {
  /** `this.current === job`: a forward or a restart that copies the object would change the result. */
  comparedAt?: Span;
  /** `this.tier === GOLD` in a handler: a restart restores a copy of the constant, which is not identical to it. */
  comparedWithConstantAt?: Span;
  /** `setTimeout(() => tags.clear())`: a callback keeps the new object itself, whereas later handlers receive a view. */
  keptAt?: Span;
  /** `parse(job)`: the function may make such a comparison unseen. */
  passedAt?: Span;
  /** `this.parsed instanceof Job`: a restart may turn an instance from a `pure` function into a record. */
  testedAt?: Span;
  /** `this.anything[m.name] = 1`: a restart drops that property if the value is an array. */
  namedAt?: Span;
  /** `this.frozen.count++`: the write throws, but may succeed after a restart. */
  refusedAt?: Span;
  /** `this.head = this.bytes.subarray(0, 4)`: a restart separates the view from its bytes. */
  viewedAt?: Span;
  /** `this.b = this.a` in a handler. An object that starts with two paths has no such store. */
  sharedAt?: Span;
  /** The expressions that store the object; see secondPaths.ts. */
  stores?: Map<Span, Store>;
  /** `job.done = true`: the change that makes a second path matter. */
  changedAt?: Span;
  /** `value: unknown`: the declaration to make precise, of the object or of the original of a clone. */
  untypedAt?: Span;
}

/** An expression whose value the code stores in the state, or in a collection that the analysis only summarises. */
export interface Store {
  readonly span: Span;
  /** Where the value comes from. A `loop` stores one value repeatedly, and a `move` has left a collection in two fields. */
  readonly source: "new" | "message" | "clone" | "unknown" | "loop" | "move" | "state";
  /** The field that receives the value, and the field that holds it already. */
  readonly field?: string | undefined;
  readonly from?: string | undefined;
  /** The call of the helper in which the store runs. */
  readonly call?: Span | undefined;
  /** The object is a part of the value. */
  readonly isInside?: boolean;
  /** The constructor runs the store. */
  readonly isInitial?: boolean;
}
