/**
 * Executes the functions that a handler stores, and decides whether it is safe for another handler to call them.
 *
 * Inexact, but the write counts for `later`, with its key:
 *
 *     private readonly undo = new Map<string, () => void>();
 *     @On() later(m: { id: string }) { this.undo.set(m.id, () => { this.totals.delete(m.id); }); }
 *     @On() now(m: { id: string }) { this.undo.get(m.id)?.(); }
 *
 * Opaque, because the function has captured a variable that changes:
 *
 *     private readonly undo = new Map<string, () => void>();
 *     @On() later(m: { id: string }) { let n = 0; this.undo.set(m.id, () => { this.totals.set(m.id, n++); }); }
 *     @On() now(m: { id: string }) { this.undo.get(m.id)?.(); }
 *
 * Like any continuation, a stored function is executed as part of its creator, with the arguments of all its calls. A
 * caller has found it in a cell that the creator has written, so the two run on the same instance.
 *
 * The caller's effects list none of the function's accesses, and the runtime sees none of its variables. Everything
 * that passes between the two, and everything that the function captures, must therefore be immutable, or have a fixed
 * path as `this` does.
 */
import type { Span } from "../../model/span.ts";
import { leavesOf } from "../domain/choices.ts";
import { isWritten, type HeapObject } from "../domain/heap.ts";
import { ABSENT, isEmpty, loaded, NOTHING, primitive, UNDEFINED, type Type } from "../domain/types.ts";
import { isPrimitive, type LocalObject, type Value } from "../domain/values.ts";
import { LIBRARY_FILE, type Instruction } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import type { StoredFunction } from "../memory/events.ts";
import { branch, isReachable } from "../memory/branches.ts";
import { ownedBy } from "../memory/helpers.ts";
import { partsOf } from "../memory/observe.ts";
import { publish } from "../memory/publish.ts";
import { held, visitLocals } from "../memory/sharing.ts";
import { allArguments, type Given, type ResultUse } from "../operations/arguments.ts";
import { unanalysed, objectsOf } from "../operations/operators.ts";
import { attempt } from "./attempt.ts";
import { heldBy } from "./instances.ts";

interface Field {
  readonly name: string;
  readonly isDurable: boolean;
  readonly isData: () => boolean;
}

const HELP = "let it use only constants and `this`, and look the object up by its key";

/** A cell holds this many arguments. */
const MAX_ARGUMENTS = 8;
const POSITIONS = Array.from({ length: MAX_ARGUMENTS }, (_, i) => String(i));
/**
 * The property of a cell that holds the objects among all arguments, including those that the analysis refuses to pass.
 */
const OFFERED = "offered";

export function callStored(run: Activation, cell: HeapObject, args: Given, { discards }: ResultUse): Value {
  if ("spread" in args || args.length > MAX_ARGUMENTS)
    return unanalysed(run, "a stored function with so many arguments", allArguments(args));
  run.inexact({ kind: "stored-call", what: "a call of a stored function" });
  if (!discards) run.heap.flag(cell, "resultUsed");
  for (const [i, name] of POSITIONS.entries()) {
    const arg = args[i];
    if (arg !== undefined) run.heap.add(cell, OFFERED, { bits: 0, objects: objectsOf(run, arg) });
    run.heap.add(cell, name, arg === undefined ? primitive(ABSENT) : passed(run, arg));
  }
  run.mayThrowAnyway("a stored function may throw");
  const returns = (): Value => {
    run.control.reachable = !isEmpty(cell.elements);
    return held(run, cell.elements);
  };
  if (isEmpty(cell.keys)) return returns();
  return branch(run, run.terms.unknown("the outcome of a stored function"), returns, () => {
    run.exit(undefined, held(run, cell.keys), run.span);
    return run.never;
  });
}

/** Executes the functions that an activation has stored, including those that they store in turn. */
export function runStoredFunctions(run: Activation, fields: readonly Field[]): void {
  const { guard, reachable, exits } = run.control;
  const { callString } = run.context;
  const done = new Map<LocalObject, { readonly span: Span; readonly cell: HeapObject }>();
  for (const event of run.log.events) {
    if (event.kind !== "continuation" || event.stored === undefined || done.has(event.stored.object)) continue;
    const { object, cell } = event.stored;
    run.terms.span = event.span;
    // Such a function would create others without end.
    if ([...done.keys()].filter(({ closure }) => closure?.code === object.closure?.code).length > MAX_COPIES) {
      run.giveUp("a stored function that stores itself anew");
      break;
    }
    done.set(object, { span: event.span, cell });
    run.context = { ...run.context, stack: event.stack, callString: `stored ${String(object.site.id)}` };
    run.instruction = object.site;
    run.control.exits = [];
    execute(run, event.stored);
  }
  for (const [object, { span, cell }] of done) {
    run.control.guard = object.guard;
    run.terms.span = span;
    if (!capturesState(run, object)) continue;
    // The function may keep its arguments in what it has captured, where its creator may change them.
    const kept = ownedBy(run.instance, cell.properties.get(OFFERED)?.objects ?? []);
    for (const argument of kept)
      if (argument.origin === "restored" || argument.origin === "handler") run.heap.markWritten(argument, undefined);
    noteFunction(run, object, kept);
    run.giveUp({ what: "a stored function that has captured a variable or an object that may change", fix: HELP });
  }
  for (const object of run.keptFunctions) noteFunction(run, object);
  noteKeptWrappers(run, fields);
  run.storesFunctions = false;
  run.control.guard = guard;
  run.control.reachable = reachable;
  run.control.exits = exits;
  run.context = { ...run.context, callString };
}

const MAX_COPIES = 16;

function execute(run: Activation, { object, cell, stored }: StoredFunction): void {
  if (isWritten(stored)) run.giveUp("a stored function whose properties change");
  const checkpoint = run.checkpoint();
  // The function may have been stored on several paths, and all of them follow its creation.
  run.control.guard = object.guard;
  run.control.reachable = true;
  const args = POSITIONS.map((name) => held(run, loaded(cell.properties.get(name) ?? primitive(ABSENT))));
  attempt(
    run,
    () => {
      const result = run.world.call(run, { kind: "local", object }, run.undefined, args);
      if (isReachable(run))
        run.heap.add(cell, undefined, cell.flags.has("resultUsed") ? passed(run, result) : primitive(UNDEFINED));
    },
    (caught) => run.heap.addKeys(cell, passed(run, caught)),
  );
  for (const event of run.log.since(checkpoint)) {
    // The runtime repeats a draw until it fits the key of the running handler, which is the caller.
    if (event.kind === "input" && event.input.source === "random")
      run.giveUp(
        {
          what: "a draw in a stored function",
          fix: "draw in the handler that stores or calls the function, and pass the value on",
        },
        event.span,
      );
  }
}

/** Returns the type of an argument, a result or an exception. */
function passed(run: Activation, value: Value): Type {
  const type = publish(run, value, undefined);
  return isSteady(run, type, false)
    ? type
    : run.giveUp({
        what: "a stored function that receives or returns an object that may change",
        fix: "pass a copy or a key",
      });
}

/** @param hasCells Promises and timers are permitted, because the runtime observes their changes. */
function isSteady({ instance }: Activation, { objects }: Type, hasCells: boolean): boolean {
  const isCell = ({ kind }: HeapObject): boolean => hasCells && (kind === "promise" || kind === "timeout");
  return ownedBy(instance, objects).every((object) => !isWritten(object) || isCell(object));
}

function capturesState(run: Activation, start: LocalObject): boolean {
  let isFound = false;
  const check = (value: Value | undefined): void => {
    for (const leaf of value === undefined ? [] : leavesOf(run.terms, value))
      isFound ||= leaf.kind === "data" && !isSteady(run, leaf, true);
  };
  visitLocals(
    run,
    [{ kind: "local", object: start }],
    (object) => {
      isFound ||= object.closure === undefined || object.log.length > 0;
      return true;
    },
    (slot, { value, isReassigned }) => {
      const shared = run.world.sharedVariables.get(slot);
      isFound ||= isReassigned === true || (shared !== undefined && slot.mutable);
      check(value);
      check(held(run, shared?.elements ?? NOTHING));
    },
  );
  return isFound;
}

/**
 * Notes a call of unanalysed code. Its result may hold a function, as those of `once(callback)` and
 * `new Task(callback)` do.
 */
export function noteUnanalysedCall(
  run: Activation,
  { returnsCode, span }: Extract<Instruction, { op: "call" | "construct" }>,
  result: Value,
  receiver: Value,
  args: Given,
): void {
  if (span.file === LIBRARY_FILE || isPrimitive(result)) return;
  const results = heapObjectsOf(run, result).filter(({ kind }) => kind === "foreign");
  if (results.length === 0) return;
  run.world.violations.unanalysedCalls.add(span);
  if (run.storesFunctions && (run.instance.durable ?? []).length > 0 && returnsCode?.() === true)
    run.wrappers.push({ results, operands: [receiver, ...allArguments(args)], span });
}

/** A later wrapper may capture an earlier one, so the last comes first. */
function noteKeptWrappers(run: Activation, fields: readonly Field[]): void {
  const { instance, wrappers } = run;
  if (wrappers.length === 0) return;
  // One description stands for a wrapper and for the results of its methods, so only the type of a field tells them
  // apart.
  const ofData = fields.filter(({ isDurable, isData }) => isDurable || isData()).map(({ name }) => name);
  const others = [...(instance.root?.properties.keys() ?? [])].filter((name) => !ofData.includes(name));
  const stored = new Set(others.flatMap((field) => heldBy(instance, field)));
  for (const { results, operands, span } of wrappers.toReversed())
    if (results.some((wrapper) => stored.has(wrapper) || instance.captured?.has(wrapper)))
      noteCaptures(run, operands, span);
}

function heapObjectsOf({ terms }: Activation, value: Value): readonly HeapObject[] {
  return leavesOf(terms, value).flatMap((leaf) => (leaf.kind === "data" ? leaf.objects : []));
}

function noteFunction(run: Activation, object: LocalObject, kept?: readonly HeapObject[]): void {
  // The code of a bound function is that of the library.
  const span = object.closure?.code().span ?? run.span;
  noteCaptures(
    run,
    [{ kind: "local", object }],
    span.file === LIBRARY_FILE ? (object.creation.at(-1) ?? run.span) : span,
    kept,
  );
}

/** Records the objects that a stored function reaches without passing `this` or a helper, and so without a view. */
function noteCaptures(run: Activation, values: readonly Value[], span: Span, kept: readonly HeapObject[] = []): void {
  const found = [...kept];
  const add = (value: Value): unknown => found.push(...heapObjectsOf(run, value));
  values.forEach(add);
  visitLocals(
    run,
    values,
    ({ site, log }) => {
      found.push(site);
      for (const entry of log) partsOf(run, entry).forEach(add);
      return true;
    },
    (slot, { value }) => {
      const shared = run.world.sharedVariables.get(slot)?.elements.objects ?? [];
      // The result of unanalysed code may be a primitive, which only its declared type shows.
      const isObject = ({ kind }: HeapObject): boolean => kind !== "foreign" || slot.isPrimitive?.() !== true;
      found.push(...[...heapObjectsOf(run, value ?? run.never), ...shared].filter(isObject));
    },
  );
  // An initial collection has had its permanent view from the start.
  const hasView = ({ kind, origin }: HeapObject): boolean =>
    origin === "constructor" && (kind === "map" || kind === "set");
  const withoutView = found.filter((object) => !hasView(object));
  for (const object of ownedBy(run.instance, withoutView)) (run.instance.captured ??= new Map()).set(object, span);
}
