/**
 * Describes the variables at the start of a statement. If a plan moves that statement to another component, a forward
 * must carry them, so the description says what each one holds and whether a message can encode it.
 *
 *     @On() put(m: { id: string }, from: Ref<Client>) {
 *       const text = m.id.trim(); // a primitive, with the term `m.id.trim()`
 *       const reply = () => from.got({ text }); // a function, which no forward can carry
 *       reply();
 *     }
 */
import { beyond, holds } from "../domain/guard.ts";
import { isSender } from "../domain/heap.ts";
import type { Binding, LocalObject, Value } from "../domain/values.ts";
import type { Slot } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import type { Snapshot } from "../memory/events.ts";
import { canonicalKey, ifAssumed } from "../memory/keyProperties.ts";
import { factsOf, peek, unsafeColumnsOf } from "../memory/observe.ts";
import { visitLocals } from "../memory/sharing.ts";
import { idOf } from "./objects.ts";

const UNINITIALISED = {
  value: { primitive: false, received: false, flat: false, unserializable: "an uninitialised variable" },
  isSender: false,
  unsafeColumns: undefined,
};

/** A `switch` or an early exit may have skipped the initialisation of a variable. */
export function mayBeUninitialised(run: Activation, { declared, guard }: Binding): boolean {
  const last = guard.conjuncts.length - 1;
  if (declared === undefined || guard.conjuncts[last] === run.control.guard.conjuncts[last]) return false;
  return beyond(run.terms, guard, declared).some(
    (condition) => holds(run.terms, run.control.guard, condition) !== true,
  );
}

export function snapshots(
  run: Activation,
  slots: readonly Slot[],
  bindings: ReadonlyMap<Slot, Binding>,
): ReadonlyMap<Slot, Snapshot> {
  const describe = (slot: Slot): readonly (readonly [Slot, Snapshot])[] => {
    const binding = slot.global === undefined && slot.name !== "this" ? bindings.get(slot) : undefined;
    if (binding?.value === undefined) return [];
    const found = snapshot(run, run.refine(binding.value));
    return [[slot, mayBeUninitialised(run, binding) ? { ...found, ...UNINITIALISED } : found]];
  };
  return new Map(run.probe(() => slots.flatMap(describe)));
}

function snapshot(run: Activation, value: Value): Snapshot {
  const facts = factsOf(run, value);
  const term = peek(run, value);
  const asKey = value.kind === "data" && facts.primitive ? canonicalKey(run, value, ifAssumed).term : term;
  // Code can change whatever it can reach, also through a closure or an iterator.
  const locals = new Set<LocalObject>();
  visitLocals(
    run,
    [value],
    (object) => Boolean(locals.add(object)),
    () => undefined,
  );
  return {
    term: facts.node === undefined ? term : idOf(run, term),
    ...(asKey !== term && { asKey }),
    value: facts,
    isSender: value.kind === "data" && value.bits === 0 && value.objects.every(isSender),
    unsafeColumns: unsafeColumnsOf(run, value, facts.unserializable === undefined),
    locals,
  };
}
