/**
 * A cluster runs no plain service: it needs the abstract interpreter's proof, and the components that follow from it. A
 * build therefore gives each plain service to the interpreter too. If that refuses, the service runs on threads only.
 */
import type { CompileOptions } from "./compileOptions.ts";
import type { CompileResult } from "./compileResult.ts";
import { isError, type Diagnostic } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withoutServices } from "./frontend/project/withoutServices.ts";
import { lineageOf } from "./frontend/syntax/lineage.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";
import { provedAmong, type ProvedService } from "./model/serviceVerdict.ts";
import { contains } from "./model/span.ts";
import { compileProject, emitOutput } from "./pipeline.ts";

/** Extends the result of `compileForThreads`. The diagnostics stay as they are. */
export function withClusters(open: OpenProject, result: CompileResult, options: CompileOptions = {}): CompileResult {
  if (result.diagnostics.some(isError)) return result;
  const marked = markThreadsOnly(result, (service) => findBlocker(open, service));
  const proved = provedAmong(marked.services);
  const candidates = proved.filter(({ threadsOnly }) => threadsOnly === undefined);
  if (candidates.length === 0) return marked;
  const threadsOnly = proved.filter((service) => !candidates.includes(service));
  const project = withoutServices(open, threadsOnly);
  const analysed = compileProject(project, { ...options, emit: false, fixes: false });
  const merged = { ...analysed, services: marked.services };
  const emits = options.emit !== false && !analysed.diagnostics.some(isError);
  const complete = emits ? emitOutput(project, merged, options) : merged;
  const errors = complete.diagnostics.filter(isError);
  const [first] = errors;
  if (first === undefined) return { ...complete, diagnostics: result.diagnostics };
  const errorIn = ({ span }: ProvedService): Diagnostic | undefined =>
    errors.find((error) => [error, ...error.related].some((place) => contains(span, place.span)));
  // An error outside all classes may concern any of them.
  const blamed = candidates.some(errorIn) ? errorIn : (): Diagnostic => first;
  const refused = markThreadsOnly(marked, (service) => describe(blamed(service)));
  return withClusters(open, refused, options);
}

function markThreadsOnly(result: CompileResult, why: (service: ProvedService) => string | undefined): CompileResult {
  const services = result.services?.map((service) => {
    const threadsOnly = service.plain === undefined ? undefined : (service.threadsOnly ?? why(service));
    return threadsOnly === undefined ? service : { ...service, threadsOnly };
  });
  return services === undefined ? result : { ...result, services };
}

/** Finds what no cluster supports, so that the interpreter need not run. */
function findBlocker({ sources }: OpenProject, { name, plain }: ProvedService): string | undefined {
  const [method] = Object.entries(plain.methods).find(([, { parameters }]) => parameters.some(isHandle)) ?? [];
  if (method !== undefined) return `\`${method}\` takes a handle`;
  const declaration = roleDeclarations(sources).find((role) => role.name === name);
  // The only foreign base of a partitioned plain service is `EventEmitter`.
  const hasForeignBase = declaration !== undefined && lineageOf(declaration.node).foreignBase !== undefined;
  return hasForeignBase && plain.isWhole !== true ? "it emits events" : undefined;
}

function isHandle({ handle }: ProvedService["plain"]["parameters"][number]): boolean {
  return handle !== undefined;
}

function describe(error: Diagnostic | undefined): string | undefined {
  return error && `${error.message} (${error.code} at ${error.span.file}:${String(error.span.line)})`;
}
