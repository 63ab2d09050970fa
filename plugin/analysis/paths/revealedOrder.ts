/**
 * Decides how the handlers of a role may reveal the order in which the entries of a collection were inserted.
 *
 * This reveals it only by the order of its messages, which a receiver that keeps the keys apart cannot tell:
 *
 *     @Every(500) repeat() { for (const [key, value] of this.rows) this.mirror.set({ key, value }); }
 *
 * This reveals it to anyone:
 *
 *     @Ask() keys(): string[] { return [...this.rows.keys()]; }
 */
import { cached } from "../../model/lookUp.ts";
import { sendsIn, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import { memoise, type Term } from "../../model/term.ts";
import { isScan, observesOrder } from "../borrowing/observedOrder.ts";
import { inferFootprint } from "../footprints/inferFootprints.ts";
import { outputsOf, type OutgoingMessage } from "./messages.ts";

/** A message that a loop sends for each entry. */
export interface SentForEntry {
  readonly output: OutgoingMessage;
  /** The loop's variable. */
  readonly key: Extract<Term, { readonly kind: "element" }>;
}

/** For each handler that scans a collection, the messages that it sends in that order. */
export type Revelation = readonly (readonly SentForEntry[])[];

/** Returns undefined if more than the order of messages may depend on the collections `depth` keys below a field. */
export function revelationOf(protocol: Protocol, role: Role, field: string, depth: number): Revelation | undefined {
  const { revelation } = cached(known(protocol), `${role.name} ${field} ${String(depth)}`, () => {
    const all = role.handlers.map((handler) => revealedBy(protocol, role, handler, field, depth));
    return { revelation: all.every((sent) => sent !== undefined) ? all.filter(({ length }) => length > 0) : undefined };
  });
  return revelation;
}

const known = memoise<Map<string, { readonly revelation: Revelation | undefined }>, Protocol>(() => new Map());

function revealedBy(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  field: string,
  depth: number,
): readonly SentForEntry[] | undefined {
  const { accesses, opaque } = inferFootprint(role, handler);
  if (opaque.length > 0) return undefined;
  const reads = accesses.filter(({ write, cell }) => write === undefined && cell.field === field);
  if (depth > 0) {
    const isReadWhole = reads.some(({ cell }) => cell.keys.length <= depth && ["order", "value"].includes(cell.aspect));
    return isReadWhole ? undefined : [];
  }
  const scanned = { field, depth, state: { role, fields: new Set([field]) } };
  if (!reads.some(({ cell }) => isScan(cell, scanned))) return [];
  const sent: SentForEntry[] = [];
  for (const send of sendsIn(handler).filter(({ iterations = [] }) => iterations.length > 0)) {
    const { loops = [], iterations = [] } = send;
    const outputs = outputsOf(protocol, { handler }).filter((output) => output.kind === "send" && output.send === send);
    const key = loops[0]?.variable;
    // An enclosing loop, or one without a collection, could carry the order in a way that no term shows.
    const isOverEntries = key?.of.kind === "read" && isScan(key.of.cell, scanned);
    if (!isOverEntries || loops.length !== iterations.length) return undefined;
    if (outputs.length !== send.roles.length) return undefined;
    sent.push(...outputs.map((output) => ({ output, key })));
  }
  return observesOrder(handler, scanned) ? undefined : sent;
}
