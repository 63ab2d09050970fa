/**
 * Explains a change of a shared object by the expression that has put it into an entry. A spread copies one level, so
 * every player would have the same slot:
 *
 *     const DEFAULT = { level: 1, slots: [{ n: 0 }] };
 *     this.players.set(id, { ...DEFAULT, slots: [...DEFAULT.slots] });   // the second spread is to blame
 *     this.players.get(id).slots[0].n++;
 *
 * Only diagnostics use this file. The change is refused without it.
 */
import { ts } from "ts-morph";
import type { Fix } from "../diagnostics/diagnostic.ts";
import { cached } from "../model/lookUp.ts";
import type { Provenance } from "../model/provenance.ts";
import type { Span } from "../model/span.ts";
import { isPlainData } from "./ahead/topLevelValues.ts";
import { isAccess, isAssignment } from "./desugar/nodes.ts";
import { nameOf } from "./plain/pointsTo/evaluate.ts";
import { PROTOTYPE, reachableFrom } from "./plain/pointsTo/heap.ts";
import type { AbstractObject, PointsToGraph, Values } from "./plain/pointsTo/heap.ts";
import type { OpenProject } from "./project/project.ts";
import { resolveAlias } from "./syntax/declarationOf.ts";
import { isWrapper } from "./syntax/references.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { nodeAround, nodesIn } from "./syntax/walk.ts";

/** The value of a variable or a field, in the result of a points-to analysis. */
export interface SharedDefault {
  readonly declaration: ts.Node;
  /** Its objects, at any depth. */
  readonly objects: ReadonlySet<AbstractObject>;
  readonly heap: PointsToGraph;
  /** The objects that the fields of the class may hold. */
  readonly state: ReadonlySet<AbstractObject>;
}

export interface SharedReference {
  /** An element or a property of a literal, an operand of a call, or an assigned value. */
  readonly source: ts.Node;
  readonly change: ts.Node;
}

/** Finds the expressions that store a reference to a part of a default, which a call then changes through that reference. */
export function findSharing(checker: ts.TypeChecker, shared: SharedDefault): readonly SharedReference[] {
  const { declaration, objects, heap, state } = shared;
  const valuesOf = (node: ts.Node): Values => [...(heap.values.get(operandOf(node)) ?? [])];
  const writes = new Map<AbstractObject, ts.Node[]>();
  for (const { kind, phase, node, objects: written } of [...heap.effects.values()].flat())
    if (kind === "write" && phase === "call") for (const object of written) cached(writes, object, () => []).push(node);
  const changes = changesWithin(objects, (object) =>
    writes.get(object)?.find((write) => !startsAt(checker, calleeOf(write), declaration)),
  );
  // A copy that no field keeps is to blame only if the change goes through it.
  const holders = reachableFrom([
    ...state,
    ...[...new Set(changes.values())].flatMap((change) => nodesIn(change)).flatMap(valuesOf),
  ]);
  const found = new Map<ts.Node, ts.Node>();
  for (const holder of holders.difference(objects))
    for (const [name, { values }] of holder.cells)
      for (const part of values) {
        const change = changes.get(part);
        if (change === undefined) continue;
        const supplies = (node: ts.Node): boolean =>
          !valuesOf(node).includes(holder) && reachableFrom(valuesOf(node)).has(part);
        for (const site of [holder.node, ...(writes.get(holder) ?? [])]) {
          const source = sourcesAt(site, name).findLast(supplies);
          if (source !== undefined && !found.has(source)) found.set(source, change);
        }
      }
  return [...found].map(([source, change]) => ({ source, change }));
}

/** Words a refusal that marks the source. */
export function describeSharing(
  open: OpenProject,
  { source, change }: SharedReference,
): {
  readonly message: string;
  readonly details: { path: Provenance; scenario: string[]; help: string; fixes: readonly Fix[] };
} {
  const isSpread = ts.isSpreadAssignment(source) || ts.isSpreadElement(source);
  const fixes = deepCopyOf(open, source);
  const what = isSpread ? "a spread copies only the first level" : "this passes on the same objects each time";
  const copy = fixes.length > 0 ? "make a deep copy here with `structuredClone`, or create" : "create";
  return {
    message: isSpread
      ? "the copies that this spread makes all share the objects inside them"
      : "the values that are made from this expression all share an object",
    details: {
      path: [
        { what, span: spanOf(source, open.root) },
        { what: "this changes an object that all copies hold", span: spanOf(change, open.root) },
      ],
      scenario: ["a change through one copy shows in all the others, but only within one process or thread."],
      help: `${copy} the default in a function that returns new objects for each call.`,
      fixes,
    },
  };
}

/** Proposes a deep copy for each spread of an object within a span. */
export function deepCopiesAt(open: OpenProject, { file, start, end }: Span): readonly Fix[] {
  const source = open.program.getSourceFile(`${open.root}/${file}`);
  const spreads = source === undefined ? [] : nodesIn(nodeAround(source, start, end)).filter(ts.isSpreadAssignment);
  return spreads.flatMap((spread) => deepCopyOf(open, spread));
}

function deepCopyOf({ checker, root }: OpenProject, source: ts.Node): readonly Fix[] {
  const operand = operandOf(source);
  // A clone loses the class of an instance, and fails on a function.
  if (!isPlainData(checker, checker.getTypeAtLocation(operand), new Set())) return [];
  const name = ts.isShorthandPropertyAssignment(source) ? `${operand.getText()}: ` : "";
  return [
    {
      title: "Copy the inner objects too, if the copies need not share their changes",
      edits: [{ span: spanOf(operand, root), newText: `${name}structuredClone(${operand.getText()})` }],
      // Only the author knows whether some code relies on the sharing.
      addsAssumption: true,
    },
  ];
}

/** Maps each of some objects to a change of it, or of an object that it holds at any depth. */
function changesWithin(
  objects: ReadonlySet<AbstractObject>,
  changeOf: (object: AbstractObject) => ts.Node | undefined,
): ReadonlyMap<AbstractObject, ts.Node> {
  const holders = new Map<AbstractObject, AbstractObject[]>();
  const changes = new Map<AbstractObject, ts.Node>();
  for (const object of objects) {
    const change = changeOf(object);
    if (change !== undefined) changes.set(object, change);
    for (const [name, { values }] of object.cells)
      if (name !== PROTOTYPE) for (const part of values) cached(holders, part, () => []).push(object);
  }
  for (const [object, change] of changes)
    for (const holder of holders.get(object) ?? []) if (!changes.has(holder)) changes.set(holder, change);
  return changes;
}

/** Lists the expressions from which an allocation or a write may fill a cell. A later one overrides an earlier one. */
function sourcesAt(site: ts.Node, cell: string): readonly ts.Node[] {
  if (ts.isObjectLiteralExpression(site)) {
    const index = site.properties.findLastIndex(({ name }) => name !== undefined && nameOf(name) === cell);
    return site.properties
      .slice(Math.max(index, 0))
      .filter(({ name }) => name === undefined || (nameOf(name) ?? cell) === cell)
      .map((property) => (ts.isPropertyAssignment(property) ? property.initializer : property));
  }
  if (ts.isArrayLiteralExpression(site)) return site.elements;
  if (ts.isCallExpression(site) || ts.isNewExpression(site))
    return [...(isAccess(site.expression) ? [site.expression.expression] : []), ...(site.arguments ?? [])];
  if (ts.isPropertyDeclaration(site)) return site.initializer ? [site.initializer] : [];
  return !ts.isSourceFile(site) && isAssignment(site.parent) ? [site.parent.right] : [];
}

function operandOf(node: ts.Node): ts.Node {
  if (ts.isSpreadAssignment(node) || ts.isSpreadElement(node)) return node.expression;
  return ts.isShorthandPropertyAssignment(node) ? node.name : node;
}

function calleeOf(write: ts.Node): ts.Node {
  return ts.isCallExpression(write) ? write.expression : write;
}

/** Tests whether a path begins at a declaration, perhaps through local aliases. No copy is to blame for its changes. */
function startsAt(checker: ts.TypeChecker, path: ts.Node, declaration: ts.Node): boolean {
  const steps = new Set([path]);
  for (const step of steps) {
    const named = resolveAlias(checker.getSymbolAtLocation(step), checker)?.valueDeclaration;
    if (named === declaration) return true;
    if (isAccess(step) || isWrapper(step)) steps.add(step.expression);
    else if (named !== undefined && ts.isVariableDeclaration(named) && named.initializer) steps.add(named.initializer);
  }
  return false;
}
