/**
 * The events that an activation records. The effects of a handler, its reads and its exceptions all derive from them.
 *
 *     const job = this.jobs.get(m.id)!;   // read
 *     job.done = true;                    // throw, if the entry is missing; then effect and replace
 *     setTimeout(() => {}, 10);           // continuation and inexact
 */
import type { Reason } from "../../model/reason.ts";
import type {
  Access,
  Coupling,
  Effect,
  EntryLoop,
  OpaqueConstruct,
  ThrowSite,
  ValueFacts,
} from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { Input, Term } from "../../model/term.ts";
import type { Guard } from "../domain/guard.ts";
import type { HeapObject } from "../domain/heap.ts";
import type { Iteration } from "../domain/terms.ts";
import type { Binding, LoggedWrite, LocalObject, StateLocation, Value } from "../domain/values.ts";
import type { Slot } from "../ir/ir.ts";
import type { Trace, TracedVariable } from "../trace.ts";

/** A timer that a constructor starts; see `initialTimers.ts`. */
export interface InitialTimer {
  readonly object: HeapObject;
  /** The callback and its arguments. */
  readonly operands: readonly Value[];
  readonly delay: Term;
  readonly repeats: boolean;
  readonly guard: Guard;
  /** Every node starts it. */
  readonly isCertain: boolean;
  /** Set if an unknown value may decide whether it starts, whatever the terms of its guard list. */
  isByChance?: true;
  readonly span: Span;
}

export type Distributive<T, K extends keyof T> = T extends unknown ? Omit<T, K> : never;

/** An effect without the parts that are known only when the activation ends. */
export type Action = Distributive<Effect, "id" | "span" | "guard" | "reads" | "iterations">;

/** A construct that leaves the order of execution alone; see `HandlerBody.sequence`. */
export type Sequential = "timer" | "async" | "await" | "reply" | "alias" | "try";

/** Something that the execution has done. A pass that only explores a loop's values takes its events back. */
export type Event = { readonly stack: readonly Span[]; readonly span: Span; readonly awaits: number } & (
  | {
      readonly kind: "effect";
      readonly id: number;
      readonly action: Action;
      readonly guard: Guard;
      readonly scope: Iteration | undefined;
    }
  | {
      readonly kind: "read";
      readonly access: Access;
      readonly term: Term;
      readonly scope: Iteration | undefined;
      readonly copyOf?: Access;
      dropped?: true;
      /** The code relies on an earlier access for the presence of the value. */
      assumed?: true;
    }
  | {
      readonly kind: "throw";
      readonly site: Omit<ThrowSite, "guard" | "after" | "follows">;
      readonly guard: Guard;
      /** Set once a `try`, or the promise of an `async` function, has received the exception. */
      isCaught?: true;
    }
  /** A result depends on the identity of objects, as in `this.current === job`. */
  | { readonly kind: "comparison" }
  /** A call of a sink, such as `console.log`. */
  | { readonly kind: "sink" }
  /** A call has resolved one of `promises`, with a value that has these `objects`. */
  | { readonly kind: "resolve"; readonly promises: readonly HeapObject[]; readonly objects: readonly HeapObject[] }
  /**
   * A result depends on the time zone, the locale or a setting of the node. With a `why`, the handler is inexact
   * unless it only logs that result.
   */
  | { readonly kind: "environmentDependence"; readonly why?: Reason }
  /**
   * A loop that may not end, the progress of an iterator, or the freezing of an object. It concerns all code that began
   * after `creationTime`.
   */
  | { readonly kind: "otherSideEffect"; readonly creationTime: number; readonly objects: readonly HeapObject[] }
  /** The statement that has just ended has had no effect but these; see `InertStatement`. */
  | { readonly kind: "inert"; readonly events: readonly Event[] }
  /** A reading of the clock or of the environment, or a random draw. */
  | { readonly kind: "input"; readonly input: Input; readonly term: Term }
  /** A timer has been started, a request sent, or a function stored. */
  | { readonly kind: "continuation"; readonly stored?: StoredFunction; readonly timer?: InitialTimer }
  /**
   * An `await` of a promise. If the enclosing call is not awaited, the effects from `until` on do not follow it.
   * `isQueued` is set if the state may hold the promise, as it holds that of a lock.
   */
  | { readonly kind: "wait"; readonly guard: Guard; readonly isQueued: boolean; readonly promise: Term; until?: number }
  /** A construct that the analysis cannot follow, or for which it lists only the accesses. */
  | {
      readonly kind: "opaque" | "inexact";
      readonly construct: OpaqueConstruct;
      readonly sequential?: Sequential;
      /** For a `try` whose block cannot throw, the condition that fails on the way to its `catch`. */
      readonly completes?: Term;
      /** A call accesses state or takes inputs, which only an earlier execution of its function lists. */
      readonly hidesAccesses?: true;
      /** Set once a `try` is known to receive any exception of the construct. */
      isCaught?: true;
    }
  /** An assignment to a variable. */
  | {
      readonly kind: "assign";
      readonly binding: Binding;
      readonly before: Value | undefined;
      readonly value: Value;
      readonly guard: Guard;
      readonly isOuter: boolean;
    }
  /** A write to an object that this activation has created. */
  | {
      readonly kind: "mutate";
      readonly object: LocalObject;
      readonly entry: LoggedWrite;
      readonly isOuter: boolean;
      readonly existed: boolean;
    }
  /** An operation has frozen a local object, or would throw if it were frozen, although it has written nothing. */
  | {
      readonly kind: "mutateWithoutWrite";
      readonly object: LocalObject;
      readonly isOuter: boolean;
      readonly existed: boolean;
    }
  /** A write has put `value` at `path`, or has removed what was there. */
  | {
      readonly kind: "replace";
      readonly path: readonly Term[];
      readonly value: Value | undefined;
      readonly guard: Guard;
      readonly id: number;
      readonly scope: Iteration | undefined;
    }
  /** An object was used inside a loop by a path that was loaded before the loop. */
  | { readonly kind: "reusedInLoop"; readonly location: StateLocation }
  /** The objects at this path are now also known without their path. */
  | { readonly kind: "pathLost"; readonly location: StateLocation; readonly objects: readonly HeapObject[] }
  /** The beginning and the end of a statement or a call, and the results of expressions, for the trace. */
  | {
      readonly kind: "enter";
      readonly trace: Pick<Trace, "kind" | "callSite" | "viaLibrary" | "constructs" | "isOnNode" | "later">;
      readonly variables: ReadonlyMap<Slot, Snapshot>;
    }
  | ({ readonly kind: "leave" } & Pick<Trace, "yields">)
  | { readonly kind: "value"; readonly facts: ValueFacts }
  /** An access to a mutable object whose path is unknown. */
  | {
      readonly kind: "accessWithoutPath";
      readonly objects: readonly HeapObject[];
      readonly writes: boolean;
      readonly guard: Guard;
      /** One path is known after all, and the access is listed under it. */
      readonly via?: StateLocation | undefined;
    }
);

/** The notes of entryLoops.ts. */
export interface LoopWatch {
  /** The promises of the requests that the handler has sent. */
  readonly requests: Set<Term>;
  /** The objects that the code outside the loops has held, and that only the heap describes. */
  readonly outerObjects: Set<HeapObject>;
  /** The values and the shared variables that the running outermost loop has used. */
  readonly uses: {
    readonly used: Value | Binding;
    readonly scope: Iteration;
    readonly guard: Guard;
    readonly span: Span;
  }[];
  readonly loops: (EntryLoop & { readonly events: readonly Event[]; readonly coupling: Coupling | undefined })[];
}

export interface StoredFunction {
  readonly object: LocalObject;
  /** Has the arguments of all calls as properties, their results as `elements`, and their exceptions as `keys`. */
  readonly cell: HeapObject;
  /** The function as the heap describes it. */
  readonly stored: HeapObject;
}

/** A variable at the beginning of a statement, with the local objects that it reaches. */
export interface Snapshot extends Omit<TracedVariable, "changed" | "creations"> {
  readonly locals: ReadonlySet<LocalObject>;
}

/** Lists the objects and the variables that an event of initialisation changes. */
export function subjectsOf(event: Event): readonly (HeapObject | Binding)[] {
  switch (event.kind) {
    case "mutate":
    case "mutateWithoutWrite":
      return [event.object.site];
    case "accessWithoutPath":
      return event.writes ? event.objects : [];
    case "otherSideEffect":
      return event.objects;
    case "assign":
      return event.binding.isLocation === true || event.before === undefined ? [] : [event.binding];
    // The objects that unanalysed code can change are already marked as escaped.
    case "opaque":
    case "continuation":
    // Only a handler has state.
    case "effect":
    case "replace":
    case "read":
    case "reusedInLoop":
    case "pathLost":
    // These only observe.
    case "throw":
    case "comparison":
    case "sink":
    case "resolve":
    case "environmentDependence":
    case "input":
    case "wait":
    case "inexact":
    case "inert":
    case "enter":
    case "leave":
    case "value":
      return [];
  }
}

/** Tests whether an event writes to a variable or a local object that existed before a time. */
export function writesOlder(event: Event, creationTime: number): boolean {
  return event.kind === "assign"
    ? event.binding.creationTime < creationTime
    : event.kind === "mutate" && event.object.creationTime < creationTime;
}

export function operandsOf(action: Action): readonly Term[] {
  switch (action.kind) {
    case "write":
      return [...action.cell.keys, action.value].filter((term) => term !== undefined);
    case "send":
      return [action.destination.kind === "one" ? action.destination.id : undefined, action.payload].filter(
        (term) => term !== undefined,
      );
    case "append":
      return [action.value].filter((term) => term !== undefined);
    case "timer":
      return [action.key, action.milliseconds].filter((term) => term !== undefined);
  }
}
