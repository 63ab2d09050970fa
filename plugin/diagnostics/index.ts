/** The entry file through which tools create, explain and render diagnostics without loading TypeScript. */
export { catalog } from "./codes.ts";
export { createDiagnostic } from "./createDiagnostic.ts";
export type { Diagnostic } from "./diagnostic.ts";
export { printFiles } from "./examples/printFiles.ts";
export { pageOf } from "./pageOf.ts";
export { countDiagnostics, renderDiagnostics } from "./render.ts";
export { isCode, renderEntry } from "./renderEntry.ts";
export { diagnosticToJson } from "./renderJson.ts";
export { renderTable } from "./renderTable.ts";
export { type Colours, coloursFor, count, indented, wrap } from "./renderText.ts";
export { tellScenario } from "./scenario.ts";
export { scenarios } from "./scenarios.ts";
export { sourceFiles } from "./sourceFiles.ts";
