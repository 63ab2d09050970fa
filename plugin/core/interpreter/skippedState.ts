/**
 * Checks that the interpreter has not wrongly skipped a use of the state. It skips code for which it finds no values,
 * so a value that a library row or the heap lacks would hide accesses. This check follows the control flow of a role's
 * own functions again, and believes nothing about the results of library calls. A use of the state that it reaches, and
 * that no activation has reached, makes the handler opaque.
 *
 * Accepted, because the validated type of the message shows that the branch is dead:
 *
 *     @On() put(m: { id: string }) { if (typeof m.id !== "string") this.totals.clear(); }
 *
 * Opaque, because only the library's row for `trim` says so:
 *
 *     @On() put(m: { id: string }) { if (typeof m.id.trim() !== "string") this.totals.clear(); }
 */
import { isSameSpan } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { isEmptyCollection, reachable } from "../domain/heap.ts";
import { ARRAY, OBJECT } from "../domain/types.ts";
import { bitsOf, type Value } from "../domain/values.ts";
import type { Instruction, Label, Block, Slot, Temp } from "../ir/ir.ts";
import { instructionsOf, regionsOf, slotsOf, operandsOf, definitionOf } from "../ir/uses.ts";
import type { Activation, CoveredCall } from "../memory/activation.ts";

const SKIPPED = {
  what: "a use of the state in code that seems unreachable from the handlers",
  fix: "remove the code if no handler needs it. If one does, look for an `any` value on the way, which Riven takes for plain data, and give it the type of its class",
};

/**
 * @param runs The last activation of each handler of one role.
 * @param suspects The uses that earlier calls have found. An opaque role loses its helpers and settings for good, so a
 * use stays suspect even if the coarser analysis believes that it is dead. Otherwise a refusal would blame those
 * fields, and not the use.
 * @param elsewhere The code that further handlers have reached, whose activations were replayed.
 */
export function distrustSkippedState(
  runs: readonly Activation[],
  suspects: Set<Instruction>,
  elsewhere: ReadonlySet<object>,
): void {
  const reached = new Set([...elsewhere, ...runs.flatMap((run) => [...run.reached])]);
  const isReached = (code: Instruction | Block): boolean => reached.has(code);
  for (const run of runs) {
    for (const call of run.calls) {
      const skipped = skippedUses(call, isReached);
      if (skipped.size === 0) continue;
      const use = [...suspects, ...possibleCode(call, isReached)].find((instruction) => skipped.has(instruction));
      if (use === undefined) continue;
      suspects.add(use);
      run.record({ kind: "opaque", construct: { why: SKIPPED, span: use.span } }, use.span);
    }
  }
}

type IsReached = (code: Instruction | Block) => boolean;

/** Lists the unreached instructions that use the role itself, except to read a setting or a set of peers. */
function skippedUses({ run, code, bindings }: CoveredCall, isReached: IsReached): ReadonlySet<Instruction> {
  const { root, state } = run.instance;
  const isRole = (slot: Slot): boolean => {
    const value = bindings.get(slot)?.value;
    return value?.kind === "data" && value.objects.some((object) => object === root);
  };
  if (![...bindings.keys()].some(isRole)) return new Set();
  const all = instructionsOf(code.region);
  const readsSetting = (instruction: Instruction): boolean => {
    const key = instruction.op === "load" ? definitionOf(all, instruction.key) : undefined;
    const name = key?.op === "const" ? String(key.value) : "";
    const type = state.has(name) ? undefined : root?.properties.get(name);
    return (
      type !== undefined &&
      [...reachable(type.objects)].every(({ kind, origin }) => kind === "handle" || origin === "library")
    );
  };
  const selves = new Set(
    all.flatMap((instruction) => (instruction.op === "get" && isRole(instruction.slot) ? instruction.to : [])),
  );
  const usesRole = (instruction: Instruction): boolean =>
    instruction.op === "closure" || instruction.op === "opaque"
      ? slotsOf(instruction).some(isRole)
      : operandsOf(instruction).some((temp) => selves.has(temp));
  // Each way out of a `try` has its own copy of the `finally` block.
  const hasRun = ({ op, span }: Instruction): boolean =>
    all.some((copy) => copy.op === op && isSameSpan(copy.span, span) && isReached(copy));
  const usesState = (instruction: Instruction): boolean => usesRole(instruction) && !readsSetting(instruction);
  return new Set(
    all.filter((instruction) => !isReached(instruction) && usesState(instruction) && !hasRun(instruction)),
  );
}

/**
 * Lists the instructions that may run if every operation may complete, and every computed condition may go either way.
 */
function possibleCode(call: CoveredCall, isReached: IsReached): readonly Instruction[] {
  const computed = computedIn(call);
  const [found, targets]: [Instruction[], Set<Label>] = [[], new Set()];
  const completes = ({ body }: Block): boolean => body.every(visit);
  function visit(instruction: Instruction): boolean {
    found.push(instruction);
    if (instruction.op === "br") targets.add(instruction.label);
    const subject = decidingOperand(instruction);
    const isBelieved = subject !== undefined && isReached(instruction) && !computed.has(subject);
    const ends = regionsOf(instruction).map((region) => (!isBelieved || isReached(region)) && completes(region));
    if (instruction.op === "br" || instruction.op === "throw" || instruction.op === "loop") return false;
    const maySkipEnd = instruction.op === "each" || (instruction.op === "block" && targets.has(instruction.label));
    return ends.length === 0 || ends.includes(true) || maySkipEnd;
  }
  completes(call.code.region);
  return found;
}

/** Returns the condition of a branch, or the collection of a loop. */
function decidingOperand(instruction: Instruction): Temp | undefined {
  if (instruction.op === "if") return instruction.test;
  return instruction.op === "each" ? instruction.iterable : undefined;
}

/**
 * Finds what derives from the result of a library call, or from an argument of a callback. A call that looks into an
 * empty collection of the role is believed, because a list of listeners stays empty unless a handler fills it.
 */
function computedIn({ code, temps, bindings }: CoveredCall): ReadonlySet<Temp | Slot | undefined> {
  const given = code.kind === "arrow" ? code.parameters : [];
  const computed = new Set<Temp | Slot | undefined>(given.filter((slot) => !isStated(bindings.get(slot)?.value)));
  const views = new Set<Temp>();
  const looksIntoEmpty = (call: Instruction): boolean => {
    const containers = operandsOf(call).filter((temp) => isContainer(temps[temp]));
    return containers.length > 0 && containers.every((temp) => views.has(temp) || staysEmpty(temps[temp]));
  };
  const visit = (instruction: Instruction): void => {
    if (instruction.op === "each" && computed.has(instruction.iterable) && !isStated(temps[instruction.item]))
      computed.add(instruction.item);
    for (const { body } of regionsOf(instruction)) body.forEach(visit);
    const inputs = [
      ...operandsOf(instruction),
      ...regionsOf(instruction).map(({ result }) => result),
      ...(instruction.op === "get" ? [instruction.slot] : []),
    ];
    const isDerived = inputs.some((input) => computed.has(input));
    if (instruction.op === "set" && isDerived) computed.add(instruction.slot);
    if (!("to" in instruction)) return;
    const isCall =
      (instruction.op === "call" || instruction.op === "construct") && !isOwnFunction(temps[instruction.callee]);
    if (isCall && !isDerived && looksIntoEmpty(instruction)) views.add(instruction.to);
    else if (isDerived || (isCall && !isStated(temps[instruction.to]))) computed.add(instruction.to);
  };
  code.region.body.forEach(visit);
  return computed;
}

function isContainer(value: Value | undefined): boolean {
  return value !== undefined && (bitsOf(value) & (ARRAY | OBJECT)) !== 0;
}

function staysEmpty(value: Value | undefined): boolean {
  return (
    value?.kind === "data" &&
    value.objects.length > 0 &&
    value.objects.every((object) => object.origin === "constructor" && isEmptyCollection(object))
  );
}

/**
 * Authors often test the result of their own function although it cannot be missing, as after a get-or-create helper.
 */
function isOwnFunction(value: Value | undefined): boolean {
  return (
    value?.kind === "data" &&
    value.objects.length > 0 &&
    value.objects.every(({ callee }) => callee?.kind === "closure")
  );
}

/** Tests for a constant, or a part of the message or of a field. The source or a declared type states their values. */
function isStated(value: Value | undefined): boolean {
  const states = (term: Term): boolean =>
    term.kind === "element" ? states(term.of) : ["literal", "payload", "configuration", "read"].includes(term.kind);
  return value === undefined || (value.kind === "data" && states(value.term));
}
