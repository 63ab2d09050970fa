/**
 * The base of the library's lattices. Each lattice holds all of its state in one plain container, so the code that
 * tracks, stores and restores state needs no knowledge of individual lattices.
 */

/** The key of a lattice's container. The symbol is registered so that two copies of this package share it. */
export const CONTENT = Symbol.for("riven.lattice.content");
/** The key of the method that rebuilds a lattice around a stored container. */
export const REVIVE = Symbol.for("riven.lattice.revive");

/** The container that holds a lattice's state. */
export type LatticeContent = Map<unknown, unknown> | Set<unknown> | Record<string, unknown>;

/**
 * Monotone state: updates are commutative and idempotent, so neither their order nor their repetition affects the
 * result.
 *
 * Create a lattice in a field initialiser or through a `GrowMap`. It cannot be sent, reassigned or stored in another
 * container.
 */
export abstract class Lattice<Content extends LatticeContent = LatticeContent> {
  readonly [CONTENT]: Content;

  protected constructor(content: Content) {
    this[CONTENT] = content;
  }

  /** Joins another lattice of the same class into this one. The join is commutative, associative and idempotent. */
  abstract merge(other: never): void;

  /** Implements {@link reviveLattice}. Lattices that contain other lattices override it. */
  [REVIVE](content: LatticeContent): Lattice {
    return latticeOver(this, content);
  }
}

/** A member or key of a lattice. Only primitives qualify, because object identity does not survive a message. */
export type LatticeKey = string | number | bigint | boolean;

/** Tests whether a value is one of the library's lattices. */
export function isLattice(value: object): value is Lattice {
  return CONTENT in value;
}

export function contentOf(lattice: Lattice): LatticeContent {
  return lattice[CONTENT];
}

/** Unwraps a lattice to its container, and returns any other value unchanged. */
export function containerOf(value: unknown): unknown {
  return typeof value === "object" && value !== null && isLattice(value) ? contentOf(value) : value;
}

/**
 * Clones a lattice around another container. The membrane uses this to build a lattice's view from its container's
 * view.
 */
export function latticeOver(lattice: Lattice, content: LatticeContent): Lattice {
  const made = Object.create(Object.getPrototypeOf(lattice) as object) as Lattice;
  Object.defineProperties(made, Object.getOwnPropertyDescriptors(lattice));
  Object.defineProperty(made, CONTENT, { value: content, configurable: true });
  return made;
}

/**
 * Rebuilds a lattice from its stored container.
 *
 * @param initial The field's value before recovery.
 * @throws TypeError when `content` is the wrong kind of container, because the field's class has changed.
 */
export function reviveLattice(initial: Lattice, content: unknown): Lattice {
  if (typeof content !== "object" || content === null || kindOfContent(content) !== kindOfContent(initial[CONTENT])) {
    throw new TypeError(`The stored value is not valid content for a ${initial.constructor.name}.`);
  }
  return initial[REVIVE](content as LatticeContent);
}

function kindOfContent(content: object): "map" | "set" | "record" {
  return content instanceof Map ? "map" : content instanceof Set ? "set" : "record";
}
