/**
 * Decides whether a restart restores the objects in durable fields so well that no handler can tell.
 *
 * Restored exactly, because the log stores plain records:
 *
 *     @Durable() private limits = new Map<string, { most: number }>();
 *     @On() set(m: { id: string }) { this.limits.set(m.id, { most: 1 }); }
 *     @On() raise(m: { id: string }) { const limit = this.limits.get(m.id); if (limit) limit.most++; }
 *
 * Opaque, because the write throws before a restart, but may succeed after one:
 *
 *     @Durable() private limits = new Map<string, { most: number }>();
 *     @On() set(m: { id: string }) { this.limits.set(m.id, Object.freeze({ most: 1 })); }
 *     @On() raise(m: { id: string }) { const limit = this.limits.get(m.id); if (limit) limit.most++; }
 *
 * Two allow-lists decide, once the heap is complete.
 *
 * - {@link lostContent}: the heap must still describe an object after a restart. Otherwise the role is opaque.
 * - {@link isRestoredExactly}: the restored object must be indistinguishable from the stored one. Otherwise it is a
 *   copy, and code that sees more than its content can observe a restart. The components of such a role restart
 *   together, as the original does.
 *
 * The members of the library see only content, unless their rows say otherwise; `test/fuzz/restarts` checks that in V8.
 */
import type { OpaqueConstruct } from "../../model/effect.ts";
import { memberOfField, type RestartObservation } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { AnalysedRole } from "../declarations.ts";
import { isClassPrototype, isNumber, isWritten, reachable, type HeapObject } from "../domain/heap.ts";
import type { Flag } from "../domain/flags.ts";
import { WELL_KNOWN } from "../ir/ir.ts";
import type { Instance } from "../memory/activation.ts";
import { ownedBy, usableFrom, helperFields } from "../memory/helpers.ts";
import { latticeOf } from "./fields.ts";
import { heldBy } from "./instances.ts";

export interface Recovery {
  readonly opaque: readonly OpaqueConstruct[];
  readonly observation: AnalysedRole["observesRestart"];
  readonly unrestored: Unrestored;
}

type Unrestored = NonNullable<AnalysedRole["unrestored"]>;

/**
 * @param initial The objects that each field held when the constructor returned.
 * @param isState Tests whether a field, or a property of a helper, may change. A component may construct the others
 * again.
 * @param role Stands for a use whose source position is unknown.
 */
export function examineRecovery(
  instance: Instance,
  durable: readonly string[],
  initial: ReadonlyMap<string, readonly HeapObject[]>,
  isState: (field: string) => boolean,
  role: Span,
): Recovery {
  const { root } = instance;
  if (root === undefined || durable.length === 0) return { opaque: [], observation: undefined, unrestored: [] };
  const volatile = [...root.properties].flatMap(([name, { objects }]) => (durable.includes(name) ? [] : objects));
  const reconstructed = usableFrom([...volatile, ...(root.callbacks ?? [])], [root]);
  const unchanging = new Set(
    [...root.properties, ...helperFields(instance)].flatMap(([name, { objects }]) =>
      durable.includes(memberOfField(name)) && !isState(name) ? ownedBy(instance, objects) : [],
    ),
  );
  const first = new Set(durable.flatMap((field) => initial.get(field) ?? []));
  const rebuilt = new Set([...initial].flatMap(([field, objects]) => (isState(field) ? [] : objects)));
  const sources = new Map(
    [...initial]
      .filter(([field]) => isState(field))
      .flatMap(([field, objects]) => lastingParts(root, field, objects).map((part) => [part, field] as const)),
  );
  for (const object of first) {
    rebuilt.delete(object);
    sources.delete(object);
  }
  const opaque: OpaqueConstruct[] = [];
  const observations: RestartObservation[] = [];
  const observed = new Set<string>();
  for (const field of durable) {
    for (const object of heldBy(instance, field)) {
      const lost = lostContent(object, `\`${field}\``, role);
      if (lost !== undefined) opaque.push(lost);
      const hasTwin = reconstructed.has(object) || unchanging.has(object);
      const found = hasTwin || !isRestoredExactly(object) ? observationsOf(object, `\`${field}\``) : [];
      observations.push(...found);
      if (found.some(({ isSuspected }) => isSuspected !== true)) observed.add(field);
      // Restarting together does not help for an initial object. A partition starts with a copy of it, and a component
      // constructs it again if it does not log the field, or has lost its first snapshot.
      if (first.has(object)) opaque.push(...found.filter(({ isSuspected }) => isSuspected !== true));
    }
  }
  const observation = observations.find(({ isSuspected }) => isSuspected !== true) ?? observations[0];
  return {
    opaque,
    observation: observation && { ...observation, fields: [...observed] },
    unrestored: durable.flatMap((field) =>
      heldBy(instance, field).flatMap((object) =>
        findUnrestored(object, field, rebuilt.has(object), sources.get(object)),
      ),
    ),
  };
}

/**
 * Lists the initial objects of a volatile field that keep their place, as the members of a pool do. The first value of
 * `this.batch = []` does not: a restart merely begins the next batch.
 */
function lastingParts(root: HeapObject, field: string, initial: readonly HeapObject[]): readonly HeapObject[] {
  const places = [root.properties.get(field), ...initial.flatMap(({ properties }) => [...properties.values()])];
  const replaced = places
    .map((place) => place?.objects ?? [])
    .filter((objects) => objects.some((object) => !initial.includes(object)));
  return initial.filter((object) => !replaced.some((objects) => objects.includes(object)));
}

/**
 * Finds what would make even the original differ from the plain class after a restart.
 *
 * @param isRebuilt The object is a constant of the instance: the constructor creates it again, beside the restored copy.
 * @param source The changing volatile field for which the constructor does the same.
 */
function findUnrestored(object: HeapObject, field: string, isRebuilt: boolean, source: string | undefined): Unrestored {
  const { kind, properties, witnesses, flags } = object;
  if (flags.has("undeclared") || kind === "function") return [];
  const comparedAt = isRebuilt || source !== undefined ? witnesses.comparedAt : witnesses.comparedWithConstantAt;
  if (comparedAt !== undefined) return [{ field, comparedAt, ...(source !== undefined && { source }) }];
  return kind === "array" && ![...properties.keys()].every(isNumber) ? [{ field }] : [];
}

/**
 * The flags that leave the recovery of a container exact. `frozen`, for example, does not: the log stores a small
 * frozen record by value, and restores any other frozen object as a writable one.
 */
const EXACT_FLAGS: ReadonlySet<Flag> = new Set([
  // These describe the references to an object, or its content.
  ...(["shared", "passedWithoutKey", "describedTwice", "singleton", "helperUnlessShared"] as const),
  ...(["open", "untyped", "parsed", "cloned", "cyclic", "unboundedDepth", "openPureResult", "startsFilled"] as const),
  // The runtime gives a constructor writable copies of its arguments.
  "injected",
]);

/** The log numbers the mutable containers of a node, and so restores their aliases and cycles too. */
function isRestoredExactly({ kind, origin, flags }: HeapObject): boolean {
  const isContainer = ["record", "array", "map", "set"].includes(kind);
  const isOfNode = origin === "constructor" || origin === "handler" || origin === "restored";
  return isContainer && isOfNode && [...flags].every((flag) => EXACT_FLAGS.has(flag));
}

/** Lists the uses of an object, and of the clones that keep its aliases, that depend on more than its content. */
export function observationsOf(object: HeapObject, field: string): readonly RestartObservation[] {
  const copy = `an object in ${field}, which a restart replaces by a copy`;
  const clones = [...(object.clones ?? [])].map(([clone, span]) => ({ parts: partsOfClone(clone), span }));
  const revealing = clones.filter(({ parts }) =>
    parts.some((part) => isWritten(part) || part.witnesses.comparedAt !== undefined),
  );
  const passed = [object, ...clones.flatMap(({ parts }) => parts)].flatMap(({ witnesses }) => witnesses.passedAt ?? []);
  const observations: RestartObservation[] = [];
  const { comparedAt } = object.witnesses;
  if (comparedAt !== undefined) observations.push({ why: `a comparison by identity with ${copy}`, span: comparedAt });
  for (const { span } of revealing) observations.push({ why: `a clone that keeps the aliases of ${copy}`, span });
  for (const span of passed)
    observations.push({ why: `a \`pure\` function that receives ${copy}`, span, isSuspected: true });
  return observations;
}

function partsOfClone(clone: HeapObject): readonly HeapObject[] {
  const parts = new Set([clone]);
  for (const part of parts)
    for (const inner of [...reachable([part]), ...(part.clones?.keys() ?? [])]) parts.add(inner);
  return [...parts];
}

export function lostContent(object: HeapObject, field: string, role: Span): OpaqueConstruct | undefined {
  const { testedAt, refusedAt, viewedAt, namedAt } = object.witnesses;
  if (testedAt !== undefined && object.flags.has("pureResult") && object.kind === "record")
    return {
      why: `a test of the class of a \`pure\` function's result in ${field}, which a restart may turn into a record`,
      span: testedAt,
    };
  if (refusedAt !== undefined)
    return {
      why: { what: `a write to a frozen object in ${field}, which a restart may make writable`, fix: "store a copy" },
      span: refusedAt,
    };
  if (viewedAt !== undefined && isWritten(object))
    return {
      why: { what: `changing bytes in ${field} that may overlap, which a restart separates`, fix: "store a copy" },
      span: viewedAt,
    };
  if (namedAt !== undefined)
    return {
      why: {
        what: `a write by name to a value in ${field} that may be an array, which a restart would drop`,
        fix: "declare the type of that value",
      },
      span: namedAt,
    };
  return keepsProperties(object)
    ? undefined
    : {
        why: { what: `an object in ${field} with properties that a restart drops`, fix: "store plain data" },
        span: role,
      };
}

/** Tests whether the log either stores all properties of an object, or refuses the object. */
function keepsProperties(object: HeapObject): boolean {
  const { kind, origin, flags, prototype } = object;
  const names = [...object.properties.keys()];
  switch (kind) {
    case "record":
      if (flags.has("nonEnumerable") || names.some((name) => name.startsWith(WELL_KNOWN))) return false;
      // `LoggedClasses` examines the classes.
      return typeof prototype !== "object" || prototype.objects.every(isClassPrototype);
    case "array":
    case "bytes":
    case "map":
    case "set":
    case "instance":
      return latticeOf(object) !== undefined || (!flags.has("hasNamedProperties") && names.every(isNumber));
    // The log takes a namespace, such as `Math`, for an empty record.
    case "function":
      return origin !== "library";
    case "accessor":
    case "iterator":
    case "regexp":
    case "promise":
    case "timeout":
    case "handle":
    case "foreign":
      return true;
  }
}
