/**
 * Finds the code of roles that may run in a node. Existing classes often have further methods, which only an
 * application calls.
 */
import { Node, type MethodDeclaration } from "ts-morph";
import { contains, overlap, type Span } from "../../model/span.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { isNotEvaluated } from "../syntax/walk.ts";
import type { Check } from "./check.ts";
import { moduleDeclaration } from "../read/roleCode.ts";

/**
 * Returns a test for live code. A method is live if the analysis has executed it, if it has a decorator, or if live
 * code contains its name, which is how unanalysed code would call it. No rule relies on this: a call that the analysis
 * has not followed is opaque.
 */
export function findLiveCode({ roles, analysis, open }: Check): (span: Span) => boolean {
  const servers = roles.filter(({ role }) => !role.external);
  const handlers = servers.flatMap(({ entries }) => entries.map(({ method }) => method.getName()));
  return reachedFrom(
    servers.flatMap(({ classes }) => classes),
    handlers,
    analysis.executed,
    open.root,
  );
}

/** Returns a test for the code that the functions in `pure` and `injective` may run, or whose constants they use. */
export function findPureCode({ find, open }: Check): (span: Span) => boolean {
  const isWrapper = (node: Node): boolean => ["pure", "injective"].includes(rivenCall(node) ?? "");
  return reachedFrom(find("declares a pure function", isWrapper), ["toString", "toJSON", "valueOf"], [], open.root);
}

function reachedFrom(
  roots: readonly Node[],
  methods: readonly string[],
  executed: readonly Span[],
  root: string,
): (span: Span) => boolean {
  const [units, names] = [new Set(roots), new Set(methods)];
  const unused = new Set<MethodDeclaration>();
  const spanOfNode = (node: Node): Span => spanOf(node, root);
  const mayRun = (method: MethodDeclaration): boolean => {
    const mayBeNamed = names.has(method.getName()) || !Node.isIdentifier(method.getNameNode());
    return (
      mayBeNamed || method.getDecorators().length > 0 || executed.some((span) => contains(spanOfNode(method), span))
    );
  };

  function visit(node: Node): void {
    if (isNotEvaluated(node)) return;
    if (Node.isMethodDeclaration(node) && Node.isClassDeclaration(node.getParent()) && !mayRun(node)) {
      unused.add(node);
      return;
    }
    if (Node.isIdentifier(node) || Node.isStringLiteral(node)) names.add(node.compilerNode.text);
    const used = moduleDeclaration(node);
    if (used !== undefined) units.add(used);
    node.forEachChild(visit);
  }

  // Iteration over a set also visits the elements that the loop adds.
  for (const unit of units) {
    visit(unit);
    for (const method of unused) if (names.has(method.getName()) && unused.delete(method)) units.add(method);
  }
  const [live, dead] = [[...units].map(spanOfNode), [...unused].map(spanOfNode)];
  return (span) => live.some((code) => overlap(code, span)) && !dead.some((method) => contains(method, span));
}
