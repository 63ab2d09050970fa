/**
 * Describes the cuts around the sends of a handler with continuations. Such a handler has no reliable guards, so a cut
 * is closed by its syntax: it reaches the rest of the node only through `this`, and through the values that it carries.
 */
import { ts } from "ts-morph";
import type { Trace } from "../../../core/trace.ts";
import type { Cut, CutBlocker, Effect } from "../../../model/effect.ts";
import { distinct } from "../../../model/lists.ts";
import { isThisOrSuper } from "../../desugar/nodes.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isNodeMember } from "../helpers.ts";
import { encloses, scopeOf } from "../locals.ts";
import { effectsIn, Observations, readsIn, type RegionContext } from "../observations.ts";
import { thisBinder } from "../statements.ts";
import { findCarried, type CarriedValues } from "./carried.ts";
import { Executions } from "./executions.ts";
import { isWellFormed, suffixesAround, statementsOf, type BlockSuffix } from "./blockSuffixes.ts";

/** Lists the cuts by their first send. For each send, those in a caller precede those in its callee. */
export function describeCuts(trace: Trace, effects: readonly Effect[], context: RegionContext): readonly Cut[] {
  const sends = trace.events.filter((event) => event.kind === "effect" && effects[event.id]?.kind === "send");
  if (sends.length === 0) return [];
  const executions = new Executions(trace, new Observations(trace, context));
  const sites = new Set(sends.flatMap(({ stack }) => stack).flatMap((site) => context.nodeOf(site) ?? []));
  const suffixes = [...sites].flatMap((site) => suffixesAround(site, executions));
  return distinct(suffixes, (a, b) => a.first === b.first).map((suffix) => describeCut(suffix, executions));
}

function describeCut(suffix: BlockSuffix, executions: Executions): Cut {
  const { seen } = executions;
  const { method, block, first, last, outcome } = suffix;
  const span = seen.span(first, last.end);
  const carried = findCarried(suffix, span, executions);
  // A variable that cannot be sent, such as a list of promises, may be created after the hand-off instead.
  const earlier = block.statements.find(
    (statement) =>
      statement.pos < first.pos && carried.missing.some(({ local }) => encloses(statement, local.declaration)),
  );
  const longer = earlier && { ...suffix, first: earlier };
  if (longer !== undefined && isWellFormed(longer)) return describeCut(longer, executions);

  const code = statementsOf(suffix);
  const events = code.flatMap((node) => executions.eventsIn(node));
  const isMoved = (node: ts.Node): boolean => carried.hoisted.every((path) => path.node !== node);
  const nodes = [...code, ...code.flatMap((node) => executions.functionsIn(node))].flatMap((root) =>
    nodesIn(root, isMoved),
  );
  const hoisted = carried.hoisted.map(({ operand }) => operand);
  return {
    outcome,
    span,
    method: method.name.getText(),
    statements: code.map((statement) => seen.span(statement)),
    effects: effectsIn(events),
    reads: readsIn(events).filter((read) => !hoisted.some(({ reads }) => reads.includes(read))),
    members: nodes.flatMap((node) => memberAt(node, seen)),
    live: carried.live.map(({ use, nodes: all }) => ({
      ...use,
      occurrences: all.map((occurrence) => seen.span(occurrence)),
    })),
    hoisted,
    blocker: findBlocker(suffix, carried, executions),
  };
}

function memberAt(node: ts.Node, seen: Observations): Cut["members"] {
  const { parent } = node;
  if (!isThisOrSuper(node) || !isNodeMember(thisBinder(node), seen.context.owner, seen.context.checker)) return [];
  return [
    ts.isPropertyAccessExpression(parent)
      ? { name: parent.name.text, span: seen.span(parent) }
      : { span: seen.span(node) },
  ];
}

function findBlocker(suffix: BlockSuffix, { missing }: CarriedValues, executions: Executions): CutBlocker | undefined {
  const { seen } = executions;
  const code = statementsOf(suffix);
  const isInside = (node: ts.Node): boolean => code.some((piece) => encloses(piece, node));
  const traced = new Set(code.flatMap((statement) => executions.of(statement)).flatMap(({ events }) => events));
  const hidden = code
    .flatMap((node) => executions.eventsIn(node))
    .find((event) => event.kind === "hidden" || !traced.has(event));
  if (hidden !== undefined) return { kind: "hidden", span: hidden.stack.at(-1) ?? seen.span(suffix.first) };
  const [shared] = [
    ...missing.map(({ node }) => node),
    ...scopeOf(suffix.method, seen.context.checker).locals.flatMap(({ declaration, occurrences }) =>
      isInside(declaration) ? occurrences.filter((occurrence) => !isInside(occurrence)) : [],
    ),
    ...code.flatMap((node) => nodesIn(node)).filter((node) => ts.isIdentifier(node) && node.text === "arguments"),
  ];
  return shared && { kind: "variable", span: seen.span(shared) };
}
