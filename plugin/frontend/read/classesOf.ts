import { ts } from "ts-morph";
import { modulesLoaded } from "../project/modulesReached.ts";
import type { OpenProject } from "../project/project.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";

/** Maps names to the top-level classes of some files. A name that two classes have is omitted. */
export function classesByName(files: readonly ts.SourceFile[]): ReadonlyMap<string, ts.ClassDeclaration> {
  const all = files.flatMap(({ statements }) => statements.filter(ts.isClassDeclaration));
  const named = all.flatMap((node) => (node.name === undefined ? [] : [[node.name.text, node] as const]));
  return new Map(
    named.filter(([name, node]) => named.every(([other, otherNode]) => other !== name || otherNode === node)),
  );
}

/** Lists the classes that the protocol's modules define, except roles. */
export function classesOf(open: OpenProject): ReadonlyMap<string, ts.ClassDeclaration> {
  const roles = new Set(analysedRoles(open).map(({ node }) => node.compilerNode));
  const all = classesByName(modulesLoaded(open));
  return new Map([...all].filter(([, node]) => !roles.has(node)));
}

/**
 * Names the subclasses of `Error` that the protocol's modules export. A component imports those, whereas it would have
 * its own copy of any other class.
 */
export function errorClassesOf(open: OpenProject): readonly string[] {
  const { checker } = open;
  const isExportedError = (node: ts.ClassDeclaration): boolean => {
    const type = checker.getTypeAtLocation(node);
    return isErrorType(checker, type) && valueExports(node.getSourceFile(), checker).has(type.symbol);
  };
  return [...classesOf(open)].filter(([, node]) => isExportedError(node)).map(([name]) => name);
}
