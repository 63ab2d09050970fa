#!/usr/bin/env node
import { Console } from "node:console";
import { isatty } from "node:tty";
import { pathToFileURL } from "node:url";
import { VERSION as version } from "../../decorators/version.ts";
import { flushOutput, ignoreClosedPipes } from "../standardStreams.ts";
import { tuneV8ForShortRuns } from "../tuneV8.ts";

/** In the repository this file is TypeScript, run by tsx; in the package it is JavaScript, run by Node. */
const underTsx = import.meta.url.endsWith(".ts");

/** The commands that mostly compile or verify, and measure nothing in this process. */
const SHORT_COMMANDS = new Set(["check", "explain", "plan", "build", "verify", "viz", "deploy"]);

const argv = process.argv.slice(2);

if (argv[0] === "lsp" && !argv.includes("--help") && !argv.includes("-h")) {
  // The server loads the compiler in a worker thread. Loading it here too would cost about a second and 100 MB.
  const { serveStandardStreams } = await import("../../plugin/editor/lsp/serveStandardStreams.ts");
  await serveStandardStreams(version);
} else {
  const isServer = argv[0] === "up";
  ignoreClosedPipes();
  if (isServer) (await import("../cluster/process/guardOutput.ts")).guardOutput();
  // The author's modules may log while they load, and standard output must hold only the result.
  if (argv.includes("--json")) Object.assign(console, new Console(process.stderr));
  process.exitCode = await runCommand();
  // A timer or a socket of the author's modules would keep the process alive. The exit must not cut off the output.
  await flushOutput(isServer);
  setTimeout(() => process.exit(), 1000).unref();
}

async function runCommand(): Promise<number> {
  if (SHORT_COMMANDS.has(argv[0] ?? "")) tuneV8ForShortRuns();
  const { main } = await import("./main.ts");
  return main(argv, {
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
    cwd: process.cwd(),
    colour: isatty(1) && process.env["NO_COLOR"] === undefined,
    interactive: isatty(2),
    uptime: () => process.uptime(),
    columns: isatty(1) ? process.stdout.columns : undefined,
    version,
    importModule,
    interrupted,
  });
}

async function importModule(file: string): Promise<unknown> {
  if (underTsx) return import(pathToFileURL(file).href);
  const { importUserModule } = await import("./importUserModule.ts");
  return importUserModule(file);
}

/** Resolves on the first termination signal. Repeating the signal kills the process. */
function interrupted(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => resolve());
  });
}
