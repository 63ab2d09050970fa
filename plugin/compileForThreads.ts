/**
 * Compiles what runs on worker threads. A service that says that it is hosted takes the passes of pipeline.ts, as roles do.
 * Any other runs plain if the proof by symbols accepts it, and is refused otherwise.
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
import { checkApplication } from "./frontend/checkApplication.ts";
import { analysedRoles, type DecoratedClass } from "./frontend/syntax/riven/roleDeclarations.ts";
import { spanOf } from "./frontend/syntax/source/spanOf.ts";
import { unreadableCode } from "./frontend/unreadableCode.ts";
import { validateDeclarations } from "./frontend/validate/validateLanguage.ts";
import { cached } from "./model/lookUp.ts";
import type { ProofOutcome } from "./model/plainVerdict.ts";
import { provedAmong, type ServiceVerdict } from "./model/serviceVerdict.ts";
import { contains, type Span } from "./model/span.ts";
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
  const ofProject = [...checkRootDir(open), ...checkApplication(open)];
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
  const plain = proofs.filter(({ verdict }) => verdict.kind !== "hosted").map(({ declaration }) => declaration);
  const hosted =
    plain.length === services.length ? withoutRoles(open) : compileProject(withoutServices(open, plain), options);
  const ofProofs = proofs.flatMap(({ verdict }) => [
    ...verdict.errors,
    ...(verdict.kind === "refused" ? verdict.diagnostics : []),
  ]);
  // If all services are hosted, the passes have checked the declarations and the comments.
  const shown =
    plain.length === 0
      ? ofProofs
      : applySuppressions(open, [...declared, ...checkOptions(open, services), ...ofProofs], { mayBeUnused: true });
  return {
    ...hosted,
    diagnostics: [...hosted.diagnostics, ...shown.filter((extra) => !repeats(extra, hosted.diagnostics))],
    services: proofs.map((proof) => summarise(proof, open)),
  };
}

function checkOptions(open: OpenProject, services: readonly DecoratedClass[]): Diagnostic[] {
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
  if (verdict.kind === "hosted")
    return { ...declared, reason: verdict.reason, sent: verdict.sent, ...(verdict.state && { state: verdict.state }) };
  if (verdict.kind === "refused") {
    const methodAt = (span: Span): string | undefined =>
      node
        .getMethods()
        .find((method) => contains(spanOf(method, root), span))
        ?.getName();
    const refusals = verdict.diagnostics.map(({ span }) => ({ span, method: methodAt(span) }));
    return { ...declared, decorator: spanOf(declaration.decorator.node, root), refusals };
  }
  const { service, inputs, searched, promised } = verdict;
  const records = describeRecords(open, node.compilerNode);
  const plain = { ...service, ...(records && { records }) };
  return { ...declared, plain, inputs, searched, promised, computedAhead: readComputedAhead(open, declaration) };
}
