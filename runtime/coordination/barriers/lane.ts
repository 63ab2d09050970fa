/**
 * The messages of one sending instance to a coordinator and its partitions. This is a pure state machine.
 *
 * A message is *wide* if it may begin a round, and so touch every partition. It leaves once the earlier messages to all
 * other instances are confirmed, and later messages to those wait until it is confirmed itself. Messages to one instance
 * share a link, and never wait for each other.
 */
import type { DeployedInstance } from "../../kernel/wire/address.ts";
import type { Outgoing } from "../../kernel/wire/message.ts";
import { resumptionOf } from "../../kernel/wire/reservedHandlers.ts";
import { Queue } from "./queue.ts";

/** The instances of one node that take part in the same rounds. */
export interface Group {
  readonly coordinator: DeployedInstance;
  /** The coordinator and the partitions. */
  readonly members: readonly DeployedInstance[];
  /** The keyed handlers whose messages are wide. */
  readonly escalating: ReadonlySet<string>;
}

/** The messages that have left for one member, and that it may not have handled. */
interface Unconfirmed {
  readonly member: DeployedInstance;
  /** The id of the last one, if it is a request. A sender that awaits each reply thus needs no fence. */
  request: string | undefined;
  /** The id of the fence that follows the last one. */
  fence: string | undefined;
}

/** Lets empty payloads count towards a limit in bytes. */
const HEADER_BYTES = 64;

export class Lane {
  readonly waiting = new Queue<Outgoing>(({ payload }) => HEADER_BYTES + payload.length);
  /** The time for which messages have waited without any confirmation. */
  stalledSeconds = 0;
  readonly #unconfirmed = new Map<number, Unconfirmed>();
  /** True if a wide message is unconfirmed. Its destination is then the only member with unconfirmed messages. */
  #isAfterWide = false;

  constructor(
    readonly sender: DeployedInstance,
    readonly group: Group,
  ) {}

  isWide({ destination, handler }: Outgoing): boolean {
    return destination.number === this.group.coordinator.number || this.group.escalating.has(handler);
  }

  /** Lists the members that must confirm before a message may leave. */
  awaitedBy(message: Outgoing): readonly Unconfirmed[] {
    if (!this.#isAfterWide && !this.isWide(message)) return NONE;
    return [...this.#unconfirmed.values()].filter(({ member }) => member.number !== message.destination.number);
  }

  /** Records that a message leaves. */
  record(message: Outgoing): void {
    const { destination: member, ask, handler } = message;
    const request = ask !== undefined && resumptionOf(handler) === undefined ? ask.id : undefined;
    this.#unconfirmed.set(member.number, { member, request, fence: undefined });
    this.#isAfterWide ||= this.isWide(message);
    this.stalledSeconds = 0;
  }

  /** @param id Of a request that was answered, or of a fence that has returned. */
  confirm(id: string): void {
    for (const { member, request, fence } of this.#unconfirmed.values()) {
      if (id !== request && id !== fence) continue;
      this.#unconfirmed.delete(member.number);
      this.#isAfterWide = false;
      this.stalledSeconds = 0;
    }
  }
}

const NONE: readonly Unconfirmed[] = [];
