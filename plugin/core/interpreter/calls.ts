/**
 * Executes a call or a `new`. It decides which functions the callee may be, from the heap and never from declared
 * types, and passes each one to the code for its kind: a send, a built-in, a `pure` function, or the author's own code.
 *
 * Exact, because the callee is one of two known functions:
 *
 *     @On() move(m: { id: string; up: boolean }) {
 *       const round = m.up ? Math.ceil : Math.floor;
 *       this.totals.set(m.id, round(this.totals.get(m.id) ?? 0));
 *     }
 *
 * Opaque, because the heap holds no function that `hook` could be:
 *
 *     private hook: ((id: string) => void) | undefined;
 *     @On() move(m: { id: string }) { this.hook!(m.id); }
 */
import { reasonParts } from "../../model/reason.ts";
import { isIsolated, type HeapObject } from "../domain/heap.ts";
import { ARRAY, FUNCTION, NULLISH, PRIMITIVE, primitive, TYPEOF, UNDEFINED } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Closure, type Value, type Callee } from "../domain/values.ts";
import { usesReceiver } from "../ir/uses.ts";
import type { ModelRow, CallResult, Row } from "../library/row.ts";
import { findRow } from "../library/table.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { operandTerm, peek } from "../memory/observe.ts";
import { closuresOf } from "../memory/unanalysed/escape.ts";
import { inspect, useEscaped } from "../memory/state.ts";
import { callApplication } from "../operations/applicationCalls.ts";
import { allArguments, argumentAt, restFrom, type Given, ANY_USE, type ResultUse } from "../operations/arguments.ts";
import { callLibrary, createError } from "../operations/libraryCalls.ts";
import { allocate } from "../operations/objects.ts";
import { objectsOf, unanalysed } from "../operations/operators.ts";
import { kindOf, load, escapeInto } from "../operations/properties.ts";
import { send } from "../operations/rivenCalls.ts";
import { callResolver } from "./asynchronous.ts";
import { enter, type Inline } from "./enter.ts";
import { callPackage, createEntry, holdsEntry, isEntryClass, useEntry } from "./isolatedEntries.ts";
import { callNamed, callTrusted, isImmutable } from "./namedCalls.ts";
import { callStored } from "./storedFunctions.ts";
import { callStage } from "./stages.ts";

function calleeOf(value: Case): Callee | undefined {
  if (value.kind === "data") return value.objects[0]?.callee;
  return value.object.closure && { kind: "closure", closure: value.object.closure };
}

const UNKNOWN_FUNCTION = "a call of a function that is not known";

/** Applies an operation to each function that a value may be. */
function eachCallee(
  run: Activation,
  value: Value,
  operands: readonly Value[],
  usage: ResultUse,
  apply: (callee: Callee, called: Case) => Value,
): Value {
  if ((bitsOf(run.refine(value)) & ~NULLISH) === 0) return unanalysed(run, UNKNOWN_FUNCTION, operands);
  let count = 0;
  return dispatch(run, required(run, value), (called) => {
    const [object] = called.kind === "data" ? called.objects : [];
    if (object !== undefined && isIsolated(object)) return useEntry(run, [...operands, called], usage);
    const ofPackage = object?.flags.has("imported") === true ? callPackage(run, object, operands) : undefined;
    if (ofPackage !== undefined) return ofPackage;
    if (object?.escape !== undefined) {
      // The cause may lie in the function's own code, which no longer runs, or in another role. Then no handler reports
      // it.
      const unknown = useEscaped(
        run,
        object.kind === "foreign" ? object.escape : { ...object.escape, reported: false },
      );
      escapeInto(run, operands, unknown);
      return unknown;
    }
    // A call loads no member, so it names one that nothing replaces.
    if (object !== undefined) inspect(run, [object], "length");
    const callee = calleeOf(called);
    if (callee !== undefined) {
      // Initialisation describes each object on its own, so the alternatives must not allocate at the same sites.
      const { context } = run;
      if (run.phase !== "handler" && count++ > 0)
        run.context = { ...context, callString: `${context.callString} alternative ${String(count)}` };
      const result = apply(callee, called);
      run.context = context;
      return result;
    }
    return kindOf(called) === "function"
      ? unanalysed(run, UNKNOWN_FUNCTION, operands)
      : run.fail("the value may not be a function, and then this throws");
  });
}

export function call(
  run: Activation,
  inline: Inline,
  value: Value,
  receiver: Value,
  args: Given,
  usage = ANY_USE,
): Value {
  const objects = objectsOf(run, receiver);
  const isAnyData = objects.length > 1 && objects.some(({ flags, kind }) => kind === "array" && flags.has("untyped"));
  const bits = bitsOf(run.refine(receiver));
  const isMixed = ((bits & ARRAY) !== 0 || objects.length === 0) && (bits & PRIMITIVE & ~NULLISH) !== 0;
  if (!isAnyData && !isMixed) return callOn(run, inline, value, receiver, args, usage);
  // The kind of such a receiver decides which of its methods exist, and the choice of the callee alone has forgotten
  // that kind.
  return dispatch(run, receiver, (alternative) =>
    (bitsOf(run.refine(value)) & ~NULLISH) === 0
      ? run.fail("the value may not be a function, and then this throws")
      : callOn(run, inline, value, alternative, args, usage),
  );
}

function callOn(run: Activation, inline: Inline, value: Value, receiver: Value, args: Given, usage: ResultUse): Value {
  return eachCallee(run, value, [receiver, ...allArguments(args)], usage, (callee, called) => {
    const self = run.refine(receiver);
    const name = called.kind === "data" ? called.objects[0]?.name : undefined;
    switch (callee.kind) {
      case "send":
        return send(run, callee.message, self, args);
      case "application":
        return callApplication(run, callee, peek(run, called), args);
      case "resolver":
        return called.kind === "data" ? callResolver(run, callee, called, argumentAt(run, args, 0)) : run.never;
      case "stored":
        return callStored(run, callee.cell, args, usage);
      case "library":
        return callRow(run, inline, callee.name, callee.row, self, args, usage);
      case "trusted":
        // The result could be a part of the entry, which the declared type would describe as immutable data.
        if (holdsEntry(run, allArguments(args))) return call(run, inline, callee.inner, run.undefined, args, usage);
        // A term of the arguments describes neither a promise nor a function of the receiver.
        if (closuresOf(run, callee.inner).some(({ code }) => code().isAsync === true || usesReceiver(code())))
          return withoutTrust(run, () => call(run, inline, callee.inner, self, args, usage));
        return callTrusted(
          run,
          (given, use) => call(run, inline, callee.inner, run.undefined, given, use),
          callee,
          name ?? { kind: "anonymousPure", id: called.kind === "data" ? called.objects[0]?.id : undefined },
          args,
          usage,
        );
      case "closure": {
        const { kind, isAsync } = callee.closure.code();
        if (kind === "base" || kind === "derived") return run.fail("a class throws if it is called without `new`");
        const ofStage = callStage(run, inline, callee.closure, self, args, usage);
        if (ofStage !== undefined) return ofStage;
        // A term that names an async function would denote the promise, and not the awaited value.
        return name === undefined || isAsync === true || bitsOf(self) !== run.undefined.bits
          ? enter(run, inline, callee.closure, self, args, usage)
          : callNamed(run, inline, callee.closure, name, args, usage);
      }
    }
  });
}

/** Runs a function to which `pure` does not apply. The usual help for its opaque code would ask for `pure` again. */
function withoutTrust(run: Activation, execute: () => Value): Value {
  const { events } = run.checkpoint();
  const result = execute();
  for (const event of run.log.events.slice(events)) {
    if (event.kind !== "opaque") continue;
    const why = { ...reasonParts(event.construct.why), fix: WRAP_INSIDE };
    Object.assign(event, { construct: { ...event.construct, why } });
  }
  return result;
}

const WRAP_INSIDE =
  "apply `pure` only to a function that is not `async` and does not use `this`, because it has no effect on others";

export function construct(run: Activation, inline: Inline, value: Value, args: Given, target?: Value): Value {
  const received = [...allArguments(args), ...(target === undefined ? [] : [target])];
  return eachCallee(run, value, received, ANY_USE, (callee, called) => {
    if (target === undefined && isEntryClass(run, called)) return createEntry(run, [called, ...received]);
    const role = target?.kind === "data" && target.objects[0] === run.role?.target ? run.role?.class : undefined;
    const prototype = (): Value => load(run, role ?? target ?? called, run.constant("prototype"));
    const kind = callee.kind === "closure" ? callee.closure.code().kind : undefined;
    if (callee.kind === "closure" && (kind === "base" || kind === "derived")) {
      const self = kind === "base" ? allocate(run, "record", "instance", prototype()) : run.undefined;
      return enter(run, inline, callee.closure, self, args, ANY_USE, target ?? called);
    }
    const name = callee.kind === "library" ? `new ${callee.name}` : undefined;
    const row = name === undefined ? undefined : findRow(name);
    const isError = row?.class === "memory" && row.primitive === "error";
    const operands = [called, ...allArguments(args)];
    if (name === undefined) return unanalysed(run, "`new` on a function that is not a class", operands);
    if (row === undefined) return unanalysed(run, { kind: "unknown-member", what: `\`${name}\`` }, operands);
    if (target === undefined) return callRow(run, inline, name, row, run.undefined, args, ANY_USE);
    return isError
      ? createError(run, name, args, prototype())
      : unanalysed(run, "a class that extends a class of the library", allArguments(args));
  });
}

/** The models of these methods neither wrap a primitive receiver in an object nor reject it. */
function isCollectionMethod({ callee }: HeapObject): boolean {
  return (
    callee?.kind === "library" &&
    callee.row.class !== "pure" &&
    /^(?:Array|Uint8Array|TypedArray|Map|Set)\.prototype\./.test(callee.name)
  );
}

/** Only the models that visit the elements by index also describe a typed array. */
function requiresArray({ callee }: HeapObject): boolean {
  if (callee?.kind !== "library" || callee.row.class !== "model" || !callee.name.startsWith("Array.prototype."))
    return false;
  const { callback } = callee.row;
  return callee.name !== "Array.prototype.slice" && (callback === undefined || callback.isOptional === true);
}

function isPrimitiveResult(result: CallResult): boolean {
  return result === "null" || (typeof result === "string" && TYPEOF.has(result));
}

const models = new Map<string, Closure>();

function callRow(
  run: Activation,
  inline: Inline,
  name: string,
  row: Row,
  receiver: Value,
  args: Given,
  usage: ResultUse,
): Value {
  if (row.class === "memory" && row.primitive === "call") {
    if (objectsOf(run, receiver).some(isCollectionMethod) && bitsOf(argumentAt(run, args, 0)) & PRIMITIVE)
      return unanalysed(run, "a method of a collection that is applied to a primitive", allArguments(args));
    if (objectsOf(run, receiver).some(requiresArray) && bitsOf(argumentAt(run, args, 0)) !== ARRAY)
      return unanalysed(run, "an array method on a value that is not an array", allArguments(args));
    const rest = "spread" in args ? { spread: restFrom(run, args, 1) } : args.slice(1);
    const result = call(run, inline, receiver, argumentAt(run, args, 0), rest, usage);
    // The term of a method names only the member, so it denotes the receiver's own method.
    const isOnOtherReceiver = objectsOf(run, receiver).some(
      ({ callee }) => callee?.kind === "library" && callee.row.class === "pure" && callee.name.includes(".prototype."),
    );
    if (!isOnOtherReceiver || !run.control.reachable) return result;
    return isPrimitive(result)
      ? run.data(run.terms.opaque("a borrowed method", [peek(run, result)]), primitive(bitsOf(result)))
      : run.giveUp("a borrowed method that returns an object");
  }
  // `Buffer.from(update)` may share the memory of its argument.
  const mayAlias = row.class === "pure" && name !== "structuredClone" && !row.result.every(isPrimitiveResult);
  if (mayAlias && allArguments(args).some((arg) => objectsOf(run, arg).some(isIsolated)))
    return useEntry(run, [...(name.includes(".prototype.") ? [receiver] : []), ...allArguments(args)], usage);
  const hasCallback = allArguments(args).some((arg) => arg.kind !== "choice" && kindOf(arg) === "function");
  // Any other pattern may have a `Symbol.replace` of its own, which receives the function.
  const isOrdinary = ({ kind, escape }: HeapObject): boolean => kind === "regexp" && escape === undefined;
  const hasOwnReplace = name.startsWith("String.") && !objectsOf(run, argumentAt(run, args, 0)).every(isOrdinary);
  const runsCallback = hasCallback && !hasOwnReplace;
  if (row.class === "pure" && row.withCallback !== undefined && runsCallback)
    return callModel(run, inline, row.withCallback, { class: "model" }, receiver, args, usage);
  return row.class === "model"
    ? callModel(run, inline, name, row, receiver, args, usage)
    : callLibrary(run, name, row, receiver, args, usage);
}

function callModel(
  run: Activation,
  inline: Inline,
  name: string,
  { term, callback }: ModelRow,
  receiver: Value,
  args: Given,
  usage: ResultUse,
): Value {
  const permitted = FUNCTION | (callback?.isOptional === true ? UNDEFINED : 0);
  if (callback !== undefined && bitsOf(argumentAt(run, args, callback.at)) & ~permitted)
    run.mayThrow("the callback may not be a function, and then this throws");
  const { model } = run.world.program;
  const closure = models.get(name) ?? { code: () => model(name), bindings: new Map() };
  models.set(name, closure);
  const result = enter(run, inline, closure, receiver, args, usage);
  const operands = [receiver, ...allArguments(args)];
  // The term names the method of an array, so it does not describe a call on any other receiver.
  const needsTerm =
    bitsOf(receiver) === ARRAY && result.kind === "local" && result.object.log.some(({ kind }) => kind !== "append");
  if (term === undefined || !needsTerm || "spread" in args) return result;
  if (operands.every((operand) => isImmutable(run, operand))) {
    result.object.whole = {
      term: run.terms.pure(
        term,
        operands.map((operand) => operandTerm(run, operand, false)),
      ),
      length: result.object.log.length,
    };
  }
  return result;
}
