/**
 * Finds the promises that code would take for their results. It knows them only by a mark on their type, and nothing of
 * services.
 *
 *     if (await wallets.exists(user)) …                          // accepted
 *     await Promise.all(users.map((id) => wallets.exists(id)));  // accepted: the parameter is declared to take promises
 *     users.filter((id) => wallets.exists(id));                  // found: the callback's result is `unknown`
 *
 * A marked value either keeps its type, and is then checked again at each use, or meets a declared type. The second is
 * the only place where the mark can be lost, so each expression is checked by its own position alone.
 */
import { ts } from "ts-morph";
import { hasModifier, isAccess } from "../desugar/nodes.ts";
import { callOf, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { membersOf, PendingTypes } from "./pendingTypes.ts";
import { assigneeOf, initialisedBy, isDiscarded, isExpected, isInTry, isPassedOn, isSource } from "./positions.ts";
import { isSpread, isTested, literalAround, returnerOf } from "./positions.ts";
import { isAny, ReceivedValues } from "./receivedValues.ts";
import { hasTrait } from "../../../decorators/builtIns.ts";

export interface Unawaited {
  readonly node: ts.Expression;
  /** Its value is the promise, a container of some, or a function or an object that returns one when it is called. */
  readonly kind: "promise" | "container" | "callable";
  /** The expression whose position loses the promise: the node, or one around it, such as a callback. */
  readonly place: ts.Node;
}

export interface UnawaitedSearch {
  readonly found: readonly Unawaited[];
  /** A marked value has reached `any`. With the types of more packages, the search might find more. */
  readonly isIncomplete: boolean;
}

/** These methods of an array use its elements without a callback that the search could read. */
const CONVERTING_ELEMENTS = new Set(["join", "toString", "sort", "toSorted"]);
const TESTING_ELEMENTS = new Set(["filter", "some", "every", "find", "findIndex", "findLast", "findLastIndex"]);

/** @param files Those whose types may have the mark. */
export function findUnawaited(
  program: ts.Program,
  files: readonly ts.SourceFile[],
  isMarked: (type: ts.Type) => boolean,
): UnawaitedSearch {
  return new Search(program, isMarked).run(files);
}

class Search {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  readonly #types: PendingTypes;
  readonly #values: ReceivedValues;
  /** The variables that nothing awaits. The fault is reported once, at the call that fills them. */
  readonly #neverAwaited = new Set<ts.Node | undefined>();
  readonly #following = new Set<ts.Node>();
  readonly #awaitedSignatures = new Map<ts.Node, boolean>();
  /** The project's calls, by the declaration of their signature. */
  #calls: ReadonlyMap<ts.Node | undefined, readonly ts.CallExpression[]> | undefined;
  #isIncomplete = false;

  constructor(program: ts.Program, isMarked: (type: ts.Type) => boolean) {
    const checker = program.getTypeChecker();
    this.#program = program;
    this.#checker = checker;
    this.#types = new PendingTypes(checker, isMarked, (signature, result) => this.#isAlwaysAwaited(signature, result));
    this.#values = new ReceivedValues(checker, this.#types);
  }

  run(files: readonly ts.SourceFile[]): UnawaitedSearch {
    const { received } = this.#values;
    let found: readonly Unawaited[] = [];
    for (let known = -1; known < received.size;) {
      known = received.size;
      const all = new Set([...files, ...[...received.keys()].map((declaration) => declaration.getSourceFile())]);
      found = [...all].flatMap((file) => nodesIn(file, isCode).flatMap((node) => this.#check(node) ?? []));
    }
    const isRepeated = ({ node }: Unawaited): boolean =>
      ts.isIdentifier(node) && this.#neverAwaited.has(this.#values.declarationOf(node) ?? node);
    return { found: found.filter((each) => !isRepeated(each)), isIncomplete: this.#isIncomplete };
  }

  #check(node: ts.Node): Unawaited | undefined {
    const types = this.#types;
    if (ts.isExpressionWithTypeArguments(node) && ts.isClassLike(node.parent.parent)) return this.#checkBase(node);
    if (!isSource(node) || callOf(node) !== undefined || isExpected(node)) return undefined;
    const type = this.#values.typeOf(node);
    if (!types.leadsTo(type)) return undefined;
    // `if (request)` asks whether a variable has a promise yet.
    const isOptional = type.getNonNullableType() !== type && !ts.isOptionalChain(node);
    const isStored = !ts.isCallExpression(node) || this.#isTakenFromContainer(node);
    if (isOptional && isStored && isTested(node)) return undefined;
    const place = this.#findLoss(node, type);
    if (place === undefined) return undefined;
    if (types.isPending(type)) return { node, place, kind: "promise" };
    return { node, place, kind: types.holds(type) ? "container" : "callable" };
  }

  #isAlwaysAwaited(signature: ts.Node, result: ts.Type): boolean {
    const known = this.#awaitedSignatures.get(signature);
    if (known !== undefined) return known;
    this.#awaitedSignatures.set(signature, false);
    this.#calls ??= Map.groupBy(
      this.#program
        .getSourceFiles()
        .flatMap((file) => (file.isDeclarationFile ? [] : nodesIn(file).filter(ts.isCallExpression))),
      (call) => this.#checker.getResolvedSignature(call)?.declaration,
    );
    const calls = this.#calls.get(signature) ?? [];
    const keepsAll = calls.length > 0 && calls.every((call) => this.#findLoss(call, result) === undefined);
    const isAwaited = keepsAll && !this.#isHandedOn(signature.parent);
    this.#awaitedSignatures.set(signature, isAwaited);
    return isAwaited;
  }

  /** Tests for a callback that its function passes on, as in `names.filter(test)`. */
  #isHandedOn(holder: ts.Node): boolean {
    if (!ts.isParameter(holder)) return false;
    const isUse = (node: ts.Node): boolean =>
      ts.isIdentifier(node) && node !== holder.name && this.#values.declarationOf(node) === holder;
    return nodesIn(holder.parent).some((node) => isUse(node) && callOf(node) === undefined);
  }

  /** The code of a base class calls the methods that override its own. */
  #checkBase(base: ts.ExpressionWithTypeArguments): Unawaited | undefined {
    const checker = this.#checker;
    const symbol = checker.getTypeAtLocation(base.parent.parent).getSymbol();
    const own = symbol && checker.getDeclaredTypeOfSymbol(symbol);
    const isHidden = own !== undefined && this.#types.isHiddenBy(own, checker.getTypeAtLocation(base));
    return isHidden ? { node: base.expression, place: base, kind: "callable" } : undefined;
  }

  /** Follows a value outwards, and returns the expression whose position loses its promises. */
  #findLoss(node: ts.Node, type: ts.Type): ts.Node | undefined {
    const types = this.#types;
    const { parent } = node;
    const isPending = types.isPending(type);
    if (isExpected(node) || callOf(node) !== undefined || ts.isExportAssignment(parent)) return undefined;
    if (isPassedOn(node)) return this.#findInOperator(node, type);
    if (isAccess(parent) && parent.expression === node) return this.#usesElements(parent, type) ? node : undefined;
    if (isDiscarded(node)) return types.holds(type) && !this.#isTakenFromContainer(node) ? node : undefined;
    if (isSpread(parent) && isPending) return node;
    const literal = literalAround(node);
    if (literal !== undefined) return this.#isDeclaredPromise(node, type) ? undefined : this.#findInWhole(literal);
    const returner = returnerOf(node);
    if (returner !== undefined) return this.#findInResult(node, type, returner);
    const declaration = initialisedBy(node);
    if (declaration !== undefined) return this.#findInStore(node, type, declaration);
    const assignee = assigneeOf(node);
    if (assignee !== undefined) return this.#findInStore(node, type, this.#values.declarationOf(assignee));
    if (ts.isCallOrNewExpression(parent)) return this.#findInArgument(node as ts.Expression, type, parent);
    if (ts.isJsxExpression(parent)) return this.#isHiddenAt(node, type) ? node : undefined;
    const isIterated = isSpread(parent) || ts.isForOfStatement(parent) || ts.isForInStatement(parent);
    const fitsContainer = isIterated || isTested(node);
    return isPending || (types.holds(type) && !fitsContainer) ? node : undefined;
  }

  #findInWhole(whole: ts.Node): ts.Node | undefined {
    const type = this.#checker.getTypeAtLocation(whole);
    return this.#types.leadsTo(type) ? this.#findLoss(whole, type) : undefined;
  }

  /** Of `service as unknown as Plain`, only the outer assertion declares something. */
  #findInOperator({ parent }: ts.Node, type: ts.Type): ts.Node | undefined {
    const outer = this.#checker.getTypeAtLocation(parent);
    const isVague = (outer.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;
    if (isVague || !this.#types.isHiddenBy(type, outer)) {
      const isDeclared = !isVague && ts.isAssertionExpression(parent) && !ts.isConstTypeReference(parent.type);
      return isDeclared ? undefined : this.#findLoss(parent, type);
    }
    return parent;
  }

  #findInResult(node: ts.Node, type: ts.Type, returner: ts.SignatureDeclaration): ts.Node | undefined {
    if (this.#types.isPending(type)) {
      if (isInTry(node) && ts.isReturnStatement(node.parent)) return node;
      if (hasModifier(returner, ts.SyntaxKind.AsyncKeyword) || this.#types.mentionsPromise(returner.type))
        return undefined;
    }
    if (returner.type !== undefined) return this.#isHiddenAt(node, type) ? node : undefined;
    if (ts.isArrowFunction(returner) || ts.isFunctionExpression(returner)) return this.#findInWhole(returner);
    return ts.isObjectLiteralExpression(returner.parent) ? this.#findInWhole(returner.parent) : undefined;
  }

  #findInStore(node: ts.Node, type: ts.Type, declaration: ts.Node | undefined): ts.Node | undefined {
    const types = this.#types;
    // No declaration could keep the type of a value in `app.locals.wallets`.
    const target = this.#checker.getContextualType(node as ts.Expression);
    const isUntraceable = declaration?.getSourceFile().isDeclarationFile !== false && target !== undefined;
    if (isUntraceable && isAny(target)) return node;
    const isUntyped = declaration !== undefined && isAny(this.#checker.getTypeAtLocation(declaration));
    const isInferred = declaration !== undefined && !hasType(declaration);
    if (isInferred || !types.holds(type)) this.#values.note(declaration, type);
    if (!isInferred || !(isUntyped || declaration === node.parent))
      return this.#isHiddenAt(node, type) ? node : undefined;
    if (!ts.isVariableDeclaration(declaration) || !types.holds(type)) return undefined;
    if (!ts.isIdentifier(declaration.name)) return types.isPending(type) ? node : undefined;
    return this.#isAwaitedLater(declaration, (use) => this.#findLoss(use, type) === undefined) ? undefined : node;
  }

  #findInArgument(node: ts.Expression, type: ts.Type, call: ts.CallExpression | ts.NewExpression): ts.Node | undefined {
    const [checker, types] = [this.#checker, this.#types];
    const list = this.#evolvingArrayOf(call);
    if (list !== undefined) return !types.holds(type) || this.#isAwaitedLater(list, () => true) ? undefined : node;
    const signature = checker.getResolvedSignature(call);
    const declared = signature?.getDeclaration();
    const parameter = declared?.parameters[call.arguments?.indexOf(node) ?? -1];
    if (types.isPending(type) && types.mentionsPromise(parameter?.type)) return undefined;
    const isObject = !types.holds(type) && !types.returns(type);
    const written = parameter && checker.getTypeAtLocation(parameter);
    if (this.#isHiddenAt(node, type)) return node;
    if (isObject) this.#values.note(parameter, type);
    const generic = declared?.typeParameters && checker.getSignatureFromDeclaration(declared);
    const inferred = checker.getContextualType(node);
    if (generic === undefined || inferred === undefined || !types.leadsTo(inferred)) return undefined;
    if (isObject) return written !== undefined && types.isHiddenBy(type, written) ? node : undefined;
    // A type parameter takes anything, as in `Boolean(…)`. The result must show that the promise has survived.
    const result = checker.getTypeAtLocation(call);
    const isAwaited = types.isPromise(result) && result !== generic.getReturnType();
    return isAwaited || types.leadsTo(result) ? undefined : node;
  }

  #isHiddenAt(node: ts.Node, type: ts.Type): boolean {
    const target = this.#checker.getContextualType(node as ts.Expression) ?? this.#checker.getAnyType();
    this.#isIncomplete ||= isAny(target);
    return this.#types.isHiddenBy(type, target);
  }

  /** Spares a part of a literal the blame for its other parts. */
  #isDeclaredPromise(node: ts.Node, type: ts.Type): boolean {
    const types = this.#types;
    const target = types.isPending(type) ? this.#checker.getContextualType(node as ts.Expression) : undefined;
    return target !== undefined && types.isPromise(target) && !types.isPending(target);
  }

  #usesElements(access: ts.PropertyAccessExpression | ts.ElementAccessExpression, type: ts.Type): boolean {
    const name = ts.isPropertyAccessExpression(access) ? access.name.text : "";
    if (this.#types.isPending(type)) return !["then", "catch", "finally"].includes(name);
    const element = type.getNumberIndexType();
    const call = callOf(access);
    if (element === undefined || call === undefined || !ts.isCallExpression(call)) return false;
    if (!membersOf(element).every((member) => this.#types.isPending(member))) return false;
    if (hasTrait(`Array.prototype.${name}`, "searches")) return true;
    return CONVERTING_ELEMENTS.has(name) || (TESTING_ELEMENTS.has(name) && !call.arguments.some(ts.isFunctionLike));
  }

  /** `requests.set(id, request)` and `requests.shift()` start no call. */
  #isTakenFromContainer(node: ts.Node): boolean {
    const callee = ts.isCallExpression(node) ? unwrapped(node.expression) : undefined;
    return callee !== undefined && isAccess(callee) && this.#types.holds(this.#values.typeOf(callee.expression));
  }

  /** Returns the variable of `requests.push(…)` after `const requests = []`, which gets its type from such calls. */
  #evolvingArrayOf({ expression }: ts.CallExpression | ts.NewExpression): ts.VariableDeclaration | undefined {
    const variable = isGrowing(expression) ? this.#values.declarationOf(expression.expression) : undefined;
    if (variable === undefined || !ts.isVariableDeclaration(variable) || hasType(variable)) return undefined;
    const { initializer } = variable;
    const isEmpty = initializer !== undefined && ts.isArrayLiteralExpression(initializer) && !initializer.elements[0];
    return isEmpty ? variable : undefined;
  }

  /** Tests whether some use of a variable keeps its promises. The other uses are checked by themselves. */
  #isAwaitedLater(variable: ts.VariableDeclaration, keeps: (use: ts.Node) => boolean): boolean {
    const isExported = (ts.getCombinedModifierFlags(variable) & ts.ModifierFlags.Export) !== 0;
    if (isExported || this.#following.has(variable)) return true;
    const name = variable.name.getText();
    const scope = ts.findAncestor(variable, ts.isFunctionLike) ?? variable.getSourceFile();
    const mentions = nodesIn(scope).filter((node) => ts.isIdentifier(node) && node.text === name);
    const isUse = (node: ts.Node): boolean =>
      isSource(node) && !isGrowing(node.parent) && this.#values.declarationOf(node) === variable;
    this.#following.add(variable);
    const isKept = mentions.some((node) => ts.isExportSpecifier(node.parent) || (isUse(node) && keeps(node)));
    this.#following.delete(variable);
    if (!isKept) this.#neverAwaited.add(variable);
    return isKept;
  }
}

function isCode(node: ts.Node): boolean {
  return !ts.isImportDeclaration(node) && !ts.isExportDeclaration(node) && !ts.isInterfaceDeclaration(node);
}

function hasType(declaration: ts.Node): boolean {
  return ("type" in declaration && declaration.type !== undefined) || ts.getJSDocType(declaration) !== undefined;
}

function isGrowing(node: ts.Node): node is ts.PropertyAccessExpression {
  return ts.isPropertyAccessExpression(node) && ["push", "unshift"].includes(node.name.text);
}
