/**
 * Walks through some code and the functions of the project that it calls, and finds a write to a watched object. It
 * follows getters and constructors too:
 *
 *     get round() { if (!this.rounds.has(this.height)) this.rounds.set(this.height, new Round()); … }
 *
 * The code of packages is trusted, unless a method can only have been called for its effect.
 */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { functionOf, isCallee, isTopLevel, type CallGraph, type Invocation } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { baseOf, isAccess, isErased, isStatic, isUnused } from "../desugar/nodes.ts";
import { CHANGING } from "../syntax/isMutated.ts";
import { isAssigned, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { foreignNameOf } from "./foreignNames.ts";
import {
  FreshnessAnalysis,
  isGlobalMember,
  keyOfFrame,
  SHARED,
  type CodeFrame,
  type Freshness,
  type IsWatched,
} from "./freshness.ts";

/** Something that the search has found, with the calls that lead to it, outermost first. */
export interface Reached<Kind> {
  readonly kind: Kind;
  readonly node: ts.Node;
  readonly calls: readonly ts.Node[];
}

export interface SearchRules<Kind> {
  readonly isWatched: IsWatched;
  readonly enters: (frame: CodeFrame) => boolean;
  /** Classifies a node that is no write. The search ends at the first that has a kind. */
  readonly classify?: (node: ts.Node, frame: CodeFrame) => Kind | undefined;
}

/** The functions of the library that change their first argument. */
const CHANGES_ARGUMENT =
  /^(?:Object|Reflect)\.(?:assign|define\w+|set\w*|deleteProperty|freeze|seal|preventExtensions)$/;
/** The methods of buffers and views that `CHANGING` lacks. */
const CHANGES_BYTES = /^(?:write|swap\d|set[A-Z])/;

export class WriteSearch<Kind> {
  readonly #freshness: FreshnessAnalysis;
  readonly #entered = new Map<ts.Node, Set<string>>();

  constructor(
    private readonly graph: CallGraph,
    private readonly rules: SearchRules<Kind>,
  ) {
    this.#freshness = new FreshnessAnalysis(graph, rules.isWatched);
  }

  /** @param runs Tells whether a nested function runs as a part of the code. */
  find(frame: CodeFrame, runs: (nested: ts.Node) => boolean = () => true): Reached<Kind | "write"> | undefined {
    const isEvaluated = (node: ts.Node): boolean =>
      isCallee(node) ? runs(node) : !isErased(node) && !ts.isDecorator(node);
    const enters = (node: ts.Node): boolean => node === frame.code || isEvaluated(node);
    for (const node of nodesIn(frame.code, enters)) {
      const kind = this.#isWrite(node, frame) ? "write" : this.rules.classify?.(node, frame);
      if (kind !== undefined) return { kind, node, calls: [] };
      for (const callee of this.#framesOf(node, frame)) {
        const found = this.#isNew(callee) && this.rules.enters(callee) ? this.find(callee) : undefined;
        if (found !== undefined) return { ...found, calls: [node, ...found.calls] };
      }
    }
    return undefined;
  }

  #isNew(frame: CodeFrame): boolean {
    const known = cached(this.#entered, frame.code, () => new Set());
    const { size } = known;
    return known.add(keyOfFrame(frame)).size > size;
  }

  #isWrite(node: ts.Node, frame: CodeFrame): boolean {
    if (ts.isCallExpression(node)) return this.#changedBy(node).some((changed) => this.#isShared(changed, frame));
    const isName = ts.isIdentifier(node) || isAccess(node);
    if (!isName || !(isAssigned(node) || ts.isDeleteExpression(node.parent))) return false;
    const declaration = this.graph.declarationOf(node);
    if (isAccess(node)) {
      const isGlobal = declaration !== undefined && isGlobalMember(declaration) && this.graph.isOwn(declaration);
      return isGlobal ? this.rules.isWatched(declaration, frame) : this.#isShared(node.expression, frame);
    }
    const isLocal = declaration !== undefined && !isTopLevel(declaration) && isInside(declaration, frame.code);
    return !isLocal && this.rules.isWatched(declaration, frame);
  }

  #isShared(node: ts.Node, frame: CodeFrame): boolean {
    return this.#freshness.of(node, frame) === SHARED;
  }

  /** Lists the objects that a call of the library or of a package changes. */
  #changedBy(call: ts.CallExpression): readonly ts.Expression[] {
    const { graph } = this;
    const target = unwrapped(call.expression);
    if (!ts.isPropertyAccessExpression(target)) return [];
    const foreign = foreignNameOf(graph, target);
    const first = call.arguments.slice(0, 1);
    if (foreign !== undefined) return CHANGES_ARGUMENT.test(foreign.path.join(".")) ? first : [];
    const declaration = graph.declarationOf(target);
    const method = target.name.text;
    if (declaration === undefined) return CHANGING.has(method) ? [target.expression] : [];
    if (graph.calleesOf(call).length > 0 || graph.valuesOf(target).some((value) => graph.pure.has(value))) return [];
    if (isOfStandardLibrary(declaration)) {
      if (method === "copy") return first;
      if (CHANGING.has(method) || CHANGES_BYTES.test(method)) return [target.expression];
    }
    return isCalledForEffect(graph, call, target) ? [target.expression] : [];
  }

  #framesOf(node: ts.Node, frame: CodeFrame): readonly CodeFrame[] {
    const { graph } = this;
    if (isAccess(node)) {
      const accessors = graph.checker.getSymbolAtLocation(node)?.declarations?.filter(ts.isAccessor) ?? [];
      const used = accessors.filter((accessor) => ts.isSetAccessor(accessor) === isAssigned(node));
      return used.filter(isCallee).map((code) => this.#frameOn(node.expression, code, frame));
    }
    if (!ts.isCallOrNewExpression(node)) return [];
    const constructs = ts.isNewExpression(node) || node.expression.kind === ts.SyntaxKind.SuperKeyword;
    const callees = constructs ? constructionOf(graph, node) : graph.calleesOf(node);
    const target = unwrapped(node.expression);
    const passed = (node.arguments ?? []).flatMap((argument) => this.#functionNamedBy(argument) ?? []);
    return [
      ...callees.map((code) => this.#freshness.frameOf(node, code, frame)),
      ...passed.map((code) => this.#frameOn(isAccess(target) ? target.expression : target, code, frame)),
    ];
  }

  /** Returns the frame of an accessor, or of a callback that gets the parts of an object. */
  #frameOn(object: ts.Expression, code: ts.Node, caller: CodeFrame): CodeFrame {
    const receiver: Freshness = this.#freshness.of(object, caller);
    return { code, receiver, parameters: [receiver] };
  }

  #functionNamedBy(argument: ts.Expression): ts.Node | undefined {
    const isName = ts.isIdentifier(argument) || ts.isPropertyAccessExpression(argument);
    const declaration = isName ? this.graph.declarationOf(argument) : undefined;
    return declaration && this.graph.isOwn(declaration) && !ts.isAccessor(declaration)
      ? functionOf(declaration)
      : undefined;
  }
}

/** Tests for `cache.set(id, vote);` and `log.info(text);`, but not for `schema.parse(vote);`, which may serve to throw. */
function isCalledForEffect(
  { checker }: CallGraph,
  call: ts.CallExpression,
  target: ts.PropertyAccessExpression,
): boolean {
  const signature = checker.getResolvedSignature(call);
  if (signature === undefined || checker.getTypePredicateOfSignature(signature) !== undefined) return false;
  const declaration = signature.declaration;
  // The callback of `forEach` is searched itself.
  if (declaration !== undefined && /\/lib\.[\w.]+\.d\.ts$/.test(declaration.getSourceFile().fileName)) return false;
  const type = signature.getReturnType();
  if (((checker.getAwaitedType(type) ?? type).flags & ts.TypeFlags.Void) !== 0) return true;
  const returnsReceiver = type === checker.getTypeAtLocation(target.expression);
  return isUnused(call) && (returnsReceiver || CHANGING.has(target.name.text));
}

/** Lists the constructors and the initialisers of fields that `new C(…)` or `super(…)` runs, up to the first constructor. */
function constructionOf(graph: CallGraph, call: Invocation): readonly ts.Node[] {
  const own = ts.isNewExpression(call) ? undefined : ts.findAncestor(call, ts.isClassLike);
  const found: ts.Node[] = [];
  for (let name = own === undefined ? call.expression : baseOf(own); name !== undefined;) {
    const declaration = graph.declarationOf(unwrapped(name));
    if (declaration === undefined || !ts.isClassLike(declaration) || !graph.isOwn(declaration)) break;
    const fields = declaration.members.filter(ts.isPropertyDeclaration).filter((field) => !isStatic(field));
    const constructors = declaration.members.filter(ts.isConstructorDeclaration).filter(isCallee);
    found.push(
      ...fields.flatMap(({ initializer }) => (initializer && !isCallee(initializer) ? [initializer] : [])),
      ...constructors,
    );
    name = constructors.length === 0 ? baseOf(declaration) : undefined;
  }
  return found;
}
