/**
 * Divides the sends of a broadcast among the partitions that run it. Every partition receives all broadcasts of an
 * incarnation in one order, so counting them gives each the same number everywhere.
 */
import type { CoordinationContext, Participant, Sending } from "../../kernel/parts/participant.ts";
import { ownerOf } from "../../kernel/routing/ownerOf.ts";
import { partitionOf } from "../../kernel/routing/partitionOf.ts";
import type { Method } from "../../kernel/system/componentObject.ts";
import type { DeployedHandler } from "../../kernel/system/deployment.ts";
import { entriesOf, isContainer, removeEntry } from "../../kernel/system/ownership.ts";
import type { Description } from "../../kernel/wire/description.ts";
import type { Incoming } from "../../kernel/wire/message.ts";

const SEND_WHOLE: Sending = { leaves: true };

export class BroadcastReceiver implements Participant {
  readonly methods: Participant["methods"] = new Map();
  readonly own: Participant["own"] = [];
  readonly startHandlers: readonly string[] = [];
  readonly repeats: readonly number[] = [];
  readonly passesOn = false;
  readonly isStopped = false;
  readonly decided = 0;
  readonly #context: CoordinationContext;
  readonly #partitions: number;
  #running: DeployedHandler | undefined;
  #broadcasts = 0;
  /** The number of sealed messages that the running broadcast has sent. */
  #sealed = 0;

  constructor(context: CoordinationContext, partitions: number) {
    this.#context = context;
    this.#partitions = partitions;
  }

  begin({ handler }: Incoming, method: Method): Method {
    const route = this.#context.role.handlers.get(handler);
    this.#running = route?.broadcast && route;
    if (this.#running !== undefined) this.#broadcasts++;
    this.#sealed = 0;
    return method;
  }

  end(): void {
    for (const field of this.#running?.broadcast?.replaces ?? []) {
      const container = this.#context.peek(field);
      const share = this.#context.shares?.[field];
      if (!isContainer(container) || typeof share !== "object") continue;
      for (const [key] of entriesOf(container))
        if (partitionOf(ownerOf(share, [key]), this.#partitions) !== this.#context.instance.partition)
          removeEntry(container, key);
    }
  }

  sendingOf(role: string, message: string): Sending {
    return this.#running === undefined ? SEND_WHOLE : this.#share(this.#running, `${role}.${message}`);
  }

  replyingOf(isRejection: boolean): Sending {
    return this.#running === undefined ? SEND_WHOLE : this.#share(this.#running, isRejection ? "rejection" : "reply");
  }

  #share({ name, broadcast }: DeployedHandler, output: string): Sending {
    const send = broadcast?.sends?.[output];
    const { instance, incarnation } = this.#context;
    const { partition } = instance;
    if (send === undefined) return { leaves: partition === 0 };
    if (send === "each" || this.#partitions === 1) return SEND_WHOLE;
    const position = { epoch: incarnation(), round: this.#broadcasts, ordinal: ++this.#sealed };
    return { leaves: true, fragment: { ...position, partition, partitions: this.#partitions, by: name } };
  }

  settle(done: () => void): void {
    done();
  }

  describe(): Description {
    return this.#broadcasts;
  }
}
