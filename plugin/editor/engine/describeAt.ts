/** Builds the Markdown hover for a role, handler or field. */
import { describeField, describeHandler } from "../../describe/describeRoles.ts";
import { describePlan, type PlannedComponent } from "../../describe/describePlan.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Field, Handler, Role } from "../../model/protocol.ts";
import { type Span, contains } from "../../model/span.ts";
import type { CompileResult } from "../../pipeline.ts";
import type { KeyOptions, RoleRewrites } from "../../planner/inferRewrites.ts";
import { keysOf, ownComponentOf } from "./ownComponent.ts";
import { marksOf } from "./planMarks.ts";

export interface Hover {
  readonly span: Span;
  readonly markdown: string;
}

/** Keeps the hover small. */
const REASONS_SHOWN = 3;

export function describeAt(
  result: CompileResult,
  file: string,
  offset: number,
  explore: (role: Role) => RoleRewrites,
): Hover | undefined {
  const isHere = (span: Span): boolean => span.file === file && span.start <= offset && offset <= span.end;
  for (const role of result.protocol.roles) {
    const planned = describePlan(result.rewrite).find((one) => one.role === role.name)?.components ?? [];
    const toHover = (span: Span, parts: readonly string[]): Hover => ({
      span,
      markdown: parts.filter((part) => part !== "").join("\n\n"),
    });
    // The search for alternatives takes seconds on a large role, and says nothing useful about code that the plan has placed.
    const refusal = describeRefusal(result, role);
    const rewrites = (): RoleRewrites | undefined =>
      refusal === "" && planned.length === 0 ? explore(role) : undefined;
    if (isHere(role.nameSpan)) {
      return toHover(
        role.nameSpan,
        role.external ? [describeExternal(role)] : refusal === "" ? aboutRole(role, planned, rewrites()) : [refusal],
      );
    }
    const handler = role.handlers.find(({ nameSpan }) => isHere(nameSpan));
    if (handler !== undefined) {
      const about = role.external ? [signature(handler)] : [refusal, ...aboutHandler(handler, planned, rewrites())];
      return toHover(handler.nameSpan, about);
    }
    const field = role.fields.find(({ nameSpan }) => isHere(nameSpan));
    if (field !== undefined) return toHover(field.nameSpan, [refusal, ...aboutField(field, role, planned, rewrites())]);
  }
  return undefined;
}

/** Returns "" unless the plan for the role is refused. */
function describeRefusal({ plans, diagnostics }: CompileResult, { name }: Role): string {
  const plan = plans.find(({ role }) => role === name);
  const refusals = diagnostics.filter(
    (one) =>
      one.severity === "error" && plan !== undefined && marksOf(one, [plan]).some((span) => contains(plan.span, span)),
  );
  return refusals.length === 0 ? "" : `The plan for **${name}** is refused:\n${reasons(refusals)}`;
}

function describeExternal({ name }: Role): string {
  return `**${name}** is external. The messages that it sends and receives are the system's observable behaviour.`;
}

function aboutRole(
  { name }: Role,
  planned: readonly PlannedComponent[],
  rewrites: RoleRewrites | undefined,
): readonly string[] {
  const components = planned.map(
    (component) => `- ${printComponent(component)}: ${[...component.handlers, ...component.forwards].join("; ")}`,
  );
  const plan = components.length === 0 ? `**${name}** runs as written.` : `Plan for **${name}**:`;
  return [plan, components.join("\n"), rewrites === undefined ? "" : keys(rewrites.keys)];
}

function aboutHandler(
  handler: Handler,
  planned: readonly PlannedComponent[],
  rewrites: RoleRewrites | undefined,
): readonly string[] {
  const { reads, writes, sends, opaque } = describeHandler(handler, (file) => file);
  const home = planned.find(({ handlers }) => handlers.includes(handler.name));
  return [
    home === undefined ? "" : `Runs in ${printComponent(home)}. ${proofs(home)}`,
    signature(handler),
    [...list("reads", reads), ...list("writes", writes), ...list("sends", sends)].join("\n"),
    ...opaque.map((why) => `Opaque to the analysis: ${why}`),
    ...(rewrites === undefined ? [] : [own(rewrites, handler.name), keys(keysOf(rewrites, handler.name))]),
  ];
}

function aboutField(
  field: Field,
  role: Role,
  planned: readonly PlannedComponent[],
  rewrites: RoleRewrites | undefined,
): readonly string[] {
  const users = role.handlers.filter(({ body }) =>
    [...(body?.reads ?? []), ...(body?.effects ?? [])].some(
      (access) => "cell" in access && access.cell.field === field.name,
    ),
  );
  const names = users.map(({ name }) => name);
  const homes = planned.filter(({ handlers }) => handlers.some((name) => names.includes(name)));
  const alone = rewrites?.fields.find((option) => option.field === field.name);
  return [
    code(`${field.name}: ${describeField(field).is}`),
    names.length === 0 ? "No handler uses it." : `Used by ${names.join(", ")}.`,
    ...homes.map(
      (home) =>
        `Stored in ${printComponent(home)}${home.replicatedFields.includes(field.name) ? ", replicated in every partition" : ""}.`,
    ),
    ...(alone?.proof === undefined
      ? []
      : [`Can move to a separate component: *${alone.proof.rule}*. ${alone.proof.statement}`]),
    ...(alone === undefined || alone.refusals.length === 0
      ? []
      : [`Cannot move to a separate component:`, reasons(alone.refusals)]),
  ];
}

function signature(handler: Handler): string {
  return code(describeHandler(handler, (file) => file).signature);
}

function own(rewrites: RoleRewrites, handler: string): string {
  const found = ownComponentOf(rewrites, handler);
  switch (found.kind) {
    case "alone":
      return "";
    case "legal": {
      const along = found.with.length === 0 ? "" : ` together with ${found.with.join(", ")}`;
      return `Can move to a separate component${along}: *${found.rule}*. ${found.statement}`;
    }
    case "refused":
      return `Cannot move to a separate component:\n${reasons(found.refusals)}`;
  }
}

function keys({ legal, refused }: KeyOptions): string {
  const can = legal.map(
    ({ by, proof, chosen }) => `- by \`${by}\` (${proof.rule}${chosen && legal.length > 1 ? ", the default" : ""})`,
  );
  if (can.length > 0) return `Can be partitioned:\n${can.join("\n")}`;
  const why = refused[0]?.refusals ?? [];
  return why.length === 0 ? "" : `Cannot be partitioned:\n${reasons(why)}`;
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
