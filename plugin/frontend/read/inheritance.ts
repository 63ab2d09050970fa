/** Finds base classes that generated components could not reproduce. */
import { Node, type ClassDeclaration } from "ts-morph";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { roleDeclaration } from "../syntax/riven/roleDeclarations.ts";

/** A component has its own copy of each base class, so the source must be available at the top level of a module. */
export function inheritanceBlockers(
  owner: ClassDeclaration,
  emits: boolean,
  span: (node: Node) => Span,
): Role["opaque"] {
  const { classes, foreignBase } = lineageOf(owner);
  const foreign = (foreignBase === undefined || emits ? [] : [foreignBase]).map((base) => ({
    why: `the base class ${base.getText()}, which is not part of this project`,
    span: span(base),
  }));
  const own = classes.slice(1).flatMap((base) => {
    const subject = `the base class ${base.getName() ?? "without a name"}`;
    const at = span(base.getNameNode() ?? base);
    if (roleDeclaration(base) !== undefined) return [{ why: `${subject}, which is a role itself`, span: at }];
    return Node.isSourceFile(base.getParent())
      ? []
      : [{ why: `${subject}, which is not at the top of its module`, span: at }];
  });
  return [...foreign, ...own];
}
