/**
 * Finds the reads whose result may depend on a record of the write-ahead log that is not synced yet, and that a crash
 * could therefore undo.
 *
 * With a durable `rows`, `count` makes such a read. `hits` is volatile, but it shows that `put` has run:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, 1); this.hits++; }
 *     @Ask() count(): number { return this.hits; }
 *
 * It makes none if only a handler without durable state writes `hits`:
 *
 *     @On() ping() { this.hits++; }
 */
import type { Effect, WriteOperation } from "../../model/effect.ts";
import { findStateField, type Handler, type Role } from "../../model/protocol.ts";
import { inferFootprint, type StateAccess } from "./inferFootprints.ts";

/** Tests whether an effect survives the next crash. Timers do not, and messages may be lost. */
export function isDurable(role: Role, effect: Effect): boolean {
  return (
    effect.kind === "append" || (effect.kind === "write" && findStateField(role, effect.cell.field)?.durable === true)
  );
}

/**
 * Lists a handler's reads of fields that may depend on a record. A field does if a handler writes it that makes a
 * record, or that reads such a field.
 *
 * @param code A role, projected onto one component.
 * @param counts Selects the handlers whose records matter.
 */
export function findUnstableReads(
  code: Role,
  handler: Handler,
  counts: (writer: Handler) => boolean,
): readonly StateAccess[] {
  const fields = new Set<string>();
  const unstableIn = (reader: Handler): readonly StateAccess[] =>
    inferFootprint(code, reader).accesses.filter((access) => fields.has(access.cell.field) && observes(reader, access));
  for (let known = -1; known < fields.size;) {
    known = fields.size;
    for (const writer of code.handlers) {
      const stores = counts(writer) && writer.body?.effects.some((effect) => isDurable(code, effect)) === true;
      if (!stores && unstableIn(writer).length === 0) continue;
      for (const { cell, write } of inferFootprint(code, writer).accesses)
        if (write !== undefined) fields.add(cell.field);
    }
  }
  return unstableIn(handler);
}

const BLIND: ReadonlySet<WriteOperation> = new Set(["set", "add", "delete", "clear"]);

/** Tests whether an access depends on its cell's content. A footprint lists the firing of a timer as a deletion. */
function observes({ trigger }: Handler, { write }: StateAccess): boolean {
  return write === undefined || !BLIND.has(write) || trigger.kind === "after";
}

/** Tests whether a handler consumes no input, so that the original cannot skip it. */
export function runsAtStartup(handler: Handler | undefined): boolean {
  return handler?.trigger.kind === "start" || handler?.trigger.kind === "recover";
}
