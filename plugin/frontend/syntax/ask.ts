import type { Node } from "ts-morph";

/**
 * Looks for something rare in the types of a declaration, such as a function in a payload. Type queries dominate the
 * cost of checking a protocol, so an editor session remembers across edits that nothing was found.
 *
 * @param question A unique key for the query.
 */
export type Ask = <T>(node: Node, question: string, find: () => T | undefined) => T | undefined;

export const askAnew: Ask = (_node, _question, find) => find();

/**
 * Like {@link Ask}, for queries that select nodes. Cached nodes are found again by position.
 *
 * @param find Returns nodes in source order. The result may depend only on the piece of code and on types.
 */
export type Search = (root: Node, question: string, find: () => readonly Node[]) => readonly Node[];
