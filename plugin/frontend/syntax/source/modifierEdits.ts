/** Text edits of the modifiers of a declaration. */
import { Node, type ModifierableNode } from "ts-morph";
import type { Edit } from "../../../diagnostics/diagnostic.ts";
import { spanBetween } from "./spanOf.ts";

/** Adds `private` or `protected`, replacing an explicit `public`. */
export function hide(declaration: Node & ModifierableNode, scope: "private" | "protected", root: string): Edit {
  const removed = removeModifier(declaration, "public", root);
  return removed === undefined ? addModifier(declaration, scope, root) : { ...removed, newText: `${scope} ` };
}

/** Inserts a modifier before all others, as accessibility modifiers and `export` require. */
export function addModifier(declaration: Node & ModifierableNode, text: string, root: string): Edit {
  const at = startAfterDecorators(declaration);
  return { span: spanBetween(declaration.getSourceFile(), at, at, root), newText: `${text} ` };
}

export function insertBefore(node: Node, text: string, root: string): Edit {
  return { span: spanBetween(node.getSourceFile(), node.getStart(), node.getStart(), root), newText: text };
}

/** Removes a modifier and the space after it. Returns undefined if the modifier is absent. */
export function removeModifier(declaration: Node & ModifierableNode, text: string, root: string): Edit | undefined {
  const modifier = declaration.getModifiers().find((candidate) => candidate.getText() === text);
  if (modifier === undefined) return undefined;
  const source = declaration.getSourceFile();
  let end = modifier.getEnd();
  while (/\s/.test(source.getFullText().charAt(end))) end += 1;
  return { span: spanBetween(source, modifier.getStart(), end, root), newText: "" };
}

/** Returns the offset at which the modifiers begin. */
function startAfterDecorators(declaration: Node & ModifierableNode): number {
  const parts = [...declaration.getModifiers(), ...declaration.getChildren()];
  const first = parts.find((part) => !Node.isDecorator(part) && !Node.isJSDoc(part) && !Node.isSyntaxList(part));
  return (first ?? declaration).getStart();
}
