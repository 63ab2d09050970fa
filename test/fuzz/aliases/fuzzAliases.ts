import { runSeeds } from "../runSeeds.ts";
import { examineAliases } from "./examineAliases.ts";

const ABOUT =
  "Keeps parts of the state in locals and promises, and compares the host, its rollbacks and its log with V8.";

process.exitCode = await runSeeds("fuzz-aliases", ABOUT, examineAliases);
