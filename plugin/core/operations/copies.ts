/**
 * Copies the properties of one object to another, for a spread and for `Object.assign`. It decides whether each
 * property keeps its own term, or whether the copy is a loop over unknown names.
 *
 * The key is kept, because the source is a plain record:
 *
 *     @On() put(m: { id: string }) { const job = { ...m, tries: 0 }; this.totals.set(job.id, 1); }
 *
 * The key is lost, because the omitted name is computed, so the copy is a loop:
 *
 *     @On() put(m: { id: string; omit: "a" | "b"; a: number; b: number }) {
 *       const { [m.omit]: omitted, ...job } = m;
 *       this.totals.set(job.id, 1);
 *     }
 */
import { leavesOf } from "../domain/choices.ts";
import { beyond } from "../domain/guard.ts";
import type { HeapObject } from "../domain/heap.ts";
import { NOTHING, NULLISH, STRING, TRUTHY } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Data, type LoggedWrite, type LocalObject, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { branch } from "../memory/branches.ts";
import { dispatch, type Case } from "../memory/dispatch.ts";
import { liveEntries, nameOf, resolve } from "../memory/locals.ts";
import { peek } from "../memory/observe.ts";
import { query } from "../memory/state.ts";
import { forEach, iterator } from "./iteration.ts";
import { mayBeRole } from "./operators.ts";
import { isError, kindOf, load } from "./properties.ts";
import { variantsOf } from "../memory/variants.ts";
import { define, store } from "./assignments.ts";

/** Each name costs a branch. */
const MAX_NAMES = 32;

/**
 * Stores an own property of `source` in `target`. A case for each possible name keeps the types of the properties
 * apart.
 */
export function assignProperty(run: Activation, target: Value, source: Value, key: Data, value: Value): Value {
  const names = [...new Set(namesOf(run, source))];
  const put = (name: Value, content: Value): Value => {
    store(run, target, name, content);
    return run.undefined;
  };
  if (names.includes(undefined) || names.length > MAX_NAMES) return put(key, value);
  for (const name of names.map((text) => run.constant(text))) {
    const copy = (): Value => {
      const own = load(run, source, name);
      // The property is present, although a load must allow for its absence.
      return put(name, own.kind === "data" ? { ...own, bits: own.bits & bitsOf(value) } : own);
    };
    if (run.control.reachable) branch(run, run.terms.pure("===", [key.term, name.term]), copy, () => run.undefined);
  }
  return run.undefined;
}

/**
 * Implements `Object.assign` as a spread, which keeps undeclared properties apart from the others. The two agree for an
 * ordinary record without accessors, if the source runs no getter. Returns false, and does nothing, for other operands.
 */
export function assignAll(run: Activation, given: Value, source: Value): boolean {
  const target = resolve(run, given, true);
  if (target.kind !== "local" || target.object.scope !== run.scope || target.object.mustNotChange === true)
    return false;
  const holdsData = (entry: LoggedWrite): boolean => {
    if (entry.kind !== "put") return entry.kind === "spread";
    return entry.hidden !== true && leavesOf(run.terms, entry.value).every((leaf) => kindOf(leaf) !== "accessor");
  };
  const isOrdinary = ({ kind, prototype, site, log }: LocalObject): boolean => {
    const isKnownRecord = kind === "record" && prototype === "Object" && site.escape === undefined;
    return isKnownRecord && log.every(holdsData);
  };
  const isOpen = ({ kind, escape, flags }: HeapObject): boolean =>
    kind === "record" && escape === undefined && flags.has("open");
  const leaves = leavesOf(run.terms, resolve(run, source));
  const isPlain = leaves.every((leaf) =>
    leaf.kind === "local"
      ? leaf.object !== target.object && isOrdinary(leaf.object)
      : (leaf.bits & ~NULLISH) === 0 && leaf.objects.every(isOpen),
  );
  const isWritable = isOrdinary(target.object) && !target.object.site.flags.has("frozen");
  if (!isWritable || !isPlain || leaves.every(({ kind }) => kind === "local")) return false;
  spread(run, target, source, []);
  return true;
}

/** Lists the names that the own properties of a value may have. Undefined stands for any name. */
function namesOf(run: Activation, value: Value): readonly (string | undefined)[] {
  return leavesOf(run.terms, resolve(run, value)).flatMap((leaf) => {
    if (leaf.kind === "local") {
      if (leaf.object.kind !== "record" || leaf.object.site.escape !== undefined) return undefined;
      return liveEntries(run, leaf.object).flatMap((entry) => {
        if (entry.kind === "put") return nameOf(entry.key);
        return entry.kind === "spread" ? namesOf(run, entry.source) : undefined;
      });
    }
    if (leaf.bits & STRING) return undefined;
    return leaf.objects.flatMap(({ kind, elements, flags, escape, properties }) => {
      const mayHaveOtherNames = elements !== NOTHING || escape !== undefined || flags.has("open");
      return kind === "record" && !mayHaveOtherNames ? [...properties.keys()] : undefined;
    });
  });
}

/** Copies the own enumerable properties of a value into a new record. */
export function spread(run: Activation, target: Value, source: Value, except: readonly Value[]): void {
  const names = except
    .map((key) => (key.kind === "data" ? nameOf(key) : undefined))
    .filter((name) => name !== undefined);
  const isDirect = target.kind === "local" && names.length === except.length;
  const copy = (original: Case): Value => {
    if (isPrimitive(original) && (bitsOf(original) & STRING & TRUTHY) === 0) return run.undefined;
    const mayCopyDirectly = isDirect && kindOf(original) === "record" && !isError(original);
    if (mayCopyDirectly && copyDirectly(run, target.object, original, names)) return run.undefined;
    forEach(run, iterator(run, original, "entries", "own"), {}, (entry) => {
      const [key, value] = [load(run, entry, run.constant(0)), load(run, entry, run.constant(1))];
      if (except.length > 0)
        run.assume(
          run.terms.opaque(
            "an omitted property",
            [key, ...except].map((part) => peek(run, part)),
          ),
          true,
        );
      define(run, target, key, value);
    });
    return run.undefined;
  };
  dispatch(run, source, copy, false, () => true);
}

/** Copies a record without a loop over its properties. Returns false, and does nothing, if that needs the loop. */
function copyDirectly(run: Activation, target: LocalObject, source: Case, except: readonly string[]): boolean {
  if (source.kind === "data") {
    const objects = variantsOf(run, source);
    const isPlain = objects.every(
      (object) =>
        object !== run.instance.root &&
        !object.flags.has("nonEnumerable") &&
        run.heap.lookup(object, undefined).objects.every(({ kind }) => kind !== "accessor"),
    );
    if (!isPlain) return false;
    const aspect = objects.every(({ elements }) => elements === NOTHING) ? "value" : "order";
    const copy = query(
      run,
      { ...source, objects },
      { aspect, type: { bits: 0, objects }, pure: (term) => term, span: run.siteOf(source) },
    );
    run.mutate(target, { kind: "spread", source: copy, except });
    return true;
  }
  const entries = liveEntries(run, source.object).filter((entry) => entry.kind !== "put" || entry.hidden !== true);
  const isSimple = (entry: LoggedWrite): boolean => {
    if (entry.kind !== "put") return entry.kind === "spread";
    const mayBeExcepted = except.length > 0 && nameOf(entry.key) === undefined;
    const isAccessor = entry.value.kind !== "choice" && kindOf(entry.value) === "accessor";
    return !mayBeExcepted && !isAccessor;
  };
  if (!entries.every(isSimple) || mayBeRole(run, source)) return false;
  const own = beyond(run.terms, run.control.guard, target.guard);
  for (const entry of entries) {
    if (entry.kind === "put" && except.includes(nameOf(entry.key) ?? "")) continue;
    run.mutate(target, entry.kind === "spread" ? { ...entry, except: [...entry.except, ...except] } : entry, [
      ...own,
      ...entry.conjuncts,
    ]);
  }
  return true;
}
