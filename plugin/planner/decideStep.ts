/** Decides a decoupling step. Each obligation is discharged by the first rule that proves it. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Proof } from "../model/component.ts";
import type { DecouplingRule, DecouplingStep, Separation, Verdict } from "../rules/rule.ts";
import { decouplingRules } from "../rules/rules.ts";

export interface DecidedStep extends Separation {
  readonly proofs: readonly Proof[];
  /** Empty if the step is proved. */
  readonly diagnostics: readonly Diagnostic[];
}

export function decideStep(step: DecouplingStep): DecidedStep {
  const concerned = decouplingRules.filter((rule) => rule.concerns(step));
  const byObligation = Map.groupBy(concerned, ({ obligation }) => obligation);
  const decided = [...byObligation.values()].map((rules) => decide(step, rules));
  return {
    slices: decided.flatMap(({ slices }) => slices),
    parks: Object.assign({}, ...decided.map(({ parks }) => parks)) as Separation["parks"],
    proofs: decided.flatMap(({ proofs }) => proofs),
    diagnostics: decided.flatMap(({ diagnostics }) => diagnostics),
  };
}

function decide(step: DecouplingStep, rules: readonly DecouplingRule[]): DecidedStep {
  const refused: Refused[] = [];
  for (const rule of rules) {
    const verdict = rule.decide(step);
    if (verdict.kind === "proved") return { ...verdict.outcome, proofs: [verdict.proof], diagnostics: [] };
    refused.push(verdict);
  }
  return { slices: [], parks: {}, proofs: [], diagnostics: selectRefusals(refused) };
}

type Refused = Extract<Verdict<Separation>, { readonly kind: "refused" }>;

/** Selects the refusal to show: that of a rule that nearly holds, or else that of the last and most permissive rule. */
function selectRefusals(refused: readonly Refused[]): readonly Diagnostic[] {
  const selected =
    refused.findLast(({ nearMiss }) => nearMiss === true) ?? refused.findLast(({ refusals }) => refusals.length > 0);
  return withOtherRefusals(
    selected?.refusals ?? [],
    refused.map(({ refusals }) => refusals),
  );
}

/** Adds the first refusal of each other rule to the first of the selected diagnostics. */
export function withOtherRefusals(
  [main, ...more]: readonly Diagnostic[],
  byRule: readonly (readonly Diagnostic[])[],
): readonly Diagnostic[] {
  if (main === undefined) return [];
  const others = byRule.flatMap(([first]) => (first === undefined || first.code === main.code ? [] : [first]));
  const otherRefusals = others.map(({ message, span }) => ({ message, span }));
  return [others.length === 0 ? main : { ...main, otherRefusals }, ...more];
}
