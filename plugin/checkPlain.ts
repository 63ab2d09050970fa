/** The check with which a plain service starts after an edit. It reads no other service, and emits nothing. */
import { compileForThreads } from "./compileForThreads.ts";
import type { CompileResult } from "./compileResult.ts";
import { provePlain } from "./frontend/plain/provePlain.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withoutServices } from "./frontend/project/withoutServices.ts";
import { checkPackageSettings } from "./frontend/settings/checkPackageSettings.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";

/** Returns undefined unless the service is proved. */
export function checkPlain(open: OpenProject, name: string): CompileResult | undefined {
  const roles = roleDeclarations(open.sources);
  const service = roles.find((role) => role.name === name);
  if (service === undefined || provePlain(open, service).kind !== "proved") return undefined;
  const others = roles.filter((role) => role.isService && role !== service);
  const alone = withoutServices(open, others);
  const result = compileForThreads(alone, { emit: false });
  return { ...result, diagnostics: [...result.diagnostics, ...checkPackageSettings(alone)] };
}
