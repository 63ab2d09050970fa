/**
 * Executes the uses of a `WeakSet`. It never gives its members out, so the analysis only notes that they are compared by
 * identity, and leaves each answer open.
 *
 * Inexact:
 *
 *     @On() put(m: { jobs: object[] }) { const seen = new WeakSet(); for (const job of m.jobs) seen.add(job); }
 *
 * Opaque, because the runtime can neither log, freeze nor compare a set that outlives its activation:
 *
 *     const SEEN = new WeakSet();
 *     @On() put(m: { job: object }) { SEEN.add(m.job); }
 */
import type { Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { changeInstance } from "./assignments.ts";
import { entryKey } from "./collections.ts";
import { boolean, unanalysed } from "./operators.ts";
import { resultOf } from "./pureCalls.ts";

const WHY = "a `WeakSet`";
const KEPT = { what: "a `WeakSet` that outlives its handler", fix: "use a `Set` of ids" };

export function createWeakSet(run: Activation): Value {
  if (run.phase !== "handler") return unanalysed(run, KEPT, []);
  run.inexact(WHY);
  return resultOf(run, [{ instance: "WeakSet" }], run.terms.unknown(WHY));
}

/** Implements `add`, `has` and `delete`. Returns either boolean. */
export function useWeakSet(run: Activation, set: Value, member: Value): Value {
  entryKey(run, member);
  const term = run.terms.unknown(WHY);
  const use = (instance: Case): Value =>
    instance.kind === "data" && instance.location === undefined
      ? changeInstance(run, instance, term)
      : unanalysed(run, KEPT, [instance]);
  run.inexact(WHY);
  dispatch(run, required(run, set), use, true);
  return boolean(run, term);
}
