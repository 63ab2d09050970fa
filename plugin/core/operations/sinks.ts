/**
 * Executes calls of the console and of the objects behind `sink`. Nothing that they receive is part of the history, so
 * it decides only whether printing the arguments may throw, or may run code that matters.
 *
 * Exact, because printing a message runs no code:
 *
 *     @On() put(m: { id: string }) { console.log("received", m); }
 *
 * Opaque, because the console may call `toString`, which writes:
 *
 *     class Job { shown = 0; toString() { return String(this.shown++); } }
 *     @On() put(m: { id: string }) { console.log("%s", new Job()); }
 */
import { consequence, type Reason } from "../../model/reason.ts";
import { mapLeaves } from "../domain/choices.ts";
import { handleType } from "../domain/declaredTypes.ts";
import { assumeClosed, type HeapObject } from "../domain/heap.ts";
import { BIGINT, NOTHING, STRING, union, type Type } from "../domain/types.ts";
import { bitsOf, isPrimitive, type LocalObject, type Value } from "../domain/values.ts";
import { SINK } from "../library/riven.ts";
import type { Activation } from "../memory/activation.ts";
import { nameOf } from "../memory/locals.ts";
import { contentsOf, observe, peek, type Contents } from "../memory/observe.ts";
import { escape } from "../memory/publish.ts";
import { allArguments, type Given } from "./arguments.ts";
import { CONVERSIONS, runConversions, runPrintedGetters } from "./conversions.ts";
import { libraryValue } from "./objects.ts";
import { objectsOf, unanalysed } from "./operators.ts";
import { mayLackText } from "./properties.ts";

/** Wraps an object. Its code runs unobserved, so whatever it can reach must not be used in any other way. */
export function createSink(run: Activation, name: string, args: Given): Value {
  const isWrapper = name === "riven#sink";
  if (!isWrapper && run.phase !== "constructor")
    return run.giveUp("a `Logger` outside a field. Wrap it in `sink`, at the top of a module");
  const [target] = "spread" in args ? [] : args;
  const ofHandle = isWrapper && target !== undefined ? sinkOfHandle(run, target) : undefined;
  if (ofHandle !== undefined) return ofHandle;
  if (run.phase === "handler")
    return unanalysed(
      run,
      { what: "`sink` inside a handler", fix: "call it once, for a field or at the top of a module" },
      allArguments(args),
    );
  const why = "an object that is also reachable from a sink";
  escape(run, allArguments(args), [], { why, span: run.span, reported: false, isSink: true });
  return libraryValue(run, SINK);
}

/**
 * The sink of a handle is a handle whose calls have no reply. They are part of the history, since a socket is no log.
 * That of an absent handle sends nothing, which the send over-approximates.
 */
function sinkOfHandle(run: Activation, target: Value): Value | undefined {
  const sinkOf = (object: LocalObject | HeapObject): Type | undefined => {
    const { handle, callee } = "log" in object ? {} : object;
    if (handle?.kind === "application") return handleType(run.heap, handle.methods, "void");
    const isFunction = callee?.kind === "application" && callee.method === "";
    return isFunction ? handleType(run.heap, { "": "void" }, "void") : undefined;
  };
  const sinks = objectsOf(run, target).map(sinkOf);
  if (!sinks.every((type) => type !== undefined)) return undefined;
  // The first rounds of the analysis have not seen the handles that a collection will hold.
  if (sinks.length === 0) return run.phase === "handler" ? libraryValue(run, SINK) : undefined;
  return run.data(
    run.terms.opaque("the sink of a handle", [peek(run, target)]),
    sinks.reduce((all, type) => union(all, type)),
  );
}

export function callSink(run: Activation, name: string, args: Given): Value {
  run.record({ kind: "sink" });
  // A value from outside the program, such as the stack of an error, holds no state.
  const inside = (value: Value): Value =>
    objectsOf(run, value).some(({ kind }) => kind === "foreign")
      ? mapLeaves(run.terms, value, (leaf) =>
          leaf.kind === "local" ? leaf : { ...leaf, objects: leaf.objects.filter(({ kind }) => kind !== "foreign") },
        )
      : value;
  const hasOptions = name === "console.dir" && ("spread" in args || args.length > 1);
  const printed = allArguments(args).map(inside);
  for (const value of printed) {
    if (isPrimitive(value)) continue;
    const contents = contentsOf(run, value);
    const parts = [...contents.locals, ...contents.objects];
    const lacksText = parts.some(mayLackText);
    if (name === SINK && parts.some(({ kind }) => kind === "function")) {
      run.world.violations.printedFunctions.add(run.span);
      if ([...contents.inner].some(({ kind }) => kind === "function"))
        run.mayThrow("a sink throws if its object calls a function in an argument");
    }
    // The wrapper copies data properties, which runs no code unless V8 formats a stack.
    const code = name === SINK && !lacksText ? undefined : print(run, contents, hasOptions);
    if (name !== SINK && lacksText)
      run.mayThrow("printing an error throws if its name, its message or its stack has no text");
    if (code === undefined) observe(run, value);
    else unanalysed(run, consequence("a log of", code), [value]);
  }
  if (name === SINK) {
    if (allArguments(args).some((value) => isCallback(run, value))) run.world.violations.droppedCallbacks.add(run.span);
    return libraryValue(run, SINK);
  }
  if (mayFailToFormat(run, name, args)) run.mayThrow("formatting throws for some values");
  return run.undefined;
}

/** Another sink is a function too, but the wrapper passes its object on. */
function isCallback(run: Activation, value: Value): boolean {
  const isSink = ({ callee }: HeapObject): boolean => callee?.kind === "library" && callee.name === SINK;
  return objectsOf(run, value).some((object) => object.kind === "function" && !isSink(object));
}

/**
 * Runs the code that printing may run, and names any that the analysis cannot follow. Options may hold callbacks, and
 * ask for all getters.
 */
function print(run: Activation, contents: Contents, hasOptions: boolean): Reason | undefined {
  if (!runPrintedGetters(run, contents, hasOptions)) return "an instance whose getter the console may run";
  return runConversions(run, contents, CONVERSIONS, !hasOptions).code;
}

/** `%j` throws for a bigint, and the other specifiers for an object that has no conversion to a primitive. */
function mayFailToFormat(run: Activation, name: string, args: Given): boolean {
  if (/^console\.(?:time|count)/.test(name)) return !allArguments(args).every(isPrimitive);
  const format = "spread" in args ? undefined : args[0];
  const rest = "spread" in args ? [args.spread] : args.slice(1);
  // The further arguments of these members are options, or a message that may be converted.
  if (["console.table", "console.dir", "console.assert"].includes(name))
    return !rest.every(isPrimitive) || rest.length > (name === "console.assert" ? 1 : 0);
  const text = format && peek(run, format);
  if (format !== undefined && (bitsOf(format) & STRING) === 0) return false;
  if (text?.kind === "literal" && (typeof text.value !== "string" || !text.value.includes("%"))) return false;
  return rest.some((value) => {
    const { bits, locals, objects } = contentsOf(run, value);
    for (const object of objects) assumeClosed(object);
    return ((bits | bitsOf(value)) & BIGINT) !== 0 || [...locals, ...objects].some(mayLackConversion);
  });
}

function mayLackConversion(object: LocalObject | HeapObject): boolean {
  if (object.kind !== "record") return object.kind === "foreign";
  const names =
    "log" in object
      ? object.log.map((entry) => (entry.kind === "put" ? nameOf(entry.key) : undefined))
      : [...object.properties.keys(), ...(object.elements === NOTHING && !object.flags.has("open") ? [] : [undefined])];
  return object.prototype === undefined || names.some((name) => name === undefined || name === "toString");
}
