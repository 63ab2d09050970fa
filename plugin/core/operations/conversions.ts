/**
 * Runs the methods of the author's classes that the library calls while it converts, serialises or prints an object,
 * and decides whether they are harmless.
 *
 * Inexact, because `toJSON` only reads:
 *
 *     class Price { cents = 0; toJSON() { return this.cents / 100; } }
 *     @On() quote(m: {}) { this.last = JSON.stringify(new Price()); }
 *
 * Opaque, because `toJSON` writes, and the analysis does not know how often it runs:
 *
 *     class Price { shown = 0; toJSON() { return this.shown++; } }
 *     @On() quote(m: {}) { this.last = JSON.stringify(new Price()); }
 */
import type { Reason } from "../../model/reason.ts";
import type { Term } from "../../model/term.ts";
import { computesText, hasComputedName, prototypesOf } from "../domain/classes.ts";
import { isIsolated, type HeapObject } from "../domain/heap.ts";
import { pointerTo, primitive, STRING, type Type } from "../domain/types.ts";
import { isPrimitive, valuesOf, type LocalObject, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { branch, isReachable } from "../memory/branches.ts";
import { nameOf } from "../memory/locals.ts";
import { codeWithin, contentsOf, observe, type Contents } from "../memory/observe.ts";

export const TO_PRIMITIVE: readonly string[] = ["toString", "valueOf"];
export const CONVERSIONS: readonly string[] = [...TO_PRIMITIVE, "toJSON"];

/** `converts` is set if a method may have run. `code` names an object whose code the analysis could not follow. */
export interface Conversion {
  readonly converts: boolean;
  readonly code?: Reason;
}

/** The methods that are running. One that converts an instance of its own class is not followed. */
const running = new Set<HeapObject>();

/**
 * Runs each of these methods of each instance within a value, under an unknown condition. The library calls them in any
 * order and any number of times, so they must change nothing. The caller reads the whole value, which covers the cells
 * of the instances.
 *
 * @param skipsFunctions The library calls no function unless it is one of these methods, and its text reaches only a
 * log.
 */
export function runConversions(
  run: Activation,
  contents: Contents,
  names: readonly string[],
  skipsFunctions = false,
): Conversion {
  // A timer converts to its number, which differs between processes, and by which any code could clear it.
  if (!skipsFunctions && [...contents.objects].some(({ kind }) => kind === "timeout"))
    return { converts: false, code: "a timer" };
  const all = [...contents.locals, ...contents.objects];
  // An unknown value may be a function, which then receives its holder as `this`.
  const hasUnknown = [...contents.objects].some((object) => object.kind === "foreign" && !isIsolated(object));
  if (hasUnknown && all.some((holder) => mayOwnMethod(holder, names)))
    return { converts: false, code: "an object that may have an unknown method" };
  if (all.some(hasComputedName)) return { converts: false, code: "an instance of a class whose `name` is an object" };
  const code = codeWithin(contents);
  if (code === undefined) return { converts: false };
  const isHarmless = (object: LocalObject | HeapObject): boolean =>
    object.kind === "function"
      ? skipsFunctions && typeof object.prototype !== "object" && !all.some((holder) => mayOwnMethod(holder, names))
      : object.kind !== "accessor" && object.kind !== "iterator";
  if (run.phase !== "handler" || !all.every(isHarmless)) return { converts: false, code };
  let converts = false;
  for (const object of all.filter(({ kind, prototype }) => kind !== "function" && typeof prototype === "object")) {
    const chain = prototypesOf(object) ?? errorPrototypesOf(object);
    const methods = chain?.flatMap(({ properties }) => names.flatMap((name) => properties.get(name)?.objects ?? []));
    const receiver = receiverFor(run, object);
    if (methods?.every((method) => onlyReads(run, method, receiver, contents)) !== true) return { converts, code };
    converts ||= methods.length > 0;
  }
  return { converts };
}

function receiverFor(run: Activation, object: LocalObject | HeapObject): Value {
  return "log" in object
    ? { kind: "local", object }
    : run.data(run.terms.opaque("some instance", []), pointerTo(object));
}

/**
 * The inherited members that Node reads to print an instance, besides its conversions. The first four tell a URL. A
 * test compares the list with Node.
 */
export const PRINTED_MEMBERS: readonly string[] = ["href", "protocol", "auth", "path", "constructor"];

/**
 * Runs the getters of classes that printing a value may run, and returns false unless they all only read.
 *
 * @param isAll The options of the call may ask for every getter.
 */
export function runPrintedGetters(run: Activation, contents: Contents, isAll = false): boolean {
  return [...contents.locals, ...contents.objects].every((object) =>
    printedGettersOf(object, isAll).every(
      (getter) => run.phase === "handler" && onlyReads(run, getter, receiverFor(run, object), contents),
    ),
  );
}

function printedGettersOf(object: LocalObject | HeapObject, isAll: boolean): readonly HeapObject[] {
  const inherited = (prototypesOf(object) ?? []).flatMap(({ properties }) => [...properties]);
  const printed = inherited.filter(([name]) => isAll || PRINTED_MEMBERS.includes(name));
  const accessors = printed.flatMap(([, { objects }]) => objects).filter(({ kind }) => kind === "accessor");
  return accessors.flatMap(({ properties }) => properties.get("get")?.objects ?? []);
}

function errorPrototypesOf(object: LocalObject | HeapObject): readonly HeapObject[] | undefined {
  const chain = prototypesOf(object, (base) => base?.endsWith("Error") === true);
  return chain?.some(computesText) === true ? undefined : chain;
}

function mayOwnMethod(object: LocalObject | HeapObject, names: readonly string[]): boolean {
  return mayOwnObject(object, names, ({ kind }) => kind === "function" || kind === "foreign");
}

/** Tests whether one of some own properties may hold an object. In the heap, only the matching objects count. */
export function mayOwnObject(
  object: LocalObject | HeapObject,
  names: readonly string[],
  matches: (held: HeapObject) => boolean,
): boolean {
  if (object.kind !== "record" && object.kind !== "function" && object.kind !== "array") return false;
  const holds = (type: Type | undefined): boolean => type?.objects.some(matches) === true;
  if (!("log" in object)) {
    const hasNames = object.kind !== "array" || object.flags.has("hasNamedProperties");
    return (hasNames && holds(object.elements)) || names.some((name) => holds(object.properties.get(name)));
  }
  return object.log.some((entry) => {
    if (entry.kind === "spread") return entry.source.objects.some((source) => mayOwnObject(source, names, matches));
    const name = entry.kind === "put" ? nameOf(entry.key) : undefined;
    const mayHaveName = name === undefined || names.includes(name);
    return object.kind !== "array" && mayHaveName && !valuesOf(entry).every(isPrimitive);
  });
}

function onlyReads(run: Activation, method: HeapObject, receiver: Value, outer: Contents): boolean {
  if (method.kind !== "function" || running.has(method)) return false;
  const { terms } = run;
  const checkpoint = run.checkpoint();
  const why = "a conversion that calls a method of a class";
  const hidden: Reason[] = [];
  run.inexact(why);
  run.mayThrowAnyway("a conversion may throw");
  running.add(method);
  const convert = (): Value => {
    const key = run.data(terms.unknown("the key of an instance"), primitive(STRING));
    const callee = run.data(terms.pure({ kind: "conversion", id: method.id }, []), pointerTo(method));
    const result = run.world.call(run, callee, receiver, [run.anyOf([key, run.undefined], [])]);
    if (!isReachable(run) || isPrimitive(result)) return run.undefined;
    // The library converts the parts of the result too. Those of the original value are covered.
    const inner = contentsOf(run, result);
    const locals = new Set([...inner.locals].filter((part) => !outer.locals.has(part)));
    const objects = new Set([...inner.objects].filter((part) => !outer.objects.has(part)));
    const code = codeWithin({ ...inner, locals, objects });
    if (code !== undefined) hidden.push(code);
    observe(run, result);
    return run.undefined;
  };
  try {
    branch(run, terms.unknown(why), convert, () => run.undefined);
  } finally {
    running.delete(method);
  }
  return hidden.length === 0 && !run.log.since(checkpoint).some((event) => changes(event, checkpoint.creationTime));
}

function changes(event: Event, creationTime: number): boolean {
  if (event.kind === "assign") return event.binding.creationTime <= creationTime;
  if (event.kind === "mutate" || event.kind === "mutateWithoutWrite") return event.object.creationTime <= creationTime;
  return event.kind === "accessWithoutPath" ? event.writes : ["effect", "input", "continuation"].includes(event.kind);
}

const DATE_TEXT = "the text of a date, which depends on the time zone";

/**
 * Describes the result of an operation that may convert some objects to text. No sender may evaluate it if one is a
 * date. A `pure` function has the author's word that a value of the type `any` is none.
 */
export function withDateText(run: Activation, objects: Iterable<HeapObject>, term: Term): Term {
  const isDate = ({ prototype, flags }: HeapObject): boolean =>
    prototype === "Date" && !(run.speculates && flags.has("untyped"));
  if (![...objects].some(isDate)) return term;
  run.record({ kind: "environmentDependence" });
  return run.phase === "module"
    ? run.meetUnknown({ what: DATE_TEXT, fix: "use `toISOString`" }).term
    : run.terms.opaque(DATE_TEXT, [term]);
}
