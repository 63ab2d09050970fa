import { ts } from "ts-morph";
import { createDiagnostic } from "../../../../plugin/diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { describeTypeError } from "../../../../plugin/frontend/reporter.ts";
import { spanOfOffsets } from "../../../../plugin/frontend/syntax/source/spanOf.ts";

/** Finds the first syntax error of a file that only the verifier reads. It would run TypeScript's guess at the meaning. */
export function findSyntaxError(name: string, text: string): Diagnostic | undefined {
  const compilerOptions = { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext };
  const [error] = ts.transpileModule(text, { compilerOptions, reportDiagnostics: true }).diagnostics ?? [];
  if (error === undefined) return undefined;
  const { start = 0, length = 0, messageText } = error;
  const { message, scenario } = describeTypeError(ts.flattenDiagnosticMessageText(messageText, " "));
  return createDiagnostic("RVN100", message, spanOfOffsets({ text }, start, start + length, name), { scenario });
}
