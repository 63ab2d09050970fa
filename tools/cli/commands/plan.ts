import { rmSync } from "node:fs";
import { Option } from "commander";
import { isError, sourceFiles, wrap } from "../../../plugin/diagnostics/index.ts";
import {
  compile,
  compileProject,
  declaresUnordered,
  EMPTY_PLAN,
  hasService,
  isEmptyPlan,
  isForeign,
  isolationOffers,
  isUneditedPlan,
  type OpenProject,
  openProject,
  type Prediction,
  replaceFiles,
  storePrediction,
  suggestUnordered,
  UNORDERED,
} from "../../../plugin/internal.ts";
import { availableCores } from "../../../runtime/index.ts";
import { FailedWorkload } from "../../performance/measure/failedWorkload.ts";
import type { Profile } from "../../performance/measure/measurements.ts";
import { MOST_MACHINES } from "../../performance/optimizer/allocate.ts";
import { optimizeWithStages, type OptimizedWithStages } from "../../performance/optimizer/optimizeWithStages.ts";
import { profile, programOf } from "../../performance/optimizer/profile.ts";
import { findCheapRoles, type CheapHandlers } from "../../performance/optimizer/threadPrices.ts";
import { UsageError } from "../../usageError.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { displayPath, existingFolder } from "../folder.ts";
import { planCommand } from "../inPlace/planCommand.ts";
import { requireProtocol } from "../inPlace/withApplications.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { analyseForPlanning, planServices } from "../plan/planServices.ts";
import { refusalsToJson } from "../plan/renderBlockedSteps.ts";
import { renderPrediction } from "../plan/renderPrediction.ts";
import { describeCheapHandlers } from "../plan/renderThreads.ts";
import { isStage, type Protocol } from "../../../plugin/model/index.ts";

interface PlanOptions {
  readonly machines?: number;
  readonly inFlight: number;
  readonly clients: number;
  readonly oneAddress?: true;
  readonly quick?: true;
  readonly write?: true;
  readonly force?: true;
  readonly check?: true;
  readonly cache: boolean;
}

/** `--check` fails below this share of the best plan's speedup. */
const GOOD_ENOUGH = 0.85;

const WITH_COMMAND = ["write", "json", "color", "verbose"];

const REPARTITION =
  "The protocol has durable state. If a cluster has stored it with other components or partitions, run riven migrate\nbefore you start the new build.";

export function declare(command: RivenCommand): void {
  command
    .description(
      "Profiles the protocol under its workload, and prices every legal plan. " +
        "Prints the plan, its predicted speedup, the bottleneck and the change to the protocol that would gain " +
        "the most. For a service, it prints the best key and the predicted gain on threads against the plain class. " +
        "The workload is bench.ts, otherwise run.ts, otherwise generated clients. See docs/guides/optimize.md. " +
        "After --, it takes a command that puts load on any TypeScript project. It profiles that, proposes an edit " +
        "with pure and Ahead, and measures the gain.",
    )
    .folderArgument()
    .option(
      "--machines <n>",
      "the budget, counting every node (default: print the speedup for each budget; for a service, this machine's cores)",
      wholeNumber(1, MOST_MACHINES),
    )
    .option("--in-flight <n>", "commands in flight in the whole system", wholeNumber(1, 1_000_000), 2048)
    .option("--clients <n>", "number of clients", wholeNumber(1, 10_000), 64)
    .option("--one-address", "keep the handlers that clients call at one address, for clients that cannot route")
    .option("--quick", "do not try quick fixes for the suggested changes")
    .option(
      "--write",
      "write the plan to riven.plan.ts, or remove that file if no plan helps; with a command, apply the edit",
    )
    .option("--force", "with --write, replace a plan that was written or edited by hand")
    .addOption(new Option("--check", "fail if the existing plan is more than 15 % behind the best").conflicts("write"))
    .option("--no-cache", "profile again, even if the source has not changed")
    .examples(
      "riven plan src/accounts.ts",
      "riven plan -- node --import tsx load.ts",
      "riven plan voting",
      "riven plan voting --machines 12 --write",
      "riven plan paxos --machines 20 --one-address --quick",
      "riven plan paxos --check",
    )
    .performs((folder: string, options: PlanOptions, context: Context) => {
      const interruption = new AbortController();
      void context.io.interrupted().then(() => interruption.abort());
      const { signal } = interruption;
      const { userCommand } = context;
      if (userCommand !== undefined) refuseOptionsOfProtocols(command);
      const planned =
        userCommand === undefined
          ? plan(folder, options, context, signal)
          : planCommand({ folder, command: userCommand, write: options.write === true, signal }, context);
      return planned.catch((error: unknown): Outcome => {
        if (error instanceof FailedWorkload) return refuseProfile(error);
        if (!signal.aborted) throw error;
        return { text: "Interrupted. Nothing was written.", result: null, failed: true };
      });
    });
}

async function plan(folder: string, options: PlanOptions, context: Context, signal: AbortSignal): Promise<Outcome> {
  const { io, progress, colours } = context;
  const { machines, inFlight, clients } = options;
  const path = existingFolder(folder, io.cwd);
  requireProtocol(path, "plan");
  requireUsableOptions(options, path);
  progress("analyzing the protocol ...");
  const opened = openProject(path);
  if (opened.diagnostics !== undefined)
    return { diagnostics: opened.diagnostics, root: compile(path).root, text: "", result: null };
  const open = opened.project;
  const planPath = open.plan?.getFilePath();
  const requireReplaceable = (target: string | undefined = planPath): void => {
    if (options.write === undefined || options.force === true || target === undefined) return;
    if (!isForeign(target, (text) => isUneditedPlan(text) || isEmptyPlan(text))) return;
    throw new UsageError(
      `${displayPath(target, io.cwd)} was written or edited by hand.`,
      "Run the command without --write to compare it with the best plan, or add --force to replace it.",
    );
  };
  requireReplaceable();

  // An error in the existing plan does not prevent the search for a new one.
  const analysis = { emit: false, precise: true, whenSlow: context.advise };
  const { project, planned } = analyseForPlanning(open, analysis, io);
  if (planned.protocol.roles.some(({ isService }) => isService))
    return planServices(project, planned, { ...options, signal, leastShare: options.check && GOOD_ENOUGH }, context);
  const existing = planPath === undefined || planned.diagnostics.some(isError) ? undefined : planned;
  const isPlanBroken = planPath !== undefined && existing === undefined;
  const isAnalysedAgain = isPlanBroken ? options.check === undefined : movesStages(planned.protocol);
  const compiled = isAnalysedAgain ? compileProject({ ...open, plan: undefined }, analysis) : planned;
  const { root, protocol, diagnostics } = compiled;
  if (diagnostics.some(isError)) return { diagnostics, root, text: "", result: null };

  const program = { ...programOf(open, protocol, clients), signal };
  progress("profiling the protocol ...");
  const profiled = await profile({ ...program, open, protocol, version: io.version, usesCache: options.cache });
  const optimized = await optimizeWithStages({
    open,
    protocol,
    existing,
    program,
    profile: profiled,
    machines: machines ?? (options.check && "existing"),
    inFlight,
    oneAddress: options.oneAddress === true,
    mayReorder: options.check === undefined,
    triesFixes: options.quick === undefined,
    progress,
  });
  const { file, keepsExisting, violation } = optimized;
  // If no plan helps, the existing one must not stay in effect.
  const hasComponents = !isEmptyPlan(open.plan?.getFullText() ?? "");
  const obsolete =
    options.write === true && file === undefined && !keepsExisting && hasComponents ? planPath : undefined;
  // The declaration about order is the author's, so it outlasts the components.
  const keepsNetwork = declaresUnordered(open);
  const removed = obsolete === undefined ? null : displayPath(obsolete, io.cwd);
  const broken =
    isPlanBroken && options.write === undefined
      ? [`The existing plan has errors, which riven check ${displayPath(path, io.cwd)} shows.`]
      : [];
  // With --check, the violation is the closing line.
  const violated = violation === undefined || options.check === true ? [] : [violation];
  const order = suggestOrder(open, planned.protocol, optimized);
  const prediction = {
    ...optimized.prediction,
    caveats: [...broken, ...violated, ...optimized.prediction.caveats, ...order],
  };
  const written = options.write === true && file !== undefined ? displayPath(file.path, io.cwd) : null;
  const isChanged = removed !== null || (written !== null && file?.text !== open.plan?.getFullText());
  const isDurable = protocol.roles.some(({ fields }) => fields.some(({ durable }) => durable));
  requireReplaceable(file?.path); // the author may have edited or created the plan meanwhile
  if (written !== null && file !== undefined) replaceFiles("", [file]);
  if (obsolete !== undefined && keepsNetwork)
    replaceFiles("", [{ path: obsolete, text: `${EMPTY_PLAN}\n\n${UNORDERED}\n` }]);
  else if (obsolete !== undefined) rmSync(obsolete);
  const current = written !== null ? prediction.best : removed !== null ? null : prediction.existing;
  storePrediction(root, path, protocol, { ...prediction, existing: current });

  const cores = availableCores();
  const tooCheap = findCheapRoles(protocol, profiled, cores);
  const costly = protocol.roles.filter(({ name }) => hasCostlyHandler(name, profiled, tooCheap));
  const offers = costly.flatMap((role) => isolationOffers(open, role));
  const shortfall = options.check === true ? (violation ?? findShortfall(prediction)) : undefined;
  const sources = sourceFiles(root, io.cwd);
  const rendering = { showsCurve: (machines ?? options.check) === undefined, sources, colours };
  const closing =
    options.check === true
      ? (shortfall ?? "The existing plan is within 15 % of the best.")
      : written !== null
        ? `wrote ${written}${prediction.claim === undefined ? "" : ", with the claim to check"}; riven build ${displayPath(path, io.cwd)} builds and verifies it`
        : removed !== null
          ? `removed ${keepsNetwork ? "the components of " : ""}${removed}, because no plan helps; run riven build ${displayPath(path, io.cwd)} again`
          : options.write === true
            ? keepsExisting
              ? "The existing plan was kept, because the search found no better one."
              : "There is no plan to write."
            : undefined;
  return {
    text: [
      renderPrediction(prediction, rendering),
      ...offers.map((offer) => wrap(offer)),
      ...tooCheap.map((cheap) => wrap(describeCheapHandlers(cheap, cores))),
      ...(isChanged && isDurable ? [REPARTITION] : []),
      ...(closing === undefined ? [] : [closing]),
    ].join("\n\n"),
    result: {
      ...prediction,
      ...refusalsToJson(prediction, sources),
      tooCheap,
      offers,
      plan: keepsExisting ? (open.plan?.getFullText() ?? null) : (file?.text ?? null),
      written,
      removed,
    },
    failed: shortfall !== undefined,
  };
}

/** The analysis counts such a stage as a handler, so the search needs another one, without the plan. */
function movesStages({ roles }: Protocol): boolean {
  return roles.some(({ handlers }) => handlers.some(isStage));
}

function suggestOrder(
  open: OpenProject,
  existing: Protocol,
  { file, keepsExisting, protocol }: OptimizedWithStages,
): readonly string[] {
  if (file !== undefined) return suggestUnordered(open, protocol, file);
  return keepsExisting ? suggestUnordered(open, existing, undefined) : [];
}

function refuseProfile({ message, help = "" }: FailedWorkload): Outcome {
  const text = [wrap(message), wrap(`help: ${help}`, "", "      "), "No plan was predicted or written."].join("\n");
  return { text, result: { failedWorkload: { message, help } }, failed: true };
}

function refuseOptionsOfProtocols(command: RivenCommand): void {
  const given = command.options.find((option) => {
    const name = option.attributeName();
    return command.getOptionValueSource(name) === "cli" && !WITH_COMMAND.includes(name);
  });
  if (given !== undefined)
    throw new UsageError(
      `${given.long ?? ""} has no meaning with a command after --.`,
      "Omit it. The command sets the load, and --write applies the edit.",
    );
}

function requireUsableOptions(options: PlanOptions, path: string): void {
  if (options.force === true && options.write === undefined) throw new UsageError("--force requires --write.");
  if (options.write === true && hasService(path))
    throw new UsageError(
      "A service has no plan file to write.",
      "Run the command without --write. It prints the @Service line to write, if another one is better.",
    );
  if (options.write === true && options.machines === undefined)
    throw new UsageError(
      "--write requires --machines.",
      "Run riven plan without both to see the speedup for each budget.",
    );
}

/** Cheap calls would gain nothing from a partitioning, so they are not worth an assumption. */
function hasCostlyHandler(role: string, { roles }: Profile, tooCheap: readonly CheapHandlers[]): boolean {
  const cheap = tooCheap.find((found) => found.role === role)?.handlers.map(({ name }) => name) ?? [];
  return roles[role]?.ran.some((handler) => !cheap.includes(handler)) === true;
}

function findShortfall({ existing, original, best }: Prediction): string | undefined {
  const { speedup } = existing ?? original;
  if (speedup >= best.speedup * GOOD_ENOUGH) return undefined;
  const behind = Math.round((1 - speedup / best.speedup) * 100);
  return `${existing === null ? "There is no plan, which" : "The existing plan"} is ${String(behind)} % behind the best.`;
}
