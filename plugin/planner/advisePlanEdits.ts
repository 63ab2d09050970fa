/** The help of a rule speaks of the code. An edit of the plan enters it only here, after the edited plan has been tried. */
import { basename } from "node:path";
import { accessesBy, usedFields } from "../analysis/footprints/inferFootprints.ts";
import { names } from "../analysis/quote.ts";
import { freshName } from "../analysis/slicing/freshNames.ts";
import { helpOf, isError, labelOf, type Diagnostic, type PlanEdit } from "../diagnostics/diagnostic.ts";
import { cached } from "../model/lookUp.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import { contains, isSameSpan } from "../model/span.ts";
import { memoise } from "../model/term.ts";
import { applyPlans } from "./applyPlans.ts";
import { refusedPartitioning } from "./legalKeys.ts";
import { STEP_PARTITIONS, withSharersOfState } from "./steps.ts";

/** The pages recommend these options widely, so an author should learn why a help does not. */
const OPTIONS: ReadonlyMap<PlanEdit["kind"], string> = new Map([
  ["hold", "hold: true"],
  ["any-order", 'order: "any"'],
]);

/**
 * Adds each edit of the plan that removes a refusal, and causes no other, to its help.
 *
 * @param before The verdicts on the unedited plans that the author sees.
 */
export function advisePlanEdits(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  before: readonly Diagnostic[],
  { planEdits = [], ...refusal }: Diagnostic,
): Diagnostic {
  const marked = [refusal, ...refusal.related].map(({ span }) => span);
  const plan = plans.find(({ span }) => marked.some((inner) => contains(span, inner)));
  if (plan === undefined) return refusal;
  const isOpen = (error: Diagnostic): boolean =>
    isSameRefusal(error, refusal) || !before.some((earlier) => isSameRefusal(earlier, error));
  const trials = [...planEdits, ...separationsFor(protocol, plans, refusal)].map((edit) => ({
    edit,
    remaining: errorsAfter(protocol, plan, edit).find(isOpen),
  }));
  const workingEdits = trials
    .filter(({ remaining }) => remaining === undefined)
    .map(({ edit }) => describe(plan, edit));
  const notes = trials.flatMap(({ edit, remaining }) => {
    const option = OPTIONS.get(edit.kind);
    const isReplaced = remaining !== undefined && !isSameRefusal(remaining, refusal);
    return option !== undefined && isReplaced ? notEnough(option, remaining) : [];
  });
  return {
    ...refusal,
    scenario: [...refusal.scenario, ...notes],
    help: workingEdits.length === 0 ? refusal.help : `${helpOf(refusal)} Or ${workingEdits.join(", or ")}.`,
  };
}

/** Words the refusal that remains with an option. */
export function notEnough(option: string, remaining: Diagnostic): string {
  const place = `${remaining.code} in ${basename(remaining.span.file)}:${String(remaining.span.line)}`;
  return `\`${option}\` would not be enough (${place}): ${labelOf(remaining)}.`;
}

/**
 * Proposes to move the code that blocks the partitioning of `main`, with all handlers that share its state, to a
 * component of its own.
 */
export function separationsFor(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  refusal: Diagnostic,
): readonly Extract<PlanEdit, { readonly kind: "separate" }>[] {
  const { plan, component } = refusedPartitioning(refusal, plans) ?? {};
  const role = plan && findRole(protocol, plan.role);
  if (plan === undefined || role === undefined) return [];
  const isMainOfPlanFile = plan.isService !== true && component?.moves === undefined;
  if (!isMainOfPlanFile) return [];
  const moved = withSharersOfState(role, blamedHandlers(role, refusal));
  const staying = role.handlers.filter((handler) => !moved.includes(handler));
  // Moving all state would leave nothing to partition.
  if (moved.length === 0 || usedFields(role, staying).length === 0) return [];
  const name = freshName("unpartitioned", new Set(plan.components.map((other) => other.name)));
  return [{ kind: "separate", component: name, moves: moved.map((handler) => handler.name) }];
}

function blamedHandlers(role: Role, { span }: Diagnostic): Role["handlers"] {
  const declared = role.fields.find(({ nameSpan }) => isSameSpan(nameSpan, span))?.name;
  return role.handlers.filter(
    (handler) =>
      contains(handler.span, span) ||
      accessesBy(role, handler.name).some((access) => contains(span, access.span) || access.cell.field === declared),
  );
}

/** Prints the entry of the plan that a separation adds. */
export function printSeparation({ component, moves }: Extract<PlanEdit, { readonly kind: "separate" }>): string {
  return `${component}: { moves: [${moves.map((name) => JSON.stringify(name)).join(", ")}] }`;
}

function isSameRefusal(first: Diagnostic, second: Diagnostic): boolean {
  return first.code === second.code && isSameSpan(first.span, second.span);
}

const trialsOf = memoise((_: Protocol) => memoise((__: RequestedPlan) => new Map<string, readonly Diagnostic[]>()));

function errorsAfter(protocol: Protocol, plan: RequestedPlan, edit: PlanEdit): readonly Diagnostic[] {
  return cached(trialsOf(protocol)(plan), JSON.stringify(edit), () =>
    applyPlans(protocol, [{ ...plan, components: edited(plan, edit) }]).diagnostics.filter(isError),
  );
}

function edited({ components, span }: RequestedPlan, edit: PlanEdit): readonly RequestedComponent[] {
  const change = (options: (own: RequestedComponent) => Partial<RequestedComponent>): readonly RequestedComponent[] =>
    components.map((own) => (own.name === edit.component ? { ...own, ...options(own) } : own));
  const requested = (moves: readonly string[]) => moves.map((text) => ({ text, span }));
  switch (edit.kind) {
    case "hold":
      return change(() => ({ hold: span }));
    case "any-order":
      return change(() => ({ order: span }));
    case "partition":
      return change(() => ({ into: { partitions: STEP_PARTITIONS, span } }));
    case "move":
      return change(({ moves = [] }) => ({ moves: [...moves, ...requested(edit.moves)] }));
    case "separate":
      return [
        ...components,
        { name: edit.component, nameSpan: span, moves: requested(edit.moves), by: undefined, into: undefined },
      ];
  }
}

function describe({ isService }: RequestedPlan, edit: PlanEdit): string {
  const place = isService === true ? "`@Service`" : `\`${edit.component}\` in the plan`;
  switch (edit.kind) {
    case "hold":
      return `add \`hold: true\` to ${place}`;
    case "any-order":
      return `add \`order: "any"\` to ${place} if any order will do`;
    case "partition":
      return `partition \`${edit.component}\` with \`into\``;
    case "move":
      return `add ${names(edit.moves)} to the \`moves\` of \`${edit.component}\``;
    case "separate":
      return `leave this code unpartitioned: add \`${printSeparation(edit)}\` to the plan`;
  }
}
