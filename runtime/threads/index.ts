/** The entry file for the process that compiles the workers' program. It starts sooner without the rest of the runtime. */
export { temporaryDirectory } from "../parts/durable/storage/temporaryDirectory.ts";
export { findChangedSource, findSourceRoot, withAncestors } from "../system/requireCurrent.ts";
export { describeMissingBuild, findGenerated } from "./builtServices.ts";
export { INPUTS_FILE, PROGRAM_FILE, stampOf, statOf, type ProgramJob } from "./workerProgram.ts";
