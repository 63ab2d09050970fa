/**
 * Explains a change of a shared object by the spread that has put it into an entry. A spread copies one level, so every
 * player would have the same `items`:
 *
 *     const DEFAULT = { level: 1, items: [] };
 *     this.players.set(id, { ...DEFAULT });
 *     this.players.get(id).items.push(item);
 *
 * Only diagnostics use this file. The change is refused without it.
 */
import { ts } from "ts-morph";
import type { Edit } from "../diagnostics/diagnostic.ts";
import type { Provenance } from "../model/provenance.ts";
import type { Span } from "../model/span.ts";
import { isPlainData } from "./ahead/topLevelValues.ts";
import { isAccess } from "./desugar/nodes.ts";
import type { OpenProject } from "./project/project.ts";
import { resolveAlias } from "./syntax/declarationOf.ts";
import { isOfStandardLibrary } from "./syntax/isOfStandardLibrary.ts";
import { isWrapper } from "./syntax/references.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { nodeAround, nodesIn } from "./syntax/walk.ts";

type Spread = ts.SpreadAssignment | ts.SpreadElement;

/**
 * Finds a spread of a variable or a field that copies references to objects.
 *
 * @param mentions The expressions that may name `declaration`.
 * @param change A change of some part of its value. If that names the declaration itself, no spread is to blame.
 */
export function findSpread(
  checker: ts.TypeChecker,
  declaration: ts.Node,
  mentions: readonly ts.Node[],
  change: ts.Node,
): Spread | undefined {
  const names = (node: ts.Node): boolean =>
    resolveAlias(checker.getSymbolAtLocation(node), checker)?.valueDeclaration === declaration;
  if (nodesIn(change).some(names)) return undefined;
  return mentions
    .flatMap((mention) => {
      const spread = spreadAround(mention);
      return spread !== undefined && names(mention) ? spread : [];
    })
    .find((spread) => ts.findAncestor(spread, runsLater) !== undefined && holdsObjects(checker, spread));
}

/** Words a refusal that marks the spread. */
export function describeSpread(
  { checker, root }: OpenProject,
  spread: Spread,
  change: Span,
): { readonly message: string; readonly details: { path: Provenance; scenario: string[]; help: string } } {
  const copy = isCloneable(checker, spread)
    ? "copy the inner objects too, for example with `structuredClone`, or create"
    : "create";
  const details = {
    path: [
      { what: "a spread copies only the first level", span: spanOf(spread, root) },
      { what: "this changes an object that all copies hold", span: change },
    ],
    scenario: ["a change through one copy shows in all the others, but only within one process or thread."],
    help: `${copy} the default in a function that returns new objects for each call.`,
  };
  return { message: "the copies that this spread makes all share the objects inside them", details };
}

/** Proposes for each spread at a span the properties that copy its inner objects: `...DEFAULT, items: [...DEFAULT.items]`. */
export function deepCopiesAt({ program, checker, root }: OpenProject, { file, start, end }: Span): readonly Edit[] {
  const source = program.getSourceFile(`${root}/${file}`);
  const spreads = source === undefined ? [] : nodesIn(nodeAround(source, start, end)).filter(ts.isSpreadAssignment);
  return spreads.flatMap((spread) => {
    const { expression, parent } = spread;
    if (!isCloneable(checker, spread) || nodesIn(expression).some(ts.isCallExpression)) return [];
    const overridden = parent.properties.flatMap(({ name }) => name?.getText() ?? []);
    const copies = copyProperties(checker, expression.getText(), [checker.getTypeAtLocation(expression)], overridden);
    return copies.length === 0 ? [] : { span: spanOf(spread, root), newText: [spread.getText(), ...copies].join(", ") };
  });
}

/** @param types The type of `value`, followed by those of the objects around it. */
function copyProperties(
  checker: ts.TypeChecker,
  value: string,
  types: readonly [ts.Type, ...ts.Type[]],
  overridden: readonly string[] = [],
): readonly string[] {
  return types[0].getProperties().flatMap((property) => {
    const [{ name }, type] = [property, checker.getTypeOfSymbol(property)];
    const isCopied = (type.flags & ts.TypeFlags.Object) !== 0 && !types.includes(type) && !overridden.includes(name);
    if (!isCopied || !/^[A-Za-z_$][\w$]*$/.test(name)) return [];
    const part = `${value}.${name}`;
    if (checker.isArrayLikeType(type)) return `${name}: [...${part}]`;
    const symbol = type.getSymbol();
    const isBuiltIn = symbol?.declarations?.some(
      (node) => ts.isInterfaceDeclaration(node) && isOfStandardLibrary(node),
    );
    if (isBuiltIn === true) return `${name}: new ${symbol?.name ?? ""}(${part})`;
    return `${name}: { ${[`...${part}`, ...copyProperties(checker, part, [type, ...types])].join(", ")} }`;
  });
}

function isSpread(node: ts.Node): node is Spread {
  return ts.isSpreadAssignment(node) || (ts.isSpreadElement(node) && ts.isArrayLiteralExpression(node.parent));
}

function spreadAround(node: ts.Node): Spread | undefined {
  if (ts.isSourceFile(node)) return undefined;
  const { parent } = node;
  if (isSpread(parent)) return parent;
  return isAccess(parent) || isWrapper(parent) ? spreadAround(parent) : undefined;
}

function runsLater(node: ts.Node): boolean {
  return ts.isFunctionLike(node) || ts.isPropertyDeclaration(node);
}

function holdsObjects(checker: ts.TypeChecker, spread: Spread): boolean {
  const type = checker.getTypeAtLocation(spread.expression);
  const properties = ts.isSpreadAssignment(spread) ? type.getProperties() : [];
  const parts = [
    ...properties.map((property) => checker.getTypeOfSymbol(property)),
    ...checker.getIndexInfosOfType(type).map((index) => index.type),
  ];
  const isObject = (part: ts.Type): boolean =>
    part.isUnion() ? part.types.some(isObject) : (part.flags & ts.TypeFlags.Object) !== 0;
  return parts.some(isObject);
}

/** A clone loses the class of an instance, and fails on a function. */
function isCloneable(checker: ts.TypeChecker, { expression }: Spread): boolean {
  return isPlainData(checker, checker.getTypeAtLocation(expression), new Set());
}
