/**
 * The main loop of the interpreter. It executes the instructions of a function on abstract values, one by one, and
 * passes each to its operation. It decides when an execution has to give up: at a construct that has no translation to
 * instructions, or after too many steps.
 *
 * Exact, as a load of `totals`, a branch, and a call of `delete` under the guard `m.isDone`:
 *
 *     @On() close(m: { id: string; isDone: boolean }) { if (m.isDone) this.totals.delete(m.id); }
 *
 * Opaque, because a tagged template has no translation:
 *
 *     @On() close(m: { id: string }) { this.totals.delete(String.raw`job-${m.id}`); }
 */
import { hasKind } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { at, leavesOf } from "../domain/choices.ts";
import { knowsMore } from "../domain/guard.ts";
import { isWritten, type Escape } from "../domain/heap.ts";
import { FUNCTION, pointerTo, PRIMITIVE, primitive, STRING } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Value } from "../domain/values.ts";
import {
  ENVIRONMENT,
  LIBRARY_FILE,
  type Arguments,
  type IrFunction,
  type Instruction,
  type Block,
  type Slot,
  type Temp,
} from "../ir/ir.ts";
import { hasTry, instructionsOf, isAssignable, regionsOf, slotsOf, usesAfterExits, operandsOf } from "../ir/uses.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { block, branch, isReachable, withGuard } from "../memory/branches.ts";
import { nameOf } from "../memory/locals.ts";
import { repeatWithCounters } from "../memory/loops.ts";
import { factsOf, peek } from "../memory/observe.ts";
import { effort, LARGE_ACTIVATION } from "../memory/precision.ts";
import { closuresOf } from "../memory/unanalysed/escape.ts";
import { escape, loseTrack } from "../memory/publish.ts";
import { boundByPath, nativeAlias } from "../memory/unanalysed/nativeAliases.ts";
import { noteUnanalysed } from "../memory/unanalysed/unanalysedCode.ts";
import { allArguments, argumentAt, noteSpread, restFrom, type Given, ANY_USE } from "../operations/arguments.ts";
import { awaitValue, settle } from "../operations/continuations.ts";
import { spread } from "../operations/copies.ts";
import { useDecorated } from "../operations/decorators.ts";
import { append, forEach, knownElements, mayGrow } from "../operations/iteration.ts";
import { allocate, libraryValue } from "../operations/objects.ts";
import { binary, objectsOf, truth, unanalysed, unary } from "../operations/operators.ts";
import { has, load } from "../operations/properties.ts";
import { define, remove, store } from "../operations/assignments.ts";
import { snapshots } from "../operations/snapshots.ts";
import { noteUnanalysedCall } from "./storedFunctions.ts";
import { callAsync, noteResolution, resolvedAtOnce } from "./asynchronous.ts";
import { noteConstructing } from "./initialTimers.ts";
import { attempt } from "./attempt.ts";
import { call, construct } from "./calls.ts";
import type { Inline } from "./enter.ts";
import { noteIfInert, onlyCallsSink } from "./inertStatements.ts";
import { mayUseEntries } from "./isolatedEntries.ts";
import { superviseInstruction } from "./supervise.ts";
import { UnfinishedInitialisation } from "./unfinishedInitialisation.ts";
import { type CallFrame, targetOf, use, bindingOf, read, write, isUnused, usesOf } from "./frame.ts";
import { noteUse } from "../memory/entryLoops.ts";
import { callGenerator } from "./generators.ts";
import { readEnvironment } from "../memory/settings.ts";

/** The number of instructions after which an activation becomes opaque. */
const MAX_STEPS = 400_000;
/** Some searches of the events are quadratic, so their number is limited too. */
const MAX_EVENTS = 25_000;
/** A role that has exceeded a limit is opaque for good, but its fixpoint would exceed it dozens of times more. */
const SHARE_WHEN_OPAQUE = 0.02;
const MAX_UNROLLED = 64;

const STALE_FUNCTION = {
  kind: "stale-function",
  what: "a function whose properties change while other code may use it",
} as const;

let observer: ((run: Activation, instruction: Instruction, result: Value | undefined) => void) | undefined;

/**
 * Lets the fuzzer compare the result of each instruction with that of a real execution. An unused result is not
 * described.
 */
export function observeResults(observe: typeof observer): void {
  observer = observe;
}

/** Runs the body of a function in place of its call. */
export const inline: Inline = (run, closure, receiver, args, usage, target) => {
  if (closure.code().isGenerator === true) {
    return callGenerator(run, closure, [receiver, ...allArguments(args)], (generator) =>
      runBody(run, closure, receiver, args, ANY_USE, generator),
    );
  }
  if (closure.code().isAsync !== true) return runBody(run, closure, receiver, args, usage, target);
  // `list.map(async (item) => …)` also passes the list, which that function cannot reach.
  const { kind, parameters, rest } = closure.code();
  const isFixed = kind === "arrow" && rest === undefined && !("spread" in args);
  const received = isFixed ? args.slice(0, parameters.length) : allArguments(args);
  // The result may be a promise, whose outcome matters even if its value is unused.
  return callAsync(run, closure, [receiver, ...received], usage.awaits, () =>
    runBody(run, closure, receiver, args, { ...usage, discards: false }),
  );
};

const runBody: Inline = (run, closure, receiver, args, { discards, awaits }, target) => {
  const code = closure.code();
  const isModel = code.span.file === LIBRARY_FILE;
  run.world.executed.add(code.span);
  // A forward cannot replace a statement that a wrapper surrounds.
  if (closure.wraps !== undefined) run.inexact("a decorator that wraps a method", closure.wraps);
  const { context: caller, span, instruction, operands } = run;
  const { entry } = run.control;
  const { created } = closure;
  if (created !== undefined && knowsMore(run.terms, run.control.guard, created.guard, created.terms))
    run.context = { ...caller, guardedBy: [...caller.guardedBy, code.span] };
  if (run.phase === "constructor" || run.isInitialTimer) noteConstructing(run, code.span);
  const unrolls = isModel && allArguments(args).every((value) => (bitsOf(value) & FUNCTION) === 0);
  const own: CallFrame = {
    code,
    temps: [],
    bindings: new Map(closure.bindings),
    targets: new Map(),
    discards,
    isAwaited: awaits && !isModel && target === undefined,
    unrolls,
    generator: code.isGenerator && target,
  };
  if (!isModel && !run.speculates) run.calls.push({ run, code, temps: own.temps, bindings: own.bindings });
  const given = code.parameters.map((_, i) => argumentAt(run, args, i));
  if (!isModel)
    enterTrace(
      run,
      code.span,
      {
        kind: "call",
        callSite: span,
        viaLibrary: caller.isModel,
        constructs: run.instance.constructing?.has(code.span) === true,
        isOnNode: isNode(run, receiver) && !run.world.readFromOtherObjects.has(code.span),
      },
      closure.bindings.size === 0 ? [] : code.mentions,
      own,
    );
  // The sites of a library model always depend on the call, or all lists that `map` returns would be one object.
  const sharesSites = run.isSummary && !isModel;
  const checkpoint = run.checkpoint();
  run.context = {
    stack: isModel ? caller.stack : [...caller.stack, span],
    callString: sharesSites
      ? `${run.instance.key} (any call)`
      : `${caller.callString} ${String(run.heap.idOf(instruction))}`,
    creationTime: ++run.world.clock,
    isModel,
    guardedBy: run.context.guardedBy,
  };
  code.parameters.forEach((slot, i) => own.bindings.set(slot, run.binding(given[i])));
  if (code.rest !== undefined) own.bindings.set(code.rest, run.binding(restFrom(run, args, code.parameters.length)));
  if (code.self !== undefined) own.bindings.set(code.self, run.binding(code.kind === "derived" ? undefined : receiver));
  if (code.target !== undefined) own.bindings.set(code.target, run.binding(target ?? run.undefined));
  let result = block(run, targetOf(own, code.label), () => region(run, own, code.region));
  const isConstructor = code.kind === "base" || code.kind === "derived";
  if (isConstructor && code.self !== undefined && run.control.reachable)
    result = constructedValue(run, code, read(run, own, code.self), result);
  if (run.traces && onlyCallsSink(code.region, own.temps)) noteIfInert(run, checkpoint, code.span);
  run.context = caller;
  run.terms.span = span;
  run.instruction = instruction;
  run.operands = operands;
  run.control.entry = entry;
  const yields = !own.discards && (bitsOf(result) & ~run.undefined.bits) !== 0;
  if (!isModel && run.traces) run.record({ kind: "leave", ...(yields && { yields }) });
  return result;
};

/** Returns the value of `new`, given the constructor's `this` and what it has returned. */
function constructedValue(run: Activation, code: IrFunction, self: Value, returned: Value): Value {
  if (code.kind === "derived" && bitsOf(returned) & PRIMITIVE & ~run.undefined.bits)
    run.mayThrowAnyway("the constructor of a subclass throws if it returns a primitive");
  if (isPrimitive(returned)) return self;
  if ((bitsOf(returned) & PRIMITIVE) === 0) return returned;
  return unanalysed(
    run,
    { what: "a constructor that may return another object", fix: "let the constructor only initialise `this`" },
    [self, returned],
  );
}

/** Runs a function that captures nothing, such as the top level of a module. */
export function runCode(run: Activation, code: IrFunction): Value {
  run.instruction = code;
  return inline(run, { code: () => code, bindings: new Map() }, run.undefined, [], ANY_USE);
}

function region(run: Activation, frame: CallFrame, code: Block): Value {
  const { body, result } = code;
  run.reached.add(code);
  for (const instruction of body) if (run.control.reachable) step(run, frame, instruction);
  if (!run.control.reachable) return run.never;
  return result === undefined ? run.undefined : use(run, frame, result);
}

/** Returns undefined if an operand is a closure, because its term omits the variables that it has captured. */
function termsOfOperands(run: Activation, frame: CallFrame, instruction: Instruction): readonly Term[] | undefined {
  const values = operandsOf(instruction).map((temp) => use(run, frame, temp));
  const isClosure = (leaf: Value): boolean => leaf.kind === "local" && leaf.object.closure !== undefined;
  return values.some((value) => leavesOf(run.terms, value).some(isClosure))
    ? undefined
    : values.map((value) => peek(run, value));
}

/**
 * Returns a function that describes the operands of an instruction when it is first called, because few instructions
 * need that. It omits the objects of the state, whose content only a read can supply.
 */
function contentOfOperands(run: Activation, frame: CallFrame, instruction: Instruction): () => readonly Term[] {
  const { guard } = run.control;
  let known: readonly Term[] | undefined;
  const describe = (): readonly Term[] =>
    operandsOf(instruction)
      .map((temp) => use(run, frame, temp))
      .flatMap((value) => (value.kind === "data" && value.location !== undefined ? [] : [peek(run, value)]));
  return () => {
    if (known !== undefined) return known;
    // A description may create opaque terms itself.
    known = [];
    return (known = withGuard(run, guard, () => run.probe(describe)));
  };
}

function exceedsLimit(run: Activation): boolean {
  const share = run.instance.isTooLong === true ? SHARE_WHEN_OPAQUE : 1;
  return run.steps > MAX_STEPS * share || run.log.events.length > MAX_EVENTS * share;
}

/** Ends an execution that is too long. The code that remains may change anything in the modules. */
function stop(run: Activation): void {
  const { span, world } = run;
  if (run.phase !== "handler") throw new UnfinishedInitialisation(span, run.context.stack[1]);
  const cause = {
    why: {
      kind: "too-long" as const,
      what: "a call that runs this much code",
      fix: "look for a recursion, such as a class that wraps its own interface",
    },
    span,
    reported: false,
  };
  escape(run, [], [...world.globals.values()], cause);
  for (const [slot, binding] of run.speculates ? [] : world.globals) if (isAssignable(slot)) binding.escape ??= cause;
  if (!run.speculates) run.instance.isTooLong = true;
  run.meetUnknown(cause.why);
  run.exit(undefined, run.never, span);
}

function takeAbandoned(run: Activation, next: Escape | undefined): Escape | undefined {
  const { abandoned } = run;
  run.abandoned = next;
  return abandoned;
}

/**
 * Treats an instruction as unanalysed after the analysis has given up on it, for whatever reason: its operands and its
 * variables escape.
 */
function abandon(run: Activation, frame: CallFrame, instruction: Instruction, cause: Escape): void {
  const all = instructionsOf({ body: [instruction] });
  const operands = all.flatMap(operandsOf).flatMap((temp) => frame.temps[temp] ?? []);
  const variables = all.flatMap(slotsOf).flatMap((slot) => bindingOf(run, frame, slot)?.value ?? []);
  loseTrack(run, [...operands, ...variables], cause);
  const assigned = all.flatMap((inner) => (inner.op === "get" || inner.op === "declare" ? [] : slotsOf(inner)));
  for (const slot of run.speculates ? [] : assigned.filter(isAssignable)) {
    const binding = bindingOf(run, frame, slot);
    if (binding !== undefined) binding.escape ??= cause;
  }
}

/**
 * No other code can see a literal before it is complete, but a base constructor may hand out an instance before its
 * fields exist.
 */
function mayChangeVisibly({ temps }: CallFrame, instruction: Instruction): boolean {
  if (instruction.op !== "define") return ["call", "store", "delete"].includes(instruction.op);
  const target = temps[instruction.object];
  return target?.kind !== "local" || typeof target.object.prototype === "object";
}

function step(run: Activation, frame: CallFrame, instruction: Instruction): void {
  const isUser = instruction.span.file !== LIBRARY_FILE;
  if (isUser) run.terms.span = instruction.span;
  if (isUser && run.phase === "module" && run.context.stack.length === 1) run.heap.loading = instruction.span;
  if (!run.speculates) run.reached.add(instruction);
  run.instruction = instruction;
  run.operands = () => (instruction.op === "loop" ? undefined : termsOfOperands(run, frame, instruction));
  if (isUser) run.began = mayChangeVisibly(frame, instruction) ? run.world.clock : 0;
  run.steps += 1;
  effort.steps += 1;
  if (run.steps > LARGE_ACTIVATION && run.instance.precision === "automatic") run.summarise();
  if (run.steps > LARGE_ACTIVATION && run.instance.precision === "optional") run.skip();
  if (exceedsLimit(run)) return stop(run);
  const { operands } = run.terms;
  const execute = (): Value | undefined => {
    const outer = takeAbandoned(run, undefined);
    const result = useDecorated(run, instruction, (temp) => use(run, frame, temp)) ?? evaluate(run, frame, instruction);
    const cause = takeAbandoned(run, outer);
    if (cause !== undefined) abandon(run, frame, instruction, cause);
    return result ?? undefined;
  };
  run.terms.operands = regionsOf(instruction).length > 0 ? undefined : contentOfOperands(run, frame, instruction);
  const value =
    run.phase === "handler" || run.speculates
      ? execute()
      : superviseInstruction(run, instruction, (temp) => use(run, frame, temp), execute);
  run.terms.operands = operands;
  if (value === undefined || !("to" in instruction) || !run.control.reachable) return;
  // Without any value, no execution gets here. A later pass may find one.
  if (bitsOf(value) === 0) run.control.reachable = false;
  observer?.(run, instruction, isUnused(frame, instruction.to) ? undefined : value);
  if (run.loopWatch !== undefined && isUser && !isUnused(frame, instruction.to)) noteUse(run, value);
  const isExpression = isUser && instruction.op !== "if" && instruction.op !== "block";
  frame.temps[instruction.to] = isExpression ? at({ site: instruction.span }, value) : value;
  const isComputedValue = isExpression && instruction.op !== "const" && instruction.consumes !== true;
  if (run.traces && run.describesValues && isComputedValue) recordValue(run, value, instruction.span);
}

function recordValue(run: Activation, value: Value, span: Span): void {
  const facts = run.probe(() => factsOf(run, value));
  const cell = !facts.primitive && value.kind === "data" && value.term.kind === "read" ? value.term.cell : undefined;
  run.record({ kind: "value", facts: cell === undefined ? facts : { ...facts, cell } }, span);
}

// oxlint-disable-next-line max-lines-per-function, typescript/no-invalid-void-type -- one switch, with void cases
function evaluate(run: Activation, frame: CallFrame, instruction: Instruction): Value | void {
  const value = (temp: Temp): Value => use(run, frame, temp);
  const optional = (temp: Temp | undefined): Value | undefined => (temp === undefined ? undefined : value(temp));
  switch (instruction.op) {
    case "const":
      return run.constant(instruction.value);
    case "unary":
      return unary(run, instruction.operator, value(instruction.operand));
    case "binary":
      return binary(run, instruction.operator, value(instruction.left), value(instruction.right));
    case "template": {
      const text = template(
        run,
        instruction.texts,
        instruction.holes.map((hole) => peek(run, value(hole))),
      );
      if (text.kind === "data" && !run.expressions.has(text.term)) run.expressions.set(text.term, run.span);
      return text;
    }
    case "declare":
      frame.bindings.set(instruction.slot, run.binding());
      return;
    case "get":
      return read(run, frame, instruction.slot);
    case "set":
      return write(run, frame, instruction.slot, value(instruction.value), instruction.initializes === true);
    case "library":
      if (instruction.name === ENVIRONMENT && run.phase === "module") return readEnvironment(run);
      return libraryValue(run, instruction.name);
    case "closure":
      return createClosure(run, frame, instruction.code);
    case "alloc":
      return allocateWith(run, instruction.kind, optional(instruction.prototype));
    case "regexp": {
      const { pattern, flags } = instruction;
      const object = run.site("regexp", "", (created) => (created.regexp = { pattern, flags }));
      return run.data(run.terms.pure({ kind: "regexp", pattern, flags }, []), pointerTo(object));
    }
    case "load":
      return evaluateLoad(run, frame, instruction);
    case "store":
      return store(run, value(instruction.object), value(instruction.key), value(instruction.value), instruction.hint);
    case "define":
      return define(
        run,
        value(instruction.object),
        value(instruction.key),
        value(instruction.value),
        instruction.hidden,
      );
    case "accessor": {
      const accessor = run.local("accessor", run.site("accessor"));
      define(run, accessor, run.constant("get"), optional(instruction.getter) ?? run.undefined);
      define(run, accessor, run.constant("set"), optional(instruction.setter) ?? run.undefined);
      return define(run, value(instruction.object), value(instruction.key), accessor, instruction.hidden);
    }
    case "append":
      return append(run, value(instruction.array), value(instruction.value));
    case "spread":
      return spread(run, value(instruction.object), value(instruction.source), instruction.except.map(value));
    case "delete":
      return remove(run, value(instruction.object), value(instruction.key));
    case "has":
      return has(run, value(instruction.object), value(instruction.key), false);
    case "class":
      return defineClass(run, value(instruction.constructs), value(instruction.prototype), optional(instruction.base));
    case "call": {
      const args = given(run, frame, instruction.args);
      const isAwaited = frame.isAwaited && usesOf(frame.code).get(instruction.to) === "returned";
      const settled = isAwaited
        ? resolvedAtOnce(run, value(instruction.callee), optional(instruction.receiver), args)
        : undefined;
      if (settled !== undefined) return settled;
      const discards = isUnused(frame, instruction.to);
      const awaits = instruction.awaited === true || (isAwaited && passesPromiseOn(run, frame));
      const receiver = optional(instruction.receiver) ?? run.undefined;
      noteResolution(run, value(instruction.callee), args);
      const result = call(run, inline, value(instruction.callee), receiver, args, { discards, awaits });
      noteUnanalysedCall(run, instruction, result, receiver, args);
      return result;
    }
    case "await": {
      const operand = value(instruction.value);
      if (run.phase === "handler") return awaitValue(run, operand, useOfAwaited(run, frame, instruction.to));
      return unanalysed(run, "`await` at the top of a module", [operand]);
    }
    case "yield":
      for (const generator of objectsOf(run, frame.generator ?? run.never))
        settle(run, generator, value(instruction.value), false);
      return;
    case "construct": {
      const [callee, args] = [value(instruction.callee), given(run, frame, instruction.args)];
      const result = construct(run, inline, callee, args, optional(instruction.target));
      noteUnanalysedCall(run, instruction, result, run.undefined, args);
      return result;
    }
    case "opaque":
      return evaluateOpaque(run, frame, instruction);
    case "block":
      return block(run, targetOf(frame, instruction.label), () => region(run, frame, instruction.region));
    case "if": {
      const { then, otherwise, ofLoop } = instruction;
      const options = { span: run.span, ...(ofLoop && { ofLoop }) };
      return branch(
        run,
        truth(run, value(instruction.test)),
        () => region(run, frame, then),
        () => region(run, frame, otherwise),
        options,
      );
    }
    case "loop":
      return evaluateLoop(run, frame, instruction);
    case "each":
      return each(run, frame, instruction, value(instruction.iterable));
    case "br":
      return run.exit(targetOf(frame, instruction.label), optional(instruction.value) ?? run.undefined, run.span);
    case "try":
      return attempt(
        run,
        () => region(run, frame, instruction.region),
        (caught) => {
          frame.temps[instruction.caught] = caught;
          region(run, frame, instruction.handler);
        },
      );
    case "throw": {
      const site = {
        why: run.context.isModel ? "this method throws for some arguments" : "this throws",
        span: run.span,
      };
      run.record({ kind: "throw", site: { ...site, causes: [] }, guard: run.control.guard });
      return run.exit(undefined, value(instruction.value), run.span);
    }
    case "statement": {
      const checkpoint = run.checkpoint();
      run.control.entry = run.control.guard;
      enterTrace(
        run,
        instruction.span,
        { kind: "statement" },
        instruction.uses,
        frame,
        usesAfterExits(frame.code).get(instruction),
      );
      for (const inner of instruction.body) if (isReachable(run)) step(run, frame, inner);
      if (run.traces && instruction.yields !== true) noteIfInert(run, checkpoint, instruction.span);
      if (run.traces) run.record({ kind: "leave" });
    }
  }
}

type InstructionOf<Op extends Instruction["op"]> = Extract<Instruction, { readonly op: Op }>;

function createClosure(run: Activation, frame: CallFrame, code: () => IrFunction): Value {
  const reference = run.local("function", run.site("function"));
  const { site } = reference.object;
  const created = { guard: run.control.guard, terms: run.terms.count };
  reference.object.closure = { code, bindings: new Map(frame.bindings), ...(run.traces && { created }) };
  // The heap takes over any other object whose description goes stale, but it cannot hold a closure.
  const isStale = site.flags.has("describedTwice") && isWritten(site);
  if (!isStale) return reference;
  const why = site.decorated?.why ?? STALE_FUNCTION;
  escape(run, [reference], [], { why, span: site.decorated?.span ?? run.span, reported: run.phase === "handler" });
  const unknown = run.meetUnknown(why, run.span, site.decorated?.span);
  // A decorator may replace its class with any other.
  if (run.phase !== "module" || site.decorated !== undefined) return unknown;
  const parts = [site, ...(site.properties.get("prototype")?.objects ?? [])];
  const causedBy = parts.flatMap((part) => part.escape ?? []).find((cause) => !hasKind(cause.why, "stale-function"));
  return run.foreign({ why, span: run.span, reported: false, causedBy });
}

function evaluateLoad(run: Activation, frame: CallFrame, instruction: InstructionOf<"load">): Value {
  const object = use(run, frame, instruction.object);
  const receiver = instruction.receiver === undefined ? undefined : use(run, frame, instruction.receiver);
  const key = use(run, frame, instruction.key);
  // A model writes `f.call` for a plain call, which a replaced `call` does not affect.
  const isFunctionInModel = frame.code.span.file === LIBRARY_FILE && bitsOf(object) === FUNCTION;
  if (isFunctionInModel && key.kind === "data" && nameOf(key) === "call")
    return libraryValue(run, "Function.prototype.call");
  // `MiniSearch.loadJSON` belongs to the package as its class does. Any use but a call with an entry is still opaque.
  const isOfPackage = instruction.isPath === true && objectsOf(run, object).some(({ flags }) => flags.has("imported"));
  if (isOfPackage && mayUseEntries(run)) return object;
  const found = load(run, object, key, receiver);
  if ((bitsOf(found) & FUNCTION) === 0) return found;
  const [path] = objectsOf(run, found).flatMap((member) => boundByPath(run, member) ?? []);
  const isOfLibrary = path !== undefined && objectsOf(run, object).some(({ origin }) => origin === "library");
  if (isOfLibrary && instruction.isPath !== true) return run.anyOf([nativeAlias(run, path), found], []);
  if (!isNode(run, receiver ?? object))
    for (const { code } of closuresOf(run, found)) run.world.readFromOtherObjects.add(code().span);
  return found;
}

/** Says where the result of an `await` goes. */
function useOfAwaited(run: Activation, frame: CallFrame, result: Temp): "reply" | "nowhere" | "anywhere" {
  const usage = usesOf(frame.code).get(result);
  if (usage === undefined) return "nowhere";
  const isHandlersResult = usage === "returned" && frame.isAwaited && run.context.stack.length === 1;
  return isHandlersResult && !hasTry(frame.code) ? "reply" : "anywhere";
}

/** Gives up on a construct without a translation. Whatever it mentions escapes. */
function evaluateOpaque(run: Activation, frame: CallFrame, instruction: InstructionOf<"opaque">): Value {
  const cause = { why: instruction.why, span: run.span, reported: run.phase === "handler" };
  const bindings = instruction.mentions.flatMap((slot) => bindingOf(run, frame, slot) ?? []);
  const values = instruction.values.map((temp) => use(run, frame, temp));
  escape(run, values, bindings, cause);
  // In a handler, `this` leads to the role, whose methods have just escaped with it.
  const variables = instruction.mentions.filter(({ global }) => global !== undefined || run.phase === "module");
  const leadingToClasses = variables.flatMap((slot) => bindingOf(run, frame, slot) ?? []);
  escape(run, [], leadingToClasses, { ...cause, createsRoles: true });
  noteUnanalysed(run, [instruction]);
  // A function that is opaque as a whole is reported where it is called.
  const isWhole = instruction.span.start === frame.code.span.start && run.context.stack.length > 1;
  return run.giveUp(instruction.why, isWhole ? run.context.stack.at(-1) : run.span);
}

function evaluateLoop(run: Activation, frame: CallFrame, instruction: InstructionOf<"loop">): void {
  // Senders may evaluate a module's function to route a message, and must not hang.
  const mayRunInSender = (): boolean => run.inFunction && !run.context.isModel;
  if (!instruction.terminates) {
    if (mayRunInSender()) run.mayThrow("this loop may never end");
    run.record({ kind: "otherSideEffect", creationTime: 0, objects: [] });
    if (!run.context.isModel) run.endless += 1;
  }
  const { span } = run;
  repeatWithCounters(run, { target: targetOf(frame, instruction.label), span }, frame.bindings, () => {
    const checkpoint = run.checkpoint();
    region(run, frame, instruction.region);
    if (instruction.terminates && mayRunInSender() && growsMeasuredList(run, frame, instruction.region, checkpoint))
      withGuard(run, checkpoint.guard, () => run.mayNotEnd(span));
  });
}

/**
 * Tests whether returning a promise to a caller that awaits it is the same as awaiting it. The two differ inside `try`:
 * a `catch` misses the rejection of a returned promise, and a `finally` runs before that promise settles. They also
 * differ in a function that a term names, because that term denotes the promise and not its value.
 */
function passesPromiseOn({ phase, inFunction, speculates }: Activation, { code }: CallFrame): boolean {
  const isInHandler = phase === "handler" && !inFunction && !speculates;
  return isInHandler && !hasTry(code);
}

/**
 * Tests whether a loop changes a list whose length its condition reads. Types hide that if the list has a second name,
 * or is none.
 */
function growsMeasuredList(run: Activation, frame: CallFrame, loop: Block, checkpoint: Checkpoint): boolean {
  const all = instructionsOf(loop);
  const header = all.slice(
    0,
    all.findIndex((inner) => inner.op === "if" && inner.ofLoop === true),
  );
  const termOf = (temp: Temp): Term => peek(run, frame.temps[temp] ?? run.undefined);
  const lists = header.flatMap((inner) =>
    inner.op === "load" && termOf(inner.key) === run.terms.literal("length") ? (frame.temps[inner.object] ?? []) : [],
  );
  const mayBeRecord = lists.some((list) => objectsOf(run, list).some(({ kind }) => kind === "record"));
  return mayBeRecord || mayGrow(run, lists, run.log.since(checkpoint));
}

function template(run: Activation, texts: readonly string[], holes: readonly Term[]): Value {
  if (holes.length === 0) return run.constant(texts.join(""));
  const bare = holes.map((hole) =>
    hole.kind === "pure" && hole.op === "String" && hole.args.length === 1 ? (hole.args[0] ?? hole) : hole,
  );
  return run.data(run.terms.pure({ kind: "template", texts }, bare), primitive(STRING));
}

function allocateWith(run: Activation, kind: "record" | "array", prototype: Value | undefined): Value {
  if (prototype === undefined) return allocate(run, kind);
  if (prototype.kind === "data" && prototype.term === run.terms.literal(null)) return allocate(run, kind, "", null);
  return unanalysed(run, "an object literal with a prototype", [prototype]);
}

function defineClass(run: Activation, constructs: Value, prototype: Value, base: Value | undefined): void {
  define(run, constructs, run.constant("prototype"), prototype, true);
  define(run, prototype, run.constant("constructor"), constructs, true);
  if (base !== undefined && run.phase === "handler") run.mayThrow("`extends` throws unless its operand is a class");
  if (base === undefined || constructs.kind !== "local" || prototype.kind !== "local") return;
  const [library] = base.kind === "data" && base.objects.length === 1 ? base.objects : [];
  constructs.object.prototype = base;
  if (library?.callee?.kind === "library") prototype.object.prototype = library.callee.name;
  // In `class Room extends EventEmitter`, the base's prototype belongs to the package as the base does.
  else if (library?.flags.has("imported") === true) prototype.object.prototype = base;
  else prototype.object.prototype = load(run, base, run.constant("prototype"));
}

function given(run: Activation, frame: CallFrame, args: Arguments): Given {
  if (!("spread" in args)) return args.map((temp) => use(run, frame, temp));
  const array = use(run, frame, args.spread);
  const elements = knownElements(run, array);
  if (elements !== undefined) return elements;
  // Other models only pass on arguments that were on the stack already.
  const takesList = frame.code.span.file !== LIBRARY_FILE || frame.code.name === "Function.prototype.apply";
  if (takesList) noteSpread(run, array);
  return { spread: array };
}

function each(run: Activation, frame: CallFrame, instruction: InstructionOf<"each">, iterable: Value): void {
  const target = targetOf(frame, instruction.label);
  const body = (item: Value): Value => {
    frame.temps[instruction.item] = item;
    return region(run, frame, instruction.region);
  };
  const isSpread = instruction.region.body.length === 1 && instruction.region.body[0]?.op === "append";
  const items = isSpread || frame.unrolls ? knownElements(run, iterable) : undefined;
  if (items === undefined || items.length > MAX_UNROLLED) return forEach(run, iterable, target, body);
  for (const item of items) if (run.control.reachable) block(run, target, () => body(item));
}

function enterTrace(
  run: Activation,
  span: Span,
  trace: Extract<Event, { kind: "enter" }>["trace"],
  slots: readonly Slot[],
  frame: CallFrame,
  later?: readonly Slot[],
): void {
  if (!run.traces) return;
  if (!run.describesValues) return void run.record({ kind: "enter", trace, variables: new Map() }, span);
  const variables = snapshots(run, slots, frame.bindings);
  const entry = later === undefined ? trace : { ...trace, later: snapshots(run, later, frame.bindings) };
  run.record({ kind: "enter", trace: entry, variables }, span);
}

/** Tests whether a value is certainly the node. */
function isNode({ terms, instance: { root } }: Activation, value: Value): boolean {
  return leavesOf(terms, value).every(
    (leaf) => leaf.kind === "data" && leaf.bits === 0 && leaf.objects.every((object) => object === root),
  );
}
