/** A user's project in a temporary folder, with the built package installed and a copy of each measured protocol. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { writeManyRoles } from "./manyRoles.ts";

const COPIED = {
  voting: "samples/voting",
  paxos: "samples/paxos",
  pbft: "samples/pbft",
  exchange: "bench/latency/exchange",
};
const GENERATED = "many-roles";

export type ProtocolName = keyof typeof COPIED | typeof GENERATED;

const COMPILER_OPTIONS = {
  target: "es2022",
  module: "nodenext",
  strict: true,
  allowImportingTsExtensions: true,
  noEmit: true,
  skipLibCheck: true,
  types: ["node"],
};

/** `tsc` gets only the files that Riven analyses, so that the unit of the ratios is as small as possible. */
const NOT_ANALYSED = ["rewritten", "run.ts", "bench.ts", "invariants.ts"];

/** Returns the project's path. The folder is removed when the process exits. */
export function createProject(): string {
  const project = mkdtempSync(join(tmpdir(), "riven-latency-"));
  process.on("exit", () => rmSync(project, { recursive: true }));
  const installed = join(project, "node_modules/riven");
  mkdirSync(installed, { recursive: true });
  for (const part of ["package.json", "dist", "docs/diagnostics"])
    cpSync(part, join(installed, part), { recursive: true });
  symlinkSync(resolve("node_modules"), join(installed, "node_modules"));
  symlinkSync(resolve("node_modules/@types"), join(project, "node_modules/@types"));
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  for (const [name, source] of Object.entries(COPIED)) cpSync(source, join(project, name), { recursive: true });
  writeManyRoles(join(project, GENERATED), NOT_ANALYSED);
  for (const name of [...Object.keys(COPIED), GENERATED]) {
    const config = { compilerOptions: COMPILER_OPTIONS, exclude: NOT_ANALYSED };
    writeFileSync(join(project, name, "tsconfig.json"), JSON.stringify(config));
  }
  return project;
}
