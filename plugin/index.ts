/**
 * `riven/compiler`: the compiler as a library. {@link compile} returns everything that the command line shows: the model of
 * the protocol, the diagnostics, the rewrite with its proofs, and the files that `riven build` writes.
 *
 * @module
 */
export {
  compile,
  OUTPUT_FOLDER,
  PASSES,
  type CompileOptions,
  type CompileResult,
  type Pass,
  type Trace,
} from "./pipeline.ts";
export { catalog, type Code } from "./diagnostics/catalog.ts";
export type { DiagnosticEntry } from "./diagnostics/catalog.ts";
export type { Diagnostic, Fix, Related, Severity } from "./diagnostics/diagnostic.ts";
export type { EmittedFile } from "./emit/text/emittedFile.ts";
export type { Component, Forward, Partitioning, Proof, Rewrite, RewrittenRole } from "./model/component.ts";
export type { Handler, Protocol, Role } from "./model/protocol.ts";
export type { Span } from "./model/span.ts";
