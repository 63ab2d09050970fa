import type { ts } from "ts-morph";
import type { BuiltSources, ProtocolSchema } from "../../decorators/schema.ts";
import { classRoles, type Protocol } from "../model/protocol.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printItems, printJson } from "./text/json.ts";
import { printInputClasses } from "./inputClasses.ts";
import { filesOf, outputExtension, type OutputContext } from "./outputClasses.ts";
import { specifierOf } from "./text/specifiers.ts";
import { ValueImports } from "./valueImports.ts";

/**
 * Emits `schema.ts`. Every run needs the schema, so this file identifies the build of the whole folder.
 *
 * @param inputs The classes that a sender tells by their identity.
 */
export function emitSchema(
  protocol: Protocol,
  schema: ProtocolSchema,
  builtFrom: BuiltSources | undefined,
  inputs: readonly ts.ClassLikeDeclaration[] | undefined,
  context: OutputContext,
): EmittedFile {
  const { folder, ending, sources } = context;
  const imports = new ValueImports("schema", "ProtocolSchema", context);
  const imported = inputs === undefined ? [] : [`  ${printInputClasses(inputs, imports, sources)},`];
  // The module of a class may rely on what a role's module has loaded before it, such as `reflect-metadata`.
  const roleFiles = inputs?.length ? new Set(classRoles(protocol).map(({ file }) => file)) : [];
  const header = printHeader(filesOf(protocol), [
    ["The types against which the runtime validates messages, configuration and stored state."],
  ]);
  const lines = [
    ...[...roleFiles].map((file) => `import ${JSON.stringify(specifierOf(file, folder, ending))};`),
    imports.print(),
    "// prettier-ignore",
    "export const schema: ProtocolSchema = {",
    ...(builtFrom === undefined
      ? []
      : [`  sources: ${printJson(builtFrom, "  ", LINE_WIDTH - "  sources: ,".length)},`]),
    ...imported,
    `  ${printItems(schema, "  ").join(",\n  ")}`,
    hasObjectMember(schema) ? "} as const;" : "};",
  ];
  return { path: `${folder}/schema${outputExtension(protocol)}`, text: `${header}${lines.join("\n")}\n` };
}

/** Tests for a key such as `toString`, under which TypeScript would not infer the literal types of a schema. */
function hasObjectMember(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([name, item]) => name in Object.prototype || hasObjectMember(item));
}
