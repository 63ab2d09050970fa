import { Node } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import type { OpenProject } from "../project/project.ts";
import type { Search } from "../syntax/ask.ts";
import { evaluatedIn, isNotEvaluated } from "../syntax/walk.ts";

/** A piece of code that is searched as a whole. */
interface Piece {
  readonly root: Node;
  readonly nodes: () => readonly Node[];
}

/**
 * Searches the code of roles for validators. Each method is cached separately, so an edit to one does not repeat the
 * search of the others.
 */
export class SearchedCode {
  readonly #search: Search;
  readonly #pieces = new Map<Node, readonly Piece[]>();

  constructor({ cache }: OpenProject) {
    this.#search = cache?.search ?? ((_root, _question, find) => find());
  }

  /**
   * Lists the evaluated nodes of a unit that satisfy a predicate, in source order.
   *
   * @param question A unique cache key. The predicate may depend only on types and on the function that encloses the
   *   node.
   */
  find(unit: Node, question: string, test: (node: Node) => boolean): readonly Node[] {
    const pieces = cached(this.#pieces, unit, () => piecesOf(unit));
    return pieces.flatMap(({ root, nodes }) => this.#search(root, question, () => nodes().filter(test)));
  }
}

function piecesOf(unit: Node): readonly Piece[] {
  const pieces: Piece[] = [];
  const visit = (node: Node): void => {
    if (isNotEvaluated(node)) return;
    if (Node.isClassDeclaration(node) || Node.isMethodDeclaration(node)) {
      pieces.push({ root: node, nodes: () => [node] });
      node.forEachChild(visit);
      return;
    }
    let nodes: readonly Node[] | undefined;
    pieces.push({ root: node, nodes: () => (nodes ??= evaluatedIn(node)) });
  };
  visit(unit);
  return pieces;
}
