/** Derives the predictors of a role's message handlers; see model/predictor.ts. */
import { SyntaxKind, ts } from "ts-morph";
import type { Predictions } from "../../model/predictor.ts";
import type { Role } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import { modulesReached } from "../project/modulesReached.ts";
import type { OpenProject } from "../project/project.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import { CallGraph, isCallee, isTopLevel, nameOf } from "./callGraph.ts";
import { describePure } from "./capturedValues.ts";
import { inlineFunction } from "./inlineFunction.ts";
import { PartialRun, path, type Surroundings } from "./partialRun.ts";

const MAX_HELPER_DEPTH = 3;

/** Returns undefined if the project declares no pure function. */
export function readCallGraph(open: OpenProject): CallGraph | undefined {
  const files = [...modulesReached(open, isProjectImport).keys()];
  const calls = files
    .filter(({ text }) => /pure|injective/.test(text))
    .flatMap(({ fileName }) => open.fileAt(fileName)?.getDescendantsOfKind(SyntaxKind.CallExpression) ?? [])
    .filter((call) => ["pure", "injective"].includes(rivenCall(call) ?? ""))
    .map(({ compilerNode }) => compilerNode);
  if (calls.length === 0) return undefined;
  const isDeclared = ({ parent }: ts.Node): boolean =>
    ts.isVariableDeclaration(parent) && isTopLevel(parent) && (parent.parent.flags & ts.NodeFlags.Const) !== 0;
  const pure = new Set(calls.filter(isDeclared).map(({ parent }) => parent));
  return new CallGraph(
    open.checker,
    new Set(files),
    pure,
    calls.filter((call) => !isDeclared(call)),
  );
}

/** @param methods The message handlers. The result is undefined if none of them reaches a pure function. */
export function predictCalls(
  graph: CallGraph,
  root: string,
  role: Role,
  owner: ts.ClassDeclaration,
  methods: readonly ts.MethodDeclaration[],
): Predictions | undefined {
  const calling = methods.filter(isCallee).filter((method) => graph.pureCallsIn(method).length > 0);
  if (calling.length === 0) return undefined;
  const type = graph.checker.getTypeAtLocation(owner);
  // The analysis also sees writes through aliases, but it takes every field of an opaque role for state.
  const isOpaque = role.handlers.some(({ body }) => body?.opaque.length !== 0);
  const written = role.fields
    .filter(({ is, durable }) => durable || (is.kind === "state" && !isOpaque))
    .map(({ name }) => type.getProperty(name)?.valueDeclaration);
  const isState = (one: ts.Declaration): boolean => written.includes(one) || graph.writesOf(one).length > 0;
  const pathTo = memoise((helper: ts.Node) =>
    findHelper(graph, type, graph.checker.getTypeAtLocation(helper), isState),
  );
  const surroundings: Surroundings = {
    graph,
    root,
    isState,
    inline: inlineFunction,
    pathToOwner: (callee) => {
      const declaring = ts.findAncestor(callee, ts.isClassLike);
      return declaring && pathTo(declaring);
    },
  };
  const predictors = calling.map((method) => {
    const run = new PartialRun(surroundings);
    const inputs = method.parameters.map((one) => path(run.add({ kind: "input", name: nameOf(one) || "m", text: [] })));
    inlineFunction(run, method, run.node, inputs);
    return { message: nameOf(method), lines: run.lines };
  });
  const reached = new Set(calling.flatMap(graph.pureCallsIn));
  return { functions: [...reached].flatMap((one) => describePure(graph, one, root) ?? []), predictors };
}

/** An object of the current round often holds the same key store as a constant field of the node does. */
function findHelper(
  graph: CallGraph,
  node: ts.Type,
  helper: ts.Type,
  isState: Surroundings["isState"],
): readonly string[] | undefined {
  const { checker } = graph;
  const paths = new Map<ts.Type, readonly string[]>([[node, []]]);
  for (const [type, steps] of paths) {
    const members = type.getProperties().filter(({ valueDeclaration: one }) => one !== undefined && graph.isOwn(one));
    const hasMethods = members.some(({ flags }) => (flags & ts.SymbolFlags.Method) !== 0);
    if (hasMethods && checker.isTypeAssignableTo(helper, type)) return steps;
    for (const member of steps.length < MAX_HELPER_DEPTH ? members : []) {
      const { flags, valueDeclaration, name } = member;
      if ((flags & ts.SymbolFlags.Property) === 0 || !valueDeclaration || isState(valueDeclaration)) continue;
      const part = checker.getTypeOfSymbol(member);
      if (!paths.has(part)) paths.set(part, [...steps, name]);
    }
  }
  return undefined;
}
