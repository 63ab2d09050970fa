/**
 * Compiles what runs on worker threads. A service that the proof by symbols accepts runs plain, and the abstract
 * interpreter never reads it. All other classes take the passes of pipeline.ts.
 */
import { applySuppressions } from "./applySuppressions.ts";
import { withoutRepeats } from "./compileInPlace.ts";
import { isForced, timer, type CompileOptions } from "./compileOptions.ts";
import { emptyResult, type CompileResult } from "./compileResult.ts";
import { diagnoseServicePredictors } from "./compileServicePredictors.ts";
import { isError, type Diagnostic } from "./diagnostics/diagnostic.ts";
import { describeRecords } from "./emit/inputClasses.ts";
import { checkRootDir } from "./frontend/checkRootDir.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import { provePlain } from "./frontend/plain/provePlain.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withoutServices } from "./frontend/project/withoutServices.ts";
import { readModule } from "./frontend/read/readModules.ts";
import { readPlans } from "./frontend/read/readPlans.ts";
import { readComputedAhead } from "./frontend/read/readServicePredictors.ts";
import { checkPackageSettings } from "./frontend/settings/checkPackageSettings.ts";
import { analysedRoles, type DecoratedClass } from "./frontend/syntax/riven/roleDeclarations.ts";
import { spanOf } from "./frontend/syntax/source/spanOf.ts";
import { unreadableCode } from "./frontend/unreadableCode.ts";
import { validateDeclarations } from "./frontend/validate/validateLanguage.ts";
import { cached } from "./model/lookUp.ts";
import type { ProofOutcome } from "./model/plainVerdict.ts";
import { provedAmong, type ServiceVerdict } from "./model/serviceVerdict.ts";
import { compileProject, emitOutput, withFixes, withOutput } from "./pipeline.ts";

interface Proof {
  readonly declaration: DecoratedClass;
  readonly verdict: ProofOutcome<Diagnostic>;
}

/** Returns what `riven check` and the editors show. Its files lack what a cluster needs; see `withClusters`. */
export function compileForThreads(open: OpenProject, options: CompileOptions = {}): CompileResult {
  const roles = analysedRoles(open);
  // RVN196 refuses a role or a plan's file beside a service.
  const hasOnlyServices = roles.every(({ isService }) => isService) && open.plan === undefined;
  if (!hasOnlyServices || isForced(options)) return compileProject(open, options);
  const analysed = analyse(open, roles, { ...options, emit: false, fixes: false });
  const result = options.emit === false ? analysed : withOutputForThreads(open, analysed, options);
  return options.fixes === true ? withFixes(open, result, options, compileForThreads) : result;
}

/** Adds the checks and the files that `emit: false` has omitted. */
export function withOutputForThreads(open: OpenProject, result: CompileResult, options: CompileOptions): CompileResult {
  const proved = provedAmong(result.services);
  if (proved.length === 0) return withOutput(open, result, options);
  if (result.isUnreadable) return result;
  const ofProject = [...checkRootDir(open), ...checkPackageSettings(open)];
  const complete =
    ofProject.length > 0 || result.diagnostics.some(isError)
      ? { ...result, diagnostics: ofProject }
      : emitOutput(result.protocol.roles.length === 0 ? open : withoutServices(open, proved), result, options);
  return { ...complete, diagnostics: withoutRepeats([...result.diagnostics, ...complete.diagnostics]) };
}

const verdicts = new WeakMap<OpenProject, Map<string, Proof["verdict"]>>();

/** Proves each service of a project once. */
export function verdictOf(open: OpenProject, service: DecoratedClass): Proof["verdict"] {
  const known = cached(verdicts, open, () => new Map<string, Proof["verdict"]>());
  return cached(known, service.name, () => provePlain(open, service));
}

function analyse(open: OpenProject, services: readonly DecoratedClass[], options: CompileOptions): CompileResult {
  open.cache?.look(open.program);
  const declared = validateDeclarations(open);
  const unreadable = unreadableCode(open, declared);
  if (unreadable.length > 0) return { ...withoutRoles(open), diagnostics: unreadable, isUnreadable: true };
  timer(options)("provePlain", () => Object.fromEntries(services.map((role) => [role.name, verdictOf(open, role)])));
  const proofs = services.map((declaration) => ({ declaration, verdict: verdictOf(open, declaration) }));
  const unproved = proofs.filter(({ verdict }) => verdict.kind !== "proved");
  const interpret = (some: readonly Proof[]): CompileResult => {
    const others = proofs.filter((proof) => !some.includes(proof)).map(({ declaration }) => declaration);
    return some.length === 0 ? withoutRoles(open) : compileProject(withoutServices(open, others), options);
  };
  const hosted = interpret(unproved);
  const own = [...declared, ...checkOptions(open, services, proofs)];
  // An error in a declaration, such as a type error, says nothing about the keys.
  const refuses = ({ diagnostics }: CompileResult): boolean =>
    withoutRepeats([...own, ...diagnostics.filter(isError)]).length > withoutRepeats(own).length;
  const isToBlame = (proof: Proof): boolean => unproved.length === 1 || refuses(interpret([proof]));
  // The proof asks for less than the interpreter does, so its help is the easier to follow.
  const refused = refuses(hosted)
    ? unproved.filter((proof) => proof.verdict.kind === "refused" && isToBlame(proof))
    : [];
  const remaining = refused.length === 0 ? hosted : interpret(unproved.filter((proof) => !refused.includes(proof)));
  const isAllInterpreted = unproved.length - refused.length === proofs.length;
  const ofProofs = [
    ...(isAllInterpreted ? [] : own),
    ...proofs.flatMap(({ verdict }) => verdict.errors),
    ...refused.flatMap(({ verdict }) => (verdict.kind === "refused" ? verdict.diagnostics : [])),
  ];
  // The interpreter reports malformed comments if it reads all.
  const shown = isAllInterpreted ? ofProofs : applySuppressions(open, ofProofs, { mayBeUnused: true });
  return {
    ...hosted,
    diagnostics: [...remaining.diagnostics, ...shown.filter((extra) => !repeats(extra, remaining.diagnostics))],
    services: proofs.map((proof) => summarise(proof, open)),
  };
}

/** Checks the options and the predictors of the services that the interpreter may not read. */
function checkOptions(open: OpenProject, services: readonly DecoratedClass[], proofs: readonly Proof[]): Diagnostic[] {
  if (proofs.every(({ verdict }) => verdict.kind === "ineligible")) return [];
  return [...readPlans(open, services).diagnostics, ...diagnoseServicePredictors(open)];
}

function repeats(diagnostic: Diagnostic, others: readonly Diagnostic[]): boolean {
  return others.some((other) => withoutRepeats([other, diagnostic]).length === 1);
}

function withoutRoles(open: OpenProject): CompileResult {
  const { root, folder, sources } = open;
  return {
    ...emptyResult(folder, []),
    root,
    protocol: { roles: [], modules: sources.map((source) => readModule(source, root)) },
    comments: readDisablingComments(open, []),
  };
}

function summarise({ declaration, verdict }: Proof, open: OpenProject): ServiceVerdict {
  const [{ name, node }, { root }] = [declaration, open];
  const declared = { name, span: spanOf(node, root), nameSpan: spanOf(node.getNameNode() ?? node, root) };
  if (verdict.kind !== "proved")
    return { ...declared, reason: verdict.reason, ...(verdict.state && { state: verdict.state }) };
  const { service, inputs, searched, promised } = verdict;
  const records = describeRecords(open, node.compilerNode);
  const plain = { ...service, ...(records && { records }) };
  return { ...declared, plain, inputs, searched, promised, computedAhead: readComputedAhead(open, declaration) };
}
