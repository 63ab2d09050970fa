/**
 * Decides whether the declared columns of a message describe all of it. TypeScript lets a sender pass an object with
 * more properties than the handler declares, and the runtime rejects them only in external messages. It matters to a
 * handler that passes its whole message on, once for each id:
 *
 *     @On() put(m: { id: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted(m); } }
 *
 * Accepted, because this sender lists the properties, so `m.id` determines `m`:
 *
 *     @On() add(m: { id: string; text: string }) { this.store.put({ id: m.id }); }
 *
 * Refused, because this one also passes `text`, of which `log` would get whichever came first:
 *
 *     @On() add(m: { id: string; text: string }) { this.store.put(m); }
 */
import { columnsAt, findHandler, findRole, type Column, type Handler, type Protocol } from "../../model/protocol.ts";
import { lookUp } from "../../model/lookUp.ts";
import { isSameSpan } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { inferMessageFlow, sendersOf } from "../footprints/inferMessageFlow.ts";

type Path = readonly string[];

/**
 * Marks as `partial` the columns of each object that may arrive with undeclared properties.
 *
 * @param handlers Handlers of the role, or fragments of them, which have the same payload and source position.
 */
export function withUndeclaredProperties(
  protocol: Protocol,
  role: string,
  handlers: readonly Handler[],
): readonly Handler[] {
  const flow = inferMessageFlow(protocol);

  /** Tests whether the object at `path` of a handler's messages has no other properties than `names`. */
  const receivesOnly = (handler: Handler, path: Path, names: Path, via: readonly Handler[]): boolean =>
    !via.includes(handler) &&
    sendersOf(flow, handler.role, handler.name).every((edge) => {
      if (edge.kind === "unknown") return false;
      if (edge.kind === "external") {
        const declared = columnsAt(handler, path);
        const isListed = (column: Column): boolean => column.partial !== true && names.includes(nameOf(column));
        return declared.length > 0 && declared.every(isListed);
      }
      const from = findRole(protocol, edge.role);
      const sender = from && findHandler(from, edge.handler);
      const send = sender?.body?.effects.find(({ id }) => id === edge.effect);
      const hasOnly = (term: Term | undefined, inside: Path): boolean => {
        const [name, ...rest] = inside;
        if (term?.kind === "payload" && sender !== undefined)
          return receivesOnly(sender, [...term.path, ...inside], names, [...via, handler]);
        if (term?.kind === "pure" && term.op === "?:")
          return term.args.slice(1).every((branch) => hasOnly(branch, inside));
        if (term?.kind !== "record") return term?.kind === "literal";
        if (name !== undefined) return term.spreads.length === 0 && hasOnly(lookUp(term.fields, name), rest);
        const areFieldsListed = Object.keys(term.fields).every((field) => names.includes(field));
        return areFieldsListed && term.spreads.every((spread) => hasOnly(spread, []));
      };
      return send?.kind === "send" && hasOnly(send.payload, path);
    });

  return handlers.map((handler) => {
    const { payload, nameSpan, variant } = handler;
    if (payload === undefined) return handler;
    const original = findRole(protocol, role)?.handlers.find(
      (candidate) => isSameSpan(candidate.nameSpan, nameSpan) && candidate.variant?.value === variant?.value,
    );
    const columns = payload.columns.map((column): Column => {
      const path = column.path.slice(0, -1);
      const isComplete =
        original !== undefined && receivesOnly(original, path, columnsAt(handler, path).map(nameOf), []);
      return isComplete ? column : { ...column, partial: true };
    });
    return { ...handler, payload: { ...payload, columns } };
  });
}

function nameOf({ path }: Column): string {
  return path.at(-1) ?? "";
}
