/**
 * Hosts *untracked* state: handlers and their continuations use its objects directly, and no write can be undone. The
 * ownership check sees only the restricted fields, and the keys of their containers.
 *
 * A class with `hits = new Map()` and `@On() hit(m) { this.hits.set(m.user, 1); }` has no log, so nothing needs to know
 * its writes, and `this.hits` is as fast as in the plain class. A `@Durable() hits` needs the membrane instead.
 */
import { BOUND } from "../../decorators/binding.ts";
import { containerOf } from "../../decorators/lattice.ts";
import { followPath } from "../wire/routing/fieldPaths.ts";
import { type FieldSlot, NO_ACTIVITY } from "../state/changes.ts";
import { checkFields } from "../state/checkedFields.ts";
import type { StateGuard, StateMembrane } from "../state/membrane.ts";
import { sinkLoggers } from "../state/sinkLoggers.ts";
import { stateOf } from "./stateOf.ts";

/** @param tracked The fields that the membrane has taken, which are the durable ones. */
export function plainState(
  instance: object,
  guard: StateGuard | undefined,
  tracked: ReadonlyMap<string, FieldSlot> = new Map(),
): StateMembrane {
  const setIdle = (isIdle: boolean): void => {
    if (guard !== undefined) guard.isIdle = isIdle;
  };
  setIdle(true);
  sinkLoggers([instance]);
  if (guard !== undefined) checkFields(instance, (name) => (tracked.has(name) ? undefined : guard.field(name)));
  // A helper object may refer back to its role, which is no part of that helper's data.
  Reflect.defineProperty(instance, BOUND, { value: true });
  const fields = (): readonly FieldSlot[] => [...tracked.values(), ...stateOf(instance)];
  return {
    view: instance,
    begin: () => setIdle(false),
    conclude: () => {
      guard?.conclude(NO_ACTIVITY);
      setIdle(true);
    },
    commit: () => undefined,
    rollback: () => setIdle(true),
    peek: (field) => {
      const slot = tracked.get(field);
      return containerOf(slot === undefined ? followPath(instance, field.split(".")) : slot.value);
    },
    canUndo: false,
    hasUsedEntry: () => false,
    closeRecords: () => undefined,
    fields,
  };
}
