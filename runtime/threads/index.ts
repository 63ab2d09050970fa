/** The entry file for the process that compiles the workers' program. It starts sooner without the rest of the runtime. */
export { temporaryDirectory } from "../parts/durable/storage/temporaryDirectory.ts";
export { describeMissingBuild, findGenerated, findRewrite, isTypeScript, PROVED_MODULES } from "./builtServices.ts";
export type { ProgramJob } from "./programJob.ts";
export type { ApplicationModules } from "./threadProgram.ts";
