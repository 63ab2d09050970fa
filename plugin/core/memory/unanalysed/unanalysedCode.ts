/**
 * Remembers the code that initialisation has left unanalysed, and decides whether it names some function of the
 * library. Any later unknown call may run that code. In the examples, `register` has no source.
 *
 * This role can be partitioned, because the callback names no timer:
 *
 *     constructor() { register(() => 1); }
 *
 * This one is refused, because every partition might start the timer:
 *
 *     constructor() { register(() => setTimeout(() => {}, 1)); }
 */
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
  for (const piece of code) known.add(piece);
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
  const namesIn = (code: HeapObject | Instruction): readonly string[] => {
    if ("op" in code) return librariesOf({ body: [code] });
    if (code.callee?.kind === "library") return [code.callee.name];
    return code.callee?.kind === "closure" ? librariesOf(code.callee.closure.code().region) : [];
  };
  const all = (includesModules ? [heap, instance] : [instance]).flatMap((owner) => [...(noted.get(owner) ?? [])]);
  return all.some((code) => namesIn(code).map(canonicalName).some(matches));
}
