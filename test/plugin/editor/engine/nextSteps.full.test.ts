import { join } from "node:path";
import type { Component } from "../../../../plugin/model/component.ts";
import type { Role } from "../../../../plugin/model/protocol.ts";
import type { RequestedPlan } from "../../../../plugin/model/requestedPlan.ts";
import { compile } from "../../../../plugin/compile.ts";
import { tryNextSteps } from "../../../../plugin/editor/engine/nextSteps.ts";
import type { Step } from "../../../../plugin/planner/steps.ts";
import { codeOf, toRequestedPlan, tryPlan, type ComponentRequest } from "../../../../plugin/planner/trial.ts";
import { nightlyOnly } from "../../../support/tier.ts";

const SAMPLES = ["voting", "twopc", ...nightlyOnly("crdt-cart", "kvs", "lock-server", "paxos", "pbft", "raft", "saga")];

it.each(SAMPLES)("steps lead from no plan to the components of %s", (sample) => {
  const { protocol, plans, rewrite } = compile(join(process.cwd(), "samples", sample), { emit: false });
  const describe = (components: readonly Component[]): readonly string[] =>
    components.map((one) => `${codeOf(one, components)} ${String(one.partitioning !== undefined)}`).sort();

  /** Takes steps whose moves belong to one component of the sample's plan, until none is left. */
  function follow(role: Role, target: RequestedPlan): readonly ComponentRequest[] {
    let requests: readonly ComponentRequest[] = [];
    const goalOf = (moves: readonly string[] | undefined): RequestedPlan["components"][number] | undefined =>
      target.components.find((one) =>
        moves === undefined
          ? one.moves === undefined
          : moves.every((move) => one.moves?.some(({ text }) => text === move || move.startsWith(`${text}.`))),
      );
    const isMove = (step: Step): boolean => {
      const goal = "moves" in step ? goalOf(step.moves) : undefined;
      const begun = requests.find(({ moves }) => moves !== undefined && goalOf(moves) === goal);
      return goal !== undefined && (step.kind === "add" ? begun?.name === step.component : begun === undefined);
    };
    const isSplit = ({ kind, component }: Step): boolean =>
      kind === "partition" && goalOf(requests.find(({ name }) => name === component)?.moves)?.into !== undefined;
    const next = (isWanted: (step: Step) => boolean): Step | undefined => {
      const tried = [
        ...tryNextSteps(protocol, role, { ...toRequestedPlan(role, requests), isUnordered: true }, isWanted),
      ];
      const size = (step: Step): number => ("moves" in step ? step.moves.length : 0);
      // A component takes its code from those before it, so the steps follow the order of the plan.
      const position = (step: Step): number =>
        target.components.findIndex((goal) => "moves" in step && goal === goalOf(step.moves));
      return tried
        .flatMap(({ step, component }) => (component === undefined ? [] : [step]))
        .sort((a, b) => position(a) - position(b) || size(b) - size(a))[0];
    };
    for (let step = next(isMove) ?? next(isSplit); step !== undefined; step = next(isMove) ?? next(isSplit)) {
      const name = step.component;
      const old = requests.find((one) => one.name === name);
      const change = "moves" in step ? { moves: [...(old?.moves ?? []), ...step.moves] } : { into: 3 };
      const changed = { name, ...old, ...change };
      requests = old === undefined ? [...requests, changed] : requests.with(requests.indexOf(old), changed);
    }
    return requests;
  }

  expect(plans.length).toBeGreaterThan(0);
  for (const plan of plans) {
    const role = protocol.roles.find(({ name }) => name === plan.role);
    const expected = rewrite.roles.find((one) => one.role === plan.role)?.components ?? [];
    expect(role && describe(tryPlan(protocol, role, follow(role, plan)).components)).toEqual(describe(expected));
  }
});
