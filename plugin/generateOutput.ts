/** The last two passes: `emitComponents` writes the files of a rewrite in memory, and `checkEmitted` validates them. */
import type { ProtocolSchema } from "../decorators/schema.ts";
import { join } from "node:path";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import { restoreNarrowing } from "./emit/restoreNarrowing.ts";
import { checkEmitted, type EmittedError } from "./emit/checkEmitted.ts";
import { emissionErrorsIn } from "./emit/emissionError.ts";
import { emitComponents } from "./emit/emitComponents.ts";
import { emitManifest, identifyInputs, runsUnlistedCode } from "./emit/emitManifest.ts";
import { emitThreadsOnly } from "./emit/emitServices.ts";
import { findHostedLinks } from "./emit/hostedLinks.ts";
import { listParts } from "./emit/listParts.ts";
import { ProgramSources } from "./emit/source/sources.ts";
import { packageImports } from "./emit/packageImports.ts";
import { defaultEnding, importEnding } from "./emit/text/specifiers.ts";
import type { ImportContext } from "./emit/valueImports.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { findModule } from "./frontend/config/protocolFolder.ts";
import { analyseProject } from "./frontend/read/analyseRoles.ts";
import { deriveSchema } from "./frontend/schema/deriveSchema.ts";
import { digestMessageTypes } from "./frontend/schema/digestMessageTypes.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import { OUTPUT_FOLDER } from "./loader/findSources.ts";
import type { Rewrite } from "./model/component.ts";
import type { Protocol } from "./model/protocol.ts";
import { provedAmong, type ProvedService, type ServiceVerdict } from "./model/serviceVerdict.ts";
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
  const { protocol, plans, rewrite, diagnostics, services = [] } = result;
  const plain = provedAmong(services);
  if (protocol.roles.length === 0 && plain.length > 0) {
    const emitted = reportingErrors(() => ({ files: emitOnlyPlain(open, protocol, plain), diagnostics: [] }));
    return { ...result, diagnostics: [...diagnostics, ...emitted.diagnostics], files: emitted.files };
  }
  // The emitter consults the analysis, which must not be coarser than the one that has proved the plan.
  if (!hasSummaries(result)) analyseProject(open, { precision: "precise" });
  const schema = deriveSchema(open, protocol, relianceOf(rewrite), isForced(options));
  // Without a plan the output only carries the schema. It imports no role, so roles need not be exported.
  const applied = plans.length === 0 ? { ...rewrite, roles: [] } : rewrite;
  const emitted = reportingErrors(() => emit(open, { protocol, rewrite: applied, schema, services }, options));
  return { ...result, schema, diagnostics: [...diagnostics, ...emitted.diagnostics], files: emitted.files };
}

type Emitted = Pick<CompileResult, "files" | "diagnostics">;

interface Subject {
  readonly protocol: Protocol;
  readonly rewrite: Rewrite;
  readonly schema: ProtocolSchema;
  readonly services: readonly ServiceVerdict[];
}

function reportingErrors(run: () => Emitted): Emitted {
  try {
    return run();
  } catch (error) {
    const errors = emissionErrorsIn(error);
    const diagnostics = errors.map(({ message, span, details }) => createDiagnostic("RVN431", message, span, details));
    return { files: [], diagnostics };
  }
}

function importContextOf(open: OpenProject): ImportContext {
  const folder = relativePath(open.root, `${open.folder}/${OUTPUT_FOLDER}`);
  const ending = defaultEnding(open.program.getCompilerOptions(), open.plan, open.folder);
  return { folder, ending, viaPackage: packageImports(open, folder) };
}

function emitOnlyPlain(open: OpenProject, protocol: Protocol, services: readonly ProvedService[]): Emitted["files"] {
  const context = importContextOf(open);
  const inputs = identifyInputs(open, protocol, context.folder, [], services);
  const ending = importEnding(protocol, context.ending);
  const file = emitThreadsOnly({ services, root: open.root }, inputs?.sources, { ...context, ending });
  return inputs === undefined ? [file] : [file, emitManifest(inputs, [file], false)];
}

function emit(open: OpenProject, { protocol, rewrite, schema, services }: Subject, options: CompileOptions): Emitted {
  const plain = provedAmong(services);
  const timed = timer(options);
  const { folder, ending, viaPackage } = importContextOf(open);
  const sources = new ProgramSources(open);
  const hosted = rewrite.roles.length === 0 ? [] : findHostedLinks(open, protocol, services, sources);
  const hasSinks = hosted.some(({ sinks }) => sinks.length > 0);
  const parts = listParts(protocol, rewrite, schema, sources, hasSinks);
  const inputs = identifyInputs(open, protocol, folder, parts, plain);
  let files = timed("emitComponents", () =>
    emitComponents(open, protocol, rewrite, {
      folder,
      ending,
      viaPackage,
      schema,
      plain,
      hosted,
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
}

function isMissingPackage({ code, message }: EmittedError): boolean {
  return code === 2307 && message.includes("'riven/runtime'");
}
