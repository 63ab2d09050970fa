/**
 * A rewrite may rely on facts about state that no handler has produced: that of a constructor's argument, or of the
 * log. The compiler cannot see that state, so an instance checks the facts before it starts.
 *
 *     constructor(private jobs: Map<string, Job>) {}
 *     @On() add(m: Job) { this.jobs.set(m.id, m); }
 *
 * The handlers keep each job under its `id`, so a plan may route by `job.id`. A node that is given
 * `new Map([["a", { id: "b" }]])` would break that, and refuses to start.
 */
import type { ValuePath } from "../../decorators/schema.ts";
import { findNaN } from "../wire/codec/findNaN.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";
import { memberOf } from "../wire/routing/fieldPaths.ts";
import type { FieldSlot } from "../state/changes.ts";
import { rawOf } from "../state/membraneViews.ts";
import { childrenOf } from "../state/walkReferences.ts";
import { printKey } from "./ownershipError.ts";

/** @throws Error when one of the fields, which every partition iterates, has an initial entry. */
export function checkEmpty(instance: DeployedInstance, slots: readonly FieldSlot[], fields: readonly string[]): void {
  const filled = fields.find((field) => {
    const value = valueOf(slots, field);
    return typeof value === "object" && value !== null && [...childrenOf(value)].length > 0;
  });
  if (filled === undefined) return;
  throw new Error(
    `${printInstance(instance)} cannot start: ${filled} has entries, which every partition would process. ` +
      "Pass an empty one to the constructor, and add the entries through messages.",
  );
}

/** @throws Error when an entry of a map does not hold its key in one of the given properties. */
export function checkKeyProperties(
  instance: DeployedInstance,
  slots: readonly FieldSlot[],
  properties: { readonly [field: string]: readonly string[] },
): void {
  for (const [field, names] of Object.entries(properties)) {
    const map = valueOf(slots, field);
    for (const [key, entry] of map instanceof Map ? (map as Map<unknown, unknown>) : []) {
      const wrong = names.find((name) => ![key].includes(ownValue(entry, name)));
      if (wrong === undefined) continue;
      throw new Error(
        `${printInstance(instance)} cannot start: the entry ${printKey(key)} of ${field} does not have its key in ${wrong}. ` +
          "The handlers store only such entries, and the rewrite relies on that. " +
          "Correct the constructor's argument, or the stored state with riven migrate.",
      );
    }
  }
}

/** @throws Error when a restored value that a proof compares is NaN, as a version without the plan may have stored it. */
export function checkComparable(
  instance: DeployedInstance,
  slots: readonly FieldSlot[],
  compared: readonly ValuePath[],
): void {
  const state = Object.fromEntries(slots.map(({ name, value }) => [name, raw(value)]));
  for (const path of compared) {
    const found = findNaN(state, path);
    if (found === undefined) continue;
    throw new Error(
      `${printInstance(instance)} cannot start: this${found}, but a proof of the plan compares it. ` +
        "An earlier version has stored it. Replace it with riven migrate, or run without this plan.",
    );
  }
}

function valueOf(slots: readonly FieldSlot[], field: string): unknown {
  const member = slots.find(({ name }) => name === memberOf(field))?.value;
  return field.split(".").slice(1).reduce(ownValue, raw(member));
}

function ownValue(object: unknown, name: string): unknown {
  const holder = raw(object);
  return typeof holder === "object" && holder !== null && Object.hasOwn(holder, name)
    ? raw(Reflect.get(holder, name))
    : undefined;
}

function raw(value: unknown): unknown {
  return typeof value === "object" && value !== null ? (rawOf(value) ?? value) : value;
}
