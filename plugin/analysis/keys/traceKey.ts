/**
 * Traces the key of an access back to the statement in which it arises, through variables, arguments and results:
 *
 *     const owner = this.owners.get(m.id); // 1. the key of the message is lost here
 *     this.credit(owner); //                  2. this passes it on as `account`
 *     this.balances.get(account); //          3. the access
 *
 * The regions record the term of each variable at each statement, so only a refusal pays for this search.
 */
import type { HandlerBody, LocalUse, Region } from "../../model/effect.ts";
import type { Provenance } from "../../model/provenance.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, sameTerm, termsWithin, type Cell, type Term } from "../../model/term.ts";
import type { StateAccess } from "../footprints/inferFootprints.ts";
import { pathTo } from "../footprints/origins.ts";
import { kindOfKey } from "./keyBlockers.ts";

/** A region, after all those around it. */
type Nesting = readonly Region[];

const PASSES = "this passes it on as";

/** Lists the steps before an access. It is empty if the access computes its key itself. */
export function traceKey({ root, effects, reads }: HandlerBody, { cell, span }: StateAccess, key: Term): Provenance {
  const write = effects.find((effect) => effect.kind === "write" && effect.cell === cell && effect.span === span);
  const accesses = (region: Region): boolean =>
    region.reads.some((read) => read.cell === cell && contains(span, read.span)) ||
    region.effects.some((id) => id === write?.id);
  const steps = stepsBefore(pathTo(root, accesses), span, key).filter((step) => !contains(step.span, span));
  const cells = cellsRead(key);
  const lookups = reads.filter((read) => cells.includes(read.cell) && read.onlyLocates !== true);
  if (lookups.some((read) => contains(span, read.span))) return stepsOfHolder(steps, reads, cells);
  const [[lookup], [origin]] = [lookups, steps];
  const beginsAtLookup = reads.some(
    (read) => read.cell.field === lookup?.cell.field && origin !== undefined && contains(origin.span, read.span),
  );
  // The regions of a summary, or of a callback, may not lead back to the lookup.
  if (lookup === undefined || beginsAtLookup) return steps;
  return [{ what: "the key is read here", span: lookup.span }, ...steps];
}

/**
 * An access such as `data.get(op.key)` reads the key itself, but its function may only have received the object. The
 * path then begins at the last lookup, as in `store.apply(buffer.get(next))`.
 */
function stepsOfHolder(steps: Provenance, reads: HandlerBody["reads"], cells: readonly Cell[]): Provenance {
  const lookups = reads.filter((read) => cells.some((cell) => liesIn(cell, read.cell)));
  const origin = steps.findLastIndex(({ span }) => lookups.some((read) => contains(span, read.span)));
  const path = steps.slice(Math.max(0, origin));
  return path.some(({ what }) => what.startsWith(PASSES)) ? path : [];
}

function stepsBefore(nesting: Nesting, target: Span, key: Term): Provenance {
  return stepsOfVariable(nesting, target, key) ?? stepsOfResult(nesting, key) ?? [];
}

/** Follows a variable in the code at a span to the statement that has given it its value, or to the call. */
function stepsOfVariable(nesting: Nesting, target: Span, key: Term): Provenance | undefined {
  const isUsed = (use: LocalUse): boolean => holds(use, key) && use.occurrences.some((at) => contains(target, at));
  // In `apply(next, op)`, both may be parts of the key, and the larger one is nearer to it.
  const sizeOf = ({ term }: LocalUse): number => (term === undefined ? 0 : termsWithin(term).length);
  const used = nesting.at(-1)?.uses.filter(isUsed) ?? [];
  const name = used.toSorted((first, second) => sizeOf(second) - sizeOf(first))[0]?.name;
  if (name === undefined) return undefined;
  const gives = ({ kind, position, declares, assigns, changes }: Region): boolean =>
    position !== undefined && [...(kind === "statement" ? declares : []), ...assigns, ...changes].includes(name);
  const lastIn = (region: Region): Nesting =>
    pathTo(region, (inner) => contains(region.span, inner.span) && gives(inner));
  for (let outer = nesting.slice(0, -1); outer.length > 0; outer = outer.slice(0, -1)) {
    const [caller, parent, child] = [outer.at(-2), outer.at(-1), nesting[outer.length]];
    if (parent === undefined || child === undefined) break;
    const earlier = parent.children.slice(0, parent.children.indexOf(child)).findLast(gives);
    if (earlier !== undefined) return stepsThrough([...outer, ...lastIn(earlier)], `\`${name}\` now holds it`, key);
    if (parent.kind === "call" && caller !== undefined && !contains(caller.span, parent.span))
      return stepsOfArgument(outer.slice(0, -1), name, key);
    // The statements of a helper object's method lie directly in the statement that calls it.
    if (parent.kind === "statement" && child.kind !== "call" && !contains(parent.span, child.span))
      return stepsOfArgument(outer, name, key);
    if (parent.kind === "loop" && parent.declares.includes(name)) break;
    if (parent.kind === "loop" && gives(parent))
      return stepAt(lastIn(parent).at(-1) ?? parent, `\`${name}\` holds it in the next iteration`);
  }
  return [];
}

function stepsOfArgument(nesting: Nesting, parameter: string, key: Term): Provenance {
  const call = nesting.at(-1);
  if (call === undefined) return [];
  return [...(stepsOfVariable(nesting, call.span, key) ?? []), ...stepAt(call, `${PASSES} \`${parameter}\``)];
}

/** Follows the result of a function that a statement calls to its `return`. */
function stepsOfResult(nesting: Nesting, key: Term): Provenance | undefined {
  const returnsKey = ({ exits, uses, reads }: Region): boolean =>
    exits && (uses.some((use) => holds(use, key)) || reads.some(({ cell }) => cellsRead(key).includes(cell)));
  const callee = nesting.at(-1)?.children.find(({ kind, children }) => kind === "call" && children.some(returnsKey));
  if (callee === undefined) return undefined;
  const subject = callee.helper === undefined ? "this" : `\`${callee.helper.name}\``;
  return stepsThrough([...nesting, ...pathTo(callee, returnsKey)], `${subject} returns it`, key);
}

function stepsThrough(nesting: Nesting, what: string, key: Term): Provenance {
  const statement = nesting.at(-1);
  return statement === undefined ? [] : [...stepsBefore(nesting, statement.span, key), ...stepAt(statement, what)];
}

/** The span of a branch or a loop would cover its body too. */
function stepAt({ kind, span }: Region, what: string): Provenance {
  return kind === "statement" ? [{ what, span }] : [];
}

/** Tests whether a variable holds the key, or the part of it that makes it what it is, such as the entry of a lookup. */
function holds({ binding, term }: LocalUse, key: Term): boolean {
  if (binding !== "variable" || term === undefined || kindOfKey(term) !== kindOfKey(key)) return false;
  const isWithin = (inner: Term, outer: Term): boolean =>
    termsWithin(outer).some((part) => part === inner || sameTerm(part, inner));
  const isEntry = term.kind === "read" && cellsRead(key).some((cell) => liesIn(cell, term.cell));
  return isEntry || isWithin(term, key) || isWithin(key, term);
}

function liesIn(inner: Cell, { field, keys }: Cell): boolean {
  return inner.field === field && keys.every((key, index) => key === inner.keys[index]);
}
