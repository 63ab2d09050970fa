/** Remembers the code that initialisation has left unanalysed. Any later unknown call may run it. */
import { cached } from "../../../model/lookUp.ts";
import type { HeapObject } from "../../domain/heap.ts";
import type { Instruction } from "../../ir/ir.ts";
import { librariesOf } from "../../ir/uses.ts";
import { canonicalName } from "../../library/table.ts";
import type { Activation } from "../activation.ts";

/** The key is the heap for the modules, and the instance for a role's constructor. */
const noted = new WeakMap<object, Set<HeapObject | Instruction>>();

/** Notes instructions without a translation, or objects that unanalysed code can call. */
export function noteUnanalysed({ phase, heap, instance }: Activation, code: Iterable<HeapObject | Instruction>): void {
  if (phase === "handler") return;
  const owner = phase === "module" ? heap : instance;
  const known = cached(noted, owner, () => new Set<HeapObject | Instruction>());
  for (const one of code) known.add(one);
}

/**
 * Tests whether the unanalysed code of the running constructor, or also that of the modules, names a matching member of
 * the library.
 */
export function unanalysedCodeUses(
  { heap, instance }: Activation,
  matches: (name: string) => boolean,
  includesModules: boolean,
): boolean {
  const namesIn = (one: HeapObject | Instruction): readonly string[] => {
    if ("op" in one) return librariesOf({ body: [one] });
    if (one.callee?.kind === "library") return [one.callee.name];
    return one.callee?.kind === "closure" ? librariesOf(one.callee.closure.code().region) : [];
  };
  const all = (includesModules ? [heap, instance] : [instance]).flatMap((owner) => [...(noted.get(owner) ?? [])]);
  return all.some((one) => namesIn(one).map(canonicalName).some(matches));
}
