import { ts, type Node } from "ts-morph";
import { cached } from "../../model/lookUp.ts";

/**
 * Caches facts that follow from visible code, such as payload types, until that code is edited. The facts must not
 * contain spans, because spans move.
 */
export class VisibleFacts<T> {
  readonly #known = new Map<string, { readonly value: T }>();

  /** @param name A unique key that does not depend on the order of queries. */
  get(name: string, make: () => T): T {
    return cached(this.#known, name, () => ({ value: make() })).value;
  }

  forget(): void {
    this.#known.clear();
  }
}

/** Computes a fact about the types of a visible class or member, or returns the cached one. */
export function visible<T>(facts: VisibleFacts<T> | undefined, at: Node, make: () => T, question = ""): T {
  return facts === undefined ? make() : facts.get(`${question} ${pathOf(at.compilerNode)}`, make);
}

/** Returns a key for a node that is stable until surrounding nodes are added or removed. */
function pathOf(node: ts.Node): string {
  if (ts.isSourceFile(node)) return node.fileName;
  let ordinal = 0;
  ts.forEachChild(node.parent, (child) => {
    ordinal += 1;
    return child === node;
  });
  return `${pathOf(node.parent)} ${String(ordinal)}`;
}
