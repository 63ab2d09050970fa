/**
 * Refuses a predictor that does more than read and compute, because it runs in addition to its handler, and earlier:
 *
 *     @Ahead(function (vote) { isSigned(this.keys[vote.voter], vote.signature); })    // accepted
 *     @Ahead(function (vote) { isSigned(this.roundOf(vote).key, vote.signature); })   // refused, if that creates the round
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { SCHEDULERS } from "../../../decorators/ambient.ts";
import { memoise } from "../../model/term.ts";
import { isCallee, nameOf, type CallGraph } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isCallable } from "../ahead/harmless.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isAccess, isAssignment } from "../desugar/nodes.ts";
import { isReference, isWrapper, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { restrictionOn } from "../validate/outsideWorld.ts";
import type { AheadProject } from "./application.ts";
import { findCompiledPure, type CompiledPure } from "./compiledPure.ts";
import { foreignNameOf } from "./foreignNames.ts";
import { FRESH, SHARED, type CodeFrame } from "./freshness.ts";
import { mayBePromise, type AheadHandler, type InPlacePredictor } from "./readHandlers.ts";
import { WriteSearch, type Reached } from "./writeSearch.ts";
import { lastName } from "./checkPure.ts";

export interface CheckedPredictor {
  /** The declarations of the pure functions that it reaches, each with the names by which it does. */
  readonly functions: ReadonlyMap<ts.Node, readonly ts.Node[]>;
  readonly compiled: readonly CompiledPure[];
  readonly diagnostics: readonly Diagnostic[];
}

type EffectKind = "io" | "handler" | "promise" | "late" | "wrapped";

const EFFECTS: Record<EffectKind | "write", { readonly what: string; readonly label: string; readonly help: string }> =
  {
    write: {
      what: "changes shared state",
      label: "this write would happen early, and twice",
      help: "only read here. If a helper creates or caches an entry, read the entry directly, and skip the call if it is absent.",
    },
    io: {
      what: "performs I/O or schedules work",
      label: "this would happen early, and twice",
      help: "call the pure function directly, and omit the code around it.",
    },
    handler: {
      what: "calls a handler",
      label: "this is delayed by `Ahead`",
      help: "make the pure calls of that handler here instead.",
    },
    promise: {
      what: "leaves a promise unhandled",
      label: "in a predictor this may reject, which would end the process",
      help: "await the call at once, or make its pure calls directly in the predictor.",
    },
    wrapped: {
      what: "calls through a wrapper",
      label: "a wrapper such as `memoize` could store the outcome of a call whose result is not known yet",
      help: "call the pure function directly, and not through the wrapper.",
    },
    late: {
      what: "awaits inside a helper",
      label: "by now the helper has left the predictor, so this would be computed in place, twice",
      help: "make the predictor `async`, await the operands there, and call the pure function directly.",
    },
  };

export function checkPredictor(
  application: AheadProject,
  { name, predictor, hasOwnArguments = false }: Omit<InPlacePredictor, "predictor"> & { readonly predictor: ts.Node },
  handlers: readonly AheadHandler[],
): CheckedPredictor {
  const { graph, open } = application;
  const functions = new Map<ts.Node, readonly ts.Node[]>();
  const compiled: CompiledPure[] = [];
  const nested = new Set<ts.Node>();
  const delayed = new Set(handlers.flatMap(({ declaration }) => declaration ?? []));
  const classify = (node: ts.Node, frame: CodeFrame): EffectKind | undefined => {
    const isInHelper = frame.code !== predictor;
    if (ts.isCallOrNewExpression(node)) {
      if (graph.nestedPure.includes(node)) nested.add(node);
      if (performsIo(graph, node)) return "io";
      if (graph.calleesOf(node).some((callee) => delayed.has(callee))) return "handler";
      if (isWrappedCall(graph, node)) return "wrapped";
      return isInHelper && isUnhandled(graph, node) ? "promise" : undefined;
    }
    const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
    const declaration = isName ? graph.declarationOf(node) : undefined;
    if (declaration === undefined) return undefined;
    if (delayed.has(declaration)) return "handler";
    if (!isCallable(graph, node)) return undefined;
    compiled.push(...[findCompiledPure(graph, node as ts.Expression, declaration) ?? []].flat());
    for (const value of graph.valuesOf(node)) {
      if (graph.pure.has(value)) functions.set(value, [...(functions.get(value) ?? []), node]);
      const isInitialised = (call: ts.Node): boolean =>
        ts.findAncestor(call.parent, (outer) => !isWrapper(outer)) === value;
      for (const call of graph.nestedPure.filter(isInitialised)) nested.add(call);
    }
    return undefined;
  };
  // A closure may have been created during the prediction, as by an encoder. The code that creates it is searched too.
  const isWatched = (variable: ts.Node | undefined, { receiver }: CodeFrame): boolean => {
    const scope = variable && ts.findAncestor(variable.parent, isCallee);
    if (scope === undefined || receiver === SHARED) return true;
    return scope !== predictor && isInside(predictor, scope);
  };
  const search = new WriteSearch(graph, { isWatched, enters: () => true, classify });
  const effect =
    search.find({ code: predictor, receiver: SHARED, parameters: [hasOwnArguments ? FRESH : SHARED] }) ??
    findLateCall(graph, predictor);

  const diagnostics = [...nested].map((call) =>
    createDiagnostic(
      "RVN273",
      `a pure function of \`${name}\` is not at the top of a module`,
      spanOf(call.getChildAt(0), open.root),
    ),
  );
  if (effect !== undefined) diagnostics.push(describeEffect(name, effect, open.root));
  if (diagnostics.length + functions.size + compiled.length === 0) {
    const head = spanOf(predictor.getFirstToken() ?? predictor, open.root);
    diagnostics.push(createDiagnostic("RVN276", `the predictor of \`${name}\` reaches no pure call`, head));
  }
  return { functions, compiled, diagnostics };
}

function describeEffect(name: string, { kind, node, calls }: Reached<EffectKind | "write">, root: string): Diagnostic {
  const { what, label, help } = EFFECTS[kind];
  const headOf = (step: ts.Node): ts.Node => (ts.isCallOrNewExpression(step) ? step.expression : step);
  const path = [
    ...calls.map((call) => ({ what: `this runs \`${lastName(headOf(call))}\``, span: spanOf(headOf(call), root) })),
    { what: label, span: spanOf(headOf(node), root) },
  ];
  return createDiagnostic("RVN272", `the predictor of \`${name}\` ${what}`, spanOf(headOf(calls[0] ?? node), root), {
    path,
    help,
  });
}

/** The classes of Node's other modules, such as `Hash`, only compute. */
function performsIo(graph: CallGraph, call: ts.CallExpression | ts.NewExpression): boolean {
  const target = unwrapped(call.expression);
  const name = foreignNameOf(graph, target);
  if (name !== undefined) {
    const first = name.path[0] ?? "";
    const schedules = (SCHEDULERS.includes(first) && first !== "Promise") || name.path.join(".") === "process.nextTick";
    return first === "console" || schedules || restrictionOn(name)?.code === "RVN103";
  }
  const declaration = isAccess(target) ? graph.declarationOf(target) : undefined;
  if (declaration === undefined || !isOfStandardLibrary(declaration)) return false;
  const module = ts.findAncestor(declaration, (node) => ts.isModuleDeclaration(node) && ts.isStringLiteral(node.name));
  const specifier = (module as ts.ModuleDeclaration | undefined)?.name.text.replace(/^node:/, "");
  if (specifier === "events") return !/^(?:listener|eventNames|getMax)/.test(nameOf(declaration));
  return specifier !== undefined && restrictionOn({ module: specifier, path: [] })?.code === "RVN103";
}

/** Tests for a call of `memoize(isValid)` or of a decorated method, and for `cache.fetch(id, () => isValid(id))`. */
function isWrappedCall(graph: CallGraph, call: ts.CallExpression | ts.NewExpression): boolean {
  const passesPure = (wrapping: ts.CallExpression | ts.NewExpression): boolean =>
    wrapping.arguments?.some((argument) => isCallable(graph, argument) && reachesPure(graph, argument)) === true;
  const target = unwrapped(call.expression);
  const isCreatedByWrapper = (value: ts.Node): boolean => {
    if (graph.pure.has(value) || isCallee(value)) return false;
    const assigned = assignmentsIn(value.getSourceFile()).filter(({ left }) => graph.declarationOf(left) === value);
    const initializer = ts.hasOnlyExpressionInitializer(value) ? value.initializer : undefined;
    const creations = [initializer ?? [], assigned.map(({ right }) => right)].flat().map(unwrapped);
    return creations.filter(ts.isCallExpression).some(passesPure);
  };
  const isDecorated = (callee: ts.Node): boolean =>
    ts.canHaveDecorators(callee) && ts.getDecorators(callee) !== undefined && graph.pureCallsIn(callee).length > 0;
  const callees = graph.calleesOf(call);
  if (graph.valuesOf(target).some(isCreatedByWrapper) || callees.some(isDecorated)) return true;
  const declaration = graph.declarationOf(target);
  const isOfPackage = declaration !== undefined && !graph.isOwn(declaration) && !isOfStandardLibrary(declaration);
  return isOfPackage && passesPure(call);
}

/** Lists the assignments of the result of a call. */
const assignmentsIn = memoise((file: ts.SourceFile): readonly ts.BinaryExpression[] =>
  nodesIn(file)
    .filter(isAssignment)
    .filter(({ right }) => ts.isCallExpression(unwrapped(right))),
);

function reachesPure(graph: CallGraph, callable: ts.Expression): boolean {
  return [callable, ...graph.valuesOf(callable)].some((code) => graph.pureCallsIn(code).length > 0);
}

/** Tests for a promise that depends on a pure call, and that its function neither awaits nor returns at once. */
function isUnhandled(graph: CallGraph, call: ts.Node): boolean {
  return !isPassedOn(call) && mayBePromise(graph.checker, call) && graph.pureCallsIn(call).length > 0;
}

function isPassedOn(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isAwaitExpression(parent) || ts.isReturnStatement(parent) || ts.isArrowFunction(parent)) return true;
  const isOperand =
    ts.isConditionalExpression(parent) || ts.isBinaryExpression(parent) || ts.isArrayLiteralExpression(parent);
  const isChained = isWrapper(parent) || isAccess(parent) || ts.isCallExpression(parent);
  return (isOperand || isChained) && isPassedOn(parent);
}

/** Only the predictor's own text is rewritten so that it continues after an `await`. */
function findLateCall(graph: CallGraph, predictor: ts.Node): Reached<"late"> | undefined {
  const callers = new Map<ts.Node, readonly ts.Node[]>([[predictor, []]]);
  for (const [code, calls] of callers) {
    const nodes = nodesIn(code);
    for (const call of nodes.filter(ts.isCallExpression).filter((node) => graph.pureCallsIn(node).length > 0)) {
      const owner = ts.findAncestor(call, isCallee);
      const isPause = (node: ts.Node): boolean =>
        ts.isAwaitExpression(node) && !isInside(call, node) && ts.findAncestor(node, isCallee) === owner;
      const earlier = nodes.filter(({ end }) => end <= call.end);
      if (code !== predictor && earlier.some(isPause)) return { kind: "late", node: call, calls };
      for (const callee of graph.calleesOf(call)) if (!callers.has(callee)) callers.set(callee, [...calls, call]);
    }
  }
  return undefined;
}
