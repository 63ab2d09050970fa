/**
 * Derives what a handler borrows. The list of fields is complete, whereas their extents only affect the cost.
 *
 * This handler borrows two entries of `rows`, whose keys the coordinator finds in the message:
 *
 *     @On() copy(m: { from: string; to: string }) { this.rows.set(m.to, this.rows.get(m.from) ?? 0); }
 *
 * This one borrows all of `rows`, because it visits each entry:
 *
 *     @Ask() most(): number { return Math.max(0, ...this.rows.values()); }
 */
import type { BorrowingHandler, LoanExtent, LoanKey } from "../../model/component.ts";
import { findColumn, mayBeMissing, type Handler } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { Cell, Term } from "../../model/term.ts";
import { inferFootprint, stateFields } from "../footprints/inferFootprints.ts";
import type { Classification } from "./classifyState.ts";

export function deriveLoan(
  { problem, partitioned, indexes, merges }: Classification,
  handler: Handler,
): BorrowingHandler["loan"] {
  const footprint = inferFootprint(problem.role, handler);
  return Object.fromEntries(
    stateFields(footprint)
      .flatMap((field) => Object.keys(merges.get(field) ?? { [field]: true }))
      .map((field) => {
        const cells = footprint.accesses.map(({ cell }) => cell).filter((cell) => cell.field === field);
        return [field, partitioned.has(field) || indexes.has(field) ? extentOf(handler, cells) : "whole"];
      }),
  );
}

function extentOf(handler: Handler, cells: readonly Cell[]): LoanExtent {
  const isEachEntry = ({ field, keys: [key] }: Cell): boolean =>
    key?.kind === "element" && key.of.kind === "read" && key.of.cell.field === field;
  if (cells.some(isEachEntry)) return "whole";
  const keys = cells.flatMap(({ keys: [key] }) => (key && loanKeyOf(handler, key)) ?? []);
  return keys.length === 0 ? "on demand" : [...new Map(keys.map((key) => [JSON.stringify(key), key])).values()];
}

/** Recognises `m.id`, and the `id` of an element of `m.rows` in any kind of loop. */
export function loanKeyOf(handler: Handler, term: Term, path: readonly string[] = []): LoanKey | undefined {
  const inList = (list: Term | undefined): LoanKey | undefined => {
    if (list?.kind !== "payload" || list.path.length === 0 || mayBeMissing(handler, list.path)) return undefined;
    return findColumn(handler, list.path)?.collection?.kind === "array" ? { list: list.path, path } : undefined;
  };
  if (term.kind === "element") return inList(term.of);
  if (term.kind === "payload") {
    const isKey = findColumn(handler, term.path)?.keyable === true && !mayBeMissing(handler, term.path);
    return isKey && path.length === 0 ? { path: term.path } : undefined;
  }
  if (term.kind !== "pure" || term.args[0] === undefined) return undefined;
  if (term.op === "String" && path.length === 0) return loanKeyOf(handler, term.args[0]);
  if (term.op === "[]") return inList(term.args[0]);
  const form = pureForm(term);
  return form?.kind === "property" ? loanKeyOf(handler, term.args[0], [form.name, ...path]) : undefined;
}
