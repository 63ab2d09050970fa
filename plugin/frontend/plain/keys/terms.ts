/** Names the values of keys, so that equal names are equal values within one call, with its continuations and timers. */
import { ts } from "ts-morph";
import type { KeyTerm } from "../../../../decorators/plainService.ts";
import { cached } from "../../../model/lookUp.ts";
import { baseOf, isAccess, isAssignment, isStatic } from "../../desugar/nodes.ts";
import { isAssigned, unwrapped } from "../../syntax/references.ts";
import { nodesIn, returnedBy } from "../../syntax/walk.ts";
import { isScalar } from "../../types/typeKinds.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { RANDOM_UUID } from "../pointsTo/library.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { initializerOf, isCode } from "../serviceClass.ts";
import type { ServiceParameter } from "../signatures.ts";
import { parametersOf, scopeOf, takesAtMost, type Scope, type StateUse, type UseSearch } from "./uses.ts";

export type SymbolicValue =
  | { readonly kind: "path"; readonly path: readonly string[]; readonly type: ts.Type; readonly parameter: ts.Node }
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "join"; readonly parts: readonly (string | KeyTerm)[] }
  /** The key of the entry that a loop over a field has reached. */
  | { readonly kind: "visited"; readonly loop: ts.Node }
  | { readonly kind: "entry" | "pair"; readonly field: string; readonly keys: PossibleValues }
  | {
      readonly kind: "made";
      readonly node: ts.ObjectLiteralExpression | ts.ArrayLiteralExpression | ts.NewExpression;
      readonly scope: Scope;
    }
  /** A property of an entry, at any depth. */
  | { readonly kind: "part"; readonly field: string }
  /** `same` is the value that is being named, as in a recursive call. */
  | { readonly kind: "drawn" | "nullish" | "same" | "unknown" };

/** The value is one of these. */
export type PossibleValues = readonly SymbolicValue[];

const Kind = ts.SyntaxKind;
const UNKNOWN: PossibleValues = [{ kind: "unknown" }];
const DEFAULTING = new Set([
  Kind.QuestionQuestionToken,
  Kind.QuestionQuestionEqualsToken,
  Kind.BarBarToken,
  Kind.BarBarEqualsToken,
]);
const LISTINGS = new Map<string, FieldIteration["yields"]>([
  ["keys", "key"],
  ["values", "entry"],
  ["entries", "pair"],
]);
/** The number of expressions that may be examined for one service. */
const MOST_STEPS = 200_000;

/** Returns the term by which a call can be routed. */
export function routeTermOf(term: SymbolicValue): KeyTerm | undefined {
  if (term.kind === "path") return isScalar(term.type) ? { path: term.path } : undefined;
  return term.kind === "join" ? { join: term.parts } : undefined;
}

/** Prints the key that some terms all stand for. A thread owns every key that it draws, so those need no names. */
export function printKey(terms: PossibleValues): string | undefined {
  const names = new Set(
    terms
      .filter(({ kind }) => kind !== "same")
      .map((term) => {
        if (term.kind === "visited") return `visited ${String(term.loop.pos)}`;
        const routed = routeTermOf(term);
        return term.kind === "drawn" ? "drawn" : routed && JSON.stringify(routed);
      }),
  );
  return names.size === 1 ? [...names][0] : undefined;
}

export interface FieldIteration {
  readonly field: string;
  /** The expression that reads the field. */
  readonly loop: ts.Node;
  readonly yields: "key" | "entry" | "pair";
}

export class TermSearch {
  /** The parameters of the methods, by their scopes. */
  readonly roots = new Map<Scope, readonly ServiceParameter[]>();
  /** The uses in all methods and timers. */
  readonly uses: StateUse[] = [];
  readonly #active = new Map<ts.Node, Set<Scope>>();
  readonly #assumed = new Set<string>();
  readonly #holding = new Map<string, boolean>();
  readonly #assignments = new Map<ts.Node, readonly ts.Node[]>();
  #steps = 0;

  constructor(readonly search: UseSearch) {}

  termsOf(written: ts.Node, scope: Scope): PossibleValues {
    const node = unwrapped(written as ts.Expression);
    const active = cached(this.#active, node, () => new Set());
    if (active.has(scope)) return [{ kind: "same" }];
    if (this.#steps++ > MOST_STEPS) return UNKNOWN;
    active.add(scope);
    const terms = this.#derive(node, scope);
    active.delete(scope);
    return terms;
  }

  #derive(node: ts.Expression, scope: Scope): PossibleValues {
    const { search } = this;
    const next = (part: ts.Node): PossibleValues => this.termsOf(part, scope);
    if (ts.isStringLiteralLike(node)) return [{ kind: "text", text: node.text }];
    if (node.kind === Kind.NullKeyword || (ts.isIdentifier(node) && node.text === "undefined"))
      return [{ kind: "nullish" }];
    if (ts.isIdentifier(node)) {
      const isName = ts.isPropertyAccessExpression(node.parent) && node.parent.name === node;
      const declaration = isName ? undefined : search.declarationOf(node);
      return declaration === undefined ? UNKNOWN : this.#variable(declaration, scope);
    }
    if (ts.isAwaitExpression(node)) return next(node.expression);
    if (ts.isConditionalExpression(node)) return [...next(node.whenTrue), ...next(node.whenFalse)];
    if (ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node) || ts.isNewExpression(node))
      return [{ kind: "made", node, scope }];
    if (ts.isTemplateExpression(node))
      return join([
        node.head.text,
        ...node.templateSpans.flatMap(({ expression, literal }) => [next(expression), literal.text]),
      ]);
    if (ts.isBinaryExpression(node)) {
      const { kind } = node.operatorToken;
      if (kind === Kind.EqualsToken) return next(node.right);
      if (DEFAULTING.has(kind)) return [...next(node.left), ...next(node.right)];
      const sides = kind === Kind.PlusToken ? [next(node.left), next(node.right)] : [];
      const isText = (terms: PossibleValues): boolean =>
        terms.every((term) => term.kind === "text" || term.kind === "join");
      return sides.some(isText) ? join(sides) : UNKNOWN;
    }
    if (isAccess(node)) {
      const field = search.fieldOf(node.expression, scope);
      if (field !== undefined)
        return ts.isElementAccessExpression(node)
          ? [{ kind: "entry", field, keys: next(node.argumentExpression) }]
          : UNKNOWN;
      const terms = this.#property(next(node.expression), accessedName(node));
      return ts.isOptionalChain(node) ? [...terms, { kind: "nullish" }] : terms;
    }
    if (!ts.isCallExpression(node)) return UNKNOWN;
    const [callee, [first]] = [unwrapped(node.expression), node.arguments];
    const field =
      isAccess(callee) && /^get/.test(accessedName(callee) ?? "")
        ? search.fieldOf(callee.expression, scope)
        : undefined;
    if (field !== undefined && first !== undefined) return [{ kind: "entry", field, keys: next(first) }];
    const name = search.facts.libraryNameOf(callee);
    if (name === RANDOM_UUID) return [{ kind: "drawn" }];
    if (name === "String" && first !== undefined) return join([next(first)]);
    if (name === "Object.freeze" && first !== undefined) return next(first);
    const code = search.calleeOf(node);
    const inner =
      code?.asteriskToken === undefined ? code && search.enter(code, node, node.arguments, scope, false) : undefined;
    return code && inner ? this.resultsOf(code, inner) : UNKNOWN;
  }

  resultsOf(code: { readonly body: ts.ConciseBody }, scope: Scope): PossibleValues {
    const results = returnedBy(code);
    return results.length === 0 ? UNKNOWN : results.flatMap((result) => this.termsOf(result, scope));
  }

  #variable(declaration: ts.Node, inner: Scope): PossibleValues {
    const scope = scopeOf(declaration, inner);
    const isVariable =
      ts.isVariableDeclaration(declaration) || ts.isParameter(declaration) || ts.isBindingElement(declaration);
    if (!isVariable) return UNKNOWN;
    const isConstant = (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
    if (scope === undefined) {
      const value = isConstant ? initializerOf(declaration) : undefined;
      return value && ts.isStringLiteralLike(value) ? [{ kind: "text", text: value.text }] : UNKNOWN;
    }
    const assigned = (isConstant ? [] : this.#assignmentsTo(declaration)).flatMap((target) => {
      const { parent } = target;
      const isPlain =
        isAssignment(parent) &&
        (parent.operatorToken.kind === Kind.EqualsToken || DEFAULTING.has(parent.operatorToken.kind));
      // A local function has activations of its own, in which the value would have to be named.
      return isPlain && ownerOf(target) === ownerOf(declaration) ? this.termsOf(parent.right, scope) : UNKNOWN;
    });
    return [...this.#initial(declaration, scope), ...assigned];
  }

  #assignmentsTo(
    declaration: ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement,
  ): readonly ts.Node[] {
    const text = declaration.name.getText();
    const isMention = (node: ts.Node): boolean =>
      ts.isIdentifier(node) && node.text === text && node !== declaration.name;
    const isRedeclared = (node: ts.Node): boolean => ts.isVariableDeclaration(node.parent) && node.parent.name === node;
    const isTarget = (node: ts.Node): boolean =>
      (isAssigned(node) || isRedeclared(node)) && this.search.declarationOf(node) === declaration;
    return cached(this.#assignments, declaration, () =>
      nodesIn(ownerOf(declaration)).filter(isMention).filter(isTarget),
    );
  }

  #initial(
    declaration: ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement,
    scope: Scope,
  ): PossibleValues {
    const { initializer } = declaration;
    if (ts.isVariableDeclaration(declaration)) {
      const statement = declaration.parent.parent;
      if (ts.isForOfStatement(statement)) return visitedBy(this.iterationOf(statement.expression, scope));
      if (ts.isForInStatement(statement)) return visitedBy(this.iterationOf(statement.expression, scope, "key"));
      if (ts.isCatchClause(declaration.parent)) return UNKNOWN;
      return initializer ? this.termsOf(initializer, scope) : [];
    }
    if (declaration.dotDotDotToken !== undefined) return UNKNOWN;
    const fallback = initializer ? this.termsOf(initializer, scope) : [];
    if (ts.isBindingElement(declaration)) {
      const pattern = declaration.parent;
      const whole = this.#initial(pattern.parent, scope);
      const name = ts.isObjectBindingPattern(pattern)
        ? nameOf(declaration.propertyName ?? declaration.name)
        : String(pattern.elements.indexOf(declaration));
      return [...this.#property(whole, name), ...fallback];
    }
    const code = declaration.parent;
    const index = parametersOf(code).indexOf(declaration);
    if (code !== scope.code) return this.#callbackArgument(code, index, scope);
    const root = this.roots.get(scope)?.[index];
    const given: PossibleValues = root
      ? [{ kind: "path", path: [root.described.name], type: root.type, parameter: root.node }]
      : [];
    const passed = scope.calls.flatMap((call) =>
      call?.[index] ? this.termsOf(call[index].node, call[index].scope) : UNKNOWN,
    );
    const all = [...given, ...passed];
    return all.length === 0 ? UNKNOWN : [...all, ...fallback];
  }

  /** Names a parameter of a function that is written as the argument of a call. */
  #callbackArgument(code: ts.Node, index: number, scope: Scope): PossibleValues {
    const call = code.parent;
    if (!ts.isCallExpression(call) || (ts.isFunctionExpression(code) && code.name !== undefined)) return UNKNOWN;
    const callee = unwrapped(call.expression);
    const [first] = call.arguments;
    const library = this.search.facts.libraryNameOf(callee);
    if (library === "Array.from" && index === 0 && first) return visitedBy(this.iterationOf(first, scope));
    const passed = library === "setTimeout" || library === "setInterval" ? call.arguments[index + 2] : undefined;
    if (passed !== undefined && !call.arguments.some(ts.isSpreadElement)) return this.termsOf(passed, scope);
    if (!isAccess(callee) || first === undefined) return UNKNOWN;
    const name = accessedName(callee) ?? "";
    const field = this.search.fieldOf(callee.expression, scope);
    if (field !== undefined && name === "getOrInsertComputed")
      return index === 0 ? this.termsOf(first, scope) : UNKNOWN;
    if (field !== undefined && name === "forEach") {
      const isKey = index === 1 || this.search.facts.keyed.get(field)?.kind === "Set";
      return visitedBy(this.iterationOf(callee.expression, scope, isKey ? "key" : "entry"));
    }
    const isVisiting = index === 0 && first === code && /^(?:forEach|map|filter|flatMap)$/.test(name);
    return isVisiting ? visitedBy(this.iterationOf(callee.expression, scope)) : UNKNOWN;
  }

  /** Recognises an expression that lists the entries of a field, or those that a filter selects. */
  iterationOf(written: ts.Expression, scope: Scope, yields?: FieldIteration["yields"]): FieldIteration | undefined {
    const { search } = this;
    const node = unwrapped(written);
    const field = search.fieldOf(node, scope);
    if (field !== undefined) {
      const isSet = search.facts.keyed.get(field)?.kind === "Set";
      if (isSet && yields === "pair") return undefined;
      return { field, loop: node, yields: isSet ? "key" : (yields ?? "pair") };
    }
    if (yields !== undefined) return undefined;
    if (ts.isArrayLiteralExpression(node)) {
      const [only, other] = node.elements;
      return only && other === undefined && ts.isSpreadElement(only)
        ? this.iterationOf(only.expression, scope)
        : undefined;
    }
    const callee = ts.isCallExpression(node) ? unwrapped(node.expression) : undefined;
    if (callee === undefined || !isAccess(callee) || !ts.isCallExpression(node)) return undefined;
    const [name = "", [first, second]] = [accessedName(callee), node.arguments];
    const library = search.facts.libraryNameOf(callee);
    if (library === "Array.from") return first && second === undefined ? this.iterationOf(first, scope) : undefined;
    if ((name === "filter" && takesAtMost(first, 1)) || name === "toArray")
      return this.iterationOf(callee.expression, scope);
    const listed = LISTINGS.get(name);
    const source = library === `Object.${name}` ? first : callee.expression;
    return listed && source && this.iterationOf(source, scope, listed);
  }

  #property(objects: PossibleValues, name: string | undefined): PossibleValues {
    return name === undefined ? UNKNOWN : objects.flatMap((object) => this.#propertyOf(object, name));
  }

  #propertyOf(object: SymbolicValue, name: string): PossibleValues {
    const { facts } = this.search;
    switch (object.kind) {
      case "nullish":
        return [];
      case "part":
        return [object];
      case "pair":
        if (name === "0") return object.keys;
        return name === "1" ? [{ ...object, kind: "entry" }] : UNKNOWN;
      case "entry":
        return this.#holdsKey(object.field, name) ? object.keys : [{ kind: "part", field: object.field }];
      case "path": {
        // The router must find the property in every valid argument, and no code may change it.
        const { checker } = facts.service.open;
        const isRecord =
          object.type.getNonNullableType() === object.type &&
          !isScalar(object.type) &&
          !checker.isArrayLikeType(object.type);
        const property =
          isRecord && name !== "size"
            ? checker.getPropertyOfType(checker.getApparentType(object.type), name)
            : undefined;
        if (
          property === undefined ||
          property.flags & ts.SymbolFlags.Accessor ||
          facts.writesTo(object.parameter, name).length > 0
        )
          return UNKNOWN;
        return [{ ...object, path: [...object.path, name], type: checker.getTypeOfSymbol(property) }];
      }
      case "made": {
        const { node, scope } = object;
        if (ts.isArrayLiteralExpression(node)) return UNKNOWN;
        const writes = facts.writesTo(node, name);
        if (ts.isNewExpression(node)) return this.#field(node.expression, node, name, writes, scope);
        const last = node.properties.findLast(
          (property) => property.name === undefined || (nameOf(property.name) ?? name) === name,
        );
        if (last?.name === undefined || writes.length > 0 || nameOf(last.name) === undefined) return UNKNOWN;
        if (ts.isPropertyAssignment(last)) return this.termsOf(last.initializer, scope);
        return ts.isShorthandPropertyAssignment(last) ? this.termsOf(last.name, scope) : UNKNOWN;
      }
      default:
        return UNKNOWN;
    }
  }

  /** Names a field of a new instance, which only its constructor may set, in one place. */
  #field(
    made: ts.Expression,
    call: ts.NewExpression | ts.CallExpression,
    name: string,
    writes: readonly ts.Node[],
    caller: Scope,
  ): PossibleValues {
    const node = this.search.declarationOf(made);
    if (node === undefined || !ts.isClassDeclaration(node)) return UNKNOWN;
    const own = node.members.find((member) => member.name && !isStatic(member) && nameOf(member.name) === name);
    const code = node.members.filter(ts.isConstructorDeclaration).find(({ body }) => body !== undefined);
    const base = baseOf(node);
    if (own !== undefined && !ts.isPropertyDeclaration(own)) return UNKNOWN;
    if (own?.initializer !== undefined)
      return writes.length === 0 ? this.termsOf(own.initializer, this.search.createScope(own)) : UNKNOWN;
    if (code === undefined) return base && own === undefined ? this.#field(base, call, name, writes, caller) : UNKNOWN;
    const scope = this.search.enter(code, call, call.arguments ?? [], caller, false);
    if (scope === undefined) return UNKNOWN;
    const parameter = code.parameters.find(
      (parameter) => ts.isParameterPropertyDeclaration(parameter, code) && parameter.name.text === name,
    );
    if (parameter !== undefined) return writes.length === 0 ? this.#initial(parameter, scope) : UNKNOWN;
    const expressions = [...(code.body?.statements ?? [])]
      .filter(ts.isExpressionStatement)
      .map(({ expression }) => expression);
    const assignment = expressions.filter(isAssignment).find(({ left, operatorToken }) => {
      const isOfThis = isAccess(left) && left.expression.kind === Kind.ThisKeyword;
      return isOfThis && operatorToken.kind === Kind.EqualsToken && left === writes[0];
    });
    if (assignment !== undefined) return writes.length === 1 ? this.termsOf(assignment.right, scope) : UNKNOWN;
    const delegation = expressions
      .filter(ts.isCallExpression)
      .find(({ expression }) => expression.kind === Kind.SuperKeyword);
    return base && delegation && own === undefined ? this.#field(base, delegation, name, writes, scope) : UNKNOWN;
  }

  /** Tests whether every entry of a field has its key in a property. The proof is by induction over the stores. */
  #holdsKey(field: string, name: string): boolean {
    const claim = `${field} ${name}`;
    const known = this.#assumed.has(claim) ? true : this.#holding.get(claim);
    if (known !== undefined) return known;
    const suspended = new Map(this.#active);
    this.#active.clear();
    this.#assumed.add(claim);
    const holds = this.uses.every((use) => {
      if (use.kind !== "key" || use.field !== field || use.stored === undefined) return true;
      const key = printKey(this.termsOf(use.key, use.scope));
      const stored = isCode(use.stored) ? this.resultsOf(use.stored, use.scope) : this.termsOf(use.stored, use.scope);
      return key !== undefined && key === printKey(this.#property(stored, name));
    });
    this.#assumed.delete(claim);
    for (const [node, scopes] of suspended) this.#active.set(node, scopes);
    if (this.#assumed.size === 0) this.#holding.set(claim, holds);
    return holds;
  }
}

function visitedBy(iteration: FieldIteration | undefined): PossibleValues {
  if (iteration === undefined) return UNKNOWN;
  const { field, loop, yields } = iteration;
  const keys: PossibleValues = [{ kind: "visited", loop }];
  return yields === "key" ? keys : [{ kind: yields, field, keys }];
}

function join(pieces: readonly (string | PossibleValues)[]): PossibleValues {
  const parts: (string | KeyTerm)[] = [];
  for (const piece of pieces) {
    for (const part of typeof piece === "string" ? [piece] : partsOf(piece)) {
      const last = parts.at(-1);
      if (part === undefined) return UNKNOWN;
      if (typeof part === "string" && typeof last === "string") parts[parts.length - 1] = last + part;
      else if (part !== "") parts.push(part);
    }
  }
  return parts.every((part) => typeof part === "string")
    ? [{ kind: "text", text: parts.join("") }]
    : [{ kind: "join", parts }];
}

/** Lists what a value adds to a template. Undefined stands for a part that the router cannot compute. */
function partsOf(terms: PossibleValues): readonly (string | KeyTerm | undefined)[] {
  const [term] = terms;
  const areEqual = printKey(terms) !== undefined && terms.every(({ kind }) => kind !== "same");
  if (term === undefined || (terms.length > 1 && !areEqual)) return [undefined];
  if (term.kind === "text") return [term.text];
  return term.kind === "join" ? term.parts : [routeTermOf(term)];
}
