/** The program under compilation, the resolution of its names, and the refusal of a construct. */
import { ts } from "ts-morph";
import type { Sources } from "../source/sources.ts";
import { RIVEN_CALLS } from "./library.ts";
import { skipWrappers } from "./syntax.ts";

/** A construct for which a class keeps the membrane. */
export class Uncompilable extends Error {
  /** @param what A noun phrase. */
  constructor(
    readonly what: string,
    readonly node: ts.Node,
  ) {
    super(what);
  }
}

export interface Program {
  readonly sources: Sources;
  /** The classes of all roles and components. Only a host constructs them. */
  readonly hosted: ReadonlySet<ts.Node>;
  /** Tests for a file of the author's or the emitter's, which is TypeScript. */
  readonly isOwn: (file: ts.SourceFile) => boolean;
  /** Lists a file and the own files that it imports, directly or not. */
  readonly importedBy: (file: ts.SourceFile) => readonly ts.SourceFile[];
  /** Returns the name under which `riven` exports the value of an expression. */
  readonly rivenName: (expression: ts.Expression) => string | undefined;
}

/** Tests for a call of one of Riven's functions. Its arguments are not part of the code around it. */
export function isRivenCall(node: ts.Node, { rivenName }: Program): node is ts.CallExpression {
  return ts.isCallExpression(node) && RIVEN_CALLS.has(rivenName(skipWrappers(node.expression)) ?? "");
}

export function declarationsOf(node: ts.Node, program: Program): readonly ts.Declaration[] {
  if (!ts.isIdentifier(node) && !ts.isPropertyAccessExpression(node)) return [];
  const { parent } = node;
  const symbol =
    ts.isShorthandPropertyAssignment(parent) && parent.name === node
      ? program.sources.checker.getShorthandAssignmentValueSymbol(parent)
      : program.sources.checker.getSymbolAtLocation(node);
  return (symbol && program.sources.target(symbol).declarations) ?? [];
}

export function globalName(node: ts.Node, program: Program): string | undefined {
  if (!ts.isIdentifier(node)) return undefined;
  const declarations = declarationsOf(node, program);
  if (node.text === "undefined" && declarations.length === 0) return node.text;
  const isGlobal = (one: ts.Declaration): boolean =>
    (one.getSourceFile().isDeclarationFile &&
      !ts.isExternalModule(one.getSourceFile()) &&
      ts.findAncestor(one, ts.isModuleDeclaration) === undefined) ||
    ts.findAncestor(one, (ancestor) => (ancestor.flags & ts.NodeFlags.GlobalAugmentation) !== 0) !== undefined;
  return declarations.some(isGlobal) ? node.text : undefined;
}

export function refuse(what: string, node: ts.Node): never {
  throw new Uncompilable(what, node);
}

export function excerpt(node: ts.Node): string {
  return /^[^\s({]+/.exec(node.getText())?.[0] ?? ts.SyntaxKind[node.kind];
}
