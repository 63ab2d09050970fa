/** Builds the Markdown hover for a role, handler, stage or field. */
import { describeField, describeHandler } from "../../describe/describeRoles.ts";
import { describePlan, type PlannedComponent } from "../../describe/describePlan.ts";
import { describePlain } from "../../describe/describeServices.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { componentOf } from "../../model/component.ts";
import type { Field, Handler, Role } from "../../model/protocol.ts";
import { provedAmong } from "../../model/serviceVerdict.ts";
import type { Span } from "../../model/span.ts";
import type { CompileResult } from "../../compileResult.ts";
import type { Step } from "../../planner/steps.ts";
import { planOf, tryNextSteps } from "./nextSteps.ts";
import { refusalsOfPlan } from "./planMarks.ts";

export interface Hover {
  readonly span: Span;
  readonly markdown: string;
}

/** Keeps the hover small. */
const REASONS_SHOWN = 3;

export function describeAt(result: CompileResult, file: string, offset: number): Hover | undefined {
  const isHere = (span: Span): boolean => span.file === file && span.start <= offset && offset <= span.end;
  const plain = provedAmong(result.services).find(({ nameSpan }) => isHere(nameSpan));
  if (plain !== undefined) return { span: plain.nameSpan, markdown: describePlain(plain) };
  for (const role of result.protocol.roles) {
    const planned = describePlan(result.rewrite).find((summary) => summary.role === role.name)?.components ?? [];
    const components = result.rewrite.roles.find((rewritten) => rewritten.role === role.name)?.components ?? [];
    const ownerOf = (method: string): PlannedComponent | undefined =>
      planned.find(({ name }) => name === componentOf(components, method)?.name);
    const toHover = (span: Span, parts: readonly string[]): Hover => ({
      span,
      markdown: parts.filter((part) => part !== "").join("\n\n"),
    });
    const refusals = refusalsOfPlan(result, role);
    const refusal = refusals.length === 0 ? "" : `The plan for **${role.name}** is refused:\n${reasons(refusals)}`;
    // The lenses show what a plan could do next, so only a role without one has alternatives here.
    const next = (subject: string): string =>
      refusal === "" && planned.length === 0 ? describeNext(result, role, subject) : "";
    if (isHere(role.nameSpan)) {
      if (role.external) return toHover(role.nameSpan, [describeExternal(role)]);
      return toHover(role.nameSpan, refusal === "" ? [...aboutRole(role, planned), next("")] : [refusal]);
    }
    const handler = role.handlers.find(({ nameSpan }) => isHere(nameSpan));
    if (handler !== undefined) {
      const about = role.external
        ? [signature(handler)]
        : [refusal, ...aboutHandler(handler, ownerOf(handler.name)), next(handler.name)];
      return toHover(handler.nameSpan, about);
    }
    const stage = role.inlinedStages?.find(({ nameSpan }) => isHere(nameSpan));
    if (stage !== undefined) return toHover(stage.nameSpan, [refusal, aboutInlinedStage(stage.name)]);
    const field = role.fields.find(({ nameSpan }) => isHere(nameSpan));
    if (field !== undefined)
      return toHover(field.nameSpan, [refusal, ...aboutField(field, role, ownerOf), next(field.name)]);
  }
  return undefined;
}

/** Gives the verdict on partitioning a role, or on moving one of its handlers or fields. */
function describeNext({ protocol, plans }: CompileResult, role: Role, subject: string): string {
  const isWanted = (step: Step): boolean =>
    step.subject === subject && ("moves" in step ? step.moves.includes(subject) : step.kind === "partition");
  const action = subject === "" ? "be partitioned" : "move to a separate component";
  let refusals: readonly Diagnostic[] | undefined;
  for (const tried of tryNextSteps(protocol, role, planOf(plans, role), isWanted)) {
    const [proof] = tried.component?.proofs ?? [];
    const others = "moves" in tried.step ? tried.step.moves.filter((move) => move !== subject) : [];
    const along = others.length === 0 ? "" : ` together with ${others.join(", ")}`;
    if (proof !== undefined) return `Can ${action}${along}: *${proof.rule}*. ${proof.statement}`;
    refusals ??= tried.refusals;
  }
  return refusals === undefined || refusals.length === 0 ? "" : `Cannot ${action}:\n${reasons(refusals)}`;
}

function describeExternal({ name }: Role): string {
  return `**${name}** is external. The messages that it sends and receives are the system's observable behaviour.`;
}

function aboutRole({ name }: Role, planned: readonly PlannedComponent[]): readonly string[] {
  const components = planned.map(
    (component) => `- ${printComponent(component)}: ${[...component.handlers, ...component.forwards].join("; ")}`,
  );
  const plan = components.length === 0 ? `**${name}** runs as written.` : `Plan for **${name}**:`;
  return [plan, components.join("\n")];
}

function aboutInlinedStage(name: string): string {
  return `The stage **${name}** runs inside its callers, because no \`moves\` of the plan names it.`;
}

function aboutHandler(handler: Handler, owner: PlannedComponent | undefined): readonly string[] {
  const { reads, writes, sends, stages = [], opaque } = describeHandler(handler, (file) => file);
  return [
    owner === undefined ? "" : `Runs in ${printComponent(owner)}. ${proofs(owner)}`,
    signature(handler),
    [...list("reads", reads), ...list("writes", writes), ...list("sends", sends), ...list("calls stage", stages)].join(
      "\n",
    ),
    ...opaque.map((why) => `Opaque to the analysis: ${why}`),
  ];
}

function aboutField(
  field: Field,
  role: Role,
  ownerOf: (method: string) => PlannedComponent | undefined,
): readonly string[] {
  const users = role.handlers.filter(({ body }) =>
    [...(body?.reads ?? []), ...(body?.effects ?? [])].some(
      (access) => "cell" in access && access.cell.field === field.name,
    ),
  );
  const names = users.map(({ name }) => name);
  const withoutUsers = field.is.kind === "configuration" ? "No handler changes it." : "";
  const owners = [...new Set(names.flatMap((name) => ownerOf(name) ?? []))];
  return [
    code(`${field.name}: ${describeField(field).is}`),
    names.length === 0 ? withoutUsers : `Used by ${names.join(", ")}.`,
    ...owners.map(
      (owner) =>
        `Stored in ${printComponent(owner)}${owner.replicatedFields.includes(field.name) ? ", replicated in every partition" : ""}.`,
    ),
  ];
}

function signature(handler: Handler): string {
  return code(describeHandler(handler, (file) => file).signature);
}

function reasons(diagnostics: readonly Diagnostic[]): string {
  const distinct = [
    ...new Map(diagnostics.map((diagnostic) => [`${diagnostic.code} ${diagnostic.message}`, diagnostic])).values(),
  ];
  return distinct
    .slice(0, REASONS_SHOWN)
    .map(({ message, code: number, span }) => `- ${message} (${number}, line ${String(span.line)})`)
    .join("\n");
}

/** Names the rules. The inlay hint and `riven explain` have their proofs. */
function proofs({ proofs: steps }: PlannedComponent): string {
  return steps.length === 0 ? "" : `Proved by ${steps.map(({ rule }) => `*${rule}*`).join(" and ")}.`;
}

function printComponent({ name, partitions }: PlannedComponent): string {
  return partitions < 2 ? `**${name}**` : `**${name}** (${String(partitions)} partitions)`;
}

function list(title: string, entries: readonly string[]): readonly string[] {
  return entries.length === 0 ? [] : [`- ${title} ${entries.map((entry) => `\`${entry}\``).join(", ")}`];
}

function code(text: string): string {
  return `\`\`\`ts\n${text}\n\`\`\``;
}
