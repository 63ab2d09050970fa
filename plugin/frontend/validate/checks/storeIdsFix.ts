/** Builds the fix that stores ids instead of `Ref`s in a field. */
import { Node, type Expression, type PropertyDeclaration, type SourceFile } from "ts-morph";
import type { Fix, Edit } from "../../../diagnostics/diagnostic.ts";
import { isOnlyRef } from "../../syntax/riven/rivenTypes.ts";
import { spanBetween, spanOf, spanAfter } from "../../syntax/source/spanOf.ts";

const TAKES_ELEMENT: ReadonlySet<string> = new Set([
  "add",
  "has",
  "delete",
  "push",
  "unshift",
  "includes",
  "indexOf",
  "get",
]);
const HARMLESS: ReadonlySet<string> = new Set(["size", "length", "clear"]);

/**
 * Replaces `Ref<...>` with `string` in the field's declaration, and `ref` with `ref.id` wherever one is stored. Returns
 * undefined if code uses a stored `Ref`, because that use cannot be rewritten mechanically.
 */
export function storeIdsFix(field: PropertyDeclaration, sources: readonly SourceFile[], root: string): Fix | undefined {
  const types = field.getDescendants().filter((node) => Node.isTypeReference(node) && isOnlyRef(node.getType()));
  if (types.length === 0) return undefined;
  const edits: Edit[] = types.map((node) => ({ span: spanOf(node, root), newText: "string" }));
  for (const use of usesOf(field, sources)) {
    const edit = editOfUse(use, root);
    if (edit === "unclear") return undefined;
    if (edit !== "none") edits.push(edit);
  }
  return { title: `Store ids in \`${field.getName()}\``, edits };
}

function usesOf(field: PropertyDeclaration, sources: readonly SourceFile[]): readonly Node[] {
  return sources.flatMap((source) =>
    source
      .getDescendants()
      .filter(
        (node) =>
          Node.isPropertyAccessExpression(node) && node.getNameNode().getSymbol()?.getValueDeclaration() === field,
      ),
  );
}

function editOfUse(use: Node, root: string): Edit | "none" | "unclear" {
  const parent = use.getParent();
  if (Node.isBinaryExpression(parent) && parent.getLeft() === use && parent.getOperatorToken().getText() === "=") {
    return goingIn(parent.getRight(), root);
  }
  if (!Node.isPropertyAccessExpression(parent) || parent.getExpression() !== use) return "unclear";
  const name = parent.getName();
  if (HARMLESS.has(name)) return "none";
  if (name === "id")
    return { span: spanBetween(use.getSourceFile(), use.getEnd(), parent.getEnd(), root), newText: "" };
  const call = parent.getParent();
  if (!Node.isCallExpression(call) || call.getExpression() !== parent) return "unclear";
  const [first, second] = call.getArguments();
  const isKey = name === "set" && second !== undefined && !isOnlyRef(second.getType());
  if (!Node.isExpression(first) || !(isKey || TAKES_ELEMENT.has(name))) return "unclear";
  return goingIn(first, root);
}

function goingIn(value: Expression, root: string): Edit | "none" | "unclear" {
  if (value.getType().isUndefined()) return "none";
  const isSimple = Node.isIdentifier(value) || Node.isPropertyAccessExpression(value) || Node.isCallExpression(value);
  if (!isSimple || !isOnlyRef(value.getType())) return "unclear";
  return { span: spanAfter(value, root), newText: ".id" };
}
