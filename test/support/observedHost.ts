/** Gives the hosts and membranes of tests the ways of watching that the simulator has. */
import { ALL_PARTS } from "../../runtime/parts/allParts.ts";
import { ComponentHost } from "../../runtime/host/componentHost.ts";
import type { ComponentHostOptions } from "../../runtime/host/hostOptions.ts";
import type { MembraneOptions } from "../../runtime/host/interfaces/membranePart.ts";
import type { StateMembrane } from "../../runtime/state/membrane.ts";
import { ExactOwnership } from "../../tools/simulator/observe/exactOwnership.ts";
import { observedMembrane, observedParts } from "../../tools/simulator/observe/observedParts.ts";
import type { StateObserver } from "../../tools/simulator/observe/stateObserver.ts";

interface Observation {
  readonly observer?: StateObserver | undefined;
  /** Tracks the state even if nothing else requires that. */
  readonly tracksAll?: boolean | undefined;
}

export interface HostOptions extends Omit<ComponentHostOptions, "parts">, Observation {
  /** Gives a server only these parts. */
  readonly linked?: readonly string[] | undefined;
  readonly comparesRoutingKeys?: boolean | undefined;
}

export function createHost(options: HostOptions): ComponentHost {
  const { observer, tracksAll, comparesRoutingKeys, deployment, instance } = options;
  const isExternal = deployment.roles.get(instance.role)?.external === true;
  const wrap = (object: object, own: MembraneOptions): StateMembrane =>
    createMembrane(object, { ...own, observer, tracksAll });
  const all = {
    ...observedParts(isExternal ? undefined : observer),
    membrane: { ...ALL_PARTS.membrane, createMembrane: wrap },
  };
  const isLinked = ([name]: readonly [string, unknown]): boolean =>
    isExternal || options.linked?.includes(name) !== false;
  const parts = Object.fromEntries(Object.entries(all).filter(isLinked));
  const Ownership = comparesRoutingKeys === true ? ExactOwnership : undefined;
  return new ComponentHost({ ...options, parts, Ownership });
}

export function createMembrane(instance: object, options: MembraneOptions & Observation): StateMembrane {
  if (options.observer !== undefined) return observedMembrane(instance, options, options.observer);
  const undoesFaults = options.undoesFaults === true || options.tracksAll === true;
  return ALL_PARTS.membrane.createMembrane(instance, { ...options, undoesFaults });
}
