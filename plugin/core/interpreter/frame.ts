/**
 * Holds the variables and temporaries of one call, and decides what a read or an assignment of a variable means.
 *
 * Exact, because `key` lives only as long as the activation:
 *
 *     @On() put(m: { id: string }) { let key = m.id; if (key === "") key = "none"; this.totals.set(key, 1); }
 *
 * Opaque, because `next` outlives the activation and is no field:
 *
 *     let next = 0;
 *     @On() put(m: { id: string }) { this.totals.set(m.id, next++); }
 */
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { withoutUnreachableNullish } from "../domain/choices.ts";
import type { Escape, HeapObject } from "../domain/heap.ts";
import type { Binding, Value } from "../domain/values.ts";
import type { IrFunction, Label, Block, Slot, Temp } from "../ir/ir.ts";
import { isAssignable, regionsOf, operandsOf } from "../ir/uses.ts";
import type { Activation } from "../memory/activation.ts";
import { globalBinding } from "../memory/unanalysed/escape.ts";
import { escape } from "../memory/publish.ts";
import { shareVariable, useSharedVariable } from "../memory/sharing.ts";
import { noteModified, useEscaped } from "../memory/state.ts";
import { unanalysed } from "../operations/operators.ts";
import { mayBeUninitialised } from "../operations/snapshots.ts";
import { noteUse } from "../memory/entryLoops.ts";

/** One call of a function. */
export interface CallFrame {
  readonly code: IrFunction;
  readonly temps: Value[];
  readonly bindings: Map<Slot, Binding>;
  readonly targets: Map<Label, object>;
  /** Nothing uses the function's result. */
  readonly discards: boolean;
  /** The caller does nothing with the result but await it. */
  readonly isAwaited: boolean;
  /** The function is a model without a callback, so a loop over a list of known length can be unrolled. */
  readonly unrolls: boolean;
  /** Receives the values that the function yields. */
  readonly generator: Value | undefined;
}

export function targetOf({ targets }: CallFrame, label: Label): object {
  return cached(targets, label, () => ({}));
}

export function use(run: Activation, { temps }: CallFrame, temp: Temp): Value {
  return run.refine(temps[temp] ?? run.never);
}

export function bindingOf(run: Activation, frame: CallFrame, slot: Slot): Binding | undefined {
  const binding = slot.global === undefined ? frame.bindings.get(slot) : globalBinding(run, slot);
  const cause = slot.mutable && binding?.createdAt ? run.world.unsettled.get(binding.createdAt) : undefined;
  if (binding !== undefined && cause !== undefined && binding.escape === undefined) {
    binding.escape = cause;
    escape(run, [], [binding], cause);
  }
  return binding;
}

export function read(run: Activation, frame: CallFrame, slot: Slot): Value {
  const binding = bindingOf(run, frame, slot);
  if (binding !== undefined) run.noteRead(binding);
  if (slot.global !== undefined && slot.mutable && run.phase !== "module") {
    const why = {
      what: `the module variable ${slot.name}: every node in the process shares it`,
      fix: "declare it with `const` if it never changes, and otherwise make it a field",
    };
    hide(run, binding, { why, span: run.span, reported: run.phase === "handler" });
    return run.giveUp(why);
  }
  if (binding?.escape !== undefined && (isAssignable(slot) || binding.value === undefined)) {
    hide(run, binding, binding.escape);
    return useEscaped(run, { ...binding.escape, reported: false });
  }
  const shared = sharedCell(run, slot, binding);
  if (shared !== undefined && binding !== undefined) noteUse(run, binding);
  if (shared !== undefined) return useSharedVariable(run, shared, binding?.value);
  if (binding?.value === undefined) return run.giveUp(`the variable ${slot.name}, before it has a value`);
  checkInitialised(run, binding);
  if (binding.hasSetting === true) run.record({ kind: "environmentDependence" });
  if (binding.isInInitialHeap === true) run.world.readVariables.add(binding);
  const value = run.refine(binding.value);
  return binding.isReassigned === true
    ? withoutUnreachableNullish(run.terms, run.control.guard, value, run.span)
    : value;
}

/**
 * Lets the known value of a variable escape, because the unknown result of a read may still be that value, even if it
 * is a class.
 */
function hide(run: Activation, binding: Binding | undefined, { keepsClasses: _, ...cause }: Escape): void {
  if (binding !== undefined) escape(run, [binding.value ?? run.never], [binding], cause);
}

function checkInitialised(run: Activation, binding: Binding): void {
  if (mayBeUninitialised(run, binding)) run.mayThrowAnyway("the variable may not be initialised, and then this throws");
}

function sharedCell(run: Activation, slot: Slot, binding: Binding | undefined): HeapObject | undefined {
  return run.phase === "handler" && binding?.isInInitialHeap !== true ? run.world.sharedVariables.get(slot) : undefined;
}

export function write(run: Activation, frame: CallFrame, slot: Slot, value: Value, initializes: boolean): void {
  const binding = bindingOf(run, frame, slot);
  if (binding?.value !== undefined) binding.isReassigned = true;
  if (binding?.isCaptured === true) shareVariable(run, slot);
  const shared = sharedCell(run, slot, binding);
  if (shared !== undefined) useSharedVariable(run, shared, value);
  else if (binding === undefined || (binding.value === undefined && !initializes)) {
    unanalysed(run, `the variable ${slot.name}, before it has a value`, [value]);
  } else if (binding.isInInitialHeap === true) {
    const fix = slot.global === undefined ? undefined : MODULE_VARIABLE_HELP;
    const why = { what: `an assignment to ${slot.name}, which outlives the activation and is no field`, fix };
    if (slot.global !== undefined || run.instance.root === undefined) noteModified(run, binding);
    if (binding.escape === undefined && !run.speculates) {
      binding.escape = { why, span: run.span, reported: false };
      run.heap.version += 1;
    }
    unanalysed(run, why, [value]);
  } else if (initializes && binding.value === undefined) {
    if (run.phase === "handler") binding.declared = binding.guard;
    [binding.guard, binding.createdAt] = [run.control.guard, run.heap.loading];
    run.assign(binding, value, false);
  } else {
    checkInitialised(run, binding);
    run.assign(binding, value);
  }
  if (binding?.exposure !== undefined) escape(run, [], [binding], binding.exposure);
  if (binding?.escape === undefined) return;
  // Unanalysed code has mentioned the variable, and may use any value that it ever has.
  const { keepsClasses: _, ...cause } = binding.escape;
  escape(run, [value], [], cause);
}

export function isUnused({ code, discards }: CallFrame, temp: Temp): boolean {
  const usage = usesOf(code).get(temp);
  return usage === undefined || (usage === "returned" && discards);
}

/**
 * Classifies the temporaries that a function uses. A result that is only returned matters only if the caller uses it.
 */
export const usesOf = memoise((code: IrFunction): ReadonlyMap<Temp, "returned" | "used"> => {
  const uses = new Map<Temp, "returned" | "used">();
  const note = (temp: Temp | undefined, how: "returned" | "used"): void => {
    if (temp !== undefined && uses.get(temp) !== "used") uses.set(temp, how);
  };
  // A block or a branch passes the use of its own result on to the results of its regions.
  const labels = new Map<Label, "returned" | "used" | undefined>([[code.label, "returned"]]);
  const visit = ({ body, result }: Block, how: "returned" | "used" | undefined): void => {
    if (how !== undefined) note(result, how);
    for (const instruction of body.toReversed()) {
      const own = instruction.op === "br" ? labels.get(instruction.label) : "used";
      if (own !== undefined) for (const temp of operandsOf(instruction)) note(temp, own);
      if (instruction.op === "block") labels.set(instruction.label, uses.get(instruction.to));
      for (const inner of regionsOf(instruction))
        visit(inner, "to" in instruction ? uses.get(instruction.to) : undefined);
    }
  };
  visit(code.region, "returned");
  return uses;
});

const MODULE_VARIABLE_HELP = "keep the value in a field, or remove this singleton and its accessor";
