import { runSeeds } from "../runSeeds.ts";
import { examineRestarts } from "./examineRestarts.ts";

const ABOUT =
  "Passes objects through the log, and checks that the compiler predicts each use whose result changes in V8.";

process.exitCode = await runSeeds("fuzz-restarts", ABOUT, examineRestarts);
