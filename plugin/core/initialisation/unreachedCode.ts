/**
 * The analysis can only guess what the application passes to an exported function, and what it has done before. Code that did
 * not run under that guess may still run, so it counts as unanalysed: whatever it uses escapes.
 */
import { contains } from "../../model/span.ts";
import { ALWAYS } from "../domain/guard.ts";
import { reachable, type HeapObject } from "../domain/heap.ts";
import type { Binding, Value } from "../domain/values.ts";
import type { Instruction, Slot } from "../ir/ir.ts";
import { instructionsOf } from "../ir/uses.ts";
import { operandsOf } from "../ir/verify.ts";
import type { CoveredCall, Coverage } from "../memory/activation.ts";
import { noteUses, settleClasses } from "../memory/unanalysed/exposedClasses.ts";
import { globalBinding } from "../memory/unanalysed/escape.ts";
import { escape, summarise } from "../memory/publish.ts";
import { exposedBy } from "../memory/unanalysed/readOnlyUses.ts";

const UNREACHED = "a part of an exported function that Riven could not reach";

/** Lets the values escape that the instructions use which no call has reached. */
export function distrustUnreached({ reached, calls }: Coverage): void {
  const entered = new Set(calls.map(({ code }) => code));
  for (const call of calls) {
    const { run, code, temps } = call;
    const all = instructionsOf(code.region);
    const skipped = all.filter((one) => !reached.has(one));
    const uncalled = all.flatMap((one) => (one.op === "closure" && !entered.has(one.code()) ? [one.code()] : []));
    const mentioned = uncalled.flatMap((one) => exposedBy(run, one, summarise));
    const used = new Set(skipped.flatMap((one) => (one.op === "load" ? [one.key] : operandsOf(one))));
    const valuesAt = (one: Instruction): readonly Value[] => {
      if (!("to" in one)) return [];
      const isSkipped = !reached.has(one);
      const isLoaded = skipped.some((other) => other.op === "load" && other.object === one.to);
      if (!isSkipped && !isLoaded && !used.has(one.to)) return [];
      const values = isSkipped && one.op === "get" ? valuesOf(call, one.slot) : [temps[one.to] ?? run.never];
      return values.filter((value) => used.has(one.to) || !isLoaded || !isFlat(value));
    };
    const values = [...all.flatMap(valuesAt), ...mentioned.flatMap((slot) => valuesOf(call, slot))];
    const assigned = [
      ...skipped.flatMap((one) => (one.op === "set" ? [one.slot] : one.op === "opaque" ? one.mentions : [])),
      ...mentioned,
    ];
    const cause = { why: UNREACHED, span: code.span, reported: false, keepsClasses: true } as const;
    const bindings = assigned.flatMap((slot) => bindingOf(call, slot) ?? []);
    run.control.guard = ALWAYS;
    const spans = [...skipped, ...uncalled].map(({ span }) => span);
    const uses =
      spans.length === 0 ? [] : code.classUses().filter((use) => spans.some((span) => contains(span, use.span)));
    escape(run, values, bindings, cause);
    noteUses(run, uses, (slot) => valuesOf(call, slot), cause);
    settleClasses(run);
    for (const slot of assigned.filter(({ mutable }) => mutable)) {
      const binding = bindingOf(call, slot);
      if (binding?.settled === true) binding.escape ??= cause;
    }
  }
}

function bindingOf({ run, bindings }: CoveredCall, slot: Slot): Binding | undefined {
  return slot.global === undefined ? bindings.get(slot) : globalBinding(run, slot);
}

/** Lists every value that a variable has had. */
function valuesOf(call: CoveredCall, slot: Slot): readonly Value[] {
  const binding = bindingOf(call, slot);
  const earlier = call.run.log.events.map((one) =>
    one.kind === "assign" && one.binding === binding ? one.before : undefined,
  );
  return [binding?.value, ...earlier].filter((value) => value !== undefined);
}

/** Tests for plain objects that hold only primitives. Loading a property of one runs no code, and yields none of them. */
function isFlat(value: Value): boolean {
  const holdsPrimitives = (object: HeapObject): boolean =>
    typeof object.prototype !== "object" && !object.flags.has("open") && reachable([object]).size === 1;
  return value.kind === "data" && value.objects.every(holdsPrimitives);
}
