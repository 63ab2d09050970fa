import type { Node } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import type { Body } from "./hiddenBodies.ts";
import type { ChangedBody, SeenSources } from "./seenSources.ts";
import { VisibleFacts } from "./visibleFacts.ts";

/**
 * Caches facts that follow from a piece of code and its types. A fact about a hidden body is valid until that body is
 * edited, and any other fact until visible code is edited.
 */
export class PieceFacts<T> {
  /** Keyed by the query and by the position within the body. */
  #inBodies = new WeakMap<Body, VisibleFacts<T>>();
  readonly #visible = new VisibleFacts<T>();

  get(sources: SeenSources | undefined, node: Node, question: string, find: () => T): T {
    const [file, start, end] = [node.getSourceFile().getFilePath(), node.getStart(), node.getEnd()];
    const body = sources?.bodyAround(file, start, end);
    if (body === undefined) {
      const position = sources?.visiblePosition(file, start, end);
      return position === undefined ? find() : this.#visible.get(`${question} ${position}`, find);
    }
    const facts = cached(this.#inBodies, body, () => new VisibleFacts<T>());
    return facts.get(`${question} ${String(start - body.start)} ${String(end - body.start)}`, find);
  }

  /** Retains the facts of the bodies that an edit did not change. */
  keep(bodies: readonly ChangedBody[]): void {
    for (const { then, now } of bodies) {
      const facts = this.#inBodies.get(then);
      if (facts !== undefined) this.#inBodies.set(now, facts);
    }
  }

  forget(): void {
    this.#inBodies = new WeakMap();
    this.#visible.forget();
  }
}
