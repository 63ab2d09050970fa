import { ts } from "ts-morph";
import type { Loading } from "../core/declarations.ts";
import type { UsedConstant } from "../frontend/read/readTopLevel.ts";
import type { Protocol } from "../model/protocol.ts";
import { contains } from "../model/span.ts";
import { filesOf, outputExtension } from "./outputClasses.ts";
import type { Sources } from "./source/sources.ts";
import { printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { freshName } from "./text/names.ts";
import { findNodes, rangeOf } from "./text/ranges.ts";
import { specifierOf, type ImportEnding } from "./text/specifiers.ts";

const SYSTEM = { specifier: "riven/runtime", name: "RewrittenSystem", local: "RewrittenSystem", typeOnly: true };
const TYPE = 'RewrittenSystem["constants"]';

interface Context {
  readonly folder: string;
  readonly ending: ImportEnding;
  readonly sources: Sources;
  readonly loading: Loading;
}

/** Emits `constants.ts`, which lists the declarations that the runtime freezes; see `ModuleConstant`. */
export function emitConstants(protocol: Protocol, constants: readonly UsedConstant[], context: Context): EmittedFile {
  const { folder, ending, sources } = context;
  const imports = new Map<string, ImportedName>([["", SYSTEM]]);
  const importOf = ({ statement, exportName: name, localName }: UsedConstant): string => {
    const specifier = specifierOf(sources.pathOf(statement.getSourceFile()), folder, ending);
    const key = `${specifier} ${name}`;
    const taken = new Set(["constants", "default", ...[...imports.values()].map(({ local }) => local)]);
    const imported = imports.get(key) ?? { specifier, name, local: freshName(localName, taken), typeOnly: false };
    imports.set(key, imported);
    return imported.local;
  };
  const entries = constants.map(
    (constant) => `  { ${propertiesOf(constant, importOf(constant), context).join(", ")} },\n`,
  );
  const header = printHeader(filesOf(protocol), [
    ["The constants and classes on which the rewrite relies. A process freezes them before it runs a role."],
  ]);
  return {
    path: `${folder}/constants${outputExtension(protocol)}`,
    text: `${header}${printImports([...imports.values()])}\nexport const constants: ${TYPE} = [\n${entries.join("")}];\n`,
  };
}

function propertiesOf(constant: UsedConstant, imported: string, context: Context): readonly string[] {
  const { path, statement, isExported, except, onlyMethods } = constant;
  return [
    `name: ${JSON.stringify(path.join("."))}`,
    `file: ${JSON.stringify(context.sources.pathOf(statement.getSourceFile()))}`,
    `${isExported ? "value" : "beside"}: ${imported}`,
    ...(except.length > 0 ? [`except: ${JSON.stringify(except)}`] : []),
    ...(onlyMethods ? ["onlyMethods: true"] : []),
    ...(isAsWritten(statement, context) ? ["isAsWritten: true"] : []),
  ];
}

/** Tests for a class that, as far as the analysis has seen, keeps the methods in its text while its module loads. */
function isAsWritten(statement: ts.Statement, { sources, loading }: Context): boolean {
  if (!ts.isClassDeclaration(statement)) return false;
  const mayDefineMethods = (node: ts.Node): node is ts.Node =>
    ts.isDecorator(node) || ts.isClassStaticBlockDeclaration(node) || ts.isAutoAccessorPropertyDeclaration(node);
  const span = sources.spanOf(statement);
  const isPatched = loading.changes.some(({ by, of }) => of !== undefined && contains(span, of) && !contains(span, by));
  return !isPatched && findNodes([rangeOf(statement)], mayDefineMethods).length === 0;
}
