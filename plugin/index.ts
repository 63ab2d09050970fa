/**
 * `riven/compiler`: the compiler as a library. {@link compile} returns everything that the command line shows: the
 * model of the protocol, the diagnostics, the rewrite with its proofs, and the files that `riven build` writes.
 *
 * @module
 */
export type { CompileOptions } from "./compileOptions.ts";
export type { CompileResult } from "./compileResult.ts";
export { compile } from "./compile.ts";
export type { Code } from "./diagnostics/catalog.ts";
export type { Diagnostic, Fix } from "./diagnostics/diagnostic.ts";
export type { EmittedFile } from "./emit/text/emittedFile.ts";
export type { Rewrite } from "./model/component.ts";
export type { Protocol } from "./model/protocol.ts";
export type { Span } from "./model/span.ts";
