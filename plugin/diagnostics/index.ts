/** The entry file through which tools create, explain and render diagnostics without loading TypeScript. */
export { diagnostics } from "./codes.ts";
export { createFinding } from "./createDiagnostic.ts";
export type { Finding } from "./diagnostic.ts";
export { printFiles } from "./examples/printFiles.ts";
export { pageOf } from "./pageOf.ts";
export { countFindings, renderFindings } from "./render.ts";
export { isCode, renderEntry } from "./renderEntry.ts";
export { findingToJson } from "./renderJson.ts";
export { renderTable } from "./renderTable.ts";
export { type Colours, coloursFor, count, indented, wrap } from "./renderText.ts";
export { tellScenario } from "./scenario.ts";
export { scenarios } from "./scenarios.ts";
export { sourceFiles } from "./sourceFiles.ts";
