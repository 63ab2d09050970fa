/**
 * Words the proof that a component is independent of the order of its messages. It decides nothing. For
 *
 *     @On() put(m: { id: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id }); }
 *     }
 *
 * it says "Writes to `done[…]` only add elements", and "`done` ensures that `Log.noted` is sent once per `m.id`".
 */
import { printTerm } from "../../model/printTerm.ts";
import { names } from "../quote.ts";
import type { ComponentView } from "./component.ts";
import { locationOf } from "./terms/locations.ts";
import type { GuardedEffect } from "./rules.ts";

/** Returns the facts of a monotonicity proof as sentences. A fact that holds for several locations is stated once. */
export function describeSensitivity(
  { role, writes, handlers }: ComponentView,
  rules: readonly GuardedEffect[],
): readonly string[] {
  const byLocation = Map.groupBy(writes, ({ effect }) => printLocation(locationOf(role, effect.cell)));
  const byUpdate = new Map<string, readonly string[]>();
  for (const [name, own] of byLocation) {
    const hasNested = byLocation.keys().some((other) => other !== name && other.startsWith(name));
    const update = describeUpdate(new Set(own.map((write) => write.update.kind)), hasNested);
    if (update !== undefined) byUpdate.set(update, [...(byUpdate.get(update) ?? []), name]);
  }
  const updates = [...byUpdate].map(([update, locations]) => `Writes to ${names(locations)} ${update}`);
  const once = rules.flatMap(({ effect, control }) => {
    if (effect.kind !== "send" || control.once === undefined) return [];
    const { mark, keys } = control.once;
    const areColumns = keys.every(({ kind }) => kind === "payload" || kind === "sender");
    const keyed = keys.length === 0 ? "" : ` per ${areColumns ? names(keys.map(printTerm)) : "key"}`;
    return [
      `\`${mark.effect.cell.field}\` ensures that \`${effect.roles.join("|")}.${effect.message}\` is sent once${keyed}`,
    ];
  });
  const waiting = handlers.flatMap(({ handler, parking }) =>
    parking === undefined
      ? []
      : [
          `\`${handler.name}\` has no effect without \`${parking.field}[${printTerm(parking.key)}]\`, which is never deleted, so its message is parked until that entry exists`,
        ],
  );
  return [...new Set([...updates, ...once, ...waiting])];
}

function describeUpdate(kinds: ReadonlySet<string>, hasNested: boolean): string | undefined {
  if (kinds.has("max")) return "keep the maximum";
  if (kinds.has("count")) return "only count messages";
  if (kinds.has("delete")) return "delete an entry only after its last use";
  if (hasNested && !kinds.has("value")) return undefined;
  if (kinds.has("value") || kinds.has("create")) return "always store the same value";
  return kinds.has("element") ? "only add elements" : undefined;
}

function printLocation([field = "", ...segments]: readonly string[]): string {
  return `${field}${segments.map((segment) => (segment === "*" ? "[…]" : segment)).join("")}`;
}
