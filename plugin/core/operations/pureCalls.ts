/**
 * Executes a call of a built-in that only computes a value, reads the clock or draws a random number. From the row in
 * the library table and the possible arguments, it decides the term of the result and whether the call may throw.
 *
 * Exact, with the key `m.id.toLowerCase()`:
 *
 *     @On() open(m: { id: string }) { this.totals.set(m.id.toLowerCase(), 0); }
 *
 * Opaque, because the global expression remembers its last match from one activation to the next:
 *
 *     const DIGITS = /\d+/g;
 *     @On() open(m: { id: string }) { if (DIGITS.test(m.id)) this.totals.set(m.id, 0); }
 */
import { functionOperator, methodOperator, propertyOperator } from "../../model/operator.ts";
import { consequence, withDefaultFix } from "../../model/reason.ts";
import type { Term } from "../../model/term.ts";
import { referentsOf } from "../domain/choices.ts";
import { hasAccessor, hasWellKnownMethod, prototypesOf } from "../domain/classes.ts";
import {
  assumeClosed,
  isAsReceived,
  defaultPrototype,
  isWritten,
  reachable,
  setTypedArrayClass,
  type HeapObject,
} from "../domain/heap.ts";
import { constantOf } from "../domain/terms.ts";
import * as types from "../domain/types.ts";
import {
  ABSENT,
  NOTHING,
  NUMBER,
  pointerTo,
  primitive,
  STRING,
  TYPEOF,
  UNDEFINED,
  union,
  type Type,
} from "../domain/types.ts";
import { bitsOf, isPrimitive, type LocalObject, type Value } from "../domain/values.ts";
import { between } from "../library/operands.ts";
import type { InputRow, CallOperand, CallTest, PureRow, CallResult } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { mayHoldAliases } from "../memory/aliases.ts";
import { dispatch, required } from "../memory/dispatch.ts";
import { many } from "../memory/instantiate.ts";
import { liveEntries } from "../memory/locals.ts";
import { contentsOf, operandTerm, peek, type Contents } from "../memory/observe.ts";
import { noteModified } from "../memory/state.ts";
import { allArguments, type Given } from "./arguments.ts";
import { clone } from "./clones.ts";
import { CONVERSIONS, runConversions, withDateText, type Conversion } from "./conversions.ts";
import { iterator } from "./iteration.ts";
import { allocate } from "./objects.ts";
import { noteComparedCopies } from "./comparedCopies.ts";
import { noteComparison, objectsOf, unanalysed } from "./operators.ts";
import { moveElements, escapeInto } from "./properties.ts";
import { changeInstance } from "./assignments.ts";

/** A call of a pure built-in, with what the analysis knows about its operands. */
interface PureCall {
  readonly row: PureRow;
  /** The name of the row, such as `String.prototype.trim`, and the name in diagnostics, such as `trim`. */
  readonly name: string;
  readonly short: string;
  readonly isMethod: boolean;
  readonly hasSpread: boolean;
  /** The receiver of a method, followed by the arguments. */
  readonly operands: readonly Value[];
  /** The operands that may be objects, and all that each of them holds. */
  readonly objects: readonly Value[];
  readonly contents: readonly Contents[];
  /** The operands in the form that the tests of a row take. */
  readonly described: Parameters<CallTest>;
}

function describeCall(run: Activation, name: string, row: PureRow, receiver: Value, args: Given): PureCall {
  const isMethod = name.includes(".prototype.");
  const short = isMethod ? name.slice(name.lastIndexOf(".") + 1) : name.slice(name.indexOf("#") + 1);
  const hasSpread = "spread" in args;
  const operands = [...(isMethod ? [receiver] : []), ...allArguments(args)].map((value) => run.refine(value));
  const self = describe(run, isMethod ? receiver : run.undefined);
  const listed = hasSpread ? undefined : args.map((arg) => describe(run, arg));
  const each = hasSpread ? { types: describe(run, args.spread).contents ?? new Set<string>() } : undefined;
  // A spread of unknown length may supply several objects, so it counts twice.
  const objects = [...operands, ...(hasSpread ? operands.slice(-1) : [])].filter((value) => !isPrimitive(value));
  const contents = objects.map((value) => contentsOf(run, value));
  return { row, name, short, isMethod, hasSpread, operands, objects, contents, described: [self, listed, each] };
}

/** @param finish Builds the result from its possible kinds and its term. */
export function callPure(
  run: Activation,
  name: string,
  row: PureRow,
  receiver: Value,
  args: Given,
  finish = resultOf,
): Value {
  const call = describeCall(run, name, row, receiver, args);
  const { short, operands, objects, contents, described } = call;
  const [self, listed] = described;
  const conversions = convertOperands(run, call);
  const unknownCode = refuseUnknownCode(run, call, conversions);
  if (unknownCode !== undefined) return unknownCode;

  const local =
    row.local?.(...described) === true ? `\`${short}\`, which depends on the time zone or the locale` : undefined;
  if (local !== undefined) run.record({ kind: "environmentDependence", why: { kind: "zone", what: local } });
  if (row.applies?.(...described) === false) return unanalysed(run, `this call of \`${short}\``, operands);
  const patterns = contents.flatMap((part) => [...part.objects].filter(({ regexp }) => regexp !== undefined));
  const unknownMatch = usePatterns(run, row, patterns, contents, operands);
  if (unknownMatch !== undefined) return unknownMatch;
  const isParsed = row.zoned?.(...described) === true;
  const zoned = local ?? (isParsed ? PARSED_DATE : undefined);
  // The constants of a module, and a `pure` function, must be the same for the senders.
  if (local !== undefined && (run.phase !== "handler" || run.speculates))
    return unanalysed(
      run,
      { what: local, fix: `use a UTC method or the locale "en", or call it in a handler and outside \`pure\`` },
      operands,
    );
  const unknownDate = isParsed ? noteParsedDate(run, operands) : undefined;
  if (unknownDate !== undefined) return unknownDate;

  if (row.total?.(...described) !== true) run.mayThrow(`\`${short}\` throws for some arguments`);
  if ((row.rewinds ?? row.stateful) && patterns.some(({ flags }) => flags.has("frozen")))
    run.mayThrowAnyway("a frozen regular expression may throw when it is used");
  const isOwner = ({ callee }: HeapObject): boolean => callee?.kind === "library" && name.startsWith(`${callee.name}.`);
  if (row.constructs === true && (bitsOf(receiver) !== types.FUNCTION || !objectsOf(run, receiver).every(isOwner)))
    return unanalysed(run, `\`${short}\` on another receiver than its class`, [receiver, ...operands]);
  noteIdentityTests(run, call);

  const observed = operandTerms(run, call);
  const simplified = simplify(run, call, observed);
  if (simplified !== undefined) return simplified;
  const term = termOfCall(run, call, observed);
  const converts = conversions.some((conversion) => conversion.converts);
  const results = (converts ? undefined : row.narrow?.(self, listed)) ?? row.result;
  const isExpressible = zoned === undefined && !converts;
  const resultTerm = isExpressible ? term : run.terms.opaque(zoned ?? "a conversion", [term]);
  const own = withDateText(run, objectsConvertedToText(call), resultTerm);
  const isClone = name === "structuredClone" && run.phase === "handler" && !call.hasSpread;
  const [original] = isClone ? objects : [];
  const result = original === undefined ? finish(run, results, own) : cloneOperand(run, call, original, own);
  if (row.changes === true) {
    // The heap does not relate a part to its whole, which matters only if the two outlive their activation.
    if (run.phase !== "handler" && !isPrimitive(result))
      return unanalysed(run, `\`${short}\` outside a handler`, operands);
    for (const part of objectsOf(run, result)) run.heap.markWritten(part, undefined);
    dispatch(run, required(run, receiver), (instance) => changeInstance(run, instance, term), true);
  }
  return result;
}

/** Runs the `toString`, `valueOf` and `toJSON` methods that the built-in may call on its operands. */
function convertOperands(run: Activation, { row, operands, objects, contents }: PureCall): readonly Conversion[] {
  if (row.compares === true) return [];
  const onlySerialises = row.enumerates === true && objects.length === 1 && !isPrimitive(operands[0] ?? run.undefined);
  return contents.map((part) => runConversions(run, part, onlySerialises ? ["toJSON"] : CONVERSIONS));
}

/** Gives up if the built-in may run code in its operands that the analysis has not followed. */
function refuseUnknownCode(run: Activation, call: PureCall, conversions: readonly Conversion[]): Value | undefined {
  const { row, name, short, isMethod, operands, objects, contents } = call;
  const code = conversions.find((conversion) => conversion.code !== undefined)?.code;
  if (code !== undefined) {
    const [, listed] = call.described;
    const fix = listed?.[1]?.types.has("function") === true ? row.withoutCallback : undefined;
    return unanalysed(run, withDefaultFix(consequence(`\`${short}\` applied to`, code), fix), operands);
  }
  // An unknown replacer or pattern receives the other arguments. Only the methods of strings also pass on their
  // receiver.
  const passed = name.startsWith("String.") ? operands : operands.slice(isMethod ? 1 : 0);
  const passedObjects = passed.flatMap((value) => objectsOf(run, value));
  const unknown = passedObjects.find((object) => object.escape !== undefined)?.escape;
  if (unknown !== undefined && row.compares !== true && objects.length > 1)
    escapeInto(run, passed, run.foreign(unknown));
  const readsByName = row.compares !== true && (row.enumerates !== true || objects.length > 1);
  const inspected = readsByName ? contents.flatMap((part) => [...part.locals, ...part.objects]) : [];
  if (inspected.some(hasAccessor)) return unanalysed(run, `\`${short}\` applied to an object with a getter`, operands);
  if (inspected.some(hasWellKnownMethod))
    return unanalysed(run, `\`${short}\` applied to an object that may be iterable`, operands);
  for (const prototype of inspected.flatMap((object) => prototypesOf(object) ?? [])) noteInspected(run, prototype);
  return undefined;
}

function comparesObjects({ row, objects }: PureCall): boolean {
  return row.compares === true && objects.length > 1;
}

/** Notes the objects whose identity the result may reveal, as that of `jobs.includes(job)` does. */
function noteIdentityTests(run: Activation, call: PureCall): void {
  const { row, contents } = call;
  if (comparesObjects(call)) {
    const sides = contents.map((part) => [...part.objects, ...[...part.locals].map(({ site }) => site)]);
    noteComparison(run, sides);
    const [first = [], second = []] = call.objects.map((value) => objectsOf(run, value));
    // A method compares the elements of its receiver.
    const elements = (sides[0] ?? []).filter((part) => !first.includes(part));
    noteComparedCopies(run, call.isMethod ? elements : first, second);
  }
  if (row.seesCycles === true) {
    const cyclic = contents.flatMap((part) => (part.mayBeCyclic ? [...part.objects].filter(isOnCycle) : []));
    if (cyclic.length > 0) noteComparison(run, [cyclic, cyclic]);
  }
}

/** Reads each operand as a whole. */
function operandTerms(run: Activation, { operands, hasSpread }: PureCall): readonly Term[] {
  return operands.map((value, i) => {
    const term = operandTerm(run, value, true);
    return hasSpread && i === operands.length - 1 ? run.terms.pure("...", [term]) : term;
  });
}

/** Returns the result of a call that needs no term of its own. */
function simplify(run: Activation, { name, operands }: PureCall, [first]: readonly Term[]): Value | undefined {
  if (name === "Math.trunc" && first?.kind === "literal" && typeof first.value === "number")
    return run.constant(Math.trunc(first.value));
  // The rules recognise the key of the current entry by its term, which a needless conversion would hide.
  const [text = run.undefined] = operands;
  const isString = (bitsOf(text) & ~STRING) === 0;
  return name === "String" && first?.kind === "element" && isString ? text : undefined;
}

function termOfCall({ terms }: Activation, call: PureCall, observed: readonly Term[]): Term {
  const { row, name, short, isMethod, operands, objects } = call;
  if (comparesObjects(call)) return terms.opaque("a comparison of objects", observed);
  if (!isMethod) return terms.pure(functionOperator(name.replace("#", ".")), observed);
  // The rules know that `String` is injective, and both spellings must name the same key.
  const isText = short === "toString" && operands.length === 1 && objects.length === 0;
  if (isText) return terms.pure("String", observed);
  return terms.pure(row.getter === true ? propertyOperator(short) : methodOperator(short), observed);
}

/** Lists the objects whose text may show in the result. A method of a date never converts its receiver. */
function objectsConvertedToText({ row, name, contents }: PureCall): readonly HeapObject[] {
  if (row.compares ?? row.isUniversal) return [];
  const converted = name.startsWith("Date.prototype.") ? contents.slice(1) : contents;
  return converted.flatMap((part) => [...part.objects]);
}

function cloneOperand(run: Activation, { contents }: PureCall, original: Value, term: Term): Value {
  // A write to one part of a clone shows in the parts that were identical to it.
  const hasAliases = mayHoldAliases(run, [original]);
  if (hasAliases) run.record({ kind: "comparison" });
  const mayBeCyclic = contents.some((part) => part.mayBeCyclic);
  return clone(run, original, term, { hasAliases, mayBeCyclic });
}

/** Notes that the library can tell the instances of a class from records. `inspect` even prints its name. */
function noteInspected(run: Activation, prototype: HeapObject): void {
  run.heap.flag(prototype, "classTested");
  prototype.flags.add("nameRead");
}

/** Notes the uses of `lastIndex`. Returns an unknown value if a match may depend on an earlier activation. */
function usePatterns(
  run: Activation,
  row: PureRow,
  patterns: readonly HeapObject[],
  contents: readonly Contents[],
  operands: readonly Value[],
): Value | undefined {
  const stateful = patterns.filter(
    ({ regexp }) =>
      regexp?.flags.includes("y") === true || (row.stateful === true && regexp?.flags.includes("g") === true),
  );
  const isStored = contents.some(({ located }) =>
    located.some(({ objects }) => stateful.some((pattern) => objects.includes(pattern))),
  );
  if (isStored || stateful.some(({ origin, regexp }) => origin !== "handler" || regexp?.flags.includes("y") === true)) {
    for (const pattern of stateful) if (pattern.origin === "module") noteModified(run, pattern);
    const why = "a regular expression that remembers its last match between activations";
    return run.phase === "handler" ? run.giveUp(why) : unanalysed(run, why, operands);
  }
  // Only the heap knows that one use of a global expression affects the next, whichever member it is passed to.
  for (const pattern of stateful) run.heap.markWritten(pattern, undefined);
  return undefined;
}

/** Notes a dependence on the time zone. Returns an unknown value during initialisation. */
function noteParsedDate(run: Activation, operands: readonly Value[]): Value | undefined {
  // The author's word covers the text. The date stays known, so that a use of its local time still contradicts that
  // word.
  if (run.speculates)
    run.meetUnknown({
      what: PARSED_DATE,
      fix: "let the `pure` function use only its arguments and the UTC methods of that date",
    });
  else if (run.phase === "handler")
    run.record({
      kind: "environmentDependence",
      why: { kind: "zone", what: PARSED_DATE, fix: "pass the time as a number, or parse it in a `pure` function" },
    });
  else return unanalysed(run, { what: PARSED_DATE, fix: "write it with the suffix `Z`, or as a number" }, operands);
  return undefined;
}

/** Tests whether an object may contain itself. The codec decodes trees. */
function isOnCycle(object: HeapObject): boolean {
  const parts = [object.elements, object.keys, ...object.properties.values()].flatMap(({ objects }) => objects);
  const inner = reachable(parts);
  return inner.has(object) && ![...inner].every(isAsReceived);
}

const PARSED_DATE = "a date that is parsed from a text, which may depend on the time zone";

/** Takes a reading of the clock, or a draw. No replay supplies the inputs of a module, so those are not analysed. */
export function callInput(run: Activation, member: string, row: InputRow, args: Given): Value {
  const name = member.replace(/^crypto[#.]/, "");
  const [first, second] = allArguments(args);
  const apply = (operands: Given): Value | undefined =>
    row.applied && callPure(run, member, row.applied, run.undefined, operands);
  const applied = first && apply(args);
  if (applied !== undefined) return applied;
  if (run.phase === "module") return run.giveUp(`the result of \`${name}()\` from the top level of a module`);
  const isSized = row.bits === "per byte";
  const hasOptions =
    row.bounded === true ? !allArguments(args).every(isPrimitive) : (isSized ? second : first) !== undefined;
  if ("spread" in args || hasOptions)
    return unanalysed(run, `\`${name}\` with options or a callback`, allArguments(args));
  const length = describe(run, first ?? run.undefined);
  const isConstant = between(0, 2 ** 16)(length);
  if (isSized && !isConstant) run.mayThrow(`\`${name}\` throws for some lengths`);
  if (row.bounded === true) {
    // The term of an input does not list the bounds, on which the result depends.
    run.inexact(`\`${name}\`, whose result depends on its bounds`);
    run.mayThrow(`\`${name}\` throws for some bounds`);
  }
  const bitsInBytes = isConstant ? 8 * Number(length.constant?.value) : 0;
  const bits = row.bits === "per byte" ? bitsInBytes : (row.bits ?? 0);
  const gives = row.result === "string" || row.result === "number" ? { gives: row.result } : {};
  const input = { source: row.source, name, bits, ...gives };
  const { term } = run.record({ kind: "input", input, term: run.terms.input(input) });
  const value = resultOf(run, [row.result], term);
  return apply([value]) ?? value;
}

const ITERATORS: readonly CallResult[] = ["matches", "texts", "pairs", "segments"];

/** Returns a value of one of the given kinds. */
export function resultOf(run: Activation, results: readonly CallResult[], term: Term): Value {
  const [only, other] = results;
  if (holdsNow(term)) {
    const date = run.site("instance", "now", (object) =>
      Object.assign(object, { prototype: "Date" }).flags.add("validDate"),
    );
    return run.data(term, pointerTo(date));
  }
  if (only !== undefined && ITERATORS.includes(only))
    return iterator(run, run.data(term, typeOf(run, only)), "values", "iterable");
  if (only !== "strings" || other !== undefined)
    return run.data(term, results.map((result) => typeOf(run, result)).reduce(union, NOTHING));
  return dispatch(run, allocate(run, "array", "strings"), (array) => {
    const texts = many(run, () => [run.data(run.terms.opaque("some element", [term]), primitive(STRING))]);
    moveElements(run, array, [term], texts);
    if (array.kind === "local") array.object.whole = { term, length: array.object.log.length };
    return array;
  });
}

function holdsNow(date: Term): boolean {
  const [time, other] = date.kind === "pure" && date.op === "new Date" ? date.args : [];
  return time?.kind === "opaque" && time.input?.source === "clock" && other === undefined;
}

function typeOf(run: Activation, result: CallResult): Type {
  const array = (tag: string, elements: Type, initialize?: (object: HeapObject) => void): Type =>
    pointerTo(
      run.site("array", tag, (object) => {
        object.elements = elements;
        if (tag === "match" || tag === "matches") object.flags.add("alteredByCodec");
        initialize?.(object);
      }),
    );
  const record = (tag: string, members: Readonly<Record<string, number>>): Type =>
    pointerTo(
      run.site("record", tag, ({ properties }) => {
        for (const [name, bits] of Object.entries(members)) properties.set(name, primitive(bits));
      }),
    );
  if (typeof result === "object" && result.flags !== undefined) {
    // The pattern is not known, so it may have groups.
    const regexp = { pattern: "(", flags: result.flags };
    return pointerTo(run.site("regexp", result.flags, (object) => (object.regexp = regexp)));
  }
  if (typeof result === "object" && result.indexed !== undefined)
    return pointerTo(run.site("bytes", result.instance, (object) => setTypedArrayClass(object, result.instance)));
  if (typeof result === "object")
    return pointerTo(run.site("instance", result.instance, (object) => (object.prototype = result.instance)));
  switch (result) {
    case "null":
      return primitive(types.NULL);
    case "strings":
    case "texts":
      return array("texts", primitive(STRING));
    case "bytes":
      return pointerTo(run.site("bytes"));
    case "buffer":
      return pointerTo(run.site("bytes", "buffer", (object) => (object.prototype = "Buffer")));
    case "data":
      return run.heap.anyData(String(run.site("record", "data").id), run.phase);
    case "json": {
      const type = run.heap.anyData(String(run.site("record", "json").id), run.phase, "json");
      for (const object of type.objects) run.heap.flag(object, "parsed");
      return type;
    }
    case "record": {
      const objects = typeOf(run, "data").objects.filter(({ kind }) => kind === "record");
      // A clone keeps the cycles of its original, so a write to the record may also change a part of it.
      for (const object of objects) run.heap.flag(object, "shared");
      return { bits: 0, objects };
    }
    case "match":
      return array("match", primitive(STRING | UNDEFINED), ({ properties }) => {
        const groups = run.site("record", "groups", (object) => {
          object.prototype = undefined;
          object.elements = primitive(STRING | UNDEFINED);
        });
        properties
          .set("0", primitive(STRING))
          .set("index", primitive(NUMBER | ABSENT))
          .set("input", primitive(STRING | ABSENT));
        const indices = run.heap.anyData("indices", "message");
        for (const { flags } of indices.objects) flags.add("undeclared");
        // This list has `groups` too.
        for (const { kind, flags } of indices.objects)
          if (kind === "array") flags.add("hasNamedProperties").add("alteredByCodec");
        properties.set("indices", union(indices, primitive(ABSENT)));
        properties.set("groups", { bits: UNDEFINED | ABSENT, objects: [groups] });
      });
    case "matches":
      return array("matches", typeOf(run, "match"));
    case "pairs":
      return array(
        "pairs",
        array("pair", NOTHING, ({ properties }) => properties.set("0", primitive(STRING)).set("1", primitive(STRING))),
      );
    case "segments":
      return array(
        "segments",
        record("segment", { segment: STRING, index: NUMBER, input: STRING, isWordLike: types.BOOLEAN | ABSENT }),
      );
    case "parts":
      return array("parts", record("part", { type: STRING, value: STRING }));
    default:
      return primitive(TYPEOF.get(result) ?? 0);
  }
}

/** Describes a value for the tests of a row. */
function describe(run: Activation, given: Value): CallOperand {
  const value = run.refine(given);
  const names = (bits: number, objects: readonly (LocalObject | HeapObject)[]): Set<string> =>
    new Set([
      ...[...TYPEOF].flatMap(([name, all]) =>
        bits & all & types.PRIMITIVE ? [name === "object" ? "null" : name] : [],
      ),
      ...objects.map(typeName),
    ]);
  const objects = referentsOf(run.terms, value);
  const own = names(bitsOf(value), objects);
  if (objects.length === 0) {
    const term = peek(run, value);
    return {
      types: own,
      contents: new Set(),
      ...(term.kind === "literal" && { constant: { value: constantOf(term) } }),
    };
  }
  const { bits, inner, mayBeCyclic, hasHoles } = contentsOf(run, value);
  // An undeclared property could hold a bigint, for which `JSON.stringify` throws.
  for (const object of [...objects, ...inner]) if ("flags" in object) assumeClosed(object);
  const contents = names(bits | (hasHoles ? UNDEFINED : 0), inner);
  const [only] = value.kind === "data" && value.bits === 0 && value.objects.length === 1 ? value.objects : [];
  if ([...objects, ...inner].some(isError)) contents.add("stack");
  const isOpen =
    value.kind === "local" &&
    value.object.kind === "instance" &&
    liveEntries(run, value.object).every(({ kind }) => kind === "put");
  const isValid =
    own.size === 1 && objects.every((date) => "flags" in date && date.flags.has("validDate") && !isWritten(date));
  return {
    types: own,
    contents: mayBeCyclic ? contents.add("cycle") : contents,
    ...only?.regexp,
    ...(objects.every(({ kind }) => kind === "record") && { isRecord: true }),
    ...(isValid && { isValid }),
    ...(isOpen && { isOpen }),
  };
}

/** An instance of the program's own class may be an error too. */
function isError({ prototype }: LocalObject | HeapObject): boolean {
  return typeof prototype === "object" || prototype?.endsWith("Error") === true;
}

/** Only plain data and the instances of plain classes count as `object`, which the rows accept. */
function typeName(object: LocalObject | HeapObject): string {
  const { kind, prototype } = object;
  if ("flags" in object && object.flags.has("isolated")) return "isolated";
  if (typeof prototype === "string" && prototype !== defaultPrototype(kind))
    return prototype.endsWith("Error") ? "error" : prototype;
  if (kind === "record") return prototype === undefined || prototypesOf(object) !== undefined ? "object" : "error";
  return kind === "map" || kind === "set" ? "object" : kind;
}
