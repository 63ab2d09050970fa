/** `@Invariant()`: what must hold of all nodes at every moment, declared beside the protocol. */
import type { RoleClass } from "./binding.ts";
import { ancestorsOf, declaringMarks, marksToExtend, memberName, type Marks, type MemberContext } from "./metadata.ts";
import type { Snapshot } from "./snapshot.ts";

/** What decides whether an invariant holds: false, or an error, says that it does not. */
export type Holds = (nodes: Snapshot) => boolean;

/** A decorator of static methods that is valid in both decorator modes. */
export interface InvariantMarker {
  (method: Holds, context: ClassMethodDecoratorContext): void;
  (owner: object, name: string | symbol, descriptor: TypedPropertyDescriptor<Holds>): void;
}

/** A marked method. */
export interface InvariantDescription {
  /** `LockServer.oneHolder`. */
  readonly name: string;
  readonly holds: Holds;
}

/**
 * Marks a static method that says what must hold of all nodes at every moment of every run. A method of a role may read the
 * private fields of its nodes; it is no handler, the compiler leaves it out of components, and processes never run it.
 *
 *     @Invariant() static oneHolder(nodes: Snapshot): boolean {
 *       return nodes.all(Member).filter(({ holds }) => holds).length <= 1;
 *     }
 *
 * The simulator asks it after each step of the protocol as written (see `riven verify`). It looks at nodes and changes
 * none: an attempt throws.
 */
export function Invariant(): InvariantMarker {
  return (target: object, context: MemberContext, descriptor?: PropertyDescriptor): void => {
    const isStaticMethod =
      typeof context === "object"
        ? context.kind === "method" && context.static
        : descriptor !== undefined && typeof target === "function";
    if (!isStaticMethod) {
      throw new TypeError("@Invariant belongs on a static method, which takes a snapshot of all nodes.");
    }
    marksToExtend("@Invariant", target, context).invariants.add(memberName("@Invariant", context));
  };
}

/**
 * The invariants of a class, inherited ones included, those of base classes first. As ever with static methods, `this` is the
 * class that they are asked of: a base class can say of each role that extends it what must hold of that role.
 */
export function describeInvariants(target: RoleClass): readonly InvariantDescription[] {
  const ancestors = ancestorsOf(target);
  const names = new Set([...ancestors].reverse().flatMap(({ marks }) => [...marks.invariants]));
  return [...names].flatMap((name) => {
    const isMarked = ({ invariants }: Marks): boolean => invariants.has(name);
    const marks = declaringMarks(target, isMarked, ({ owner }) => Object.hasOwn(owner, name));
    const method: unknown = Reflect.get(target, name);
    if (marks === undefined || !isMarked(marks) || typeof method !== "function") return [];
    return [{ name: `${target.name}.${name}`, holds: (nodes: Snapshot) => (method as Holds).call(target, nodes) }];
  });
}
