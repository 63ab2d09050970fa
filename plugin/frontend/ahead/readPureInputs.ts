/**
 * Finds the top-level values that the pure functions of a role read. The core cannot, because `pure` excuses whatever
 * it does not analyse. Each process of a node loads the modules for itself, so these values must be equal in all:
 *
 *     const SECRET = nanoid();                        // data, which the processes compare when they connect
 *     const signer = new Signer(SECRET);              // equal, because known code creates it from that
 *     const schema = z.object({ user: z.string() });  // an object of a package, for which `pure` vouches
 *     const drawn = new Signer(nanoid());             // refused: nothing can compare what this holds
 */
import { ts } from "ts-morph";
import type { PureInputs } from "../../model/predictor.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isCallee, nameOf, type CallGraph } from "./callGraph.ts";
import { isDraw, readsClock } from "./knownInputs.ts";
import { topLevelName } from "./topLevelNames.ts";
import {
  declarationsUsedBy,
  findForeignWrite,
  isPlainConstant,
  reachedFrom,
  withInitializer,
} from "./topLevelValues.ts";
import { findUnknownLoading } from "./unknownLoading.ts";

/** @param roles The classes of all roles. A role names its peers, but does not run their code. */
export function readPureInputs(
  graph: CallGraph,
  root: string,
  role: ts.ClassDeclaration,
  roles: readonly ts.Node[],
): readonly PureInputs[] {
  const bases = role.heritageClauses?.flatMap((clause) => declarationsUsedBy(graph, clause)) ?? [];
  const peers = roles.filter((other) => other !== role && !bases.includes(other));
  const used = usedTransitively(graph, role, peers);
  const named = [...used].filter((node) => graph.pure.has(node));
  // The role does not name the class of a helper that its constructor receives, except as a type.
  const functions = new Set([...named, ...graph.pureCallsIn(role)]);
  const nested = graph.nestedPure.filter((call) => ts.findAncestor(call, (node) => used.has(node)) !== undefined);
  return [
    ...[...functions].map((declaration) => describeInputs(graph, declaration, root)),
    ...nested.map((call) => describeNested(graph, call, [role, ...bases], root)),
  ];
}

/**
 * In `function signer(secret: string) { return pure(…); }`, the function captures whatever some caller has passed. The
 * arguments of a role are compared, so its own constructor may do that.
 */
function describeNested(graph: CallGraph, call: ts.Node, own: readonly ts.Node[], root: string): PureInputs {
  const name = nameOf(call) || "pure(…)";
  const creator = ts.findAncestor(call, isCallee);
  if (creator !== undefined && !own.includes(creator.parent))
    return { name, compared: [], differsAt: spanOf(call, root) };
  return { ...describeInputs(graph, call, root), name };
}

function describeInputs(graph: CallGraph, declaration: ts.Node, root: string): PureInputs {
  const reached = reachedFrom(graph, [declaration]);
  const constants = reached.filter((node) => isPlainConstant(graph, node));
  const others = reached.filter((node) => !constants.includes(node));
  const compared = constants.filter((node) => mayDiffer(graph, node));
  const differing =
    findKnownDraw(graph, declaration) ??
    findForeignWrite(graph, others) ??
    findUnknownLoading(graph, others, "objects") ??
    compared.find((node) => topLevelName(graph, node, root) === undefined);
  return {
    name: nameOf(declaration),
    compared: compared.map((node) => spanOf(node, root)),
    ...(differing && { differsAt: spanOf(differing, root) }),
  };
}

/** The others are not compared: `Buffer.alloc(32)` starts alike everywhere, and may serve as scratch space. */
function mayDiffer(graph: CallGraph, constant: ts.Node): boolean {
  return findUnknownLoading(graph, [...usedTransitively(graph, constant)], "none") !== undefined;
}

function usedTransitively(graph: CallGraph, code: ts.Node, skipped: readonly ts.Node[] = []): ReadonlySet<ts.Node> {
  const reached = new Set([code]);
  for (const user of reached)
    for (const used of declarationsUsedBy(graph, user)) if (!skipped.includes(used)) reached.add(used);
  return reached;
}

/** Finds a draw that would certainly make the processes refuse each other, or that a callback of a package delays. */
function findKnownDraw(graph: CallGraph, declaration: ts.Node): ts.Node | undefined {
  const declarations = [...usedTransitively(graph, declaration)].map(withInitializer);
  // A class is reached as a whole, and its other methods may draw ids. The core sees the draws of a call.
  const runsOnlyInCalls = (node: ts.Node): boolean => {
    if (ts.isMethodDeclaration(node)) return true;
    return isCallee(node) && (graph.pure.has(node.parent.parent) || node.parent === declaration);
  };
  const code = declarations.flatMap((node) => nodesIn(node, (part) => !runsOnlyInCalls(part)));
  return code.find((node) => isDraw(graph, node) || (readsClock(graph, node) && !ts.findAncestor(node, isCallee)));
}
