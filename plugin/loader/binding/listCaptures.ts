/**
 * Lists what the callback of a timer can reach, so that a host need not assume that it holds all that its creator has
 * used.
 */
import {
  closest,
  endOf,
  isFunction,
  isVariable,
  isWritten,
  sharingThis,
  startOf,
  useOf,
  type Path,
  type Resolver,
} from "./syntax.ts";

/**
 * Returns an expression such as `[[this], [m, "id"]]`, which has each captured value with the properties that the arrow
 * function loads from it. Returns undefined if a captured variable can change, or cannot be named. The constants of a
 * module hold no state.
 */
export function listCaptures(arrow: Path, paths: readonly Path[], resolve: Resolver): string | undefined {
  const captures = new Set<string>();
  const outer = new Set<Path>();
  for (const path of paths.filter((candidate) => isInside(candidate, arrow))) {
    const { node } = path;
    const use = useOf(path);
    if (node.type === "JSXIdentifier" || (use !== undefined && use !== "this")) return undefined;
    if (use === "this" && sharingThis(path).includes(arrow.node)) captures.add("[this]");
    if (node.type !== "Identifier" || !isVariable(path)) continue;
    const declaration = resolve(node.name, path);
    if (declaration === undefined || isInside(declaration, arrow)) continue;
    outer.add(declaration);
    if (declaration === resolve(node.name, paths[1] ?? path)) continue;
    // A loop runs the declaration of a `var` again.
    const list = closest(
      declaration,
      (ancestor) => ancestor.node.type === "VariableDeclaration" || isFunction(ancestor.node),
    )?.node;
    if (list?.type === "VariableDeclaration" && list.kind === "var") return undefined;
    captures.add(`[${[node.name, ...loadedFrom(path)].join(", ")}]`);
  }
  const isAssigned = (path: Path): boolean =>
    path.node.type === "Identifier" && isWritten(path) && outer.has(resolve(path.node.name, path) ?? path);
  return paths.some(isAssigned) ? undefined : `[${[...captures].join(", ")}]`;
}

function isInside({ node }: Path, outer: Path): boolean {
  return startOf(node) >= startOf(outer.node) && endOf(node) <= endOf(outer.node);
}

function loadedFrom({ parent, key }: Path): readonly string[] {
  if (key !== "object" || parent?.node.type !== "MemberExpression") return [];
  const { property, computed } = parent.node;
  return property.type === "Identifier" && !computed ? [`"${property.name}"`, ...loadedFrom(parent)] : [];
}
