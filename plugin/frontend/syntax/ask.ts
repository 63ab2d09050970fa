import type { Node } from "ts-morph";

/**
 * Answers a query about the types in a piece of code. Type queries dominate the cost of checking a protocol, so an
 * editor session may reuse the answer from before an edit.
 *
 * @param question A unique key for the query.
 */
export type Ask = (node: Node, question: string, find: () => boolean) => boolean;

export const askAnew: Ask = (_node, _question, find) => find();

/**
 * Like {@link Ask}, for queries that select nodes. Cached nodes are found again by position.
 *
 * @param find Returns nodes in source order. The result may depend only on the piece of code and on types.
 */
export type Search = (root: Node, question: string, find: () => readonly Node[]) => readonly Node[];

export const searchAnew: Search = (_root, _question, find) => find();

/** Like {@link Ask}, for the names that a piece of code uses. */
export type AskNames = (node: Node, question: string, find: () => readonly string[]) => readonly string[];

export const askNamesAnew: AskNames = (_node, _question, find) => find();
