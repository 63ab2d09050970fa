/**
 * The first frame in each direction of a connection. Processes that disagree about the protocol, routing table or
 * membership must not exchange any message, or one system would be routed by two tables.
 */
import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import type { Deployment } from "../system/deployment.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";

/** Incremented when the format of frames or payloads changes. */
export const PROTOCOL_VERSION = 6;

/**
 * Identifies one start of a process. A process without volatile state restarts alone, which advances its generation but
 * not its node's incarnation.
 */
export interface ProcessEpoch {
  /** The number of earlier starts of this process in the run. */
  readonly generation: number;
  /**
   * The number of times that its node has lost volatile state. Components of different incarnations must not
   * communicate.
   */
  readonly incarnation: number;
}

export const INITIAL_EPOCH: ProcessEpoch = { generation: 0, incarnation: 0 };

/** The process at the other end of a connection. */
export interface Peer extends ProcessEpoch {
  /** A display name, such as `Leader/leader#main.0` or `Client/client-1#main.0 and 3 more`. */
  readonly name: string;
  readonly instances: readonly DeployedInstance[];
  /** The numbers of the nodes that its instances belong to. */
  readonly nodes: ReadonlySet<number>;
  /** True for a client process. */
  readonly external: boolean;
  /** The number of earlier connection attempts by this generation of the peer, or 0 if the peer does not dial. */
  readonly connection: number;
}

export type HandshakeResult =
  { readonly accepted: true; readonly peer: Peer } | { readonly accepted: false; readonly reason: string };

/**
 * Encodes the handshake of a process that hosts `instances`.
 *
 * @param connection The number of earlier attempts by this generation to connect to the peer.
 */
export function encodeHello(
  deployment: Deployment,
  instances: readonly DeployedInstance[],
  epoch: ProcessEpoch,
  connection = 0,
): Uint8Array {
  return encodePayload({
    riven: PROTOCOL_VERSION,
    version: deployment.version,
    instances: instances.map(printInstance),
    generation: epoch.generation,
    incarnation: epoch.incarnation,
    connection,
  });
}

/** Encodes the reason for refusing a connection. */
export function encodeRefusal(reason: string): Uint8Array {
  return encodePayload({ riven: PROTOCOL_VERSION, refused: reason });
}

/** Identifies the peer from its first frame, or returns the reason for refusing it. */
export function readHello(deployment: Deployment, body: Uint8Array): HandshakeResult {
  const hello = decodeHello(body);
  if (hello === undefined) return refuse("its first frame is not a Riven handshake");
  if (typeof hello.refused === "string") return refuse(`it refused the connection: ${hello.refused}`);
  if (hello.riven !== PROTOCOL_VERSION) {
    return refuse(
      `it uses version ${String(hello.riven)} of the wire protocol, but this process uses ${String(PROTOCOL_VERSION)}`,
    );
  }
  if (hello.version !== deployment.version) {
    return refuse(
      `its messages, routing table and membership have version ${String(hello.version)}, but this process has ${deployment.version}; ` +
        "build and deploy both ends together",
    );
  }
  const instances = findInstances(deployment, hello.instances);
  const [first] = instances;
  if (first === undefined) return refuse("its handshake lists no instances, or an unknown one");
  const name =
    instances.length === 1 ? printInstance(first) : `${printInstance(first)} and ${String(instances.length - 1)} more`;
  const external = instances.some(({ role }) => deployment.roles.get(role)?.external === true);
  const nodes = new Set(instances.map(({ node }) => node.number));
  const { generation, incarnation, connection } = hello;
  if (typeof generation !== "number" || typeof incarnation !== "number" || typeof connection !== "number") {
    return refuse("its handshake lacks a generation, incarnation or connection number");
  }
  return { accepted: true, peer: { name, instances, nodes, external, generation, incarnation, connection } };
}

interface UncheckedHello {
  readonly riven: unknown;
  readonly version?: unknown;
  readonly instances?: unknown;
  readonly generation?: unknown;
  readonly incarnation?: unknown;
  readonly connection?: unknown;
  readonly refused?: unknown;
}

function decodeHello(body: Uint8Array): UncheckedHello | undefined {
  try {
    const hello = decodePayload(body);
    return typeof hello === "object" && hello !== null && "riven" in hello ? hello : undefined;
  } catch {
    return undefined;
  }
}

/** Resolves instance names. Returns an empty list if any name is unknown. */
function findInstances(deployment: Deployment, names: unknown): readonly DeployedInstance[] {
  if (!Array.isArray(names)) return [];
  const requested = new Set<unknown>(names);
  const found = deployment.instances.filter((instance) => requested.has(printInstance(instance)));
  return found.length === requested.size ? found : [];
}

function refuse(reason: string): HandshakeResult {
  return { accepted: false, reason };
}
