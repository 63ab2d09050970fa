/** Tracks the forwards of a run: which wait for their link to resume, and which a restart discards. */
import type { DeployedNode, Deployment, Message, MessageParts } from "../../runtime/index.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Arrival, PacketContent, Packet } from "./network.ts";
import type { ChannelCounts } from "./trace/run.ts";

export class Forwards {
  readonly #deployment: Deployment;
  readonly #incarnations: Incarnations;
  /** Maps each sent message to its packet's content, because a host may hold a message and release it later. */
  readonly #contents = new Map<Message, PacketContent>();
  /** Forwards on reliable channels that have not been applied. */
  readonly #outstanding = new Map<Message, Packet>();
  /** Lost packets that their links will send again. */
  #lost: Arrival[] = [];
  readonly #counts = { once: 0, ordered: 0, acknowledged: 0, stalled: 0 };

  constructor(deployment: Deployment, scheduler: Scheduler, incarnations: Incarnations) {
    this.#deployment = deployment;
    this.#incarnations = incarnations;
    // This choice decides nothing. Saved counterexamples begin with it, and their later choices must keep their places.
    if (hasChannels(deployment)) scheduler.choose(3, "network");
  }

  get counts(): Omit<ChannelCounts, "held" | "parked" | "predicted" | "unpredicted"> {
    return this.#counts;
  }

  noteSent(packet: Packet): void {
    const { content } = packet;
    this.#contents.set(content.outgoing, content);
    if (content.kind === "report" || !isForward(this.#deployment, content.outgoing)) return;
    const { stream } = content.outgoing;
    this.#counts[stream?.channel ?? "once"]++;
    if (stream !== undefined) this.#outstanding.set(content.outgoing, packet);
  }

  /** Returns the content of the packet that carried `incoming`, or that carried its first fragment. */
  contentOf(incoming: Message): PacketContent {
    const content = this.#contents.get(incoming.fragmentsOf?.[0] ?? incoming);
    if (content === undefined) throw new Error(`A host accepted a ${incoming.handler} message that was never sent.`);
    return content;
  }

  /** Returns a modified copy of a sent message, which counts as the same send. */
  derive(message: Message, changes: Partial<MessageParts>): Message {
    const copy = message.with(changes);
    this.#contents.set(copy, this.contentOf(message));
    return copy;
  }

  noteHandled(incoming: Message): void {
    const content = this.#contents.get(incoming);
    if (content?.kind === "forward") this.#outstanding.delete(content.outgoing);
  }

  /** Counts a forward that waits at its destination for the end of a barrier. */
  noteStalled(outgoing: Message): void {
    if (this.#outstanding.has(outgoing)) this.#counts.stalled++;
  }

  /** Returns true if the link will send a lost packet again. Any other loss is an omission failure. */
  noteLost(arrival: Arrival): boolean {
    const { packet } = arrival;
    const { content } = packet;
    if (!isReliable(content) && content.kind === "forward") content.activation.lostForwards++;
    const isKept = isReliable(content) && this.#isOfCurrentIncarnation(packet);
    if (isKept) this.#lost.push(arrival);
    return isKept;
  }

  /** The lost packets whose sender and receiver are both up. */
  get resendable(): readonly Arrival[] {
    if (this.#lost.length === 0) return this.#lost;
    return this.#lost.filter(
      ({ packet }) => this.#incarnations.isUp(packet.origin) && this.#incarnations.isUp(packet.destination),
    );
  }

  resend(arrival: Arrival): void {
    arrival.isInterrupted = false;
    this.#lost = this.#lost.filter((lost) => lost !== arrival);
  }

  /** Discards everything that was in flight inside a node that has restarted. */
  noteRestart(node: DeployedNode): void {
    // Their receivers will refuse them.
    for (const lost of this.#lost) if (!this.#isOfCurrentIncarnation(lost.packet)) this.resend(lost);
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

/** Tests whether a message continues an activation, or leaves a front, instead of starting one at another node. */
export function isForward({ roles }: Deployment, { stream, destination, handler }: Message): boolean {
  return stream !== undefined || roles.get(destination.role)?.handlers.get(handler)?.internal === true;
}

/** Tests whether a packet's link sends it until it arrives. */
export function isReliable(content: PacketContent): boolean {
  return content.kind === "report" || (content.kind === "forward" && content.outgoing.stream !== undefined);
}

function hasChannels({ table }: Deployment): boolean {
  return Object.values(table.roles).some(({ handlers }) =>
    Object.values(handlers).some(({ channel }) => channel !== undefined),
  );
}
