/** The last two passes: `emitComponents` writes the files of a rewrite in memory, and `checkEmitted` validates them. */
import type { ProtocolSchema } from "../decorators/schema.ts";
import { join } from "node:path";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import { restoreNarrowing } from "./emit/restoreNarrowing.ts";
import { checkEmitted, type EmittedError } from "./emit/checkEmitted.ts";
import { EmissionError } from "./emit/emissionError.ts";
import { emitComponents } from "./emit/emitComponents.ts";
import { emitManifest, identifyInputs, runsUnlistedCode } from "./emit/emitManifest.ts";
import { listParts } from "./emit/listParts.ts";
import { ProgramSources } from "./emit/source/sources.ts";
import type { EmittedFile } from "./emit/text/emittedFile.ts";
import { packageImports } from "./emit/packageImports.ts";
import { defaultEnding } from "./emit/text/specifiers.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { findModule } from "./frontend/config/protocolFolder.ts";
import { analyseProject } from "./frontend/read/analyseRoles.ts";
import { deriveSchema } from "./frontend/schema/deriveSchema.ts";
import { digestMessageTypes } from "./frontend/schema/digestMessageTypes.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import { OUTPUT_FOLDER } from "./loader/findSources.ts";
import type { Rewrite } from "./model/component.ts";
import type { Protocol } from "./model/protocol.ts";
import { relianceOf } from "./rules/reliance.ts";
import { isForced, timer, type CompileOptions } from "./compileOptions.ts";
import type { CompileResult } from "./compileResult.ts";
import { describeEmittedErrors } from "./describeEmittedErrors.ts";
import { hasSummaries } from "./needsPrecision.ts";

export { OUTPUT_FOLDER };

/** Finds the module that exports the rewritten system of the protocol in a folder, or the path that it would have. */
export function outputIndex(folder: string, exists?: (path: string) => boolean): string {
  const output = join(folder, OUTPUT_FOLDER);
  return findModule(output, "index.ts", exists) ?? join(output, "index.ts");
}

/** Adds the schema and the generated files to a result, or the errors from generating them. */
export function generateOutput(open: OpenProject, result: CompileResult, options: CompileOptions): CompileResult {
  const { protocol, plans, rewrite, diagnostics } = result;
  // The emitter consults the analysis, which must not be coarser than the one that has proved the plan.
  if (!hasSummaries(result)) analyseProject(open, { precision: "precise" });
  const schema = deriveSchema(open, protocol, relianceOf(rewrite), isForced(options));
  // Without a plan the output only carries the schema. It imports no role, so roles need not be exported.
  const emitted = emit(open, protocol, plans.length === 0 ? { ...rewrite, roles: [] } : rewrite, schema, options);
  return { ...result, schema, diagnostics: [...diagnostics, ...emitted.diagnostics], files: emitted.files };
}

function emit(
  open: OpenProject,
  protocol: Protocol,
  rewrite: Rewrite,
  schema: ProtocolSchema,
  options: CompileOptions,
): { readonly files: readonly EmittedFile[]; readonly diagnostics: readonly Diagnostic[] } {
  const timed = timer(options);
  const folder = relativePath(open.root, `${open.folder}/${OUTPUT_FOLDER}`);
  const ending = defaultEnding(open.program.getCompilerOptions(), open.plan, open.folder);
  const viaPackage = packageImports(open, folder);
  const inputs = identifyInputs(open, protocol, folder, listParts(protocol, rewrite, schema, new ProgramSources(open)));
  try {
    let files = timed("emitComponents", () =>
      emitComponents(open, protocol, rewrite, {
        folder,
        ending,
        viaPackage,
        schema,
        builtFrom: inputs?.sources,
        messages: digestMessageTypes(schema),
        checksOwnership: options.forceUnsafe !== true,
        isProven: !isForced(options),
      }),
    );
    const skipsCheck = rewrite.roles.length === 0 || options.typeCheckOutput === false;
    const check = (): readonly EmittedError[] =>
      checkEmitted(open, files, { protocol, rewrite, folder, isProven: !isForced(options) });
    let errors = skipsCheck ? [] : timed("checkEmitted", check);
    // Each round restores one more level of a path such as `m.user.nick`.
    for (let round = 0; round < 8 && errors.some(({ code }) => code !== undefined); round += 1) {
      const restored = restoreNarrowing(open, files, errors);
      if (restored === undefined) break;
      files = restored;
      errors = check();
    }
    const reported = options.allowsMissingPackage === true && errors.some(isMissingPackage) ? [] : errors;
    const manifest = inputs === undefined ? [] : [emitManifest(inputs, files, runsUnlistedCode(protocol, schema))];
    return {
      files: errors.length === 0 ? [...files, ...manifest] : [],
      diagnostics: describeEmittedErrors(open, reported),
    };
  } catch (error) {
    if (!(error instanceof EmissionError)) throw error;
    return { files: [], diagnostics: [createDiagnostic("RVN431", error.message, error.span, error.details)] };
  }
}

function isMissingPackage({ code, message }: EmittedError): boolean {
  return code === 2307 && message.includes("'riven/runtime'");
}
