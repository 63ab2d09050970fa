import { ts } from "ts-morph";
import { freshName } from "../analysis/slicing/freshNames.ts";
import { cached } from "../model/lookUp.ts";
import { memoise } from "../model/term.ts";
import type { Rewrite } from "../model/component.ts";
import { classRoles, findRole, type Protocol, type Role } from "../model/protocol.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { printTableKey } from "./text/names.ts";
import {
  filesOf,
  importFrom,
  originalRole,
  outputExtension,
  type OutputClass,
  type OutputContext,
} from "./outputClasses.ts";
import type { ProgramSources } from "./source/sources.ts";
import { specifierOf } from "./text/specifiers.ts";

/** The names that the file itself declares or uses, besides those of the tables. */
const OWN_NAMES = ["rewritten", "RewrittenSystem"];

/**
 * Emits `index.ts`, which exports the component classes together with the generated tables.
 *
 * @param context.tables The names of the tables, each of which a file of that name exports.
 * @param context.unfrozen The roles on whose methods no proof relies.
 */
export function emitIndex(
  protocol: Protocol,
  rewrite: Rewrite,
  classes: readonly OutputClass[],
  context: OutputContext & {
    readonly tables: readonly string[];
    readonly unfrozen: readonly Role[];
  },
): EmittedFile {
  const { folder, ending, tables, sources } = context;
  const hasSchema = tables.includes("schema");
  const imports: ImportedName[] = [
    { specifier: "riven/runtime", name: "RewrittenSystem", local: "RewrittenSystem", typeOnly: true },
    ...tables.map((name) => importFrom(`${folder}/${name}${outputExtension(protocol)}`, name, context)),
  ];
  const rename = avoidNames([...OWN_NAMES, ...tables]);
  // Without a plan, nothing is proven, and a role need not be exported.
  const proven = (rewrite.roles.length === 0 ? [] : protocol.roles).filter(({ external }) => !external);
  const importRole = (role: Role): ImportedName => rename(originalRole(role, context));
  const roles = proven.map(importRole);
  const unfrozen = proven.filter((role) => context.unfrozen.includes(role)).map((role) => importRole(role).local);
  const lines = rewrite.roles.flatMap((rewritten) => {
    const role = findRole(protocol, rewritten.role);
    if (role === undefined || role.external) return [];
    const entries = rewritten.components.map(({ name }) => {
      const output = classes.find((candidate) => candidate.role === role.name && candidate.component === name);
      const imported = rename(
        output === undefined ? originalRole(role, context) : importFrom(output.path, output.name, context),
      );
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
  const roleFiles = [...new Set(classRoles(protocol).map(({ file }) => file))];
  const first = (hasCycle(sources, roleFiles) ? roleFiles : []).map(
    (file) => `import ${JSON.stringify(specifierOf(file, folder, ending))};\n`,
  );
  const body = [
    "const rewritten: RewrittenSystem = {",
    "  components: {",
    ...lines,
    "  },",
    `  roles: [${roles.map(({ local }) => local).join(", ")}],`,
    ...(unfrozen.length === 0 ? [] : [`  unfrozenRoles: [${unfrozen.join(", ")}],`]),
    ...tables.map((name) => `  ${name},`),
    ...(hasSchema ? ["  sources: schema.sources,"] : []),
    "};",
  ].join("\n");
  return {
    path: `${folder}/index${outputExtension(protocol)}`,
    text: `${header}${first.join("")}${printImports([...roles, ...imports])}\n${body}\n\n${hasSchema ? "export { schema };\n" : ""}export default rewritten;\n`,
  };
}

/** Returns a function that gives each import a local name that is not reserved, and that no other import has. */
function avoidNames(reserved: readonly string[]): (imported: ImportedName) => ImportedName {
  const taken = new Set(reserved);
  const locals = new Map<string, string>();
  return (imported) => {
    const key = JSON.stringify([imported.specifier, imported.name]);
    const local = cached(locals, key, () => freshName([imported.local, `${imported.local}Class`], taken));
    taken.add(local);
    return { ...imported, local };
  };
}

/**
 * Tests whether a module other than those of the roles imports itself, through others. The order in which such modules
 * run depends on which is imported first, so the roles' modules must be loaded before any generated file.
 */
function hasCycle(sources: ProgramSources, roleFiles: readonly string[]): boolean {
  const importsOf = memoise((file: ts.SourceFile): readonly ts.SourceFile[] =>
    file.statements.flatMap((statement) => {
      if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) return [];
      const isErased = ts.isExportDeclaration(statement)
        ? statement.isTypeOnly
        : statement.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword;
      const specifier = isErased ? undefined : statement.moduleSpecifier;
      const target = specifier && sources.checker.getSymbolAtLocation(specifier)?.valueDeclaration;
      return target !== undefined && ts.isSourceFile(target) && sources.modules.has(target) ? [target] : [];
    }),
  );
  return [...sources.modules].some((file) => {
    const loaded = new Set(roleFiles.includes(sources.pathOf(file)) ? [] : importsOf(file));
    for (const imported of loaded) for (const next of importsOf(imported)) loaded.add(next);
    return loaded.has(file);
  });
}

function printRole(role: string, entries: readonly string[]): readonly string[] {
  const line = `    ${printTableKey(role)}: { ${entries.join(", ")} },`;
  if (line.length <= LINE_WIDTH) return [line];
  return [`    ${printTableKey(role)}: {`, ...entries.map((entry) => `      ${entry},`), "    },"];
}
