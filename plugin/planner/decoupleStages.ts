/** Decouples a component whose `moves` name a stage. It needs no search, because the author has made the cut. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { findHandler, isStage, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import { separateStages } from "../rules/decoupling/stages.ts";
import type { StageStep } from "../rules/rule.ts";
import { stageRule } from "../rules/rules.ts";
import type { ComponentDraft } from "./draft.ts";
import type { ResolvedComponent } from "./resolveMoves.ts";

export function movesStage(role: Role, { handlers }: ResolvedComponent): boolean {
  return handlers.some(({ handler }) => isStage(findHandler(role, handler)));
}

export function decoupleStages(
  protocol: Protocol,
  role: Role,
  drafts: readonly ComponentDraft[],
  { request, handlers, taken, sends }: ResolvedComponent,
): { readonly drafts: readonly ComponentDraft[]; readonly diagnostics: readonly Diagnostic[] } {
  const named = (names: readonly string[]): readonly Handler[] =>
    role.handlers.filter(({ name }) => names.includes(name));
  const others = drafts.filter(({ name }) => name !== request.name);
  const isFree = (name: string): boolean => !others.some((other) => other.handlers.includes(name));
  const moved = named([...handlers, ...taken].map(({ handler }) => handler).filter(isFree));
  const left = drafts.flatMap((draft) => draft.left);
  const step: StageStep = {
    protocol,
    role,
    component: request.name,
    request: handlers[0]?.request,
    stages: moved.filter(isStage),
    handlers: moved.filter((handler) => !isStage(handler)),
    left,
    others: others.map(({ name, handlers: entering, forwarded }) => {
      const stages = forwarded.filter(({ callers }) => callers !== undefined).map(({ handler }) => handler);
      return { name, handlers: named([...entering, ...stages]) };
    }),
  };
  const verdict = stageRule.decide(step);
  const { slices, awaits } = verdict.kind === "proved" ? verdict.outcome : separateStages(step);
  const decide = (draft: ComponentDraft): ComponentDraft => ({
    ...draft,
    handlers: step.handlers.map(({ name }) => name),
    forwarded: [...draft.forwarded, ...slices],
    awaits: verdict.kind === "proved" ? awaits : undefined,
    proofs: verdict.kind === "proved" ? [verdict.proof] : [],
    isDecided: true,
    isRefused: verdict.kind === "refused",
  });
  const mixed = sends.slice(0, 1).map(({ handler, request: span = request.nameSpan }) =>
    createDiagnostic("RVN450", `\`${request.name}\` cannot take both a stage and a send of \`${handler}\``, span, {
      label: "this names a single send",
      help: "put the send into a `@Stage()` method, and name that.",
    }),
  );
  const idle = [request.hold ?? []].flat().map((span) =>
    createDiagnostic("RVN455", `\`hold\` has no effect on \`${request.name}\``, span, {
      label: "messages to a component with stages always wait for its forwards",
      help: "remove `hold`.",
    }),
  );
  return {
    drafts: drafts.map((draft) => (draft.name === request.name ? decide(draft) : draft)),
    diagnostics: [...mixed, ...(verdict.kind === "refused" ? verdict.refusals : idle)],
  };
}
