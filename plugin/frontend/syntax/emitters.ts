import { ts } from "ts-morph";

/** Tests for the declaration of a class of `node:events`, such as `EventEmitter`. */
export function isNodeEmitter(node: ts.Node): boolean {
  const isEvents = (owner: ts.Node): boolean =>
    ts.isModuleDeclaration(owner) && ts.isStringLiteral(owner.name) && /^(?:node:)?events$/.test(owner.name.text);
  return ts.isClassDeclaration(node) && ts.findAncestor(node, isEvents) !== undefined;
}
