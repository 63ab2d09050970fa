/** Finds the decorators that are not Riven's. */
import { Node, type ClassDeclaration, type Decorator } from "ts-morph";
import { rivenDecorators } from "../syntax/riven/decoratorOf.ts";
import { lineageOf } from "../syntax/lineage.ts";

/** Lists them for a class and its base classes, including members that are overridden, static or invariants. */
export function foreignDecorators(owner: ClassDeclaration): readonly Decorator[] {
  return lineageOf(owner)
    .classes.flatMap((node): readonly Node[] => [node, ...node.getMembers().flatMap(withParameters)])
    .filter((node) => Node.isDecoratable(node))
    .flatMap((declaration) => {
      const own = rivenDecorators(declaration).map(({ node }) => node);
      return declaration.getDecorators().filter((decorator) => !own.includes(decorator));
    });
}

function withParameters(member: Node): readonly Node[] {
  return Node.isParametered(member) ? [member, ...member.getParameters()] : [member];
}
