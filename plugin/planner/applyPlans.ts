/**
 * From what is asked to which code runs where: resolves the names of the plans, lets the rules decide each step, and puts
 * together the components. A plan says what, never why it is safe.
 */
import { freshName } from "../analysis/slicing/freshNames.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component, Rewrite, RewrittenRole } from "../model/component.ts";
import { findHandler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { movingDraft, nameForwards, stayingDraft, type Draft } from "./draft.ts";
import { refuseForeignDecorators } from "./foreignDecorators.ts";
import { resolveMoves, type ResolvedComponent } from "./resolveMoves.ts";
import { checkSequenceChains } from "../rules/composition/sequenceChains.ts";
import { checkPartitionedSequence } from "../rules/composition/partitionedSequence.ts";
import { NOT_PARTITIONED, partitionComponent } from "./partitionComponent.ts";
import { checkStartupDurability } from "../rules/composition/startupDurability.ts";
import { decoupleComponent } from "./decoupleComponent.ts";
import { validateComponent } from "./validatePlan.ts";

export interface ApplyOptions {
  /**
   * Builds what is asked for although a rule refuses it, the way a compiler without rules would. Only for tests of the
   * verifier. What is refused is reported all the same, and carries no proof.
   */
  readonly force?: boolean;
}

/**
 * The rewrite that the plans ask for, and what is wrong with them.
 *
 * @param plans Well formed, as `readPlans` makes sure: known roles, usable names, one plan for each role.
 * @returns Every role that is not external, in the order of the protocol. A role whose plan has an error comes back as it
 *   was, in one component, unless forced; so the rewrite is of use only when no diagnostic is an error.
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
      const applied = applyPlan(protocol, role, plan, options.force === true);
      diagnostics.push(...applied.diagnostics);
      return applied.role;
    });
  return { rewrite: { roles }, diagnostics };
}

function applyPlan(
  protocol: Protocol,
  role: Role,
  plan: RequestedPlan,
  force: boolean,
): { readonly role: RewrittenRole; readonly diagnostics: readonly Diagnostic[] } {
  const resolved = resolveMoves(role, plan.components);
  const diagnostics = [
    ...plan.components.flatMap((component) => validateComponent(protocol, role, component)),
    ...resolved.diagnostics,
    ...nothingStays(role, resolved.components),
  ];
  const isMalformed = hasError(diagnostics);
  diagnostics.push(...refuseForeignDecorators(protocol, role, plan));
  if (isMalformed || (hasError(diagnostics) && !force)) return { role: unrewritten(role), diagnostics };

  const moving = resolved.components.filter(({ request }) => request.moves !== undefined);
  let drafts: readonly Draft[] = [stayingDraft(role, resolved.components), ...moving.map(movingDraft)];
  // What is about a field leaves all handlers, in whatever component they are; then the components are told apart.
  let pending = moving.toSorted((a, b) => Number(b.fields.length > 0) - Number(a.fields.length > 0));
  while (pending.length > 0) {
    const { component, taken } = takeNext(protocol, role, drafts, pending, force);
    diagnostics.push(...taken.diagnostics);
    drafts = taken.drafts;
    // What others would come to depends on it.
    if (component.fields.length > 0 && hasError(taken.diagnostics) && !force) break;
    pending = pending.filter((one) => one !== component);
  }

  const named = nameForwards(
    role,
    drafts.filter(({ handlers, forwarded }) => handlers.length + forwarded.length > 0 || drafts.length === 1),
  );
  const built = named.map(({ draft, forwards }): Component => {
    const spread =
      draft.isRefused && !force ? NOT_PARTITIONED : partitionComponent(protocol, role, draft, forwards, force);
    diagnostics.push(...spread.diagnostics);
    const { name, handlers, parks, proofs } = draft;
    const component = { role: role.name, name, handlers, forwards, partitioning: spread.partitioning };
    return {
      ...component,
      ...(Object.keys(parks).length === 0 ? {} : { parks }),
      proofs: [...proofs, ...spread.proofs],
    };
  });
  const components = nameCoordinators(built);
  diagnostics.push(...checkPartitionedSequence(protocol, role, plan, components));
  diagnostics.push(...checkStartupDurability(protocol, role, components));
  if (!hasError(diagnostics)) diagnostics.push(...checkSequenceChains(protocol, role, components));
  const refused = hasError(diagnostics) && !force;
  return {
    role: refused ? unrewritten(role) : { role: role.name, components: planOrder(plan, components) },
    diagnostics,
  };
}

interface Next {
  readonly component: ResolvedComponent;
  readonly taken: ReturnType<typeof decoupleComponent>;
}

/**
 * The first component that can be decided now. One that would forward to a component which is not decided itself has to wait: whether
 * that one can be told apart depends on what it is told.
 */
function takeNext(
  protocol: Protocol,
  role: Role,
  drafts: readonly Draft[],
  pending: readonly ResolvedComponent[],
  force: boolean,
): Next {
  const waiting: (Next & { readonly told: string })[] = [];
  for (const component of pending) {
    const taken = decoupleComponent(protocol, role, drafts, component, force);
    const told = taken.drafts.find(({ isDecided, forwarded }) => !isDecided && forwarded.length > 0);
    if (told === undefined) return { component, taken };
    waiting.push({ component, taken, told: told.name });
  }
  const [first] = waiting;
  if (first === undefined) throw new Error("No component is left to be decided.");
  const { component, taken, told } = first;
  return { component, taken: { ...taken, diagnostics: [refuseNeither(role, component, told)] } };
}

function refuseNeither(role: Role, { request, handlers }: ResolvedComponent, other: string): Diagnostic {
  return createDiagnostic(
    "RVN216",
    `\`${request.name}\` and \`${other}\` use state in common, and the plan gives it to neither: each would forward to the other what it does to it.`,
    findHandler(role, handlers[0]?.handler ?? "")?.nameSpan ?? role.nameSpan,
    {
      related: [{ message: `The plan asks for \`${request.name}\` here.`, span: request.nameSpan }],
      scenario: [
        `A handler of \`${request.name}\` runs and changes what is in common; \`${other}\` has not heard of it.`,
        `A handler of \`${other}\` runs, and finds it as it was.`,
      ],
      help: `Name the field that they share in \`moves\` of one of them.`,
    },
  );
}

/** No two components of a role have one name, and coordinators are components. */
function nameCoordinators(components: readonly Component[]): readonly Component[] {
  const taken = new Set(components.map(({ name }) => name));
  return components.map((component) => {
    const { partitioning } = component;
    if (partitioning?.replication === undefined) return component;
    const wanted = partitioning.replication.coordinator;
    const coordinator = freshName(taken.has(wanted) ? `${component.name}Coordinator` : wanted, taken);
    taken.add(coordinator);
    return {
      ...component,
      partitioning: { ...partitioning, replication: { ...partitioning.replication, coordinator } },
    };
  });
}

function nothingStays(role: Role, components: readonly ResolvedComponent[]): readonly Diagnostic[] {
  const staying = stayingDraft(role, components);
  if (staying.request === undefined || staying.handlers.length > 0 || role.handlers.length === 0) return [];
  const message = `Nothing stays in \`${staying.name}\`: the plan moves every handler of \`${role.name}\` elsewhere.`;
  return [createDiagnostic("RVN456", message, staying.request.nameSpan)];
}

function unrewritten(role: Role): RewrittenRole {
  const handlers = role.handlers.map(({ name }) => name);
  return {
    role: role.name,
    components: [{ role: role.name, name: "main", handlers, forwards: [], partitioning: undefined, proofs: [] }],
  };
}

/** As the plan lists them; what stays comes first when it does not. */
function planOrder(plan: RequestedPlan, components: readonly Component[]): readonly Component[] {
  const position = (name: string): number => plan.components.findIndex((component) => component.name === name);
  return components.toSorted((a, b) => position(a.name) - position(b.name));
}

function hasError(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some(({ severity }) => severity === "error");
}
