/**
 * Chooses the classes that generated modules import, so that a sender can tell them from other classes of the same
 * names. An import must not run code that the plain program might not run.
 *
 *     import type { Signup } from "./dto.js";     // `service.ts` imports it, if that module has only declarations
 *     import type { Settings } from "../main.js"; // no module imports it, because main.js starts the application
 */
import { ts } from "ts-morph";
import type { PlainService } from "../../decorators/plainService.ts";
import type { ModuleExport } from "../model/plainVerdict.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { evaluationOrder } from "../frontend/desugar/modules.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { inputClassesOf, listSendableClasses } from "../frontend/read/decoratedClasses.ts";
import { nodesIn } from "../frontend/syntax/walk.ts";
import { ProgramSources } from "./source/sources.ts";
import type { ValueImports } from "./valueImports.ts";

export interface InputClasses {
  /** Those that the modules of the roles load, so that any process may import them. */
  readonly loaded: readonly ts.ClassLikeDeclaration[];
  /** Further ones that the application may import. A server could lack what their decorators need. */
  readonly unloaded: readonly ts.ClassLikeDeclaration[];
}

export function chooseInputClasses(
  open: OpenProject,
  roles: readonly ts.ClassDeclaration[],
  schema: Pick<ProtocolSchema, "inputClasses" | "plainClasses">,
  sources: ProgramSources,
): InputClasses | undefined {
  if (schema.inputClasses === undefined && schema.plainClasses === undefined) return undefined;
  const loadedWith = (nodes: readonly ts.Node[]): readonly ts.SourceFile[] =>
    evaluationOrder(
      open.program,
      nodes.map((node) => node.getSourceFile()),
    ).files;
  const modules = new Set(loadedWith(roles));
  const isLoaded = (node: ts.Node): boolean => modules.has(node.getSourceFile());
  const isInert = (file: ts.SourceFile): boolean => modules.has(file) || file.statements.every(isDeclaration);
  const classes = inputClassesOf(open);
  // Without `experimentalDecorators`, only the sends of servers are tested.
  if (schema.inputClasses === undefined) {
    const loaded = classes.filter((node) => isLoaded(node) && exportedName(node, sources) !== undefined);
    return loaded.length === 0 ? undefined : { loaded, unloaded: [] };
  }
  return {
    loaded: classes.filter(isLoaded),
    unloaded: classes.filter((node) => !isLoaded(node) && loadedWith([node]).every(isInert)),
  };
}

/** Applies the same choice to a plain service, which has no schema. */
export function describeRecords(open: OpenProject, role: ts.ClassDeclaration): PlainService<ModuleExport>["records"] {
  const names = listSendableClasses(open);
  if (Object.keys(names).length === 0) return undefined;
  const sources = new ProgramSources(open);
  const { loaded = [], unloaded = [] } = chooseInputClasses(open, [role], names, sources) ?? {};
  const imported = [...loaded, ...unloaded].flatMap((node) => {
    const name = exportedName(node, sources);
    return name === undefined ? [] : { name, path: node.getSourceFile().fileName };
  });
  return { ...names, imported };
}

export function exportedName(node: ts.ClassLikeDeclaration, sources: ProgramSources): string | undefined {
  return sources.exportName(sources.checker.getTypeAtLocation(node).symbol, node.getSourceFile());
}

function isDeclaration(statement: ts.Statement): boolean {
  const runsCode = (node: ts.Node): boolean => ts.isCallLikeExpression(node) || ts.isAwaitExpression(node);
  if (ts.isVariableStatement(statement) || ts.isExportAssignment(statement) || ts.isModuleDeclaration(statement))
    return !nodesIn(statement).some(runsCode);
  return ts.isImportDeclaration(statement) || ts.isDeclarationStatement(statement);
}

/** Imports the exported ones among some classes, and prints the property `importedClasses` of a schema. */
export function printInputClasses(
  classes: readonly ts.ClassLikeDeclaration[],
  imports: ValueImports,
  sources: ProgramSources,
): string {
  const locals = classes.flatMap((node) => {
    const file = node.getSourceFile();
    const exported = exportedName(node, sources);
    return exported === undefined ? [] : [imports.add(sources.pathOf(file), exported, node.name?.text ?? "Input")];
  });
  return `importedClasses: () => [${locals.join(", ")}]`;
}
