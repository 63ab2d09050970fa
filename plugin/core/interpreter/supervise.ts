/**
 * Decides which results of the modules and constructors are equal in all processes, so that a handler may rely on them.
 *
 * The limit is known, because the literal only stores the reading of the clock beside it:
 *
 *     const CONFIG = { startedAt: Date.now(), limit: 5 };
 *     @On() put(m: { id: string }) { this.totals.set(m.id, CONFIG.limit); }
 *
 * Opaque, because the loop that fills the table draws a random number:
 *
 *     const TABLE: number[] = [];
 *     for (const limit of [5, 10]) if (Math.random() < 2) TABLE.push(limit);
 *     @On() put(m: { id: string }) { this.totals.set(m.id, TABLE.length); }
 *
 * The rule does not depend on what an operation computes, or on the inputs that its terms list. A few instructions only
 * move a value. If any other one meets an unknown value, as an operand or anywhere in the code that it runs, then its
 * result and all that it has changed are unknown.
 */
import { cached } from "../../model/lookUp.ts";
import { dependsOnAnything, termsWithin, type Term } from "../../model/term.ts";
import { leavesOf, referentsOf } from "../domain/choices.ts";
import { beyond } from "../domain/guard.ts";
import type { Escape, HeapObject } from "../domain/heap.ts";
import { isPrimitive, type LocalObject, type Value } from "../domain/values.ts";
import type { Instruction, Temp } from "../ir/ir.ts";
import { operandsOf } from "../ir/uses.ts";
import type { Intrinsic } from "../library/row.ts";
import { findRow } from "../library/table.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import type { Exit } from "../memory/control.ts";
import { subjectsOf, type Event } from "../memory/events.ts";
import { lookup, nameOf } from "../memory/locals.ts";
import { contentsOf, peek } from "../memory/observe.ts";
import { UNSTABLE } from "../memory/state.ts";
import { useRoleClass } from "./roleClass.ts";

/** The unknown values and conditional exits that an initialisation has encountered so far. */
interface Encountered {
  /** The inputs, and the other terms that may depend on anything. */
  readonly unknowns: Term[];
  /** The exits that one process may take and another may not. */
  readonly exits: Exit[];
}

const encountered = new WeakMap<Activation, Encountered>();

/** Executes an instruction of a module or a constructor. */
export function superviseInstruction(
  run: Activation,
  instruction: Instruction,
  valueOf: (temp: Temp) => Value,
  execute: () => Value | undefined,
): Value | undefined {
  const deciding = decidingOperands(run, instruction, valueOf);
  if (deciding?.every((temp) => unknownsOf(run, valueOf(temp)).length === 0) === true)
    return supervise(run, undefined, execute);
  const known = useRoleClass(run, instruction, valueOf);
  if (known !== undefined) return supervise(run, undefined, () => known);
  const operands = operandsOf(instruction).map(valueOf);
  const { steps } = run;
  const unknownsIn = (events: readonly Event[]): readonly Term[] => {
    // An operation that writes without running further instructions may have examined its operands to any depth.
    const writes = events.some(
      (event) => event.kind === "mutate" || (event.kind === "accessWithoutPath" && event.writes),
    );
    const isDeep = writes && run.steps === steps && instruction.op !== "spread";
    return [
      ...operands.flatMap((value) => [...unknownsOf(run, value), ...(isDeep ? unknownsInside(run, value) : [])]),
      ...events.flatMap((event) => unknownOf(run, event)),
    ];
  };
  return supervise(run, unknownsIn, execute);
}

/**
 * @param unknownsIn Lists what the code itself has met. Undefined if it only moves values or runs other supervised
 * code.
 */
export function supervise<T extends Value | undefined>(
  run: Activation,
  unknownsIn: ((events: readonly Event[]) => readonly Term[]) | undefined,
  execute: () => T,
): T | Value {
  const all = cached(encountered, run, () => ({ unknowns: [], exits: [] }));
  const [checkpoint, first, firstExit] = [run.checkpoint(), all.unknowns.length, all.exits.length];
  const result = execute();
  if (unknownsIn !== undefined) append(all.unknowns, unknownsIn(run.log.since(checkpoint)));
  if (result !== undefined) append(all.unknowns, unknownsOf(run, result));
  // The code between an uncertain exit and its target runs in some processes only.
  const pending = run.control.exits.slice(checkpoint.exits);
  const hasJoined = all.exits.slice(firstExit).some((exit) => !pending.includes(exit));
  if (all.unknowns.length === first || (unknownsIn === undefined && !hasJoined)) return result;
  const unknowns = [...new Set(all.unknowns.splice(first))];
  append(all.unknowns, unknowns);
  all.exits.splice(firstExit, Infinity, ...pending);
  distrustChanges(run, checkpoint, unknowns);
  return result === undefined || !run.control.reachable ? result : distrusted(run, result, unknowns);
}

/** Nested loops over unknown values can produce more terms than `push(...terms)` takes arguments. */
function append(list: Term[], terms: readonly Term[]): void {
  for (const term of terms) list.push(term);
}

/** These yield the same thing in every process, whatever they receive. */
const WRAPPERS: ReadonlySet<Intrinsic> = new Set(["sink", "pure", "injective", "inert", "decorate", "metadata"]);

/** Lists the operands that must be known for an instruction to be a mere move. Returns undefined if it never is one. */
function decidingOperands(
  run: Activation,
  instruction: Instruction,
  valueOf: (temp: Temp) => Value,
): readonly Temp[] | undefined {
  const isAll = (temp: Temp, test: (object: LocalObject | HeapObject) => boolean): boolean =>
    referentsOf(run.terms, valueOf(temp)).every(test);
  if (MOVES.has(instruction.op)) return [];
  if (instruction.op === "if") return [instruction.test];
  if (instruction.op === "load") return [instruction.object, instruction.key];
  if (instruction.op === "define" || instruction.op === "accessor" || instruction.op === "store")
    return isAll(instruction.object, isRecord) ? [instruction.object, instruction.key] : undefined;
  if (instruction.op !== "call" && instruction.op !== "construct") return undefined;
  const list = "spread" in instruction.args ? [instruction.args.spread] : [];
  const passes = (callee: LocalObject | HeapObject): boolean => passesArguments(callee, instruction.op === "construct");
  return isAll(instruction.callee, passes) ? [instruction.callee, ...list] : undefined;
}

/** A property of such an object holds its value, and affects no other one. */
function isRecord({ kind }: Pick<LocalObject, "kind">): boolean {
  return kind === "record" || kind === "function";
}

const MOVES: ReadonlySet<Instruction["op"]> = new Set([
  ...(["get", "set", "append", "class"] as const),
  ...(["statement", "block", "br", "throw"] as const),
]);

/**
 * Tests for the author's synchronous functions, whose instructions are supervised one by one, and for Riven's wrappers.
 */
function passesArguments(object: LocalObject | HeapObject, constructs: boolean): boolean {
  const callee = "log" in object ? undefined : object.callee;
  if (callee?.kind === "library") {
    const row = constructs ? findRow(`new ${callee.name}`) : callee.row;
    return row?.class === "memory" && WRAPPERS.has(row.primitive);
  }
  const heapClosure = callee?.kind === "closure" ? callee.closure : undefined;
  const closure = "log" in object ? object.closure : heapClosure;
  return closure !== undefined && closure.code().isAsync !== true && closure.code().isGenerator !== true;
}

/** Names the first unanalysed construct, because that is what the author has to change. */
function causeOf({ span }: Activation, unknowns: readonly Term[]): Escape {
  const [why = UNSTABLE] = unknowns.flatMap((term) =>
    term.kind === "opaque" && term.input === undefined ? term.why : [],
  );
  return { why, span, reported: false };
}

/** Lists the unknown parts of a value itself. What an object holds counts once an instruction takes it out. */
function unknownsOf(run: Activation, value: Value): readonly Term[] {
  const found: Term[] = [];
  const all = new Set([value]);
  for (const part of all) {
    if (part.kind === "choice") {
      all.add(part.yes).add(part.no);
      append(found, unknownParts(part.on));
      continue;
    }
    const objects = part.kind === "local" ? [part.object.site] : part.objects;
    const cause = objects.find(({ escape }) => escape !== undefined)?.escape;
    if (cause !== undefined) return [run.terms.unknown(cause.why)];
    if (part.kind === "data") append(found, unknownParts(part.term));
  }
  return found;
}

function unknownOf({ terms }: Activation, event: Event): readonly Term[] {
  if (event.kind === "input") return [event.term];
  return event.kind === "opaque" ? [terms.unknown(event.construct.why)] : [];
}

/** Lists the unknown parts of all that a value holds. */
function unknownsInside(run: Activation, value: Value): readonly Term[] {
  return run.probe(() => {
    const { locals, objects } = contentsOf(run, value);
    const cause = [...objects, ...[...locals].map(({ site }) => site)].find(
      ({ escape }) => escape !== undefined,
    )?.escape;
    return cause === undefined ? unknownParts(peek(run, value)) : [run.terms.unknown(cause.why)];
  });
}

function unknownParts(term: Term): readonly Term[] {
  return dependsOnAnything(term)
    ? termsWithin(term).filter((part) => part.kind === "opaque" && part.inputs === undefined)
    : [];
}

/** Makes a value unknown. It keeps its objects, so that a write through it still reaches them. */
function distrusted(run: Activation, value: Value, unknowns: readonly Term[]): Value {
  const isForeign = (leaf: Value): boolean =>
    leaf.kind === "data" && leaf.objects.some(({ kind }) => kind === "foreign");
  if (leavesOf(run.terms, value).some(isForeign)) return value;
  const term = run.terms.opaque(UNSTABLE, [run.probe(() => peek(run, value)), ...unknowns]);
  if (value.kind === "data") return { kind: "data", term, bits: value.bits, objects: value.objects };
  if (isPrimitive(value) && value.kind === "choice") return run.data(term, { bits: value.bits, objects: [] });
  return run.choose(term, value, run.foreign(causeOf(run, unknowns)));
}

function distrustChanges(run: Activation, checkpoint: Checkpoint, unknowns: readonly Term[]): void {
  const done = new Set<object>();
  for (const event of run.log.since(checkpoint)) {
    const timer = event.kind === "continuation" ? event.timer : undefined;
    if (timer !== undefined && beyond(run.terms, timer.guard, checkpoint.guard).length > 0) timer.isByChance = true;
    if ("object" in event && event.object.creationTime > checkpoint.creationTime) continue;
    if (event.kind === "mutate" && event.entry.kind === "put" && hasAlways(event.object, nameOf(event.entry.key))) {
      const { key } = event.entry;
      const { value } = lookup(run, event.object, key, () => run.never);
      run.mutate(event.object, { kind: "put", key, value: distrusted(run, value, unknowns) });
      continue;
    }
    for (const subject of subjectsOf(event).filter((changed) => !done.has(changed))) {
      done.add(subject);
      if ("id" in subject) run.heap.abandon(subject, causeOf(run, unknowns));
      else if (subject.creationTime < checkpoint.creationTime && subject.value !== undefined)
        run.assign(subject, distrusted(run, subject.value, unknowns));
    }
  }
}

/** Tests whether a record has had a property from the start, so that a write to it changes nothing but its value. */
function hasAlways({ kind, log }: LocalObject, name: string | undefined): boolean {
  const first = log.find((entry) => entry.kind === "put" && nameOf(entry.key) === name);
  const onlyGrows = log.every((entry) => entry.kind === "put" || entry.kind === "spread");
  const isFromStart = name !== undefined && first?.conjuncts.length === 0;
  return isRecord({ kind }) && isFromStart && onlyGrows;
}
