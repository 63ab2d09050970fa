import { runSeeds } from "../runSeeds.ts";
import { examineLoading } from "./examineLoading.ts";

const ABOUT = "Generates modules and constructors, and compares accepted partitions with the original role in V8.";

process.exitCode = await runSeeds("fuzz-loading", ABOUT, examineLoading);
