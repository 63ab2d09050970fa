/** Resolves frames against the deployment, and checks that the peer is allowed to send them. */
import type { Acknowledgement } from "../wire/stamp.ts";
import {
  FrameError,
  MAX_PAYLOAD_BYTES,
  type Frame,
  type FrameFragment,
  type MessageFrame,
} from "../wire/codec/frame.ts";
import { fromWire } from "../wire/codec/jsonPayload.ts";
import type { Fragment } from "../wire/fragment.ts";
import type { Deployment } from "../system/deployment.ts";
import type { Peer } from "./handshake.ts";
import type { Delivery } from "./transport.ts";

/**
 * Returns the message in a frame.
 *
 * @param localInstances The numbers of the instances in this process.
 * @throws FrameError when the frame names an unknown handler, node or instance, or the peer may not send it.
 */
export function readDelivery(
  deployment: Deployment,
  localInstances: ReadonlySet<number>,
  peer: Peer,
  frame: MessageFrame,
): Delivery {
  const { to, payload, stamp, round } = frame;
  const handler = deployment.handlers[frame.handler];
  const from = deployment.nodes[frame.from];
  if (handler === undefined) throw new FrameError(`the number ${String(frame.handler)}, which names no handler`);
  if (from === undefined) throw new FrameError(`the number ${String(frame.from)}, which names no node`);
  if (!localInstances.has(to))
    throw new FrameError(`a message for instance ${String(to)}, which this process does not host`);
  if (payload.length > MAX_PAYLOAD_BYTES) throw new FrameError(`a payload of ${String(payload.length)} bytes`);
  if (peer.external) checkExternalMessage(deployment, peer, to, frame.from, handler);
  if (stamp !== undefined && !mayForward(deployment, peer, stamp.sender, to)) {
    throw new FrameError("a forward with a forged sender");
  }
  const fragment = frame.fragment && readFragment(deployment, peer, frame.fragment);
  return { to, handler, from, payload: fromWire(payload), stamp, round, fragment };
}

/** Resolves a fragment header. Clients never send fragments. */
function readFragment({ handlers }: Deployment, { external }: Peer, { by, ...fragment }: FrameFragment): Fragment {
  const name = handlers[by];
  if (external) throw new FrameError("a message fragment, which only servers send");
  if (name === undefined) throw new FrameError(`the number ${String(by)}, which names no handler`);
  return { ...fragment, by: name };
}

/**
 * Returns the acknowledgement in a frame.
 *
 * @throws FrameError when the peer may not send it.
 */
export function readAcknowledgement(
  deployment: Deployment,
  localInstances: ReadonlySet<number>,
  peer: Peer,
  { acknowledgement }: Extract<Frame, { readonly kind: "acknowledgement" }>,
): Acknowledgement {
  const { sender, receiver } = acknowledgement;
  if (!localInstances.has(sender)) {
    throw new FrameError(`an acknowledgement for instance ${String(sender)}, which this process does not host`);
  }
  if (!mayForward(deployment, peer, receiver, sender)) {
    throw new FrameError("an acknowledgement with a forged sender");
  }
  return acknowledgement;
}

/** Checks that a client sends under its own id and does not use a node's internal channels. */
function checkExternalMessage(deployment: Deployment, peer: Peer, to: number, from: number, handler: string): void {
  if (!peer.nodes.has(from)) throw new FrameError("a message with a forged sender");
  const role = deployment.instances[to]?.role ?? "";
  if (deployment.roles.get(role)?.handlers.get(handler)?.internal === true) {
    throw new FrameError(`a message on the internal channel ${handler}`);
  }
}

/** Tests whether the peer hosts `remote` and both instances belong to one node, as stateful channels require. */
function mayForward({ instances }: Deployment, peer: Peer, remote: number, local: number): boolean {
  return peer.instances.some(({ number }) => number === remote) && instances[remote]?.node === instances[local]?.node;
}
