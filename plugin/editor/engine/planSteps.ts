/** Refactorings that add a step to the plan for the role or handler under the cursor. Only safe steps are offered. */
import { Node, type SourceFile } from "ts-morph";
import { withLineEndings } from "../../diagnostics/applyEdits.ts";
import { catalog } from "../../diagnostics/catalog.ts";
import type { Edit, Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import { defaultEnding, specifierOf } from "../../emit/text/specifiers.ts";
import { addsNoError } from "../../fixes/checkFix.ts";
import { PLAN_FILE } from "../../frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { spanOf } from "../../frontend/syntax/source/spanOf.ts";
import { textsOf, withEdits } from "../../frontend/project/withEdits.ts";
import { withTexts } from "../../frontend/project/withTexts.ts";
import type { Role } from "../../model/protocol.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";
import type { Span } from "../../model/span.ts";
import { compileProject, withOutput, type CompileOptions, type CompileResult } from "../../pipeline.ts";

interface Step {
  readonly title: string;
  readonly component: string;
  /** The source text of the component's entry in the plan. */
  readonly request: string;
}

/** Lists the steps at `offset` that the rules accept, even if the plans of other roles are refused. */
export function planSteps(
  open: OpenProject,
  result: CompileResult,
  file: string,
  offset: number,
  options: CompileOptions,
): readonly Fix[] {
  // A language error invalidates the analysis of every role, and therefore every proof.
  if (result.diagnostics.some((diagnostic) => isError(diagnostic) && catalog[diagnostic.code].group === "language"))
    return [];
  const isHere = (span: Span): boolean => span.file === file && span.start <= offset && offset <= span.end;
  const role = result.protocol.roles.find(
    (one) => !one.external && [one, ...one.handlers].some(({ nameSpan }) => isHere(nameSpan)),
  );
  if (role === undefined) return [];
  const plan = result.plans.find((one) => one.role === role.name);
  const handler = role.handlers.find(({ nameSpan }) => isHere(nameSpan))?.name;
  return steps(role, handler, plan).flatMap((step) => {
    const fix = withLineEndings({ title: step.title, edits: editsFor(open, role, plan, step) }, textsOf(open));
    const isProven = (edited: OpenProject): boolean => {
      const after = compileProject(edited, { ...options, emit: false });
      if (!isApplied(after, role, step) || !addsNoError(result.diagnostics, after.diagnostics, fix.edits)) return false;
      // Clear the errors of other plans, which would otherwise skip the check of this step's output.
      return !withOutput(edited, { ...after, diagnostics: [] }, options).diagnostics.some(isError);
    };
    return fix.edits.length > 0 && compiledWith(open, fix.edits, isProven) ? [fix] : [];
  });
}

/**
 * Tests whether the step took effect. A role with any refused step compiles to a single unpartitioned `main` component.
 */
function isApplied({ rewrite }: CompileResult, role: Role, step: Step): boolean {
  const components = rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
  return components.some(
    ({ name, partitioning }) => name === step.component && (name !== "main" || partitioning !== undefined),
  );
}

function isError({ severity }: Diagnostic): boolean {
  return severity === "error";
}

function steps(role: Role, handler: string | undefined, plan: RequestedPlan | undefined): readonly Step[] {
  const components = plan?.components ?? [];
  if (handler === undefined) {
    if (components.some(({ name }) => name === "main")) return [];
    return [{ title: `Plan: split ${role.name} into 3 partitions`, component: "main", request: "{ into: 3 }" }];
  }
  const isMoved = components.some(({ moves }) => moves?.some(({ text }) => text.trim() === handler) === true);
  if (isMoved || role.handlers.length < 2) return [];
  const taken = new Set(["main", ...components.map(({ name }) => name)]);
  const component = taken.has(handler) ? `${handler}Component` : handler;
  const request = `{ moves: [${JSON.stringify(handler)}] }`;
  return [{ title: `Plan: move ${handler} to a separate component`, component, request }];
}

/** Compiles the project with the edits applied, creating the plan file in memory if it does not exist. */
function compiledWith<T>(open: OpenProject, edits: readonly Edit[], compile: (open: OpenProject) => T): T {
  if (open.plan !== undefined) return withEdits(open, edits, compile);
  const text = edits.map(({ newText }) => newText).join("");
  return withTexts(open, new Map([[`${open.folder}/${PLAN_FILE}`, text]]), compile);
}

function editsFor(
  open: OpenProject,
  role: Role,
  plan: RequestedPlan | undefined,
  { component, request }: Step,
): readonly Edit[] {
  const entry = `${component}: ${request},`;
  if (open.plan === undefined) {
    const start = { file: relativePath(open.root, `${open.folder}/${PLAN_FILE}`), ...BEGINNING };
    const from = `import { ${role.name} } from ${JSON.stringify(specifierOfRole(open, role))};`;
    return [
      { span: start, newText: `import { plan } from "riven";\n${from}\n\nexport default ${planCall(role, entry)};\n` },
    ];
  }
  return plan === undefined ? addPlan(open, open.plan, role, entry) : addComponent(open, open.plan, plan, entry);
}

const BEGINNING = { start: 0, end: 0, line: 1, column: 1, endLine: 1, endColumn: 1 };

function planCall({ name }: Role, entry: string): string {
  return `plan(${name}, {\n  ${entry}\n})`;
}

/** Appends a component to a role's existing plan. */
function addComponent(open: OpenProject, file: SourceFile, plan: RequestedPlan, entry: string): readonly Edit[] {
  const call = file
    .getDescendants()
    .find((node) => Node.isCallExpression(node) && spanOf(node, open.root).start === plan.span.start);
  const components = Node.isCallExpression(call) ? call.getArguments()[1] : undefined;
  if (!Node.isObjectLiteralExpression(components)) return [];
  const last = components.getProperties().at(-1);
  if (last === undefined) return [{ span: spanOf(components, open.root), newText: `{ ${entry.slice(0, -1)} }` }];
  const indent = " ".repeat(last.getStart() - last.getStartLinePos());
  const separator = last.getStartLineNumber() === components.getStartLineNumber() ? " " : `\n${indent}`;
  return [{ span: endOf(last, open.root), newText: `,${separator}${entry.slice(0, -1)}` }];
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
    return [{ span, newText: `[\n${indented(exported.getText())},\n${indented(text)},\n]` }];
  }
  const last = exported.getElements().at(-1);
  if (last === undefined) return [{ span: spanOf(exported, root), newText: `[\n${indented(text)},\n]` }];
  return [{ span: endOf(last, root), newText: `,\n${indented(text)}` }];
}

function indented(text: string): string {
  return text.replace(/^(?=.)/gm, "  ");
}

/** Imports the role's class into the plan file, unless it is already imported. */
function importRole(open: OpenProject, file: SourceFile, role: Role): readonly Edit[] {
  const specifier = specifierOfRole(open, role);
  const imports = file.getImportDeclarations();
  if (imports.some((one) => one.getNamedImports().some((named) => named.getName() === role.name))) return [];
  const same = imports.find((one) => one.getModuleSpecifierValue() === specifier && !one.isTypeOnly());
  const last = same?.getNamedImports().at(-1);
  if (last !== undefined) return [{ span: endOf(last, open.root), newText: `, ${role.name}` }];
  const line = `import { ${role.name} } from ${JSON.stringify(specifier)};`;
  const before = imports.at(-1);
  if (before === undefined) return [{ span: { ...spanOf(file, open.root), ...BEGINNING }, newText: `${line}\n` }];
  return [{ span: endOf(before, open.root), newText: `\n${line}` }];
}

/** Returns the import specifier of a role's module, with an extension that the project's compiler accepts. */
function specifierOfRole(open: OpenProject, role: Role): string {
  const ending = defaultEnding(open.project.getProgram().compilerObject.getCompilerOptions(), open.plan);
  return specifierOf(`${open.root}/${role.file}`, open.folder, ending);
}

function endOf(node: Node, root: string): Span {
  const { end, endLine, endColumn, ...rest } = spanOf(node, root);
  return { ...rest, start: end, end, line: endLine, column: endColumn, endLine, endColumn };
}
