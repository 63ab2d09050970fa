/** Decides which values the forward of a cut carries: whole variables, and paths that the head reads in advance. */
import { ts } from "ts-morph";
import { joinValues, type LocalUse, type Operand } from "../../../model/effect.ts";
import type { Span } from "../../../model/span.ts";
import { callOf, isAssigned, isWrapper } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isScalar } from "../../types/typeKinds.ts";
import { encloses, variablesIn, type LocalDeclaration } from "../locals.ts";
import { readsIn } from "../observations.ts";
import { formOf, propertyOf } from "../operands.ts";
import { thisBinder } from "../statements.ts";
import { usesOf } from "../describeRegions.ts";
import type { Executions } from "./executions.ts";
import { statementsOf, type BlockSuffix } from "./blockSuffixes.ts";

export interface CarriedValues {
  readonly live: readonly { readonly use: LocalUse; readonly nodes: readonly ts.Node[] }[];
  readonly hoisted: readonly { readonly operand: Operand; readonly node: ts.Node }[];
  /** The variables for which no copy would do. */
  readonly missing: readonly { readonly local: LocalDeclaration; readonly node: ts.Node }[];
}

export function findCarried(suffix: BlockSuffix, span: Span, executions: Executions): CarriedValues {
  const code = statementsOf(suffix);
  const isInside = (node: ts.Node): boolean => code.some((piece) => encloses(piece, node));
  const hoist = (root: ts.Node): CarriedValues["hoisted"] =>
    hoistedPath(root as ts.Expression, suffix, span, executions);
  const locals = new Set(
    code.flatMap((node) => variablesIn(node, executions.seen.context.checker)).map(({ local }) => local),
  );
  const variables = [...locals]
    .filter(({ declaration }) => !isInside(declaration))
    .map((local): CarriedValues => {
      const nodes = local.occurrences.filter(isInside);
      const use = describeVariable(local, suffix, executions);
      if (use?.isCopyable === true) return { live: [{ use: use.use, nodes }], hoisted: [], missing: [] };
      const node = nodes.find((occurrence) => use === undefined || hoist(occurrence).length === 0);
      return { live: [], hoisted: node ? [] : nodes.flatMap(hoist), missing: node ? [{ local, node }] : [] };
    });
  const fields = code
    .flatMap((node) => nodesIn(node))
    .filter((node) => node.kind === ts.SyntaxKind.ThisKeyword && thisBinder(node) === suffix.method)
    .flatMap(({ parent }) => (ts.isPropertyAccessExpression(parent) ? hoist(parent) : []))
    .filter(({ operand }) => operand.reads.length > 0 || operand.value.state !== undefined);
  return {
    live: variables.flatMap(({ live }) => live),
    hoisted: [...variables.flatMap(({ hoisted }) => hoisted), ...fields].sort((a, b) => a.node.pos - b.node.pos),
    missing: variables.flatMap(({ missing }) => missing),
  };
}

/** Returns undefined for a variable that may get another value while the moved code can still read it. */
function describeVariable(
  { symbol, declaration, assignments }: LocalDeclaration,
  suffix: BlockSuffix,
  executions: Executions,
): { readonly use: LocalUse; readonly isCopyable: boolean } | undefined {
  const { seen } = executions;
  const { method } = suffix;
  const code = statementsOf(suffix);
  // The method does not go on beside its tail.
  const isElsewhere = (target: ts.Node): boolean =>
    ts.findAncestor(target, ts.isFunctionLike) === method && !code.some((node) => encloses(node, target));
  if (declaration.pos >= suffix.first.pos || !assignments.every(isElsewhere)) return undefined;
  const entries = code.flatMap((node) => executions.of(node).map(({ variables }) => ({ node, variables })));
  const uses = entries
    .flatMap(({ node, variables }) => usesOf(node, variables, true, seen))
    .filter(({ name }) => name === symbol.name);
  const [first] = uses;
  if (first === undefined) return undefined;
  const value = joinValues(uses.map((use) => use.value));
  const isChanged = entries.some(({ variables }) => variables.get(seen.context.slotOf(symbol))?.changed === true);
  const canBeSent = value.unserializable === undefined && value.mayBeDeep !== true;
  const isData = canBeSent && value.isChangeable !== true && !isChanged;
  const isNode = uses.every(({ binding }) => binding === "sender") || value.node?.field !== undefined;
  const isKnown = assignments.length === 0 || isScalar(seen.types.at(declaration));
  const term = uses.every((use) => use.term === first.term) ? first.term : undefined;
  return { use: { ...first, term, columns: undefined, columnFacts: [] }, isCopyable: isKnown && (isData || isNode) };
}

/**
 * Finds the shortest path from `node` whose value the head can take for the moved code: `this.ballot`, `entry.slot`, or
 * an object that a message would copy anyway. The code must read it before it awaits anything.
 */
function hoistedPath(
  node: ts.Expression,
  suffix: BlockSuffix,
  span: Span,
  executions: Executions,
): CarriedValues["hoisted"] {
  const { seen } = executions;
  const { parent } = node;
  const own = executions.eventsIn(node);
  const hasGetter = executions.functionsIn(node).length > 0;
  if (hasGetter) return [];
  const isOnlyRead = !isAssigned(node) && callOf(node) === undefined && !ts.isDeleteExpression(parent);
  if (!isOnlyRead) return [];
  if (own.some(({ kind }) => kind === "throw" || kind === "effect")) return [];
  const value = seen.valueOf(node);
  const sends = executions.effectsAt(literalAround(node).parent);
  const isData = value.unserializable === undefined && value.node === undefined && value.mayBeDeep !== true;
  const isFixed = value.primitive || (value.isChangeable !== true && value.state !== undefined);
  const events = [...own, ...sends];
  if (isData && (isFixed ? events : sends).length > 0) {
    if (!events.every((event) => executions.isImmediate(event, suffix.first, span))) return [];
    const facts = { span: seen.span(node), reads: readsIn(own), type: seen.types.ofOperand(node), value };
    const harmless = { throws: undefined, throwSites: [], uses: [], conditional: false, onlyReads: true };
    return [{ node, operand: { ...facts, ...harmless, ...formOf(node), ...propertyOf(node) } }];
  }
  // The head reads the path unconditionally, so it must not rely on a test such as `if (isLeading)`.
  const { checker } = seen.context;
  const symbol = checker.getSymbolAtLocation(node);
  const isPresent = symbol !== undefined && (checker.getTypeOfSymbol(symbol).flags & ts.TypeFlags.Object) !== 0;
  return isPresent && ts.isPropertyAccessExpression(parent) ? hoistedPath(parent, suffix, span, executions) : [];
}

/** Returns the outermost literal that only holds a value, or the value itself. */
function literalAround(node: ts.Node): ts.Node {
  const { parent } = node;
  const isLiteral = ts.isObjectLiteralExpression(parent) || ts.isArrayLiteralExpression(parent);
  const isProperty =
    ts.isPropertyAssignment(parent) || ts.isShorthandPropertyAssignment(parent) || ts.isSpreadAssignment(parent);
  return isWrapper(parent) || isLiteral || isProperty ? literalAround(parent) : node;
}
