import { runSeeds } from "../runSeeds.ts";
import { examineChange } from "./examineChange.ts";

const ABOUT =
  "Generates changes of classes and functions, and requires a refusal whenever one makes a partitioning unsafe in V8.";

process.exitCode = await runSeeds("fuzz-classes", ABOUT, examineChange);
