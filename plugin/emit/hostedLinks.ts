/**
 * Lists the sinks and the error classes in the modules of each service that does not run plain. A sink that the service
 * never calls does no harm, so no analysis is needed.
 *
 *     export const log = sink(pino());
 *     const metrics = { signups: sink(new Counter(…)) };
 */
import { ts } from "ts-morph";
import type { CopiedState, HostedLinks, PlainSink } from "../../decorators/plainService.ts";
import { evaluationOrder } from "../frontend/desugar/modules.ts";
import { isStatic } from "../frontend/desugar/nodes.ts";
import { errorClassesOf } from "../frontend/plain/errorClasses.ts";
import { codeOf } from "../frontend/plain/serviceClass.ts";
import { exportOf, moduleOfSite, topLevelCalls } from "../frontend/plain/topLevel.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { valueExports } from "../frontend/syntax/declarationOf.ts";
import { isSinkType } from "../frontend/syntax/plainData.ts";
import { unwrapped } from "../frontend/syntax/references.ts";
import { nodesIn } from "../frontend/syntax/walk.ts";
import type { ModuleExport } from "../model/plainVerdict.ts";
import { classRoles, type Protocol } from "../model/protocol.ts";
import type { ServiceVerdict } from "../model/serviceVerdict.ts";
import { isWallClock } from "../model/term.ts";
import type { ProgramSources } from "./source/sources.ts";

export interface FoundSink extends PlainSink<ModuleExport> {
  /** The top-level variable or class. */
  readonly root: ts.Symbol | undefined;
  /** The properties that lead from there to the sink. */
  readonly members: readonly string[];
}

export interface FoundLinks extends Pick<HostedLinks, "readsClock" | "readsRandom"> {
  readonly service: string;
  readonly sinks: readonly FoundSink[];
  readonly classes: readonly ModuleExport[];
  readonly state?: CopiedState;
}

export function findHostedLinks(
  open: OpenProject,
  protocol: Protocol,
  services: readonly ServiceVerdict[],
  sources: ProgramSources,
): readonly FoundLinks[] {
  return classRoles(protocol)
    .filter(({ isService }) => isService)
    .flatMap((role) => {
      const verdict = services.find(({ name }) => name === role.name);
      if (verdict?.plain !== undefined) return [];
      const state = verdict?.state;
      const node = sources.classOf(role);
      const { files: modules } = evaluationOrder(open.program, [node.getSourceFile()]);
      const sinks = modules.flatMap((file) => sinksIn(file, node, sources));
      const classes = [...(verdict?.sent ?? []), ...errorClassesOf({ open, modules, node })];
      const inputs = role.handlers.flatMap(({ body }) => body?.inputs ?? []);
      const facts = {
        ...(state && { state }),
        ...(inputs.some(isWallClock) && { readsClock: true as const }),
        ...(inputs.some(({ name }) => name === "Math.random") && { readsRandom: true as const }),
      };
      const isNeeded = sinks.length + classes.length + Object.keys(facts).length > 0;
      return isNeeded ? [{ service: role.name, sinks, classes, ...facts }] : [];
    });
}

type Held = readonly [members: readonly string[], value: ts.Expression];

function sinksIn(source: ts.SourceFile, service: ts.Node, sources: ProgramSources): readonly FoundSink[] {
  const { checker } = sources;
  const isWrapping = (node: ts.Node): boolean =>
    ts.isCallExpression(node) && sources.libraryName(node.expression) === "sink";
  const calls: readonly ts.Node[] = topLevelCalls(source).filter(isWrapping);
  // A function may create further sinks while the module loads, so the application could not count them.
  const isCountable = nodesIn(source)
    .filter(isWrapping)
    .every((call) => calls.includes(call) || ts.findAncestor(call, ts.isClassLike) !== undefined);
  const heldBy = (holder: ts.Node | undefined, members: readonly string[]): readonly Held[] => {
    if (holder === undefined) return [];
    const value = ts.isExpression(holder) ? unwrapped(holder) : holder;
    if (ts.isClassDeclaration(value) || ts.isObjectLiteralExpression(value)) {
      const parts = ts.isClassDeclaration(value)
        ? value.members.filter(ts.isPropertyDeclaration).filter(isStatic)
        : value.properties.filter(ts.isPropertyAssignment);
      return parts.flatMap(({ name, initializer }) =>
        ts.isIdentifier(name) || ts.isStringLiteral(name) ? heldBy(initializer, [...members, name.text]) : [],
      );
    }
    if (!ts.isCallExpression(value)) return [];
    if (isWrapping(value) || isSinkType(checker.getTypeAtLocation(value))) return [[members, value]];
    return sources.libraryName(value.expression) === "freeze" ? heldBy(value.arguments[0], members) : [];
  };
  const [file, module] = [sources.pathOf(source), moduleOfSite(source, service)];
  const declarations = source.statements.flatMap<ts.VariableDeclaration | ts.ClassDeclaration>((statement) => {
    if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
    return ts.isClassDeclaration(statement) ? [statement] : [];
  });
  return declarations.flatMap((declaration) => {
    const { name: variable } = declaration;
    if (variable === undefined || !ts.isIdentifier(variable)) return [];
    const holder = ts.isClassDeclaration(declaration) ? declaration : declaration.initializer;
    return heldBy(holder, []).flatMap(([members, call]): readonly FoundSink[] => {
      const name = [variable.text, ...members].join(".");
      const place = { name, file, root: checker.getSymbolAtLocation(variable), members };
      const value = exportOf(declaration, checker);
      if (value !== undefined) return [{ ...place, value }];
      const [index, beside] = [calls.indexOf(call), anchorOf(source, checker)];
      const hasSite = index >= 0 && isCountable;
      const isFound = hasSite && beside !== undefined && !members.join("").includes(".");
      return isFound ? [{ ...place, beside, site: { module, index } }] : [];
    });
  });
}

/** Finds an export by which the loader knows the module's variables. */
function anchorOf(source: ts.SourceFile, checker: ts.TypeChecker): ModuleExport | undefined {
  const isObject = (node: ts.Node): boolean =>
    ts.isClassDeclaration(node) ||
    codeOf(node) !== undefined ||
    (checker.getTypeAtLocation(node).flags & ts.TypeFlags.Object) !== 0;
  const found = [...valueExports(source, checker)].find(
    ([{ valueDeclaration: node }]) => node?.getSourceFile() === source && isObject(node),
  );
  return found && { name: found[1], path: source.fileName };
}
