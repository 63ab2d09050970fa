/**
 * The first two frames in each direction of a connection. Processes that disagree about the routing or the membership
 * must not exchange any message, or one system would be routed by two tables.
 */
import { objectOf, type Placement, STRING, NUMBER, listOf } from "../cluster/clusterFile.ts";
import { WIRE_VERSION, type Contract } from "../cluster/contract.ts";
import { TESTIMONY, type Testimony } from "../cluster/history.ts";
import type { Topology } from "../cluster/topology.ts";
import type { StartingValue } from "../../state/constants/digests.ts";
import { findMismatch } from "../../schema/findMismatch.ts";
import { type LogicalAddress, type DeployedInstance, printLogical } from "../../wire/address.ts";
import type { Connection, Security } from "./connection.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { Log } from "../../wire/log.ts";
import type { LinkOwner, Link } from "./link.ts";
import { ComparisonLimit } from "./comparisonLimit.ts";
import { findLayoutDifference, findIncompatibility, partyOf } from "../cluster/compatibility.ts";
import { keyedValues, findSiblingDifference } from "../cluster/siblings.ts";
import { permitsClient, identityOf } from "./security.ts";
import { findClient } from "../../batches/numbering.ts";
import type { Peer } from "../../batches/peerAddresses.ts";

/** The first frame, which must fit the limit of an unadmitted connection. */
export interface Greeting {
  readonly riven: number;
  /** The cluster's id. */
  readonly cluster: string;
  /** An operator sends this instead of a {@link Hello}. */
  readonly command?: unknown;
}

/** The second frame. */
export interface Hello {
  /** The name of the process. */
  readonly name: string;
  readonly incarnation: number;
  /** Present between the server processes of a cluster. */
  readonly testimony?: Testimony | undefined;
  /** Identifies the state of the sender's end of the link. A new token tells the other end to discard its state. */
  readonly token: string;
  /** The numbers of a server's instances. */
  readonly instances: readonly number[];
  /** The nodes of a client process. */
  readonly clients: readonly LogicalAddress[];
  readonly contract: Contract;
  /** Present from a server of a cluster to a client. */
  readonly topology?: Topology | undefined;
  /** Present between siblings. */
  readonly startingValues?: readonly StartingValue[] | undefined;
}

const HELLO = objectOf({
  name: STRING,
  incarnation: NUMBER,
  "testimony?": TESTIMONY,
  "startingValues?": listOf(objectOf({ name: STRING, digest: STRING })),
  token: STRING,
  instances: listOf(NUMBER),
  clients: listOf(objectOf({ role: STRING, id: STRING })),
  contract: objectOf({
    wire: NUMBER,
    build: STRING,
    table: STRING,
    layout: objectOf({}),
    handlers: listOf(STRING),
    roles: objectOf({}),
    definitions: objectOf({}),
  }),
});

/** The peer is authentic, but cannot take part. Waiting does not help unless one side changes. */
export class RefusedError extends Error {
  override readonly name = "RefusedError";
}

/** A refusal must fit the limit of a first frame. */
const LONGEST_REASON = 1000;

/** Tells an authenticated peer why it is refused. */
export function refuse(connection: Connection, reason: string): never {
  connection.writeJson({ refused: reason.slice(0, LONGEST_REASON) });
  throw new RefusedError(reason);
}

export function greetingOf(cluster: string): Greeting {
  return { riven: WIRE_VERSION, cluster };
}

/** @throws Error when the peer is not a process or an operator of this cluster, or has refused this process. */
export async function readGreeting(connection: Connection, cluster: string): Promise<Greeting> {
  const greeting = (await connection.readJson()) as Partial<Greeting> & { readonly refused?: unknown };
  if (typeof greeting.refused === "string") throw new RefusedError(greeting.refused);
  if (typeof greeting.riven !== "number") throw new Error("it sent a frame that is not a Riven handshake");
  if (greeting.riven !== WIRE_VERSION) {
    const versions = `the wire format has versions ${String(greeting.riven)} and ${String(WIRE_VERSION)}`;
    refuse(connection, `${versions}; run all processes and clients with the same version of Riven`);
  }
  if (greeting.cluster !== cluster) refuse(connection, "the two cluster files have different ids");
  return greeting as Greeting;
}

/** @throws Error when the frame is malformed. */
export async function readHello(connection: Connection): Promise<Hello> {
  const json = await connection.readJson();
  if (findMismatch(HELLO, json) !== undefined) throw new Error("it sent a frame that is not a Riven handshake");
  return json as Hello;
}

/** The facts that a process presents in every handshake. */
export interface Endpoint extends Pick<LinkOwner, "slowdown"> {
  readonly deployment: Deployment;
  /** The cluster's id. */
  readonly cluster: string;
  readonly contract: Contract;
  readonly security: Security;
  readonly name: string;
  /** The instances that this process hosts. */
  readonly instances: readonly DeployedInstance[];
  readonly log: Log;
}

/** Connects the transport to the record of which incarnations have met. */
export interface Witness {
  testify(peer: string): Testimony;
  /** Returns the reason why one of the two directories is an old copy, or else remembers the peer's incarnation. */
  hear(peer: string, testimony: Testimony): string | undefined;
}

export interface HandshakeOptions extends Endpoint {
  readonly witness?: Witness | undefined;
  readonly incarnation: number;
  /** A sibling with other values is refused. */
  readonly startingValues?: readonly StartingValue[] | undefined;
  /** Returns the topology that a server tells its clients. */
  readonly topology?: (() => Topology) | undefined;
}

/** A server process, as this one expects it to be. */
interface ExpectedServer {
  readonly placement: Placement;
  readonly link: Link;
}

export const SEE_DIFF = "; riven deploy --dry-run compares two versions";

/** Introduces one process incarnation to its peers, and decides which of them it admits. A refusal throws. */
export class Handshake {
  readonly #comparisons = new ComparisonLimit();
  readonly #options: HandshakeOptions;
  readonly #isClient: boolean;

  constructor(options: HandshakeOptions, isClient: boolean) {
    this.#options = options;
    this.#isClient = isClient;
  }

  dials(name: string): boolean {
    return this.#isClient || this.#options.name < name;
  }

  /** Speaks first on a dialled connection, and returns the unchecked answer. */
  async open(connection: Connection, { placement, link }: ExpectedServer): Promise<Hello> {
    requireNodes(connection, placement);
    this.introduce(connection, link);
    await readGreeting(connection, this.#options.cluster);
    return readHello(connection);
  }

  requireDialled(placement: Placement, hello: Hello): void {
    const difference = findLayoutDifference(this.#options.contract, hello.contract);
    if (difference !== undefined) throw new RefusedError(difference + SEE_DIFF);
    if (hello.name !== placement.name) throw new RefusedError(`the process at its address is ${hello.name}`);
  }

  introduce(connection: Connection, { token, peer }: Pick<Link, "token" | "peer">): void {
    const { name, incarnation, witness, instances, contract, startingValues = [] } = this.#options;
    const [servers, clients] = this.#isClient ? [[], instances] : [instances, []];
    const addresses = clients.map(({ role, id }) => ({ role, id }));
    connection.writeJson(greetingOf(this.#options.cluster), {
      name,
      incarnation,
      testimony: peer.kind === "client" ? undefined : witness?.testify(peer.name),
      token,
      instances: numbersOf({ instances: servers }),
      clients: addresses,
      contract,
      topology: peer.kind === "client" ? this.#options.topology?.() : undefined,
      startingValues: peer.kind === "sibling" ? keyedValues(startingValues, connection.secret) : undefined,
    } satisfies Hello);
  }

  admitServer(connection: Connection, hello: Hello, neighbour: ExpectedServer | undefined): Link {
    const { name, incarnation, testimony, instances } = hello;
    if (neighbour === undefined) return refuse(connection, `the two cluster files differ about ${name}`);
    const { link, placement } = neighbour;
    requireNodes(connection, placement);
    const incompatibility = this.#findIncompatibility(connection, link.peer, hello);
    if (incompatibility !== undefined) refuse(connection, incompatibility);
    if (!hasInstances(placement, instances)) refuse(connection, `the two cluster files differ about ${name}`);
    if (link.peer.kind === "sibling") this.#requireSameNode(connection, hello);
    const problem = testimony && this.#options.witness?.hear(name, testimony);
    if (problem !== undefined) {
      // A peer that has dialled draws the same conclusion from this process's testimony.
      if (!this.dials(name)) this.introduce(connection, link);
      throw new RefusedError(problem);
    }
    // A client may outlive a restore of the whole cluster.
    if (incarnation < link.incarnation && !this.#isClient) {
      refuse(
        connection,
        `${name} does not remember its incarnation ${String(link.incarnation)}, so its data directory is an old copy`,
      );
    }
    return link;
  }

  admitClient(connection: Connection, hello: Hello): Peer {
    const { name, clients } = hello;
    const { identities } = connection;
    const instances = clients.map((client) => {
      if (identities !== undefined && !permitsClient(identities, client))
        refuse(connection, `its certificate does not permit ${printLogical(client)}`);
      return findClient(this.#options.deployment, client) ?? refuse(connection, `there is no ${printLogical(client)}`);
    });
    const peer: Peer = { name, instances, kind: "client" };
    const incompatibility = this.#findIncompatibility(connection, peer, hello);
    if (incompatibility !== undefined) {
      // The client follows the topology in this answer, or else draws the same conclusion from it.
      this.introduce(connection, { token: "", peer });
      throw new RefusedError(incompatibility);
    }
    return peer;
  }

  #findIncompatibility({ identities }: Connection, peer: Peer, { contract }: Hello): string | undefined {
    const own = partyOf(this.#options.contract, this.#options.instances);
    const other = partyOf(contract, peer.kind === "sibling" ? [] : peer.instances);
    const problem = this.#comparisons.run(String(identities), () => findIncompatibility(own, other));
    return problem && problem + SEE_DIFF;
  }

  #requireSameNode(connection: Connection, hello: Hello): void {
    const { name, contract, startingValues = [] } = this.#options;
    const both = `${hello.name} and ${name} belong to one node`;
    if (hello.contract.build !== contract.build || hello.contract.table !== contract.table)
      refuse(connection, `${both}, but have different builds`);
    const different = findSiblingDifference(keyedValues(startingValues, connection.secret), hello.startingValues ?? []);
    if (different === undefined) return;
    const help =
      "restart all of them after a change. Each computes it for itself, so it must not depend on chance, the clock or the machine";
    refuse(connection, `${both}, but differ in ${different}; ${help}`);
  }
}

export function numbersOf({ instances }: Pick<Placement, "instances">): readonly number[] {
  return instances.map(({ number }) => number).sort((a, b) => a - b);
}

export function hasInstances(placement: Placement, numbers: readonly number[]): boolean {
  return numbersOf(placement).join() === numbers.join();
}

/** A certificate permits only the instances of the node that it names. */
function requireNodes(connection: Connection, { name, instances }: Placement): void {
  const { identities } = connection;
  if (identities !== undefined && !instances.every((instance) => identities.includes(identityOf(instance))))
    refuse(connection, `the certificate for ${identities.join(" and ") || "another cluster"} does not permit ${name}`);
}
