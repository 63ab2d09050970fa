/**
 * Checks that every name in a component means what it meant in the source. The check shares no logic with the emitter:
 * it asks TypeScript to resolve both programs, and relates them by the source map.
 */
import { traceSegment, type TraceMap } from "@jridgewell/trace-mapping";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { isThisOrSuper } from "../frontend/desugar/nodes.ts";
import { resolveAlias } from "../frontend/syntax/declarationOf.ts";
import { isReference, referencedSymbol } from "../frontend/syntax/references.ts";
import type { Forward } from "../model/component.ts";
import { keywordOf } from "./component/classHead.ts";
import { findNodes, rangeOf } from "./text/ranges.ts";

export interface Misbound {
  readonly identifier: ts.Identifier;
  readonly message: string;
}

interface SourcePosition {
  readonly file: ts.SourceFile;
  readonly start: number;
}

/**
 * @param forwards The forwards that the component receives.
 * @param root The absolute path to which their spans are relative.
 */
export function checkNames(
  file: ts.SourceFile,
  map: TraceMap,
  forwards: readonly Forward[],
  program: ts.Program,
  root: string,
): readonly Misbound[] {
  const checker = program.getTypeChecker();
  const origins = map.sources.map((path) =>
    program.getSourceFile(posix.join(posix.dirname(file.fileName), path ?? "")),
  );
  const names = new Map(
    origins.map((origin) => {
      const all = origin === undefined ? [] : findNodes([rangeOf(origin)], isName);
      return [origin, new Map(all.map((node) => [node.getStart(), node]))];
    }),
  );
  /** Returns the position from which a node was copied, or undefined for generated text. */
  const sourcePositionOf = (node: ts.Node): SourcePosition | undefined => {
    const { line, character } = file.getLineAndCharacterOfPosition(node.getStart());
    const segment = traceSegment(map, line, character);
    if (segment === null || segment.length === 1 || segment[0] !== character) return undefined;
    const origin = origins[segment[1]];
    return origin && { file: origin, start: origin.getPositionOfLineAndCharacter(segment[2], segment[3]) };
  };
  const originalOf = (node: ts.Node): Name | undefined => {
    const position = sourcePositionOf(node);
    return position && names.get(position.file)?.get(position.start);
  };
  const declarationsOf = (identifier: ts.Identifier): readonly ts.Declaration[] =>
    resolveAlias(referencedSymbol(identifier, checker), checker)?.declarations ?? [];
  const isAt = ({ file: path, start }: Forward["region"], position: SourcePosition | undefined): boolean =>
    position?.file.fileName === posix.join(root, path) && position.start === start;

  const isBound = (identifier: ts.Identifier): boolean => {
    const method = ts.findAncestor(
      identifier,
      (node) => ts.isClassElement(node) && ts.isSourceFile(node.parent.parent),
    );
    const name = method !== undefined && ts.isMethodDeclaration(method) ? method.name.getText() : undefined;
    const forward = forwards.find((candidate) => candidate.name === name);
    const found = declarationsOf(identifier);
    const isForwarded = (declaration: ts.Declaration): boolean =>
      ts.findAncestor(declaration, (node) => node === method) !== undefined &&
      sourcePositionOf(ts.getNameOfDeclaration(declaration) ?? declaration) === undefined;
    const hoisted = forward?.hoisted.find(({ operand }) => isAt(operand.span, sourcePositionOf(identifier)));
    if (hoisted !== undefined) return identifier.text === hoisted.name && found.some(isForwarded);
    const copied = originalOf(identifier);
    const original = copied !== undefined && ts.isIdentifier(copied) ? copied : undefined;
    const isBase = ts.isExpressionWithTypeArguments(identifier.parent);
    const wanted =
      original === undefined ? [] : declarationsOf((isBase ? baseNamedBy(original) : undefined) ?? original);
    if (original === undefined || wanted.length === 0) return true;
    return found.some((declaration) => {
      if (declaration.getSourceFile() !== file) return wanted.includes(declaration);
      const source = originalOf(writtenName(declaration));
      if (source !== undefined) return wanted.some((meant) => writtenName(meant) === source);
      // The copy of an anonymous class has a generated name.
      if (ts.isClassDeclaration(declaration)) {
        const position = sourcePositionOf(keywordOf(declaration));
        return wanted
          .filter(ts.isClassDeclaration)
          .some((meant) => meant.getSourceFile() === position?.file && keywordOf(meant).getStart() === position.start);
      }
      // A forward declares the variables that its statements capture, and nothing else.
      const isCaptured = (meant: ts.Declaration): boolean => {
        if (forward === undefined) return false;
        const isLocal = ts.findAncestor(meant.parent, ts.isFunctionLike) !== undefined;
        return isLocal && (meant.end <= forward.region.start || forward.region.end <= meant.pos);
      };
      return isForwarded(declaration) && wanted.every(isCaptured);
    });
  };
  return findNodes([rangeOf(file)], ts.isIdentifier)
    .filter((identifier) => (isReference(identifier) || isMemberOfNode(identifier)) && !isBound(identifier))
    .map((identifier) => ({
      identifier,
      message: `\`${identifier.text}\` refers to another declaration than in the source`,
    }));
}

/** A member may be declared under a quoted name. */
type Name = ts.Identifier | ts.StringLiteral;

function isName(node: ts.Node): node is Name {
  return ts.isIdentifier(node) || ts.isStringLiteral(node);
}

/** Returns the token that names a declaration. For a computed name, that is the last token inside the brackets. */
function writtenName(declaration: ts.Declaration): ts.Node {
  const name = ts.getNameOfDeclaration(declaration) ?? declaration;
  return ts.isComputedPropertyName(name) ? (name.expression.getLastToken() ?? name.expression) : name;
}

/**
 * Returns the last name of a base class such as `api.Store`, given its first. The name of a copied base replaces the
 * whole expression.
 */
function baseNamedBy(first: ts.Identifier): ts.Identifier | undefined {
  const around = ts.findAncestor(first.parent, (node) => !ts.isPropertyAccessExpression(node));
  const base = around !== undefined && ts.isExpressionWithTypeArguments(around) ? around.expression : first;
  return ts.isPropertyAccessExpression(base) && ts.isIdentifier(base.name) ? base.name : undefined;
}

function isMemberOfNode({ parent }: ts.Identifier): boolean {
  return ts.isPropertyAccessExpression(parent) && isThisOrSuper(parent.expression);
}
