/** Resolves the members of a class across its base classes. */
import type { ClassDeclaration, ClassMemberTypes, GetAccessorDeclaration, MethodDeclaration, Node } from "ts-morph";
import { isInvariant } from "./riven/isInvariant.ts";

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

/** Finds the most derived getter with this name. */
export function instanceGetter(owner: ClassDeclaration, name: string): GetAccessorDeclaration | undefined {
  return lineageOf(owner)
    .classes.map((node) => node.getGetAccessor(name))
    .find((getter) => getter !== undefined && !getter.isStatic());
}

/**
 * Lists the members of the class and then of its base classes, except overridden members, abstract members and
 * invariants.
 */
export function membersOf(owner: ClassDeclaration): readonly ClassMemberTypes[] {
  const known = new Set<string>();
  return lineageOf(owner).classes.flatMap((node) => {
    const own = node
      .getMembers()
      .filter((member) => !isInvariant(member) && !known.has(keyOf(member)) && !isAbstract(member));
    for (const member of own) known.add(keyOf(member));
    return own;
  });
}

/** An accessor hides both the getter and the setter of a base class. */
function keyOf(member: ClassMemberTypes): string {
  return "getName" in member ? member.getName() : "constructor";
}

function isAbstract(member: ClassMemberTypes): boolean {
  return "isAbstract" in member && member.isAbstract();
}

/** Selects the declarations of each class that no subclass overrides. */
export function nearest<T extends { getName(): string }>(
  owner: ClassDeclaration,
  declared: (node: ClassDeclaration) => readonly T[],
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const one of lineageOf(owner).classes.flatMap(declared))
    if (!found.has(one.getName())) found.set(one.getName(), one);
  return found;
}
