/** Decides which classes are generated and how they are named. */
import { ts } from "ts-morph";
import { freshName } from "../analysis/slicing/freshNames.ts";
import { isReference } from "../frontend/syntax/references.ts";
import { isRewritten, type Rewrite } from "../model/component.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import { roleNotExported } from "./emissionError.ts";
import type { ViaPackage } from "./packageImports.ts";
import type { ProgramSources } from "./source/sources.ts";
import type { ImportedName } from "./text/imports.ts";
import { componentClass, componentFile } from "./text/names.ts";
import { findNodes, rangeOf } from "./text/ranges.ts";
import { specifierOf, type ImportEnding } from "./text/specifiers.ts";

/** The folder of the generated files, and the way in which they import the author's code. */
export interface OutputContext {
  /** The output folder, relative to the project root. */
  readonly folder: string;
  readonly ending: ImportEnding;
  readonly viaPackage: ViaPackage;
  readonly sources: ProgramSources;
}

/** Returns the import of a value from a file of the project, under its own name. */
export function importFrom(file: string, name: string, { folder, ending }: OutputContext): ImportedName {
  return { specifier: specifierOf(file, folder, ending), name, local: name, typeOnly: false };
}

/** The generated class of a component. */
export interface OutputClass {
  readonly role: string;
  readonly component: string;
  readonly name: string;
  /** Relative to the project root. */
  readonly path: string;
}

/** Lists the classes of all rewritten roles, in the order of the rewrite. */
export function outputClasses(
  protocol: Protocol,
  rewrite: Rewrite,
  folder: string,
  { modules, checker }: ProgramSources,
): readonly OutputClass[] {
  // A generated class must not shadow a name that its statements use, as the component `error` of the role `Range` would.
  const written = new Set(
    findNodes([...modules].map(rangeOf), ts.isIdentifier)
      .filter(isReference)
      .map(({ text }) => text),
  );
  const isGlobal = (name: string): boolean =>
    checker.resolveName(name, undefined, ts.SymbolFlags.Value | ts.SymbolFlags.Type, false) !== undefined;
  const taken = new Set([
    ...protocol.modules.flatMap(({ declarations }) => declarations.map(({ name }) => name)),
    ...[...written].filter(isGlobal),
  ]);
  return rewrite.roles
    .filter((rewritten) => findRole(protocol, rewritten.role)?.external === false)
    .flatMap(({ role, components }) =>
      components
        .filter(({ ahead }) => ahead !== undefined || isRewritten({ role, components }))
        .map(({ name: component }) => {
          const preferred = componentClass(role, component);
          const name = freshName([preferred, `${preferred}Component`], taken);
          taken.add(name);
          return {
            role,
            component,
            name,
            path: `${folder}/${componentFile(role, component)}${outputExtension(protocol)}`,
          };
        }),
    );
}

/** Keeps the output an ES module when the roles are: in a CommonJS package, a `.ts` file would not be one. */
export function outputExtension({ roles }: Protocol): ".ts" | ".mts" {
  return roles.length > 0 && roles.every(({ file }) => file.endsWith(".mts")) ? ".mts" : ".ts";
}

/**
 * Returns the import of a role's original class.
 *
 * @throws EmissionError when the class is not exported.
 */
export function originalRole(role: Role, context: OutputContext): ImportedName {
  const { sources } = context;
  const node = sources.classOf(role);
  const symbol = sources.checker.getTypeAtLocation(node).getSymbol();
  const name = symbol && sources.exportName(symbol, node.getSourceFile());
  if (name === undefined) throw roleNotExported(role.name, role.nameSpan);
  return { ...importFrom(role.file, name, context), local: role.name };
}

/** Lists the source files of a protocol, for headers. */
export function filesOf(protocol: Protocol): string {
  return [...new Set(protocol.roles.map(({ file }) => file))].sort().join(", ");
}
