/** Names the values of keys, so that equal names are equal values within one call, with its continuations and timers. */
import { ts } from "ts-morph";
import { hasTrait } from "../../../../decorators/builtIns.ts";
import { nodesOfKind, type KeyCode } from "../../../../decorators/keyCode.ts";
import { codeOfTerm, type KeyTerm } from "../../../../decorators/keyTerm.ts";
import { cached } from "../../../model/lookUp.ts";
import type { ModuleExport } from "../../../model/plainVerdict.ts";
import { baseOf, isAccess, isAssignment, isStatic } from "../../desugar/nodes.ts";
import { isAssigned, unwrapped } from "../../syntax/references.ts";
import { nodesIn, returnedBy } from "../../syntax/walk.ts";
import { isScalar } from "../../types/typeKinds.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { reachableFrom } from "../pointsTo/heap.ts";
import { RANDOM_UUID } from "../pointsTo/library.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { initializerOf, isCode, type FunctionCode } from "../serviceClass.ts";
import type { ServiceParameter } from "../signatures.ts";
import { stepsBefore, type AssigningStep } from "./reachingAssignments.ts";
import {
  areEqual,
  join,
  onlyValueOf,
  sourceOfTerm,
  termOf,
  UNKNOWN,
  type PossibleValues,
  type SymbolicValue,
} from "./symbolicValues.ts";
import { elementAt, KeyTranslator, Untranslatable, withDefault, type TranslationContext } from "./translateKey.ts";
import { encloses, parametersOf, scopeOf, takesAtMost, type Scope, type StateUse, type UseSearch } from "./uses.ts";

const Kind = ts.SyntaxKind;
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
const RANDOM_BYTES = "crypto:.randomBytes";
/** The number of expressions that may be examined for one service. */
const MOST_STEPS = 200_000;

export interface FieldIteration {
  readonly field: string;
  /** The expression that reads the field. */
  readonly loop: ts.Node;
  readonly scope: Scope;
  readonly yields: "key" | "entry" | "pair";
}

export class TermSearch implements TranslationContext {
  /** The parameters of the methods, by their scopes. */
  readonly roots = new Map<Scope, readonly ServiceParameter[]>();
  /** The uses in all methods and timers. */
  readonly uses: StateUse[] = [];
  readonly imports = new Map<string, ModuleExport>();
  /** The first reason why an expression has no code, or one that an export would remove. */
  blocker: Untranslatable | undefined;
  readonly #active = new Map<ts.Node, Set<Scope>>();
  readonly #assumed = new Set<string>();
  readonly #holding = new Map<string, boolean>();
  readonly #assignments = new Map<ts.Node, readonly ts.Node[]>();
  #steps = 0;

  constructor(
    readonly search: UseSearch,
    readonly isData: TranslationContext["isData"],
  ) {}

  termsOf(written: ts.Node, scope: Scope): PossibleValues {
    const node = unwrapped(written as ts.Expression);
    const active = cached(this.#active, node, () => new Set());
    if (active.has(scope)) return [{ kind: "same" }];
    if (this.#steps++ > MOST_STEPS) return UNKNOWN;
    active.add(scope);
    const derived = this.#derive(node, scope);
    const only = onlyValueOf(derived);
    const isNamed = only !== undefined && only.kind !== "prefix";
    const terms =
      isNamed || derived.some(({ kind }) => kind === "same") ? derived : this.#compute(node, scope, derived);
    active.delete(scope);
    const isChanged = (term: SymbolicValue): boolean => term.kind === "computed" && this.#mayChange(node, term.origin);
    return terms.some(isChanged) ? UNKNOWN : terms;
  }

  forgetBlocker(): void {
    this.blocker = undefined;
  }

  /** Names an expression by its code, or else returns `otherwise`. */
  #compute(node: ts.Expression, scope: Scope, otherwise: PossibleValues): PossibleValues {
    // The name of a property, as in `record.name`, is no expression.
    if (ts.isPropertyAccessExpression(node.parent) && node.parent.name === node) return otherwise;
    const code = this.#translate(node, scope);
    // In `alias ?? randomUUID()`, the thread owns either key, although no one can compute the choice.
    const isOfNoUse = code === undefined || (otherwise.length > 1 && sourceOfTerm({ code, source: "" }) === undefined);
    return isOfNoUse ? otherwise : computed(code, node);
  }

  #translate(node: ts.Expression, scope: Scope): KeyCode | undefined {
    try {
      return new KeyTranslator(this, scope).translate(node);
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error;
      if (this.blocker === undefined || error.helper !== undefined) this.blocker = error;
      return undefined;
    }
  }

  operandOf(node: ts.Expression, scope: Scope): KeyCode | undefined {
    const values = this.termsOf(node, scope);
    const value = onlyValueOf(values);
    const origin = value?.kind === "path" ? value.parameter : value?.kind === "made" && value.node;
    return origin && this.#mayChange(node, origin) ? undefined : this.#codeOf(values);
  }

  #codeOf(values: PossibleValues): KeyCode | undefined {
    const value = values.some(({ kind }) => kind === "same") ? undefined : onlyValueOf(values);
    if (value?.kind === "made") return this.#translate(value.node, value.scope);
    if (value?.kind === "text") return ["literal", value.text];
    if (value?.kind === "null") return ["literal", null];
    if (value?.kind === "undefined") return ["literal"];
    const term = value && termOf(value);
    return term && codeOfTerm(term);
  }

  /** Tests whether other code than its origin may change the object that an expression yields, or a part of it. */
  #mayChange(node: ts.Node, origin: ts.Node): boolean {
    const { facts } = this.search;
    if (node === origin || isScalar(facts.service.open.checker.getTypeAtLocation(node))) return false;
    const objects = reachableFrom(facts.valuesOf(node));
    const writes = facts
      .effects("write", "call")
      .filter((effect) => [...effect.objects].some((object) => objects.has(object)));
    const own = writes.length === 0 || ts.isParameter(origin) ? [] : facts.codeRunBy(origin);
    return writes.some((write) => !own.some((code) => encloses(code, write.node)));
  }

  #isArgumentChanged(parameter: ts.Node): boolean {
    const writes = this.search.facts.effects("write", "call");
    return writes.some(({ objects }) => [...objects].some(({ node }) => node === parameter));
  }

  /** Returns the code of a value that a pattern or a default takes apart, where no expression names it. */
  #wholeCodeOf(values: PossibleValues): KeyCode | undefined {
    const isChanged = values.some(
      (value) => value.kind === "path" && !isScalar(value.type) && this.#isArgumentChanged(value.parameter),
    );
    return isChanged ? undefined : this.#codeOf(values);
  }

  #withDefault(
    given: PossibleValues,
    declaration: ts.ParameterDeclaration | ts.BindingElement,
    scope: Scope,
  ): PossibleValues {
    if (declaration.initializer === undefined) return given;
    const fallback = this.termsOf(declaration.initializer, scope);
    if (onlyValueOf(given)?.kind === "undefined") return fallback;
    const [first, second] = [this.#wholeCodeOf(given), this.operandOf(declaration.initializer, scope)];
    if (first === undefined || second === undefined || nodesOfKind(second, "drawn").length > 0)
      return [...given, ...fallback];
    return computed(withDefault(first, second), declaration, declaration.name.getText());
  }

  #derive(node: ts.Expression, scope: Scope): PossibleValues {
    const { search } = this;
    const next = (part: ts.Node): PossibleValues => this.termsOf(part, scope);
    if (ts.isStringLiteralLike(node)) return [{ kind: "text", text: node.text }];
    if (node.kind === Kind.NullKeyword) return [{ kind: "null" }];
    if (ts.isIdentifier(node) && node.text === "undefined") return [{ kind: "undefined" }];
    if (ts.isIdentifier(node)) {
      const declaration = search.declarationOf(node);
      return declaration === undefined ? UNKNOWN : this.#variable(declaration, node, scope);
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
      if (DEFAULTING.has(kind))
        return [...next(node.left).filter(({ kind }) => kind !== "null" && kind !== "undefined"), ...next(node.right)];
      const sides = kind === Kind.PlusToken ? [next(node.left), next(node.right)] : [];
      const isText = (terms: PossibleValues): boolean =>
        terms.every((term) => term.kind === "text" || term.kind === "join" || term.kind === "prefix");
      return sides.some(isText) ? join(sides) : UNKNOWN;
    }
    if (isAccess(node)) {
      const field = search.fieldOf(node.expression, scope);
      if (field !== undefined)
        return ts.isElementAccessExpression(node)
          ? [{ kind: "entry", field, keys: next(node.argumentExpression) }]
          : UNKNOWN;
      const objects = next(node.expression);
      // The translation of the whole access tests its effects, and takes no more of a setting than it needs.
      if (objects.some(({ kind }) => kind === "computed")) return UNKNOWN;
      const terms = this.#property(objects, accessedName(node));
      return ts.isOptionalChain(node) ? [...terms, { kind: "undefined" }] : terms;
    }
    if (!ts.isCallExpression(node)) return UNKNOWN;
    const [callee, [first]] = [unwrapped(node.expression), node.arguments];
    const code = search.calleeOf(node, scope);
    const isGetting = code === undefined && isAccess(callee) && /^get/.test(accessedName(callee) ?? "");
    const field = isGetting ? search.fieldOf(callee.expression, scope) : undefined;
    if (field !== undefined && first !== undefined) return [{ kind: "entry", field, keys: next(first) }];
    const name = search.facts.libraryNameOf(callee);
    const site = `${String(node.pos)} in ${String(scope.id)}`;
    if (name === RANDOM_UUID) return computed(["drawn", site], node);
    const size = name === RANDOM_BYTES && node.arguments.length === 1 && this.#numberOf(first as ts.Expression);
    if (typeof size === "number") return computed(["drawn", site, size], node);
    if (name === "String" && first !== undefined) return join([next(first)]);
    if (name === "Object.freeze" && first !== undefined) return next(first);
    const inner =
      code?.asteriskToken === undefined ? code && search.enter(code, node, node.arguments, scope, false) : undefined;
    return code && inner ? this.resultsOf(code, inner) : UNKNOWN;
  }

  #numberOf(node: ts.Expression): number | undefined {
    const type = this.search.facts.service.open.checker.getTypeAtLocation(node);
    return type.isNumberLiteral() ? type.value : undefined;
  }

  resultsOf(code: { readonly body: ts.ConciseBody }, scope: Scope): PossibleValues {
    const results = returnedBy(code);
    return results.length === 0 ? UNKNOWN : results.flatMap((result) => this.termsOf(result, scope));
  }

  #variable(declaration: ts.Node, mention: ts.Node, inner: Scope): PossibleValues {
    const scope = scopeOf(declaration, inner);
    const isVariable =
      ts.isVariableDeclaration(declaration) || ts.isParameter(declaration) || ts.isBindingElement(declaration);
    if (!isVariable) return UNKNOWN;
    const isConstant = (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
    if (scope === undefined) {
      const value = isConstant ? initializerOf(declaration) : undefined;
      return value && ts.isStringLiteralLike(value) ? [{ kind: "text", text: value.text }] : UNKNOWN;
    }
    const targets = isConstant ? [] : this.#assignmentsTo(declaration);
    const steps = targets.length === 0 ? undefined : stepsBefore(mention, declaration, targets);
    if (steps !== undefined)
      return steps.reduce((before, step) => this.#after(step, before, scope), this.#initial(declaration, scope));
    const assigned = targets.flatMap((target) => {
      const { parent } = target;
      const isPlain =
        isAssignment(parent) &&
        (parent.operatorToken.kind === Kind.EqualsToken || DEFAULTING.has(parent.operatorToken.kind));
      // A local function has activations of its own, in which the value would have to be named.
      return isPlain && ownerOf(target) === ownerOf(declaration) ? this.termsOf(parent.right, scope) : UNKNOWN;
    });
    const all = [...this.#initial(declaration, scope), ...assigned];
    // The variable may carry an element from one round of a loop into the next.
    const mayCarry = (value: SymbolicValue): boolean => nodesOfKind(termOf(value), "element").length > 0;
    return assigned.some(mayCarry) ? UNKNOWN : all;
  }

  /** Names the value of a variable after a statement that assigns it. */
  #after({ assignment, condition, otherwise }: AssigningStep, earlier: PossibleValues, scope: Scope): PossibleValues {
    const before = otherwise === undefined ? earlier : this.termsOf(otherwise.right, scope);
    const [operator, value] = [assignment.operatorToken.getText().slice(0, -1), this.termsOf(assignment.right, scope)];
    if (operator === "" && condition === undefined) return value;
    const [old, right] = [this.#wholeCodeOf(before), this.operandOf(assignment.right, scope)];
    const test = condition === undefined ? (["literal", true] as const) : this.operandOf(condition, scope);
    const isChoice = operator === "" || DEFAULTING.has(assignment.operatorToken.kind);
    const either = isChoice ? [...before, ...value] : UNKNOWN;
    if (old === undefined || right === undefined || test === undefined) return either;
    const choosesDraw = isChoice && nodesOfKind(right, "drawn").length > 0;
    if (choosesDraw || onlyValueOf(either) !== undefined) return either;
    const updated: KeyCode = operator === "" ? right : ["binary", operator, old, right];
    return computed(["if", test, updated, old], assignment, assignment.left.getText());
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
      if (ts.isForOfStatement(statement)) return this.#elementOf(statement.expression, statement, scope);
      if (ts.isForInStatement(statement)) return visitedBy(this.iterationOf(statement.expression, scope, "key"));
      if (ts.isCatchClause(declaration.parent)) return UNKNOWN;
      return initializer ? this.termsOf(initializer, scope) : [];
    }
    if (declaration.dotDotDotToken !== undefined) {
      // That of a method is a list in the call's arguments.
      const isRoot = this.roots.get(scope)?.some(({ node }) => node === declaration) === true;
      const writes = this.search.facts.effects("write", "call").flatMap(({ objects }) => [...objects]);
      if (!isRoot || scope.calls.length > 0 || writes.some(({ node }) => node === declaration)) return UNKNOWN;
    }
    if (ts.isBindingElement(declaration)) {
      const pattern = declaration.parent;
      const whole = this.#initial(pattern.parent, scope);
      const name = ts.isObjectBindingPattern(pattern)
        ? nameOf(declaration.propertyName ?? declaration.name)
        : String(pattern.elements.indexOf(declaration));
      const part = this.#property(whole, name);
      const code = name === undefined || onlyValueOf(part) !== undefined ? undefined : this.#wholeCodeOf(whole);
      if (code === undefined) return this.#withDefault(part, declaration, scope);
      const [value] = whole;
      const selected: KeyCode = ts.isObjectBindingPattern(pattern)
        ? ["get", code, ["literal", name ?? ""]]
        : elementAt(code, Number(name));
      const origin = value?.kind === "computed" ? value.origin : declaration;
      return this.#withDefault(computed(selected, origin, declaration.name.getText()), declaration, scope);
    }
    const code = declaration.parent;
    const index = parametersOf(code).indexOf(declaration);
    if (code !== scope.code) return this.#callbackArgument(code, index, scope);
    const root = this.roots.get(scope)?.[index];
    const given: PossibleValues = root
      ? [{ kind: "path", path: [root.described.name], type: root.type, parameter: root.node }]
      : [];
    const passed = scope.calls.flatMap((call): PossibleValues => {
      if (call?.[index] !== undefined) return this.termsOf(call[index].node, call[index].scope);
      // A bound function gets further arguments later.
      const isComplete = call !== undefined && scope.calls.length === 1 && !isBound(scope.site);
      return isComplete ? [{ kind: "undefined" }] : UNKNOWN;
    });
    const all = [...given, ...passed];
    return all.length === 0 ? UNKNOWN : this.#withDefault(all, declaration, scope);
  }

  /** Names what a loop over a field or over a list has reached. */
  #elementOf(source: ts.Expression, loop: ts.Node, scope: Scope): PossibleValues {
    const iteration = this.iterationOf(source, scope);
    const list = iteration === undefined ? this.operandOf(unwrapped(source), scope) : undefined;
    if (list !== undefined) return computed(["element", list, loop.end], source, `an element of ${source.getText()}`);
    return iteration === undefined ? this.#listedBy(unwrapped(source), loop, scope) : visitedBy(iteration);
  }

  /** Names the elements of a list that is made from the entries of a field. */
  #listedBy(node: ts.Expression, loop: ts.Node, scope: Scope): PossibleValues {
    const { search } = this;
    const ofField = (values: PossibleValues): PossibleValues =>
      values.every(({ kind }) => /^(?:visited|entry|pair)$/.test(kind)) ? values : UNKNOWN;
    if (ts.isCallExpression(node) && isAccess(node.expression)) {
      const [name, [visit]] = [accessedName(node.expression), node.arguments];
      if (name === "map" && isCode(visit)) return ofField(this.resultsOf(visit, scope));
      const isSelecting = name === "filter" || name === "toArray";
      return isSelecting ? ofField(this.#elementOf(node.expression.expression, loop, scope)) : UNKNOWN;
    }
    const variable = search.declarationOf(node);
    const value =
      variable && ts.getCombinedNodeFlags(variable) & ts.NodeFlags.Const ? initializerOf(variable) : undefined;
    if (variable === undefined || value === undefined) return UNKNOWN;
    if (scopeOf(variable, scope) !== scope || value.end > node.pos) return UNKNOWN;
    const users = nodesIn(ownerOf(variable))
      .filter((mention) => mention.parent !== variable && search.declarationOf(mention) === variable)
      .map(({ parent }) => parent);
    const isMember = (user: ts.Node, name: RegExp): boolean => isAccess(user) && name.test(accessedName(user) ?? "");
    const isKnown = (user: ts.Node): boolean =>
      ts.isForOfStatement(user) || ts.isReturnStatement(user) || isMember(user, /^(?:push|length|forEach)$/);
    const pushed = users
      .filter((user) => isMember(user, /^push$/))
      .flatMap(({ parent }) =>
        ts.isCallExpression(parent) ? parent.arguments.flatMap((part) => this.termsOf(part, scope)) : UNKNOWN,
      );
    const isEmpty = ts.isArrayLiteralExpression(value) && value.elements.length === 0;
    return users.every(isKnown)
      ? ofField([...(isEmpty ? [] : this.#elementOf(value, loop, scope)), ...pushed])
      : UNKNOWN;
  }

  /** Tests whether a key is computed from what a loop has reached, and not from an element of an inner one. */
  isElementOf(key: KeyTerm, loop: ts.Node): boolean {
    return nodesOfKind(codeOfTerm(key), "element").every((element) => element[2] === loop.end);
  }

  /** Names a parameter of a function that is written as the argument of a call. */
  #callbackArgument(code: ts.Node, index: number, scope: Scope): PossibleValues {
    const call = code.parent;
    if (!ts.isCallExpression(call) || (ts.isFunctionExpression(code) && code.name !== undefined)) return UNKNOWN;
    const callee = unwrapped(call.expression);
    const [first] = call.arguments;
    const library = this.search.facts.libraryNameOf(callee);
    if (library === "Array.from" && index === 0 && first) return this.#elementOf(first, call, scope);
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
    const isVisiting = first === code && hasTrait(`Array.prototype.${name}`, "visits");
    if (!isVisiting || index !== (name.startsWith("reduce") ? 1 : 0)) return UNKNOWN;
    // The callback of a Map gets its values, and a method of the project may pass anything.
    const type = this.search.facts.service.open.checker.getTypeAtLocation(callee.expression);
    const isList = this.search.facts.service.open.checker.isArrayLikeType(type.getNonNullableType());
    const elements = this.#elementOf(callee.expression, call, scope);
    return isList || elements.every(({ kind }) => kind !== "computed") ? elements : UNKNOWN;
  }

  /** Recognises an expression that lists the entries of a field, or those that a filter selects. */
  iterationOf(written: ts.Expression, scope: Scope, yields?: FieldIteration["yields"]): FieldIteration | undefined {
    const { search } = this;
    const node = unwrapped(written);
    const field = search.fieldOf(node, scope);
    if (field !== undefined) {
      const isSet = search.facts.keyed.get(field)?.kind === "Set";
      if (isSet && yields === "pair") return undefined;
      return { field, loop: node, scope, yields: isSet ? "key" : (yields ?? "pair") };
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
    const [helper, inner] = [search.calleeOf(node, scope), scope.entered.get(node)];
    if (helper !== undefined) {
      const result = helper.parameters.length === 0 ? onlyResultOf(helper) : undefined;
      return result && inner?.calls.length === 1 ? this.iterationOf(result, inner) : undefined;
    }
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
      case "null":
      case "undefined":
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
        const { checker } = facts.service.open;
        const last = node.properties.findLast(
          (property) => property.name === undefined || (nameOf(property.name) ?? name) === name,
        );
        if (last === undefined || writes.length > 0) return UNKNOWN;
        // A spread may have more properties than its type, but not fewer.
        if (ts.isSpreadAssignment(last)) {
          const copied = checker.getTypeAtLocation(last.expression).getProperty(name);
          const isCopied =
            copied !== undefined && (copied.flags & (ts.SymbolFlags.Optional | ts.SymbolFlags.Accessor)) === 0;
          return isCopied ? this.#property(this.termsOf(last.expression, scope), name) : UNKNOWN;
        }
        if (nameOf(last.name) === undefined) return UNKNOWN;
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
      const stored = isCode(use.stored) ? this.resultsOf(use.stored, use.scope) : this.termsOf(use.stored, use.scope);
      return areEqual(this.termsOf(use.key, use.scope), this.#property(stored, name));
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

function computed(code: KeyCode, origin: ts.Node, source = origin.getText().replaceAll(/\s+/g, " ")): PossibleValues {
  return [{ kind: "computed", code, source, origin }];
}

function isBound(site: ts.Node | undefined): boolean {
  const callee = site !== undefined && ts.isCallExpression(site) ? site.expression : undefined;
  return callee !== undefined && isAccess(callee) && accessedName(callee) === "bind";
}

/** Returns the result of a function that does nothing else. */
function onlyResultOf({ body, asteriskToken }: FunctionCode): ts.Expression | undefined {
  if (!ts.isBlock(body)) return body;
  const [only, other] = asteriskToken === undefined ? body.statements : [];
  return only && !other && ts.isReturnStatement(only) ? only.expression : undefined;
}
