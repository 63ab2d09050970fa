/**
 * Wraps the parts of a host, so that an observer sees its state. The host runs the code of a deployment, but tracks all
 * state, also that which a deployment would leave alone.
 */
import {
  ALL_PARTS,
  type MembraneOptions,
  type Parts,
  type SchedulerOptions,
  type StateMembrane,
} from "../../../runtime/index.ts";
import { simulateApplication } from "./simulateApplication.ts";
import { PathListener } from "./pathListener.ts";
import { CONTINUATIONS, INITIAL_PROMISES, type StateObserver } from "./stateObserver.ts";

/** The one cell that stands for state that cannot be tracked, because it may hold objects of packages. */
const VOLATILE_STATE = { field: "(volatile state)", keys: [] };

const PARTS: Parts = { ...ALL_PARTS, service: simulateApplication };

/** Returns the plain parts without an observer. */
export function observedParts(observer: StateObserver | undefined): Parts {
  if (observer === undefined) return PARTS;
  const listener = listenToOrigins(observer);
  class ObservedScheduler extends ALL_PARTS.async.Scheduler {
    constructor(options: SchedulerOptions) {
      super({ ...options, listener });
    }
  }
  const createMembrane = (instance: object, options: MembraneOptions): StateMembrane =>
    observedMembrane(instance, options, observer);
  return {
    ...PARTS,
    async: { ...ALL_PARTS.async, Scheduler: ObservedScheduler },
    membrane: { ...ALL_PARTS.membrane, createMembrane },
  };
}

export function observedMembrane(instance: object, options: MembraneOptions, observer: StateObserver): StateMembrane {
  const listener = new PathListener(observer);
  const membrane = ALL_PARTS.membrane.createMembrane(instance, { ...options, listener });
  if (membrane.canUndo) {
    listener.findHelpers(membrane.fields());
    return membrane;
  }
  const begin = (): void => {
    membrane.begin();
    // Any activation may change the volatile state, so the verifier must keep the order of all.
    observer.onWrite(VOLATILE_STATE, "value", undefined, false);
  };
  return { ...membrane, begin };
}

/** The observer sees all promises and locals of one activation as one cell. */
function listenToOrigins(observer: StateObserver): NonNullable<SchedulerOptions["listener"]> {
  return {
    onVisit(name, isInitial) {
      const path = { field: isInitial ? INITIAL_PROMISES : CONTINUATIONS, keys: [name] };
      observer.onRead(path, "value", "suspended");
      observer.onWrite(path, "value", [], false);
    },
    onResume: (handler) => observer.onResume?.(handler),
  };
}
