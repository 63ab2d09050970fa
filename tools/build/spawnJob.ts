/**
 * Runs the author's code in a child process. It then cannot write to the build's output, end its process or exhaust its
 * memory, and Jest's synchronous transformer can wait for the result.
 */
import { spawnSync } from "node:child_process";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import { count } from "../../plugin/diagnostics/index.ts";
import { ownLoader } from "../../plugin/loader/ownModule.ts";
import { describeCrash } from "../errorText.ts";

/**
 * Sends a job to standard input, and reads the report from file descriptor 3. Returns an error message if there is none.
 *
 * @param args Those of Node.
 * @param subject Begins the message.
 */
export function spawnJob(args: readonly string[], job: unknown, subject: string, minutes: number): object | string {
  const { output, stderr, error, status, signal } = spawnSync(process.execPath, [...ownLoader(), ...args], {
    input: JSON.stringify(job),
    stdio: ["pipe", "ignore", "pipe", "pipe"],
    env: withoutPreloads(process.env),
    encoding: "utf8",
    maxBuffer: Infinity,
    timeout: minutes * 60_000,
    killSignal: "SIGKILL",
  });
  const text = (output as typeof output | null)?.[3] ?? "";
  if (status === 0 && text !== "") return JSON.parse(text) as object;
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT") return describeTimeout(subject, minutes);
  if (error !== undefined && status === null && signal === null)
    return `${subject} could not be started: ${error.message}`;
  return `${subject}'s process ${describeCrash(signal, status, stderr)}`;
}

export function describeTimeout(subject: string, minutes: number): string {
  return `${subject} did not end within ${count(minutes, "minute")}.`;
}
