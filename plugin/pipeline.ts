/**
 * The compiler's passes, in order. Each pass is a function from data to data, in a file of the same name, and
 * `riven explain --after <pass>` prints its result. Errors in the user's code become diagnostics, never exceptions.
 */
import { dropSinks } from "./analysis/footprints/dropSinks.ts";
import { UnfinishedInitialisation } from "./core/interpreter/unfinishedInitialisation.ts";
import { type Diagnostic, isError } from "./diagnostics/diagnostic.ts";
import { blameSharing } from "./frontend/blameSharing.ts";
import { checkRootDir } from "./frontend/checkRootDir.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import { explainExceededLimit } from "./frontend/explainExceededLimit.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { firstTypeErrors } from "./frontend/unreadableCode.ts";
import { watchAnalysis } from "./frontend/offerIsolation.ts";
import { readPlans } from "./frontend/read/readPlans.ts";
import { reuseAnalysis } from "./frontend/read/analyseRoles.ts";
import { readProtocol } from "./frontend/read/readProtocol.ts";
import { checkApplication } from "./frontend/checkApplication.ts";
import { analysedRoles } from "./frontend/syntax/riven/roleDeclarations.ts";
import { validateDeclarations, validateLanguage } from "./frontend/validate/validateLanguage.ts";
import { offerFixes, withoutBrokenFixes } from "./fixes/offerFixes.ts";
import { withWrittenPredictors } from "./planner/addFronts.ts";
import { applyWrittenPlans } from "./planner/applyPlans.ts";
import { collectDiagnostics } from "./collectDiagnostics.ts";
import { cancellationOf, isForced, timer, type CompileOptions } from "./compileOptions.ts";
import { emptyResult, type CompileResult } from "./compileResult.ts";
import { exploreRewrites } from "./exploreRewrites.ts";
import { generateOutput } from "./generateOutput.ts";
import { hasSummaries, needsPrecision } from "./needsPrecision.ts";

/** Runs the passes that follow `openProject`. */
function runPasses(open: OpenProject, options: CompileOptions): CompileResult {
  const pass = timer(options);
  const read = pass("readProtocol", () => readProtocol(open, analysisOptionsOf(options)));
  const language = pass("validateLanguage", () => blameSharing(open, validateLanguage(open)));
  const requested = pass("readPlans", () => readPlans(open, analysedRoles(open)));
  const { plans } = requested;
  const protocol = withWrittenPredictors(dropSinks(read, plans), plans);
  const exploration =
    options.explore === true
      ? pass("inferRewrites", () => exploreRewrites(open, protocol, analysisOptionsOf(options)))
      : [];
  const applied = pass("applyPlans", () => applyWrittenPlans(protocol, plans, isForced(options)));
  const { diagnostics, isUnreadable } = collectDiagnostics(open, { protocol, language, requested, applied });
  const result: CompileResult = {
    root: open.root,
    folder: open.folder,
    protocol,
    plans,
    rewrite: applied.rewrite,
    exploration: isUnreadable ? [] : exploration,
    diagnostics,
    comments: readDisablingComments(open, []),
    isUnreadable,
    files: [],
  };
  if (needsPrecision(result, options)) return runPasses(open, { ...options, precise: true });
  return options.emit === false ? result : withOutput(open, result, options);
}

/** Checks the application, and runs the passes `emitComponents` and `checkEmitted`, unless the result has an error. */
export function withOutput(open: OpenProject, result: CompileResult, options: CompileOptions = {}): CompileResult {
  if (!isForced(options)) {
    if (result.isUnreadable) return result;
    // Riven's own diagnostics about a plan say more than TypeScript's, so those come last.
    const plan = result.diagnostics.some(isError) ? undefined : open.plan;
    const inPlan = plan === undefined ? [] : firstTypeErrors(open, [plan.compilerNode]);
    // This reads the whole application, which is too slow for each keystroke.
    const diagnostics = [...result.diagnostics, ...inPlan, ...checkRootDir(open), ...checkApplication(open)];
    if (diagnostics.some(isError)) return { ...result, diagnostics };
  }
  return emitOutput(open, result, options);
}

/** Runs the passes `emitComponents` and `checkEmitted`. */
export function emitOutput(open: OpenProject, result: CompileResult, options: CompileOptions): CompileResult {
  const complete = generateOutput(open, result, options);
  if (!needsPrecision(complete, options)) return complete;
  const precisely = { ...options, emit: false, precise: true };
  const again = { ...runPasses(open, precisely), ...(result.services && { services: result.services }) };
  return again.diagnostics.some(isError) && !isForced(options) ? again : generateOutput(open, again, precisely);
}

/** Compiles a project that is already open. It takes no service for a plain one, as `compileForThreads` would. */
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
    const cause = explainExceededLimit(open, error);
    if (cause === undefined) throw error;
    const others = error instanceof UnfinishedInitialisation ? errorsWithoutAnalysis(open) : [];
    return { ...emptyResult(open.folder, [cause, ...others]), root: open.root, isUnreadable: true };
  }
  return options.fixes === true ? withFixes(open, result, options) : result;
}

function errorsWithoutAnalysis(open: OpenProject): readonly Diagnostic[] {
  const declared = validateDeclarations(open).filter(isError);
  try {
    return [...declared, ...readPlans(open, analysedRoles(open)).diagnostics.filter(isError)];
  } catch (error) {
    // A plan with a key function needs the analysis.
    if (error instanceof UnfinishedInitialisation) return declared;
    throw error;
  }
}

/** Searches for fixes for the diagnostics of a result, and attaches those that work. */
export function withFixes(
  open: OpenProject,
  result: CompileResult,
  options: CompileOptions = {},
  compile = compileProject,
): CompileResult {
  if (result.diagnostics.length === 0) return result;
  const again = (edited: OpenProject): readonly Diagnostic[] => {
    options.beforeFix?.();
    reuseAnalysis(open, edited);
    // If the result has needed precision, the edited protocol most likely needs it too.
    return compile(edited, { ...cancellationOf(options), precise: !hasSummaries(result) }).diagnostics;
  };
  const diagnostics = withoutBrokenFixes(open, result.diagnostics, options.hasTime);
  return { ...result, diagnostics: offerFixes(open, diagnostics, result, again, undefined, options.hasTime) };
}

function analysisOptionsOf(options: CompileOptions): Parameters<typeof readProtocol>[1] {
  const beforeHandler = (name: string): void => {
    options.checkCancelled?.();
    options.beforeHandler?.(name);
  };
  return { beforeHandler, precision: options.precise === true || options.explore === true ? "precise" : "automatic" };
}
