/** Safety properties that are declared beside the protocol. */
import type { RoleClass } from "./binding.ts";
import { ancestorsOf, declaringMarks, marksToExtend, memberName, type Marks, type MemberContext } from "./metadata.ts";
import type { Snapshot } from "./snapshot.ts";

/** Tests an invariant. Returning false or throwing reports a violation. */
export type Holds = (nodes: Snapshot) => boolean;

/** A static method decorator that works as both a standard and a legacy decorator. */
export interface InvariantMarker {
  (method: Holds, context: ClassMethodDecoratorContext): void;
  (owner: object, name: string | symbol, descriptor: TypedPropertyDescriptor<Holds>): void;
}

/** A method marked with `@Invariant()`. */
export interface InvariantDescription {
  /** The qualified name, such as `LockServer.oneHolder`. */
  readonly name: string;
  readonly holds: Holds;
}

/**
 * Marks a static method as an invariant: a predicate over all nodes that must hold at every moment of every run.
 *
 * The simulator evaluates it after each step of the original protocol (see `riven verify`). An invariant of a role may
 * read the private fields of that role's nodes, but an attempt to modify a node throws. The compiler omits invariants
 * from components, and deployed processes never run them.
 *
 * @throws TypeError when the member is not a static method.
 * @example
 * ```ts
 * @Invariant() static oneHolder(nodes: Snapshot): boolean {
 *   return nodes.all(Member).filter(({ holds }) => holds).length <= 1;
 * }
 * ```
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
 * Lists the invariants of a class, with inherited ones first. Each runs with `target` as `this`, so a base class can
 * declare an invariant for every role that extends it.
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
