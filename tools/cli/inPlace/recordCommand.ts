/** Runs a command with the recorder, and tests the claims of `pure` and of the predictors on its calls. */
import {
  readRecording,
  RECORDING_VARIABLE,
  replayCalls,
  type AheadEntry,
  type PureStatistics,
} from "../../../runtime/ahead/index.ts";
import { temporaryDirectory } from "../../../runtime/threads/index.ts";
import { ACTIVATION, runUserCommand, type CommandSettings } from "./runUserCommand.ts";

export interface RecordedRun {
  /** How the command has ended, unless it has succeeded. */
  readonly failure: string | undefined;
  /** The number of calls of each handler that has had any. */
  readonly calls: { readonly [handler: string]: number };
  readonly functions: readonly PureStatistics[];
  /** The number of pure calls that a worker has repeated. */
  readonly replayed: number;
  readonly violations: readonly { readonly subject: string; readonly problem: string }[];
}

export async function recordCommand(
  command: readonly string[],
  settings: Omit<CommandSettings, "preload">,
): Promise<RecordedRun> {
  const directory = temporaryDirectory("riven-recording-");
  try {
    const variables = { ...settings.variables, [RECORDING_VARIABLE]: directory.path };
    const failure = await runUserCommand(command, { ...settings, variables, preload: ACTIVATION });
    const entries = readRecording(directory.path) as readonly AheadEntry[];
    const found = [
      ...entries.filter((entry) => entry.kind === "violation"),
      ...(await inAnotherTimeZone(() => replayCalls(entries))),
    ];
    const violations = new Map(found.map(({ subject, problem }) => [`${subject} ${problem}`, { subject, problem }]));
    const replayed = entries.filter(({ kind }) => kind === "pure").length;
    return {
      failure,
      calls: countCalls(entries),
      functions: sumStatistics(entries),
      replayed,
      violations: [...violations.values()],
    };
  } finally {
    directory.release();
  }
}

/** All threads of a process have one time zone, and the command has had that of this process. */
async function inAnotherTimeZone<T>(work: () => Promise<T>): Promise<T> {
  const own = process.env["TZ"];
  process.env["TZ"] = new Date(0).getTimezoneOffset() > 0 ? "Pacific/Chatham" : "Pacific/Marquesas";
  try {
    return await work();
  } finally {
    if (own === undefined) delete process.env["TZ"];
    else process.env["TZ"] = own;
  }
}

function countCalls(entries: readonly AheadEntry[]): RecordedRun["calls"] {
  const calls = new Map<string, number>();
  for (const entry of entries) if (entry.kind === "handled") calls.set(entry.name, (calls.get(entry.name) ?? 0) + 1);
  return Object.fromEntries(calls);
}

function sumStatistics(entries: readonly AheadEntry[]): readonly PureStatistics[] {
  const sums = new Map<string, PureStatistics>();
  for (const { name, miss } of entries.filter((entry) => entry.kind === "computed")) {
    const sum = sums.get(name) ?? { name, hits: 0, misses: 0, lastMiss: undefined };
    sums.set(name, miss === null ? { ...sum, hits: sum.hits + 1 } : { ...sum, misses: sum.misses + 1, lastMiss: miss });
  }
  return [...sums.values()];
}
