/** Resolves the members of a class across its base classes. */
import type { ClassDeclaration, MethodDeclaration, Node } from "ts-morph";

export interface Lineage {
  /** The class, followed by its base classes within the project. */
  readonly classes: readonly ClassDeclaration[];
  /** The `extends` expression that refers to a class outside the project. */
  readonly foreignBase: Node | undefined;
}

export function lineageOf(node: ClassDeclaration): Lineage {
  const classes = [node];
  for (let current = node; ;) {
    const extended = current.getExtends();
    if (extended === undefined) return { classes, foreignBase: undefined };
    const base = current.getBaseClass();
    if (base === undefined || base.getSourceFile().isDeclarationFile() || classes.includes(base)) {
      return { classes, foreignBase: extended };
    }
    classes.push(base);
    current = base;
  }
}

/** Maps each name to the most derived instance method, which is abstract only if no class implements it. */
export function instanceMethods(owner: ClassDeclaration): ReadonlyMap<string, MethodDeclaration> {
  return nearest(owner, (node) => node.getInstanceMethods());
}

/** Selects the declarations of each class that no subclass overrides. */
export function nearest<T extends { getName(): string }>(
  owner: ClassDeclaration,
  declared: (node: ClassDeclaration) => readonly T[],
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const member of lineageOf(owner).classes.flatMap(declared))
    if (!found.has(member.getName())) found.set(member.getName(), member);
  return found;
}
