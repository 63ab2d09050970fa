import { Node } from "ts-morph";

/**
 * Lists the bodies of the functions, methods, constructors and accessors in a node, including those of its classes.
 * Most edits fall inside one body, so facts about the others can be cached.
 */
export function bodiesIn(root: Node): readonly Node[] {
  if (Node.isSourceFile(root)) return root.getStatements().flatMap(bodiesIn);
  if (Node.isClassDeclaration(root)) return root.getMembers().flatMap(bodiesIn);
  const body = Node.isBodyable(root) ? root.getBody() : undefined;
  return body === undefined ? [] : [body];
}
