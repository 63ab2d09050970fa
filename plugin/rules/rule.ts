/**
 * The interfaces of rewrite rules. Each rule has its own file, with its precondition, mechanism and correctness
 * argument. No other code in the compiler knows a rule by name. A rule works on the model alone and fails closed.
 *
 * This file decides nothing: it has only types, and helpers that select the parts of a step or build a verdict.
 */
import type { Slice } from "../analysis/slicing/inferSlices.ts";
import type { ForwardedSlice, PlacedSlice } from "../analysis/slicing/projectComponent.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Channel, Component, Forward, Partitioning, Proof, AwaitedEntry } from "../model/component.ts";
import { usesScheduler } from "../model/effect.ts";
import { findHandler, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";

/** A proof that a step is safe, with the step's outcome, or the reasons for refusing it. */
export type Verdict<Outcome> =
  | { readonly kind: "proved"; readonly proof: Proof; readonly outcome: Outcome }
  | {
      readonly kind: "refused";
      readonly refusals: readonly Diagnostic[];
      /** True if a small change would satisfy the rule. The planner prefers to report such a refusal. */
      readonly nearMiss?: boolean;
      /** True if no later rule could hold, or explain the refusal better. */
      readonly isFinal?: boolean;
    };

export interface Rule<Step, Outcome> {
  readonly name: string;
  /** Tests whether the rule is relevant to the step. */
  concerns(step: Step): boolean;
  /** Checks the rule's precondition. */
  decide(step: Step): Verdict<Outcome>;
}

/** A step that moves code to a new component. */
export interface DecouplingStep {
  readonly protocol: Protocol;
  readonly role: Role;
  /** The name of the new component. */
  readonly component: string;
  /** Handlers that move whole. */
  readonly handlers: readonly MovedHandler[];
  /** Slices that earlier steps moved out of `handlers`. */
  readonly left: readonly PlacedSlice[];
  /** Effects that move out of handlers whose messages enter at another component. */
  readonly fragments: readonly MovedFragment[];
  /** Effects of `handlers` on the state of another component, which are forwarded back to it. */
  readonly returned: readonly MovedFragment[];
  /** The state fields that only the new component accesses. */
  readonly owned: readonly string[];
  /** The span of `hold: true`, which delays upstream outputs until this component has applied its forwards. */
  readonly hold: Span | undefined;
  /** Prefers forwards that each use one key, or all keys alike, to fewer forwards. @defaultValue false */
  readonly dividesByKey?: boolean;
  /** The components from which the new one is decoupled. */
  readonly others: readonly OtherComponent[];
}

export interface MovedHandler {
  readonly handler: string;
  /** The span of the plan's request, or undefined in a search. */
  readonly request: Span | undefined;
}

export interface MovedFragment extends MovedHandler {
  readonly effects: readonly number[];
  /** The field that causes these effects to move. The plan names it, or a moved handler uses it. */
  readonly field: string | undefined;
}

export interface OtherComponent {
  readonly name: string;
  /** Handlers whose messages enter at this component. */
  readonly handlers: readonly string[];
  /** Slices that earlier steps moved out of `handlers`. */
  readonly left: readonly PlacedSlice[];
  /** Slices that earlier steps moved into this component. */
  readonly forwarded: readonly (ForwardedSlice & { readonly from: string; readonly channel: Channel })[];
}

/** An aspect of a step that needs a proof. Rules for the same obligation are alternatives. */
export type Obligation =
  /** Handlers that move whole and share no state with the others. */
  | "whole handlers"
  /** Stateless sends that move out of their handler. */
  | "sends"
  /** Sends that move together with the code that waits for their replies. */
  | "continuations"
  /** Effects on the new component's state, from handlers that enter at another component. */
  | "forwarded state"
  /** Effects on another component's state, from handlers of the new component. */
  | "returned state";

/** The outcome of a decoupling step. */
export interface Separation {
  readonly slices: readonly HandlerSlice[];
  /** The entry for which each parked handler waits. */
  readonly parks: { readonly [handler: string]: AwaitedEntry };
}

/** Statements that move out of their handler. */
export interface HandlerSlice extends Pick<
  Forward,
  "channel" | "commutes" | "isLogged" | "above" | "wakes" | "callers"
> {
  readonly handler: string;
  readonly slice: Slice;
  /** @defaultValue The step's new component. */
  readonly to?: string;
  /** @defaultValue The component at which the handler's message enters. */
  readonly from?: string;
}

export interface DecouplingRule extends Rule<DecouplingStep, Separation> {
  readonly obligation: Obligation;
}

/** A step that moves stages, and perhaps handlers, to a new component. */
export interface StageStep extends Pick<DecouplingStep, "protocol" | "role" | "component"> {
  readonly stages: readonly Handler[];
  readonly handlers: readonly Handler[];
  /** The slices that other steps have moved out of any handler. */
  readonly left: readonly PlacedSlice[];
  /** The other components, each with its handlers and stages. */
  readonly others: readonly { readonly name: string; readonly handlers: readonly Handler[] }[];
  /** The span of the plan's request, or undefined in a search. */
  readonly request: Span | undefined;
}

export type StageRule = Rule<StageStep, Pick<Separation, "slices"> & Pick<Component, "awaits">>;

/** Tests whether the step forwards effects on state, in either direction. */
export function movesState(step: DecouplingStep): boolean {
  return statefulFragments(step).length > 0 || step.returned.length > 0;
}

/** Returns the fragments that access the new component's state. */
export function statefulFragments({ fragments, owned }: DecouplingStep): readonly MovedFragment[] {
  return fragments.filter(({ field }) => field !== undefined && owned.includes(field));
}

/** Returns the fragments that only send, using forwarded values. */
export function statelessFragments(step: DecouplingStep): readonly MovedFragment[] {
  const others = [...statefulFragments(step), ...continuingFragments(step)];
  return step.fragments.filter((fragment) => !others.includes(fragment));
}

/** Returns the requested sends of handlers that have requests or timers. */
export function continuingFragments({ fragments, role }: DecouplingStep): readonly MovedFragment[] {
  return fragments.filter(
    ({ field, handler }) => field === undefined && usesScheduler(findHandler(role, handler)?.body),
  );
}

/** A step that partitions a component into several instances. */
export interface PartitioningStep extends Pick<RequestedComponent, "borrows" | "order"> {
  readonly protocol: Protocol;
  /** The role as the component sees it: see `projectComponent`. */
  readonly role: Role;
  /** The role before any rewrite. */
  readonly original: Role;
  readonly component: string;
  /** The handlers of `role` that receive direct inputs or stateful forwards. */
  readonly handlers: readonly string[];
  /** The incoming forwards that only send. */
  readonly forwards: readonly Forward[];
  /** The incoming forwards that access state. */
  readonly fragments: readonly Forward[];
  /** Handlers that enter here and either forward to another component or park their messages. @defaultValue [] */
  readonly forwarding?: readonly string[];
  /** See `Component.awaits`. */
  readonly awaits?: string | undefined;
  readonly by: RequestedComponent["by"];
  readonly partitions: number;
  /** The span of the plan's request, or undefined in a search. */
  readonly request: Span | undefined;
}

/** A partitioning that a rule has tried. The proof and the outcome hold only if there is no refusal. */
export interface PartitioningAttempt {
  readonly refusals: readonly Diagnostic[];
  readonly proof: Proof;
  readonly outcome: Partitioning;
}

export type PartitioningRule = Rule<PartitioningStep, Partitioning>;

/** The components of a role after every step of its plan has been decided. */
export interface Composition {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly plan: RequestedPlan;
  readonly components: readonly Component[];
  /** Returns the code that runs in a component: see `projectComponent`. */
  readonly codeOf: (component: string) => Role;
}

/**
 * A safety condition on a whole plan. It re-proves a fact that one step relied on and another step could invalidate.
 */
export interface CompositionRule {
  readonly name: string;
  /** If true, the rule is skipped once the plan has an error, because its refusal could be a mere consequence. */
  readonly needsValidPlan: boolean;
  /** Returns the violations of the precondition. */
  check(composition: Composition): readonly Diagnostic[];
}

/** Returns a refusal if there are any refusals, and otherwise builds the proof. */
export function verdict<Outcome>(
  refusals: readonly Diagnostic[],
  proved: () => { readonly proof: Proof; readonly outcome: Outcome },
): Verdict<Outcome> {
  return refusals.length > 0 ? { kind: "refused", refusals } : { kind: "proved", ...proved() };
}
