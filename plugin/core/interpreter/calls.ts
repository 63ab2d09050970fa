/**
 * Calls. A function is inlined at each call. A recursive call, and a function that has been inlined very often, use one
 * generic execution instead, whose arguments cover those of all the calls.
 */
import { pureForm } from "../../model/pureForm.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf, samePath } from "../domain/choices.ts";
import { ALWAYS } from "../domain/guard.ts";
import { isWritten, reachable, type Callee, type HeapObject } from "../domain/heap.ts";
import { ARRAY, NULLISH, primitive, union, type Type } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Closure, type Data, type Value } from "../domain/values.ts";
import { LIBRARY_FILE } from "../ir/ir.ts";
import type { ModelRow, Row } from "../library/row.ts";
import { findRow } from "../library/table.ts";
import type { Activation, Event, Mark } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { codeWithin, contentsOf, operandTerm, peek } from "../memory/observe.ts";
import { closuresOf, share, summarise } from "../memory/publish.ts";
import { inspect, isState, primitiveOf, useEscaped } from "../memory/state.ts";
import { Widened } from "../memory/widening.ts";
import { allArguments, argumentAt, restFrom, type Given } from "../operations/arguments.ts";
import { callLibrary } from "../operations/libraryCalls.ts";
import { allocate } from "../operations/objects.ts";
import { objectsOf, unanalysed } from "../operations/operators.ts";
import { kindOf, load, unanalysedQuietly } from "../operations/properties.ts";
import { send } from "../operations/rivenCalls.ts";
import { callResolver } from "./asynchronous.ts";

/** Executes a function's body. `target` is `new.target`. */
export type Inline = (run: Activation, closure: Closure, receiver: Value, args: Given, target?: Value) => Value;

function calleeOf(one: Case): Callee | undefined {
  if (one.kind === "data") return one.objects[0]?.callee;
  return one.object.closure && { kind: "closure", closure: one.object.closure };
}

/** Applies an operation to each function that a value may be. */
function eachCallee(
  run: Activation,
  value: Value,
  operands: readonly Value[],
  apply: (callee: Callee, one: Case) => Value,
): Value {
  const { discards, awaits } = run;
  if ((bitsOf(run.refine(value)) & ~NULLISH) === 0)
    return unanalysed(run, "a call of a function that is not known", operands);
  return dispatch(run, required(run, value), (one) => {
    const [object] = one.kind === "data" ? one.objects : [];
    if (object?.escape !== undefined) {
      const unknown = useEscaped(run, object.escape);
      unanalysedQuietly(run, operands, unknown);
      return unknown;
    }
    if (object !== undefined) inspect(run, [object], "call");
    const callee = calleeOf(one);
    [run.discards, run.awaits] = [discards, awaits];
    return callee === undefined
      ? run.fail("the value may not be a function, and then this throws")
      : apply(callee, one);
  });
}

export function call(run: Activation, inline: Inline, value: Value, receiver: Value, args: Given): Value {
  return eachCallee(run, value, [receiver, ...allArguments(args)], (callee, one) => {
    const self = run.refine(receiver);
    const name = one.kind === "data" ? one.objects[0]?.name : undefined;
    switch (callee.kind) {
      case "send":
        return send(run, callee.message, self, args);
      case "resolver":
        return one.kind === "data" ? callResolver(run, callee, one, argumentAt(run, args, 0)) : run.never;
      case "library":
        return callRow(run, inline, callee.name, callee.row, self, args);
      case "trusted":
        return callTrusted(
          run,
          inline,
          callee,
          name ?? `pure ${String(one.kind === "data" && one.objects[0]?.id)}`,
          args,
        );
      case "closure": {
        const { kind, isAsync } = callee.closure.code();
        if (kind === "base" || kind === "derived") return run.fail("a class throws if it is called without `new`");
        // A term that names an async function would denote the promise, and not the awaited value.
        return name === undefined || isAsync === true || bitsOf(self) !== run.undefined.bits
          ? enter(run, inline, callee.closure, self, args)
          : callNamed(run, inline, callee.closure, name, args);
      }
    }
  });
}

export function construct(run: Activation, inline: Inline, value: Value, args: Given, target?: Value): Value {
  [run.discards, run.awaits] = [false, false];
  return eachCallee(run, value, allArguments(args), (callee, one) => {
    const role = target?.kind === "data" && target.objects[0] === run.role?.target ? run.role?.class : undefined;
    const prototype = (): Value => load(run, role ?? target ?? one, run.constant("prototype"));
    const kind = callee.kind === "closure" ? callee.closure.code().kind : undefined;
    if (callee.kind === "closure" && (kind === "base" || kind === "derived")) {
      const self = kind === "base" ? allocate(run, "record", "instance", prototype()) : run.undefined;
      return enter(run, inline, callee.closure, self, args, target ?? one);
    }
    const name = callee.kind === "library" ? `new ${callee.name}` : undefined;
    const row = name === undefined ? undefined : findRow(name);
    const isError = row?.class === "memory" && row.primitive === "error";
    if (name === undefined || row === undefined)
      return unanalysed(run, name === undefined ? "`new` on a function that is not a class" : `\`${name}\``, [
        one,
        ...allArguments(args),
      ]);
    if (target === undefined) return callRow(run, inline, name, row, run.undefined, args);
    return isError
      ? callLibrary(run, name, row, run.undefined, args, prototype())
      : unanalysed(run, "a class that extends a class of the library", allArguments(args));
  });
}

const models = new Map<string, Closure>();

function callRow(run: Activation, inline: Inline, name: string, row: Row, receiver: Value, args: Given): Value {
  if (row.class === "memory" && row.primitive === "call") {
    const rest = "spread" in args ? { spread: restFrom(run, args, 1) } : args.slice(1);
    const result = call(run, inline, receiver, argumentAt(run, args, 0), rest);
    // The term of a method names only the member, so it denotes the receiver's own method.
    const isBorrowed = objectsOf(run, receiver).some(
      ({ callee }) => callee?.kind === "library" && callee.row.class === "pure" && callee.name.includes(".prototype."),
    );
    if (!isBorrowed || !run.reachable) return result;
    return isPrimitive(result)
      ? run.data(run.terms.opaque("a borrowed method", [peek(run, result)]), primitive(bitsOf(result)))
      : run.giveUp("a borrowed method that returns an object");
  }
  const hasCallback = allArguments(args).some((arg) => arg.kind !== "choice" && kindOf(arg) === "function");
  if (row.class === "pure" && row.withCallback !== undefined && hasCallback)
    return callModel(run, inline, row.withCallback, { class: "model" }, receiver, args);
  return row.class === "model"
    ? callModel(run, inline, name, row, receiver, args)
    : callLibrary(run, name, row, receiver, args);
}

function callModel(
  run: Activation,
  inline: Inline,
  name: string,
  { term }: ModelRow,
  receiver: Value,
  args: Given,
): Value {
  const { model } = run.world.program;
  const closure = models.get(name) ?? { code: () => model(name), bindings: new Map() };
  models.set(name, closure);
  const result = enter(run, inline, closure, receiver, args);
  const operands = [receiver, ...allArguments(args)];
  // The term names the method of an array, which another receiver may have borrowed.
  const isOpaque =
    bitsOf(receiver) === ARRAY && result.kind === "local" && result.object.log.some(({ kind }) => kind !== "append");
  if (term !== undefined && isOpaque && !("spread" in args) && operands.every((operand) => isImmutable(run, operand))) {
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

/** Tests whether the term of a value describes all of it, now and later. */
function isImmutable(run: Activation, value: Value): boolean {
  if (isPrimitive(value)) return true;
  const { placed, objects, locals } = run.probe(() => contentsOf(run, value));
  const isData = ({ kind }: { readonly kind: HeapObject["kind"] }): boolean =>
    kind !== "function" && kind !== "handle" && kind !== "iterator" && kind !== "foreign";
  return (
    placed.every(({ place }) => !isState(run, place)) &&
    [...objects].every((object) => isData(object) && !isWritten(object) && object !== run.instance.root) &&
    [...locals].every((local) => isData(local) && typeof local.prototype !== "object")
  );
}

/** Tests whether some code has neither observed nor changed anything outside itself. */
function isQuiet(events: readonly Event[], { born }: Mark): boolean {
  return events.every((event) => {
    if (event.kind === "assign") return event.binding.born > born;
    if (event.kind === "mutate") return event.object.born > born;
    // The arguments of a function that is named in terms are immutable, so it reaches a handler's object only by creating it.
    if (event.kind === "touch") return event.objects.every(({ origin }) => origin === "handler" || origin === "module");
    // A term gives the content of an argument, and not its identity.
    return !["effect", "read", "opaque", "input", "continues", "comparison"].includes(event.kind);
  });
}

/**
 * Describes the result of a quiet call as an uninterpreted function of its arguments, so that equal calls have equal terms.
 * However the function computes it, that term is exact.
 */
function asFunction(
  run: Activation,
  mark: Mark,
  result: Value,
  name: string,
  args: readonly Term[],
  injective: boolean,
): Value {
  const inner = run.events.splice(mark.events);
  const isExact = inner.every(({ kind }) => kind !== "inexact");
  const term = run.probe(() => peek(run, result));
  run.events.push(...inner.filter(({ kind }) => kind !== "inexact" && kind !== "touch" && kind !== "lose"));
  const summary = isPrimitive(result) ? { bits: bitsOf(result), objects: [] } : summarise(run, result);
  const type = finished(run, summary);
  const gives = (type.bits & NULLISH) === 0 ? primitiveOf(type) : undefined;
  const means = isExact && !injective && !isConstrained(run, args) ? meaning(term, args) : undefined;
  return run.data(run.terms.pure(name, args, { injective, ...(gives && { gives }), ...(means && { means }) }), type);
}

/** Tests whether the guard or the variant says anything about arguments. A result may then hold for this call alone. */
function isConstrained({ terms, guard, variant }: Activation, args: readonly Term[]): boolean {
  const own = terms.leaves(args, () => true);
  const known = [...guard.conjuncts.map(({ term }) => term), ...(variant ? [terms.payload(variant.path)] : [])];
  const overlap = (a: Term, b: Term): boolean =>
    a.kind === "payload" && b.kind === "payload" ? a.path.every((name, i) => name === (b.path[i] ?? name)) : a === b;
  // The condition of a state-dependent guard, such as `this.seen.has(key)`, does not constrain the key.
  return terms.leaves(known, () => true).some((leaf) => own.some((one) => overlap(leaf, one)));
}

/** Bytes that a function has filled are final once it returns. */
function finished(run: Activation, { bits, objects }: Type): Type {
  const copy = ({ prototype }: HeapObject): HeapObject =>
    run.site("bytes", prototype === "Buffer" ? "buffer result" : "result", (object) => (object.prototype = prototype));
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
    const args = term.args.flatMap((arg) => replace(arg) ?? []);
    return args.length === term.args.length ? { ...term, args } : undefined;
  };
  return argument === undefined || argument.kind === "literal" || others.length > 0 ? undefined : replace(result);
}

function callNamed(run: Activation, inline: Inline, closure: Closure, name: string, args: Given): Value {
  const [mark, before] = [run.mark(), run.inFunction];
  const isFunction = !("spread" in args) && args.every((arg) => isImmutable(run, arg));
  run.inFunction = true;
  const result = enter(run, inline, closure, run.undefined, args);
  run.inFunction = before;
  const events = run.since(mark);
  if (!isFunction || !run.reachable || run.phase === "module" || !isQuiet(events, mark)) return result;
  const isExact = events.every(({ kind }) => kind !== "inexact");
  const isNew =
    !isPrimitive(result) &&
    result.kind === "data" &&
    result.objects.every(({ origin, kind }) => origin === run.phase && kind === "bytes");
  if (!isPrimitive(result) && !isNew) return result;
  const terms = args.map((arg) => operandTerm(run, arg, false));
  // A type guard, or another function that only looks at the discriminant, is a constant for each variant.
  const isDecided =
    peek(run, result).kind === "literal" &&
    terms.some(
      (term) =>
        term.kind === "payload" &&
        term.path.every((name, i) => name === run.variant?.path[i]) &&
        run.variant !== undefined,
    );
  return isExact && (isDecided || isTransparent(peek(run, result), args, terms))
    ? result
    : asFunction(run, mark, result, name, terms, false);
}

/**
 * Tests whether a result says more than the name of its function would: it is a column or a constant, it is a compound key,
 * or the function has picked it from a whole message.
 */
function isTransparent(result: Term, args: readonly Value[], terms: readonly Term[]): boolean {
  const isExpressible = (term: Term): boolean =>
    term.kind === "pure"
      ? pureForm(term.name, term.args.length) !== undefined && term.args.every(isExpressible)
      : term.kind !== "opaque" && term.kind !== "element" && term.kind !== "record";
  if (!isExpressible(result)) return false;
  // A constant result may hold only for the types at this call, and another call of the function would not compare.
  if (result.kind !== "pure") return result.kind !== "literal" || terms.every(({ kind }) => kind === "literal");
  const form = pureForm(result.name, result.args.length)?.kind;
  const isWhole = (term: Term, i: number): boolean =>
    args[i]?.kind === "local" || (term.kind === "payload" && term.path.length === 0);
  return form === "template" || form === "tuple" || result.name === "JSON.stringify" || terms.some(isWhole);
}

/** Calls the result of `pure(f)`. The author's word counts for exceptions, and for all of `f` if it cannot be analysed. */
function callTrusted(
  run: Activation,
  inline: Inline,
  { inner, injective, result: declared }: Extract<Callee, { kind: "trusted" }>,
  name: string,
  args: Given,
): Value {
  const [mark, { speculates, traces }] = [run.mark(), run];
  const termsOf = (): readonly Term[] =>
    allArguments(args).map((arg) =>
      "spread" in args ? run.terms.pure("...", [operandTerm(run, arg, true)]) : operandTerm(run, arg, true),
    );
  if (closuresOf(run, inner).some(({ code }) => code().isAsync === true))
    return call(run, inline, inner, run.undefined, args);
  [run.speculates, run.traces] = [true, false];
  const result = call(run, inline, inner, run.undefined, args);
  [run.speculates, run.traces] = [speculates, traces];
  const events = run.since(mark);
  const isAnalysed = events.every(({ kind }) => kind !== "opaque") && run.reachable;
  const hasState = allArguments(args).some((arg) => !isImmutable(run, arg));
  // Reads of the arguments are listed below if the function is not analysed. Any other access contradicts the author.
  const seen = events.filter(
    ({ kind }) => kind !== "opaque" && (isAnalysed || !hasState || (kind !== "read" && kind !== "touch")),
  );
  if (!isQuiet(seen, mark) || (isAnalysed && hasState)) {
    run.events.push(...run.events.splice(mark.events).filter((event) => event.kind !== "throw" || event.explicit));
    return result;
  }
  const type = !isAnalysed
    ? declared
    : isPrimitive(result)
      ? { bits: bitsOf(result), objects: [] }
      : summarise(run, result);
  run.rewind(mark);
  if (isAnalysed && events.some((event) => event.kind === "throw" && event.explicit))
    run.mayThrow("this function throws for some arguments");
  const hasFunction = (arg: Value): boolean => !isPrimitive(arg) && codeWithin(contentsOf(run, arg)) !== undefined;
  if (allArguments(args).some(hasFunction))
    return unanalysed(run, "a function that is passed to a `pure` function", allArguments(args));
  const terms = termsOf();
  const fresh = isAnalysed ? finished(run, type) : withAliases(run, type, allArguments(args));
  const gives = (fresh.bits & NULLISH) === 0 ? primitiveOf(fresh) : undefined;
  return run.data(run.terms.pure(name, terms, { injective, ...(gives && { gives }) }), fresh);
}

/** An unanalysed function may return parts of its arguments, as one that finds an element does. */
function withAliases(run: Activation, result: Type, args: readonly Value[]): Type {
  const own = [...reachable(result.objects)].filter(({ origin }) => origin === "restored");
  const given = own.length === 0 ? [] : args.filter((arg) => !isPrimitive(arg)).map((arg) => summarise(run, arg));
  const parts = [...reachable(given.flatMap(({ objects }) => objects))];
  const aliasesOf = ({ objects }: Type): Type => ({
    bits: 0,
    objects: parts.filter(({ kind }) => objects.some((object) => object.kind === kind)),
  });
  for (const object of own) {
    for (const [name, type] of [...object.properties, [undefined, object.elements] as const])
      if (aliasesOf(type).objects.length > 0) run.heap.add(object, name, aliasesOf(type));
  }
  share(run, aliasesOf({ bits: 0, objects: own }));
  return union(result, aliasesOf(result));
}

/** One execution of a function that stands for many calls. */
interface Generic {
  /** The receiver, then the arguments. Each is the one value that all calls pass, or a set of values. */
  readonly operands: (Value | Widened)[];
  readonly result: Widened;
  /** The values that the function throws. A `try` around any of the calls needs their types. */
  readonly thrown: Widened;
  throwsAt: Span | undefined;
  isRunning: boolean;
  recurs: boolean;
  hasGrown: boolean;
  isQuiet: boolean;
  mayThrow: boolean;
  /** The last event of the execution. If a loop has taken it back, the execution no longer counts. */
  witness: Event | undefined;
}

interface Calls {
  readonly active: { readonly closure: Closure; readonly instruction: object }[];
  readonly counts: Map<object, number>;
  readonly generics: Map<Closure, Generic>;
}

const callsOf = new WeakMap<Activation, Calls>();

/** A function is inlined this often in any case, and without limit as long as the activation is small. */
const [MAX_INLINED, SMALL_ACTIVATION, MAX_DEPTH] = [16, 5000, 80];

function enter(run: Activation, inline: Inline, closure: Closure, receiver: Value, args: Given, target?: Value): Value {
  const calls: Calls = callsOf.get(run) ?? { active: [], counts: new Map(), generics: new Map() };
  callsOf.set(run, calls);
  const { active, counts, generics } = calls;
  const code = closure.code();
  const count = (counts.get(code) ?? 0) + 1;
  counts.set(code, count);
  if (active.length > MAX_DEPTH)
    return unanalysed(run, "calls that are nested too deeply", [receiver, ...allArguments(args)]);
  const isModel = code.span.file === LIBRARY_FILE;
  const hasCallback = allArguments(args).some((arg) => arg.kind === "local" && arg.object.closure !== undefined);
  // A cycle with many call sites would otherwise be unrolled along every order of them.
  const isLarge =
    run.steps > SMALL_ACTIVATION &&
    !isModel &&
    !hasCallback &&
    target === undefined &&
    code.rest === undefined &&
    !("spread" in args);
  const recurs =
    generics.get(closure)?.isRunning === true ||
    active.some((one) => one.closure === closure && (isLarge || one.instruction === run.instruction));
  const isCommon =
    !isModel && !hasCallback && count > MAX_INLINED && run.steps > SMALL_ACTIVATION && capturesOnlyConstants(closure);
  // A generic execution has a fixed number of arguments, and creates no instance.
  const isFixed = target === undefined && code.rest === undefined && !("spread" in args);
  if (recurs && !isFixed && !isModel)
    return unanalysed(run, `${code.name}, which calls itself in this way`, [receiver, ...allArguments(args)]);
  active.push({ closure, instruction: run.instruction });
  const isGeneric = ((recurs && !(isModel && hasCallback)) || isCommon) && isFixed && !("spread" in args);
  const result = isGeneric
    ? callGeneric(run, inline, generics, closure, [receiver, ...args])
    : inline(run, closure, receiver, args, target);
  active.pop();
  return result;
}

/** A closure holds all variables in its scope, but uses only those that it mentions. */
function capturesOnlyConstants({ code, bindings }: Closure): boolean {
  return code().mentions.every((slot) => !bindings.has(slot) || bindings.get(slot)?.settled === true);
}

function callGeneric(
  run: Activation,
  inline: Inline,
  generics: Map<Closure, Generic>,
  closure: Closure,
  operands: readonly Value[],
): Value {
  const { terms } = run;
  const known = generics.get(closure);
  const isValid =
    known !== undefined &&
    (known.isRunning ||
      (known.witness !== undefined &&
        run.events.includes(known.witness) &&
        [closure, ...closuresIn(run, operands)].every(capturesOnlyConstants)));
  const generic: Generic = isValid
    ? known
    : {
        operands: [],
        result: new Widened(),
        thrown: new Widened(),
        throwsAt: undefined,
        isRunning: false,
        recurs: false,
        hasGrown: true,
        isQuiet: true,
        mayThrow: false,
        witness: undefined,
      };
  generics.set(closure, generic);
  const inputs = operands.map((operand) => peek(run, operand));
  const why = `${closure.code().name}, which calls itself or is called very often`;
  const unknown = (): Term => terms.opaque(why, inputs);
  const boundary = { born: 0, varies: () => true, after: 0, scope: undefined };
  const count = Math.max(operands.length, generic.operands.length);
  for (let i = 0; i < count; i += 1) {
    const operand = operands[i] ?? run.undefined;
    const before = generic.operands[i] ?? (isValid ? run.undefined : undefined);
    if (
      (before === undefined && isKept(operand)) ||
      (before !== undefined && !(before instanceof Widened) && isSame(before, operand))
    )
      generic.operands[i] = operand;
    else {
      const values = before instanceof Widened ? before : new Widened();
      const added = before instanceof Widened || before === undefined ? [operand] : [before, operand];
      generic.operands[i] = values;
      for (const value of added)
        generic.hasGrown =
          values.add(run, value, {
            ...boundary,
            varies: (key) => key.kind !== "literal" && !inputs.includes(key) && key.kind !== "payload",
          }) || generic.hasGrown;
    }
  }
  generic.recurs ||= generic.isRunning;
  if (generic.isRunning) run.mayThrow(`${closure.code().name} is recursive and may overflow the stack`);
  else if (generic.hasGrown) execute(run, inline, generics, generic, closure, unknown);
  else if (generic.mayThrow) run.mayThrow(`${closure.code().name} throws for some arguments`);
  if (
    !generic.isQuiet ||
    closure.bindings.size > 0 ||
    operands.some((operand) => operand.kind === "local" && operand.object.closure !== undefined)
  )
    run.inexact(why);
  const { throwsAt: span } = generic;
  if (span !== undefined) {
    const value = generic.thrown.value(run, unknown, run.scope);
    run.supposing(unknown(), false, () => run.exits.push({ target: undefined, guard: run.guard, value, span }));
  }
  return generic.result.value(run, unknown, run.scope);
}

function closuresIn({ terms }: Activation, values: readonly Value[]): readonly Closure[] {
  return values
    .flatMap((value) => leavesOf(terms, value))
    .flatMap((leaf) => (leaf.kind === "local" ? (leaf.object.closure ?? []) : []));
}

/** A local object is summarised, because its content may differ between the calls. A function has no content. */
function isKept(value: Value): boolean {
  return value.kind === "data" || (value.kind === "local" && value.object.closure !== undefined);
}

function isSame(a: Value, b: Value): boolean {
  if (a.kind === "local") return b.kind === "local" && a.object === b.object;
  const hasSameType = (x: Data, y: Data): boolean =>
    (y.bits & ~x.bits) === 0 && y.objects.every((object) => x.objects.includes(object));
  return (
    a.kind === "data" &&
    b.kind === "data" &&
    a.term === b.term &&
    hasSameType(a, b) &&
    samePath(a.place?.path ?? [], b.place?.path ?? [])
  );
}

/** Runs a function until its operands and its result cover all recursive calls. No fact about the caller is assumed. */
function execute(
  run: Activation,
  inline: Inline,
  generics: Map<Closure, Generic>,
  generic: Generic,
  closure: Closure,
  unknown: () => Term,
): void {
  const mark = run.mark();
  generic.isRunning = true;
  const { traces } = run;
  run.traces = false;
  while (generic.hasGrown) {
    generic.hasGrown = false;
    [run.guard, run.reachable, run.discards, run.awaits] = [ALWAYS, true, false, false];
    run.assume(unknown(), false);
    const [receiver = run.undefined, ...args] = generic.operands.map((one) =>
      one instanceof Widened ? one.value(run, unknown, run.scope) : one,
    );
    const result = inline(run, closure, receiver, args);
    const boundary = {
      born: 0,
      varies: (key: Term) => key.kind !== "literal" && key.kind !== "payload",
      after: 0,
      scope: undefined,
    };
    if (generic.result.add(run, result, boundary)) generic.hasGrown ||= generic.recurs;
    for (const { value, span, guard } of run.exits.splice(mark.exits).filter((exit) => bitsOf(exit.value) !== 0)) {
      [run.guard, run.reachable] = [guard, true];
      generic.throwsAt ??= span;
      if (generic.thrown.add(run, value, boundary)) generic.hasGrown ||= generic.recurs;
    }
    // A function in the same cycle of calls has used the smaller result.
    if (generic.hasGrown) for (const [key, other] of generics) if (!other.isRunning) generics.delete(key);
  }
  const events = run.since(mark);
  for (const event of events) {
    if (event.kind === "assign" && event.binding.born < mark.born && event.isOuter)
      run.giveUp("a recursive function that assigns a variable outside itself", event.span);
    if (event.kind !== "mutate" || event.object.born > mark.born) continue;
    run.heap.flag(event.object.site, "copied");
    run.heap.markWritten(event.object.site, undefined);
  }
  [run.guard, run.reachable, run.traces] = [mark.guard, true, traces];
  generic.isRunning = false;
  generic.isQuiet &&= isQuiet(events, mark);
  generic.mayThrow ||= events.some(({ kind }) => kind === "throw");
  generic.witness = run.record({ kind: "use", place: { path: [], after: 0, scope: undefined } });
}
