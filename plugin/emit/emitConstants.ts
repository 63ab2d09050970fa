import { ts } from "ts-morph";
import type { Loading } from "../core/declarations.ts";
import type { UsedConstant } from "../frontend/read/readTopLevel.ts";
import type { Protocol } from "../model/protocol.ts";
import { contains, type Span } from "../model/span.ts";
import type { EmittedComponent } from "./component/emitComponent.ts";
import { EmissionError } from "./emissionError.ts";
import { filesOf, outputExtension, type OutputContext } from "./outputClasses.ts";
import { printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { findNodes, rangeOf } from "./text/ranges.ts";
import { ValueImports } from "./valueImports.ts";

const TYPE = 'RewrittenSystem["constants"]';

type Context = OutputContext & { readonly loading: Loading };

/** A constant in the author's module, or its copy in that of a component. */
type Entry = UsedConstant & { readonly file: string };

/** Emits `constants.ts`, which lists the declarations that the runtime freezes; see `ModuleConstant`. */
export function emitConstants(
  protocol: Protocol,
  constants: readonly UsedConstant[],
  components: readonly EmittedComponent[],
  context: Context,
): EmittedFile {
  const { folder } = context;
  const imports = new ValueImports("constants", "RewrittenSystem", context);
  const copies = components.flatMap((component) => constants.flatMap((constant) => copyIn(component, constant) ?? []));
  const entries = [...withFiles(constants, context), ...copies].map(
    (entry) => `  ${printEntry(entry, imports, context)},\n`,
  );
  const header = printHeader(filesOf(protocol), [
    ["The constants and classes on which the rewrite relies. A process freezes them before it runs a role."],
  ]);
  return {
    path: `${folder}/constants${outputExtension(protocol)}`,
    text: `${header}${imports.print()}\nexport const constants: ${TYPE} = [\n${entries.join("")}];\n`,
  };
}

/** Prints the entries for the constants of the author's modules, without the copies that components have. */
export function printOriginals(
  constants: readonly UsedConstant[],
  imports: ValueImports,
  context: Context,
): readonly string[] {
  return withFiles(constants, context).map((entry) => printEntry(entry, imports, context));
}

function withFiles(constants: readonly UsedConstant[], { sources }: Context): readonly Entry[] {
  return constants.map((constant) => ({ ...constant, file: sources.pathOf(constant.statement.getSourceFile()) }));
}

function printEntry(entry: Entry, imports: ValueImports, context: Context): string {
  const imported = imports.add(entry.file, entry.exportName, entry.localName);
  return `{ ${propertiesOf(entry, imported, context).join(", ")} }`;
}

/** @throws EmissionError when generated code cannot reach a constant that the processes have to compare. */
export function assertListed(
  compared: readonly Span[],
  constants: readonly UsedConstant[],
  sources: OutputContext["sources"],
): void {
  const missing = compared.find(
    (span) => !constants.some(({ statement }) => contains(sources.spanOf(statement), span)),
  );
  if (missing === undefined) return;
  throw new EmissionError("the processes of a node cannot compare a constant that a pure function reads", missing, {
    label: "generated code cannot import this",
    help: "export the constant from its module, and from the entry of its package.",
  });
}

function copyIn({ output, copyOf }: EmittedComponent, constant: UsedConstant): Entry | undefined {
  const name = copyOf(constant.root);
  if (name === undefined) return undefined;
  const anchor = { file: output.path, isExported: false, exportName: output.name, localName: output.name };
  return { ...constant, ...anchor, path: [name, ...constant.path.slice(1)] };
}

function propertiesOf(constant: Entry, imported: string, context: Context): readonly string[] {
  const { path, file, statement, isExported, except, onlyMethods } = constant;
  return [
    `name: ${JSON.stringify(path.join("."))}`,
    `file: ${JSON.stringify(file)}`,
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
