/**
 * Tracks the start and recovery handlers that each incarnation must run. No message triggers them, so the replay would
 * not otherwise notice if the runtime skipped one.
 */
import type { DeployedInstance } from "../../../runtime/index.ts";

export interface Start {
  readonly instance: DeployedInstance;
  readonly handler: string;
}

export class StartHandlers {
  /** The handlers that have yet to run in each node's current incarnation. */
  readonly #due = new Map<DeployedInstance, readonly string[]>();
  #unexpected: Start | undefined;

  /** Begins an incarnation that must run `handlers`. */
  begin(instance: DeployedInstance, handlers: readonly string[]): void {
    this.#due.set(instance, handlers);
  }

  record(instance: DeployedInstance, handler: string): void {
    const due = this.#due.get(instance) ?? [];
    if (due.includes(handler))
      this.#due.set(
        instance,
        due.filter((other) => other !== handler),
      );
    else this.#unexpected ??= { instance, handler };
  }

  /** A handler that was due and has not run. */
  get missing(): Start | undefined {
    for (const [instance, [handler]] of this.#due) if (handler !== undefined) return { instance, handler };
    return undefined;
  }

  /** The first handler that ran without being due, for example a second time. */
  get unexpected(): Start | undefined {
    return this.#unexpected;
  }
}
