/**
 * Decides whether a pure function is the same function in every process. Each process runs the modules for itself, so
 * here a front would sign with another secret than the component behind it:
 *
 *     class Signer { readonly #secret = randomBytes(32); … }
 *     const signer = new Signer();
 *     const sign = pure((text: string) => signer.sign(text));
 *
 * Each top-level declaration that the function reaches must therefore be one of these:
 *
 * - A constant of plain data. The processes compare its digest, so it may come from anywhere.
 * - Code: a function, an enumeration, or a class whose static fields are literals.
 * - A cache, a closure or another object of the library, such as a `TextEncoder`. Nothing can compare those, so the code
 *   that creates them may use only harmless parts of the library, and only pure functions may change them.
 */
import { ts } from "ts-morph";
import type { PureDeclaration } from "../../model/predictor.ts";
import { hasModifier } from "../desugar/nodes.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { CallGraph } from "./callGraph.ts";
import { isCallable, isHarmlessLibrary } from "./harmless.ts";
import { isDraw, isProcess, readsClock } from "./knownInputs.ts";
import { topLevelName } from "./topLevelNames.ts";
import {
  findForeignWrite,
  hasLiteralValue,
  isConstant,
  isPlainConstant,
  isPlainData,
  reachedFrom,
} from "./topLevelValues.ts";
import { findUnknownLoading } from "./unknownLoading.ts";

export function describePure(graph: CallGraph, declaration: ts.Node, root: string): PureDeclaration | undefined {
  const name = topLevelName(graph, declaration, root);
  if (name === undefined) return undefined;
  const reached = reachedFrom(graph, [declaration]);
  const constants = reached.filter((node) => isPlainConstant(graph, node));
  const others = reached.filter((node) => !constants.includes(node));
  const compared = constants.filter((node) => !hasLiteralValue(node));
  const unstable =
    findForeignWrite(graph, others) ??
    findInput(graph, others) ??
    compared.find((node) => topLevelName(graph, node, root) === undefined) ??
    others.find((node) => !isOfPermittedKind(graph, node)) ??
    findUnknownLoading(graph, others, "none");
  return {
    ...name,
    captures: compared.flatMap((node) => topLevelName(graph, node, root) ?? []),
    ...(unstable && { unstableAt: spanOf(unstable, root) }),
  };
}

/** Tests a declaration that is no plain constant. An object with methods may be changed through them, so it fails. */
function isOfPermittedKind(graph: CallGraph, node: ts.Node): boolean {
  if (ts.isFunctionDeclaration(node)) return node.body !== undefined;
  if (ts.isEnumDeclaration(node)) return true;
  if (ts.isClassDeclaration(node)) return !node.members.some(isStaticState);
  if (!isConstant(node) || !ts.isVariableDeclaration(node)) return false;
  const type = graph.checker.getTypeAtLocation(node);
  const isIterator = type.getProperty("next") !== undefined;
  const isOfLibrary = !isIterator && type.getSymbol()?.declarations?.some(isHarmlessLibrary) === true;
  return isCallable(graph, node) || isOfLibrary || isPlainData(graph.checker, type, new Set());
}

function isStaticState(member: ts.ClassElement): boolean {
  if (ts.isClassStaticBlockDeclaration(member)) return true;
  if (!ts.isPropertyDeclaration(member) || !hasModifier(member, ts.SyntaxKind.StaticKeyword)) return false;
  return !hasModifier(member, ts.SyntaxKind.ReadonlyKeyword) || !hasLiteralValue(member);
}

/** Finds code that contradicts `pure`, such as the reading of the clock in the test of a token's expiry. */
function findInput(graph: CallGraph, code: readonly ts.Node[]): ts.Node | undefined {
  return code
    .flatMap((node) => nodesIn(node))
    .find((node) => isDraw(graph, node) || readsClock(graph, node) || isProcess(graph, node));
}
