/** Turns the errors that `checkEmitted` finds in generated files into diagnostics. */
import { basename } from "node:path";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import type { EmittedError } from "./emit/checkEmitted.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { modulesReached } from "./frontend/project/modulesReached.ts";
import { firstTypeErrors } from "./frontend/unreadableCode.ts";
import { isProjectImport } from "./frontend/syntax/source/isProjectImport.ts";

/**
 * Generated files copy the author's code and the style of the author's imports, and with them any error that those
 * have.
 */
export function describeEmittedErrors(open: OpenProject, errors: readonly EmittedError[]): readonly Diagnostic[] {
  const hasTypeError = errors.some(({ code }) => code !== undefined);
  const causes = hasTypeError ? firstTypeErrors(open, [...modulesReached(open, isProjectImport).keys()]) : [];
  return causes.length > 0 ? causes : errors.map(describeEmittedError);
}

function describeEmittedError({ code, message, original, emitted }: EmittedError): Diagnostic {
  const subject = `the generated file \`${basename(emitted.file)}\``;
  return code === undefined
    ? createDiagnostic("RVN430", `internal error: ${subject} would not match its proof`, original ?? emitted, {
        label: message,
        help: "report this bug in Riven. Until it is fixed, write the marked code in another way.",
      })
    : createDiagnostic("RVN430", `${subject} would not type-check`, original ?? emitted, {
        label: `${message} (TS${String(code)})`,
      });
}
