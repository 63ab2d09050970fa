/**
 * The API for writing protocols: decorators, references, lattices and plans. It imports neither the compiler nor the
 * runtime.
 *
 * @packageDocumentation
 *
 * @module riven
 */
export { Role, On, Ask, Every, After, OnStart, OnRecover, Durable, Fifo, Determines } from "./markers.ts";
export type { AskOptions, DurableOptions, RoleOptions } from "./markerTypes.ts";
export { Stage } from "./stage.ts";
export { Service, type ServiceOptions } from "./service.ts";
export type { OnOptions } from "./markerTypes.ts";
export { Invariant } from "./invariant.ts";
export type { ExternalEvent, NodeSnapshot, Snapshot } from "./snapshot.ts";
export {
  peers,
  quorum,
  peer,
  self,
  component,
  type Peers,
  type Ref,
  type Self,
  type Messages,
  type Reply,
} from "./references.ts";
export { journal, timers, type Journal, type Timer, type Timers } from "./effects.ts";
export { plan } from "./plan.ts";
export type { Plan, ComponentStep, Key, Predictors } from "./planTypes.ts";
export { inert, injective, pure } from "./pure.ts";
export { Ahead } from "./ahead.ts";
export { port, type Port } from "./port.ts";
export { sink, type Sink } from "./sink.ts";
export { GrowSet } from "./growSet.ts";
export { MaxReg, type Ordered } from "./maxReg.ts";
export { GrowMap } from "./growMap.ts";
export { Counter } from "./counter.ts";
export { Tally } from "./tally.ts";
export { Once } from "./once.ts";
export type { Lattice, LatticeKey } from "./lattice.ts";
export type { RoleClass } from "./binding.ts";
