/**
 * Divides the sends of a broadcast among the partitions that run it. Every partition receives all broadcasts of an
 * incarnation in one order, so counting them gives each the same number everywhere.
 */
import type { CoordinationContext, Participant, Sending } from "../../kernel/parts/participant.ts";
import { ownerOf } from "../../kernel/routing/ownerOf.ts";
import { partitionOf } from "../../kernel/routing/partitionOf.ts";
import type { Method } from "../../kernel/system/componentObject.ts";
import { entriesOf, isContainer, removeEntry } from "../../kernel/system/ownership.ts";
import type { Incoming } from "../../kernel/wire/message.ts";
import { shareOfSend, type Running } from "../barriers/partitionParticipant.ts";

export class BroadcastReceiver implements Participant {
  readonly isStopped = false;
  readonly #context: CoordinationContext;
  readonly #partitions: number;
  #running: Running | undefined;
  #broadcasts = 0;

  constructor(context: CoordinationContext, partitions: number) {
    this.#context = context;
    this.#partitions = partitions;
  }

  begin({ handler }: Incoming, method: Method): Method {
    const route = this.#context.role.handlers.get(handler);
    this.#running = route?.broadcast && { handler: route, round: ++this.#broadcasts, sealedMessages: 0 };
    return method;
  }

  end(): void {
    for (const field of this.#running?.handler.broadcast?.replaces ?? []) {
      const container = this.#context.peek(field);
      const share = this.#context.shares?.[field];
      if (!isContainer(container) || typeof share !== "object") continue;
      for (const [key] of entriesOf(container))
        if (partitionOf(ownerOf(share, [key]), this.#partitions) !== this.#context.instance.partition)
          removeEntry(container, key);
    }
  }

  sendingOf(role: string, message: string): Sending {
    return this.#share(`${role}.${message}`);
  }

  replyingOf(isRejection: boolean): Sending {
    return this.#share(isRejection ? "rejection" : "reply");
  }

  #share(output: string): Sending {
    const send = this.#running?.handler.broadcast?.sends?.[output];
    return shareOfSend(this.#context, this.#partitions, this.#running, send);
  }

  settle(done: () => void): void {
    done();
  }
}
