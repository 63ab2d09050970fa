/** Starts the workers of a system or a service, and lets none begin until all agree with the application. */
import { workerData } from "node:worker_threads";
import { MAX_PARTITIONS } from "../../decorators/conventions.ts";
import { availableCores } from "../host/availableCores.ts";
import type { DataDirectory } from "../parts/durable/durability/dataDirectory.ts";
import { ChangeWatch } from "../state/constants/changeWatch.ts";
import { findCallersCopy } from "../state/constants/constantParts.ts";
import { digestsOfConstant, findDifference, type StartingValue } from "../state/constants/digests.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import type { Part } from "../state/constants/part.ts";
import { partsOfRole } from "../state/constants/roleParts.ts";
import type { Deployment } from "../system/deployment.ts";
import { Backlogs } from "./backlogs.ts";
import { describeBuiltIns } from "./describeBuiltIns.ts";
import { environmentOfLoading, watchRandom, watchTime } from "./environment.ts";
import type { Shutdown } from "./shutdown.ts";
import type { WorkerDescription } from "./workerProtocol.ts";
import { Workers, type WorkersOptions } from "./workers.ts";

export interface WorkersStart
  extends
    Omit<WorkersOptions, "backlogs" | "data" | "watch" | "environment">,
    Pick<Deployment, "version" | "constants" | "frozenRoles"> {
  readonly data: DataDirectory | undefined;
  /** The application's objects in the arguments of the constructors. */
  readonly given: readonly Part[];
  /** This thread may have no loader, so it compares only the constants that are exported. */
  readonly isUnbound?: boolean;
  readonly readsClock?: boolean | undefined;
  readonly readsRandom?: boolean | undefined;
  /** Gets the description of the first worker, once all agree. */
  readonly onOpen?: (description: WorkerDescription) => void;
}

/** @throws Error when the number is invalid, or this is one of Riven's own workers. */
export function countThreads(threads: number | true = true): number {
  if (hasIdentity(workerData) && "riven" in workerData) {
    throw new Error(
      "The module that declares a role, or a preload, also starts it, so each of its threads would start it again. " +
        "Move the class to a module of its own, and start it in the main script.",
    );
  }
  const count = threads === true ? Math.min(availableCores(), MAX_PARTITIONS) : threads;
  if (Number.isInteger(count) && count >= 1 && count <= MAX_PARTITIONS) return count;
  throw new RangeError(`threads must be a whole number from 1 to ${String(MAX_PARTITIONS)}, not ${String(count)}.`);
}

/** @param connect Creates the main thread's end of the links, before any worker sends. */
export async function startWorkers<End extends { readonly shutdown: Shutdown }>(
  {
    version,
    constants,
    frozenRoles,
    data,
    given,
    onOpen,
    isUnbound,
    readsClock = false,
    readsRandom,
    ...options
  }: WorkersStart,
  connect: (workers: Workers, backlogs: Backlogs) => End,
): Promise<End> {
  // The workers load the modules anew, so they would miss `LIMITS.perUser = 5` here, or a replaced method.
  const copies = constants
    .filter(({ beside }) => beside === undefined || !isUnbound)
    .map((constant) => ({ constant, ...findCallersCopy(constant) }));
  const environment = environmentOfLoading(options.system.name, { constants, frozenRoles });
  const ownValues = copies.flatMap(({ constant, value }) => digestsOfConstant(constant, value));
  const parts = [...frozenRoles.flatMap(partsOfRole), ...given, ...copies.flatMap((copy) => copy.parts)];
  const findTime = watchTime(options.system.name, readsClock);
  const findRandom = readsRandom === true ? watchRandom(options.system.name) : undefined;
  const watch = new ChangeWatch(parts, () => findTime() ?? findRandom?.());
  const backlogs = new Backlogs(options.count + 1);
  const workers = new Workers({ ...options, watch, environment, data: data?.path, backlogs: backlogs.memory });
  let end: End | undefined;
  try {
    end = connect(workers, backlogs);
    const reports = await workers.command("inspect");
    data?.claim(new Map(reports.flatMap((ofWorker) => [...ofWorker])));
    const descriptions = await workers.command("open");
    requireAgreement(workers.name, version, ownValues, descriptions);
    onOpen?.(descriptions[0] as WorkerDescription);
    watch.keep();
    data?.recordLogs();
    await workers.command("start");
    return end;
  } catch (error) {
    end?.shutdown.ignoreExit();
    await workers.terminate();
    // The error of a module or a constructor says more than the news that its thread has failed.
    throw error instanceof Error && hasIdentity(error.cause) ? explained(error.cause, workers.name) : error;
  }
}

function explained(cause: object, name: string): object {
  if (!(cause instanceof Error) || (cause as NodeJS.ErrnoException).code !== "EADDRINUSE") return cause;
  return new Error(
    `A thread of ${name} could not start: ${cause.message}. Each thread runs the preloads and the modules of the class ` +
      "again. Open the server in another module, or only if isMainThread of node:worker_threads is true.",
    { cause },
  );
}

function requireAgreement(
  name: string,
  version: string,
  ownValues: readonly StartingValue[],
  descriptions: readonly WorkerDescription[],
): void {
  if (descriptions.some((description) => description.version !== version)) {
    throw new Error(
      `The threads of ${name} have loaded another rewrite than the one that was given. ` +
        "Pass the default export of the rewritten/index.ts beside its roles, and run riven build.",
    );
  }
  const changed = findDifference(describeBuiltIns(), descriptions[0]?.builtIns ?? []);
  if (changed !== undefined) {
    throw new Error(
      `The application has changed ${changed}, but each thread of ${name} has built-ins of its own. Make that ` +
        "change in a module that the class imports.",
    );
  }
  const known = [...ownValues];
  for (const { values } of descriptions) {
    const different = findDifference(values, known);
    known.push(...values);
    if (different === undefined) continue;
    throw new Error(
      `The threads of ${name} differ in ${different}. Each loads the modules and runs the constructor by ` +
        "itself, so the value must not depend on chance or the clock. The application must not change it, and must set " +
        "the environment before it imports the class. Or pass the value to the constructor.",
    );
  }
}
