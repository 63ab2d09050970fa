/** Resolves the local names of a function by their symbols. */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { isVar } from "../desugar/nodes.ts";
import { isAssigned, isReference, referencedSymbol } from "../syntax/references.ts";
import { visitTree } from "../syntax/walk.ts";

/** A variable, parameter, function or type that is declared inside a function. */
export interface LocalDeclaration {
  readonly symbol: ts.Symbol;
  readonly declaration: ts.Node;
  /** False for a type. */
  readonly isValue: boolean;
  /** In source order, the declaration included. */
  readonly occurrences: readonly ts.Identifier[];
  readonly assignments: readonly ts.Identifier[];
}

export interface LexicalScope {
  readonly locals: readonly LocalDeclaration[];
  /** Every name that the function declares or refers to. */
  readonly names: readonly string[];
}

/** Local symbols belong to their syntax tree, so an entry stays valid across programs. */
const scopes = new WeakMap<ts.Node, LexicalScope>();

/** Returns the names of the outermost function around a node. */
export function scopeOf(node: ts.Node, checker: ts.TypeChecker): LexicalScope {
  let outermost = node;
  for (let around = node; !ts.isSourceFile(around); around = around.parent)
    if (ts.isFunctionLike(around)) outermost = around;
  return cached(scopes, outermost, () => readScope(outermost, checker));
}

function readScope(root: ts.Node, checker: ts.TypeChecker): LexicalScope {
  const names = new Set<string>();
  const occurrences = new Map<ts.Symbol, ts.Identifier[]>();
  visitTree(root, (node) => {
    if (!ts.isIdentifier(node) || !isReference(node)) return;
    names.add(node.text);
    const symbol = referencedSymbol(node, checker);
    if (symbol !== undefined) cached(occurrences, symbol, () => []).push(node);
  });
  const locals = [...occurrences].flatMap(([symbol, all]): readonly LocalDeclaration[] => {
    const declaration = symbol.valueDeclaration ?? symbol.declarations?.[0];
    if (declaration === undefined || declaration === root) return [];
    if (declaration.getSourceFile() !== root.getSourceFile() || !encloses(root, declaration)) return [];
    const isValue = symbol.valueDeclaration !== undefined;
    const declared = all.filter(declaresVar);
    const isRepeated = declared.some(({ parent }) => parent !== declaration || loopAround(parent) !== undefined);
    const assignments = all.filter(
      (occurrence) => isAssigned(occurrence) || (isRepeated && declared.includes(occurrence)),
    );
    return [{ symbol, declaration, isValue, occurrences: all, assignments }];
  });
  return { locals, names: [...names] };
}

function declaresVar(identifier: ts.Identifier): boolean {
  const { parent } = identifier;
  if (!(ts.isVariableDeclaration(parent) || ts.isBindingElement(parent)) || parent.name !== identifier) return false;
  const { parent: list } = ts.isBindingElement(parent) ? ts.walkUpBindingElementsAndPatterns(parent) : parent;
  return isVar(list);
}

/** Finds the outermost loop around a node in its own function. */
function loopAround({ parent }: ts.Node): ts.Node | undefined {
  if (ts.isFunctionLike(parent) || ts.isSourceFile(parent)) return undefined;
  return loopAround(parent) ?? (ts.isIterationStatement(parent, false) ? parent : undefined);
}

/** Tests whether `inner` lies within `outer`. Both must be in the same file. */
export function encloses(outer: ts.Node, inner: ts.Node): boolean {
  return outer.pos <= inner.pos && inner.end <= outer.end;
}

/** Lists the variables that occur in a node and are declared outside it, in order of their first occurrence there. */
export function variablesIn(
  node: ts.Node,
  checker: ts.TypeChecker,
): readonly { readonly local: LocalDeclaration; readonly identifiers: readonly [ts.Identifier, ...ts.Identifier[]] }[] {
  return scopeOf(node, checker)
    .locals.flatMap((local) => {
      if (!local.isValue || encloses(node, local.declaration)) return [];
      const [first, ...rest] = local.occurrences.filter((identifier) => encloses(node, identifier));
      return first === undefined ? [] : [{ local, identifiers: [first, ...rest] as const }];
    })
    .sort((a, b) => a.identifiers[0].pos - b.identifiers[0].pos);
}

/** Lists the variables that a node assigns and that are declared outside it. */
export function assignedIn(node: ts.Node, checker: ts.TypeChecker): readonly string[] {
  return scopeOf(node, checker)
    .locals.filter(({ declaration, assignments }) => {
      if (!assignments.some((target) => encloses(node, target))) return false;
      // A `var` keeps its value from one iteration to the next.
      return !encloses(node, (assignments.some(declaresVar) ? loopAround(declaration) : undefined) ?? declaration);
    })
    .map(({ symbol }) => symbol.name);
}
