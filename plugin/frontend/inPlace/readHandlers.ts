/** Reads the uses of `Ahead`, and refuses those whose calls cannot be delayed. */
import { ts } from "ts-morph";
import { functionOf, nameOf, type FunctionWithBody } from "../ahead/callGraph.ts";
import type { Report } from "../reporter.ts";
import { globalType } from "../syntax/declarationOf.ts";
import { unwrapped } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { membersOf } from "../types/typeKinds.ts";
import type { AheadProject } from "./application.ts";
import { foreignNameOf } from "./foreignNames.ts";

export type PredictorFunction = ts.ArrowFunction | ts.FunctionExpression;

/** A predictor, with the name of the handler whose calls it predicts. */
export interface InPlacePredictor {
  readonly name: string;
  readonly predictor: PredictorFunction;
  /** True if it gets a copy of the arguments, which it may change. */
  readonly hasOwnArguments?: boolean;
}

export interface AheadHandler {
  /** For example `Tally.onVote`. */
  readonly name: string;
  /** The call of `Ahead`. */
  readonly marker: ts.CallExpression;
  readonly predictor: PredictorFunction | undefined;
  /** The method, variable or property through which it is called. Undefined if it is only passed on. */
  readonly declaration: ts.Node | undefined;
  /** Its code, if the project has that. */
  readonly code: FunctionWithBody | undefined;
  readonly returnsPromise: boolean;
}

export function readHandlers(application: AheadProject, report: Report): readonly AheadHandler[] {
  refuseRenamedExports(application, report);
  return application.aheadCalls.flatMap((marker) => readHandler(application, marker, report));
}

/** The loaders skip the modules that lack the word, so such a handler would silently run as written. */
function refuseRenamedExports({ open, graph }: AheadProject, report: Report): void {
  const statements = [...graph.files].flatMap((file) => file.statements.filter(ts.isExportDeclaration));
  for (const { exportClause } of statements) {
    const elements = exportClause && ts.isNamedExports(exportClause) ? exportClause.elements : [];
    for (const { name, propertyName } of elements) {
      const target = propertyName && ts.isIdentifier(name) ? foreignNameOf(graph, name) : undefined;
      if (target?.module !== RIVEN || target.path.join() !== "Ahead" || name.text === "Ahead") continue;
      const details = {
        label: "Riven's plugin would miss the modules that use this name",
        help: "export it as `Ahead`.",
      };
      report("RVN270", "`Ahead` is exported under another name", spanOf(name, open.root), details);
    }
  }
}

function readHandler(
  { open, graph }: AheadProject,
  marker: ts.CallExpression,
  report: Report,
): readonly AheadHandler[] {
  const refuse = (message: string, node: ts.Node, label: string, help: string): readonly never[] => {
    report("RVN270", message, spanOf(node, open.root), { label, help });
    return [];
  };
  const [first, second] = marker.arguments.map(unwrapped);
  const member = ts.isDecorator(marker.parent) ? marker.parent.parent : undefined;
  const method = member && ts.isMethodDeclaration(member) ? member : undefined;
  const handler = method ?? second;
  if (handler === undefined || (member !== undefined && second !== undefined))
    return refuse(
      "`Ahead` needs a method or a function",
      marker.expression,
      "this has no handler to delay",
      "put `@Ahead(predictor)` directly on a method, or write `Ahead(predictor, handler)` around a function.",
    );
  const declaration = method ?? (ts.hasOnlyExpressionInitializer(marker.parent) ? marker.parent : undefined);
  const name = describe(declaration, handler);
  const file = open.fileAt(marker.getSourceFile().fileName);
  const owner = ts.findAncestor(marker, ts.isClassLike);
  if (roleDeclarations(file === undefined ? [] : [file]).some(({ node }) => node.compilerNode === owner))
    return refuse(
      `\`${name}\` belongs to a role or a service`,
      marker.expression,
      "Riven's host decides when this runs",
      "use the option `ahead` of the plan, or of `@Service`.",
    );
  const predictor = first && (ts.isArrowFunction(first) || ts.isFunctionExpression(first)) ? first : undefined;
  if (first !== undefined && predictor === undefined && first.getText() !== "undefined")
    return refuse(
      `the predictor of \`${name}\` is no inline function`,
      first,
      "the compiler rewrites a predictor where it stands",
      "write a function here that calls this one.",
    );
  const result = resultOfHandler(graph.checker, handler);
  if (result === "value")
    return refuse(
      `\`${name}\` returns neither \`void\` nor a promise`,
      method?.name ?? handler,
      "its caller needs the result at once",
      "decorate its caller instead, or declare the result as `void` if no caller uses it.",
    );
  const named = ts.isIdentifier(handler) ? graph.declarationOf(handler) : handler;
  return [
    {
      name,
      marker,
      predictor,
      declaration,
      code: named && functionOf(named),
      returnsPromise: result === "promise",
    },
  ];
}

function describe(declaration: ts.Node | undefined, handler: ts.Node): string {
  const own = (declaration && nameOf(declaration)) ?? (ts.isIdentifier(handler) ? handler.text : "");
  const owner = declaration && ts.isClassLike(declaration.parent) ? declaration.parent.name?.text : undefined;
  if (own !== "") return owner === undefined ? own : `${owner}.${own}`;
  const file = handler.getSourceFile();
  const line = file.getLineAndCharacterOfPosition(handler.getStart()).line + 1;
  return `${file.fileName.replace(/.*\//, "")}:${String(line)}`;
}

/** Classifies what a function returns. With `void | Promise<void>`, its callers are prepared for a promise. */
export function resultOfHandler(checker: ts.TypeChecker, handler: ts.Node): "void" | "promise" | "value" {
  const signatures = checker.getTypeAtLocation(handler).getCallSignatures();
  const results = signatures.flatMap((signature) => membersOf(signature.getReturnType()));
  const others = results.filter(({ flags }) => (flags & (ts.TypeFlags.VoidLike | ts.TypeFlags.Never)) === 0);
  if (signatures.length === 0 || !others.every((type) => isPromise(checker, type))) return "value";
  return others.length === 0 ? "void" : "promise";
}

/** Tests for the language's own promise. A subclass or another thenable has members that a delayed call would lack. */
export function isPromise(checker: ts.TypeChecker, type: ts.Type): boolean {
  const symbol = type.getSymbol();
  const names = ["Promise", "PromiseLike"];
  return symbol !== undefined && names.some((name) => globalType(name, checker) === symbol);
}

export function mayBePromise(checker: ts.TypeChecker, node: ts.Node): boolean {
  return membersOf(checker.getTypeAtLocation(node)).some((type) => isPromise(checker, type));
}
