/**
 * Accepts the constants that no comparison can see into: `#` fields, and the variables of closures.
 *
 *     const matches = (pattern: RegExp) => (text: string) => pattern.test(text);
 *     const isName = matches(/^[a-z]+$/);                      // accepted
 *     const isSecret = matches(new RegExp(randomUUID()));      // refused
 *
 * If loading has no input, it gives equal values on all threads. The proof must then find no later change, in the service
 * or in the application, because the runtime can neither freeze nor watch these.
 */
import { ts } from "ts-morph";
import { memoise } from "../../model/term.ts";
import { isAssigned, isReference } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isCallableType } from "../types/typeKinds.ts";
import { cachesOf } from "./caches/caches.ts";
import { usesOf } from "./caches/holders.ts";
import type { ServiceFacts } from "./facts.ts";
import { encloses } from "./keys/uses.ts";
import { reachableFrom, type SideEffect } from "./pointsTo/heap.ts";

export function loadsAlike(facts: ServiceFacts): boolean {
  const inputs = (["draw", "clock", "foreign"] as const).flatMap((kind) => facts.effects(kind, "load"));
  // All threads load in the application's environment and directory.
  return inputs.every(({ name }) => name === "process.env" || name === "process.cwd");
}

/**
 * The threads load in the environment that the class's decorator has seen. Tests whether a variable may depend on an earlier
 * one: its module may have been loaded long before, or the modules change the environment.
 */
export function mayMissEnvironment(facts: ServiceFacts, variable: ts.Node): boolean {
  const isEnvironment = ({ name }: { readonly name?: string | undefined }): boolean => name === "process.env";
  const reads = facts.effects("foreign", "load").filter(isEnvironment);
  const isChanged = facts.effects("write", "load").some(({ objects }) => objects.values().some(isEnvironment));
  const sources = new Set([variable]);
  for (const source of reads.length === 0 ? [] : sources)
    for (const name of nodesIn(source).filter(ts.isIdentifier).filter(isReference)) {
      const meaning = facts.pointsTo.variables.meaningOf(name);
      if (typeof meaning === "object") sources.add(meaning);
    }
  const isEarly = isChanged || variable.getSourceFile() !== facts.service.node.getSourceFile();
  return isEarly && reads.some(({ node }) => sources.values().some((source) => encloses(source, node)));
}

/** Lists the uses of closures' variables that are equal on all threads, and stay so. */
export const constantCaptures = memoise((facts: ServiceFacts): ReadonlySet<SideEffect> => {
  const { checker } = facts.service.open;
  const writes = facts.effects("write", "construct", "call", "pure", "outside");
  const changed = new Set(
    writes.flatMap((write) => [...write.objects].filter((object) => !cachesOf(facts).isHidden(write, object))),
  );
  const isConstant = ({ name, variable, objects }: SideEffect): boolean => {
    if (name !== "load" || variable === undefined || usesOf(facts, variable).some(isAssigned)) return false;
    const held = [...reachableFrom(objects)];
    if (held.some((object) => changed.has(object) || ["foreign", "sink", "handle"].includes(object.kind))) return false;
    // Whatever the inputs, a variable that only one function can reach holds the same code.
    const [only] = objects.size === 1 && isCallableType(checker.getTypeAtLocation(variable)) ? objects : [];
    return loadsAlike(facts) || (only?.kind === "function" && only.name !== "bound");
  };
  return new Set(facts.effects("capture", "call", "construct").filter(isConstant));
});
