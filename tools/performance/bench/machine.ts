/** The environment of a measurement, recorded in every result file. */
import { execFileSync } from "node:child_process";
import { cpus, release, totalmem, type } from "node:os";

export interface Machine {
  readonly processor: string;
  readonly cores: number;
  readonly memoryGigabytes: number;
  readonly kernel: string;
  readonly node: string;
  readonly date: string;
  /** The measured commit, followed by `+changes` if the code had uncommitted changes. */
  readonly commit: string;
  readonly command: string;
}

export function describeMachine(command: string): Machine {
  return {
    processor: cpus()[0]?.model.trim() ?? "unknown",
    cores: cpus().length,
    memoryGigabytes: Math.round(totalmem() / 2 ** 30),
    kernel: `${type()} ${release()}`,
    node: process.version,
    date: new Date().toISOString(),
    commit: describeCommit(),
    command,
  };
}

/** Git pathspecs for code only, so that the result files of one benchmark do not mark the next as modified. */
const CODE = [":/*ts", ":/*js", ":/*sx", ":/*package*.json", ":/*tsconfig*.json"];

function describeCommit(): string {
  const git = (...args: string[]): string => execFileSync("git", args, { encoding: "utf8", stdio: "pipe" }).trim();
  try {
    const changes = git("status", "--porcelain", "--untracked-files=no", "--", ...CODE) === "" ? "" : "+changes";
    return git("rev-parse", "--short", "HEAD") + changes;
  } catch {
    return "unknown";
  }
}
