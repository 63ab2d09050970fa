/** Converts between messages and the frames of one link, and checks that the peer is allowed to send what arrives. */
import { serverInstances } from "../../kernel/system/membership.ts";
import type { Deployment } from "../../kernel/system/deployment.ts";
import {
  printLogical,
  unlistedInstance,
  type DeployedInstance,
  type LogicalAddress,
} from "../../kernel/wire/address.ts";
import { FrameError, MAX_HANDLERS, type FrameBuffer, type FrameFragment, type MessageFrame } from "./frame.ts";
import { encodePayload } from "../../kernel/wire/codec/payloadEncoder.ts";
import type { Fragment } from "../../kernel/wire/fragment.ts";
import { type Outgoing, MAX_PAYLOAD_BYTES } from "../../kernel/wire/message.ts";
import type { Acknowledgement } from "../../kernel/wire/stamp.ts";
import type { ControlMessage } from "./control.ts";
import type { Delivery } from "../../kernel/wire/transport.ts";

/** The process at the other end of a link. */
export interface Peer {
  readonly name: string;
  readonly instances: readonly DeployedInstance[];
  /** A sibling hosts instances of one of this process's nodes. */
  readonly kind: "client" | "server" | "sibling";
}

/**
 * The numbers on the wire. Those from `nodes` and `instances` upwards stand for the external nodes that a link names.
 */
export interface Numbering {
  readonly deployment: Deployment;
  readonly handlers: ReadonlyMap<string, number>;
  readonly nodes: number;
  readonly instances: number;
  /** The numbers of the instances in this process. */
  readonly local: ReadonlySet<number>;
}

/** The number of external nodes that a link names at a time. */
const SLOTS = 16_384;
const TRACE = /^[\da-f]{32}-[\da-f]{16}$/;

export function numberingOf(deployment: Deployment, local: readonly DeployedInstance[]): Numbering {
  if (deployment.handlers.length > MAX_HANDLERS)
    throw new Error("The system has more handlers than the wire format can number.");
  const servers = serverInstances(deployment);
  return {
    deployment,
    handlers: new Map(deployment.handlers.map((name, number) => [name, number])),
    nodes: new Set(servers.map(({ node }) => node)).size,
    instances: servers.length,
    local: new Set(local.map(({ number }) => number)),
  };
}

/** Returns the instance of an external node, or undefined if the deployment does not admit that node. */
export function findClient({ roles }: Deployment, { role: name, id }: LogicalAddress): DeployedInstance | undefined {
  const role = roles.get(name);
  if (role?.external !== true) return undefined;
  return role.instances.get(id)?.[0]?.[0] ?? (role.isOpen ? unlistedInstance(name, id) : undefined);
}

export function appendControl(frames: FrameBuffer, control: ControlMessage): void {
  frames.appendControl(encodePayload(control));
}

export class LinkEncoder {
  readonly #numbering: Numbering;
  /** The slots of external nodes, by role and id. */
  readonly #slots = new Map<string, Map<string, number>>();
  #used = 0;
  /** The handler of the latest message, which most messages of a link repeat. */
  #latest = { name: "", number: 0 };

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  append(frames: FrameBuffer, message: Outgoing): void {
    const { destination, from, stamp, round, trace, ask } = message;
    const { handlers, nodes, instances } = this.#numbering;
    if (this.#used > SLOTS - 2) {
      this.#slots.clear();
      this.#used = 0;
    }
    const to = isBelow(destination.number, instances)
      ? destination.number
      : instances + this.#slotOf(frames, destination);
    const sender = isBelow(from.number, nodes) ? from.number : nodes + this.#slotOf(frames, from);
    if (message.handler !== this.#latest.name)
      this.#latest = { name: message.handler, number: handlers.get(message.handler) ?? 0 };
    if (trace !== undefined) appendControl(frames, { kind: "trace", trace });
    const fragment = message.fragment && { ...message.fragment, by: handlers.get(message.fragment.by) ?? 0 };
    const remaining = message.expires === undefined ? undefined : message.expires - performance.now();
    frames.appendMessage(this.#latest.number, to, sender, message.payload, { ask, stamp, round, fragment, remaining });
  }

  #slotOf(frames: FrameBuffer, { role, id }: LogicalAddress): number {
    let slots = this.#slots.get(role);
    if (slots === undefined) this.#slots.set(role, (slots = new Map<string, number>()));
    const known = slots.get(id);
    if (known !== undefined) return known;
    const slot = this.#used++;
    slots.set(id, slot);
    appendControl(frames, { kind: "name", slot, role, id });
    return slot;
  }
}

function isBelow(number: number, limit: number): boolean {
  return number >= 0 && number < limit;
}

function notHosted({ to }: MessageFrame): FrameError {
  return new FrameError(`a message for instance ${String(to)}, which this process does not host`);
}

/** Every method throws a FrameError when a frame is malformed or the peer may not send it. */
export class LinkDecoder {
  readonly #numbering: Numbering;
  readonly #peer: Peer;
  readonly #peerNodes: ReadonlySet<LogicalAddress>;
  readonly #peerClients: ReadonlyMap<string, DeployedInstance>;
  readonly #named = new Map<number, DeployedInstance>();
  #handlers: readonly (string | undefined)[];
  #trace: string | undefined;
  /** The route of the latest message, which has passed its checks. Most messages of a link repeat it. */
  #admitted: { readonly role: string; readonly to: DeployedInstance; readonly handler: string } | undefined;

  constructor(numbering: Numbering, peer: Peer) {
    this.#numbering = numbering;
    this.#handlers = numbering.deployment.handlers;
    this.#peer = peer;
    this.#peerNodes = new Set(peer.instances.map(({ node }) => node));
    this.#peerClients = new Map(peer.instances.map((instance) => [printLogical(instance), instance]));
  }

  /** Adopts the numbers that the peer's version gives to the handlers. */
  numberHandlers(names: readonly string[]): void {
    const { deployment, handlers } = this.#numbering;
    this.#handlers = names.map((name) => deployment.handlers[handlers.get(name) ?? -1]);
  }

  name(slot: number, address: LogicalAddress): void {
    const listed = findClient(this.#numbering.deployment, address);
    if (listed === undefined || !Number.isInteger(slot) || !isBelow(slot, SLOTS))
      throw new FrameError("a name that is not that of a client");
    this.#named.set(slot, this.#peerClients.get(printLogical(address)) ?? listed);
  }

  trace(context: string): void {
    if (!TRACE.test(context)) throw new FrameError("a malformed trace context");
    this.#trace = context;
  }

  destinationOf({ to }: MessageFrame): DeployedInstance | undefined {
    const { deployment, instances } = this.#numbering;
    return to < instances ? deployment.instances[to] : this.#named.get(to - instances);
  }

  message(frame: MessageFrame, caller?: Delivery["caller"]): Delivery {
    const { deployment, nodes } = this.#numbering;
    const { payload, stamp, round, ask } = frame;
    const handler = this.#handlers[frame.handler];
    const from = frame.from < nodes ? deployment.nodes[frame.from] : this.#named.get(frame.from - nodes)?.node;
    const to = this.destinationOf(frame);
    if (handler === undefined) throw new FrameError(`the number ${String(frame.handler)}, which names no handler`);
    if (from === undefined) throw new FrameError(`the number ${String(frame.from)}, which names no node`);
    if (to === undefined) throw notHosted(frame);
    const isForged = this.#peer.kind !== "sibling" && !this.#peerNodes.has(from);
    if (isForged) throw new FrameError("a message with a forged sender");
    const admitted = this.#admitted;
    const isAdmitted = admitted?.handler === handler && admitted.role === from.role && admitted.to === to;
    if (!isAdmitted) this.#admit(frame, from, to, handler);
    if (payload.length > MAX_PAYLOAD_BYTES && this.#peer.kind !== "sibling")
      throw new FrameError(`a payload of ${String(payload.length)} bytes`);
    if (stamp !== undefined && !this.#mayForward(stamp.sender, to.number))
      throw new FrameError("a forward with a forged sender");
    const fragment = frame.fragment && this.#fragment(frame.fragment);
    const trace = this.#trace;
    this.#trace = undefined;
    const expires = frame.remaining === undefined ? undefined : performance.now() + frame.remaining;
    return { to: to.number, handler, from, payload, stamp, round, fragment, trace, ask, expires, caller };
  }

  acknowledgement(acknowledgement: Acknowledgement): Acknowledgement {
    const { sender, receiver } = acknowledgement;
    if (!this.#numbering.local.has(sender))
      throw new FrameError(`an acknowledgement for instance ${String(sender)}, which this process does not host`);
    if (!this.#mayForward(receiver, sender)) throw new FrameError("an acknowledgement with a forged sender");
    return acknowledgement;
  }

  #admit(frame: MessageFrame, from: LogicalAddress, to: DeployedInstance, handler: string): void {
    if (!this.#numbering.local.has(to.number)) throw notHosted(frame);
    if (this.#peer.kind !== "sibling") this.#checkSender(from, to, handler);
    this.#admitted = { role: from.role, to, handler };
  }

  /**
   * Only siblings may use internal channels and carry another sender. A client's role is checked later, with a reply.
   */
  #checkSender(from: LogicalAddress, to: DeployedInstance, name: string): void {
    const handler = this.#numbering.deployment.roles.get(to.role)?.handlers.get(name);
    if (handler?.internal === true) throw new FrameError(`a message on the internal channel ${name}`);
    if (this.#peer.kind === "server" && handler?.input?.findSenderProblem(from.role) !== undefined)
      throw new FrameError(`the message ${name}, which ${from.role} may not send`);
  }

  #fragment({ by, ...fragment }: FrameFragment): Fragment {
    const name = this.#handlers[by];
    if (this.#peer.kind === "client") throw new FrameError("a message fragment, which only servers send");
    if (name === undefined) throw new FrameError(`the number ${String(by)}, which names no handler`);
    return { ...fragment, by: name };
  }

  /** Tests whether the peer hosts `remote` and both instances belong to one node, as stateful channels require. */
  #mayForward(remote: number, local: number): boolean {
    const { instances } = this.#numbering.deployment;
    const hosts = this.#peer.instances.some(({ number }) => number === remote);
    return hosts && instances[remote]?.node === instances[local]?.node;
  }
}
