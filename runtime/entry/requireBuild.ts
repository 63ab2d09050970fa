import { roleOf } from "../wire/routing/roleHandlers.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { Program } from "../system/membership.ts";
import { requireCurrent } from "../system/requireCurrent.ts";

/**
 * Refuses a program that the compiler has not seen. It would accept input of any type, misread stored data after a
 * change of types, and ignore errors that lose data, such as `@Durable()` in a helper class.
 *
 * @throws Error when no build describes one of the roles, or the build is older than the sources.
 */
export function requireBuild({ system, rewritten = system.rewritten }: Program): void {
  const schema = system.schema ?? rewritten?.schema;
  if (schema === undefined) {
    throw new Error(
      `The system "${system.name}" has no build, so Riven cannot check its input or its stored data. ` +
        "Run `riven build`, and pass the default export of rewritten/index.ts as `rewritten`.",
    );
  }
  const unknown = system.roles.map(({ role }) => roleOf(role).name).find((name) => !roleSchemaOf(schema, name));
  if (unknown !== undefined) {
    throw new Error(
      `The build of the system "${system.name}" lacks the role ${unknown}, so Riven cannot check its input or its stored data. ` +
        "Declare the class in the protocol's folder, outside run.ts and the tests, and run `riven build`.",
    );
  }
  const withoutSources =
    rewritten === undefined
      ? "pass the schema as `{ ...schema, sources: undefined }`"
      : "compile with riven/transformer, riven/unplugin or riven deploy";
  requireCurrent((rewritten ?? schema).sources, system.roles[0]?.role, withoutSources);
}
