/** The payloads of a loan's round, and what both ends derive from the routing table. */
import { describeDurableClasses } from "../../../decorators/markers.ts";
import type { CoordinationContext } from "../../kernel/parts/participant.ts";
import type { ComponentRoute } from "../../kernel/routing/routingTable.ts";
import type { DeployedComponent } from "../../kernel/system/deployment.ts";
import { kindOfClass, type Graph, type Names } from "./objectGraph.ts";

/** The limit for the copies of all partitions together, and again for the changes. Either fits one forward. */
const MAX_LOAN_BYTES = 16 * 1024 * 1024;

/** The part of a partitioned field that is lent. */
export interface Extent {
  readonly field: string;
  /** The entries that are lent with their values. */
  readonly keys: readonly unknown[];
  /** How much is lent of the other entries. `keys` includes primitive values. */
  readonly others: "nothing" | "keys" | "all";
}

export interface LoanRequest {
  readonly round: number;
  readonly extents: readonly Extent[];
}

export interface LoanVote {
  readonly round: number;
  readonly partition: number;
  /** An encoded {@link Lent}, or the reason why there is none. */
  readonly lent: Uint8Array | string;
}

export interface Lent {
  readonly own: Graph;
  /** Empty except on the first partition. */
  readonly replicas: Graph;
  /** The number of entries of each partitioned Map and Set, lent or not. */
  readonly sizes: Readonly<Record<string, number>>;
}

export interface LoanCommit {
  readonly changes: readonly Graph[];
  /** True for the partition that has escalated the message. */
  readonly endsEscalation: boolean;
}

/** The forward that carries it has the sender and the reply address of the message. */
export interface Escalation {
  readonly handler: string;
  readonly payload: Uint8Array;
  readonly partition: number;
}

export function requireWithinLimit(parts: readonly Uint8Array[]): void {
  if (parts.reduce((sum, { length }) => sum + length, 0) > MAX_LOAN_BYTES)
    throw new RangeError(`it exceeds the limit of ${String(MAX_LOAN_BYTES)} bytes`);
}

/** Returns the number of keys that lead to an entry of a partitioned field, or 0 for any other field. */
export function depthOf({ state }: ComponentRoute, field: string): number {
  const share = state?.[field];
  return typeof share === "object" ? Math.max(...share.at) + 1 : 0;
}

export function namesOf({ refer }: CoordinationContext, { componentClass, durable, route }: DeployedComponent): Names {
  const classes = [...describeDurableClasses(componentClass), ...(route.classes?.() ?? [])];
  return {
    classes: new Map(classes.map(({ prototype }) => [kindOfClass(prototype as object), prototype as object])),
    findNode: durable.length > 0 ? undefined : refer,
  };
}
