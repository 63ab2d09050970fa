/**
 * A worker or an interval holds every entry that it has ever stored, and rarely uses one again. Such *idle* containers are
 * compared without being lent. That is much cheaper, and keeps the other handlers of the activation from holding them too.
 */
import { isImmutable } from "../state/membraneViews.ts";
import { forEachEntry, put, type Content } from "./heldContent.ts";
import { isObject } from "./holders.ts";

/** Alternating keys and values. */
type Entries = readonly unknown[];

interface Saved {
  readonly stored: Entries;
  /** The same, with views. */
  shown: Entries;
}

export class IdleContainers {
  readonly #saved = new Map<object, Saved>();

  /** @param lend Returns what a handler would receive for a child. */
  constructor(private readonly lend: (child: object, container: object, key: unknown) => unknown) {}

  /**
   * Saves the containers of one holder, and gives views to their other children.
   *
   * @returns the containers that must be lent instead.
   */
  add(containers: readonly object[]): readonly object[] {
    const declined: object[] = [];
    const added = new Map<object, Saved>();
    for (const container of containers) {
      const stored = this.#saved.has(container) || ArrayBuffer.isView(container) ? undefined : entriesOf(container);
      if (stored === undefined || stored.some((key, at) => at % 2 === 0 && isObject(key))) declined.push(container);
      else added.set(container, { stored, shown: stored });
    }
    for (const [container, saved] of added) this.#saved.set(container, saved);
    for (const [container, saved] of added) {
      const { stored } = saved;
      let hasViews = false;
      for (let at = 0; at < stored.length; at += 2) {
        const child = stored[at + 1];
        if (!isObject(child) || added.has(child) || isImmutable(child)) continue;
        const view = this.lend(child, container, stored[at]);
        if (view !== child) put(container, stored[at], view);
        hasViews ||= view !== child;
      }
      if (hasViews) saved.shown = entriesOf(container);
    }
    return declined;
  }

  /** Stops treating a container as idle, and returns its earlier content. */
  remove(container: object): Content | undefined {
    const saved = this.#saved.get(container);
    this.#saved.delete(container);
    return saved && toContent(saved.stored);
  }

  has(container: object): boolean {
    return this.#saved.has(container);
  }

  listChanged(): readonly object[] {
    const changed: object[] = [];
    this.#saved.forEach(({ shown }, container) => {
      const now = entriesOf(container);
      if (now.length !== shown.length || now.some((part, at) => !Object.is(part, shown[at]))) changed.push(container);
    });
    return changed;
  }

  /**
   * Ends the activation. The changed containers must have been removed.
   *
   * @param keepsViews Decides whether a container stays as its holder needs it.
   */
  close(keepsViews: (container: object) => boolean): void {
    this.#saved.forEach(({ stored, shown }, container) => {
      if (keepsViews(container) || shown === stored) return;
      for (const [key, child] of toContent(stored)) put(container, key, child);
    });
    this.#saved.clear();
  }
}

function entriesOf(container: object): Entries {
  const entries: unknown[] = [];
  forEachEntry(container, (value, key) => entries.push(key, value));
  return entries;
}

function toContent(entries: Entries): Content {
  const content = new Map<unknown, unknown>();
  for (let at = 0; at < entries.length; at += 2) content.set(entries[at], entries[at + 1]);
  return content;
}
