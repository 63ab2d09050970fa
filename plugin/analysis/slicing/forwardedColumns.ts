/**
 * Finds the columns of a forward. A primitive that the upstream component computes and forwards is a column, like those
 * of the original message. A forward can therefore be routed by it, and can wake the messages that are parked under it.
 *
 * If `log` moves, its forward has the column `next`, although no message has one:
 *
 *     @On() append(m: { text: string }) { this.log.set(this.next++, m.text); }
 *
 * A variable that holds an object or a constant gives no column.
 */
import type { Forward } from "../../model/component.ts";
import { isFieldAccess, type Operand, type ValueFacts } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import type { Column, Handler } from "../../model/protocol.ts";
import { mayVary, memoise, termsWithin, type Term } from "../../model/term.ts";
import { primitiveOfTerm, withNumericReads } from "../dependencies/primitives.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { freshName } from "./freshNames.ts";

type Carried = Pick<Forward, "live" | "hoisted" | "copied">;

export interface ForwardedColumn {
  readonly column: Column;
  /** The name under which the forward carries the value. */
  readonly carrier: string;
  /** The path of the value in the forward, which ends with that name. */
  readonly pathInForward: readonly string[];
  /** The value in the original handler. */
  readonly term: Term;
  /** A computed key that names the same entries as the value. */
  readonly asKey: Term | undefined;
}

export function forwardedColumns(
  handler: Handler,
  { live, hoisted, copied = [] }: Carried,
): readonly ForwardedColumn[] {
  const fields = hoisted.map(({ name, operand }) => ({
    ...operand,
    name,
    asKey: undefined,
    term: termOfField(handler, operand),
  }));
  const properties = copied.flatMap(({ access: { cell }, path }) => {
    const term = termsIn(handler).find((candidate) => candidate.kind === "read" && candidate.cell === cell);
    if (path === undefined || term?.kind !== "read" || term.gives === undefined) return [];
    const value: ValueFacts = { primitive: true, received: true, flat: true };
    return [{ name: path.at(-1) ?? "", pathInForward: path, term, asKey: undefined, value, type: term.gives }];
  });
  const variables = [...live, ...fields].map((variable) => ({ ...variable, pathInForward: [variable.name] }));
  const computed = [...variables, ...properties].filter(({ term, value }) => isComputed(term, value));
  if (computed.length === 0) return [];
  // A payload with an index signature has properties that are not declared as columns.
  const paths = termsIn(handler).filter((part) => part.kind === "payload");
  const taken = new Set([...(handler.payload?.columns ?? []), ...paths].flatMap(({ path }) => path.slice(0, 1)));
  // Each read of a property has a term of its own.
  const names = new Map<string, string>();
  return computed.flatMap(({ name: carrier, pathInForward, term, asKey, value, type }) => {
    if (term === undefined) return [];
    const name = cached(names, JSON.stringify(pathInForward), () => freshName(carrier, taken));
    taken.add(name);
    const gives = term.kind === "read" ? (term.gives ?? "unknown") : primitiveOfTerm(handler, withNumericReads(term));
    const typed = gives === "unknown" ? { type } : { type: gives, gives };
    return [
      {
        column: { path: [name], keyable: true, optional: value.mayBeMissing === true, ...typed },
        carrier,
        pathInForward,
        term,
        asKey: isComputed(asKey, value) ? asKey : undefined,
      },
    ];
  });
}

/** Returns the handler with the columns of one of its forwards. */
export function withForwardedColumns(handler: Handler, carried: Carried): Handler {
  const added = forwardedColumns(handler, carried).map(({ column }) => column);
  return withColumns(handler, [...new Map(added.map((column) => [column.path.join(), column])).values()]);
}

export function withColumns(handler: Handler, added: readonly Column[]): Handler {
  if (added.length === 0) return handler;
  const payload = handler.payload ?? { name: "m", type: "unknown", span: handler.nameSpan, columns: [] };
  return { ...handler, payload: { ...payload, columns: [...payload.columns, ...added] } };
}

/** Returns the value of `this.n`, `this.n++` or `++this.n`, and undefined for any other operand. */
function termOfField(handler: Handler, operand: Operand): Term | undefined {
  const {
    form,
    effects = [],
    reads: [read, second],
  } = operand;
  if (!isFieldAccess(operand) || read === undefined || second !== undefined) return undefined;
  const old = termsIn(handler).find((part) => part.kind === "read" && part.cell === read.cell);
  if (effects.length === 0) return old;
  const write = handler.body?.effects.find(({ id }) => id === effects[0]);
  const stored = effects.length === 1 && write?.kind === "write" && write.operation === "set" ? write.value : undefined;
  // A step first converts a value of another type to a number, and its term then shows that conversion.
  if (stored?.kind !== "pure" || stored.args[0] !== old) return undefined;
  return form?.kind === "field" && form.isPrefixUpdate === true ? stored : old;
}

function isComputed(term: Term | undefined, { primitive }: ValueFacts): boolean {
  return primitive && term !== undefined && mayVary(term);
}

/** Lists the terms of a handler's effects and keys. The effects share most of them, so one walk visits each once. */
const termsIn = memoise(({ body }: Handler): readonly Term[] => {
  const keys = (body?.reads ?? []).flatMap(({ cell }) => cell.keys);
  const args = [...new Set([...(body?.effects ?? []).flatMap(termsOf), ...keys])];
  return termsWithin({ kind: "pure", op: "array", args, injective: false }).slice(1);
});
