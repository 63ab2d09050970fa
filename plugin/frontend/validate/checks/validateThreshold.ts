import type { Analysed } from "../../../core/declarations.ts";
import type { Condition, Effect } from "../../../model/effect.ts";
import { isOneOf } from "../../../model/operator.ts";
import { contains } from "../../../model/span.ts";
import { cellsRead, type Cell, type Term } from "../../../model/term.ts";
import { termSignature } from "../../../model/printTerm.ts";
import { quoteText } from "../../syntax/source/quoteNode.ts";
import { handlersOf, type Check, type LanguageCheck } from "../check.ts";

/**
 * Reports `voters.add(from.id)` followed by `if (voters.size === n) decide()` when nothing records the decision
 * (RVN132). A duplicate of the last message leaves the size unchanged and repeats the decision.
 */
export const validateThreshold: LanguageCheck = (check) => {
  for (const handler of handlersOf(check, check.roles)) {
    for (const effect of handler.effects) if (effect.kind === "send") checkSend(effect, handler, check);
  }
};

function checkSend({ guard, id }: Effect, { effects, reads }: Analysed, { open, report }: Check): void {
  const [condition, ...others] = guard.filter(({ term }) => cellsRead(term).length > 0 && !isLookup(term));
  const size = condition && others.length === 0 ? comparedSize(condition) : undefined;
  if (condition === undefined || size === undefined) return;
  const writes = effects.filter((effect) => effect.kind === "write");
  const insertions = writes.filter(({ operation }) => operation === "add" || operation === "set");
  const addition = insertions.find((write) => write.id < id && isEntryOf(write.cell, size));
  if (addition === undefined || writes.some((write) => write.guard.includes(condition))) return;
  const read = reads.find(({ cell }) => cell === size)?.span ?? condition.span;
  const text = open
    .fileAt(`${open.root}/${read.file}`)
    ?.getFullText()
    .slice(read.start, read.end - ".size".length);
  const isNamed = text !== undefined && read !== condition.span && contains(condition.span, read);
  const name = isNamed ? quoteText(text, "a collection") : "a collection";
  report("RVN132", `a duplicate message triggers the threshold on ${name} again`, condition.span, {
    related: [{ message: "a duplicate leaves the size unchanged", at: addition.span }],
  });
}

/** A test of whether an object exists, as in a get-or-create, does not remember a decision that leaves it in place. */
function isLookup(term: Term): boolean {
  if (term.kind === "pure" && term.op === "!") return term.args.every(isLookup);
  if (term.kind !== "read" || term.gives !== undefined) return false;
  return term.cell.aspect === "value" && term.cell.keys.length > 0;
}

/** Finds `voters.size` on either side of `voters.size === n`. A collection is never empty after an addition. */
function comparedSize({ term, negated }: Condition): Cell | undefined {
  if (term.kind !== "pure" || !isOneOf(term.op, negated ? ["!==", "!="] : ["===", "=="])) return undefined;
  if (term.args.some((side) => side.kind === "literal" && side.value === 0)) return undefined;
  return term.args.flatMap((side) => (side.kind === "read" && side.cell.aspect === "size" ? [side.cell] : []))[0];
}

function isEntryOf(entry: Cell, { field, keys }: Cell): boolean {
  const path = (terms: readonly Term[]): string => terms.map(termSignature).join();
  return entry.field === field && entry.keys.length === keys.length + 1 && path(entry.keys.slice(0, -1)) === path(keys);
}
