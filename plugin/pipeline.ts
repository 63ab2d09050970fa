/**
 * The compiler's passes, in order. Each pass is a function from data to data, in a file of the same name, and
 * `riven explain --after <pass>` prints its result. Errors in the user's code become diagnostics, never exceptions.
 */
import type { ProtocolSchema } from "../decorators/schema.ts";
import { basename, join } from "node:path";
import { inferRewrites, type RoleRewrites } from "./planner/inferRewrites.ts";
import { hintAtClockSkew } from "./planner/hintAtClockSkew.ts";
import { hintAtLoggedState } from "./planner/hintAtLoggedState.ts";
import { dropSinks } from "./analysis/footprints/dropSinks.ts";
import { withLineEndings } from "./diagnostics/applyEdits.ts";
import { followsFrom } from "./diagnostics/causes.ts";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import { applyDisablingComments } from "./diagnostics/disabling/applyDisablingComments.ts";
import { type Diagnostic, isError } from "./diagnostics/diagnostic.ts";
import { restoreNarrowing } from "./emit/restoreNarrowing.ts";
import { checkEmitted, type EmittedError } from "./emit/checkEmitted.ts";
import { EmissionError } from "./emit/emissionError.ts";
import { emitComponents } from "./emit/emitComponents.ts";
import type { EmittedFile } from "./emit/text/emittedFile.ts";
import { packageImports } from "./emit/packageImports.ts";
import { defaultEnding } from "./emit/text/specifiers.ts";
import { deepNesting } from "./frontend/deepNesting.ts";
import { offerDisabling } from "./frontend/disabling/offerDisabling.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import { rootOfDiagnostics, openProject, type OpenProject } from "./frontend/project/openProject.ts";
import { modulesReached } from "./frontend/project/modulesReached.ts";
import { firstTypeErrors, unreadableCode } from "./frontend/unreadableCode.ts";
import { offerIsolation, watchAnalysis } from "./frontend/offerIsolation.ts";
import { checkDurableData } from "./frontend/checkDurableData.ts";
import { warnOfOpaqueRoles } from "./frontend/warnOfOpaqueRoles.ts";
import { findModule } from "./frontend/config/protocolFolder.ts";
import { readPlans, type PlansRead } from "./frontend/read/readPlans.ts";
import { analyseProject, reuseAnalysis } from "./frontend/read/analyseRoles.ts";
import { requestedChange } from "./frontend/read/requestedChange.ts";
import { readProtocol } from "./frontend/read/readProtocol.ts";
import { deriveSchema } from "./frontend/schema/deriveSchema.ts";
import { digestMessageTypes } from "./frontend/schema/digestMessageTypes.ts";
import { checkSenders } from "./frontend/schema/senders.ts";
import { isProjectImport } from "./frontend/syntax/source/isProjectImport.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";
import { validateLanguage } from "./frontend/validate/validateLanguage.ts";
import { textsOf } from "./frontend/project/withEdits.ts";
import { isOfLanguage } from "./fixes/checkFix.ts";
import { offerFixes, withoutBrokenFixes } from "./fixes/offerFixes.ts";
import type { Rewrite } from "./model/component.ts";
import type { Handler, Protocol, Role } from "./model/protocol.ts";
import { contains } from "./model/span.ts";
import type { RequestedPlan } from "./model/requestedPlan.ts";
import { withWrittenPredictors } from "./planner/addFronts.ts";
import { applyWrittenPlans } from "./planner/applyPlans.ts";
import { warnOfLostTimers, warnOfSplitWrites, warnOfUnreachableRecovery } from "./rules/restartWarnings.ts";
import { warnOfComputedNaN } from "./rules/computedNaN.ts";
import { refuseReordering } from "./rules/messageOrder.ts";
import { relianceOf } from "./rules/reliance.ts";
import { refuseSeparatedRejections } from "./rules/separatedRejection.ts";
import { reviewPlans } from "./planner/reviewPlans.ts";
import { speakOfServices } from "./planner/speakOfServices.ts";
import { warnOfReordering } from "./warnOfReordering.ts";
import { hasKind } from "./model/reason.ts";

/** The names of the passes, in order. `inferRewrites` runs only with {@link CompileOptions.explore}. */
export const PASSES = [
  "openProject",
  "readProtocol",
  "validateLanguage",
  "readPlans",
  "inferRewrites",
  "applyPlans",
  "emitComponents",
  "checkEmitted",
] as const;

/** The name of a compiler pass. */
export type Pass = (typeof PASSES)[number];

/**
 * Receives the result of each pass and its duration in milliseconds. The shape of `result` is not a stable interface.
 */
export type PassObserver = (pass: Pass, result: unknown, milliseconds: number) => void;

/** Options of {@link compile}. */
export interface CompileOptions {
  /** Runs after each pass. */
  readonly trace?: PassObserver;
  /**
   * Runs between the steps of all work, including the tests of fixes. An editor throws from it to cancel obsolete work.
   */
  readonly checkCancelled?: () => void;
  /** Runs before each pass. */
  readonly beforePass?: (pass: Pass) => void;
  /**
   * Runs each time the analysis starts on a handler, with a name such as `Leader.vote`. It visits most handlers several
   * times.
   */
  readonly beforeHandler?: (name: string) => void;
  /** Receives help while the analysis is still running, if it is slow and an option of the plan may shorten it. */
  readonly whenSlow?: (help: string) => void;
  /** Runs before each compilation that tests a candidate fix. */
  readonly beforeFix?: () => void;
  /**
   * Generates the components in memory.
   *
   * @defaultValue true
   */
  readonly emit?: boolean;
  /**
   * The editor extension brings its own compiler, so it also analyses projects in which `riven` is not
   * installed. @internal
   */
  readonly allowsMissingPackage?: boolean;
  /**
   * Type-checks the generated components and validates them against their proofs, which is the slowest pass.
   *
   * @defaultValue true
   */
  readonly typeCheckOutput?: boolean;
  /**
   * Searches for possible rewrites, independently of the plan, and fills {@link CompileResult.exploration}.
   *
   * @defaultValue false
   */
  readonly explore?: boolean;
  /**
   * Analyses every role precisely. Otherwise a large role is only summarised, if that is enough to prove its plan. The
   * verdict is the same, but {@link CompileResult.protocol} then supports fewer other plans.
   * {@link CompileOptions.explore} implies this.
   *
   * @defaultValue false
   */
  readonly precise?: boolean;
  /**
   * Searches for fixes and attaches those that work. Each candidate costs one compilation.
   * Without this option, diagnostics carry only the fixes that need no validation.
   *
   * @defaultValue false
   */
  readonly fixes?: boolean;
  /** Tells whether there is time to test another fix. Once it returns false, the diagnostics get no further fixes. */
  readonly hasTime?: () => boolean;
  /**
   * Builds the plan despite refusals. This exists only to test the verifier, and no command exposes it. With `true`,
   * the output has no run-time ownership check, which would stop most wrong rewrites before the verifier could check
   * them.
   *
   * @defaultValue false
   */
  readonly forceUnsafe?: boolean | "checked";
}

/** The result of {@link compile}. */
export interface CompileResult {
  /** Absolute path of the project's root. The paths in spans are relative to it. */
  readonly root: string;
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  /** The model of the roles, their state and their handlers. */
  readonly protocol: Protocol;
  /** The requests in the plan file, one per role. */
  readonly plans: readonly RequestedPlan[];
  /** The components and their proofs. A role whose plan is refused has one unchanged component. */
  readonly rewrite: Rewrite;
  /** The possible and the refused rewrites of each role. Empty without {@link CompileOptions.explore}. */
  readonly exploration: readonly RoleRewrites[];
  readonly diagnostics: readonly Diagnostic[];
  /**
   * True if the code does not parse or resolve. The diagnostics are then TypeScript's errors, and the other fields are
   * unreliable.
   */
  readonly isUnreadable: boolean;
  /** The files that `riven build` would write. Empty if a diagnostic is an error. */
  readonly files: readonly EmittedFile[];
  /** The types at the protocol's boundaries. Absent when a diagnostic is an error or emission is off. */
  readonly schema?: ProtocolSchema;
}

/** The subfolder of a protocol's folder that receives the generated components. */
export const OUTPUT_FOLDER = "rewritten";

/** Finds the module that exports the rewritten system of the protocol in a folder, or the path that it would have. */
export function outputIndex(folder: string, exists?: (path: string) => boolean): string {
  const output = join(folder, OUTPUT_FOLDER);
  return findModule(output, "index.ts", exists) ?? join(output, "index.ts");
}

/**
 * Compiles the protocol in a folder, without writing any file. Problems in the protocol or its plan are returned as
 * diagnostics.
 *
 * @param folder The folder that contains the protocol and its optional `riven.plan.ts`.
 * @example
 * ```ts
 * import { compile } from "riven/compiler";
 *
 * const { diagnostics, files } = compile("protocols/voting");
 * for (const { code, message } of diagnostics) console.log(code, message);
 * console.log(files.map(({ path }) => path));
 * ```
 */
export function compile(folder: string, options: CompileOptions = {}): CompileResult {
  const timed = timer(options);
  const opened = timed("openProject", () => openProject(folder));
  if (opened.diagnostics !== undefined) return emptyResult(folder, opened.diagnostics);
  return compileProject(opened.project, options);
}

/** Compiles a project that is already open. */
export function compileProject(open: OpenProject, options: CompileOptions = {}): CompileResult {
  const watch = options.whenSlow && watchAnalysis(open, options.whenSlow);
  const beforeHandler = (name: string): void => {
    watch?.(name);
    options.beforeHandler?.(name);
  };
  let result: CompileResult;
  try {
    result = runPasses(open, { ...options, beforeHandler });
  } catch (error) {
    // The passes are recursive, and TypeScript accepts deeper code than they can follow.
    const cause = error instanceof RangeError ? deepNesting(open) : undefined;
    if (cause === undefined) throw error;
    return { ...emptyResult(open.folder, [cause]), root: open.root, isUnreadable: true };
  }
  return options.fixes === true ? withFixes(open, result, options) : result;
}

/** Searches for fixes for the diagnostics of a result, and attaches those that work. */
export function withFixes(open: OpenProject, result: CompileResult, options: CompileOptions = {}): CompileResult {
  if (result.diagnostics.length === 0) return result;
  const again = (edited: OpenProject): readonly Diagnostic[] => {
    options.beforeFix?.();
    reuseAnalysis(open, edited);
    // If the result has needed precision, the edited protocol most likely needs it too.
    return compileProject(edited, { ...cancellationOf(options), precise: !hasSummaries(result) }).diagnostics;
  };
  const diagnostics = withoutBrokenFixes(open, result.diagnostics, options.hasTime);
  return { ...result, diagnostics: offerFixes(open, diagnostics, result, again, undefined, options.hasTime) };
}

/** Selects the options for a trial compilation, which an editor can cancel but which is otherwise complete. */
export function cancellationOf({ checkCancelled }: CompileOptions): CompileOptions {
  return checkCancelled === undefined ? {} : { checkCancelled };
}

function runPasses(open: OpenProject, options: CompileOptions): CompileResult {
  const timed = timer(options);
  const beforeHandler = (name: string): void => {
    options.checkCancelled?.();
    options.beforeHandler?.(name);
  };
  const precision = options.precise === true || options.explore === true ? "precise" : "automatic";
  const read = timed("readProtocol", () => readProtocol(open, { beforeHandler, precision }));
  const language = timed("validateLanguage", () => validateLanguage(open));
  const requested = timed("readPlans", () => readPlans(open, roleDeclarations(open.sources)));
  const protocol = withWrittenPredictors(dropSinks(read, requested.plans), requested.plans);
  const exploration = options.explore === true ? timed("inferRewrites", () => inferRewrites(protocol)) : [];
  const applied = timed("applyPlans", () => applyWrittenPlans(protocol, requested.plans, isForced(options)));
  const unreadable = unreadableCode(open, language);
  const isUnreadable = unreadable.length > 0;
  const isRefused = [...language, ...requested.diagnostics, ...applied.diagnostics].some(isError);
  const diagnostics = isUnreadable
    ? unreadable
    : applySuppressions(open, [
        ...language,
        ...checkSenders(open, protocol),
        ...checkDurableData(open, protocol, language, applied.diagnostics),
        ...warnOfLostTimers(protocol),
        ...warnOfSplitWrites(protocol),
        ...warnOfUnreachableRecovery(protocol),
        ...warnOfOpaqueRoles(protocol, language, applied.diagnostics, rolesWithOnlyFront(open)),
        ...hintAtClockSkew(protocol, applied.rewrite),
        ...hintAtLoggedState(protocol, applied.rewrite),
        ...requested.diagnostics,
        ...reviewPlans(protocol, requested.plans, applied).filter(
          (refusal) => !followsFrom(language, refusal) && !concernsUnreadablePlan(refusal, requested),
        ),
        ...(isRefused ? [] : checkRewrite(protocol, requested.plans, applied.rewrite)),
        ...(isRefused ? [] : warnOfComputedNaN(protocol, applied.rewrite)),
        ...(isRefused ? [] : warnOfReordering(open, protocol, requested.plans, applied.rewrite)),
      ]);
  const result: CompileResult = {
    root: open.root,
    folder: open.folder,
    protocol,
    plans: requested.plans,
    rewrite: applied.rewrite,
    exploration: isUnreadable ? [] : exploration,
    diagnostics: offerIsolation(open, protocol, requested.plans, diagnostics).map((diagnostic) =>
      isOfLanguage(diagnostic) ? diagnostic : speakOfServices(protocol, requested.plans, diagnostic),
    ),
    isUnreadable,
    files: [],
  };
  if (needsPrecision(result, options)) return runPasses(open, { ...options, precise: true });
  return options.emit === false ? result : withOutput(open, result, options);
}

function rolesWithOnlyFront(open: OpenProject): readonly string[] {
  return roleDeclarations(open.sources).flatMap((role) => (requestedChange(open, role) === "front" ? role.name : []));
}

/** Checks the accepted steps of all roles together. The order of messages comes last, because a plan may give it up. */
export function checkRewrite(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  rewrite: Rewrite,
): readonly Diagnostic[] {
  const rejections = refuseSeparatedRejections(protocol, rewrite);
  return rejections.length > 0 ? rejections : refuseReordering(protocol, plans, rewrite);
}

export function hasSummaries({ protocol }: CompileResult): boolean {
  return protocol.roles.some(({ isSummary }) => isSummary);
}

/** The errors in types and in predictors. */
const NEEDS_NO_ANALYSIS: ReadonlySet<Diagnostic["code"]> = new Set(["RVN100", "RVN112", "RVN121", "RVN126", "RVN260"]);

/**
 * Tests whether a summary may cause an error, a loan or the warning that a role is opaque, or may hide a warning.
 */
function needsPrecision(result: CompileResult, { precise }: CompileOptions): boolean {
  if (precise === true || !hasSummaries(result) || result.isUnreadable) return false;
  const isDoubtful = ({ body }: Handler): boolean =>
    body !== undefined && (body.opaque.length > 0 || body.mayHideWarning === true);
  // The precise analysis takes more steps still.
  const isTooLong = ({ body }: Handler): boolean => body?.opaque.some(({ why }) => hasKind(why, "too-long")) === true;
  const hasDoubts = ({ opaque, handlers }: Role): boolean =>
    (opaque.length > 0 || handlers.some(isDoubtful)) && !handlers.some(isTooLong);
  return (
    result.diagnostics.some((diagnostic) => isError(diagnostic) && !NEEDS_NO_ANALYSIS.has(diagnostic.code)) ||
    result.protocol.roles.some((role) => role.isSummary === true && (hasDoubts(role) || borrows(result.rewrite, role)))
  );
}

/** A summary can only prove a loan where the precise analysis may run the handler in place, which is far cheaper. */
function borrows({ roles }: Rewrite, { name }: Role): boolean {
  return roles
    .flatMap(({ components }) => components)
    .some(({ role, partitioning }) => role === name && partitioning?.replication?.borrowing !== undefined);
}

/** Adds the generated files, or the errors from generating them, to a result that has no errors. */
export function withOutput(open: OpenProject, result: CompileResult, options: CompileOptions = {}): CompileResult {
  const { protocol, plans, rewrite, diagnostics } = result;
  const refused = diagnostics.some(isError) && !isForced(options);
  if (refused) return result;
  // Riven's own diagnostics about a plan say more than TypeScript's, so those come last.
  const inPlan = open.plan === undefined || isForced(options) ? [] : firstTypeErrors(open, [open.plan.compilerNode]);
  if (inPlan.length > 0) return { ...result, diagnostics: [...diagnostics, ...inPlan] };
  // The emitter consults the analysis, which must not be coarser than the one that has proved the plan.
  if (!hasSummaries(result)) analyseProject(open, { precision: "precise" });
  const schema = deriveSchema(open, protocol, relianceOf(rewrite), isForced(options));
  // Without a plan the output only carries the schema. It imports no role, so roles need not be exported.
  const emitted = emit(open, protocol, plans.length === 0 ? { ...rewrite, roles: [] } : rewrite, schema, options);
  const complete = { ...result, schema, diagnostics: [...diagnostics, ...emitted.diagnostics], files: emitted.files };
  return needsPrecision(complete, options) ? runPasses(open, { ...options, emit: true, precise: true }) : complete;
}

function isForced({ forceUnsafe = false }: CompileOptions): boolean {
  return forceUnsafe !== false;
}

/**
 * Applies suppression comments, and offers one for each warning and hint. Emission reports only errors, so it can run
 * later.
 */
function applySuppressions(open: OpenProject, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const offered = diagnostics.map((diagnostic) => offerDisabling(open, diagnostic));
  const texts = textsOf(open);
  return applyDisablingComments(offered, readDisablingComments(open, diagnostics)).map((diagnostic) => ({
    ...diagnostic,
    fixes: diagnostic.fixes.map((fix) => withLineEndings(fix, texts)),
  }));
}

/** Tests whether a diagnostic concerns a component whose request could not be read completely. */
function concernsUnreadablePlan({ span, related }: Diagnostic, { plans, diagnostics }: PlansRead): boolean {
  const places = [span, ...related.map((one) => one.span)];
  const components = plans.flatMap((plan) => plan.components.flatMap((component) => component.span ?? []));
  return components
    .filter((component) =>
      diagnostics.flatMap((one) => [one, ...one.related]).some((one) => contains(component, one.span)),
    )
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
  const ending = defaultEnding(open.program.getCompilerOptions(), open.plan, open.folder);
  const viaPackage = packageImports(open, folder);
  try {
    let files = timed("emitComponents", () =>
      emitComponents(open, protocol, rewrite, {
        folder,
        ending,
        viaPackage,
        schema,
        messages: digestMessageTypes(schema),
        checksOwnership: options.forceUnsafe !== true,
        isProven: !isForced(options),
      }),
    );
    const skipsCheck = rewrite.roles.length === 0 || options.typeCheckOutput === false;
    const check = (): readonly EmittedError[] =>
      checkEmitted(open, files, { protocol, rewrite, folder, isProven: !isForced(options) });
    let errors = skipsCheck ? [] : timed("checkEmitted", check);
    // Each round restores one more level of a path such as `m.user.nick`.
    for (let round = 0; round < 8 && errors.some(({ code }) => code !== undefined); round += 1) {
      const restored = restoreNarrowing(open, files, errors);
      if (restored === undefined) break;
      files = restored;
      errors = check();
    }
    const reported = options.allowsMissingPackage === true && errors.some(isMissingPackage) ? [] : errors;
    return { files: errors.length === 0 ? files : [], diagnostics: describeEmittedErrors(open, reported) };
  } catch (error) {
    if (!(error instanceof EmissionError)) throw error;
    return { files: [], diagnostics: [createDiagnostic("RVN431", error.message, error.span, error.details)] };
  }
}

function isMissingPackage({ code, message }: EmittedError): boolean {
  return code === 2307 && message.includes("'riven/runtime'");
}

/**
 * Generated files copy the author's code and the style of the author's imports, and with them any error that those
 * have.
 */
function describeEmittedErrors(open: OpenProject, errors: readonly EmittedError[]): readonly Diagnostic[] {
  const hasTypeError = errors.some(({ code }) => code !== undefined);
  const causes = hasTypeError ? firstTypeErrors(open, [...modulesReached(open, isProjectImport).keys()]) : [];
  return causes.length > 0 ? causes : errors.map(describeEmittedError);
}

function describeEmittedError({ code, message, original, emitted }: EmittedError): Diagnostic {
  const subject = `the generated file \`${basename(emitted.file)}\``;
  return code === undefined
    ? createDiagnostic("RVN430", `internal error: ${subject} would not match its proof`, original ?? emitted, {
        label: message,
        help: "report this bug in Riven, and remove the step from the plan until it is fixed.",
      })
    : createDiagnostic("RVN430", `${subject} would not type-check`, original ?? emitted, {
        label: `${message} (TS${String(code)})`,
      });
}

function timer({ trace, beforePass, checkCancelled }: CompileOptions): Timed {
  return (pass, run) => {
    checkCancelled?.();
    beforePass?.(pass);
    if (trace === undefined) return run();
    const start = performance.now();
    const result = run();
    trace(pass, result, performance.now() - start);
    return result;
  };
}

/** Returns the result for a project that could not be opened. */
export function emptyResult(folder: string, diagnostics: readonly Diagnostic[]): CompileResult {
  return {
    root: rootOfDiagnostics(folder),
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
