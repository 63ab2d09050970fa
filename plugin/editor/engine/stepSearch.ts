/**
 * Searches for the next steps of each role's plan, one trial per call. A search takes seconds on a large protocol, so
 * lenses show the result of the last complete one, and a step is proven again when the user takes it.
 */
import { cached } from "../../model/lookUp.ts";
import type { Role } from "../../model/protocol.ts";
import type { CompileResult } from "../../compileResult.ts";
import { isOpen, type Step } from "../../planner/steps.ts";
import { stageRule } from "../../rules/rules.ts";
import { planOf, stageSteps, tryNextSteps } from "./nextSteps.ts";

export interface LegalStep {
  readonly step: Step;
  /** The rules that prove the step's component. */
  readonly rules: readonly string[];
}

export class StepSearch {
  readonly #found = new Map<string, readonly LegalStep[]>();
  readonly #running = new WeakMap<CompileResult["plans"], Map<Role, Iterator<unknown>>>();
  readonly #compiles: (result: CompileResult, role: Role, step: Step) => boolean;

  /** @param compiles Tests whether the protocol builds with a step. The move of a stage needs that. */
  constructor(compiles: (result: CompileResult, role: Role, step: Step) => boolean) {
    this.#compiles = compiles;
  }

  /** Makes one trial for the roles of a file. Returns false if none was left. */
  advance(result: CompileResult, file: string): boolean {
    // Every analysis reads the plans anew, so they identify it.
    const running = cached(this.#running, result.plans, () => new Map<Role, Iterator<unknown>>());
    return rolesIn(result, file).some((role) => {
      const search = running.get(role) ?? this.#search(result, role);
      // A cancelled trial ends its generator, so the next call must start another.
      running.delete(role);
      const { done } = search.next();
      running.set(role, search);
      return done !== true;
    });
  }

  /** Returns the steps that the plan does not contain yet, or undefined before the role's first search has ended. */
  stepsOf({ folder, plans }: CompileResult, { name }: Role): readonly LegalStep[] | undefined {
    const plan = plans.find(({ role }) => role === name);
    return this.#found.get(`${folder} ${name}`)?.filter(({ step }) => isOpen(step, plan));
  }

  *#search(result: CompileResult, role: Role): Generator<undefined> {
    const { folder, protocol, plans } = result;
    const plan = planOf(plans, role);
    const legal: LegalStep[] = [];
    // Additions to existing components are too many for lenses. The refactorings list them.
    for (const { step, component } of tryNextSteps(protocol, role, plan, ({ kind }) => kind !== "add")) {
      const proofs = step.kind === "partition" ? component?.proofs.slice(-1) : component?.proofs;
      if (proofs !== undefined) legal.push({ step, rules: proofs.map(({ rule }) => rule) });
      yield;
    }
    for (const steps of stageSteps(role, plan)) {
      const step = steps.find((move) => this.#compiles(result, role, move));
      if (step !== undefined) legal.push({ step, rules: [stageRule.name] });
      yield;
    }
    this.#found.set(`${folder} ${role.name}`, legal);
  }
}

export function rolesIn({ protocol }: CompileResult, file: string): readonly Role[] {
  return protocol.roles.filter((role) => !role.external && role.file === file);
}
