/**
 * Decides how a call of a function is executed. It is normally inlined. A recursive call, and a function that has been
 * inlined very often, use one generic execution instead, whose arguments cover those of all the calls.
 *
 * Inlined, and so exact:
 *
 *     private drop(id: string) { this.totals.delete(id); }
 *     @On() close(m: { id: string }) { this.drop(m.id); }
 *
 * A generic execution, and so inexact, because `drop` calls itself:
 *
 *     private drop(id: string, depth: number) { this.totals.delete(id); if (depth > 0) this.drop(id, depth - 1); }
 *     @On() close(m: { id: string; depth: number }) { this.drop(m.id, m.depth); }
 */
import { hasKind, type Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf, samePath } from "../domain/choices.ts";
import { ALWAYS } from "../domain/guard.ts";
import { bitsOf, type Closure, type Data, type Value } from "../domain/values.ts";
import { LIBRARY_FILE } from "../ir/ir.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { peek } from "../memory/observe.ts";
import { escape } from "../memory/publish.ts";
import { UNSTABLE } from "../memory/state.ts";
import { Widened } from "../memory/widening.ts";
import { allArguments, type Given, ANY_USE, type ResultUse } from "../operations/arguments.ts";
import { unanalysed } from "../operations/operators.ts";
import { throwsForeign } from "./attempt.ts";

/** Executes a function's body. `target` is `new.target`, or the result of a generator function. */
export type Inline = (
  run: Activation,
  closure: Closure,
  receiver: Value,
  args: Given,
  usage: ResultUse,
  target?: Value,
) => Value;

/** Tests whether some code has neither observed nor changed anything outside itself. */
export function isSelfContained(events: readonly Event[], { creationTime }: Pick<Checkpoint, "creationTime">): boolean {
  return events.every((event) => {
    if (event.kind === "assign") return event.binding.creationTime > creationTime;
    if (event.kind === "mutate" || event.kind === "mutateWithoutWrite") return event.object.creationTime > creationTime;
    // The arguments of a function that is named in terms are immutable, so it reaches a handler's object only by
    // creating it.
    if (event.kind === "accessWithoutPath")
      return event.objects.every(({ origin }) => origin === "handler" || origin === "module");
    if (event.kind === "inexact") return event.hidesAccesses !== true && !hasKind(event.construct.why, "isolated");
    // A term gives the content of an argument, and not its identity.
    return !["effect", "read", "opaque", "input", "continuation", "comparison", "environmentDependence"].includes(
      event.kind,
    );
  });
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
  /** It may have used the result of an execution that had not finished. */
  isProvisional: boolean;
  hasGrown: boolean;
  isSelfContained: boolean;
  mayThrow: boolean;
  throwsForeign: boolean;
  mayNotEnd: boolean;
  takesInput: boolean;
  /** The last event of the execution. If a loop has taken it back, the execution no longer counts. */
  lastEvent: Event | undefined;
  /** The time at which the execution began. */
  creationTime: number;
  /** The top-level code that has started it. Each declaration of a module must create objects of its own. */
  readonly loading: Span | undefined;
}

interface Calls {
  /** `events` is the number of events before the call. */
  readonly active: { readonly closure: Closure; readonly instruction: object; readonly events: number }[];
  readonly counts: Map<object, number>;
  /** The functions of which one call has taken more than `COSTLY_CALL` steps. */
  readonly costly: Set<object>;
  readonly generics: Map<Closure, Generic>;
}

const callsOf = new WeakMap<Activation, Calls>();

/** A function is inlined this often in any case, and without limit as long as the activation is small. */
const [MAX_INLINED, SMALL_ACTIVATION, MAX_DEPTH] = [16, 5000, 80];

/** An activation without dependences inlines a longer function once. */
const COSTLY_CALL = 1000;
const COSTLY_CALL_IN_SUMMARY = 50;

export function enter(
  run: Activation,
  inline: Inline,
  closure: Closure,
  receiver: Value,
  args: Given,
  usage: ResultUse,
  target?: Value,
): Value {
  const calls: Calls = callsOf.get(run) ?? { active: [], counts: new Map(), costly: new Set(), generics: new Map() };
  callsOf.set(run, calls);
  const { active, counts, costly, generics } = calls;
  const code = closure.code();
  const count = (counts.get(code) ?? 0) + 1;
  counts.set(code, count);
  // A call that is not followed may run its own code, and any method or closure that its operands lead to.
  const skip = (why: Reason, span = run.span): Data => {
    const callee = run.local("function", run.site("function", "skipped"));
    callee.object.closure = closure;
    escape(run, [callee, receiver, ...allArguments(args)], [], { why, span, reported: run.phase === "handler" });
    return run.giveUp(why, span);
  };
  if (active.length > MAX_DEPTH) return skip("calls that are nested too deeply");
  const isModel = code.span.file === LIBRARY_FILE;
  const hasCallback = allArguments(args).some((arg) => arg.kind === "local" && arg.object.closure !== undefined);
  const isPlainCall = !isModel && !hasCallback;
  // A generic execution has a fixed number of arguments, and creates no instance.
  const isFixed = target === undefined && code.rest === undefined && !("spread" in args);
  // A cycle with many call sites would otherwise be unrolled along every order of them.
  const isLarge = run.steps > SMALL_ACTIVATION && isPlainCall && isFixed;
  const recurs =
    generics.get(closure)?.isRunning === true ||
    active.some((caller) => caller.closure === closure && (isLarge || caller.instruction === run.instruction));
  const isCostly = !run.terms.tracksDependences && costly.has(code);
  const isExpensive = isCostly || (count > MAX_INLINED && run.steps > SMALL_ACTIVATION);
  const isCommon = isPlainCall && isExpensive && capturesOnlyConstants(closure);
  if (recurs && !isFixed && !isModel) return skip(`${code.name}, which calls itself in this way`);
  // The fixed point of a recursion is costly, and is of no use once its code, or the role's handler around it, has
  // proved opaque.
  const isOfRole = run.phase === "handler";
  const isInRole = isOfRole && !run.speculates;
  const mayStop = isInRole ? isPlainCall : isOfRole && isLarge;
  const outer = mayStop ? active.find((caller) => caller.closure.code() === code) : undefined;
  const opaque = outer && run.log.events.slice(isInRole ? 0 : outer.events).find((event) => event.kind === "opaque");
  if (opaque?.kind === "opaque") return skip(opaque.construct.why, opaque.construct.span);
  active.push({ closure, instruction: run.instruction, events: run.log.events.length });
  const needsFixpoint = recurs && !(isModel && hasCallback);
  const isGeneric = isFixed && (needsFixpoint || isCommon);
  const { steps } = run;
  const result = isGeneric
    ? callGeneric(run, inline, generics, closure, [receiver, ...args])
    : inline(run, closure, receiver, args, usage, target);
  active.pop();
  if (run.steps - steps > (run.isSummary ? COSTLY_CALL_IN_SUMMARY : COSTLY_CALL)) costly.add(code);
  return result;
}

/** A closure holds all variables in its scope, but uses only those that it mentions. */
function capturesOnlyConstants({ code, bindings }: Closure): boolean {
  return code().mentions.every((slot) => !bindings.has(slot) || bindings.get(slot)?.isInInitialHeap === true);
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
  const isValid = known !== undefined && (known.isRunning || stillHolds(run, known, closure, operands));
  const generic: Generic = isValid
    ? known
    : {
        operands: [],
        result: new Widened(),
        thrown: new Widened(),
        throwsAt: undefined,
        isRunning: false,
        recurs: false,
        isProvisional: false,
        hasGrown: true,
        isSelfContained: true,
        mayThrow: false,
        throwsForeign: false,
        mayNotEnd: false,
        takesInput: false,
        lastEvent: undefined,
        creationTime: 0,
        loading: run.heap.loading,
      };
  generics.set(closure, generic);
  const inputs = operands.map((operand) => peek(run, operand));
  const why = { kind: "generic", what: `${closure.code().name}, which calls itself or is called very often` } as const;
  const unknown = (): Term => terms.opaque(why, inputs);
  const boundary = { creationTime: 0, varies: () => true, after: 0, scope: undefined };
  const count = Math.max(operands.length, generic.operands.length);
  for (let i = 0; i < count; i += 1) {
    const operand = operands[i] ?? run.undefined;
    const before = generic.operands[i] ?? (isValid ? run.undefined : undefined);
    const isOnlyValue =
      before === undefined ? isKept(operand) : !(before instanceof Widened) && isSame(before, operand);
    if (isOnlyValue) generic.operands[i] = operand;
    else {
      const values = before instanceof Widened ? before : new Widened();
      const added = before instanceof Widened || before === undefined ? [operand] : [before, operand];
      generic.operands[i] = values;
      const varies = (key: Term): boolean => key.kind !== "literal" && !inputs.includes(key) && key.kind !== "payload";
      for (const value of added) {
        const hasGrown = values.add(run, value, { ...boundary, varies });
        generic.hasGrown ||= hasGrown;
      }
    }
  }
  generic.recurs ||= generic.isRunning;
  if (generic.isRunning || generic.isProvisional)
    for (const caller of generics.values()) caller.isProvisional ||= caller.isRunning;
  if (generic.isRunning)
    run.mayThrow(`${closure.code().name} leads to another call of itself, so Riven assumes that it may throw`);
  else if (generic.hasGrown) execute(run, inline, generics, generic, closure, unknown);
  else if (generic.mayThrow) run.mayThrow(`${closure.code().name} throws for some arguments`);
  if (generic.throwsForeign)
    run.mayThrowInPure(`${closure.code().name} calls a \`pure\` function that may throw`, { isForeign: true });
  // The stack bounds the depth of a recursion, but not its number of calls.
  if (generic.recurs || generic.mayNotEnd) run.endless += 1;
  if (
    !generic.isSelfContained ||
    closure.bindings.size > 0 ||
    operands.some((operand) => operand.kind === "local" && operand.object.closure !== undefined)
  )
    run.inexact(why);
  if (!generic.isSelfContained)
    run.record({ kind: "inexact", construct: { why, span: run.span }, hidesAccesses: true });
  const { throwsAt: span } = generic;
  if (span !== undefined) {
    const value = generic.thrown.value(run, unknown, run.scope);
    run.supposing(unknown(), false, () =>
      run.control.exits.push({ target: undefined, guard: run.control.guard, value, span }),
    );
  }
  const result = generic.result.value(run, unknown, run.scope);
  // The result has no terms that could show an input of the initialisation.
  return generic.takesInput && run.phase !== "handler" ? unanalysed(run, UNSTABLE, [result]) : result;
}

/** Tests whether a finished execution also describes the present call. */
function stillHolds(run: Activation, generic: Generic, closure: Closure, operands: readonly Value[]): boolean {
  const end = generic.lastEvent === undefined ? -1 : run.log.events.indexOf(generic.lastEvent);
  if (end < 0 || generic.loading !== run.heap.loading) return false;
  // Initialisation describes its variables and objects precisely, so a result holds only until one of them changes.
  const isCurrent = run.phase === "handler" || isSelfContained(run.log.events.slice(end), generic);
  return isCurrent && [closure, ...closuresIn(run, operands)].every(capturesOnlyConstants);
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
  if (a.kind !== "data" || b.kind !== "data") return false;
  return a.term === b.term && hasSameType(a, b) && samePath(a.location?.path ?? [], b.location?.path ?? []);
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
  const checkpoint = run.checkpoint();
  generic.isRunning = true;
  const { traces, endless } = run;
  run.traces = false;
  while (generic.hasGrown) {
    generic.hasGrown = false;
    run.control.guard = ALWAYS;
    run.control.reachable = true;
    run.assume(unknown(), false);
    const [receiver = run.undefined, ...args] = generic.operands.map((operand) =>
      operand instanceof Widened ? operand.value(run, unknown, run.scope) : operand,
    );
    const result = inline(run, closure, receiver, args, ANY_USE);
    const boundary = {
      creationTime: 0,
      varies: (key: Term) => key.kind !== "literal" && key.kind !== "payload",
      after: 0,
      scope: undefined,
    };
    if (generic.result.add(run, result, boundary)) generic.hasGrown ||= generic.recurs;
    const exits = run.control.exits.splice(checkpoint.exits).filter((exit) => bitsOf(exit.value) !== 0);
    for (const { value, span, guard } of exits) {
      run.control.guard = guard;
      run.control.reachable = true;
      generic.throwsAt ??= span;
      if (generic.thrown.add(run, value, boundary)) generic.hasGrown ||= generic.recurs;
    }
    if (!generic.throwsForeign && throwsForeign(run.log.since(checkpoint))) {
      generic.throwsForeign = true;
      generic.hasGrown ||= generic.recurs;
    }
    if (generic.isSelfContained && !isSelfContained(run.log.since(checkpoint), checkpoint)) {
      generic.isSelfContained = false;
      generic.hasGrown ||= generic.recurs;
    }
    // A function in the same cycle of calls has used the smaller result.
    if (generic.hasGrown)
      for (const [key, other] of generics) if (!other.isRunning && other.isProvisional) generics.delete(key);
  }
  const events = run.log.since(checkpoint);
  for (const event of events) {
    if (event.kind === "assign" && event.binding.creationTime < checkpoint.creationTime && event.isOuter)
      run.giveUp("a recursive function that assigns a variable outside itself", event.span);
    if (event.kind === "mutate" && event.object.creationTime <= checkpoint.creationTime)
      run.heap.leaveToHeap(event.object.site);
  }
  run.control.guard = checkpoint.guard;
  run.control.reachable = true;
  run.traces = traces;
  generic.isRunning = false;
  generic.isSelfContained &&= isSelfContained(events, checkpoint);
  generic.creationTime = checkpoint.creationTime;
  generic.takesInput ||= events.some(({ kind }) => kind === "input" || kind === "opaque");
  generic.mayThrow ||= events.some(({ kind }) => kind === "throw");
  generic.mayNotEnd ||= run.endless > endless;
  generic.lastEvent = run.record({ kind: "reusedInLoop", location: { path: [], after: 0, scope: undefined } });
}
