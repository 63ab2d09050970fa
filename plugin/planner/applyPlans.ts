/**
 * Turns plans into components: resolves their names, lets the rules decide each step, and assembles the result. A plan
 * requests a rewrite; only the rules decide whether it is safe.
 */
import { freshName } from "../analysis/slicing/freshNames.ts";
import { projectComponent } from "../analysis/slicing/projectComponent.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import { type Diagnostic, isError } from "../diagnostics/diagnostic.ts";
import type { Component, Rewrite, RewrittenRole } from "../model/component.ts";
import { findHandler, isStage, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { overlap } from "../model/span.ts";
import { movingDraft, nameForwards, stayingDraft, type ComponentDraft } from "./draft.ts";
import { refuseDrawnConstants } from "./drawnConstants.ts";
import { refuseForeignDecorators } from "./foreignDecorators.ts";
import { resolveMoves, type ResolvedComponent } from "./resolveMoves.ts";
import { NOT_PARTITIONED, partitionComponent } from "./partitionComponent.ts";
import { refuseIsolation } from "../rules/composition/isolatedEntries.ts";
import { compositionRules } from "../rules/rules.ts";
import { headline } from "../rules/wording.ts";
import { decoupleComponent } from "./decoupleComponent.ts";
import { validateComponent } from "./validatePlan.ts";
import { nameSharedForwards } from "../rules/composition/sharedForwards.ts";
import { addFronts, asFront, withoutFront } from "./addFronts.ts";
import { decoupleStages, movesStage } from "./decoupleStages.ts";

export interface ApplyOptions {
  /**
   * Builds refused rewrites too, for tests of the verifier. The refusals are still reported, and the steps have no
   * proof.
   * @defaultValue false
   */
  readonly force?: boolean;
  /** An author will read the refusals. See `blameNonLocalAccesses`. */
  readonly explains?: boolean;
  /** Decides the partitionings as if these handlers did not exist. Only the diagnostics are then meaningful. */
  readonly ignored?: readonly string[];
}

/**
 * Returns the rewrite that the plans request, with its diagnostics.
 *
 * @param plans Well-formed plans, as `readPlans` ensures: known roles, valid names and one plan per role.
 * @returns Every internal role, in protocol order. Unless forced, a role whose plan has an error is returned unchanged
 *   as one component, so the rewrite is usable only if no diagnostic is an error.
 */
export function applyPlans(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  options: ApplyOptions = {},
): { readonly rewrite: Rewrite; readonly diagnostics: readonly Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const roles = protocol.roles
    .filter((role) => !role.external)
    .map((role): RewrittenRole => {
      const plan = plans.find((candidate) => candidate.role === role.name);
      if (plan === undefined) return unrewritten(role);
      const applied = applyPlan(protocol, role, withoutFront(plan), options);
      diagnostics.push(...applied.diagnostics);
      return applied.role;
    });
  const complete = addFronts(protocol, plans, roles, options.force === true);
  const keepsOrder = plans.some(({ isUnordered, isService }) => isUnordered !== true && isService !== true);
  const rewrite = keepsOrder ? { ...complete.rewrite, unordered: plans[0]?.network?.entries ?? [] } : complete.rewrite;
  return { rewrite, diagnostics: [...diagnostics, ...complete.diagnostics] };
}

/** Applies the plans of an author. Where handlers cannot move, their pure calls may; see {@link asFront}. */
export function applyWrittenPlans(
  protocol: Protocol,
  written: readonly RequestedPlan[],
  force: boolean,
): ReturnType<typeof applyPlans> {
  const applied = applyPlans(protocol, written, { force, explains: true });
  if (force || !applied.diagnostics.some(isError)) return applied;
  const refusalOf = (plan: RequestedPlan): Diagnostic | undefined =>
    applyPlans(protocol, [plan]).diagnostics.find(isError);
  const warnings: Diagnostic[] = [];
  const plans = written.map((plan) => {
    const role = protocol.roles.find(({ name }) => name === plan.role);
    // The precise analysis may yet prove the plan as it is written.
    if (role?.predictors === undefined || role.isSummary === true) return plan;
    const refusal = refusalOf(plan);
    const reread = refusal && asFront(role, plan, refusal);
    if (reread === undefined || refusalOf(reread.plan) !== undefined) return plan;
    warnings.push(reread.warning);
    return reread.plan;
  });
  if (warnings.length === 0) return applied;
  const { rewrite, diagnostics } = applyPlans(protocol, plans);
  return { rewrite, diagnostics: [...warnings, ...diagnostics] };
}

function applyPlan(
  protocol: Protocol,
  role: Role,
  plan: RequestedPlan,
  { force = false, explains = false, ignored = [] }: ApplyOptions,
): { readonly role: RewrittenRole; readonly diagnostics: readonly Diagnostic[] } {
  const resolved = resolveMoves(role, plan.components);
  const diagnostics = [
    ...plan.components.flatMap((component) => validateComponent(protocol, role, component)),
    ...resolved.diagnostics,
    ...refuseEmptyMain(role, resolved.components),
    ...refuseStayingStages(role, plan, resolved.components),
  ];
  const isMalformed = diagnostics.some(isError);
  const obscuring = [...refuseForeignDecorators(role, plan), ...refuseIsolation(role, plan)];
  diagnostics.push(...obscuring, ...refuseDrawnConstants(role, plan));
  if (isMalformed || (obscuring.length > 0 && !force)) return { role: unrewritten(role), diagnostics };

  const moving = resolved.components.filter(({ request }) => request.moves !== undefined);
  let drafts: readonly ComponentDraft[] = [stayingDraft(role, resolved.components), ...moving.map(movingDraft)];
  // Components that name fields go first, because a field's effects leave every handler, in whichever component it
  // runs.
  const withStages = moving.filter((component) => movesStage(role, component));
  let pending = moving
    .filter((component) => !withStages.includes(component))
    .toSorted((a, b) => Number(b.fields.length > 0) - Number(a.fields.length > 0));
  while (pending.length > 0) {
    const { component, result } = decideNext(protocol, role, drafts, pending, force);
    diagnostics.push(...result.diagnostics);
    drafts = result.drafts;
    // The remaining steps depend on where this component's fields end up.
    if (component.fields.length > 0 && result.diagnostics.some(isError) && !force) break;
    pending = pending.filter((other) => other !== component);
  }
  // Stages come last, because their callers must have their places.
  for (const component of withStages) {
    const result = decoupleStages(protocol, role, drafts, component);
    diagnostics.push(...result.diagnostics);
    drafts = result.drafts;
  }

  const named = nameForwards(
    role,
    drafts.filter(({ handlers, forwarded }) => handlers.length + forwarded.length > 0 || drafts.length === 1),
  );
  const built = named.map(({ draft, forwards }): Component => {
    const considered = { ...draft, handlers: draft.handlers.filter((name) => !ignored.includes(name)) };
    const isUnsettled = draft.isRefused || !draft.isDecided;
    const partitioned =
      isUnsettled && !force
        ? NOT_PARTITIONED
        : partitionComponent(protocol, role, considered, forwards, { force, explains });
    diagnostics.push(...partitioned.diagnostics);
    const { name, handlers, parks, awaits, proofs } = draft;
    const component = { role: role.name, name, handlers, forwards, partitioning: partitioned.partitioning };
    return {
      ...component,
      ...(Object.keys(parks).length === 0 ? {} : { parks }),
      ...(awaits !== undefined && { awaits }),
      ...(draft.request?.restart && { restartsAlone: true }),
      proofs: [...proofs, ...partitioned.proofs],
      ...(plan.isUnordered && { isUnordered: true }),
    };
  });
  if (ignored.length > 0) return { role: unrewritten(role), diagnostics };
  const components = nameCoordinators(built);
  const codeOf = (component: string): Role => {
    const found = named.find(({ draft }) => draft.name === component);
    if (found === undefined) throw new Error(`${role.name} has no component ${component}.`);
    const forwarded = found.draft.forwarded.map((moved, i) => ({
      ...moved,
      name: found.forwards[i]?.name ?? moved.handler,
    }));
    return projectComponent(role, { ...found.draft, forwarded });
  };
  const isValid = !diagnostics.some(isError);
  for (const rule of compositionRules) {
    if (rule.needsValidPlan && !isValid) continue;
    // Two rules that object to the same code have one cause.
    const isNew = ({ span }: Diagnostic): boolean =>
      !rule.needsValidPlan || !diagnostics.some((earlier) => isError(earlier) && overlap(earlier.span, span));
    diagnostics.push(...rule.check({ protocol, role, plan, components, codeOf }).filter(isNew));
  }
  const refused = diagnostics.some(isError) && !force;
  return {
    role: refused
      ? unrewritten(role)
      : {
          role: role.name,
          components: planOrder(plan, nameSharedForwards(role, components)),
        },
    diagnostics,
  };
}

interface Next {
  readonly component: ResolvedComponent;
  readonly result: ReturnType<typeof decoupleComponent>;
}

/**
 * Decides the first pending component that does not forward to an undecided one. A component's verdict depends on the
 * forwards that it receives, so it must not gain any before it is decided.
 */
function decideNext(
  protocol: Protocol,
  role: Role,
  drafts: readonly ComponentDraft[],
  pending: readonly ResolvedComponent[],
  force: boolean,
): Next {
  const waiting: (Next & { readonly receiver: string })[] = [];
  for (const component of pending) {
    const result = decoupleComponent(protocol, role, drafts, component, force);
    const receiver = result.drafts.find(({ isDecided, forwarded }) => !isDecided && forwarded.length > 0);
    if (receiver === undefined) return { component, result };
    waiting.push({ component, result, receiver: receiver.name });
  }
  const [first] = waiting;
  if (first === undefined) throw new Error("There is no pending component to decide.");
  const { component, result, receiver } = first;
  return { component, result: { ...result, diagnostics: [refuseUnownedState(role, component, receiver)] } };
}

function refuseUnownedState(role: Role, { request, handlers }: ResolvedComponent, other: string): Diagnostic {
  return createDiagnostic(
    "RVN216",
    headline(
      `\`${request.name}\` and \`${other}\` share state that the plan assigns to neither`,
      "two components share state that the plan assigns to neither",
    ),
    findHandler(role, handlers[0]?.handler ?? "")?.nameSpan ?? role.nameSpan,
    {
      label: `this would run in \`${request.name}\``,
      related: [{ message: `the plan requests \`${request.name}\` here`, span: request.nameSpan }],
      scenario: [
        `each component would forward its updates to the other, so \`${other}\` could read the state before an update from \`${request.name}\` arrives.`,
      ],
      help: "add the shared field to the `moves` of one of the two components.",
    },
  );
}

/** Renames coordinators whose names clash with other components of the role. */
function nameCoordinators(components: readonly Component[]): readonly Component[] {
  const taken = new Set(components.map(({ name }) => name));
  return components.map((component) => {
    const { partitioning } = component;
    if (partitioning?.replication === undefined) return component;
    const preferred = partitioning.replication.coordinator;
    const coordinator = freshName(taken.has(preferred) ? `${component.name}Coordinator` : preferred, taken);
    taken.add(coordinator);
    return {
      ...component,
      partitioning: { ...partitioning, replication: { ...partitioning.replication, coordinator } },
    };
  });
}

function refuseEmptyMain(role: Role, components: readonly ResolvedComponent[]): readonly Diagnostic[] {
  const staying = stayingDraft(role, components);
  if (staying.request === undefined || staying.handlers.length > 0 || role.handlers.length === 0) return [];
  const message = `the plan leaves no handler of \`${role.name}\` in \`${staying.name}\``;
  return [
    createDiagnostic("RVN450", message, staying.request.nameSpan, {
      label: "this component would have no handlers",
      help: "remove this component, or move fewer handlers.",
    }),
  ];
}

/** The analysis has detached the stages that the written plan moves, so it describes no plan in which one stays. */
function refuseStayingStages(
  role: Role,
  plan: RequestedPlan,
  components: readonly ResolvedComponent[],
): readonly Diagnostic[] {
  const moved = components.flatMap(({ handlers }) => handlers.map(({ handler }) => handler));
  return role.handlers
    .filter((handler) => isStage(handler) && !moved.includes(handler.name))
    .map(({ name }) =>
      createDiagnostic("RVN450", `the plan must name the stage \`${name}\` in \`moves\``, plan.span, {
        label: "this leaves the stage with its callers",
        help: `add \`"${name}"\` to the \`moves\` of a component.`,
      }),
    );
}

export function unrewritten(role: Role): RewrittenRole {
  const handlers = role.handlers.map(({ name }) => name);
  return {
    role: role.name,
    components: [{ role: role.name, name: "main", handlers, forwards: [], partitioning: undefined, proofs: [] }],
  };
}

/** Sorts components as the plan lists them. The main component comes first if the plan omits it. */
function planOrder(plan: RequestedPlan, components: readonly Component[]): readonly Component[] {
  const position = (name: string): number => plan.components.findIndex((component) => component.name === name);
  return components.toSorted((a, b) => position(a.name) - position(b.name));
}
