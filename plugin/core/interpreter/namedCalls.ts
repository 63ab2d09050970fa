/**
 * Decides whether the result of a call can be described by the name of its function, as in `shard(m.id)`. Such a term
 * is exact however the function computes, and a sender can evaluate it to route a message. That applies to the
 * functions of a module, and to those that `pure` wraps.
 *
 * The key is `shard(m.id)`, because the function uses nothing but its argument:
 *
 *     function shard(id: string) { let sum = 0; for (const c of id) sum += c.charCodeAt(0); return `s${sum % 8}`; }
 *     @On() open(m: { id: string }) { this.totals.set(shard(m.id), 0); }
 *
 * The key has no such name, because the function also reads the clock:
 *
 *     function shard(id: string) { return `s${(id.length + Date.now()) % 8}`; }
 *     @On() open(m: { id: string }) { this.totals.set(shard(m.id), 0); }
 */
import { operatorLabel, type ProtocolFunction } from "../../model/operator.ts";
import { printReason, type Reason } from "../../model/reason.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { prototypesOf } from "../domain/classes.ts";
import { ALWAYS } from "../domain/guard.ts";
import { isWritten, mayBeConstant, reachable, REST, type HeapObject } from "../domain/heap.ts";
import type { Details } from "../domain/terms.ts";
import {
  BIGINT,
  BOOLEAN,
  NOTHING,
  NULLISH,
  NUMBER,
  primitive,
  STRING,
  UNDEFINED,
  union,
  type Type,
} from "../domain/types.ts";
import { bitsOf, isPrimitive, type Closure, type LocalObject, type Value, type Callee } from "../domain/values.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import { mayHoldAliases } from "../memory/aliases.ts";
import { codeWithin, contentsOf, operandTerm, peek } from "../memory/observe.ts";
import { share, summarise } from "../memory/publish.ts";
import { isState, primitiveOf } from "../memory/state.ts";
import { allArguments, type Given, ANY_USE, type ResultUse } from "../operations/arguments.ts";
import { noteView } from "../operations/bytes.ts";
import { isCopy } from "../operations/comparedCopies.ts";
import { unanalysed } from "../operations/operators.ts";
import { mayHaveStack } from "../operations/properties.ts";
import { enter, isSelfContained, type Inline } from "./enter.ts";
import { noteExceptions } from "./pureExceptions.ts";
import { leadsToRole } from "./roleClass.ts";
import type { Event } from "../memory/events.ts";

/** Tests whether the term of a value describes all of it, now and later. */
export function isImmutable(run: Activation, value: Value): boolean {
  if (isPrimitive(value)) return true;
  const { located, objects, locals } = run.probe(() => contentsOf(run, value));
  const isData = ({ kind }: { readonly kind: HeapObject["kind"] }): boolean =>
    !["function", "handle", "iterator", "foreign"].includes(kind);
  return (
    located.every(({ location }) => !isState(run, location)) &&
    [...objects].every((object) => isData(object) && !isWritten(object) && object !== run.instance.root) &&
    [...locals].every((local) => isData(local) && typeof local.prototype !== "object")
  );
}

/**
 * Describes the result of a self-contained call as an uninterpreted function of its arguments, so that equal calls have
 * equal terms. However the function computes it, that term is exact.
 */
function asFunction(
  run: Activation,
  checkpoint: Checkpoint,
  result: Value,
  name: ProtocolFunction,
  args: readonly Term[],
  { mayGive = 0, ...known }: Definition,
): Value {
  const inner = run.log.events.splice(checkpoint.events);
  run.log.events.push(
    ...inner.filter(({ kind }) => kind !== "inexact" && kind !== "accessWithoutPath" && kind !== "pathLost"),
  );
  const type = finished(run, typeOfResult(run, result));
  return run.data(callTerm(run, name, args, { ...known, ...resultKind(type, mayGive) }), type);
}

function typeOfResult(run: Activation, result: Value): Type {
  return isPrimitive(result) ? { bits: bitsOf(result), objects: [] } : summarise(run, result);
}

/** Names the primitive type of a result, and notes whether other values of the arguments may give another. */
function resultKind(type: Type, mayGive: number): Pick<Details, "gives" | "givesOthers"> {
  const gives = (type.bits & NULLISH) === 0 ? primitiveOf(type) : undefined;
  return { ...(gives && { gives }), ...(gives && (mayGive & ~wholeKinds(type.bits)) !== 0 && { givesOthers: true }) };
}

/** Names a call. Without arguments, the name alone would denote the function. */
function callTerm({ terms }: Activation, name: ProtocolFunction, args: readonly Term[], details: Details): Term {
  if (args.length > 0) return terms.pure(name, args, details);
  const display = `${operatorLabel({ op: name, args })}()`;
  return terms.pure({ kind: "callWithoutArguments", callee: name }, [], { ...details, display });
}

/**
 * The facts that hold wherever a call's term appears. Equal calls share one term, and a sender evaluates it without any
 * guard.
 */
type Definition = Pick<Details, "means" | "failsAt" | "partialAt"> & {
  /** The kinds of the results for all values of the arguments. */
  readonly mayGive?: number;
};

/** Finds the first expression at which a call throws outside `pure`, or does more than a function of its arguments. */
function failureIn(run: Activation, checkpoint: Checkpoint): Span | undefined {
  const fails = (event: Event): boolean => event.kind === "throw" && event.site.isPureCall !== true;
  return run.log.since(checkpoint).find((event) => fails(event) || !isSelfContained([event], checkpoint))?.span;
}

/** Describes a call that began at a checkpoint, and that has assumed nothing. */
function definitionOf(run: Activation, checkpoint: Checkpoint, result: Value, args: readonly Term[]): Definition {
  const isExact = run.log.since(checkpoint).every(({ kind }) => kind !== "inexact");
  const means = isExact
    ? meaning(
        run.probe(() => peek(run, result)),
        args,
      )
    : undefined;
  const failsAt = failureIn(run, checkpoint);
  return { ...(means && { means }), ...(failsAt && { failsAt }), mayGive: bitsOf(result) };
}

function wholeKinds(bits: number): number {
  return [BOOLEAN, NUMBER, STRING, BIGINT].reduce((all, kind) => ((bits & kind) === 0 ? all : all | kind), bits);
}

/** Tests whether an argument lacks some values of its primitive type, which may have decided a test inside the call. */
function isNarrow(run: Activation, arg: Value): boolean {
  return (
    isPrimitive(arg) && wholeKinds(bitsOf(arg)) !== bitsOf(arg) && run.probe(() => peek(run, arg)).kind !== "literal"
  );
}

/** Returns the values that a sender may find in a column. It is undefined below an object that is missing. */
function unguardedBits({ columns, terms }: Activation, term: Term): number {
  const parents = term.kind === "payload" ? term.path.map((_, i) => terms.payload(term.path.slice(0, i))) : [];
  const isOptional = parents.some((parent) => ((columns.get(parent) ?? 0) & NULLISH) !== 0);
  return (columns.get(term) ?? 0) | (isOptional ? UNDEFINED : 0);
}

/** Repeats a call without the guard, which may have decided any test inside it. The repetition leaves no events. */
function withoutGuard<T>(
  run: Activation,
  args: readonly Value[],
  call: (args: readonly Value[], checkpoint: Checkpoint) => T,
): T {
  const widened = args.map((arg) => {
    const term = isPrimitive(arg) ? run.probe(() => peek(run, arg)) : undefined;
    if (term === undefined || term.kind === "literal") return arg;
    return run.data(term, primitive(wholeKinds(bitsOf(arg) | unguardedBits(run, term))));
  });
  const [checkpoint, { isUnguarded, speculates, traces, inFunction, steps, endless }] = [run.checkpoint(), run];
  run.control.guard = ALWAYS;
  Object.assign(run, { isUnguarded: true, speculates: true, traces: false, inFunction: true });
  const found = call(widened, checkpoint);
  Object.assign(run, { isUnguarded, speculates, traces, inFunction, steps, endless });
  run.rewind(checkpoint);
  return found;
}

/**
 * Describes a call, begun at a checkpoint, that may not end for some arguments. A sender has no guard, and survives an
 * exception but no endless loop. If nothing can have stopped the handler, it makes every call that the senders of its
 * own messages make.
 */
function partialCall(run: Activation, checkpoint: Checkpoint, terms: readonly Term[]): Definition {
  const isProtected =
    !checkpoint.guard.facts.isEmpty ||
    run.log.events.slice(0, checkpoint.events).some(({ kind }) => kind === "throw") ||
    terms.some((term) => (unguardedBits(run, term) & NULLISH) !== 0);
  return isProtected ? { failsAt: run.span } : { partialAt: run.span };
}

/** Tests whether some code, begun at a checkpoint and at a count of endless loops, may not end. */
function mayHang(run: Activation, checkpoint: Checkpoint, endless: number): boolean {
  return run.endless > endless || run.log.since(checkpoint).some(({ kind }) => kind === "opaque");
}

/**
 * Describes a sender's call of a `pure` function. The author's word covers only arguments of the declared types: for
 * others, the call may not end, or may be no function of its arguments.
 */
function sendersCall(
  run: Activation,
  declaredAt: Span,
  args: Given,
  call: (args: Given) => Value,
): { readonly isPartial: boolean; readonly mayGive: number } {
  // Inside a repetition, the arguments have all their values already.
  const isGeneral =
    run.isUnguarded || (run.control.guard.facts.isEmpty && !allArguments(args).some((arg) => isNarrow(run, arg)));
  return withoutGuard(run, "spread" in args ? [] : args, (any, checkpoint) => {
    const [given, { endless }] = ["spread" in args ? args : any, run];
    const isDeclared = areDeclared(run, declaredAt, given);
    if (isDeclared && isGeneral) return { isPartial: false, mayGive: 0 };
    const result = call(given);
    const isAnalysed = run.log.since(checkpoint).every(({ kind }) => kind !== "opaque");
    const isPartial =
      !isDeclared && (mayHang(run, checkpoint, endless) || !isSelfContained(run.log.since(checkpoint), checkpoint));
    return { isPartial, mayGive: isAnalysed ? bitsOf(result) : 0 };
  });
}

function areDeclared(run: Activation, declaredAt: Span, args: Given): boolean {
  return (
    !("spread" in args) &&
    run.probe(() => args.every((arg, i) => run.world.fitsParameter(run, declaredAt, i, run.refine(arg))))
  );
}

/** Bytes that a function has filled are final once it returns. */
function finished(run: Activation, { bits, objects }: Type): Type {
  const copy = ({ prototype, elements }: HeapObject): HeapObject =>
    run.site("bytes", `result ${JSON.stringify([prototype, elements.bits])}`, (object) =>
      Object.assign(object, { prototype, elements }),
    );
  return {
    bits,
    objects: objects.map((object) => (object.kind === "bytes" && isWritten(object) ? copy(object) : object)),
  };
}

/** Expresses the result of a function of one argument in terms of the whole payload, which stands for that argument. */
function meaning(result: Term, [argument, ...others]: readonly Term[]): Term | undefined {
  const replace = (term: Term): Term | undefined => {
    if (term === argument) return { kind: "payload", path: [] };
    if (term.kind !== "pure") return term.kind === "literal" ? term : undefined;
    // A meaning may replace the call in any handler, and only the handler that makes a partial call protects its
    // senders.
    if (term.partialAt !== undefined) return undefined;
    const args = term.args.flatMap((arg) => replace(arg) ?? []);
    return args.length === term.args.length ? { ...term, args } : undefined;
  };
  return argument === undefined || argument.kind === "literal" || others.length > 0 ? undefined : replace(result);
}

/** Calls a function of a module, and names the result after it if the call is self-contained. */
export function callNamed(
  run: Activation,
  inline: Inline,
  closure: Closure,
  name: ProtocolFunction,
  args: Given,
  usage: ResultUse,
): Value {
  const [checkpoint, before, { endless }] = [run.checkpoint(), run.inFunction, run];
  const isFunction = !("spread" in args) && args.every((arg) => isImmutable(run, arg));
  run.inFunction = true;
  const result = enter(run, inline, closure, run.undefined, args, usage);
  run.inFunction = before;
  const events = run.log.since(checkpoint);
  const mayBeNamed = isFunction && run.control.reachable && run.phase !== "module";
  if (!mayBeNamed || !isSelfContained(events, checkpoint)) return result;
  const isExact = events.every(({ kind }) => kind !== "inexact");
  const isNew =
    !isPrimitive(result) &&
    result.kind === "data" &&
    result.objects.every(({ origin, kind }) => origin === run.phase && kind === "bytes");
  if (!isPrimitive(result) && !isNew) return result;
  const terms = args.map((arg) => operandTerm(run, arg, false));
  // A type guard, or another function that only looks at the discriminant, is a constant for each variant.
  const isDecided = peek(run, result).kind === "literal" && terms.some((term) => holdsDiscriminant(run, term));
  const compares = run.inComparator && args.length > 1;
  const saysMoreThanName = (): boolean => isDecided || compares || isTransparent(peek(run, result), args, terms);
  if (isExact && saysMoreThanName()) return result;
  const failsAt = failureIn(run, checkpoint);
  const describe = (start: Checkpoint, value: Value, count: number): Definition => ({
    ...(run.endless > count && partialCall(run, checkpoint, terms)),
    ...definitionOf(run, start, value, terms),
  });
  const isGuarded = !checkpoint.guard.facts.isEmpty;
  const own = isGuarded ? undefined : describe(checkpoint, result, endless);
  const needsRepetition = !run.isUnguarded && (isGuarded || args.some((arg) => isNarrow(run, arg)));
  const repeat = (anyValues: readonly Value[], start: Checkpoint): Definition => {
    const count = run.endless;
    return describe(start, enter(run, inline, closure, run.undefined, anyValues, ANY_USE), count);
  };
  const general = needsRepetition ? withoutGuard(run, args, repeat) : {};
  // The messages of this handler lack the values for which only the repetition fails, but those of another may have
  // them.
  const { failsAt: failure, partialAt = failure, mayGive = 0 } = general;
  const known = own === undefined ? general : { ...own, ...(partialAt && { partialAt }), mayGive };
  return asFunction(run, checkpoint, result, name, terms, { ...known, ...(failsAt && { failsAt }) });
}

/** Tests for a part of the message that contains the property by which the running variant was chosen. */
function holdsDiscriminant({ variant }: Activation, term: Term): boolean {
  if (term.kind !== "payload" || variant === undefined) return false;
  return term.path.every((name, i) => name === variant.path[i]);
}

/**
 * Tests whether a result says more than the name of its function would: it is a column or a constant, it is a compound
 * key, or the function has picked it from a whole message.
 */
function isTransparent(result: Term, args: readonly Value[], terms: readonly Term[]): boolean {
  // Senders can evaluate few operations with a regular expression, but they can call the function that contains them.
  const isPlainForm = (term: Extract<Term, { readonly kind: "pure" }>): boolean =>
    (pureForm(term)?.kind ?? "pattern") !== "pattern";
  const isExpressible = (term: Term): boolean =>
    term.kind === "pure"
      ? isPlainForm(term) && term.args.every(isExpressible)
      : term.kind !== "opaque" && term.kind !== "element" && term.kind !== "record";
  if (!isExpressible(result)) return false;
  // A constant result may hold only for the types at this call, and another call of the function would not compare.
  if (result.kind !== "pure") return result.kind !== "literal" || terms.every(({ kind }) => kind === "literal");
  const form = pureForm(result)?.kind;
  const isWhole = (term: Term, i: number): boolean =>
    args[i]?.kind === "local" || (term.kind === "payload" && term.path.length === 0);
  const isCompoundKey = form === "template" || form === "tuple" || result.op === "JSON.stringify";
  return isCompoundKey || terms.some(isWhole);
}

/**
 * Calls the result of `pure(f)`. If `f` cannot be analysed, the author's word counts for its result and for the absence
 * of effects, but not for its exceptions; see pureExceptions.ts.
 */
export function callTrusted(
  run: Activation,
  callInner: (args: Given, usage?: ResultUse) => Value,
  { inner, injective, result: declared, declaredAt }: Extract<Callee, { kind: "trusted" }>,
  name: ProtocolFunction,
  args: Given,
  usage: ResultUse,
): Value {
  const [checkpoint, { speculates, traces, endless }] = [run.checkpoint(), run];
  const termsOf = (): readonly Term[] =>
    allArguments(args).map((arg) =>
      "spread" in args ? run.terms.pure("...", [operandTerm(run, arg, true)]) : operandTerm(run, arg, true),
    );
  [run.speculates, run.traces] = [true, false];
  const result = callInner(args, usage);
  [run.speculates, run.traces] = [speculates, traces];
  const events = run.log.since(checkpoint);
  const isFollowed = events.every(({ kind }) => kind !== "opaque");
  // The author's word holds for the original, but the function may read the name of the class, which differs in a
  // component.
  if (!isFollowed && leadsToRole(run, [inner, ...allArguments(args)]))
    run.instance.leaked ??= {
      why: {
        what: "a `pure` function that cannot be analysed and can reach the role",
        fix: "pass it only the values that it needs",
      },
      span: run.span,
    };
  const isAnalysed = isFollowed && run.control.reachable;
  const hasState = allArguments(args).some((arg) => !isImmutable(run, arg));
  // Reads of the arguments are listed below if the function is not analysed. Any other access contradicts the author.
  const excused: readonly Event["kind"][] =
    !isAnalysed && hasState ? ["opaque", "read", "accessWithoutPath"] : ["opaque"];
  const seen = events.filter(({ kind }) => !excused.includes(kind));
  if (!isSelfContained(seen, checkpoint) || (isAnalysed && hasState)) return result;
  // The author's word does not cover code that runs after the call, and the type of the result cannot describe it.
  const thrown = isFollowed
    ? run.control.exits.slice(checkpoint.exits).flatMap((exit) => (exit.target === undefined ? exit.value : []))
    : [];
  const outcomes =
    isFollowed && run.phase === "handler" ? [result, ...thrown].filter((outcome) => !isPrimitive(outcome)) : [];
  const code = outcomes.map((outcome) => codeOf(run, outcome)).find((found) => found !== undefined);
  if (code !== undefined) return unanalysed(run, `${printReason(code)} in the result of a \`pure\` function`, outcomes);
  const errors = thrown.map((error) => summarise(run, error));
  const type = isAnalysed ? typeOfResult(run, result) : declared;
  const hasLoop = mayHang(run, checkpoint, endless);
  run.rewind(checkpoint);
  // The term of an enclosing function hides this one, so that function learns of the loop from the count.
  run.endless = endless + (hasLoop && !areDeclared(run, declaredAt, args) ? 1 : 0);
  const hasFunction = (arg: Value): boolean => !isPrimitive(arg) && codeWithin(contentsOf(run, arg)) !== undefined;
  if (allArguments(args).some(hasFunction))
    return unanalysed(
      run,
      {
        what: "a function that is passed to a `pure` function",
        fix: "move the callback into the function that `pure` wraps, and pass only data",
      },
      allArguments(args),
    );
  const terms = termsOf();
  noteExceptions(run, inner, events, terms);
  for (const error of errors) mayThrowValue(run, error, terms);
  const { isPartial, mayGive } = sendersCall(run, declaredAt, args, callInner);
  const limits = isPartial ? partialCall(run, checkpoint, terms) : {};
  // Code that was not analysed may test the class and the identity of any part of its arguments.
  const inspected = isAnalysed ? [] : allArguments(args).filter((arg) => !isPrimitive(arg));
  const parts = inspected.map((arg) => contentsOf(run, arg)).flatMap(({ locals, objects }) => [...locals, ...objects]);
  if (parts.some(mayHaveStack))
    return unanalysed(run, "an error that is passed to a `pure` function, which may read its `stack`", inspected);
  notePassed(run, parts);
  const compares = mayHoldAliases(run, inspected);
  if (compares) run.record({ kind: "comparison" });
  const fresh = isAnalysed ? finished(run, type) : withAliases(run, type, summarise(run, inner), allArguments(args));
  // The author's word covers only arguments of the declared types: a template does not tell 1 from "1".
  const isInjective = injective && areDeclared(run, declaredAt, args);
  const term = callTerm(run, name, terms, { injective: isInjective, ...resultKind(fresh, mayGive), ...limits });
  return run.data(
    compares ? run.terms.opaque("a `pure` function of objects that may be identical", [term]) : term,
    fresh,
  );
}

/** Adds an exit for the value of a `throw` statement in a `pure` function, which a caller may catch. */
function mayThrowValue(run: Activation, error: Type, args: readonly Term[]): void {
  const unknown = (): Term => run.terms.opaque("an exception of a `pure` function", args);
  const [value, { span }] = [run.data(unknown(), error), run];
  run.supposing(unknown(), false, () =>
    run.control.exits.push({ target: undefined, guard: run.control.guard, value, span }),
  );
}

/** Notes that unanalysed code has received these objects, and may have tested their classes and identities. */
function notePassed(run: Activation, objects: readonly (LocalObject | HeapObject)[]): void {
  for (const prototype of objects.flatMap((object) => prototypesOf(object) ?? []))
    run.heap.flag(prototype, "classTested");
  for (const object of objects) {
    const { witnesses } = "site" in object ? object.site : object;
    witnesses.passedAt ??= run.span;
    if (!("site" in object) && isCopy(object)) run.instance.hasPassedCopy = true;
  }
}

/** Names a local function or iterator that a value holds, also as a getter or a method. */
function codeOf(run: Activation, value: Value): Reason | undefined {
  const contents = run.probe(() => contentsOf(run, value));
  const locals = [...contents.locals].filter(({ kind }) => kind === "function" || kind === "iterator");
  return codeWithin({ ...contents, locals: new Set(locals), objects: new Set() });
}

function isTypedArray({ kind }: HeapObject): boolean {
  return kind === "bytes";
}

/** An unanalysed function may return parts of its arguments, as one that finds an element does. */
function withAliases(run: Activation, result: Type, callee: Type, args: readonly Value[]): Type {
  const own = [...reachable(result.objects)].filter(({ flags }) => flags.has("pureResult"));
  const given = own.length === 0 ? [] : args.filter((arg) => !isPrimitive(arg)).map((arg) => summarise(run, arg));
  const parts = [...reachable(given.flatMap(({ objects }) => objects))];
  const aliasesOf = ({ objects }: Type): Type => ({
    bits: 0,
    objects: parts.filter(({ kind }) => objects.some((object) => object.kind === kind)),
  });
  // An undeclared property may hold any part. That matters for the parts that change, which initialisation cannot know
  // yet.
  const changing = { bits: 0, objects: parts.filter((part) => run.phase !== "handler" || isWritten(part)) };
  for (const object of own) {
    object.pureSources = [callee, { bits: 0, objects: parts.filter(mayBeConstant) }].reduce(
      union,
      object.pureSources ?? NOTHING,
    );
    if (object.flags.has("open") && changing.objects.length > 0) {
      run.heap.add(object, REST, changing);
      share(run, changing);
    }
    if (run.phase === "module") run.heap.flag(object, "pureResultInModule");
    for (const [name, type] of [...object.properties, [undefined, object.elements] as const])
      if (aliasesOf(type).objects.length > 0) run.heap.add(object, name, aliasesOf(type));
    run.heap.addKeys(object, aliasesOf(object.keys));
    if (isTypedArray(object)) noteView(run, parts.filter(isTypedArray));
  }
  share(run, aliasesOf({ bits: 0, objects: own }));
  return union(result, aliasesOf(result));
}
