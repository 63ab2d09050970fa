import type { Rewrite } from "../model/component.ts";
import { findRole, type Protocol } from "../model/protocol.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { printTableKey } from "./text/names.ts";
import { filesOf, originalRole, outputExtension, type OutputClass } from "./outputClasses.ts";
import type { Sources } from "./source/sources.ts";
import { specifierOf, type ImportEnding } from "./text/specifiers.ts";

/** Emits `index.ts`, which exports the component classes together with the routing table. */
export function emitIndex(
  protocol: Protocol,
  rewrite: Rewrite,
  classes: readonly OutputClass[],
  {
    folder,
    ending,
    hasSchema,
    sources,
  }: { readonly folder: string; readonly ending: ImportEnding; readonly hasSchema: boolean; readonly sources: Sources },
): EmittedFile {
  const siblings = hasSchema ? ["routing", "schema"] : ["routing"];
  const imports: ImportedName[] = [
    { specifier: "riven/runtime", name: "RewrittenSystem", local: "RewrittenSystem", typeOnly: true },
    ...siblings.map((name) => ({
      specifier: specifierOf(`${folder}/${name}${outputExtension(protocol)}`, folder, ending),
      name,
      local: name,
      typeOnly: false,
    })),
  ];
  const lines = rewrite.roles.flatMap((rewritten) => {
    const role = findRole(protocol, rewritten.role);
    if (role === undefined || role.external) return [];
    const entries = rewritten.components.map(({ name }) => {
      const output = classes.find((candidate) => candidate.role === role.name && candidate.component === name);
      const imported =
        output === undefined
          ? originalRole(sources, role, folder, ending)
          : {
              specifier: specifierOf(output.path, folder, ending),
              name: output.name,
              local: output.name,
              typeOnly: false,
            };
      imports.push(imported);
      return name === imported.local && printTableKey(name) === name
        ? name
        : `${printTableKey(name)}: ${imported.local}`;
    });
    return printRole(role.name, entries);
  });
  const header = printHeader(filesOf(protocol), [
    ["The entry point of the rewritten system: its component classes and its routing table."],
  ]);
  const body = [
    "const rewritten: RewrittenSystem = {",
    "  components: {",
    ...lines,
    "  },",
    ...siblings.map((name) => `  ${name},`),
    "};",
  ].join("\n");
  return {
    path: `${folder}/index${outputExtension(protocol)}`,
    text: `${header}${printImports(imports)}\n${body}\n\n${hasSchema ? "export { schema };\n" : ""}export default rewritten;\n`,
  };
}

function printRole(role: string, entries: readonly string[]): readonly string[] {
  const line = `    ${printTableKey(role)}: { ${entries.join(", ")} },`;
  if (line.length <= LINE_WIDTH) return [line];
  return [`    ${printTableKey(role)}: {`, ...entries.map((entry) => `      ${entry},`), "    },"];
}
