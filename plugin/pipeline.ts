/**
 * The compiler, as a straight line. Each pass is a plain function from plain data to plain data, in a file of its own
 * name; each can be looked at with `riven explain --after <pass>`. Nothing here throws for what a user wrote.
 */
import type { ProtocolSchema } from "../decorators/schema.ts";
import { join } from "node:path";
import { inferFootprints } from "./analysis/footprints/inferFootprints.ts";
import { inferKeysOfRoles } from "./analysis/keys/inferKeys.ts";
import { inferMessageFlow } from "./analysis/footprints/inferMessageFlow.ts";
import { inferRewrites, type RoleRewrites } from "./planner/inferRewrites.ts";
import { withLineEndings } from "./diagnostics/applyEdits.ts";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import { obeyComments } from "./diagnostics/disabling/obeyComments.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import { checkEmitted } from "./emit/checkEmitted.ts";
import { EmissionError } from "./emit/emissionError.ts";
import { emitComponents } from "./emit/emitComponents.ts";
import type { EmittedFile } from "./emit/text/emittedFile.ts";
import { packageImports } from "./emit/packageImports.ts";
import { defaultEnding } from "./emit/text/specifiers.ts";
import { offerDisabling } from "./frontend/disabling/offerDisabling.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import { openProject, type OpenProject } from "./frontend/project/openProject.ts";
import { unreadableCode } from "./frontend/unreadableCode.ts";
import { findModule } from "./frontend/config/protocolFolder.ts";
import { readPlans, type PlansRead } from "./frontend/read/readPlans.ts";
import { readProtocol } from "./frontend/read/readProtocol.ts";
import { deriveSchema } from "./frontend/schema/deriveSchema.ts";
import { digestMessageTypes } from "./frontend/schema/digestMessageTypes.ts";
import { checkSenders } from "./frontend/schema/senders.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";
import { validateLanguage } from "./frontend/validate/validateLanguage.ts";
import { textsOf } from "./frontend/project/withEdits.ts";
import { offerFixes } from "./fixes/offerFixes.ts";
import type { Rewrite } from "./model/component.ts";
import type { Protocol } from "./model/protocol.ts";
import { contains } from "./model/span.ts";
import type { RequestedPlan } from "./model/requestedPlan.ts";
import { applyPlans } from "./planner/applyPlans.ts";
import { warnOfLostTimers } from "./rules/warnOfLostTimers.ts";

/** The passes, in order. */
export const PASSES = [
  "openProject",
  "readProtocol",
  "validateLanguage",
  "readPlans",
  "inferFootprints",
  "inferKeys",
  "inferMessageFlow",
  "inferRewrites",
  "applyPlans",
  "emitComponents",
  "checkEmitted",
] as const;

export type Pass = (typeof PASSES)[number];

/** Is told what each pass made, and how long it took, in milliseconds. */
export type Trace = (pass: Pass, made: unknown, milliseconds: number) => void;

export interface CompileOptions {
  readonly trace?: Trace;
  /** Is called before each pass; what it throws ends the compilation. For editors, where an edit makes it obsolete. */
  readonly beforePass?: (pass: Pass) => void;
  /** Emit the components and have TypeScript check them. Left out: true. */
  readonly emit?: boolean;
  /** Has TypeScript check the emitted components. @defaultValue true */
  readonly typeCheckOutput?: boolean;
  /** Find out what could be rewritten, plan or no plan. Left out: only when the passes are traced. */
  readonly explore?: boolean;
  /**
   * Look for changes that mend what is found, and attach those that do: each that is tried is compiled. Left out: only the
   * fixes that need no trying are there. Syntax trees of the opened project are rebuilt.
   */
  readonly fixes?: boolean;
  /**
   * For tests of the verifier only: build what the plan asks for in spite of refusals. No command offers this.
   */
  readonly forceUnsafe?: boolean;
}

export interface CompileResult {
  /** Absolute path of the project's root, which the files of diagnostics are relative to. */
  readonly root: string;
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  readonly protocol: Protocol;
  readonly plans: readonly RequestedPlan[];
  readonly rewrite: Rewrite;
  /** What could be rewritten, plan or no plan, and what could not and why; empty when nobody asked. */
  readonly exploration: readonly RoleRewrites[];
  readonly diagnostics: readonly Diagnostic[];
  /** The code does not parse or resolve. Then the diagnostics are TypeScript's errors, and nothing else here is reliable. */
  readonly isUnreadable: boolean;
  /** What `riven build` would write; empty when a diagnostic is an error. */
  readonly files: readonly EmittedFile[];
  /** The types at the protocol's boundaries. Absent when a diagnostic is an error or emission is off. */
  readonly schema?: ProtocolSchema;
}

/** Where the components of a protocol are written, beside it. */
export const OUTPUT_FOLDER = "rewritten";

/** Finds the module that exports the rewritten system of the protocol in a folder, or the path that it would have. */
export function outputIndex(folder: string, exists?: (path: string) => boolean): string {
  const output = join(folder, OUTPUT_FOLDER);
  return findModule(output, "index.ts", exists) ?? join(output, "index.ts");
}

/** Compiles the protocol in a folder. */
export function compile(folder: string, options: CompileOptions = {}): CompileResult {
  const timed = timer(options);
  const opened = timed("openProject", () => openProject(folder));
  if (opened.diagnostics !== undefined) return nothing(folder, opened.diagnostics);
  return compileProject(opened.project, options);
}

/** Compiles a protocol that is open already. */
export function compileProject(open: OpenProject, options: CompileOptions = {}): CompileResult {
  const result = runPasses(open, options);
  if (options.fixes !== true || result.diagnostics.length === 0) return result;
  const again = (edited: OpenProject): readonly Diagnostic[] => compileProject(edited).diagnostics;
  return { ...result, diagnostics: offerFixes(open, result.diagnostics, result, again) };
}

function runPasses(open: OpenProject, options: CompileOptions): CompileResult {
  const timed = timer(options);
  const protocol = timed("readProtocol", () => readProtocol(open));
  const language = timed("validateLanguage", () => validateLanguage(open));
  const requested = timed("readPlans", () => readPlans(open, roleDeclarations(open.sources)));
  if (options.trace !== undefined) {
    // The rules ask for these as they need them; here they are only made to be looked at.
    timed("inferFootprints", () => inferFootprints(protocol));
    timed("inferKeys", () => inferKeysOfRoles(protocol));
    timed("inferMessageFlow", () => inferMessageFlow(protocol));
  }
  const explore = options.explore ?? options.trace !== undefined;
  const exploration = explore ? timed("inferRewrites", () => inferRewrites(protocol)) : [];
  const applied = timed("applyPlans", () =>
    applyPlans(protocol, requested.plans, { force: options.forceUnsafe === true }),
  );
  const unreadable = unreadableCode(open, language);
  const isUnreadable = unreadable.length > 0;
  const diagnostics = isUnreadable
    ? unreadable
    : controlledBySource(open, [
        ...language,
        ...checkSenders(open, protocol),
        ...warnOfLostTimers(protocol),
        ...requested.diagnostics,
        ...applied.diagnostics.filter((one) => !isSaidAlready(one, language) && !isGuessed(one, requested)),
      ]);
  const result: CompileResult = {
    root: open.root,
    folder: open.folder,
    protocol,
    plans: requested.plans,
    rewrite: applied.rewrite,
    exploration: isUnreadable ? [] : exploration,
    diagnostics,
    isUnreadable,
    files: [],
  };
  return options.emit === false ? result : withOutput(open, result, options);
}

/** Adds what `riven build` would write, or what is in its way. There is nothing to add to errors. */
export function withOutput(open: OpenProject, result: CompileResult, options: CompileOptions = {}): CompileResult {
  const { protocol, plans, rewrite, diagnostics } = result;
  const refused = diagnostics.some((diagnostic) => diagnostic.severity === "error") && options.forceUnsafe !== true;
  if (refused) return result;
  const schema = deriveSchema(open, protocol);
  // Without a plan the output only carries the schema. It imports no role, so roles need not be exported.
  const emitted = emit(open, protocol, plans.length === 0 ? { ...rewrite, roles: [] } : rewrite, schema, options);
  return { ...result, schema, diagnostics: [...diagnostics, ...emitted.diagnostics], files: emitted.files };
}

/** Without what comments disable, and with the offer to disable what is no error. Emission only ever reports errors. */
function controlledBySource(open: OpenProject, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const offered = diagnostics.map((diagnostic) => offerDisabling(open, diagnostic));
  const texts = textsOf(open);
  return obeyComments(offered, readDisablingComments(open, diagnostics)).map((diagnostic) => ({
    ...diagnostic,
    fixes: diagnostic.fixes.map((fix) => withLineEndings(fix, texts)),
  }));
}

/** What the language forbids is not followed either; saying so once, with the better reason, is enough. */
function isSaidAlready({ code, span }: Diagnostic, language: readonly Diagnostic[]): boolean {
  const isNotFollowed = code === "RVN212" || code === "RVN315";
  return (
    isNotFollowed &&
    language.some((one) => one.severity === "error" && (contains(span, one.span) || contains(one.span, span)))
  );
}

/** Of a component whose plan could not be read as a whole it is not known what it asks for. */
function isGuessed({ span, related }: Diagnostic, { plans, diagnostics }: PlansRead): boolean {
  const places = [span, ...related.map((one) => one.span)];
  const components = plans.flatMap((plan) => plan.components.flatMap((component) => component.span ?? []));
  return components
    .filter((component) => diagnostics.some((diagnostic) => contains(component, diagnostic.span)))
    .some((component) => places.some((place) => contains(component, place)));
}

type Timed = <T>(pass: Pass, run: () => T) => T;

function emit(
  open: OpenProject,
  protocol: Protocol,
  rewrite: Rewrite,
  schema: ProtocolSchema,
  options: CompileOptions,
): { readonly files: readonly EmittedFile[]; readonly diagnostics: readonly Diagnostic[] } {
  const timed = timer(options);
  const folder = relativePath(open.root, `${open.folder}/${OUTPUT_FOLDER}`);
  const ending = defaultEnding(open.project.getProgram().compilerObject.getCompilerOptions(), open.plan);
  const viaPackage = packageImports(open, folder);
  try {
    const files = timed("emitComponents", () =>
      emitComponents(protocol, rewrite, { folder, ending, viaPackage, schema, messages: digestMessageTypes(schema) }),
    );
    const skipsCheck = rewrite.roles.length === 0 || options.typeCheckOutput === false;
    const errors = skipsCheck ? [] : timed("checkEmitted", () => checkEmitted(open, files));
    if (errors.length === 0) return { files, diagnostics: [] };
    const diagnostics = errors.map((error) =>
      createDiagnostic(
        "RVN430",
        `the generated file \`${posix.basename(error.emitted.file)}\` would not type-check`,
        error.original ?? error.emitted,
        { label: `${error.message} (TS${String(error.code)})` },
      ),
    );
    return { files: [], diagnostics };
  } catch (error) {
    if (!(error instanceof EmissionError)) throw error;
    return { files: [], diagnostics: [createDiagnostic("RVN431", error.message, error.span, error.details)] };
  }
}

function timer({ trace, beforePass }: CompileOptions): Timed {
  return (pass, run) => {
    beforePass?.(pass);
    if (trace === undefined) return run();
    const start = performance.now();
    const made = run();
    trace(pass, made, performance.now() - start);
    return made;
  };
}

/** The result for what could not be opened. */
export function nothing(folder: string, diagnostics: readonly Diagnostic[]): CompileResult {
  return {
    root: folder,
    folder,
    protocol: { roles: [], modules: [] },
    plans: [],
    rewrite: { roles: [] },
    exploration: [],
    diagnostics,
    isUnreadable: false,
    files: [],
  };
}
