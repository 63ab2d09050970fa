import { runSeeds } from "../runSeeds.ts";
import { examineKeys } from "./examineKeys.ts";

const ABOUT =
  "Generates computed keys, and compares partitions behind the generated routing table with one instance in V8.";

process.exitCode = await runSeeds("fuzz-keys", ABOUT, examineKeys);
