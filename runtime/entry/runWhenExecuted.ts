import { realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { RunOptions } from "../../tools/cluster/load/runInMemory.ts";
import { readBuiltSchema } from "../kernel/schema/builtSchema.ts";
import type { SystemDefinition } from "../kernel/system/system.ts";
import { DEFERRED } from "./deferred.ts";

/**
 * Makes a system's module executable. If the module is the program's entry point, this runs the system in memory and
 * prints the measurements. The exit code is 1 if the run fails, an activation fails or a message is rejected. Importing
 * the module starts nothing.
 *
 * @param moduleUrl The module's `import.meta.url`.
 * @returns the system, with the schema that `riven build` wrote beside the module.
 * @example
 * export default runWhenExecuted(
 *   import.meta.url,
 *   system({ name: "echo", roles: [instances(Server, 1)], clients: { driver: Caller } }),
 * );
 */
export function runWhenExecuted(
  moduleUrl: string,
  definition: SystemDefinition,
  options: RunOptions = {},
): SystemDefinition {
  const schema =
    definition.schema ?? (moduleUrl.startsWith("file:") ? readBuiltSchema(fileURLToPath(moduleUrl)) : undefined);
  const system = schema === undefined ? definition : { ...definition, schema };
  if (isProgram(moduleUrl))
    void DEFERRED.loadGenerator.load().then(({ runAsProgram }) => runAsProgram(system, options));
  return system;
}

function isProgram(moduleUrl: string): boolean {
  const program = process.argv[1];
  if (program === undefined || !moduleUrl.startsWith("file:")) return false;
  try {
    return realpathSync(program) === realpathSync(fileURLToPath(moduleUrl));
  } catch {
    return false; // the entry point is an expression or standard input
  }
}
