/**
 * Executes the operators, tests and conversions of the language. It decides the term of each result, what a test tells
 * about its operand, and whether the operation may throw.
 *
 * Exact and unable to throw, because both operands are numbers:
 *
 *     @On() split(m: { sum: number; parts: number }) { this.last = String(m.sum / m.parts); }
 *
 * May throw, because a bigint cannot be divided by zero:
 *
 *     @On() split(m: { sum: bigint; parts: bigint }) { this.last = String(m.sum / m.parts); }
 */
import { consequence, type Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { flatten, leavesOf } from "../domain/choices.ts";
import { constantOf } from "../domain/terms.ts";
import * as types from "../domain/types.ts";
import {
  ANY,
  BIGINT,
  BOOLEAN,
  NULLISH,
  NUMBER,
  PRIMITIVE,
  primitive,
  STRING,
  TRUTHY,
  TYPEOF,
} from "../domain/types.ts";
import { bitsOf, isPrimitive, type Closure, type Data, type LocalReference, type Value } from "../domain/values.ts";
import type { BinaryOperator, UnaryOperator } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import { nullishTest } from "../memory/dispatch.ts";
import { contentsOf, operandTerm, peek } from "../memory/observe.ts";
import { escape } from "../memory/publish.ts";
import { inspect } from "../memory/state.ts";
import { ancestryOf } from "../domain/classes.ts";
import { isOfModule, mayCoincide, type HeapObject } from "../domain/heap.ts";
import { columnsIn, noteComparedCopies } from "./comparedCopies.ts";
import { runConversions, TO_PRIMITIVE, withDateText } from "./conversions.ts";

/** Makes a handler opaque if a value may come from unanalysed code. */
export function checkKnown(run: Activation, value: Value): void {
  if ((bitsOf(value) & ANY) !== ANY) return;
  const objects = leavesOf(run.terms, value).flatMap((leaf) => (leaf.kind === "data" ? leaf.objects : []));
  inspect(
    run,
    objects.filter(({ kind }) => kind === "foreign"),
    undefined,
  );
}

/**
 * Gives up on a construct that may do anything with these values. `cause` is other code that the diagnostic blames.
 */
export function unanalysed(run: Activation, why: Reason, values: readonly Value[], cause?: Span): Data {
  escape(run, values, [], { why, span: run.span, reported: run.phase === "handler" });
  return run.giveUp(why, run.span, { cause });
}

/**
 * Returns the condition that a value lies within `bits`. `ofLeaf` gives it for an alternative that its type does not
 * decide.
 */
export function test(run: Activation, given: Value, bits: number, ofLeaf: (leaf: Data) => Term): Term {
  const { terms } = run;
  const value = run.refine(given);
  checkKnown(run, value);
  const own = bitsOf(value);
  if ((own & bits) === 0 || (own & ~bits) === 0) return terms.literal((own & bits) !== 0);
  if (value.kind === "local") return terms.literal(true);
  const narrowing = { whenTrue: bits, whenFalse: ANY & ~bits };
  if (value.kind === "data" || value.size === 0) {
    const leaf = flatten(terms, value);
    const result = ofLeaf(leaf);
    terms.imply(result, { subject: leaf.term, ...narrowing });
    return result;
  }
  const [yes, no] = [value.yes, value.no].map((side, i) =>
    run.supposing(value.on, i === 1, () => test(run, side, bits, ofLeaf)),
  );
  const result = terms.select(value.on, yes ?? value.on, no ?? value.on);
  terms.imply(result, { subject: value.identity, ...narrowing, given: run.control.guard.conjuncts });
  return result;
}

/** Returns a term that is truthy exactly if the value is. */
export function truth(run: Activation, value: Value): Term {
  return test(run, value, TRUTHY, ({ term }) => term);
}

export function boolean(run: Activation, term: Term): Data {
  return term.kind === "literal" ? run.constant(constantOf(term)) : run.data(term, primitive(BOOLEAN));
}

/**
 * Returns a value as an operand: an object is read as a whole, and counts as the string that it converts to.
 *
 * @param isNumeric The operation takes the time of a date, and not its text. An array still joins the texts of its
 * dates.
 */
export function operand(run: Activation, given: Value, isNumeric = false): Data {
  const value = run.refine(given);
  if (value.kind !== "local" && isPrimitive(value)) return flatten(run.terms, value);
  const contents = contentsOf(run, value);
  const { code, converts } = runConversions(run, contents, TO_PRIMITIVE);
  const printed = isNumeric && (bitsOf(value) & types.ARRAY) === 0 ? [] : contents.objects;
  const term =
    code === undefined
      ? withDateText(run, printed, operandTerm(run, value, true))
      : unanalysed(run, consequence("a conversion of", code), [value]).term;
  // A record may have its own `toString` property, or no prototype.
  const others = [...contents.objects].filter(
    ({ prototype, flags }) => prototype !== "Date" || flags.has("alteredByCodec"),
  );
  if ([...contents.locals, ...others].some(({ kind }) => kind !== "array" && kind !== "bytes")) {
    run.mayThrow("converting an object to a primitive may throw");
  }
  if (converts) return run.data(run.terms.opaque("a conversion", [term]), primitive(PRIMITIVE));
  return run.data(term, primitive((bitsOf(value) & PRIMITIVE) | STRING));
}

export function toText(run: Activation, value: Value): Data {
  const data = operand(run, value);
  if (isPrimitive(value) && (data.bits & ~STRING) === 0) return data;
  return run.data(run.terms.pure("String", [data.term]), primitive(STRING));
}

export function unary(run: Activation, operator: UnaryOperator, value: Value): Data {
  const { terms } = run;
  if (operator === "!") return boolean(run, terms.not(truth(run, value)));
  if (operator === "string") return toText(run, value);
  if (operator === "typeof") {
    checkKnown(run, value);
    // The heap represents every value of the library as a function.
    const objects = objectsOf(run, value);
    if (objects.some(isNamespaceObject)) {
      const isOnly = bitsOf(value) === types.FUNCTION && objects.every(isKnownObject);
      return isOnly ? run.constant("object") : run.giveUp("`typeof` on a value that may be a namespace of the library");
    }
    const names = [...TYPEOF].filter(([, bits]) => (bitsOf(value) & bits) !== 0).map(([name]) => name);
    if (names.length === 1) return run.constant(names[0]);
    return { ...run.data(terms.pure("typeof", [peek(run, value)]), primitive(STRING & TRUTHY)), typeOf: value };
  }
  const data = operand(run, value, true);
  const { term } = data;
  const bits = (data.bits & BIGINT ? BIGINT : 0) | (data.bits & ~BIGINT ? NUMBER : 0);
  switch (operator) {
    case "numeric":
      return (data.bits & ~(NUMBER | BIGINT)) === 0
        ? data
        : run.data(bits === NUMBER ? terms.pure("+", [term]) : terms.opaque("a conversion", [term]), primitive(bits));
    case "++":
    case "--": {
      const step = operator === "++" ? 1 : -1;
      const next =
        bits === (NUMBER | BIGINT)
          ? terms.opaque("a step", [term])
          : terms.pure("+", [term, terms.literal(bits === BIGINT ? BigInt(step) : step)]);
      return run.data(next, primitive(bits));
    }
    case "-":
      if (term.kind === "literal" && typeof term.value === "number") return run.constant(-term.value);
      return run.data(terms.pure("-", [term]), primitive(bits));
    case "+":
      if (bits & BIGINT) run.mayThrow("unary `+` throws for a bigint");
      return run.data(terms.pure("+", [term]), primitive(NUMBER));
    case "~":
      return run.data(terms.pure("~", [term]), primitive(bits));
  }
}

function isNamespaceObject({ callee }: HeapObject): boolean {
  const isNamespace = callee?.kind === "library" && callee.row.class === "namespace";
  return isNamespace && typeof Reflect.get(globalThis, callee.name) !== "function";
}

/** The other namespaces include the classes of packages. */
function isKnownObject({ callee }: HeapObject): boolean {
  if (callee?.kind !== "library" || callee.row.class !== "namespace") return false;
  return callee.name.endsWith("#") || typeof Reflect.get(globalThis, callee.name) === "object";
}

export function binary(run: Activation, operator: BinaryOperator, left: Value, right: Value): Data {
  const { terms } = run;
  switch (operator) {
    case "===":
    case "==":
      return boolean(run, equality(run, operator, left, right));
    case "!==":
    case "!=":
      return boolean(run, terms.not(equality(run, operator === "!==" ? "===" : "==", left, right)));
    case "instanceof":
      return boolean(run, instanceTest(run, left, right));
    default:
  }
  const [a, b] = [operand(run, left, operator !== "+"), operand(run, right, operator !== "+")];
  const term = terms.pure(operator, [a.term, b.term]);
  if (isOrdering(operator)) {
    const [x, y] = [numberOf(a.term), numberOf(b.term)];
    if (x === undefined || y === undefined) return boolean(run, term);
    return run.constant({ "<": x < y, ">": x > y, "<=": x <= y, ">=": x >= y }[operator]);
  }
  const isText = operator === "+" && ((a.bits | b.bits) & STRING) !== 0;
  const [x, y] = operator === "+" ? [a.bits & ~STRING, b.bits & ~STRING] : [a.bits, b.bits];
  const areBigints = (x & BIGINT) !== 0 && (y & BIGINT) !== 0;
  const mixes = (first: number, second: number): boolean => (first & BIGINT) !== 0 && (second & ~BIGINT) !== 0;
  const areMixed = mixes(x, y) || mixes(y, x);
  const constant = b.term.kind === "literal" ? Number(constantOf(b.term)) : NaN;
  const isSafe =
    operator === "/" || operator === "%" ? Boolean(constant) : operator !== ">>>" && constant >= 0 && constant <= 1024;
  if (areMixed) run.mayThrow(`\`${operator}\` throws for a bigint and a number`);
  else if (areBigints && !isSafe && ["/", "%", "**", "<<", ">>", ">>>"].includes(operator))
    run.mayThrow(`\`${operator}\` on bigints throws for some operands`);
  const bits =
    (isText ? STRING : 0) | (areBigints ? BIGINT : 0) | ((x & ~BIGINT) !== 0 && (y & ~BIGINT) !== 0 ? NUMBER : 0);
  return bits === 0 ? run.fail(`\`${operator}\` throws for these operands`) : run.data(term, primitive(bits));
}

function isOrdering(operator: BinaryOperator): operator is "<" | ">" | "<=" | ">=" {
  return ["<", ">", "<=", ">="].includes(operator);
}

function numberOf(term: Term): number | undefined {
  return term.kind === "literal" && typeof term.value === "number" ? term.value : undefined;
}

function equality(run: Activation, operator: "===" | "==", left: Value, right: Value): Term {
  const { terms } = run;
  const isConstant = (value: Value): value is Data =>
    value.kind === "data" && value.term.kind === "literal" && value.objects.length === 0;
  const [subject, other] = isConstant(left) && !isConstant(right) ? [right, left] : [left, right];
  const constant = isConstant(other) && other.term.kind === "literal" ? constantOf(other.term) : NaN;
  const compare = (term: Term): Term => terms.pure(operator, [term, peek(run, other)]);
  if (constant === undefined || constant === null) {
    return operator === "=="
      ? test(run, subject, NULLISH, (leaf) => nullishTest(run, leaf))
      : test(run, subject, bitsOf(other), ({ term }) => compare(term));
  }
  if (typeof constant === "string" && subject.kind === "data" && subject.typeOf !== undefined) {
    return test(run, subject.typeOf, TYPEOF.get(constant) ?? 0, ({ term }) => compare(terms.pure("typeof", [term])));
  }
  checkKnown(run, left);
  checkKnown(run, right);
  const areObjects = !isPrimitive(left) && !isPrimitive(right);
  // One column of the message is one object, however often it has been copied before.
  const isSameTerm = left.kind === "data" && right.kind === "data" && left.term === right.term;
  const isOneColumn = isSameTerm && left.term.kind === "payload";
  if (areObjects) {
    noteComparison(run, isOneColumn ? [] : [left, right].map((side) => objectsOf(run, side)));
    noteComparedCopies(run, objectsOf(run, left), objectsOf(run, right), columnsIn(run, left, right));
  }
  if (operator === "===" && (bitsOf(left) & bitsOf(right)) === 0) return terms.literal(false);
  if (isConstant(subject) && isConstant(other) && subject.term.kind === "literal") {
    const own = constantOf(subject.term);
    if (operator === "===" || typeof own === typeof constant) return terms.literal(own === constant);
  }
  const [a, b] = [subject, other].map((value) => (operator === "==" ? operand(run, value).term : peek(run, value)));
  if (a === undefined || b === undefined || areObjects)
    return terms.opaque(
      "a comparison of objects",
      [a, b].filter((term) => term !== undefined),
    );
  const result = terms.pure(operator, [a, b]);
  if (operator === "===" && isConstant(other) && isPrimitive(subject))
    terms.imply(result, { subject: a, whenTrue: other.bits, whenFalse: ANY });
  return result;
}

/** Lists the heap objects that describe a value. */
export function objectsOf(run: Activation, value: Value): readonly HeapObject[] {
  return leavesOf(run.terms, value).flatMap((leaf) => (leaf.kind === "local" ? [leaf.object.site] : leaf.objects));
}

/** Records a comparison by identity, and marks the objects that may occur on two of its sides. */
export function noteComparison(run: Activation, sides: readonly (readonly HeapObject[])[]): void {
  run.record({ kind: "comparison" });
  const constants = run.phase === "handler" ? sides.flat().filter(isOfModule) : [];
  for (const object of sides.flat()) {
    const occurs = (side: readonly HeapObject[]): boolean => side.some((other) => mayCoincide(object, other));
    if (sides.filter(occurs).length < 2) continue;
    if (constants.some((constant) => mayCoincide(object, constant)))
      object.witnesses.comparedWithConstantAt ??= run.span;
    if (object.witnesses.comparedAt !== undefined) continue;
    object.witnesses.comparedAt = run.span;
    run.heap.version += 1;
  }
}

/** Notes that code can tell the instances of a prototype from records. */
export function noteClassTest(run: Activation, prototype: Value): void {
  for (const object of objectsOf(run, prototype)) run.heap.flag(object, "classTested");
}

function instanceTest(run: Activation, value: Value, type: Value): Term {
  checkKnown(run, value);
  checkKnown(run, type);
  const [only] = type.kind === "data" && type.objects.length === 1 ? type.objects : [];
  if (only?.callee?.kind === "library" && only.callee.name === "Array") return isArray(run, value);
  // Only an error can change its prototype, so exactly the functions inherit from `Function.prototype`.
  if (only?.callee?.kind === "library" && only.callee.name === "Function")
    return equality(run, "===", unary(run, "typeof", value), run.constant("function"));
  // Such an object either throws, or has a `Symbol.hasInstance` that receives the left operand.
  if (objectsOf(run, type).some(({ kind }) => kind !== "function" && kind !== "foreign"))
    return unanalysed(run, "`instanceof` with a right side that may be no class", [value, type]).term;
  // The application may pass an instance for a record of the same shape.
  const mayBeArgument = objectsOf(run, value).some(
    ({ origin, flags }) => origin === "constructor" && (flags.has("open") || flags.has("untyped")),
  );
  for (const prototype of objectsOf(run, type).flatMap(
    ({ properties }) => properties.get("prototype")?.objects ?? [],
  )) {
    run.heap.flag(prototype, "classTested");
    if (mayBeArgument) prototype.flags.add("injectedPrototype");
    for (const object of objectsOf(run, value)) object.witnesses.testedAt ??= run.span;
  }
  // A class may define `Symbol.hasInstance`, which makes it escape, and its subclasses inherit that method.
  const patched = ancestryOf(run.terms, type).filter((ancestor) => ancestor.escape !== undefined);
  inspect(run, objectsOf(run, type), "prototype");
  inspect(run, patched, undefined);
  const custom = patched[0]?.escape;
  if (custom !== undefined) escape(run, [value], [], custom);
  if (mayBeRole(run, value))
    return run.giveUp("`instanceof` on the role itself, whose components are other classes").term;
  if (bitsOf(type) !== types.FUNCTION || !leavesOf(run.terms, type).every(isClass))
    run.mayThrow("`instanceof` throws unless its right side is a class");
  return isPrimitive(value)
    ? run.terms.literal(false)
    : run.terms.opaque("a test of a class", [peek(run, value), peek(run, type)]);
}

function isClass(leaf: Data | LocalReference): boolean {
  const constructs = (closure: Closure | undefined): boolean => closure?.code().target !== undefined;
  if (leaf.kind === "local") return constructs(leaf.object.closure);
  return leaf.objects.every(({ callee }) =>
    callee?.kind === "library"
      ? Object.hasOwn(Object(Reflect.get(globalThis, callee.name)) as object, "prototype")
      : callee?.kind === "closure" && constructs(callee.closure),
  );
}

/** Tests whether a value may be an instance of a role, also while its constructor runs. */
export function mayBeRole(run: Activation, value: Value): boolean {
  return prototypesOf(run, value).some((prototype) => typeof prototype === "object" && isRolePrototype(run, prototype));
}

export function isRolePrototype(run: Activation, prototypes: readonly HeapObject[]): boolean {
  const { roles, globals } = run.world;
  const classes = roles.flatMap((slot) => objectsOf(run, globals.get(slot)?.value ?? run.never));
  return classes.some(({ properties }) =>
    properties.get("prototype")?.objects.some((prototype) => prototypes.includes(prototype)),
  );
}

/** Lists the prototype of each object that a value may be: objects of the program, a library class, or none. */
export function prototypesOf(run: Activation, value: Value): readonly (readonly HeapObject[] | string | undefined)[] {
  return leavesOf(run.terms, value).flatMap((leaf) => {
    if (leaf.kind === "data")
      return leaf.objects.map(({ prototype }) => (typeof prototype === "object" ? prototype.objects : prototype));
    const { prototype } = leaf.object;
    return [typeof prototype === "object" ? objectsOf(run, prototype) : prototype];
  });
}

export function isArray(run: Activation, value: Value): Term {
  if (objectsOf(run, value).some(isNamespaceObject)) return run.giveUp("a test of a namespace of the library").term;
  return test(run, value, types.ARRAY, ({ term }) => run.terms.pure("Array.isArray", [term]));
}
