/**
 * Tracks the forwards and acknowledgements of a run: which need retransmission, which are duplicated, and which a
 * restart has discarded.
 */
import type { DeployedNode, Deployment, Incoming, Outgoing } from "../../runtime/index.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { PacketContent, Packet } from "./network.ts";
import { pick } from "./schedulers/streams.ts";
import type { ChannelCounts } from "./trace/run.ts";

/** One in this many packets on reliable channels is duplicated; 0 means none. Each run draws its own value. */
const DUPLICATION_RATES = [0, 5, 2] as const;

export class Forwards {
  readonly #scheduler: Scheduler;
  readonly #incarnations: Incarnations;
  readonly #duplication: number;
  /** Maps each sent message to its packet's content, because a host may hold a message and release it later. */
  readonly #contents = new Map<Incoming, PacketContent>();
  /** Forwards on reliable channels that have not been applied. */
  readonly #outstanding = new Map<Outgoing, Packet>();
  /** Lost packets that await retransmission. */
  #lost: Packet[] = [];
  readonly #counts = { once: 0, repeatable: 0, ordered: 0, acknowledged: 0, stalled: 0, repeated: 0 };

  constructor(deployment: Deployment, scheduler: Scheduler, incarnations: Incarnations) {
    this.#scheduler = scheduler;
    this.#incarnations = incarnations;
    this.#duplication = hasChannels(deployment) ? pick((n) => scheduler.choose(n, "network"), DUPLICATION_RATES) : 0;
  }

  get counts(): Omit<ChannelCounts, "held" | "parked" | "predicted" | "unpredicted"> {
    return this.#counts;
  }

  noteSent(packet: Packet): void {
    const { content } = packet;
    if (content.kind === "acknowledgement") return;
    this.#contents.set(content.outgoing, content);
    if (!content.outgoing.internal) return;
    const { stamp } = content.outgoing;
    this.#counts[stamp?.channel ?? "once"]++;
    if (stamp !== undefined) this.#outstanding.set(content.outgoing, packet);
  }

  /** Returns the content of the packet that carried `incoming`, or that carried its first fragment. */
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

  noteHandled(incoming: Incoming): void {
    const content = this.#contents.get(incoming);
    if (content?.kind !== "forward" || content.outgoing.stamp === undefined) return;
    if (!this.#outstanding.delete(content.outgoing)) this.#counts.repeated++;
  }

  /** Counts a forward that waits at its destination for an earlier one. */
  noteStalled(outgoing: Outgoing): void {
    if (this.#outstanding.has(outgoing)) this.#counts.stalled++;
  }

  /** Decides whether an arriving packet will arrive again. */
  isDuplicated({ content }: Packet): boolean {
    if (this.#duplication === 0 || !isReliable(content)) return false;
    return this.#scheduler.choose(this.#duplication, "network") === this.#duplication - 1;
  }

  /** Queues a lost packet for retransmission if its channel is reliable. Any other loss is an omission failure. */
  noteLost(packet: Packet): void {
    const { content } = packet;
    if (!isReliable(content)) {
      if (content.kind === "forward") content.activation.lostForwards++;
    } else if (this.#isOfCurrentIncarnation(packet)) this.#lost.push(packet);
  }

  /** The lost packets whose sender and receiver are both up. */
  get resendable(): readonly Packet[] {
    if (this.#lost.length === 0) return this.#lost;
    return this.#lost.filter(
      ({ origin, destination }) => this.#incarnations.isUp(origin) && this.#incarnations.isUp(destination),
    );
  }

  noteResent(packet: Packet): void {
    this.#lost = this.#lost.filter((lost) => lost !== packet);
  }

  /** Discards everything that was in flight inside a node that has restarted. */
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

/** Tests whether a packet is retransmitted until it arrives. */
export function isReliable(content: PacketContent): boolean {
  return content.kind === "acknowledgement" || (content.kind === "forward" && content.outgoing.stamp !== undefined);
}

function hasChannels({ table }: Deployment): boolean {
  return Object.values(table.roles).some(({ handlers }) =>
    Object.values(handlers).some(({ channel }) => channel !== undefined),
  );
}
