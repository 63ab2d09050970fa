/** The check with which a plain service starts after an edit. It reads no other service, and emits nothing. */
import { compileForThreads, verdictOf } from "./compileForThreads.ts";
import type { CompileResult } from "./compileResult.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withoutServices } from "./frontend/project/withoutServices.ts";
import { checkApplication } from "./frontend/checkApplication.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";

/** Derives a project without the other services. */
export function withOnly(open: OpenProject, service: string): OpenProject {
  const others = roleDeclarations(open.sources).filter(({ isService, name }) => isService && name !== service);
  return withoutServices(open, others);
}

/** Returns undefined unless the service is proved. */
export function checkPlain(open: OpenProject, name: string): CompileResult | undefined {
  const service = roleDeclarations(open.sources).find((role) => role.name === name);
  const alone = withOnly(open, name);
  if (service === undefined || verdictOf(alone, service).kind !== "proved") return undefined;
  const result = compileForThreads(alone, { emit: false });
  return { ...result, diagnostics: [...result.diagnostics, ...checkApplication(alone)] };
}
