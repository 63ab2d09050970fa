/** Parses the types that the model holds as text. */
import { ts } from "ts-morph";
import { isReference } from "../../frontend/syntax/references.ts";
import { visitTree } from "../../frontend/syntax/walk.ts";

const PREFIX = "type T = ";

export function parseType(text: string): ts.TypeNode {
  const [statement] = ts.createSourceFile("type.ts", PREFIX + text, ts.ScriptTarget.Latest, true).statements;
  if (statement === undefined || !ts.isTypeAliasDeclaration(statement)) throw new Error(`${text} is not a type.`);
  return statement.type;
}

/** Replaces nodes in the text of a type. A replaced node is not searched further. */
export function rewriteType(text: string, replace: (node: ts.Node) => string | undefined): string {
  let [result, at] = ["", 0];
  const visit = (node: ts.Node): void => {
    const replacement = replace(node);
    if (replacement === undefined) return ts.forEachChild(node, visit);
    result += text.slice(at, node.getStart() - PREFIX.length) + replacement;
    at = node.end - PREFIX.length;
  };
  visit(parseType(text));
  return result + text.slice(at);
}

/** Returns what a node of a parsed type refers to in the surrounding scope, or undefined if it is no such reference. */
export function meaningOf(node: ts.Node): ts.SymbolFlags | undefined {
  if (!ts.isIdentifier(node) || !isReference(node) || node.text === "this") return undefined;
  let { parent } = node;
  const isQualified = ts.isQualifiedName(parent);
  while (ts.isQualifiedName(parent)) parent = parent.parent;
  if (ts.isTypeQueryNode(parent) || ts.isComputedPropertyName(parent)) return ts.SymbolFlags.Value;
  if (!ts.isTypeReferenceNode(parent) || typeParametersIn(node.getSourceFile()).has(node.text)) return undefined;
  return isQualified ? ts.SymbolFlags.Namespace : ts.SymbolFlags.Type;
}

function typeParametersIn(root: ts.Node): ReadonlySet<string> {
  const names = new Set<string>();
  visitTree(root, (node) => {
    if (ts.isTypeParameterDeclaration(node)) names.add(node.name.text);
  });
  return names;
}

/** Returns the properties of a type literal by name, or undefined if the type is anything else or has other members. */
export function propertiesOf(type: string): ReadonlyMap<string, { label: string; type: string }> | undefined {
  const node = parseType(type);
  if (!ts.isTypeLiteralNode(node)) return undefined;
  const { text } = node.getSourceFile();
  const properties = new Map<string, { label: string; type: string }>();
  for (const member of node.members) {
    if (!ts.isPropertySignature(member) || !ts.isIdentifier(member.name) || member.type === undefined) return undefined;
    const label = text.slice(member.getStart(), member.type.getStart());
    properties.set(member.name.text, { label, type: member.type.getText() });
  }
  return properties;
}

/** Removes the last semicolon of each object type on one line, which TypeScript prints as `{ a: A; }`. */
export function tidyType(type: string): string {
  const ends: number[] = [];
  visitTree(parseType(type), (node) => {
    const last = ts.isTypeLiteralNode(node) ? node.members.at(-1) : undefined;
    if (last !== undefined && type.startsWith("; }", last.end - PREFIX.length - 1)) ends.push(last.end - PREFIX.length);
  });
  return ends.sort((a, b) => b - a).reduce((text, end) => text.slice(0, end - 1) + text.slice(end), type);
}

/** Parenthesises a type unless it is a name. */
export function parenthesise(type: string): string {
  const node = parseType(type);
  return ts.isTypeReferenceNode(node) && node.typeArguments === undefined ? type : `(${type})`;
}

const PRIMITIVES: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.StringKeyword,
  ts.SyntaxKind.NumberKeyword,
  ts.SyntaxKind.BigIntKeyword,
  ts.SyntaxKind.BooleanKeyword,
  ts.SyntaxKind.UndefinedKeyword,
  ts.SyntaxKind.LiteralType,
]);

/** Tests for a union of primitive types and literals, which needs no import. */
export function isPrimitiveType(node: ts.TypeNode): boolean {
  return ts.isUnionTypeNode(node) ? node.types.every(isPrimitiveType) : PRIMITIVES.has(node.kind);
}
