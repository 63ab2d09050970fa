/** The names and link settings that the measured process and its stand-ins share. */
import { contractOf, Credentials, type Deployment, type Endpoint } from "../../../runtime/index.ts";

/** The name and the id of the cluster that a replay forms. */
export const REPLAY_CLUSTER = "local";

export const HOST = "127.0.0.1";
/** Of two servers, the one whose name sorts first dials, so only the measured process listens. */
export const SUBJECT = "subject";
export const standInName = (instance: number): string => `peer ${String(instance)}`;

/**
 * A replay keeps its process saturated on purpose, and may share the core with others. This factor keeps admission
 * control and heartbeats from reacting to that.
 */
const SLOWDOWN = 100;

/** @param tls The directory of the TLS files, or undefined for plain TCP. */
export function endpointOf(deployment: Deployment, tls: string | undefined): Omit<Endpoint, "name" | "instances"> {
  return {
    deployment,
    cluster: REPLAY_CLUSTER,
    contract: contractOf(deployment, REPLAY_CLUSTER),
    security: tls === undefined ? "insecure-loopback" : new Credentials(tls, REPLAY_CLUSTER),
    slowdown: SLOWDOWN,
    log: () => undefined,
  };
}
