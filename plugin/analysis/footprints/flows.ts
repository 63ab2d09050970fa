/**
 * Traces a value from a read of the state, through variables, results and arguments, to the code that depends on it. The
 * regions record the term of each variable at each statement, so only a refusal pays for this search.
 *
 * Here the steps from the read of `epoch` to the send are the declarations of `next` and `text`:
 *
 *     @On() ask(_: { id: string }, from: Ref<Client>) {
 *       const next = this.epoch + 1;
 *       const text = String(next);
 *       from.got({ text });
 *     }
 */
import type { Access, Condition, Effect, HandlerBody, LocalUse, Region } from "../../model/effect.ts";
import type { Provenance } from "../../model/provenance.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, type Term } from "../../model/term.ts";
import { termsOf } from "./inferFootprints.ts";

/** The way in which an effect depends on a read. */
export interface Flow {
  readonly read: Access;
  readonly effect: Effect;
  /** Undefined if the value enters an operand of the effect. Otherwise it only decides whether the effect happens. */
  readonly condition: Condition | undefined;
  /** The steps after the read, and before the condition or the effect. */
  readonly steps: Provenance;
}

/** Finds how an effect depends on a field. A flow into an operand is preferred, and then the innermost condition. */
export function findFlow(body: HandlerBody, effect: Effect, field: string): Flow | undefined {
  const read = readIn(effect, termsOf({ ...effect, guard: [] }), field);
  if (read !== undefined) return { read, effect, condition: undefined, steps: stepsBefore(body, read, effect.span) };
  const condition = effect.guard.findLast(({ term }) => readIn(effect, [term], field) !== undefined);
  return condition && findFlowThrough(body, effect, condition, field);
}

/** Finds how one condition of an effect depends on a field. */
export function findFlowThrough(
  body: HandlerBody,
  effect: Effect,
  condition: Condition,
  field: string,
): Flow | undefined {
  const read = readIn(effect, [condition.term], field);
  return read && { read, effect, condition, steps: stepsBefore(body, read, condition.span) };
}

/**
 * Lists all steps of a flow. A read within the condition or the effect is no step of its own.
 *
 * @param last The label of the effect.
 */
export function pathOf({ read, effect, condition, steps }: Flow, last: string): Provenance {
  const field = `\`${read.cell.field}\``;
  // The span of a loop's condition may cover its body too.
  const { span } = condition ?? effect;
  const isApart = !contains(span, read.span) || (condition !== undefined && read.span.line !== span.line);
  return [
    ...(isApart ? [{ what: `this reads ${field}`, span: read.span }] : []),
    ...steps,
    ...(condition === undefined ? [] : [{ what: `this condition depends on ${field}`, span: condition.span }]),
    { what: last, span: effect.span },
  ];
}

function readIn({ reads }: Effect, terms: readonly Term[], field: string): Access | undefined {
  const cells = terms.flatMap(cellsRead);
  const found = reads.filter(({ cell }) => cell.field === field && cells.includes(cell));
  return found.find(({ onlyLocates }) => onlyLocates !== true) ?? found[0];
}

/** Lists the steps by which the value of a read reaches the code at a span. */
export function stepsBefore({ root }: HandlerBody, read: Access, target: Span): Provenance {
  // A helper that is called twice has two regions for each statement, and the value may reach only one of them.
  const nesting = nestingsIn([root], () => true)
    .filter((each) => contains(innermost(each).span, target) && carries(innermost(each), read))
    .toSorted((a, b) => lengthOf(innermost(a).span) - lengthOf(innermost(b).span))[0];
  if (nesting === undefined) return [];
  const isNews = ({ span }: Provenance[number]): boolean => !contains(span, read.span) && !contains(span, target);
  return stepsTo(read, nesting, target, new Set()).filter(isNews);
}

/** A region, after all those around it. It begins with the body of the handler. */
type Nesting = readonly [Region, ...Region[]];

function stepsTo(read: Access, nesting: Nesting, target: Span, visited: Set<Region>): Provenance {
  const statement = innermost(nesting);
  if (contains(target, read.span) || visited.has(statement)) return [];
  visited.add(statement);
  const variable = statement.uses.find((use) => holds(use, read) && use.occurrences.some((at) => contains(target, at)));
  const source = resultIn(nesting, read) ?? (variable && sourceOf(variable.name, nesting, read));
  if (source === undefined) return [];
  const { kind, span } = innermost(source.nesting);
  const earlier = stepsTo(read, source.nesting, span, visited);
  // The span of a branch or a loop would cover its body too.
  return kind === "statement" ? [...earlier, { what: source.what, span }] : earlier;
}

interface Source {
  readonly nesting: Nesting;
  readonly what: string;
}

/** Finds the `return` by which a function that a statement calls yields the value. */
function resultIn(nesting: Nesting, read: Access): Source | undefined {
  const { span, children } = innermost(nesting);
  const callee = children.find((child) => !contains(span, child.span) && child.reads.includes(read));
  if (callee === undefined) return undefined;
  const found = nestingsIn([...nesting, callee], (child) => contains(callee.span, child.span)).findLast((each) => {
    const statement = innermost(each);
    return statement.kind === "statement" && statement.exits && carries(statement, read);
  });
  const subject = callee.helper === undefined ? "this" : `\`${callee.helper.name}\``;
  return found && { nesting: found, what: `${subject} returns the value` };
}

/** Finds the statement that has given the value to a variable, or else the call that has passed it. */
function sourceOf(name: string, nesting: Nesting, read: Access): Source | undefined {
  const [root, ...inner] = nesting;
  const statement = inner.at(-1);
  if (statement === undefined) return undefined;
  const outer: Nesting = [root, ...inner.slice(0, -1)];
  const parent = innermost(outer);
  const gives = (region: Region): boolean =>
    [...region.declares, ...region.assigns, ...region.changes].includes(name) && carries(region, read);
  const isOwn = (child: Region): boolean => contains(parent.span, child.span);
  const isInCallee = !isOwn(statement);
  const earlier = parent.children
    .slice(0, parent.children.indexOf(statement))
    .filter((sibling) => isOwn(sibling) !== isInCallee)
    .flatMap((sibling) => nestingsIn([...outer, sibling], (child) => contains(sibling.span, child.span)))
    .findLast((each) => gives(innermost(each)));
  if (earlier !== undefined) return { nesting: earlier, what: `\`${name}\` now depends on the value` };
  if (isInCallee) return { nesting: outer, what: `this passes the value on as \`${name}\`` };
  if (parent.declares.includes(name)) return { nesting: outer, what: `\`${name}\` now depends on the value` };
  return sourceOf(name, outer, read);
}

function carries({ reads, uses }: Region, read: Access): boolean {
  return reads.includes(read) || uses.some((use) => holds(use, read));
}

function holds({ term }: LocalUse, { cell }: Access): boolean {
  return term !== undefined && cellsRead(term).includes(cell);
}

/** Lists a nesting and those below it, in the order of execution. */
function nestingsIn(nesting: Nesting, enters: (child: Region) => boolean): readonly Nesting[] {
  const children = innermost(nesting).children.filter(enters);
  return [nesting, ...children.flatMap((child) => nestingsIn([...nesting, child], enters))];
}

function innermost(nesting: Nesting): Region {
  return nesting.at(-1) ?? nesting[0];
}

function lengthOf({ start, end }: Span): number {
  return end - start;
}
