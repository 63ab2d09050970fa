/**
 * Divides the sends of a broadcast among the partitions that run it. Every partition receives all broadcasts of an
 * incarnation in one order, so counting them gives each the same number everywhere.
 */
import type { CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import type { InstanceEvent } from "../../../host/interfaces/instanceEvent.ts";
import { ownerOf } from "../../../wire/routing/ownerOf.ts";
import { partitionOf } from "../../../wire/routing/partitionOf.ts";
import { removeEntry } from "../../../system/ownership.ts";
import { entriesOf, isContainer } from "../../../state/walkReferences.ts";
import { createSendPolicy } from "../barriers/sendPolicy.ts";
import type { Message } from "../../../wire/message.ts";

export class BroadcastReceiver implements Participant {
  readonly isStopped = false;
  readonly #context: CoordinationContext;
  readonly #partitions: number;
  #broadcasts = 0;

  constructor(context: CoordinationContext, partitions: number) {
    this.#context = context;
    this.#partitions = partitions;
  }

  begin(message: Message, event: InstanceEvent): void {
    const handler = this.#context.role.handlers.get(message.handler);
    if (handler?.broadcast !== undefined)
      event.sendPolicy = createSendPolicy(this.#context, this.#partitions, handler, ++this.#broadcasts);
  }

  end({ handler }: Message): void {
    this.#keepOwnEntries(this.#context.role.handlers.get(handler)?.broadcast?.replaces ?? []);
  }

  /** After `this.table = new Map(m.entries)`, every partition has all entries, and must keep only its share. */
  #keepOwnEntries(fields: readonly string[]): void {
    for (const field of fields) {
      const container = this.#context.peek(field);
      const share = this.#context.shares?.[field];
      if (!isContainer(container) || typeof share !== "object") continue;
      for (const [key] of entriesOf(container))
        if (partitionOf(ownerOf(share, [key]), this.#partitions) !== this.#context.instance.partition)
          removeEntry(container, key);
    }
  }

  settle(done: () => void): void {
    done();
  }
}
