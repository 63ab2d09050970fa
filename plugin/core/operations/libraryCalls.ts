/**
 * Executes a call of a built-in by its row in the library table, unless the row is a model in TypeScript. It passes
 * each class of row to its implementation, and decides whether the receiver is of the kind that the row describes.
 *
 * Exact, because the method of `Map` is applied to a map:
 *
 *     @On() open(m: { id: string }) { this.totals.set(m.id, 0); }
 *
 * Opaque, because it is applied to an array:
 *
 *     @On() open(m: { id: string }) { this.totals.set.call([], m.id, 0); }
 */
import type { Reason } from "../../model/reason.ts";
import { leavesOf } from "../domain/choices.ts";
import { chainOf, hasComputedName } from "../domain/classes.ts";
import { isWritten, type ObjectKind } from "../domain/heap.ts";
import { ABSENT, NULL, NUMBER, primitive, STRING, UNDEFINED } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Value } from "../domain/values.ts";
import type { ModelRow, Intrinsic, Row } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { branch } from "../memory/branches.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { mayHaveHoles, nameOf } from "../memory/locals.ts";
import { contentsOf, observe } from "../memory/observe.ts";
import { accessWithoutPath } from "../memory/state.ts";
import { allArguments, argumentAt, type Given, type ResultUse } from "./arguments.ts";
import { callDigest, likeTyped, view } from "./bytes.ts";
import * as collections from "./collections.ts";
import { callContinuation } from "./continuations.ts";
import { runPrintedGetters } from "./conversions.ts";
import { decorate, inertDecorator } from "./decorators.ts";
import { cursorOf, iterator, lacksIterator, mayHaveOwnIterator } from "./iteration.ts";
import { assignAll, assignProperty } from "./copies.ts";
import { allocate } from "./objects.ts";
import {
  binary,
  boolean,
  checkKnown,
  isArray,
  objectsOf,
  operand,
  prototypesOf,
  toText,
  truth,
  unanalysed,
} from "./operators.ts";
import { has, holes, isError, kindOf, load, mayHaveStack, moveElements } from "./properties.ts";
import { emitOf } from "./applicationCalls.ts";
import { define } from "./assignments.ts";
import { isPrototype, setPrototype, shadowsErrorProperty } from "./prototypes.ts";
import { callInput, callPure } from "./pureCalls.ts";
import { callRiven } from "./rivenCalls.ts";
import { callSink } from "./sinks.ts";
import { createWeakSet, useWeakSet } from "./weakSets.ts";

export function callLibrary(
  run: Activation,
  name: string,
  row: Exclude<Row, ModelRow>,
  receiver: Value,
  args: Given,
  usage: ResultUse,
): Value {
  switch (row.class) {
    case "pure":
      return callPure(run, name, row, receiver, args);
    case "rearrange": {
      if (row.into === true && "spread" in args)
        return unanalysed(run, `this call of \`${name}\``, [receiver, args.spread]);
      const [target, given] =
        row.into === true ? [argumentAt(run, args, 0), [receiver, ...allArguments(args).slice(1)]] : [receiver, args];
      return dispatch(run, required(run, target), (array) => collections.rearrange(run, row, array, given), true);
    }
    case "digest":
      return callDigest(run, name, row, receiver, args);
    case "continuation":
      return callContinuation(run, row.primitive, receiver, args);
    case "memory":
      return callPrimitive(run, name, row.primitive, receiver, args, usage);
    case "input":
      return callInput(run, name, row, args);
    case "sink":
      return callSink(run, name, args);
    case "namespace":
    case "constant":
      return unanalysed(run, name === "Object" ? WRAPPING : `a call of \`${name}\``, allArguments(args));
  }
}

const WRAPPING = {
  what: "a conversion to an object, which `Object.assign` applies if its target may be a primitive, as the result of `JSON.parse` may",
  fix: "use a spread",
};

// oxlint-disable-next-line max-lines-per-function -- one exhaustive switch
function callPrimitive(
  run: Activation,
  name: string,
  operation: Intrinsic,
  receiver: Value,
  args: Given,
  usage: ResultUse,
): Value {
  const arg = (index: number): Value => argumentAt(run, args, index);
  const key = (): ReturnType<typeof collections.entryKey> => collections.entryKey(run, arg(0));
  const on = (
    kinds: readonly ObjectKind[],
    writes: boolean,
    // oxlint-disable-next-line typescript/no-invalid-void-type -- accepts callbacks without a `return`
    apply: (object: Case) => Value | void,
    target = receiver,
  ): Value =>
    dispatch(
      run,
      required(run, target),
      (object) => {
        const kind = kindOf(object);
        if (kind === undefined || !kinds.includes(kind) || !isOwnMethod(name, object))
          return unanalysed(run, `\`${name}\` on an object of another kind`, [object, ...allArguments(args)]);
        return apply(object) ?? run.undefined;
      },
      writes,
    );
  switch (operation) {
    case "get":
      return on(["map"], false, (map) => collections.get(run, map, key()));
    case "has":
      return on(["map", "set"], false, (collection) => collections.includes(run, collection, key()));
    case "size":
      return on(["map", "set"], false, (collection) => collections.size(run, collection));
    case "set":
      on(["map"], true, (map) => collections.insert(run, map, key(), arg(1)));
      return receiver;
    case "add":
      on(["set"], true, (set) => collections.insert(run, set, key()));
      return receiver;
    case "delete":
      return on(["map", "set"], true, (collection) => collections.deleteEntry(run, collection, key(), usage));
    case "clear":
      return on(["map", "set"], true, (collection) => collections.clear(run, collection));
    case "push":
      return on(["array"], true, (array) => collections.push(run, array, args, usage));
    case "sort":
      on(["array", "bytes"], true, (array) => collections.sort(run, array, arg(1)), arg(0));
      return arg(0);
    case "keys":
    case "values":
    case "entries":
      return iterator(run, required(run, receiver), operation, "iterable");
    case "elements":
      return iterator(run, arg(0), "values", "dense");
    case "slots":
      return iterator(run, arg(0), "values", "iterable", true);
    case "ownKeys":
      return iterator(run, required(run, arg(0)), "keys", "own");
    case "ownValues":
      return iterator(run, required(run, arg(0)), "values", "own");
    case "ownEntries":
      return iterator(run, required(run, arg(0)), "entries", "own");
    case "allKeys": {
      const inherits = prototypesOf(run, arg(0)).some((prototype) => typeof prototype === "object");
      return inherits
        ? unanalysed(run, "`for...in` over an object that inherits properties", [arg(0)])
        : iterator(run, arg(0), "keys", "own");
    }
    case "backwards": {
      const cursor = cursorOf(arg(0));
      if (cursor !== undefined) cursor.backwards = true;
      return arg(0);
    }
    case "position":
      // Initialisation may have distrusted the iterator, which then has no cursor.
      return cursorOf(arg(0))?.position?.() ?? run.data(run.terms.unknown("an index"), primitive(NUMBER));
    case "align":
      if (cursorOf(arg(1))?.skipped !== true) return run.undefined;
      return on(["array"], true, (array) => moveElements(run, array, [], holes(run)), arg(0));
    case "next": {
      const result = allocate(run, "record", "step");
      for (const [property, value] of Object.entries(collections.next(run, receiver)))
        define(run, result, run.constant(property), value);
      return result;
    }
    case "view":
      return on(["bytes"], false, (bytes) => view(run, bytes, args));
    case "likeTyped":
      return likeTyped(run, arg(0), arg(1));
    case "printed":
      return printOperand(run, arg(0));
    case "emitOf":
      return emitOf(run, arg(0));
    case "refuse":
      return unanalysed(run, { what: textOf(run, arg(0)), fix: textOf(run, arg(1)) }, [arg(2)]);
    case "requireSet":
      return requireObject(run, arg(0), isMapOrSet, NO_SET);
    case "requireIterable":
      return requireObject(run, arg(0), isIterable, NO_ITERABLE);
    case "weakSet":
      return createWeakSet(run);
    case "weakUse":
      return useWeakSet(run, arg(0), arg(1));
    case "decorate":
      return decorate(run, args);
    case "metadata":
      return inertDecorator(run, name, args);
    case "newMap":
      return allocate(run, "map");
    case "newSet":
      return allocate(run, "set");
    case "holes": {
      const { term } = operand(run, arg(0));
      const isLength = term.kind === "literal" && typeof term.value === "number" && term.value >>> 0 === term.value;
      if (!isLength) run.mayThrow("creating an array throws for some lengths");
      const array = allocate(run, "array");
      on(["array"], true, (created) => moveElements(run, created, [term], holes(run)), array);
      return array;
    }
    case "define":
      define(run, arg(0), arg(1), arg(2));
      return run.undefined;
    case "assign":
      return assignProperty(run, arg(0), arg(1), operand(run, arg(2)), arg(3));
    case "assignAll":
      return run.constant(assignAll(run, arg(0), arg(1)));
    case "create":
      return bitsOf(arg(0)) === NULL && bitsOf(arg(1)) === UNDEFINED
        ? allocate(run, "record", "", null)
        : unanalysed(run, "`Object.create` with a prototype or descriptors", [arg(0), arg(1)]);
    case "setPrototype":
      return setPrototype(run, arg(0), arg(1));
    case "captureStack":
      return dispatch(run, arg(0), (error) =>
        isError(error) ? run.undefined : unanalysed(run, "a stack trace", [error]),
      );
    case "freeze":
      return freeze(run, arg(0));
    case "hasOwn":
      return has(run, arg(0), arg(1), true);
    case "isArray":
      return boolean(run, isArray(run, arg(0)));
    case "isIterable":
    case "isMapOrSet":
      checkKnown(run, arg(0));
      return dispatch(run, arg(0), (value) =>
        run.constant(operation === "isIterable" ? isIterable(value) : isMapOrSet(value)),
      );
    case "mayHaveHoles":
      return run.constant(leavesOf(run.terms, run.refine(arg(0))).some((leaf) => mayBeSparse(run, leaf)));
    case "error":
      return createError(run, name, args);
    case "call":
      throw new Error("The interpreter implements `call` itself.");
    default:
      return callRiven(run, name, operation, receiver, args);
  }
}

const NO_SET = { what: "a set operation whose operand may be no `Set` or `Map`", fix: "pass a `Set`" };
const NO_ITERABLE = { what: "a result of `flatMap` that may not be iterable", fix: "return an array" };

function requireObject(run: Activation, value: Value, isDescribed: (object: Case) => boolean, why: Reason): Value {
  checkKnown(run, value);
  return dispatch(run, value, (given) => {
    if (isPrimitive(given)) return run.fail("the value may be no object, and then this throws");
    return isDescribed(given) ? run.undefined : unanalysed(run, why, [given]);
  });
}

/** Returns a string literal of a model. */
function textOf(run: Activation, value: Value): string {
  return nameOf(operand(run, value)) ?? "";
}

function isMapOrSet(value: Case): boolean {
  return kindOf(value) === "map" || kindOf(value) === "set";
}

/** Tests whether an array may have holes. One that has been stored or has escaped may have gained some since. */
function mayBeSparse(run: Activation, array: Case): boolean {
  if (array.kind === "local")
    return mayHaveHoles(array.object.log) || run.refine(array.object.stored.value ?? array) !== array;
  return array.objects.some(({ elements, escape }) => (elements.bits & ABSENT) !== 0 || escape !== undefined);
}

/** @param prototype The prototype of the result, if a subclass calls the class of the error as its base. */
export function createError(run: Activation, name: string, args: Given, prototype?: Value): Value {
  const arg = (index: number): Value => argumentAt(run, args, index);
  const escaped = objectsOf(run, prototype ?? run.never)
    .flatMap(chainOf)
    .find((ancestor) => ancestor.escape)?.escape;
  if (escaped !== undefined) return unanalysed(run, escaped.why, allArguments(args), escaped.span);
  // The own `stack` is not described, and neither is the way in which the library reads the other two.
  if (prototype !== undefined && shadowsErrorProperty(run, prototype))
    return unanalysed(
      run,
      {
        what: "an error class that defines `message`, `cause` or `stack`, or computes its `name`",
        fix: "assign that property in the constructor",
      },
      allArguments(args),
    );
  const error = allocate(run, "record", "error", prototype ?? name.replace("new ", ""));
  // A property that is not given must stay absent, because a prototype may gain it later.
  const defineIf = (isGiven: Value, key: Value, value: () => Value): Value => {
    const add = (): Value => {
      define(run, error, key, value(), true);
      return run.undefined;
    };
    return branch(run, truth(run, isGiven), add, () => run.undefined);
  };
  const message = run.constant("message");
  const cause = run.constant("cause");
  defineIf(binary(run, "!==", arg(0), run.undefined), message, () => toText(run, arg(0)));
  dispatch(run, arg(1), (options) =>
    isPrimitive(options)
      ? run.undefined
      : defineIf(has(run, options, cause, false), cause, () => load(run, options, cause)),
  );
  return error;
}

/**
 * Node runs the getters of an assertion's operands, and prints the stacks of errors. A timer and a promise have only
 * private fields.
 */
function printOperand(run: Activation, value: Value): Value {
  if (isPrimitive(value)) return run.undefined;
  const contents = contentsOf(run, value);
  if (
    !runPrintedGetters(run, contents) ||
    [...contents.locals, ...contents.objects].some(
      (part) => !PRINTABLE.has(part.kind) || mayHaveStack(part) || hasComputedName(part),
    )
  ) {
    const why = {
      what: "an assertion that would print a getter, an error, an iterator or a `Ref`",
      fix: "assert a condition, as in `assert(a === b)`",
    };
    return unanalysed(run, why, [value]);
  }
  observe(run, value);
  return run.undefined;
}

const PRINTABLE: ReadonlySet<ObjectKind> = new Set([
  "record",
  "array",
  "map",
  "set",
  "bytes",
  "instance",
  "regexp",
  "function",
  "timeout",
  "promise",
]);

/** Rejects a method that was taken from one class and is applied to another, such as a `Map` method to a lattice. */
function isOwnMethod(name: string, receiver: Case): boolean {
  const prototype = receiver.kind === "local" ? receiver.object.prototype : receiver.objects[0]?.prototype;
  if (kindOf(receiver) === "bytes" && name.startsWith("Uint8Array.")) return true;
  return name.startsWith("$") || (typeof prototype === "string" && name.startsWith(`${prototype}.`));
}

/** Holds for an instance of a class, which may have an iterator. A loop over it is opaque. */
function isIterable(value: Case): boolean {
  if (isPrimitive(value)) return (bitsOf(value) & STRING) !== 0;
  const objects = value.kind === "local" ? [value.object] : value.objects;
  if (kindOf(value) === "record")
    return mayHaveOwnIterator(value) || objects.some(({ prototype }) => typeof prototype === "object");
  return kindOf(value) !== "function" && !lacksIterator(value);
}

function freeze(run: Activation, value: Value): Value {
  for (const leaf of leavesOf(run.terms, run.refine(value))) {
    if (leaf.kind === "data" && leaf.location !== undefined)
      return unanalysed(run, "`Object.freeze` on a part of the state", [value]);
    // An assignment to an instance would then throw if it hides an inherited member.
    if ((leaf.kind === "local" ? [leaf.object] : leaf.objects).some(isPrototype))
      return unanalysed(run, "`Object.freeze` on the prototype of a class", [value]);
    // Freezing changes what later writes do, and matching with a regular expression may write its `lastIndex`.
    if (leaf.kind === "data" && leaf.objects.some(({ kind, origin }) => kind === "regexp" && origin !== run.phase))
      return unanalysed(run, "`Object.freeze` on a regular expression that other code has created", [value]);
    const written =
      leaf.kind === "data" && run.phase === "handler" ? leaf.objects.filter((object) => isWritten(object)) : [];
    if (written.length > 0) accessWithoutPath(run, written, true);
    if (leaf.kind === "local") run.noteChange(leaf.object);
    else run.record({ kind: "otherSideEffect", creationTime: 0, objects: leaf.objects });
    // Freezing a map or a set leaves its entries writable.
    for (const object of leaf.kind === "local" ? [leaf.object.site] : leaf.objects) {
      if (["record", "array", "regexp"].includes(object.kind)) run.heap.flag(object, "frozen");
      else if (!["map", "set", "function"].includes(object.kind)) run.mayThrow("freezing throws for some objects");
    }
  }
  return value;
}
