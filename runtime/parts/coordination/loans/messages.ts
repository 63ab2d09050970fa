/** The payloads of a loan's round, and what both ends derive from the routing table. */
import { describeDurableClasses } from "../../../../decorators/markers.ts";
import type { CoordinationContext } from "../../../host/interfaces/participant.ts";
import type { ComponentRoute } from "../../../wire/routing/routingTable.ts";
import type { DeployedComponent } from "../../../system/deployment.ts";
import { kindOfClass, type Graph, type Names } from "./objectGraph.ts";

/** The part of a field that is lent. */
export interface Extent {
  readonly field: string;
  /** Any other field is lent whole. */
  readonly isPartitioned: boolean;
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
  /** A piece of an encoded {@link Lent}, or the reason why there is none. */
  readonly lent: Uint8Array | string;
  readonly isLast: boolean;
}

export interface Lent {
  readonly own: Graph;
  /** Empty except on the first partition. */
  readonly replicas: Graph;
  /** The number of entries of each partitioned Map and Set, lent or not. */
  readonly sizes: Readonly<Record<string, number>>;
}

/** The changes of a loan that one partition must store. A part without changes is absent. */
export interface LoanChanges {
  readonly own?: Graph | undefined;
  readonly replicas?: Graph | undefined;
}

/** Ends a round of loans. */
export interface LoanEnd {
  /** The partitions whose escalated messages have run. */
  readonly escalators: readonly number[];
}

/** The forward that carries it has the sender and the reply address of the message. */
export interface Escalation {
  readonly handler: string;
  readonly payload: Uint8Array;
  readonly partition: number;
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
