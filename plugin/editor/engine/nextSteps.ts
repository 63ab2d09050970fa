/** Lists the steps that could extend a role's plan, and lets the rules decide each one together with that plan. */
import { freshName } from "../../analysis/slicing/freshNames.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component } from "../../model/component.ts";
import { printSend } from "../../model/effect.ts";
import type { Protocol, Role } from "../../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../../model/requestedPlan.ts";
import { applyPlans } from "../../planner/applyPlans.ts";
import { extensionsOf, handlerSets } from "../../planner/findCandidates.ts";
import { divisionOf, toRequestedPlan } from "../../planner/trial.ts";

/** The number of partitions that a step requests. The choice does not affect its safety. */
export const STEP_PARTITIONS = 3;

/** A change to one component of a plan. `subject` is the handler or field that the step concerns, or "" for the role. */
export type Step = { readonly subject: string; readonly component: string } & (
  | { readonly kind: "partition" }
  /** `move` creates the component, and `add` extends its `moves`. */
  | { readonly kind: "move" | "add"; readonly moves: readonly string[]; readonly hold?: true }
);

export interface TriedStep {
  readonly step: Step;
  /** The step's component in the extended plan. Undefined if the step is refused, or changes nothing. */
  readonly component: Component | undefined;
  readonly refusals: readonly Diagnostic[];
}

/**
 * Tries one step at a time, so that an editor can answer other requests in between. It yields nothing if the plan is refused.
 *
 * @param isWanted Selects the steps to try.
 */
export function* tryNextSteps(
  protocol: Protocol,
  role: Role,
  given: RequestedPlan | undefined,
  isWanted: (step: Step) => boolean,
): Generator<TriedStep> {
  const plan = given ?? toRequestedPlan(role, []);
  const apply = (components: readonly RequestedComponent[]) => {
    const { rewrite, diagnostics } = applyPlans(protocol, [{ ...plan, components }]);
    const refusals = diagnostics.filter(({ severity }) => severity === "error");
    return {
      requests: [],
      components: rewrite.roles.find((one) => one.role === role.name)?.components ?? [],
      refusals,
    };
  };
  const before = apply(plan.components);
  if (before.refusals.length > 0) return;
  const divisions = new Set([divisionOf(before)]);
  const attempt = (step: Step): TriedStep => {
    const after = apply(extend(role, plan, step));
    const isNew = step.kind === "partition" || !divisions.has(divisionOf(after));
    const isLegal = after.refusals.length === 0 && isNew;
    if (isLegal) divisions.add(divisionOf(after));
    return {
      step,
      component: isLegal ? after.components.find(({ name }) => name === step.component) : undefined,
      refusals: after.refusals,
    };
  };
  const tried = new Set<string>();
  for (const step of stepsOf(role, plan, before.components).filter(isWanted)) {
    const queue = [step];
    for (const one of queue) {
      const id = JSON.stringify(
        one.kind === "partition" ? one : [one.kind === "add" && one.component, one.moves.toSorted(), one.hold],
      );
      if (tried.has(id) || !isOpen(one, plan) || !isWanted(one)) continue;
      tried.add(id);
      const result = attempt(one);
      yield result;
      if (one !== step || one.kind !== "move" || result.refusals.length === 0) continue;
      const isStale = result.refusals.every(({ code }) => code === "RVN215" || code === "RVN213");
      queue.push(...extensionsOf(role, one.moves, result.refusals).map((moves) => ({ ...one, moves })));
      if (isStale) queue.push({ ...one, hold: true });
    }
  }
}

/** Tests whether a plan does not contain a step yet. */
export function isOpen(step: Step, plan: RequestedPlan | undefined): boolean {
  const components = plan?.components ?? [];
  const own = components.find(({ name }) => name === step.component);
  if (step.kind === "partition") return own?.into === undefined;
  return (
    (step.kind === "add") === (own !== undefined) &&
    step.moves.length > 0 &&
    !step.moves.some((move) => movesOf(components).includes(move))
  );
}

function movesOf(components: readonly RequestedComponent[]): readonly string[] {
  return components.flatMap(({ moves = [] }) => moves.map(({ text }) => text.trim().replaceAll(/\s*->\s*/g, " -> ")));
}

function stepsOf(role: Role, plan: RequestedPlan, components: readonly Component[]): readonly Step[] {
  const taken = new Set(["main", ...plan.components.map(({ name }) => name)]);
  const move = (subject: string, moves: readonly string[], hint = subject): Step => {
    const name = hint.replaceAll(/\W+(.?)/g, (_, next: string) => next.toUpperCase());
    return { kind: "move", subject, moves, component: freshName([name, `${name}Component`], taken) };
  };
  const moved = movesOf(plan.components);
  const sends = role.handlers.flatMap(({ name, body }) =>
    (body?.effects ?? []).flatMap((one) =>
      one.kind === "send" ? [{ name, message: one.message, text: printSend(name, one) }] : [],
    ),
  );
  const single = [
    ...(role.handlers.length < 2 ? [] : role.handlers.map(({ name }) => move(name, [name]))),
    ...sends.map(({ name, message, text }) => move(name, [text], `${message}Sender`)),
    ...role.fields.flatMap(({ name, is }) => (is.kind === "state" ? [move(name, [name])] : [])),
  ];
  const sets = handlerSets(role, role.handlers)
    .map((names) => names.filter((name) => !moved.includes(name)))
    .filter(({ length }) => length > 1 && length < role.handlers.length);
  const broadcasts = sends.map(({ name, message }) => {
    const same = sends.filter((one) => one.message === message && !moved.includes(one.text));
    return move(
      name,
      same.map(({ text }) => text),
      `${message}Sender`,
    );
  });
  return [
    ...components.map(({ name }): Step => ({ kind: "partition", subject: "", component: name })),
    ...broadcasts,
    ...single,
    ...sets.flatMap((names) => names.map((name) => move(name, names))),
    ...plan.components.flatMap(({ name, moves }) =>
      single.flatMap((step): readonly Step[] =>
        moves === undefined || step.kind === "partition" ? [] : [{ ...step, kind: "add", component: name }],
      ),
    ),
  ];
}

function extend(role: Role, { components }: RequestedPlan, step: Step): readonly RequestedComponent[] {
  const { component: name, ...rest } = step;
  const options =
    rest.kind === "partition"
      ? { into: STEP_PARTITIONS }
      : { moves: rest.moves, ...(rest.hold && { hold: rest.hold }) };
  return toRequestedPlan(role, [{ name, ...options }]).components.flatMap((added) => {
    if (!components.some((one) => one.name === name)) return [...components, added];
    return components.map((one) =>
      one.name !== name
        ? one
        : { ...one, into: added.into ?? one.into, moves: one.moves && [...one.moves, ...(added.moves ?? [])] },
    );
  });
}
