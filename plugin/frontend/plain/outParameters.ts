/** Finds the parameters that a method only fills. On a thread it would fill a copy, and the caller would see nothing. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isAccess, isUnused } from "../desugar/nodes.ts";
import { isWrapper } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { ServiceFacts, ServiceParameters } from "./facts.ts";
import { isDropped, parametersOf, UseSearch } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";

export function findOutParameters(facts: ServiceFacts, { ofMethods }: ServiceParameters): readonly Diagnostic[] {
  const { root, checker } = facts.service.open;
  const search = new UseSearch(facts);

  /** Returns the writes through a parameter, or undefined if the code also reads it, and so may use it as scratch space. */
  function onlyWrites(
    parameter: ts.ParameterDeclaration,
    argument: ts.Node,
    depth: number,
  ): readonly ts.Node[] | undefined {
    if (!ts.isIdentifier(parameter.name) || depth > 4) return undefined;

    const isWriting = (node: ts.Node): boolean =>
      (facts.pointsTo.heap.effects.get(node) ?? []).some(
        ({ kind, objects }) => kind === "write" && [...objects].some((value) => value.node === argument),
      );
    const writesOf = (node: ts.Node): readonly ts.Node[] | undefined => {
      const { parent } = node;
      if (isWrapper(parent)) return writesOf(parent);
      if (isAccess(parent) && parent.expression === node) {
        if (isWriting(parent)) return isDropped(parent.parent, checker) ? [parent] : undefined;
        return writesOf(parent);
      }
      if (!ts.isCallExpression(parent)) return undefined;
      if (parent.expression === node) {
        // A test before the write, as in `if (!out.includes(tag))`, does not use what was written.
        const isSearch = isAccess(node) && /^(?:has|includes)$/.test(accessedName(node) ?? "");
        if (isSearch && ts.isPrefixUnaryExpression(parent.parent) && ts.isIfStatement(parent.parent.parent)) return [];
        return isWriting(parent) && isDropped(parent, checker) ? [parent] : undefined;
      }
      const index = parent.arguments.findIndex((argument) => argument === node);
      if (facts.libraryNameOf(parent.expression) === "Object.assign")
        return index === 0 && isUnused(parent) ? [parent] : undefined;
      const callee = search.calleeOf(parent);
      const inner = callee && parametersOf(callee)[index];
      return inner && onlyWrites(inner, argument, depth + 1);
    };
    const mentions = nodesIn(parameter.parent).filter(
      (node) => node !== parameter.name && search.declarationOf(node) === parameter,
    );
    const writes = mentions
      .filter(({ parent }, at) => !ts.isPropertyAccessExpression(parent) || parent.name !== mentions[at])
      .map(writesOf);
    return writes.every((found) => found !== undefined) ? writes.flat() : undefined;
  }

  const written = new Set(
    facts.effects("write", "call").flatMap(({ objects }) => [...objects].map(({ node }) => node)),
  );
  return [...ofMethods].flatMap(([method, parameters]) =>
    parameters.flatMap(({ node, described: { name } }) => {
      const [write] = (written.has(node) ? onlyWrites(node, node, 0) : undefined) ?? [];
      if (write === undefined) return [];
      return createDiagnostic(
        "RVN196",
        `\`${method}\` fills its argument \`${name}\`, which is a copy`,
        spanOf(write, root),
        {
          label: "the caller would not see this",
          help: "return the data instead.",
        },
      );
    }),
  );
}
