/** Finds the schema that `riven build` wrote, for programs that do not import it. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ProtocolSchema } from "../../../decorators/schema.ts";

const DECLARATION = "export const schema: ProtocolSchema =";

/**
 * Reads `rewritten/schema.ts` beside a module. The file's initializer is JSON, so reading it needs no TypeScript
 * loader.
 *
 * @returns undefined when the protocol has not been built.
 * @throws Error when the file has been changed.
 */
export function readBuiltSchema(modulePath: string): ProtocolSchema | undefined {
  const stem = join(dirname(modulePath), "rewritten", "schema");
  const file = existsSync(`${stem}.mts`) ? `${stem}.mts` : `${stem}.ts`;
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8");
  try {
    return JSON.parse(
      text.slice(text.indexOf(DECLARATION) + DECLARATION.length, text.lastIndexOf("}") + 1),
    ) as ProtocolSchema;
  } catch {
    throw new Error(`${file} was changed after Riven wrote it. Delete it, and run riven build.`);
  }
}
