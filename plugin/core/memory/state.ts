/**
 * Decides which cell of the state an access to a heap object reads or writes. An object that carries its location, the
 * path by which the handler has reached it from `this`, is accessed as a cell. An object without one must be immutable,
 * and then its parts are functions of its term. Any other access makes the handler inexact.
 *
 * Exact, as a write to the cell `jobs[m.id].done`:
 *
 *     const job = this.jobs.get(m.id);
 *     if (job) job.done = true;
 *
 * Inexact, because the object is no longer at that path:
 *
 *     const job = this.jobs.get(m.id);
 *     this.jobs.delete(m.id);
 *     if (job) job.done = true;
 *
 * An inexact handler must still list every cell that it may access. A later activation reaches an object only through
 * the initial heap (the ownership lemma). It is therefore enough to list the accesses by the paths that reach them,
 * and, for an initial object with several paths, by all of its fields.
 */
import { cached } from "../../model/lookUp.ts";
import { consequence, hasKind, type Reason, type ReasonParts } from "../../model/reason.ts";
import { DRAWN, type WriteOperation } from "../../model/effect.ts";
import { memberOfField } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { writtenKey, type Aspect, type Cell, type Primitive, type Term } from "../../model/term.ts";
import { leavesOf, samePath } from "../domain/choices.ts";
import { addFacts, beyond, conjunct, holds, type Guard } from "../domain/guard.ts";
import {
  isIsolated,
  isOfModule,
  holdsCode,
  isWritten,
  reachable,
  type Escape,
  type HeapObject,
  type Name,
  isUndeclared,
} from "../domain/heap.ts";
import { isWithin, type Iteration } from "../domain/terms.ts";
import * as types from "../domain/types.ts";
import { ABSENT, ANY, loaded, NULLISH, present, primitive, UNDEFINED, type Type } from "../domain/types.ts";
import { bitsOf, type Binding, type Data, type StateLocation, type Value, EVERY_KEY } from "../domain/values.ts";
import { iterationsOf, type Activation } from "./activation.ts";
import type { Event, Sequential } from "./events.ts";
import { withGuard } from "./branches.ts";
import { explainSecondPath } from "./secondPaths.ts";
import { demote, isHelperOrMissing, ownedBy, pathTo } from "./helpers.ts";

const UNTRACKED: ReasonParts = { kind: "untracked", what: "a mutable object whose place is not tracked" };
const DETACHED: ReasonParts = {
  kind: "untracked",
  what: "an object that is used after its entry may have been replaced",
  fix: "finish with the object before its entry is replaced or deleted, or look it up again",
};

const ENTRY_USE: Reason = { kind: "isolated", what: "a use of an isolated entry" };

/** Returns the field that a location lies in, or undefined for `this`. */
export function fieldOf({ path: [first] }: Pick<StateLocation, "path">): string | undefined {
  return first === undefined ? undefined : writtenKey(first);
}

export function isState(run: Activation, location: Pick<StateLocation, "path"> | undefined): boolean {
  const field = location === undefined ? undefined : fieldOf(location);
  return field !== undefined && run.instance.state.has(field);
}

export function cellAt(path: readonly Term[], aspect: Aspect): Cell {
  return { field: fieldOf({ path }) ?? "", keys: path.slice(1), aspect };
}

export function locationAt(run: Activation, path: readonly Term[]): StateLocation {
  return { path, after: run.log.effects, scope: run.scope };
}

/** Records a read of a cell, and returns its term. */
export function readCell(
  run: Activation,
  cell: Cell,
  type: Type,
  span = run.span,
  after = run.log.effects,
  onlyLocates = false,
): Term {
  const isValue = cell.aspect === "value";
  const isObject = isValue && holdsOnlyObjects(type);
  const guardedBy = [...run.context.guardedBy, ...guardedLoops(run.scope)];
  const term = run.terms.read(cell, isValue ? primitiveOf(type) : undefined, isObject);
  run.record(
    {
      kind: "read",
      access: {
        cell,
        span,
        after,
        ...(onlyLocates && { onlyLocates }),
        ...iterationsOf(run.scope),
        ...(guardedBy.length > 0 && { guardedBy }),
      },
      term,
      scope: run.scope,
    },
    span,
  );
  return term;
}

/** The result of an isolated entry may be a primitive, so its truth does not tell whether it is present. */
function holdsOnlyObjects({ bits, objects }: Type): boolean {
  return objects.length > 0 && (bits & ~(NULLISH | ABSENT)) === 0 && !objects.some(isIsolated);
}

function guardedLoops(scope: Iteration | undefined): readonly Span[] {
  return scope === undefined ? [] : [...guardedLoops(scope.parent), ...(scope.guardedAt ? [scope.guardedAt] : [])];
}

const PRIMITIVES = [
  ["string", types.STRING],
  ["number", types.NUMBER],
  ["bigint", types.BIGINT],
  ["boolean", types.BOOLEAN],
] as const;

/** Returns the primitive type of a value when it is present, if it has only one. */
export function primitiveOf({ bits, objects }: Type): Primitive | undefined {
  const rest = bits & ~(NULLISH | ABSENT);
  return rest === 0 || objects.length > 0 ? undefined : PRIMITIVES.find(([, all]) => (rest & ~all) === 0)?.[0];
}

/** What an access observes of a container. */
export interface ContainerQuery {
  /** Absent for the container as a whole. */
  readonly key?: Term;
  /** The constant name of a record's property, which only writes to that property change. */
  readonly name?: Name;
  readonly aspect: Aspect;
  readonly type: Type;
  /** The result as a function of an immutable container. */
  readonly pure: (container: Term) => Term;
  /** The result depends on the objects inside the container too. */
  readonly deep?: true;
  readonly span?: Span;
}

/** Reads from a heap object. */
export function query(run: Activation, container: Data, asked: ContainerQuery): Data {
  const { name, deep = false, span } = asked;
  const objects = deep ? [...reachable(container.objects)] : container.objects;
  if (deep && objects.some((object) => object === run.instance.root))
    return run.giveUp("an object that refers to `this`, as a value", span);
  if (deep || container.location === undefined) for (const { helper } of objects) demote(run, helper);
  const mutable = inspect(run, objects, name, span);
  // A role's handler is opaque by now. Other code continues, and may keep the result, which differs between processes.
  if (run.phase !== "handler" && objects.some((object) => escapeOf(object, name) !== undefined))
    return run.foreign({ why: UNSTABLE, span: run.span, reported: false });
  // Encoding or converting an entry runs its getters.
  const readsEntry = deep && objects.some(isIsolated) && !isUntouchedPayload(run, container);
  if (readsEntry) changeUnseen(run, { ...container, objects: objects.filter(isIsolated) });
  const read = { ...asked, container, objects, mutable };
  return container.location === undefined ? readWithoutPath(run, read) : readAt(run, container.location, read);
}

interface HeapRead extends ContainerQuery {
  readonly container: Data;
  /** The objects on which the result depends, and those of them that can change. */
  readonly objects: readonly HeapObject[];
  readonly mutable: readonly HeapObject[];
}

/** Reads from an object without a path, such as a payload or a constant. That is exact only if it cannot change. */
function readWithoutPath(run: Activation, read: HeapRead): Data {
  const { container, objects, mutable, key, name, aspect, type, pure, span } = read;
  const result = loaded(type);
  if (mutable.length > 0 && !isUntouchedPayload(run, container)) {
    accessWithoutPath(run, mutable, false, span, explainLostPath(run, mutable, false, span));
    return run.data(run.terms.opaque(UNTRACKED, [container.term, ...(key === undefined ? [] : [key])]), result);
  }
  // No read precedes this one if the path to the object is fixed, and only its other properties change.
  const fixed = objects.filter(
    (object) => object.flags.has("singleton") && isWritten(object) && object !== run.instance.root,
  );
  if (fixed.length > 0)
    run.record({ kind: "accessWithoutPath", objects: fixed, writes: false, guard: run.control.guard }, span);
  const [only, other] = mutable.length === 0 && aspect === "value" && run.phase !== "module" ? objects : [];
  const constant = other === undefined && name !== undefined ? only?.constants?.get(name) : undefined;
  // A payload holds no part of an isolated entry before the entry has received it.
  const isReceived = mutable.some(({ flags }) => flags.has("passedToEntry"));
  const own = isReceived ? { ...result, objects: result.objects.filter((object) => !isIsolated(object)) } : result;
  return run.data(constant ?? pure(container.term), own);
}

/** Reads from an object that was reached from `this`: a cell of the state, or configuration. */
function readAt(run: Activation, location: StateLocation, read: HeapRead): Data {
  const { container, mutable, key, name, aspect, type, pure, deep, span } = read;
  const result = loaded(type);
  const path = pathTo(run, { objects: container.objects, location }, key);
  const field = fieldOf({ path }) ?? "";
  const isField = key !== undefined && path.length === 1;
  if (isField && !(isHelperOrMissing(type.bits) && type.objects.every(({ helper }) => helper === field)))
    demote(run, field);
  const aliased = mutable.filter((object) => isAliased(run, object));
  // The rules reason about the keys of a collection by its writes, which an alias would hide.
  const isInEntry = location.path.length > 1 || !container.objects.some((object) => aliased.includes(object));
  if (aliased.length > 0) {
    const why = explainSecondPath(aliased, { span: span ?? run.span, writes: false, field });
    accessWithoutPath(run, aliased, false, span, why, isInEntry ? "alias" : undefined, location);
  }
  // The log decides the value of a durable primitive, such as a view number, even if no handler writes it yet.
  const isStoredPrimitive = isField && type.objects.length === 0 && run.instance.durable?.includes(field) === true;
  if (isStoredPrimitive) markAsState(run, field);
  if (!isState(run, { path })) {
    // The log also holds the class of an instance, whereas a record of collections is nothing but its parts.
    const isGroup = run.instance.helpers?.get(field)?.every(({ prototype }) => prototype === "Object") === true;
    if (isField && isDurable(run, field) && !isGroup)
      run.storedConstants.push({ field, span: span ?? run.span, stack: run.context.stack });
    const term = isField ? run.terms.configuration(field) : pure(container.term);
    const gives = (result.bits & NULLISH) === 0 ? primitiveOf(result) : undefined;
    return run.data(run.terms.typed(term, gives, aspect === "size"), result, locationAt(run, path));
  }
  const detached = detachedAt(run, location, false);
  const inner = detached === undefined ? locationAt(run, path) : { ...location, path, after: detached };
  const cell = cellAt(path, aspect);
  const onlyFindsObject = aspect === "value" && deep !== true && type.bits === 0;
  const isNeverReplaced = mutable.length === 0 && name !== undefined && path.every(({ kind }) => kind === "literal");
  // Reaching an initial container that is never replaced observes nothing.
  const observesNothing =
    onlyFindsObject && isNeverReplaced && container.objects.every(({ origin }) => origin === "constructor");
  const term = observesNothing
    ? run.terms.read(cell, undefined, true)
    : readCell(run, cell, type, span, detached, isField && onlyFindsObject);
  const mayBeMissing = aspect === "value" && (result.bits & NULLISH) !== 0;
  // A typed array ignores a write beyond its end.
  const showsWrites =
    aliased.length === 0 && detached === undefined && container.objects.every(({ kind }) => kind !== "bytes");
  const isKnown = mayBeMissing && showsWrites && isPresent(run, path, type, term);
  if (!isKnown) return run.data(term, result, inner);
  const own = run.log.events.findLast((event) => event.kind === "read" && event.term === term);
  if (own?.kind === "read") own.assumed = true;
  return { ...run.data(term, result, inner), isPresent: true };
}

/**
 * Tests for a part of the running handler's payload that nothing can have changed yet. `this.users.set(m.id, m)` thus
 * has a key although another handler overwrites stored users. A write to a payload and a continuation both make the
 * activation inexact, but in a loop they may follow the read in the text and precede it in time.
 */
function isUntouchedPayload(run: Activation, { term, objects }: Data): boolean {
  const isPayload = term.kind === "payload" && objects.every(({ origin }) => origin === "message");
  if (!isPayload || run.scope !== undefined || run.isSummary) return false;
  // An `async` function runs at once, up to its first `await`.
  return run.log.events.every((event) => {
    if (event.kind === "accessWithoutPath")
      return !event.writes || !event.objects.some((object) => objects.includes(object));
    if (event.kind !== "inexact") return event.kind !== "opaque";
    // An isolated entry changes only what it has received, which its `accessWithoutPath` event lists.
    return event.sequential === "async" || hasKind(event.construct.why, "isolated");
  });
}

/** Records that the code of an isolated entry has read and changed a value, in a way that no term describes. */
export function changeUnseen(run: Activation, value: Data): void {
  const { location } = value;
  run.entryUses.first ??= run.span;
  if (location === undefined) return accessWithoutPath(run, value.objects, true, run.span, ENTRY_USE);
  run.inexact(ENTRY_USE);
  detachedAt(run, location, true);
  readCell(run, cellAt(location.path, "value"), value);
  writeCell(run, location.path, "set", run.terms.unknown(ENTRY_USE));
}

/** Lists the isolated entries and their results that some objects are or hold, apart from what an entry has received. */
export function entryPartsIn({ instance }: Activation, objects: readonly HeapObject[]): readonly HeapObject[] {
  const enters = (object: HeapObject): boolean => object !== instance.root && !object.flags.has("passedToEntry");
  return instance.isolation === undefined ? [] : [...reachable(objects, enters)].filter(isIsolated);
}

/**
 * Every reference to `this` or to a helper has the same path, so sharing one of them hides no access. Nor does sharing
 * a timer, which no constructor creates, and whose state no code can read.
 */
function isAliased({ instance }: Activation, object: HeapObject): boolean {
  const hasFixedPath = object === instance.root || object.helper !== undefined;
  return object.flags.has("shared") && !hasFixedPath && object.kind !== "timeout";
}

/** Finds the read of an entry that is an object, if it is the latest access to the state. */
export function currentRead(run: Activation, { location }: Data, key: Term): Term | undefined {
  // In an inexact activation, other messages may have run since the read.
  if (location === undefined || run.log.isKnownInexact || isDetached(run, location)) return undefined;
  const { field, keys } = cellAt([...location.path, key], "value");
  const last = run.log.events.findLast(
    ({ kind }) => kind === "read" || kind === "effect" || kind === "accessWithoutPath",
  );
  if (last?.kind !== "read" || last.copyOf !== undefined) return undefined;
  if (last.scope !== run.scope || last.access.after !== run.log.effects) return undefined;
  const { cell } = last.access;
  return cell.field === field && samePath(cell.keys, keys) && run.terms.isObjectRead(last.term) ? last.term : undefined;
}

/** Checks that objects may be accessed at all, and returns those that can change. */
export function inspect(
  run: Activation,
  objects: readonly HeapObject[],
  name: Name,
  span = run.span,
): readonly HeapObject[] {
  for (const object of objects) {
    run.noteUse(object);
    useSettings(run, object, name);
    const { drawn } = object;
    const mayBeDrawn =
      name === undefined ? drawn !== undefined : drawn?.has(name) === true || drawn?.has(EVERY_KEY) === true;
    if (run.phase === "handler" && mayBeDrawn) accessWithoutPath(run, [drawnFields(run)], true, span, DRAWN);
    // A test of the type or the identity of an entry does not look into it. `query` records all other reads.
    const escape = isIsolated(object) && !run.speculates ? undefined : escapeOf(object, name);
    if (escape !== undefined) useEscaped(run, escape, isOfModule(object) && object.kind !== "foreign", span);
    if (isOfModule(object) && run.phase === "constructor" && !run.instance.moduleObjects.has(object))
      run.instance.moduleObjects.set(object, span);
  }
  return objects.filter((object) => object.escape !== undefined || isWritten(object, name));
}

function useSettings(run: Activation, object: HeapObject, name: Name): void {
  const { settings } = object;
  if (settings === undefined || (name !== undefined && !settings.has(name))) return;
  // The heap has no terms, so a module that took a setting out of it would compute a constant that nothing compares.
  if (run.phase === "module") return run.heap.abandon(object, { why: UNSTABLE, span: run.span, reported: false });
  for (const used of name === undefined ? settings.keys() : [name]) settings.set(used, "used");
  run.record({ kind: "environmentDependence" });
}

/** Returns the reason why unanalysed code may change a property. */
export function escapeOf({ escape, exposure, properties }: HeapObject, name: Name): Escape | undefined {
  if (escape !== undefined || exposure === undefined) return escape;
  const own = name === undefined ? undefined : properties.get(name);
  if (own === undefined) return name !== undefined && name in Function.prototype ? undefined : exposure;
  // The runtime keeps the methods of a class from changing, but unanalysed code may use its static fields.
  return holdsCode(own) && properties.has("prototype") ? undefined : exposure;
}

/**
 * Returns an object that stands for the inputs of the constructor. Each component and partition would take its own, so
 * a use of one counts as a write to every field that holds one: only a single instance may then use any of them.
 */
function drawnFields({ heap, instance }: Activation): HeapObject {
  const object = heap.object(`${instance.key} inputs`, "record", "constructor", ({ flags }) => flags.add("shared"));
  const fieldsOf = (holder: HeapObject): readonly string[] => {
    const { drawn, helper, properties } = holder;
    if (drawn === undefined) return [];
    if (holder !== instance.root && helper === undefined) return holder.holdingFields;
    const names = [...drawn].flatMap((name) => (name === EVERY_KEY ? [...properties.keys()] : name));
    return names.map((name) => (helper === undefined ? name : `${helper}.${name}`));
  };
  const fields = [...(instance.root === undefined ? [] : [instance.root]), ...(instance.initial ?? [])].flatMap(
    fieldsOf,
  );
  object.holdingFields.splice(0, object.holdingFields.length, ...fields);
  return object;
}

/** Names the cause too, because it is usually far from the use. */
export function escapedModuleObject({ why }: Escape): Reason {
  const kind = "escaped-module-object";
  return hasKind(why, kind) ? why : { ...consequence("a module object that may be modified, because of", why), kind };
}

/** Handles a use of a value that unanalysed code has produced or may change. */
export function useEscaped(run: Activation, escape: Escape, isModuleObject = false, span = run.span): Data {
  if (run.phase !== "handler") return run.meetUnknown(escape.why, escape.span, escape.span, escape);
  if (isModuleObject && escape.isNative !== true)
    return run.meetUnknown(escapedModuleObject(escape), span, escape.span);
  if (!escape.reported) return run.meetUnknown(escape.why, span, escape.span, escape);
  // The role has an opaque handler for this reason, and that handler may touch all state.
  run.inexact(escape.why, escape.span);
  return run.foreign(escape);
}

/** Records an access that no single cell describes. {@link accountForUntracked} lists its cells later. */
export function accessWithoutPath(
  run: Activation,
  objects: readonly HeapObject[],
  writes: boolean,
  span = run.span,
  why: Reason = UNTRACKED,
  sequential?: Sequential,
  via?: StateLocation,
): void {
  run.inexact(why, span, sequential);
  run.record({ kind: "accessWithoutPath", objects, writes, guard: run.control.guard, via }, span);
}

/** Shows where the activation has lost the path of objects, as `[...this.bids.values()].sort(…)` does. */
function explainLostPath(run: Activation, objects: readonly HeapObject[], writes: boolean, span = run.span): Reason {
  // No refusal rests on a summary, which may have thousands of events.
  if (run.isSummary) return UNTRACKED;
  const loss = run.log.events.findLast(
    (event) => event.kind === "pathLost" && event.objects.some((object) => objects.includes(object)),
  );
  if (loss?.kind !== "pathLost") return UNTRACKED;
  const field = fieldOf(loss.location) ?? "this";
  const path = [
    { what: `from here on, Riven cannot tell where in \`${field}\` the object lies`, span: loss.span },
    { what: `this ${writes ? "changes" : "reads"} the object`, span },
  ];
  const fix = `pass on the key of the object, and look it up in \`${field}\` where you use it`;
  return { ...UNTRACKED, fix, origin: loss.span, path };
}

export interface StateUpdate {
  readonly key?: Term;
  readonly name?: Name;
  readonly operation: WriteOperation;
  readonly term?: Term;
  /** The value that replaces the entry. */
  readonly value?: Value;
}

/** Writes to a heap object. The caller adds the written values to the heap. */
export function update(run: Activation, container: Data, { key, name, operation, term, value }: StateUpdate): void {
  const { heap, phase } = run;
  const { location, objects } = container;
  inspect(run, objects, name);
  throwIfFrozen(run, objects);
  // The heap does not know what else holds such a value.
  if (objects.some(isUndeclared)) run.giveUp(location === undefined ? UNDECLARED_PART : UNDECLARED_STATE);
  // The undeclared parts of a `pure` function's result have the description of those of a message.
  const mayBeUndeclared = location === undefined && !run.speculates && objects.some(isUndeclared);
  for (const object of mayBeUndeclared ? heap.all() : [])
    if (object.flags.has("pureResultInModule") && object.flags.has("open"))
      heap.markEscaped(object, { why: "a write to an undeclared property", span: run.span, reported: false });
  if (objects.some(({ flags }) => flags.has("pureResult")))
    run.giveUp({ what: "a change to the result of a `pure` function, which may be shared", fix: "change a copy" });
  for (const object of objects) {
    const isModuleState = object.origin === "library" || (object.origin === "module" && phase !== "module");
    if (isModuleState) {
      const why = "a write to a module object, which every node in the process shares";
      run.giveUp(why);
      noteModified(run, object);
      if (object.origin === "module" && !run.speculates)
        heap.markEscaped(object, { why, span: run.span, reported: false });
    } else if (!isUndeclared(object)) heap.markWritten(object, name);
    if (phase === "handler") object.witnesses.changedAt ??= run.span;
  }
  if (location === undefined) {
    for (const { helper } of objects) demote(run, helper);
    return accessWithoutPath(run, objects, true, run.span, explainLostPath(run, objects, true));
  }
  const path = pathTo(run, { objects, location }, key);
  const aliased = objects.filter((object) => isAliased(run, object) && isWritten(object));
  if (aliased.some(({ kind }) => kind === "bytes"))
    run.inexact({
      what: "a change to a typed array, which may share its bytes with another",
      fix: "replace the array, or store a `number[]`",
    });
  if (aliased.length > 0) {
    const why = explainSecondPath(aliased, { span: run.span, writes: true, field: fieldOf(location) });
    accessWithoutPath(run, aliased, true, run.span, why, undefined, location);
  }
  detachedAt(run, location, true);
  writeCell(run, path, operation, term);
  if (operation === "clear") replace(run, [...path, run.terms.opaque("any key", [])], undefined);
  else if (operation === "delete") replace(run, path, undefined);
  else if (operation === "add") replace(run, path, run.constant(true));
  else if (value !== undefined && operation !== "append") replace(run, path, value);
}

/** Records the exception of a write to objects that may be frozen. */
export function throwIfFrozen(run: Activation, objects: readonly HeapObject[]): void {
  const frozen = objects.filter(({ flags }) => flags.has("frozen"));
  if (frozen.length > 0) run.mayThrow("the object may be frozen, and then this write throws");
  if (run.phase === "handler") for (const object of frozen) object.witnesses.refusedAt ??= run.span;
}

/** Notes a change of a module's variable or object. */
export function noteModified({ world: { violations }, phase, span }: Activation, subject: HeapObject | Binding): void {
  if (phase !== "module" && !violations.modified.has(subject)) violations.modified.set(subject, span);
}

const UNDECLARED_PART = {
  what: "a change inside a caught error or an undeclared property of a message",
  fix: "change a copy",
};

const UNDECLARED_STATE = {
  what: "a change to a value that no type declares, which may be shared",
  fix: "declare its property",
};

export const UNSTABLE =
  "a value that initialisation takes from outside the program, and that may differ between processes";

export function isDurable({ instance }: Activation, field: string): boolean {
  return instance.durable?.includes(memberOfField(field)) === true;
}

function holdsDrawn({ instance: { initial = new Set() } }: Activation, field: string): boolean {
  return [...initial].some(
    ({ drawn, holdingFields }) => drawn && holdingFields.map(memberOfField).includes(memberOfField(field)),
  );
}

function markAsState({ instance, heap }: Activation, field: string): void {
  if (instance.state.has(field)) return;
  instance.state.add(field);
  heap.version += 1;
}

function writeCell(run: Activation, path: readonly Term[], operation: WriteOperation, value: Term | undefined): void {
  const cell = cellAt(path, "value");
  demote(run, cell.field);
  markAsState(run, cell.field);
  // The log stores the member as a whole, with any input of the constructor in it.
  if (isDurable(run, cell.field) && holdsDrawn(run, cell.field))
    accessWithoutPath(run, [drawnFields(run)], true, run.span, DRAWN);
  run.perform({ kind: "write", operation, cell, value });
  const failure = run.instance.failing?.get(memberOfField(cell.field));
  if (failure !== undefined) run.mayThrowAnyway(failure);
}

/**
 * Notes that an activation that writes a field may fail after its last statement. Each write then carries that
 * exception.
 */
export function noteFailing({ instance, heap }: Activation, field: string, why: string): void {
  instance.failing ??= new Map();
  if (instance.failing.has(field)) return;
  instance.failing.set(field, why);
  heap.version += 1;
}

/** Notes the alternatives of a written value that differ from the object that is already there. */
function replace(run: Activation, path: readonly Term[], value: Value | undefined): void {
  if (value?.kind === "choice" && value.size > 0) {
    run.supposing(value.on, false, () => replace(run, path, value.yes));
    run.supposing(value.on, true, () => replace(run, path, value.no));
  } else if (value?.kind !== "data" || !isAt(run, value, path)) {
    run.log.replacements.push(
      run.record({ kind: "replace", path, value, guard: run.control.guard, id: run.log.effects - 1, scope: run.scope }),
    );
  }
}

/** Tests whether a heap object is certainly the one that a path leads to now. */
export function isAt(run: Activation, { location }: Data, path: readonly Term[] | undefined): boolean {
  if (location === undefined || path === undefined) return false;
  return samePath(location.path, path) && !isDetached(run, location);
}

type Replacement = Extract<Event, { readonly kind: "replace" }>;

function mayLeadTo(prefix: readonly Term[], path: readonly Term[]): boolean {
  return prefix.length <= path.length && prefix.every((key, i) => mayEqual(key, path[i]));
}

/** Tests whether two steps of a path may be the same. */
export function mayEqual(a: Term, b: Term | undefined): boolean {
  if (a === b) return true;
  return a.kind !== "literal" || b?.kind !== "literal" || writtenKey(a) === writtenKey(b);
}

function isExcluded(run: Activation, { conjuncts }: Guard): boolean {
  return conjuncts.some((test) => holds(run.terms, run.control.guard, test) === false);
}

/** Finds the first write since a load that may have put another object at its path. */
function replacementOf(run: Activation, { path, after }: StateLocation): Replacement | undefined {
  const { replacements } = run.log;
  for (let i = replacements.findLastIndex(({ id }) => id < after) + 1; i < replacements.length; i++) {
    const event = replacements[i] as Replacement;
    if (mayLeadTo(event.path, path) && !isExcluded(run, event.guard)) return event;
  }
  return undefined;
}

export function isDetached(run: Activation, location: StateLocation): boolean {
  return replacementOf(run, location) !== undefined;
}

/**
 * Returns the version of the memory in which an object last was at its path, if it may have left. A read from such an
 * object is exact at that version, provided that nothing has written to it since.
 */
function detachedAt(run: Activation, location: StateLocation, writes: boolean): number | undefined {
  if (location.scope !== run.scope && location.path.length > 1) run.record({ kind: "reusedInLoop", location });
  const replaced = replacementOf(run, location);
  if (replaced === undefined) return undefined;
  const isInside = ({ field, keys }: Cell): boolean =>
    field === fieldOf(location) && keys.length >= location.path.length && keys.length > 0;
  const isLaterWrite = (event: Event): boolean => {
    if (event.kind !== "effect" || event.id < replaced.id) return false;
    return event.action.kind === "write" && isInside(event.action.cell) && !isExcluded(run, event.guard);
  };
  if (writes || run.log.isKnownInexact || run.log.events.some(isLaterWrite))
    run.inexact(detachedBy(replaced, run.span));
  return replaced.id;
}

function detachedBy(replacement: Replacement, use: Span): Reason {
  const path = [
    { what: "this may replace or delete the entry", span: replacement.span },
    { what: "this uses the object that the entry held before", span: use },
  ];
  return { ...DETACHED, path };
}

/** Checks the objects that a loop has used by paths from outside it, which a later part of its body may replace. */
export function checkCarriedLocations(
  run: Activation,
  events: readonly Event[],
  iteration: NonNullable<StateLocation["scope"]>,
): void {
  const { element } = iteration;
  const replacements = events.filter((event) => event.kind === "replace");
  for (const event of events) {
    if (event.kind !== "reusedInLoop" || isWithin(event.location.scope, iteration)) continue;
    // Each iteration over the state has a key of its own.
    const own = element?.of.kind === "read" ? event.location.path.indexOf(element) : -1;
    const replaced = replacements.find(
      ({ path }) => mayLeadTo(path, event.location.path) && (own < 0 || path[own] !== element),
    );
    if (replaced !== undefined) run.inexact(detachedBy(replaced, event.span), event.span);
  }
}

/** Tests whether earlier reads and writes of this iteration prove that a cell holds neither null nor undefined. */
function isPresent(run: Activation, path: readonly Term[], type: Type, own: Term): boolean {
  if (run.log.isKnownInexact) return false;
  const { terms } = run;
  const cell = cellAt(path, "value");
  const isSameCell = ({ field, keys }: Cell): boolean => field === cell.field && samePath(keys, cell.keys);
  const reads = (event: Event | undefined): event is Extract<Event, { kind: "read" }> =>
    event?.kind === "read" && event.term !== own && isSameCell(event.access.cell);
  const proves = (guard: Guard, { term, access }: Extract<Event, { kind: "read" }>): boolean => {
    const bits = guard.facts.get(term) ?? ANY;
    if (access.cell.aspect === "has") return (bits & types.FALSY) === 0 && (present(type).bits & NULLISH) === 0;
    return access.cell.aspect === "value" && (bits & (type.bits & types.NULL ? NULLISH : UNDEFINED)) === 0;
  };
  const isExact = (): boolean => !run.log.events.some(({ kind }) => kind === "inexact");
  // The guard describes paths on which no later write has stored the entry.
  const guard = { conjuncts: run.control.guard.conjuncts, facts: run.control.guard.facts.copy() };
  for (let i = run.log.events.length - 1; i >= 0; i -= 1) {
    const event = run.log.events[i];
    const isProof = reads(event) && event.scope === run.scope && proves(guard, event);
    if (isProof && event.access.after === effectsBefore(run, i)) return isExact();
    if (event?.kind !== "replace" || !mayLeadTo(event.path, path) || isExcluded(run, event.guard)) continue;
    if (event.value === undefined || event.path.length < path.length || (bitsOf(event.value) & NULLISH) !== 0)
      return false;
    if (!samePath(event.path, path) || event.scope !== run.scope) continue;
    const [only, other] = beyond(terms, event.guard, guard);
    if (only === undefined) return isExact();
    if (other === undefined) addFacts(terms, guard.facts, [conjunct(terms, only.term, !only.negated, only.span)]);
  }
  return false;
}

function effectsBefore({ log: { events } }: Activation, index: number): number {
  for (let i = index; i >= 0; i -= 1) {
    const event = events[i];
    if (event?.kind === "effect") return event.id + 1;
  }
  return 0;
}

/** Notes that the heap objects of a value are about to be known without their locations. */
export function loseLocations(run: Activation, value: Value): void {
  for (const leaf of leavesOf(run.terms, value)) {
    if (leaf.kind !== "data" || leaf.location === undefined) continue;
    run.record({ kind: "pathLost", location: leaf.location, objects: leaf.objects });
    notePassedWithoutKey(run, leaf);
  }
}

/**
 * Notes that a handler passes a value on. Its initial objects stay with one key only if the handler has found them
 * under a computed key, because a path of constants may be followed without a read.
 */
export function notePassedWithoutKey(run: Activation, { location, objects }: Data): void {
  if (run.phase !== "handler") return;
  if (location?.path.some(({ kind }) => kind !== "literal") === true) return;
  const initial = ownedBy(run.instance, objects).filter(
    ({ holdingFields, flags }) => holdingFields.length > 0 && !flags.has("passedWithoutKey"),
  );
  if (initial.length === 0) return;
  // An object that has lost its path in this activation was noted then.
  const lost =
    location === undefined ? run.log.events.flatMap((event) => (event.kind === "pathLost" ? event.objects : [])) : [];
  const noted = reachable(lost);
  for (const object of initial) if (!noted.has(object)) run.heap.flag(object, "passedWithoutKey");
}

/**
 * Lists, at the end of an activation, the cells behind its accesses to untracked objects: those at which the objects
 * lost their paths, and the whole fields that hold an initial object which is shared, or was reached in any other way.
 */
export function accountForUntracked(run: Activation): void {
  const { terms } = run;
  const losses = run.log.events.filter((event) => event.kind === "pathLost");
  const lost = lostPaths(run, losses);
  // The heap does not know which objects opaque code changes, so reading them has recorded nothing.
  for (const { objects, location, span } of run.instance.isOpaque === true ? losses : [])
    if (objects.length > 0 && isState(run, location)) readCell(run, cellAt(location.path, "order"), primitive(0), span);
  const listed = new Set<string>();
  const accounted = new Map<string, Set<HeapObject>>();
  for (const access of run.log.events.filter((event) => event.kind === "accessWithoutPath")) {
    const entryOf = access.via !== undefined && access.via.path.length > 1 ? fieldOf(access.via) : undefined;
    const seen = cached(accounted, `${String(access.writes)} ${entryOf ?? ""}`, () => new Set<HeapObject>());
    if (access.objects.every((object) => seen.has(object))) continue;
    for (const object of access.objects) seen.add(object);
    const fields = access.objects.flatMap((object) => wholeFieldsFor(object, lost, entryOf));
    const lostHere = lost.filter(({ objects }) => access.objects.some((object) => objects.has(object)));
    const paths = [...lostHere.map(({ path }) => path), ...fields.map((field) => [terms.literal(field)])];
    terms.span = access.span;
    run.context = { ...run.context, stack: access.stack };
    // No cell would list the access to an initial object whose fields are unknown.
    if (access.objects.some((object) => isInNoField(run, object) && !isLost(object, lost)))
      run.giveUp("a mutable object that the constructor has created, and that no declared field holds");
    for (const path of paths) {
      const name = `${String(access.writes)} ${nameOfPath(run, path)}`;
      if (listed.has(name)) continue;
      listed.add(name);
      demote(run, fieldOf({ path }));
      if (path.length === 0) run.giveUp("`this` as a value whose uses are not tracked");
      else if (access.writes)
        withGuard(run, access.guard, () => writeCell(run, path, "set", terms.opaque(UNTRACKED, [])));
      else if (isState(run, { path })) readCell(run, cellAt(path, "order"), primitive(0));
    }
  }
}

/** A path at which the activation has stopped tracking objects, with all that those hold. */
interface LostPath {
  readonly path: readonly Term[];
  readonly objects: ReadonlySet<HeapObject>;
}

function lostPaths(run: Activation, losses: readonly Extract<Event, { kind: "pathLost" }>[]): readonly LostPath[] {
  const byName = new Map<string, { readonly path: readonly Term[]; readonly held: Set<HeapObject> }>();
  for (const { location, objects } of losses) {
    const { path } = location;
    const { held } = cached(byName, nameOfPath(run, path), () => ({ path, held: new Set<HeapObject>() }));
    for (const object of objects) held.add(object);
  }
  return [...byName.values()].map(({ path, held }) => ({ path, objects: new Set(ownedBy(run.instance, [...held])) }));
}

function nameOfPath({ terms }: Activation, path: readonly Term[]): string {
  return path.map((key) => terms.idOf(key)).join();
}

function isLost(object: HeapObject, lost: readonly LostPath[]): boolean {
  return lost.some(({ objects }) => objects.has(object));
}

/**
 * Lists the fields against which an access to an object counts as a whole.
 *
 * @param entryOf The field under one of whose entries the access is listed already.
 */
function wholeFieldsFor(object: HeapObject, lost: readonly LostPath[], entryOf: string | undefined): readonly string[] {
  if (!object.flags.has("shared") && isLost(object, lost)) return [];
  // A handler that gives an object of an injected entry a second path lists both paths, as it does for an object that
  // it has created.
  if (!isOfInjectedEntry(object) || object.witnesses.sharedAt === undefined) return object.holdingFields;
  const isLostInEntryOf = (field: string): boolean =>
    lost.some(({ path, objects }) => path.length > 1 && fieldOf({ path }) === field && objects.has(object));
  return object.holdingFields.filter((field) => field !== entryOf && !isLostInEntryOf(field));
}

function isInNoField({ isInitialTimer }: Activation, { origin, holdingFields, kind }: HeapObject): boolean {
  // Only the one handler that runs the callbacks of timers can reach such a timer.
  if (kind === "timeout" && isInitialTimer) return false;
  return origin === "constructor" && holdingFields.length === 0;
}

function isOfInjectedEntry({ flags }: HeapObject): boolean {
  return flags.has("injected") && !flags.has("singleton") && !flags.has("passedWithoutKey");
}
