/** The check with which a plain service starts after an edit. It reads no other service, and emits nothing. */
import { compileForThreads, verdictOf } from "./compileForThreads.ts";
import type { CompileResult } from "./compileResult.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withoutServices } from "./frontend/project/withoutServices.ts";
import { checkPackageSettings } from "./frontend/settings/checkPackageSettings.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";

/** Returns undefined unless the service is proved. */
export function checkPlain(open: OpenProject, name: string): CompileResult | undefined {
  const roles = roleDeclarations(open.sources);
  const service = roles.find((role) => role.name === name);
  const others = roles.filter((role) => role.isService && role !== service);
  const alone = withoutServices(open, others);
  if (service === undefined || verdictOf(alone, service).kind !== "proved") return undefined;
  const result = compileForThreads(alone, { emit: false });
  return { ...result, diagnostics: [...result.diagnostics, ...checkPackageSettings(alone)] };
}
