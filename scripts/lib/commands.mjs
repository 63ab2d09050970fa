/** Runs the repository's tools. A command is a list of arguments for Node, so it needs neither a shell nor the PATH. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../..", import.meta.url));

export const JEST = "node_modules/jest/bin/jest.js";
/** The native compiler, which is about ten times as fast as TypeScript 6. */
export const TSC = "node_modules/typescript-7/bin/tsc";

export function tsx(file, ...args) {
  return ["--import", "tsx", file, ...args];
}

/** Runs commands in order until one fails, and returns the last exit code. */
export function run(commands, env = {}) {
  for (const command of commands) {
    const { status } = spawnSync(process.execPath, command, {
      cwd: root,
      stdio: "inherit",
      env: { ...process.env, ...env },
    });
    if (status !== 0) return status ?? 1;
  }
  return 0;
}

/**
 * Runs the tasks named at the start of the command line, and passes them the remaining arguments.
 *
 * @param tasks Maps each name to `{ about, command, before?, env?, takesNames? }`. `before` lists commands that take no
 *   arguments. After a task that `takesNames`, every word is an argument, even if a task has the same name.
 * @param defaults The tasks to run when the command line is empty.
 */
export function dispatch(usage, tasks, defaults = []) {
  const argv = process.argv.length > 2 ? process.argv.slice(2) : defaults;
  const end = argv.findIndex((argument, i) => !Object.hasOwn(tasks, argument) || tasks[argv[i - 1]]?.takesNames);
  const [names, args] = end < 0 ? [argv, []] : [argv.slice(0, end), argv.slice(end)];
  if (names.length === 0) {
    const width = Math.max(...Object.keys(tasks).map((name) => name.length));
    const list = Object.entries(tasks).map(([name, { about }]) => `  ${name.padEnd(width)}  ${about}`);
    const isHelp = args.length === 0 || ["--help", "-h"].includes(args[0]);
    if (!isHelp) console.error(`Unknown name: ${args[0]}\n`);
    console.log(`${usage}\n\n${list.join("\n")}`);
    process.exitCode = isHelp ? 0 : 2;
  }
  for (const name of names) {
    const { command, before = [], env } = tasks[name];
    if (names.length > 1) console.log(`\n== ${name} ==`);
    const status = run([...before, [...command, ...args]], env);
    if (status === 0) continue;
    console.error(`${name} failed with exit code ${status}.`);
    process.exitCode = status;
  }
}
