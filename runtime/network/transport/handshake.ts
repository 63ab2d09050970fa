/**
 * The first two frames in each direction of a connection. Processes that disagree about the routing or the membership
 * must not exchange any message, or one system would be routed by two tables.
 */
import { objectOf } from "../cluster/clusterFile.ts";
import { WIRE_VERSION, type Contract } from "../cluster/contract.ts";
import { TESTIMONY, type Testimony } from "../cluster/history.ts";
import type { Topology } from "../cluster/topology.ts";
import type { StartingValue } from "../../kernel/constants/digests.ts";
import { findMismatch } from "../../kernel/schema/findMismatch.ts";
import type { LogicalAddress } from "../../kernel/wire/address.ts";
import type { Connection } from "./connection.ts";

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

const [STRING, NUMBER] = [{ kind: "string" }, { kind: "number" }] as const;
const HELLO = objectOf({
  name: STRING,
  incarnation: NUMBER,
  "testimony?": TESTIMONY,
  "startingValues?": { kind: "array", element: objectOf({ name: STRING, digest: STRING }) },
  token: STRING,
  instances: { kind: "array", element: NUMBER },
  clients: { kind: "array", element: objectOf({ role: STRING, id: STRING }) },
  contract: objectOf({
    wire: NUMBER,
    build: STRING,
    table: STRING,
    layout: objectOf({}),
    handlers: { kind: "array", element: STRING },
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
  if (greeting.riven !== WIRE_VERSION)
    refuse(connection, `the wire format has versions ${String(greeting.riven)} and ${String(WIRE_VERSION)}`);
  if (greeting.cluster !== cluster) refuse(connection, "the two cluster files have different ids");
  return greeting as Greeting;
}

/** @throws Error when the frame is malformed. */
export async function readHello(connection: Connection): Promise<Hello> {
  const json = await connection.readJson();
  if (findMismatch(HELLO, json) !== undefined) throw new Error("it sent a frame that is not a Riven handshake");
  return json as Hello;
}
