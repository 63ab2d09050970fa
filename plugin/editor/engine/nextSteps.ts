/** Selects and names the steps that an editor offers for a role's plan. */
import { freshName } from "../../analysis/slicing/freshNames.ts";
import { isError } from "../../diagnostics/diagnostic.ts";
import type { Component } from "../../model/component.ts";
import type { Protocol, Role } from "../../model/protocol.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";
import {
  aheadSteps,
  handlerSets,
  moveOf,
  movesIn,
  sendsOf,
  StepTrials,
  type MoveStep,
  type Step,
  type TriedStep,
} from "../../planner/steps.ts";
import { decidePlan, identifySplit, toRequestedPlan } from "../../planner/trial.ts";
import { stageSets } from "../../planner/groupStages.ts";

/** Returns the plan of a role. An empty one has the declaration about order too, which holds for the whole file. */
export function planOf(plans: readonly RequestedPlan[], role: Role): RequestedPlan {
  const declared = plans.find((plan) => plan.role === role.name);
  const { isUnordered, network } = plans[0] ?? {};
  return declared ?? { ...toRequestedPlan(role, []), ...(isUnordered && { isUnordered }), ...(network && { network }) };
}

/**
 * Tries one step at a time, so that an editor can answer other requests in between. It yields nothing if the plan is
 * refused. A step has no `component` if it changes nothing, or has the same effect as an earlier one.
 */
export function* tryNextSteps(
  protocol: Protocol,
  role: Role,
  plan: RequestedPlan,
  isWanted: (step: Step) => boolean,
): Generator<TriedStep> {
  // A service is partitioned already, and has no plan that could take a step.
  if (role.isService === true) return;
  const before = decidePlan(protocol, plan);
  if (before.refusals.some(isError)) return;
  const splits = new Set([identifySplit(before)]);
  const trials = new StepTrials(protocol, role, {
    plan,
    isWanted,
    allowsWarnings: true,
    repairs: true,
    keepsOrder: true,
  });
  for (const step of stepsOf(role, plan, before.components)) {
    for (const tried of trials.of([step])) {
      const isRepeated = "moves" in step && splits.has(identifySplit(tried));
      if (tried.component !== undefined) splits.add(identifySplit(tried));
      yield isRepeated ? { ...tried, component: undefined } : tried;
    }
  }
}

/**
 * Lists, for each stage that stays, the moves to try in turn. They change the analysis, so only a compilation with the
 * edited plan can decide them.
 */
export function stageSteps(role: Role, plan: RequestedPlan): readonly (readonly MoveStep[])[] {
  const taken = new Set(["main", ...plan.components.map(({ name }) => name)]);
  return (role.inlinedStages ?? []).map(({ name }) =>
    stageSets(role, name).map((moves) => moveOf(moves, name, freshName([name, `${name}Component`], taken))),
  );
}

function stepsOf(role: Role, plan: RequestedPlan, components: readonly Component[]): readonly Step[] {
  const taken = new Set(["main", ...plan.components.map(({ name }) => name)]);
  const move = (subject: string, moves: readonly string[], hint = subject): MoveStep => {
    const name = hint.replaceAll(/\W+(.?)/g, (_, next: string) => next.toUpperCase());
    return moveOf(moves, subject, freshName([name, `${name}Component`], taken));
  };
  const moved = movesIn(plan);
  const unmoved = (names: readonly string[]): readonly string[] => names.filter((name) => !moved.includes(name));
  const sends = sendsOf(role.handlers);
  const single = [
    ...(role.handlers.length < 2 ? [] : role.handlers.map(({ name }) => move(name, [name]))),
    ...sends.map(({ name, handler, effect }) => move(handler, [name], `${effect.message}Sender`)),
    ...role.fields.flatMap(({ name, is }) => (is.kind === "state" ? [move(name, [name])] : [])),
  ];
  const sets = handlerSets(role, role.handlers)
    .map(unmoved)
    .filter(({ length }) => length > 1 && length < role.handlers.length);
  const broadcasts = sends.map(({ handler, effect: { message } }) => {
    const same = sends.filter(({ effect }) => effect.message === message).map(({ name }) => name);
    return move(handler, unmoved(same), `${message}Sender`);
  });
  return [
    ...components.map(({ name }): Step => ({ kind: "partition", subject: "", component: name })),
    ...aheadSteps(role, freshName("front", taken)),
    ...broadcasts,
    ...single,
    ...sets.flatMap((names) => names.map((name) => move(name, names))),
    ...plan.components
      .filter(({ moves }) => moves !== undefined)
      .flatMap(({ name }) => single.map((step): Step => ({ ...step, kind: "add", component: name }))),
  ];
}
