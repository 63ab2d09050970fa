/**
 * Lets a sender omit the fences around messages that cannot escalate. The routing table gives each message a *level*,
 * and the compiler has proved that it does not escalate once a field, which only grows, has reached that level.
 *
 * A partition returns each fence with *marks*: for each handler, the highest level of the sender's messages that the
 * field has reached. A message at or below the mark of its partition is keyed like any other. Three facts make that safe:
 *
 * - A mark is read from the field, and not inferred from what was sent. So it does not matter whether a message was
 *   rejected, lost or expired, whether its loan failed, or who has raised the field. Other senders can only raise it.
 * - A mark holds for one incarnation of one partition, which may have lost the field or restored an older log. A link's
 *   stream reaches only one incarnation, and its reset discards the marks. A message that would wait outside the stream,
 *   as for credit, could outlast a reset, so it counts as wide. Resharding replaces the sender's runtime.
 * - A mark names its handler and the text of the level, so a sender of another version finds none that it could misread.
 *
 * A partition stops if a covered message escalates, or if the field falls. Like a violation of ownership, either shows a
 * defect in the compiler. The verifier thus tests the proof, although its senders place no fences.
 */
import type { ConfirmedLevel } from "../../../host/interfaces/participant.ts";
import type { LevelRoute } from "../../../wire/routing/routingTable.ts";
import type { Method } from "../../../system/componentObject.ts";
import type { DeployedHandler } from "../../../system/deployment.ts";
import type { LogicalAddress } from "../../../wire/address.ts";

/** Returns Infinity, which no mark covers, for anything but a number. */
export function levelOf({ of }: LevelRoute, payload: unknown): number {
  try {
    const level: unknown = of(payload as never);
    return typeof level === "number" && !Number.isNaN(level) ? level : Infinity;
  } catch {
    return Infinity;
  }
}

/** The levels of the messages that one partition has handled. */
export class HandledLevels {
  /** By handler. */
  readonly #routes = new Map<string, LevelRoute>();
  readonly #peek: (field: string) => unknown;
  /** By sender and handler. The entry of a client ends with its link. */
  readonly #highest = new WeakMap<LogicalAddress, Map<string, number>>();
  /** The value of each field after the latest round. */
  readonly #values = new Map<string, unknown>();
  /** The level of the message that is being handled. */
  #current = Infinity;

  constructor(handlers: Iterable<DeployedHandler>, peek: (field: string) => unknown) {
    for (const { name, level } of handlers) if (level !== undefined) this.#routes.set(name, level);
    this.#peek = peek;
  }

  /** Returns a method that also notes the level of its payload, before the handler can change that. */
  observe(handler: string, method: Method): Method {
    const route = this.#routes.get(handler);
    this.#current = Infinity;
    if (route === undefined) return method;
    const note = (payload: unknown): void => {
      this.#current = levelOf(route, payload);
    };
    return function (this: object, payload, from) {
      note(payload);
      return method.call(this, payload, from);
    };
  }

  /** Tests whether a sender may have predicted that the message which is being handled does not escalate. */
  isCovered(handler: string): boolean {
    const route = this.#routes.get(handler);
    return route !== undefined && this.#hasReached(route, this.#current);
  }

  /** Records the message that was handled. It must not have failed, as at a check of its signature. */
  record(sender: LogicalAddress, handler: string): void {
    const level = this.#current;
    if (!Number.isFinite(level)) return;
    let highest = this.#highest.get(sender);
    if (highest === undefined) this.#highest.set(sender, (highest = new Map<string, number>()));
    if (level > (highest.get(handler) ?? -Infinity)) highest.set(handler, level);
  }

  /** Returns a field that is lower than it was at the previous call, if there is one. */
  findFallenField(): string | undefined {
    for (const { field } of this.#routes.values()) {
      if (field === undefined) continue;
      const [before, value] = [this.#values.get(field), this.#peek(field)];
      this.#values.set(field, value);
      if (typeof before === "number" && Number(value) < before) return field;
    }
    return undefined;
  }

  marksFor(sender: LogicalAddress): readonly ConfirmedLevel[] {
    const highest = this.#highest.get(sender);
    return [...this.#routes].map(([handler, route]) => {
      // A message that has failed to raise the field must not hide the lower ones that follow it.
      if (!this.#hasReached(route, highest?.get(handler) ?? -Infinity)) highest?.delete(handler);
      return { handler, by: route.by, level: highest?.get(handler) ?? -Infinity };
    });
  }

  #hasReached({ field }: LevelRoute, level: number): boolean {
    if (!Number.isFinite(level)) return level === -Infinity;
    const value = field === undefined ? undefined : this.#peek(field);
    return typeof value === "number" && level <= value;
  }
}
