/** A trial submits a plan that no author has written to `applyPlans`, which alone decides whether it is legal. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component } from "../model/component.ts";
import type { Predictor } from "../model/predictor.ts";
import type { Protocol, Role } from "../model/protocol.ts";
import { requestedColumn, type RequestedComponent, type RequestedPlan } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import { refuseFirstReordering } from "../rules/messageOrder.ts";
import { warnOfUselessSteps } from "../rules/warnOfUselessSteps.ts";
import { applyPlans } from "./applyPlans.ts";

/** A component of a plan, with the options that `riven.plan.ts` would give it. */
export interface ComponentRequest {
  readonly name: string;
  /** Absent for the component that remains at the role's address. */
  readonly moves?: readonly string[];
  readonly ahead?: readonly Predictor[];
  readonly hold?: true;
  /** A column or `from.id`. If it is absent, the compiler chooses the key. */
  readonly by?: string;
  readonly into?: number;
  readonly borrows?: readonly string[];
  readonly order?: "any";
}

export interface Trial extends Decision {
  readonly requests: readonly ComponentRequest[];
}

export interface Decision {
  /** Meaningless if there are refusals, unless the trial was forced. */
  readonly components: readonly Component[];
  /** The errors and warnings. A plan that causes a warning, such as a stale read, is never proposed. */
  readonly refusals: readonly Diagnostic[];
}

/** @param force Builds refused steps too, so that they can be priced. Such a plan must never be written. */
export function tryPlan(protocol: Protocol, role: Role, requests: readonly ComponentRequest[], force = false): Trial {
  const all = [...requests, ...stageRequests(role).filter(({ name }) => !requests.some((own) => own.name === name))];
  return { requests: all, ...decidePlan(protocol, toRequestedPlan(role, all), force) };
}

/** Lists the components with stages for which a role has been analysed. Every plan of that role must have them. */
export function stageRequests({ encapsulations = [] }: Role): readonly ComponentRequest[] {
  return encapsulations.map(({ component: name, moves }) => ({ name, moves }));
}

/** Adds the refusal that a legal trial would get in a plan which does not declare the network unordered. */
export function keepingOrder(protocol: Protocol, role: Role, trial: Trial): Trial {
  if (!isLegal(trial)) return trial;
  return {
    ...trial,
    refusals: refuseFirstReordering(protocol, toRequestedPlan(role, trial.requests), trial.components),
  };
}

/** Returns the warnings that a build would give because a step of a legal trial gains nothing. */
export function uselessStepsOf(protocol: Protocol, role: Role, { requests, components }: Trial): readonly Diagnostic[] {
  const plan = toRequestedPlan(role, requests);
  const warnings = warnOfUselessSteps(protocol, plan, { roles: [{ role: role.name, components }] });
  return warnings.map((warning) => withoutRequests(warning, plan));
}

/**
 * Tests whether a trial that keeps the order of messages does so for a client only within each key. An author says by
 * writing `by` that this is enough, so a tool that writes it must tell the author.
 */
export function ordersOnlyByKey(protocol: Protocol, role: Role, trial: Trial): boolean {
  const requests = trial.requests.map(({ by: _, ...request }) => request);
  return !isLegal(keepingOrder(protocol, role, { ...trial, requests }));
}

export function decidePlan(protocol: Protocol, plan: RequestedPlan, force = false): Decision {
  const { rewrite, diagnostics } = applyPlans(protocol, [plan], { force });
  return {
    components: rewrite.roles.find(({ role }) => role === plan.role)?.components ?? [],
    refusals: diagnostics
      .filter(({ severity }) => severity === "error" || severity === "warning")
      .map((refusal) => withoutRequests(refusal, plan)),
  };
}

function withoutRequests(diagnostic: Diagnostic, plan: RequestedPlan): Diagnostic {
  return { ...diagnostic, related: diagnostic.related.filter(({ span }) => span !== plan.span) };
}

export function isLegal({ refusals }: Decision): boolean {
  return refusals.length === 0;
}

/** Converts requests to the form in which the frontend reads them. Every request is located at `span`. */
export function toRequestedPlan(
  role: Role,
  requests: readonly ComponentRequest[],
  span: Span = { ...role.nameSpan },
): RequestedPlan {
  const components = requests.map(({ name, moves, ahead, hold, by, into, borrows, order }): RequestedComponent => ({
    name,
    nameSpan: span,
    moves: moves?.map((text) => ({ text, span })),
    ahead,
    hold: hold && span,
    by: by === undefined ? undefined : { kind: "everywhere", key: [requestedColumn(by)], span },
    into: into === undefined ? undefined : { partitions: into, span },
    borrows: borrows?.map((text) => ({ text, span })),
    order: order && span,
  }));
  return { role: role.name, span, components };
}

/** Identifies the code of a component, regardless of its name and of the moves that requested it. */
export function codeOf({ name, handlers, forwards }: Component, all: readonly Component[]): string {
  const left = all.flatMap((other) => other.forwards.filter(({ from }) => from === name));
  const print = (some: Component["forwards"]): readonly string[] =>
    some.map(({ handler, effects, channel }) => JSON.stringify([handler, effects, channel])).sort();
  return JSON.stringify([handlers, print(forwards), print(left)]);
}

/** Identifies the way in which a trial divides the role's code. */
export function identifySplit({ components }: Decision): string {
  return JSON.stringify(components.map((component) => codeOf(component, components)).sort());
}
