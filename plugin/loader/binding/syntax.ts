/** Parses JavaScript, and resolves its names. */
import { createRequire } from "node:module";
import type * as parser from "@babel/parser";
import type { Function as FunctionNode, Node } from "@babel/types";

/** A node with its position in the tree. */
export interface Path<N extends Node = Node> {
  readonly node: N;
  readonly parent: Path | undefined;
  /** The property of the parent that holds the node. */
  readonly key: string;
}

/** Lists the nodes of a module, each before its children. Returns undefined for a module with a syntax error. */
export function parseModule(code: string, dialect: "jsx" | "typescript" = "jsx"): readonly Path[] | undefined {
  // Most programs that import the runtime never bind a module, and their bundles should not contain a parser.
  const require = createRequire(import.meta.url);
  const { parse } = require("@babel/parser") as typeof parser;
  try {
    const { program } = parse(code, {
      sourceType: "unambiguous",
      attachComment: false,
      errorRecovery: true, // CommonJS allows a top-level `return`
      plugins: [dialect, "decorators", "decoratorAutoAccessors", "sourcePhaseImports"],
    });
    return descendants({ node: program, parent: undefined, key: "" });
  } catch {
    return undefined;
  }
}

function descendants(root: Path): readonly Path[] {
  const paths = [root];
  for (const parent of paths) {
    const fields = parent.node as unknown as Record<string, Node | (Node | null)[] | null | undefined>;
    for (const key in fields) {
      const value = fields[key];
      if (typeof value !== "object") continue;
      for (const node of Array.isArray(value) ? value : [value])
        if (node?.type !== undefined) paths.push({ node, parent, key });
    }
  }
  return paths;
}

export const startOf = (node: Node): number => node.start ?? 0;
export const endOf = (node: Node): number => node.end ?? 0;

export function isFunction(node: Node): node is FunctionNode {
  return "params" in node;
}

/**
 * Finds the innermost ancestor that passes a test. The key and the decorators of a member are evaluated outside that
 * member.
 */
export function closest(path: Path, test: (ancestor: Path) => boolean): Path | undefined {
  for (let child = path; child.parent !== undefined; child = child.parent)
    if (child.key !== "key" && child.key !== "decorators" && test(child.parent)) return child.parent;
  return undefined;
}

/** Tests whether an identifier names a variable, as opposed to a property, a label or an export. */
export function isVariable({ parent, key }: Path): boolean {
  const owner = parent?.node;
  if (owner === undefined || owner.type === "PrivateName" || owner.type.endsWith("Specifier")) return false;
  if (key === "property" || key === "key") return "computed" in owner && owner.computed;
  return key !== "label" && key !== "meta";
}

/** Returns the outermost pattern of which a node is a target, or else the node itself. */
function patternOf(path: Path): Path {
  const { parent, key } = path;
  const type = parent?.node.type;
  const isElement = type === "ArrayPattern" || type === "ObjectPattern" || type === "RestElement";
  const hasDefault = type === "AssignmentPattern" && key === "left";
  const isPropertyValue = key === "value" && parent?.parent?.node.type === "ObjectPattern";
  const isTarget = isElement || hasDefault || isPropertyValue;
  return isTarget && parent !== undefined ? patternOf(parent) : path;
}

export function isWritten(path: Path): boolean {
  const { parent, key } = patternOf(path);
  const owner = parent?.node;
  if (key === "left") return ["AssignmentExpression", "ForInStatement", "ForOfStatement"].includes(owner?.type ?? "");
  return owner?.type === "UpdateExpression" || (owner?.type === "UnaryExpression" && owner.operator === "delete");
}

const BLOCKS = /^(?:Program|BlockStatement|StaticBlock|SwitchStatement|For(?:In|Of)?Statement)$/;

/** Returns the scope in which an identifier declares a variable, if it does. */
function declaredIn(path: Path): Path | undefined {
  const { parent, key } = patternOf(path);
  if (parent === undefined) return undefined;
  const { type } = parent.node;
  const isParameter = key === "params" || key === "param";
  const isOwnName = key === "id" && type.endsWith("Expression");
  if (isParameter || isOwnName) return parent;
  if (key === "id" ? type === "PrivateName" : key !== "local" || type === "ExportSpecifier") return undefined;
  const list = parent.parent?.node;
  return list?.type === "VariableDeclaration" && list.kind === "var"
    ? closest(
        parent,
        (ancestor) =>
          ancestor.parent === undefined || ancestor.node.type === "StaticBlock" || isFunction(ancestor.parent.node),
      )
    : closest(parent, ({ node }) => BLOCKS.test(node.type));
}

/** Finds the declaration of a name as seen from a node. Returns undefined for a global. */
export type Resolver = (name: string, from: Path) => Path | undefined;

export function resolverOf(paths: readonly Path[]): Resolver {
  const scopes = new Map<Path | undefined, Map<string, Path>>();
  for (const path of paths) {
    if (path.node.type !== "Identifier") continue;
    const scope = declaredIn(path);
    if (scope !== undefined)
      scopes.set(scope, (scopes.get(scope) ?? new Map<string, Path>()).set(path.node.name, path));
  }
  return (name, from) => scopes.get(closest(from, (scope) => scopes.get(scope)?.has(name) === true))?.get(name);
}

/** Returns the name of a property, unless it is computed at run time. */
export function keyName(key: Node, computed = false): string | undefined {
  if (key.type === "StringLiteral" || key.type === "NumericLiteral") return String(key.value);
  if (key.type === "TemplateLiteral")
    return key.quasis.length === 1 ? (key.quasis[0]?.value.cooked ?? undefined) : undefined;
  if (key.type === "PrivateName") return `#${key.id.name}`;
  return key.type === "Identifier" && !computed ? key.name : undefined;
}

/** Returns the `name` that an anonymous function gets from its context: empty if none, and undefined if it is computed. */
export function inferredName({ parent, key }: Path): string | undefined {
  const owner = parent?.node;
  if (owner === undefined) return "";
  if (key === "value" && "key" in owner) return keyName(owner.key, "computed" in owner && owner.computed);
  if (owner.type === "ExportDefaultDeclaration") return "default";
  const target =
    owner.type === "VariableDeclarator"
      ? owner.id
      : (owner.type === "AssignmentExpression" || owner.type === "AssignmentPattern") && owner.left;
  return target && target.type === "Identifier" ? target.name : "";
}

/**
 * `native` stands for syntax that would change its meaning in a generator. Such a function stays as it is, and a host
 * rejects its promise.
 */
export type SyntaxUse = "this" | "super" | "arguments" | "native";

/** Lists the arrow functions around a node, and then the code whose `this` they share. */
export function sharingThis(path: Path): readonly Node[] {
  const owner = closest(path, ({ node }) => isFunction(node) || /^(?:StaticBlock|Class.*Property)$/.test(node.type));
  if (owner === undefined) return [];
  return owner.node.type === "ArrowFunctionExpression" ? [owner.node, ...sharingThis(owner)] : [owner.node];
}

export function useOf(path: Path): SyntaxUse | undefined {
  const { node, key } = path;
  if (node.type === "ThisExpression" || (node.type === "JSXIdentifier" && node.name === "this")) return "this";
  if (node.type === "Super") return key === "callee" ? "native" : "super";
  if (node.type === "MetaProperty") return node.meta.name === "new" ? "native" : undefined;
  if (node.type !== "Identifier" || !isVariable(path)) return undefined;
  if (node.name === "arguments") return "arguments";
  return ["yield", "eval"].includes(node.name) ? "native" : undefined;
}
