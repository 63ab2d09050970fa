/**
 * Keeps account of the forwards of a run and of what travels with them: which are to be sent again, which come twice,
 * which a crash has taken along.
 */
import type { DeployedNode, Deployment, Incoming, Outgoing } from "../../runtime/index.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { PacketContent, Packet } from "./network.ts";
import type { ChannelCounts } from "./trace/run.ts";

/** How often what a stateful channel carries arrives twice, one in so many; 0 for never. Drawn for each run. */
const DUPLICATION_RATES = [0, 5, 2] as const;

export class Forwards {
  readonly #scheduler: Scheduler;
  readonly #incarnations: Incarnations;
  readonly #duplication: number;
  /** By what was sent, for what has arrived and comes out of a host again later. */
  readonly #contents = new Map<Incoming, PacketContent>();
  /** Forwards on stateful channels that have not been applied. */
  readonly #outstanding = new Map<Outgoing, Packet>();
  /** What has not arrived, and has to. */
  #lost: Packet[] = [];
  readonly #counts = { once: 0, repeatable: 0, ordered: 0, acknowledged: 0, stalled: 0, repeated: 0 };

  constructor(deployment: Deployment, scheduler: Scheduler, incarnations: Incarnations) {
    this.#scheduler = scheduler;
    this.#incarnations = incarnations;
    this.#duplication = hasChannels(deployment) ? pick(DUPLICATION_RATES, scheduler) : 0;
  }

  get counts(): Omit<ChannelCounts, "held" | "parked"> {
    return this.#counts;
  }

  /** Something leaves. */
  noteSent(packet: Packet): void {
    const { content } = packet;
    if (content.kind === "acknowledgement") return;
    this.#contents.set(content.outgoing, content);
    if (content.kind !== "forward") return;
    const { stamp } = content.outgoing;
    this.#counts[stamp?.channel ?? "once"]++;
    if (stamp !== undefined) this.#outstanding.set(content.outgoing, packet);
  }

  /** What a host was given, and has given out to be handled: as what it travelled, or the first of its fragments did. */
  contentOf(incoming: Incoming): PacketContent {
    const content = this.#contents.get(incoming.fragmentsOf?.[0] ?? incoming);
    if (content === undefined) throw new Error(`A host accepted a ${incoming.handler} message that was never sent.`);
    return content;
  }

  /** Returns a modified copy of a sent message, which counts as the same send. */
  derive<Message extends Incoming>(message: Message, changes: Partial<Message>): Message {
    const copy = { ...message, ...changes };
    this.#contents.set(copy, this.contentOf(message));
    return copy;
  }

  /** A host has handled something. */
  noteHandled(incoming: Incoming): void {
    const content = this.#contents.get(incoming);
    if (content?.kind !== "forward" || content.outgoing.stamp === undefined) return;
    if (!this.#outstanding.delete(content.outgoing)) this.#counts.repeated++;
  }

  /** A host was given a forward, and it waits there for an earlier one. */
  noteStalled(outgoing: Outgoing): void {
    if (this.#outstanding.has(outgoing)) this.#counts.stalled++;
  }

  /** Whether what arrives now will arrive once more. */
  isDuplicated({ content }: Packet): boolean {
    if (this.#duplication === 0 || !isReliable(content)) return false;
    return this.#scheduler.choose(this.#duplication, "network") === this.#duplication - 1;
  }

  /** Something has not arrived. What can is sent again; everything else is an omission. */
  noteLost(packet: Packet): void {
    const { content } = packet;
    if (!isReliable(content)) {
      if (content.kind === "forward") content.activation.lostForwards++;
    } else if (this.#isOfCurrentIncarnation(packet)) this.#lost.push(packet);
  }

  /** What can be sent again now: both ends have to be there. */
  get resendable(): readonly Packet[] {
    if (this.#lost.length === 0) return this.#lost;
    return this.#lost.filter(
      ({ origin, destination }) => this.#incarnations.isUp(origin) && this.#incarnations.isUp(destination),
    );
  }

  noteResent(packet: Packet): void {
    this.#lost = this.#lost.filter((lost) => lost !== packet);
  }

  /** A node has come back, and all that was under way inside of it is lost. */
  noteRestart(node: DeployedNode): void {
    this.#lost = this.#lost.filter((packet) => this.#isOfCurrentIncarnation(packet));
    for (const [outgoing, { content, origin }] of this.#outstanding) {
      if (origin.node !== node) continue;
      this.#outstanding.delete(outgoing);
      if (content.kind !== "forward") continue;
      content.activation.lostForwards++;
      content.activation.isInterrupted = true;
      content.activation.missed.push(outgoing.destination);
    }
  }

  #isOfCurrentIncarnation({ origin, incarnation }: Packet): boolean {
    return incarnation === this.#incarnations.incarnationOf(origin.node);
  }
}

/** Whether it is sent again until it has arrived. */
export function isReliable(content: PacketContent): boolean {
  return content.kind === "acknowledgement" || (content.kind === "forward" && content.outgoing.stamp !== undefined);
}

function hasChannels({ table }: Deployment): boolean {
  return Object.values(table.roles).some(({ handlers }) =>
    Object.values(handlers).some(({ channel }) => channel !== undefined),
  );
}

function pick<T>(alternatives: readonly [T, ...T[]], scheduler: Scheduler): T {
  return alternatives[scheduler.choose(alternatives.length, "network")] ?? alternatives[0];
}
