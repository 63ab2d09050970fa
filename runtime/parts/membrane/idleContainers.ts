/**
 * A worker or an interval holds every entry that it has ever stored, and rarely uses one again. Such *idle* containers
 * keep a copy of their content between activations, and are compared without being exposed. That is much cheaper, and
 * keeps the other handlers of the activation from holding them too.
 */
import { isPlainRecord } from "../../state/membraneViews.ts";
import { isImmutable } from "./immutable.ts";
import { mayCapture } from "../../state/walkReferences.ts";
import { forEachEntry, put, type Content } from "./heldContent.ts";
import { leaderOf, Weak, type KeysAndValues, type SuspendedActivation, type Idle } from "../async/holders.ts";
import { isObject } from "../../wire/codec/plainData.ts";

export class IdleContainers {
  readonly #latest = new WeakMap<object, Idle>();
  readonly #open: Idle[] = [];

  /** @param expose Returns what a handler would receive for a child. */
  constructor(private readonly expose: (child: object, container: object, key: unknown) => unknown) {}

  /**
   * Opens the idle containers of a holder. Those that other code has used become ordinary held containers again.
   *
   * @param areStale True if other code may have used any of them through views.
   */
  resume(holder: SuspendedActivation, areStale: boolean): void {
    holder.idle &&= holder.idle.filter((idle) => {
      if (idle.status === "open") return true;
      // A stored function may have changed a volatile container without having received it from the membrane. The views would overwrite that
      // change.
      const isOutdated = idle.shown !== idle.stored && !hasEntries(idle, idle.stored);
      if (areStale || idle.status === "stale" || isOutdated) {
        holder.held.push(new Weak(idle.container));
        return false;
      }
      idle.status = "open";
      if (idle.shown !== idle.stored) putAll(idle.container, idle.shown);
      this.#open.push(idle);
      return true;
    });
  }

  /**
   * Makes further containers of a holder idle, and gives views to their other children.
   *
   * @returns the containers that have become idle.
   */
  add(holder: SuspendedActivation, containers: readonly object[]): ReadonlyMap<object, unknown> {
    const added = new Map<object, Idle>();
    for (const container of containers) {
      if (this.isOpen(container) || ArrayBuffer.isView(container)) continue;
      const stored = entriesOf(container);
      if (stored.some((key, at) => at % 2 === 0 && isObject(key))) continue;
      const isPlain = isPlainRecord(container) && !mayCapture(container);
      const idle: Idle = { container, holder, stored, shown: stored, isPlain, status: "open" };
      this.remove(container);
      for (const index of [this.#latest, added]) index.set(container, idle);
      for (const list of [this.#open, (holder.idle ??= [])]) list.push(idle);
    }
    for (const [container, idle] of added) {
      const { stored } = idle;
      const shown = stored.map((child, at) =>
        isObject(child) && !added.has(child) && !isImmutable(child)
          ? this.expose(child, container, stored[at - 1])
          : child,
      );
      if (!areSame(shown, stored)) putAll(container, (idle.shown = shown));
    }
    return added;
  }

  /** Stops treating a container as idle. Returns its holder and its earlier content if it was open. */
  remove(container: object): readonly [SuspendedActivation, Content] | undefined {
    const idle = this.#latest.get(container);
    if (idle === undefined) return undefined;
    const { status, holder, stored } = idle;
    idle.status = "stale";
    this.#latest.delete(container);
    return status === "open" ? [holder, toContent(stored)] : undefined;
  }

  isOpen(container: object): boolean {
    return this.openedBy(container) !== undefined;
  }

  openedBy(container: object): SuspendedActivation | undefined {
    const idle = this.#latest.get(container);
    return idle?.status === "open" ? leaderOf(idle.holder) : undefined;
  }

  listChanged(): readonly object[] {
    return this.#open
      .filter((idle) => idle.status === "open" && !hasEntries(idle, idle.shown))
      .map(({ container }) => container);
  }

  /**
   * Ends the activation. The changed containers must have been removed.
   *
   * @param handOver Decides whether a container needs no further comparison. It then keeps its views.
   * @returns the number of containers that were open.
   */
  close(handOver: (container: object) => boolean): number {
    for (const idle of this.#open) {
      if (idle.status !== "open") continue;
      idle.status = "closed";
      if (handOver(idle.container)) this.remove(idle.container);
      else if (idle.shown !== idle.stored) putAll(idle.container, idle.stored);
    }
    return this.#open.splice(0).length;
  }
}

function hasEntries({ container, isPlain }: Idle, entries: KeysAndValues): boolean {
  if (!isPlain) return areSame(entriesOf(container), entries);
  let at = 0;
  for (const name in container)
    if (name !== entries[at++] || !Object.is((container as Record<string, unknown>)[name], entries[at++])) return false;
  return at === entries.length;
}

function areSame(a: KeysAndValues, b: KeysAndValues): boolean {
  return a.length === b.length && a.every((part, at) => Object.is(part, b[at]));
}

function entriesOf(container: object): KeysAndValues {
  const entries: unknown[] = [];
  forEachEntry(container, (value, key) => entries.push(key, value));
  return entries;
}

function putAll(container: object, entries: KeysAndValues): void {
  for (let at = 0; at < entries.length; at += 2)
    if (isObject(entries[at + 1])) put(container, entries[at], entries[at + 1]);
}

function toContent(entries: KeysAndValues): Content {
  const content = new Map<unknown, unknown>();
  for (let at = 0; at < entries.length; at += 2) content.set(entries[at], entries[at + 1]);
  return content;
}
