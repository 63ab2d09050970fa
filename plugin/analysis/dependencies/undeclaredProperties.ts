/**
 * TypeScript lets a sender pass an object with more properties than the handler declares. The runtime rejects them only
 * in external messages, so the columns of an object describe all of it only if every server that sends it lists its
 * properties.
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
        return declared.length > 0 && declared.every((one) => one.partial !== true && names.includes(nameOf(one)));
      }
      const from = findRole(protocol, edge.role);
      const sender = from && findHandler(from, edge.handler);
      const send = sender?.body?.effects.find(({ id }) => id === edge.effect);
      const hasOnly = (term: Term | undefined, inside: Path): boolean => {
        const [name, ...rest] = inside;
        if (term?.kind === "payload" && sender !== undefined)
          return receivesOnly(sender, [...term.path, ...inside], names, [...via, handler]);
        if (term?.kind === "pure" && term.op === "?:") return term.args.slice(1).every((one) => hasOnly(one, inside));
        if (term?.kind !== "record") return term?.kind === "literal";
        if (name !== undefined) return term.spreads.length === 0 && hasOnly(lookUp(term.fields, name), rest);
        return (
          Object.keys(term.fields).every((one) => names.includes(one)) && term.spreads.every((one) => hasOnly(one, []))
        );
      };
      return send?.kind === "send" && hasOnly(send.payload, path);
    });

  return handlers.map((handler) => {
    const { payload, nameSpan, variant } = handler;
    if (payload === undefined) return handler;
    const original = findRole(protocol, role)?.handlers.find(
      (one) => isSameSpan(one.nameSpan, nameSpan) && one.variant?.value === variant?.value,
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
