/**
 * Tells whether an expression may denote a watched object, such as a part of the state, or only one that the running
 * code has created:
 *
 *     const parts = [...this.votes];   // `parts.sort()` changes a fresh list,
 *     parts[0].weight = 2;             // but its elements are shared
 *
 * It follows initialisers and assignments of variables, and no stores into objects. The recorded test covers those.
 */
import { ts } from "ts-morph";
import { UPSERTS } from "../../../decorators/collections.ts";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { functionOf, isTopLevel, type CallGraph, type FunctionWithBody, type Invocation } from "../ahead/callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isPrimitive } from "../ahead/topLevelValues.ts";
import { isAccess, isAssignment, isStatic, isThisOrSuper, type MemberAccess } from "../desugar/nodes.ts";
import { CHANGING } from "../syntax/isMutated.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { foreignNameOf } from "./foreignNames.ts";

/** In ascending order: the object may be watched; it is new, but its parts may be watched; no part of it is. */
export type Freshness = 0 | 1 | 2;
export const [SHARED, SHALLOW, FRESH] = [0, 1, 2] as const;

/** One activation of some code. */
export interface CodeFrame {
  readonly code: ts.Node;
  readonly receiver: Freshness;
  /** The freshness of each parameter of the code, by position. Any further ones have that of the last. */
  readonly parameters: readonly Freshness[];
}

/** Decides for a variable or a static field from outside the code of a frame. */
export type IsWatched = (declaration: ts.Node | undefined, frame: CodeFrame) => boolean;

/** The methods of the library whose result is a new container. */
const COPYING: ReadonlySet<string> = new Set([
  ...["map", "filter", "slice", "concat", "flat", "flatMap", "entries", "keys", "values", "copy"],
  ...["toSorted", "toReversed", "toSpliced", "with", "digest", "export"],
]);

export class FreshnessAnalysis {
  /** By the code of a frame, by its key, and by node. */
  readonly #known = new Map<ts.Node, Map<string, Map<ts.Node, Freshness>>>();

  constructor(
    private readonly graph: CallGraph,
    private readonly isWatched: IsWatched,
  ) {}

  of(node: ts.Node, frame: CodeFrame): Freshness {
    const frames = cached(this.#known, frame.code, () => new Map<string, Map<ts.Node, Freshness>>());
    const known = cached(frames, keyOfFrame(frame), () => new Map<ts.Node, Freshness>());
    return cached(known, node, () => {
      // This ends the cycles of `x = x.next` and of recursion.
      known.set(node, FRESH);
      return this.#compute(node, frame);
    });
  }

  #compute(node: ts.Node, frame: CodeFrame): Freshness {
    if (isWrapper(node) || ts.isAwaitExpression(node)) return this.of(node.expression, frame);
    if (ts.isSpreadElement(node) || ts.isSpreadAssignment(node)) return partOf(this.of(node.expression, frame));
    if (isThisOrSuper(node)) return frame.receiver;
    if (ts.isPropertyAssignment(node)) return this.of(node.initializer, frame);
    if (ts.isShorthandPropertyAssignment(node)) return this.of(node.name, frame);
    if (ts.isArrayLiteralExpression(node)) return this.#container(node.elements, frame);
    if (ts.isObjectLiteralExpression(node)) return this.#container(node.properties, frame);
    if (ts.isFunctionLike(node) || isPrimitive(this.graph.checker.getTypeAtLocation(node))) return FRESH;
    if (ts.isConditionalExpression(node)) return this.#least([node.whenTrue, node.whenFalse], frame);
    if (ts.isBinaryExpression(node)) return this.#least([node.left, node.right], frame);
    if (ts.isIdentifier(node)) return this.#ofVariable(this.graph.declarationOf(node), frame);
    if (isAccess(node)) return this.#ofAccess(node, frame);
    if (ts.isNewExpression(node)) return this.#container(node.arguments ?? [], frame);
    return ts.isCallExpression(node) ? this.#ofCall(node, frame) : FRESH;
  }

  /** Returns the frame in which a call runs one of its callees. */
  frameOf(call: Invocation, code: ts.Node, caller: CodeFrame): CodeFrame {
    const target = unwrapped(call.expression);
    const parameters = (call.arguments ?? []).map((argument) => this.of(argument, caller));
    const hasSpread = call.arguments?.some(ts.isSpreadElement) === true;
    let receiver: Freshness = FRESH;
    if (ts.isNewExpression(call)) receiver = this.of(call, caller);
    else if (isAccess(target)) receiver = this.of(target.expression, caller);
    else if (target.kind === ts.SyntaxKind.SuperKeyword) receiver = caller.receiver;
    return { code, receiver, parameters: hasSpread ? [least(parameters)] : [...parameters, FRESH] };
  }

  #ofResult(frame: CodeFrame): Freshness {
    return this.#least(returnedBy(frame.code as FunctionWithBody), frame);
  }

  #least(nodes: readonly ts.Node[], frame: CodeFrame): Freshness {
    return least(nodes.map((node) => this.of(node, frame)));
  }

  #container(parts: readonly ts.Node[], frame: CodeFrame): Freshness {
    return holding(this.#least(parts, frame));
  }

  #ofVariable(declaration: ts.Node | undefined, frame: CodeFrame): Freshness {
    const isLocal = declaration !== undefined && !isTopLevel(declaration) && isInside(declaration, frame.code);
    if (!isLocal) return this.isWatched(declaration, frame) ? SHARED : FRESH;
    const assigned = assignmentsIn(frame.code).filter(({ left }) => this.graph.declarationOf(left) === declaration);
    const values = assigned.map(({ right }) => right);
    return least([this.#initial(declaration, frame), this.#least(values, frame)]);
  }

  #initial(declaration: ts.Node, frame: CodeFrame): Freshness {
    if (ts.isBindingElement(declaration)) {
      const whole = this.#initial(declaration.parent.parent, frame);
      return declaration.dotDotDotToken === undefined ? partOf(whole) : holding(whole);
    }
    if (ts.isParameter(declaration)) return this.#ofParameter(declaration, frame);
    if (!ts.isVariableDeclaration(declaration)) return FRESH;
    const loop = declaration.parent.parent;
    if (ts.isForOfStatement(loop)) return partOf(this.of(loop.expression, frame));
    return declaration.initializer === undefined ? FRESH : this.of(declaration.initializer, frame);
  }

  #ofParameter(parameter: ts.ParameterDeclaration, frame: CodeFrame): Freshness {
    const { parent: owner } = parameter;
    const index = owner.parameters.filter(({ name }) => name.getText() !== "this").indexOf(parameter);
    if (owner === frame.code) {
      const given = frame.parameters.slice(Math.min(index, frame.parameters.length - 1));
      if (parameter.dotDotDotToken === undefined) return given[0] ?? FRESH;
      return holding(least(given));
    }
    // A callback, as in `votes.reduce((sums, vote) => …, {})`, gets the parts of the receiver and of the other arguments.
    const call = owner.parent;
    const target = ts.isCallExpression(call) ? unwrapped(call.expression) : undefined;
    // Any other function gets a frame of its own where it is called.
    if (!ts.isCallExpression(call) || target === undefined) return FRESH;
    const others = call.arguments.filter((argument) => argument !== (owner as ts.Node));
    const isSum = ts.isPropertyAccessExpression(target) && /^reduce(?:Right)?$/.test(target.name.text) && index === 0;
    if (isSum && others.length > 0) return this.#least(others, frame);
    return partOf(this.#least(isAccess(target) ? [target.expression, ...others] : others, frame));
  }

  #ofAccess(access: MemberAccess, frame: CodeFrame): Freshness {
    const member = this.graph.declarationOf(access);
    if (member !== undefined && this.graph.isOwn(member) && isGlobalMember(member))
      return this.isWatched(member, frame) ? SHARED : FRESH;
    const owner = this.of(access.expression, frame);
    const initializer = member && ts.isPropertyDeclaration(member) ? member.initializer : undefined;
    if (owner !== SHALLOW || initializer === undefined) return partOf(owner);
    return this.of(initializer, { code: initializer, receiver: SHARED, parameters: [] });
  }

  #ofCall(call: ts.CallExpression, frame: CodeFrame): Freshness {
    const { graph } = this;
    const target = unwrapped(call.expression);
    const declaration = graph.declarationOf(target);
    if (graph.valuesOf(target).some((value) => graph.pure.has(value))) return FRESH;
    const callees = graph.calleesOf(call);
    if (callees.length > 0) return least(callees.map((callee) => this.#ofResult(this.frameOf(call, callee, frame))));
    const name = foreignNameOf(graph, target)?.path.join(".");
    if (name === "structuredClone") return FRESH;
    if (name === "Object.assign") return least([this.of(call.arguments[0] ?? call, frame), SHALLOW]);
    const isOfLibrary = declaration !== undefined && isOfStandardLibrary(declaration);
    // `Object.values(x)` creates its result, and so, by assumption, does `curve.keyFromPublic(x)` of a module's constant.
    const isOfConstant = !isOfLibrary && isAccess(target) && isNamedAtTop(graph, target.expression);
    const isFactory = name !== undefined || isOfConstant;
    if (isFactory || !ts.isPropertyAccessExpression(target)) return this.#container(call.arguments, frame);
    const receiver = this.of(target.expression, frame);
    const method = target.name.text;
    // The `slice` of a buffer is a view.
    const isView = method === "slice" && graph.checker.getTypeAtLocation(call).getProperty("readUInt8") !== undefined;
    if (isOfLibrary && COPYING.has(method) && !isView) return holding(receiver);
    const returnsReceiver = CHANGING.has(method) && !["pop", "shift", ...UPSERTS].includes(method);
    return returnsReceiver ? receiver : partOf(receiver);
  }
}

/** Tests whether some code gets a watched object as its receiver or as an argument. */
export function holdsWatched({ receiver, parameters }: CodeFrame): boolean {
  return Math.min(receiver, ...parameters) !== FRESH;
}

export function keyOfFrame({ receiver, parameters }: CodeFrame): string {
  return [receiver, ...parameters].join("");
}

const assignmentsIn = memoise((code: ts.Node): readonly ts.BinaryExpression[] =>
  nodesIn(code)
    .filter(isAssignment)
    .filter(({ left }) => ts.isIdentifier(left)),
);

/** Tests for a static field, or a variable that a module or a namespace exports. */
export function isGlobalMember(member: ts.Node): boolean {
  if (ts.isPropertyDeclaration(member)) return isStatic(member) && functionOf(member) === undefined;
  return ts.isVariableDeclaration(member) || ts.isExportAssignment(member);
}

function isNamedAtTop(graph: CallGraph, node: ts.Expression): boolean {
  const declaration = ts.isIdentifier(node) ? graph.declarationOf(node) : undefined;
  return declaration !== undefined && isTopLevel(declaration);
}

function partOf(whole: Freshness): Freshness {
  return whole === FRESH ? FRESH : SHARED;
}

function least(values: readonly Freshness[]): Freshness {
  return Math.min(FRESH, ...values) as Freshness;
}

/** Returns the freshness of a new container with these parts. */
function holding(parts: Freshness): Freshness {
  return parts === FRESH ? FRESH : SHALLOW;
}
