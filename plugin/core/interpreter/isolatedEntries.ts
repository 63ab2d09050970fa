/**
 * Decides which uses of an isolated entry are safe. That is an object into which the analysis does not look, on the
 * author's word that it shares no mutable state with the other entries. Accepted, with `isolated: ["indexes"]`:
 *
 *     const index = new MiniSearch(OPTIONS); // a heap object with the flag `isolated`, which may be any value
 *     this.indexes.set(m.workspace, index);
 *     index.add(m.doc);                      // writes `indexes[m.workspace]`, may throw, and may keep `m.doc`
 *     return index.search(m.text);           // any value, which belongs to the entry, and has the same flag
 *
 * Refused, because the entry could keep and change an object that all keys share:
 *
 *     index.add(this.defaults);
 *
 * The word covers the entry's own code. What the role's code passes in and takes out is checked here:
 * - A result is a mutable object that a handler has created, so by the ownership lemma it stays under one key.
 * - An argument becomes such an object too, and may hold any part of the entry from then on. An allow-list decides what
 *   may be passed. The heap ignores order, so an object that is put into an argument afterwards counts as passed.
 * - A function is executed where it is passed, as the callback of a timer is.
 * - No durable field may reach any of these objects, because the log would miss the entry's writes.
 */
import type { Reason } from "../../model/reason.ts";
import { leavesOf } from "../domain/choices.ts";
import { isIsolated, isOfModule, isWritten, reachable, type HeapObject, type ObjectKind } from "../domain/heap.ts";
import { pointerTo } from "../domain/types.ts";
import { isPrimitive, single, type Data, type LocalObject, type Value } from "../domain/values.ts";
import type { Activation, Instance, Isolation } from "../memory/activation.ts";
import { branch, isReachable } from "../memory/branches.ts";
import type { Action, Event } from "../memory/events.ts";
import { ownedBy } from "../memory/helpers.ts";
import { contentsOf } from "../memory/observe.ts";
import { detach, visitLocals } from "../memory/sharing.ts";
import { changeUnseen, entryPartsIn, useEscaped } from "../memory/state.ts";
import { ANY_USE, type ResultUse } from "../operations/arguments.ts";
import { objectsOf } from "../operations/operators.ts";
import { attempt, withoutForeignErrors } from "./attempt.ts";
import { heldBy } from "./instances.ts";

const ENTRY_THROWS = {
  what: "the code of an isolated entry is not known",
  fix: "put a `try` around the work for each key",
};

/** The reason of every operation that has no case for an entry, and so takes it for the result of opaque code. */
const UNSUPPORTED = {
  what: "this use of an isolated entry, or of its result",
  fix: "convert the value first, with `String`, `Number` or `structuredClone`",
};

const COPY = "pass a copy, as in `structuredClone(value)`";
const ITERATE = "If this only loops over a result, use `for...of`, or spread it first, as in `[...hits].map(…)`";

const MISUSES = {
  role: { what: "the entry could keep `this`", fix: "pass data, or an arrow function that uses `this`" },
  field: {
    what: "the entry could keep and change an object that all keys share",
    fix: `${COPY}, or make the object a constant of the module, which Riven guards`,
  },
  durable: { what: "the entry could keep a durable object, and change it without the log", fix: COPY },
  pureResult: { what: "the entry could change an object that may be shared, as the result of `pure` may", fix: COPY },
  kind: {
    what: "the entry could keep a `Ref`, a promise, a timer, an iterator or a stored function",
    fix: "pass data, or an arrow function that is not `async` and is written here",
  },
  promise: {
    what: "the entry's promise would settle outside a handler",
    fix: "call a synchronous method",
  },
  captured: {
    what: "the entry could keep this function, which has captured a durable object",
    fix: `look the object up through \`this\` inside the function. ${ITERATE}`,
  },
  listener: {
    what: "a function that an entry may call later can only send, and use the state of the entry's key",
    fix: `do this in the handler. ${ITERATE}`,
  },
} as const;

/** Tests for a handler of a role with isolated fields. A `pure` function has the author's word instead. */
export function mayUseEntries({ instance, phase, speculates }: Activation): boolean {
  return instance.isolation !== undefined && phase === "handler" && !speculates;
}

/** Tests for one of the author's classes that the type of an isolated field names. */
export function isEntryClass(run: Activation, callee: Value): boolean {
  if (!mayUseEntries(run)) return false;
  const values = (run.instance.isolation?.classes ?? []).flatMap((slot) => run.world.globals.get(slot)?.value ?? []);
  const classes = values.flatMap((value) => objectsOf(run, value));
  return objectsOf(run, callee).every((object) => classes.includes(object));
}

export function holdsEntry(run: Activation, values: readonly Value[]): boolean {
  return run.instance.isolation !== undefined && partsOf(run, values).length > 0;
}

function partsOf(run: Activation, values: readonly Value[]): readonly HeapObject[] {
  const found = values.flatMap((value) => leavesIn(run, value)).flatMap(({ objects }) => entryPartsIn(run, objects));
  return [...new Set(found)];
}

/** Lists the heap values that a value is, or that its local objects hold. */
function leavesIn(run: Activation, value: Value): readonly Data[] {
  return isPrimitive(value) ? [] : contentsOf(run, value).data;
}

/**
 * Calls a function of a package. Returns undefined unless it receives an entry, as `applyUpdate(doc, update)` does, or
 * may create one, as `MiniSearch.loadJSON(text)` does.
 */
export function callPackage(run: Activation, callee: HeapObject, operands: readonly Value[]): Value | undefined {
  const result = mayUseEntries(run) ? run.world.declaredResult(run.span) : undefined;
  if (result === undefined || result === "promise") return undefined;
  if (holdsEntry(run, operands)) return useEntry(run, operands);
  if (result === "primitive") return undefined;
  const created = createEntry(run, operands);
  for (const part of created.objects) run.entryUses.created.push({ part, callee, span: run.span });
  return created;
}

/** @param operands The arguments, and the class if it is the author's. */
export function createEntry(run: Activation, operands: readonly Value[]): Data {
  const part = run.site("foreign", "entry", (object) => {
    object.escape = { why: UNSUPPORTED, span: run.span, reported: false };
    object.flags.add("isolated").add("shared");
    run.heap.markWritten(object, undefined);
  });
  return useEntry(run, [valueOf(run, part), ...operands]);
}

/** Runs the code of the entries among some operands, which receives the other operands. Returns its result. */
export function useEntry(run: Activation, operands: readonly Value[], { discards }: ResultUse = ANY_USE): Data {
  const parts = partsOf(run, operands);
  const [part] = parts;
  if (part === undefined || !mayUseEntries(run)) return run.giveUp(UNSUPPORTED);
  join(run, parts);
  const { listeners } = run.entryUses;
  const known = listeners.length;
  for (const operand of operands) pass(run, operand, part);
  const isObserved = !discards || listeners.length > known;
  if (isObserved && run.world.declaredResult(run.span) === "promise") misuse(run, MISUSES.promise);
  sendForListeners(run);
  run.mayThrowAnyway(ENTRY_THROWS);
  // The exception may be an object of the entry, just as the result may.
  const [thrown, { span }] = [valueOf(run, part), run];
  run.supposing(run.terms.unknown(ENTRY_THROWS), false, () =>
    run.control.exits.push({ target: undefined, guard: run.control.guard, value: thrown, span }),
  );
  return valueOf(run, part);
}

function valueOf(run: Activation, part: HeapObject): Data {
  return run.data(run.terms.unknown("a result of an isolated entry"), pointerTo(part));
}

/** Notes that objects have met in one call, as in `doc.getArray().push([new Y.Map()])`, and so form one entry. */
function join(run: Activation, parts: readonly HeapObject[]): void {
  const { joined } = isolationOf(run.instance);
  for (const part of parts) {
    const before = joined.get(part) ?? new Set();
    const after = new Set([...before, ...parts]);
    if (after.size > before.size) run.heap.version += 1;
    joined.set(part, after);
  }
}

function isolationOf({ isolation }: Instance): Isolation {
  if (isolation === undefined) throw new Error("The role has no isolated fields.");
  return isolation;
}

function misuse(run: Activation, why: Reason, span = run.span): void {
  run.entryUses.misuses.push({ why, span });
}

/** Gives a value to an entry, which may keep it, change it and call it at any later time. */
function pass(run: Activation, value: Value, part: HeapObject): void {
  if (isPrimitive(value)) return;
  const { locals, objects: held, located } = contentsOf(run, value);
  const data = [...locals].filter(({ kind }) => DATA_KINDS.has(kind));
  // After `index.add(list); list.push(row)`, only the heap shows the row.
  const objects = reachable([...held, ...data.map(({ site }) => site)]);
  const refusal = findRefusal(run, locals, objects);
  if (refusal !== undefined) return misuse(run, refusal, run.siteOf(value));
  for (const { kind, escape, flags } of objects) {
    const isOpaque = kind === "foreign" && !flags.has("isolated") && !flags.has("imported");
    if (isOpaque && escape !== undefined) useEscaped(run, escape);
  }
  const classes = [...locals, ...objects].flatMap((object) => prototypesIn(run, object));
  useModuleObjects(run, [...objects, ...classes].filter(isOfModule).filter(isKnown));

  const withCode = data.filter((object) => holdsFunction(run, object));
  const owned = [...objects].filter((object) => isIsolated(object) || isChangeable(object));
  const kept = owned.filter((object) => !isIsolated(object));
  for (const object of withCode) keepWithCode(run, object, part);
  for (const object of kept) if (!withCode.some(({ site }) => site === object)) keep(run, object, part);
  for (const leaf of located) if (leaf.objects.some((object) => owned.includes(object))) changeUnseen(run, leaf);
  detach(run, [value], ({ kind }) => kind !== "function");
  const isEntryInState = located.length > 0 && value.kind === "data" && kept.length === 0;
  if (owned.length > 0 && !isEntryInState) changeUnseen(run, run.data(run.undefined.term, { bits: 0, objects: owned }));

  for (const object of locals) if (object.kind === "function") listen(run, { kind: "local", object }, object, part);
  for (const object of objects)
    if (isFunctionOfConstructor(object)) listen(run, run.data(run.undefined.term, pointerTo(object)), object, part);
}

const DATA_KINDS: ReadonlySet<ObjectKind> = new Set(["record", "array", "map", "set", "bytes", "instance", "regexp"]);

function isKnown({ kind }: HeapObject): boolean {
  return kind !== "foreign";
}

function isChangeable(object: HeapObject): boolean {
  return DATA_KINDS.has(object.kind) && !isOfModule(object);
}

function isFunctionOfConstructor({ origin, kind, callee }: HeapObject): boolean {
  return origin === "constructor" && kind === "function" && callee?.kind === "closure";
}

function prototypesIn(run: Activation, { prototype }: LocalObject | HeapObject): readonly HeapObject[] {
  if (typeof prototype !== "object") return [];
  return "kind" in prototype ? objectsOf(run, prototype) : prototype.objects;
}

/** The allow-list of arguments. Returns the reason why an entry must not receive these objects. */
function findRefusal(
  run: Activation,
  locals: ReadonlySet<LocalObject>,
  objects: ReadonlySet<HeapObject>,
): Reason | undefined {
  const { instance } = run;
  if (instance.root !== undefined && objects.has(instance.root)) return MISUSES.role;
  const hasInnerClass = [...locals, ...objects].some((object) => !prototypesIn(run, object).every(isOfModule));
  if (hasInnerClass || [...locals].some(({ kind }) => kind === "iterator")) return MISUSES.kind;
  const candidates = [...objects].filter((object) => !isAlwaysAllowed(object));
  if (candidates.some(({ kind }) => !DATA_KINDS.has(kind))) return MISUSES.kind;
  if (candidates.length === 0) return undefined;
  const durable = durableObjects(instance);
  if (candidates.some((object) => durable.has(object))) return MISUSES.durable;
  const unkeyed = unkeyedObjects(instance);
  const isOfAllKeys = (object: HeapObject): boolean =>
    object.origin === "constructor" || object.origin === "library" || unkeyed.has(object);
  if (candidates.some(isOfAllKeys)) return MISUSES.field;
  return candidates.some(({ flags }) => flags.has("pureResult") || flags.has("undeclared"))
    ? MISUSES.pureResult
    : undefined;
}

/** `pass` examines unknown values, the objects of modules and functions further. */
function isAlwaysAllowed(object: HeapObject): boolean {
  const { kind, origin, callee } = object;
  const isPureBuiltIn = callee?.kind === "library" && callee.row.class === "pure";
  const isOfModuleOrUnknown = kind === "foreign" || origin === "module";
  return isOfModuleOrUnknown || isPureBuiltIn || isFunctionOfConstructor(object);
}

function durableObjects(instance: Instance): ReadonlySet<HeapObject> {
  return new Set((instance.durable ?? []).flatMap((field) => heldBy(instance, field)));
}

/** Finds the objects at paths without a key, such as `this.options` and `this.config.search`. */
function unkeyedObjects({ root }: Instance): ReadonlySet<HeapObject> {
  const found = new Set(root === undefined ? [] : [root]);
  for (const { properties } of found)
    for (const { objects } of properties.values()) for (const object of objects) found.add(object);
  return found;
}

/** The runtime freezes what the entry's code can reach in the modules. Anything else there would be shared state. */
function useModuleObjects(run: Activation, objects: readonly HeapObject[]): void {
  const cause = objects.length === 0 ? undefined : run.world.freezeForEntry(objects);
  if (cause !== undefined) useEscaped(run, { ...cause, reported: false });
}

/** Lets an object hold any part of an entry, under any name. */
function keep({ heap }: Activation, object: HeapObject, part: HeapObject): void {
  heap.flag(object, "passedToEntry");
  heap.markWritten(object, undefined);
  if (object.kind === "record" || object.kind === "array" || object.kind === "map")
    heap.add(object, undefined, pointerTo(part));
  if (object.kind === "map" || object.kind === "set") heap.addKeys(object, pointerTo(part));
}

function holdsFunction(run: Activation, object: LocalObject): boolean {
  return [...contentsOf(run, { kind: "local", object }).locals].some(({ kind }) => kind === "function");
}

/**
 * The heap cannot take over an object such as `{ filter: (hit) => … }`, so its log records the entry's changes. If the
 * role changes or stores it too, the heap gets a stored function, which the next pass refuses.
 */
function keepWithCode(run: Activation, object: LocalObject, part: HeapObject): void {
  if (object.mustNotChange === true && object.log.at(-1)?.kind === "havoc") return;
  const added = valueOf(run, part);
  run.mutate(object, { kind: "havoc", keys: added, by: added.term, ...single(added) }, []);
}

/** Executes a function that an entry has received. The entry may call it in any activation that uses its key. */
function listen(run: Activation, callback: Value, identity: LocalObject | HeapObject, part: HeapObject): void {
  const { listeners } = run.entryUses;
  // A function may pass itself, as `doc.off("update", listener)` does.
  if (listeners.includes(identity)) return;
  listeners.push(identity);
  run.inexact("a function that an isolated entry may call in a later activation");
  if (capturesDurableObject(run, callback)) misuse(run, MISUSES.captured, spanOf(identity) ?? run.span);
  detach(run, [callback]);
  const checkpoint = run.checkpoint();
  const call = (): void => {
    const result = run.world.call(run, callback, valueOf(run, part), { spread: valueOf(run, part) });
    if (isReachable(run)) pass(run, run.refine(result), part);
  };
  const perhaps = (): Value => {
    attempt(run, call, (caught) => pass(run, withoutForeignErrors(run, caught), part));
    return run.undefined;
  };
  branch(run, run.terms.unknown("a call by an isolated entry"), perhaps, () => run.undefined);
  const events = run.log.since(checkpoint);
  // The accesses of a call that has been summarised are listed with an earlier call.
  const hasHiddenAccesses = events.some((event) => event.kind === "inexact" && event.hidesAccesses === true);
  for (const event of hasHiddenAccesses ? run.log.events : events) examineListener(run, event);
  // The next pass of a loop must execute the function again.
  listeners.splice(listeners.indexOf(identity), 1, undefined);
}

function spanOf(callback: LocalObject | HeapObject): Activation["span"] | undefined {
  return "creation" in callback ? callback.creation.at(-1) : undefined;
}

/** The runtime sees a durable write only through a view, which an initial collection keeps for good. */
function capturesDurableObject(run: Activation, callback: Value): boolean {
  const captured: HeapObject[] = [];
  visitLocals(
    run,
    [callback],
    () => true,
    (slot, { value }) => {
      const shared = run.world.sharedVariables.get(slot)?.elements.objects ?? [];
      const leaves = leavesOf(run.terms, value ?? run.never);
      const direct = leaves.flatMap((leaf) => (leaf.kind === "local" ? leaf.object.site : leaf.objects));
      const inner = leaves.filter(({ kind }) => kind === "local").flatMap((leaf) => leavesIn(run, leaf));
      captured.push(...shared, ...direct, ...inner.flatMap(({ objects }) => objects));
    },
  );
  const hasView = ({ kind, origin }: HeapObject): boolean =>
    origin === "constructor" && (kind === "map" || kind === "set");
  const durable = durableObjects(run.instance);
  const unviewed = captured.filter((object) => !hasView(object));
  return ownedBy(run.instance, unviewed).some((object) => durable.has(object) && isWritten(object));
}

function examineListener(run: Activation, event: Event): void {
  const { listened } = run.entryUses;
  const action = event.kind === "effect" ? event.action : undefined;
  // The runtime repeats a draw until it fits the key of the running handler, which may be any other.
  const isDraw = event.kind === "input" && event.input.source === "random";
  if (event.kind === "read") listened.push({ field: event.access.cell.field, span: event.span });
  else if (action?.kind === "write") listened.push({ field: action.cell.field, span: event.span });
  else if (action?.kind === "send") noteSend(run, action);
  else if (action !== undefined || isDraw || event.kind === "continuation") misuse(run, MISUSES.listener, event.span);
}

type Send = Extract<Action, { kind: "send" }>;

function noteSend({ instance, heap, entryUses }: Activation, send: Send): void {
  entryUses.listenerSends = true;
  const { sends } = isolationOf(instance);
  const field = "field" in send.destination ? send.destination.field : "#sender";
  const name = JSON.stringify([send.roles, send.message, field, send.unproven]);
  if (sends.has(name)) return;
  sends.set(name, { send, field });
  heap.version += 1;
}

/** Any use of an entry may call a listener that another handler has registered. */
function sendForListeners(run: Activation): void {
  const unknown = (): Data["term"] => run.terms.unknown("a message of a listener");
  for (const { send, field } of isolationOf(run.instance).sends.values())
    run.perform({ ...send, destination: { kind: "one", field, id: unknown() }, payload: send.payload && unknown() });
}

/**
 * Ends an activation. The author's word does not cover an object of a package that never becomes part of an entry, such
 * as `new Decimal(m.price)`, so its creation is opaque.
 */
export function refuseObjectsOutsideEntries(run: Activation): void {
  const { instance, entryUses } = run;
  if (entryUses.created.length === 0) return;
  const { fields, joined } = isolationOf(instance);
  const entries = new Set(fields.flatMap((field) => heldBy(instance, field)).filter(isIsolated));
  for (const part of entries) for (const other of joined.get(part) ?? []) entries.add(other);
  for (const { part, callee, span } of entryUses.created)
    if (!entries.has(part) && callee.escape !== undefined) useEscaped(run, callee.escape, false, span);
}

/**
 * Lists the durable fields that may share a changing object with an entry. The runtime does not look into an entry,
 * even if it is a plain record.
 */
export function durableFieldsInEntries(instance: Instance): readonly string[] {
  const isolated = (instance.isolation?.fields ?? []).flatMap((field) => instance.root?.properties.get(field) ?? []);
  const inEntries = reachable(isolated.flatMap(({ objects }) => objects));
  const isShared = (object: HeapObject): boolean => {
    const belongsToEntry = isIsolated(object) || object.flags.has("passedToEntry");
    return belongsToEntry || (inEntries.has(object) && isWritten(object));
  };
  return isolated.length === 0
    ? []
    : (instance.durable ?? []).filter((field) => heldBy(instance, field).some(isShared));
}
