/**
 * Guards against second names for durable state that a constructor creates.
 *
 * Recovery puts new containers into the durable fields. Another reference to an initial container would be detached by
 * that: writes through it would be lost, and reads would be stale. An alias that a handler creates is safe, because the
 * log identifies containers by number, and a volatile field is initialised again at every start.
 */
import { isMutable, mayCapture, walkReferences } from "../../../state/walkReferences.ts";
import { isMap, isSet } from "../../../wire/codec/plainData.ts";
import { isDate } from "../../../wire/codec/dates.ts";
import { MUTATORS } from "../../../../decorators/constants.ts";

/**
 * Refuses the aliases that are visible in the fields of a newly constructed instance. A closure cannot be inspected, so
 * if the constructor has left one behind, the durable fields get copies and the initial containers are revoked.
 *
 * @param fields The own properties of the instance, read before the membrane replaced them with accessors.
 * @param hasContinuations True if the constructor has left a timer or a reaction pending. Most such roles capture
 *   nothing, and an initial container may be a constant of a module, so only writes fail then.
 * @param hasOpaqueCode True if a package may have kept an initial container, as a closure would.
 * @throws Error when a mutable container is reachable from a durable field and by any other path.
 */
export function guardAliases(
  className: string,
  fields: ReadonlyMap<string, unknown>,
  state: { readonly names: readonly string[]; copyFields(): void },
  hasContinuations = false,
  hasOpaqueCode = false,
): void {
  const owners = new Map<object, string>();
  const refuseIfOwned = (value: object, field: string): void => {
    const owner = owners.get(value);
    if (owner === undefined) return;
    // `{ created: now, updated: now }` is common, and the log keeps that alias. Any other is safe while nothing writes.
    if (isDate(value)) return state.names.includes(field) ? undefined : revoke(value, owner, false);
    const problem =
      owner === field ? "holds the same mutable object twice" : `shares a mutable object with the field ${field}`;
    throw new Error(
      `The durable field ${className}.${owner} ${problem}. A restart could separate the two and lose writes. ` +
        "Copy the object, or reach it through a getter.",
    );
  };
  for (const field of state.names) {
    walkReferences(fields.get(field), (value) => {
      refuseIfOwned(value, field);
      if (isMutable(value)) owners.set(value, field);
    });
  }
  if (owners.size === 0) return;

  let hasClosures = hasOpaqueCode;
  for (const [field, root] of fields) {
    if (state.names.includes(field)) continue;
    walkReferences(root, (value) => {
      hasClosures ||= mayCapture(value);
      refuseIfOwned(value, field);
    });
  }
  if (!hasClosures && !hasContinuations) return;
  state.copyFields();
  for (const [container, field] of owners) revoke(container, field, hasClosures);
}

/**
 * Makes every write throw, and optionally every read of a Map or a Set. Bytes cannot be protected. A client may see
 * the error, so it does not name the class, which differs between a role and its components.
 */
function revoke(container: object, field: string, refusesReads: boolean): void {
  if (ArrayBuffer.isView(container)) return;
  const hasMutatingMethods = isMap(container) || isSet(container) || isDate(container);
  if (hasMutatingMethods && Object.isExtensible(container)) {
    const get = (): never => {
      throw new TypeError(
        `The initial value of the durable field ${field} is used under another name, which bypasses the log. ` +
          `Use this.${field} instead of a captured reference.`,
      );
    };
    for (const name of methodsToRevoke(container, refusesReads)) {
      if (name !== "constructor" && name !== Symbol.toStringTag) Object.defineProperty(container, name, { get });
    }
  }
  Object.freeze(container);
}

function methodsToRevoke(container: object, refusesReads: boolean): Iterable<string | symbol> {
  if (isDate(container)) return MUTATORS.get("Date") ?? [];
  if (refusesReads) return Reflect.ownKeys(Object.getPrototypeOf(container) as object);
  return MUTATORS.get(isMap(container) ? "Map" : "Set") ?? [];
}
