/** The entry file through which tools create, explain and render diagnostics without loading TypeScript. */
export { catalog, isCode } from "./catalog.ts";
export { createDiagnostic } from "./createDiagnostic.ts";
export { type Diagnostic, isError } from "./diagnostic.ts";
export { isDisabled } from "./disabling/applyDisablingComments.ts";
export { guideTo, type ScalingEdit } from "./guideTo.ts";
export { pageOf } from "./pageOf.ts";
export { countDiagnostics, renderDiagnostic, renderDiagnostics } from "./render.ts";
export { readPage } from "./readPage.ts";
export { printExample, renderPage } from "./renderPage.ts";
export { diagnosticToJson } from "./renderJson.ts";
export { renderTable } from "./renderTable.ts";
export { type Colours, coloursFor, count, indented, wrap } from "./renderText.ts";
export { readText, type Sources, sourceFiles } from "./sourceFiles.ts";
export { helpOf, labelOf } from "./diagnostic.ts";
export { withAbsoluteFiles } from "./withAbsoluteFiles.ts";
