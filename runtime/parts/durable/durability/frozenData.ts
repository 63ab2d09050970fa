/**
 * Freezes the durable data of a role with opaque code. After `this.accounts.set(id, account); cache.set(id, account)`,
 * a later `cache.get(id).cents += 1` would pass no view, so the log would miss it. That write throws instead.
 */
import { isObject, kindOf } from "../../../wire/codec/plainData.ts";

/** @throws TypeError unless `Object.freeze` protects all of the container's content. */
export function requireFreezable(container: object): void {
  const kind = kindOf(container);
  if (kind === "record" || kind === "array") return;
  throw new TypeError(
    `A durable field would hold an instance of ${container.constructor.name}, which its type does not declare. ` +
      "A role with opaque code can store only primitives, records and arrays, because those can be frozen.",
  );
}

/**
 * Freezes the value of a field, or the entries of its Map. It must be a copy or come from the log, where a frozen
 * container holds only frozen ones.
 */
export function freezeField(value: unknown): void {
  if (!isObject(value) || kindOf(value) === "set") return;
  const pending: unknown[] = kindOf(value) === "map" ? [...(value as Map<unknown, unknown>).values()] : [value];
  while (pending.length > 0) {
    const next = pending.pop();
    if (!isObject(next)) continue;
    requireFreezable(next);
    if (Object.isFrozen(next)) continue;
    for (const child of Object.values(Object.freeze(next))) if (isObject(child)) pending.push(child);
  }
}
