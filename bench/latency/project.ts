/** A user's project in a temporary folder, with the built package installed and a copy of each measured protocol. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createEmptyProject } from "../emptyProject.ts";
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
  const project = createEmptyProject();
  for (const [name, source] of Object.entries(COPIED)) cpSync(source, join(project, name), { recursive: true });
  writeManyRoles(join(project, GENERATED), NOT_ANALYSED);
  for (const name of [...Object.keys(COPIED), GENERATED]) {
    const config = { compilerOptions: COMPILER_OPTIONS, exclude: NOT_ANALYSED };
    writeFileSync(join(project, name, "tsconfig.json"), JSON.stringify(config));
  }
  return project;
}
