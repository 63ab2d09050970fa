/** Resolves the numbers in one peer's batches, and decides what that peer may send. */
import { printLogical, type DeployedInstance, type DeployedNode } from "../wire/address.ts";
import type { ForwardStream } from "../wire/message.ts";
import { isChannelControl } from "../wire/reservedHandlers.ts";
import { CHANNELS, FrameError } from "./batchFormat.ts";
import { findClient, NAMED_CLIENTS, type Numbering } from "./numbering.ts";

/** The process at the other end of a link. */
export interface Peer {
  readonly name: string;
  readonly instances: readonly DeployedInstance[];
  /** A sibling hosts instances of one of this process's nodes. */
  readonly kind: "client" | "server" | "sibling";
}

/** A handler, and the roles of the latest message to it that has passed the checks. Most messages repeat them. */
interface AdmittedRoute {
  readonly handler: string;
  readonly from: string;
  readonly to: string;
}

/** Every method throws a FrameError for a number that names nothing, or something that the peer may not use. */
export class PeerAddresses {
  readonly #numbering: Numbering;
  readonly #peer: Peer;
  readonly #peerNodes: ReadonlySet<DeployedNode>;
  readonly #peerClients: ReadonlyMap<string, DeployedInstance>;
  /** By their numbers on this link: the instances of this process, and the nodes for which the peer may send. */
  readonly #destinations: (DeployedInstance | undefined)[];
  readonly #senders: (DeployedNode | undefined)[];
  #handlers: readonly (string | undefined)[];
  #admitted: (AdmittedRoute | undefined)[] = [];

  constructor(numbering: Numbering, peer: Peer) {
    const { deployment, nodes, instances } = numbering;
    this.#numbering = numbering;
    this.#peer = peer;
    this.#peerNodes = new Set(peer.instances.map(({ node }) => node));
    this.#peerClients = new Map(peer.instances.map((instance) => [printLogical(instance), instance]));
    this.#destinations = deployment.instances.slice(0, instances).map((instance) => this.#ifLocal(instance));
    this.#senders = deployment.nodes.slice(0, nodes).map((node) => this.#ifOfPeer(node));
    this.#handlers = deployment.handlers;
  }

  /** Adopts the numbers that the peer's version gives to the handlers. */
  numberHandlers(names: readonly string[]): void {
    const { deployment, handlers } = this.#numbering;
    this.#handlers = names.map((name) => deployment.handlers[handlers.get(name) ?? -1]);
    this.#admitted = [];
  }

  /** Gives a slot to the client that `name` describes. */
  nameClient(slot: number, name: unknown): void {
    const { deployment, nodes, instances } = this.#numbering;
    const [role, id]: readonly unknown[] = Array.isArray(name) ? (name as unknown[]) : [];
    const listed =
      typeof role === "string" && typeof id === "string" ? findClient(deployment, { role, id }) : undefined;
    if (listed === undefined || slot >= NAMED_CLIENTS) throw new FrameError("a name that is not that of a client");
    const client = this.#peerClients.get(printLogical(listed)) ?? listed;
    this.#destinations[instances + slot] = this.#ifLocal(client);
    this.#senders[nodes + slot] = this.#ifOfPeer(client.node);
  }

  destination(number: number): DeployedInstance {
    return (
      this.#destinations[number] ?? refuse(`a message for instance ${String(number)}, which this process does not host`)
    );
  }

  sender(number: number): DeployedNode {
    return this.findSender(number) ?? refuse("a message with a forged sender");
  }

  /** Like {@link sender}, but returns undefined instead of throwing. */
  findSender(number: number): DeployedNode | undefined {
    return this.#senders[number];
  }

  /** Returns the handler of a message, if its sender may use that. */
  handler(number: number, from: DeployedNode, to: DeployedInstance): string {
    const admitted = this.#admitted[number];
    return admitted?.from === from.role && admitted.to === to.role ? admitted.handler : this.#admit(number, from, to);
  }

  handlerName(number: number): string {
    return this.#handlers[number] ?? refuse(`the number ${String(number)}, which names no handler`);
  }

  /** Only the instances of one node have channels. */
  stream(channelIndex: number, sender: number, to: DeployedInstance): ForwardStream {
    const channel = CHANNELS[channelIndex] ?? refuse(`the number ${String(channelIndex)}, which names no channel`);
    const forwarder = this.#numbering.deployment.instances[sender];
    if (forwarder?.node !== to.node || !this.#peer.instances.includes(forwarder))
      refuse("a forward with a forged sender");
    return { channel, sender };
  }

  /** Only siblings may use internal channels. A client's role is checked later, with a reply. */
  #admit(number: number, from: DeployedNode, to: DeployedInstance): string {
    const { kind } = this.#peer;
    const name = this.handlerName(number);
    const route = this.#numbering.deployment.roles.get(to.role)?.handlers.get(name);
    const isInternal = route?.internal ?? isChannelControl(name);
    if (isInternal && kind !== "sibling") refuse(`a message on the internal channel ${name}`);
    if (kind === "server" && route?.input?.findSenderProblem(from.role) !== undefined)
      refuse(`the message ${name}, which ${from.role} may not send`);
    this.#admitted[number] = { handler: name, from: from.role, to: to.role };
    return name;
  }

  #ifLocal(instance: DeployedInstance): DeployedInstance | undefined {
    return this.#numbering.local.has(instance.number) ? instance : undefined;
  }

  /** A sibling's forwards carry the sender of the original message. */
  #ifOfPeer(node: DeployedNode): DeployedNode | undefined {
    return this.#peer.kind === "sibling" || this.#peerNodes.has(node) ? node : undefined;
  }
}

function refuse(what: string): never {
  throw new FrameError(what);
}
