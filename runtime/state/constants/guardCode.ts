/** Keeps the classes and constants of a thread that runs handlers as the compiler has analysed them. */
import { markConstant } from "../fixedObjects.ts";
import { isVector } from "../isVector.ts";
import { threadOwner } from "../owner.ts";
import { ChangeWatch } from "./changeWatch.ts";
import { partsOfConstant } from "./constantParts.ts";
import { isCode } from "./part.ts";
import { freeze } from "./freeze.ts";
import { requireSeparateModules, type ModuleConstant } from "./moduleConstant.ts";
import { partsOfRole, type FrozenRole } from "./roleParts.ts";

/** What a rewrite relies on. */
interface Code {
  readonly constants: readonly ModuleConstant[];
  readonly frozenRoles: readonly FrozenRole[];
}

/** The simulator constructs thousands of hosts for one deployment. */
const watches = new WeakMap<Code, ChangeWatch | undefined>();

/**
 * Freezes the data if the thread is Riven's own, and returns a watch for the rest, if there is any.
 *
 * @throws Error when something has changed already, or was loaded without Riven's loader.
 */
export function guardCode(code: Code, owner = threadOwner()): ChangeWatch | undefined {
  if (watches.has(code)) return watches.get(code);
  requireSeparateModules(code.constants);
  const constants = code.constants.flatMap(partsOfConstant);
  const roles = code.frozenRoles.flatMap(partsOfRole);
  const isOwn = owner !== "application";
  const isFrozen = (object: object): boolean => isOwn && !isVector(object);
  for (const part of constants) if (isFrozen(part.object)) freeze(part);
  for (const { object } of constants) if (!isCode(object)) markConstant(object, isFrozen(object));
  const watched = [...roles, ...constants.filter(({ object }) => !isFrozen(object) || isCode(object))];
  const watch = watched.length === 0 ? undefined : new ChangeWatch(watched);
  watches.set(code, watch);
  return watch;
}
