/** Refactorings that add a step to the plan for the role or handler under the cursor. Only safe steps are offered. */
import { Node, type SourceFile } from "ts-morph";
import { withLineEndings, applyEdits } from "../../diagnostics/applyEdits.ts";
import { type Edit, type Fix, isError } from "../../diagnostics/diagnostic.ts";
import { indented } from "../../diagnostics/renderText.ts";
import { defaultEnding, specifierOf } from "../../emit/text/specifiers.ts";
import { addsNoError, isOfLanguage } from "../../fixes/checkFix.ts";
import { PLAN_FILE } from "../../frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { spanOf, startOfFile, spanAfter, spanBetween } from "../../frontend/syntax/source/spanOf.ts";
import { textsOf, withEdits } from "../../frontend/project/withEdits.ts";
import { declarationsIn, predictedFunctions } from "../../model/predictor.ts";
import { printImportOf, type Role } from "../../model/protocol.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";
import type { Span } from "../../model/span.ts";
import type { CompileOptions } from "../../compileOptions.ts";
import type { CompileResult } from "../../compileResult.ts";
import { compileProject, withOutput } from "../../pipeline.ts";
import { isOpen, STEP_PARTITIONS, type Step } from "../../planner/steps.ts";
import { planOf, stageSteps, tryNextSteps } from "./nextSteps.ts";
import { printClause, printOptions } from "../../describe/printPlan.ts";

/** Each refactoring costs a compilation. */
const MAX_OFFERED = 4;

/** Lists the steps at `offset` that the rules accept, even if the plans of other roles are refused. */
export function planSteps(
  open: OpenProject,
  result: CompileResult,
  file: string,
  offset: number,
  options: CompileOptions,
): readonly Fix[] {
  const isHere = (span: Span | undefined): boolean => span?.file === file && span.start <= offset && offset <= span.end;
  const role = result.protocol.roles.find(
    (candidate) =>
      !candidate.external && [candidate, ...subjectsIn(candidate)].some(({ nameSpan }) => isHere(nameSpan)),
  );
  if (role === undefined) return [];
  const plan = planOf(result.plans, role);
  const fixes: Fix[] = [];
  for (const step of stageSteps(role, plan).flat()) {
    const fix = isHere(subjectOf(role, step)?.nameSpan) && proveStep(open, result, role, step, options);
    if (fix) return [fix];
  }
  for (const { step, component } of tryNextSteps(result.protocol, role, plan, (next) =>
    isHere(subjectOf(role, next)?.nameSpan),
  )) {
    const fix = component && proveStep(open, result, role, step, options);
    if (fix !== undefined && fixes.push(fix) === MAX_OFFERED) break;
  }
  return fixes;
}

/** Returns the edits of a step, if the protocol builds with them. */
export function proveStep(
  open: OpenProject,
  result: CompileResult,
  role: Role,
  step: Step,
  options: CompileOptions,
): Fix | undefined {
  // A language error invalidates the analysis of every role, and therefore every proof.
  if (result.diagnostics.some((diagnostic) => isError(diagnostic) && isOfLanguage(diagnostic))) return undefined;
  // A lens may date from before the role became a service.
  if (role.isService === true) return undefined;
  const plan = result.plans.find((requested) => requested.role === role.name);
  const edits = isOpen(step, plan) ? editsFor(open, role, plan, step) : [];
  const fix = withLineEndings({ title: `Plan: ${describeStep(role, step)}`, edits }, textsOf(open));
  if (edits.length === 0) return undefined;
  const edited = withStep(open, fix.edits);
  const after = compileProject(edited, { ...options, emit: false });
  if (!isApplied(after, role, step) || !addsNoError(result.diagnostics, after.diagnostics, fix.edits)) return undefined;
  // Clear the errors of other plans, which would otherwise skip the check of this step's output.
  return withOutput(edited, { ...after, diagnostics: [] }, options).diagnostics.some(isError) ? undefined : fix;
}

/** Returns a phrase in the imperative, such as `split collector into 3 partitions`. */
export function describeStep(role: Role, step: Step): string {
  if (step.kind === "partition") {
    const subject = step.component === "main" ? role.name : step.component;
    return `split ${subject} into ${String(STEP_PARTITIONS)} partitions${step.by === undefined ? "" : ` by ${step.by}`}`;
  }
  if (step.kind === "ahead") return `compute ${predictedFunctions(step.ahead).join(", ")} in front of ${role.name}`;
  const place = step.kind === "add" ? step.component : "a separate component";
  return `move ${step.moves.join(", ")} to ${place}${step.hold === true ? ", with hold" : ""}`;
}

/** Returns the role, handler, stage or field at whose name a step is offered. */
export function subjectOf(role: Role, { subject }: Step): { readonly nameSpan: Span } | undefined {
  return subject === "" ? role : subjectsIn(role).find(({ name }) => name === subject);
}

function subjectsIn(role: Role): readonly { readonly name: string; readonly nameSpan: Span }[] {
  return [...role.handlers, ...(role.inlinedStages ?? []), ...role.fields];
}

/**
 * Tests whether the step took effect. A role with any refused step compiles to a single unpartitioned `main` component.
 */
function isApplied({ rewrite }: CompileResult, role: Role, step: Step): boolean {
  const components = rewrite.roles.find((rewritten) => rewritten.role === role.name)?.components ?? [];
  return components.some(
    ({ name, partitioning }) => name === step.component && (step.kind !== "partition" || partitioning !== undefined),
  );
}

/** Applies the edits of a step, which may create the plan file. */
function withStep(open: OpenProject, edits: readonly Edit[]): OpenProject {
  if (open.plan !== undefined) return withEdits(open, edits);
  return open.withTexts(new Map([[`${open.folder}/${PLAN_FILE}`, applyEdits("", edits)]]));
}

function editsFor(open: OpenProject, role: Role, plan: RequestedPlan | undefined, step: Step): readonly Edit[] {
  const options = printOptions({ ...step, name: step.component, ...(!("moves" in step) && { into: STEP_PARTITIONS }) });
  const moves = "moves" in step ? step.moves.map((move) => JSON.stringify(move)).join(", ") : "";
  const entry = `${step.component}: { ${options} },`;
  const own = plan?.components.find(({ name }) => name === step.component);
  if (own?.span !== undefined && open.plan !== undefined) {
    const last = step.kind === "add" ? own.moves?.at(-1)?.span : undefined;
    if (last !== undefined) return [{ span: endOfSpan(last), newText: `, ${moves}` }];
    return addProperty(
      open,
      open.plan.getDescendantAtStartWithWidth(own.span.start, own.span.end - own.span.start),
      `${options},`,
    );
  }
  if (open.plan === undefined) {
    const start = startOfFile(relativePath(open.root, `${open.folder}/${PLAN_FILE}`));
    const own = `import { ${printImportOf(role)} } from ${JSON.stringify(specifierOfFile(open, role.file))};`;
    const from = [own, ...importsFor(open, step)].join("\n");
    return [
      { span: start, newText: `import { plan } from "riven";\n${from}\n\nexport default ${planCall(role, entry)};\n` },
    ];
  }
  const start = open.plan.getImportDeclarations().at(-1)?.getStart() ?? 0;
  const lines = importsFor(open, step).map((line) => `${line}\n`);
  const place = spanBetween(open.plan, start, start, open.root);
  const imports = lines.length === 0 ? [] : [{ span: place, newText: lines.join("") }];
  if (plan === undefined) return [...imports, ...addPlan(open, open.plan, role, entry)];
  const call = open.plan.getDescendantAtStartWithWidth(plan.span.start, plan.span.end - plan.span.start);
  return Node.isCallExpression(call) ? [...imports, ...addProperty(open, call.getArguments()[1], entry)] : [];
}

/** Lists the import statements that the predictors of a step need, and that the plan lacks. */
function importsFor(open: OpenProject, step: Step): readonly string[] {
  const used = step.kind === "ahead" ? declarationsIn(step.ahead) : [];
  const lines = used
    .filter(({ name }) => open.plan?.getLocal(name) === undefined)
    .map((name) => `import { ${printClause(name)} } from ${JSON.stringify(specifierOfFile(open, name.file))};`);
  return [...new Set(lines)];
}

function planCall({ name }: Role, entry: string): string {
  return `plan(${name}, {\n  ${entry}\n})`;
}

/** @param entry The text of a property, with a trailing comma. */
function addProperty(open: OpenProject, object: Node | undefined, entry: string): readonly Edit[] {
  if (!Node.isObjectLiteralExpression(object)) return [];
  const last = object.getProperties().at(-1);
  if (last === undefined) return [{ span: spanOf(object, open.root), newText: `{ ${entry.slice(0, -1)} }` }];
  const { line, column } = spanOf(last, open.root);
  const separator = line === spanOf(object, open.root).line ? " " : `\n${" ".repeat(column - 1)}`;
  return [{ span: spanAfter(last, open.root), newText: `,${separator}${entry.slice(0, -1)}` }];
}

/** Appends a plan for a role that has none. */
function addPlan(open: OpenProject, file: SourceFile, role: Role, entry: string): readonly Edit[] {
  const exported = file.getExportAssignment((assignment) => !assignment.isExportEquals())?.getExpression();
  if (exported === undefined) return [];
  const text = planCall(role, entry);
  return [...importRole(open, file, role), ...placed(exported, text, open.root)];
}

function placed(exported: Node, text: string, root: string): readonly Edit[] {
  if (!Node.isArrayLiteralExpression(exported)) {
    const span = spanOf(exported, root);
    return [{ span, newText: `[\n${indented(exported.getText(), "  ")},\n${indented(text, "  ")},\n]` }];
  }
  const last = exported.getElements().at(-1);
  if (last === undefined) return [{ span: spanOf(exported, root), newText: `[\n${indented(text, "  ")},\n]` }];
  return [{ span: spanAfter(last, root), newText: `,\n${indented(text, "  ")}` }];
}

/** Imports the role's class into the plan file, unless it is already imported. */
function importRole(open: OpenProject, file: SourceFile, role: Role): readonly Edit[] {
  const specifier = specifierOfFile(open, role.file);
  const imports = file.getImportDeclarations();
  const locals = imports.flatMap((declaration) => [
    declaration.getDefaultImport()?.getText(),
    ...declaration.getNamedImports().map((named) => named.compilerNode.name.text),
  ]);
  if (locals.includes(role.name)) return [];
  const same = imports.find(
    (declaration) => declaration.getModuleSpecifierValue() === specifier && !declaration.isTypeOnly(),
  );
  const last = same?.getNamedImports().at(-1);
  if (last !== undefined) return [{ span: spanAfter(last, open.root), newText: `, ${printImportOf(role)}` }];
  const line = `import { ${printImportOf(role)} } from ${JSON.stringify(specifier)};`;
  const before = imports.at(-1);
  if (before === undefined) return [{ span: spanBetween(file, 0, 0, open.root), newText: `${line}\n` }];
  return [{ span: spanAfter(before, open.root), newText: `\n${line}` }];
}

/** Returns the import specifier of a module, with an extension that the project's compiler accepts. */
function specifierOfFile(open: OpenProject, file: string): string {
  const ending = defaultEnding(open.program.getCompilerOptions(), open.plan);
  return specifierOf(file, relativePath(open.root, open.folder), ending);
}

function endOfSpan({ end, endLine, endColumn, ...rest }: Span): Span {
  return { ...rest, start: end, end, line: endLine, column: endColumn, endLine, endColumn };
}
