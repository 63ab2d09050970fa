/**
 * The messages of one sending instance to a coordinator and its partitions. This is a pure state machine.
 *
 * A message is *wide* if it may begin a round, and so touch every partition. It leaves once the earlier messages to all
 * other instances are confirmed, and later messages to those wait until it is confirmed itself. Messages to one instance
 * share a link, and never wait for each other. A message that may escalate is wide unless a mark covers it (levels.ts).
 */
import type { ConfirmedLevel } from "../../../host/interfaces/participant.ts";
import type { DeployedHandler } from "../../../system/deployment.ts";
import type { DeployedInstance } from "../../../wire/address.ts";
import type { Message } from "../../../wire/message.ts";
import { resumptionOf } from "../../../wire/reservedHandlers.ts";
import { levelOf } from "./levels.ts";
import { Queue } from "../../../wire/queue.ts";

/** The instances of one node that take part in the same rounds. */
export interface RoundMembers {
  readonly coordinator: DeployedInstance;
  /** The coordinator and the partitions. */
  readonly members: readonly DeployedInstance[];
  /** The keyed handlers whose messages may be wide, by name. */
  readonly escalating: ReadonlyMap<string, DeployedHandler>;
}

/** The messages that have left for one member, and that it may not have handled. */
interface Unconfirmed {
  readonly member: DeployedInstance;
  /** The id of the last one, if it is a request. A sender that awaits each reply thus needs no fence. */
  request: string | undefined;
  /** The id of the fence that follows the last one. */
  fence: string | undefined;
}

/** The reports of one member since its link was last reset. */
interface Marks {
  /** The id of the latest fence. Any other may have been answered by an earlier incarnation. */
  readonly fence: string;
  /** By handler. */
  readonly levels: Map<string, number>;
}

/** Lets empty payloads count towards a limit in bytes. */
const HEADER_BYTES = 64;

export class Lane {
  readonly waiting = new Queue<Message>(({ size }) => HEADER_BYTES + size);
  /** The time for which messages have waited without any confirmation. */
  stalledSeconds = 0;
  readonly #unconfirmed = new Map<number, Unconfirmed>();
  /** True if a wide message is unconfirmed. Its destination is then the only member with unconfirmed messages. */
  #isAfterWide = false;
  /** By the instance number of the member. */
  readonly #marks = new Map<number, Marks>();
  /** The message that is next to leave, which is considered again in every turn. */
  #next: Message | undefined;
  #levelOfNext = Infinity;

  constructor(
    readonly sender: DeployedInstance,
    readonly group: RoundMembers,
  ) {}

  /** Tests whether the present incarnation of a message's partition will handle it without escalating. */
  isCovered(message: Message): boolean {
    const mark = this.#marks.get(message.destination.number)?.levels.get(message.handler);
    const handler = this.group.escalating.get(message.handler);
    // A fragment is only a part of the payload.
    if (mark === undefined || handler?.level === undefined || message.fragment !== undefined) return false;
    if (message !== this.#next) {
      this.#next = message;
      this.#levelOfNext = levelOf(handler.level, handler.codec.read(message, false));
    }
    return this.#levelOfNext <= mark;
  }

  /** Lists the members that must confirm before a message may leave. */
  awaitedBy(message: Message, isWide: boolean): readonly Unconfirmed[] {
    if (!this.#isAfterWide && !isWide) return NONE;
    return [...this.#unconfirmed.values()].filter(({ member }) => member.number !== message.destination.number);
  }

  /** Records that a message leaves. */
  record(message: Message, isWide: boolean): void {
    const { destination: member, ask, handler } = message;
    const request = ask !== undefined && resumptionOf(handler) === undefined ? ask.id : undefined;
    const unconfirmed = this.#unconfirmed.get(member.number);
    if (unconfirmed === undefined) this.#unconfirmed.set(member.number, { member, request, fence: undefined });
    else {
      unconfirmed.request = request;
      unconfirmed.fence = undefined;
    }
    this.#isAfterWide ||= isWide;
    this.#next = undefined;
    this.stalledSeconds = 0;
  }

  /** Records that a new fence follows the unconfirmed messages to a member. */
  recordFence(unconfirmed: Unconfirmed, fence: string): void {
    const { number } = unconfirmed.member;
    unconfirmed.fence = fence;
    this.#marks.set(number, { fence, levels: this.#marks.get(number)?.levels ?? new Map<string, number>() });
  }

  /** Takes the marks with which a fence has returned. */
  learn(id: string, marks: readonly ConfirmedLevel[]): void {
    const levels = [...this.#marks.values()].find(({ fence }) => fence === id)?.levels;
    if (levels === undefined) return;
    for (const { handler, by, level } of marks)
      if (this.group.escalating.get(handler)?.level?.by === by && level < Infinity)
        levels.set(handler, Math.max(level, levels.get(handler) ?? -Infinity));
  }

  forget({ number }: DeployedInstance): void {
    this.#marks.delete(number);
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
