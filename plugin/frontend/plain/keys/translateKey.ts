/**
 * Translates the expression of a key, with the functions that it calls, into code that the caller can run.
 *
 *     const key = normalise(email);   // a call of the translated `normalise`, on the argument `email`
 *
 * The result equals the method's value if the expression has no effect and reads only the arguments and settings. An operand
 * of the method's own code comes from its term, which looks through variables. Inside a translated function, each
 * statement is translated as it stands.
 */
import { isBuiltin } from "node:module";
import { ts } from "ts-morph";
import { hasTrait, traitsOf } from "../../../../decorators/builtIns.ts";
import type { KeyCode, LocalCode } from "../../../../decorators/keyCode.ts";
import type { ModuleExport } from "../../../model/plainVerdict.ts";
import { variableSymbol } from "../../desugar/modules.ts";
import { hasModifier, isAccess, isAssignment, isErased, isUpdate, type MemberAccess } from "../../desugar/nodes.ts";
import { specifierAround } from "../../inPlace/foreignNames.ts";
import { valueExports } from "../../syntax/declarationOf.ts";
import { boundNames, isWrapper, unwrapped } from "../../syntax/references.ts";
import { relativePath } from "../../syntax/source/relativePath.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isScalar } from "../../types/typeKinds.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { isBeforeCalls, reachableFrom, type SideEffect } from "../pointsTo/heap.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { codeOf, initializerOf, isCode, type FunctionCode } from "../serviceClass.ts";
import type { StateHolder } from "./holders.ts";
import { parametersOf, type Scope, type UseSearch } from "./uses.ts";

const Kind = ts.SyntaxKind;
const UNDEFINED: KeyCode = ["literal"];
const NOTHING: KeyCode = ["block"];
const OPERATORS = /^(?:[-+*/%&|^]|\*\*|<<|>>>?|[<>]=?|[=!]==?|in|&&|\|\||\?\?)$/;
/** The number of expressions in one key. Each call of a function repeats its body. */
const MOST_NODES = 2000;

/** Ends a translation at the code that the caller cannot run. */
export class Untranslatable extends Error {
  constructor(
    readonly node: ts.Node,
    /** The function around the node, which the caller could call if its module exported it. */
    public helper?: string,
  ) {
    super();
  }
}

export interface TranslationContext {
  readonly search: UseSearch;
  /** Returns the code for a value of the method, or undefined if that has none. */
  operandOf(node: ts.Expression, scope: Scope): KeyCode | undefined;
  /** Tests whether a thread can send the values of a type to the application. */
  isData(type: ts.Type): boolean;
  /** By their ids. */
  readonly imports: Map<string, ModuleExport>;
}

interface Frame {
  readonly code: ts.Node;
  readonly variables: ts.Node[];
  readonly outer: Frame | undefined;
}

/** `given === undefined ? fallback : given` */
export function withDefault(given: KeyCode, fallback: KeyCode): KeyCode {
  return ["if", ["binary", "===", given, UNDEFINED], fallback, given];
}

/** Selects an element as a pattern does, which takes any iterable. */
export function elementAt(list: KeyCode, index: number): KeyCode {
  return ["get", ["array", ["spread", list]], ["literal", index]];
}

export class KeyTranslator {
  #frame: Frame | undefined;
  #scope: Scope;
  #count = 0;
  readonly #active = new Set<ts.Node>();

  constructor(
    private readonly context: TranslationContext,
    scope: Scope,
  ) {
    this.#scope = scope;
  }

  /** @throws Untranslatable */
  translate(node: ts.Expression): KeyCode {
    const { facts } = this.context.search;
    const effects = facts.pointsTo.heap.effects.get(node) ?? [];
    if (this.#count++ > MOST_NODES || !effects.every((effect) => this.#isHarmless(effect)))
      throw new Untranslatable(node);
    const code = this.#expression(node);
    const { parent } = node;
    const isLink = ts.isNonNullChain(parent) || (ts.isOptionalChain(parent) && parent.expression === node);
    return ts.isOptionalChain(node) && !isLink ? ["chain", code] : code;
  }

  /** A write is harmless if its target is new, and every value from outside is known to be unchanged. */
  #isHarmless({ kind, phase }: SideEffect): boolean {
    if (kind === "draw" || kind === "clock") return false;
    if (phase !== "call") return phase === "pure" || kind !== "foreign";
    // The code of a method's operand runs once for each use, so it makes other objects each time.
    if (kind === "compare") return this.#frame !== undefined;
    return ["name", "capture", "throw", "write"].includes(kind);
  }

  #operand(written: ts.Expression): KeyCode {
    if (ts.isSpreadElement(written)) return ["spread", this.#operand(written.expression)];
    if (ts.isNonNullChain(written)) return this.#link(written.expression);
    const node = unwrapped(written);
    if (this.#frame !== undefined || ts.isFunctionLike(node)) return this.translate(node);
    const code = this.context.operandOf(node, this.#scope);
    if (code === undefined) throw new Untranslatable(node);
    return code;
  }

  /** The term of a part of an optional chain would lose the end of that chain. */
  #link(node: ts.Expression): KeyCode {
    return ts.isOptionalChain(node) && !isWrapper(node) ? this.translate(node) : this.#operand(node);
  }

  #expression(node: ts.Expression): KeyCode {
    const all = (list: readonly ts.Expression[] = []): KeyCode[] => list.map((part) => this.#operand(part));
    if (isWrapper(node)) return this.#operand(node.expression);
    if (ts.isStringLiteralLike(node)) return ["literal", node.text];
    if (ts.isNumericLiteral(node) && Number.isFinite(Number(node.text))) return ["literal", Number(node.text)];
    if (ts.isBigIntLiteral(node)) return ["call", ["global", "BigInt"], ["literal", node.text.slice(0, -1)]];
    if (node.kind === Kind.NullKeyword) return ["literal", null];
    if (node.kind === Kind.TrueKeyword || node.kind === Kind.FalseKeyword)
      return ["literal", node.kind === Kind.TrueKeyword];
    if (ts.isRegularExpressionLiteral(node)) {
      const end = node.text.lastIndexOf("/");
      return ["new", ["global", "RegExp"], ["literal", node.text.slice(1, end)], ["literal", node.text.slice(end + 1)]];
    }
    if (ts.isTemplateExpression(node)) {
      const spans = node.templateSpans.flatMap(({ expression, literal }): KeyCode[] => [
        this.#operand(expression),
        ["literal", literal.text],
      ]);
      return ["template", ["literal", node.head.text], ...spans];
    }
    if (ts.isArrayLiteralExpression(node)) return ["array", ...all(node.elements)];
    if (ts.isObjectLiteralExpression(node)) return ["object", ...node.properties.map((part) => this.#entry(part))];
    if (ts.isConditionalExpression(node))
      return ["if", this.#operand(node.condition), this.#operand(node.whenTrue), this.#operand(node.whenFalse)];
    if (ts.isTypeOfExpression(node)) return ["unary", "typeof", this.#operand(node.expression)];
    if (isUpdate(node) || isAssignment(node)) return this.#assignment(node);
    if (ts.isPrefixUnaryExpression(node))
      return ["unary", ts.tokenToString(node.operator) ?? "", this.#operand(node.operand)];
    if (ts.isBinaryExpression(node) && OPERATORS.test(node.operatorToken.getText()))
      return ["binary", node.operatorToken.getText(), this.#operand(node.left), this.#operand(node.right)];
    if (ts.isIdentifier(node)) return this.#variable(node);
    if (isCode(node)) return this.#function(node, this.#frame);
    if (isAccess(node)) return this.#getter(node) ?? this.#setting(node) ?? this.#property(node);
    if (ts.isNewExpression(node)) return ["new", this.#operand(node.expression), ...all(node.arguments)];
    if (!ts.isCallExpression(node)) throw new Untranslatable(node);
    return [node.questionDotToken ? "call?" : "call", this.#callee(node), ...all(node.arguments)];
  }

  #entry(property: ts.ObjectLiteralElementLike): KeyCode {
    if (ts.isSpreadAssignment(property)) {
      const source: KeyCode = ["binary", "??", this.#operand(property.expression), ["object"]];
      return ["spread", ["call", ["get", ["global", "Object"], ["literal", "entries"]], source]];
    }
    const name = nameOf(property.name);
    const ofShorthand = ts.isShorthandPropertyAssignment(property) ? property.name : undefined;
    const value = ts.isPropertyAssignment(property) ? property.initializer : ofShorthand;
    if (value === undefined || name === undefined || /^(?:__proto__|@@)$/.test(name))
      throw new Untranslatable(property);
    return ["array", ["literal", name], this.#operand(value)];
  }

  #property(node: ts.PropertyAccessExpression | ts.ElementAccessExpression): KeyCode {
    if (ts.isPropertyAccessExpression(node) && ts.isPrivateIdentifier(node.name)) throw new Untranslatable(node);
    this.#requirePureCallees(node);
    const name: KeyCode = ts.isElementAccessExpression(node)
      ? this.#operand(node.argumentExpression)
      : ["literal", node.name.text];
    return [node.questionDotToken ? "get?" : "get", this.#link(node.expression), name];
  }

  /** The caller runs a method or a getter of an argument as it is. */
  #requirePureCallees(node: ts.Node): void {
    const { facts } = this.context.search;
    for (const callee of facts.pointsTo.heap.callees.get(node) ?? [])
      if (ts.isClassElement(callee) && !this.#isPure(callee)) throw new Untranslatable(node);
  }

  #isPure(code: ts.Node): boolean {
    const { facts } = this.context.search;
    const changesOldObject = ({ kind, objects }: SideEffect): boolean =>
      kind === "write" && [...objects].some(({ phase }) => phase !== "call");
    return facts
      .effectsOf(code)
      .every((effect) => (effect.kind === "compare" || this.#isHarmless(effect)) && !changesOldObject(effect));
  }

  #callee(call: ts.CallExpression): KeyCode {
    const { search } = this.context;
    const callee = unwrapped(call.expression);
    const method = isAccess(callee) ? search.calleeOf(call, this.#scope) : undefined;
    if (!isAccess(callee)) return this.#link(callee);
    const receiver = search.holderOf(callee.expression, this.#scope);
    const isStatic = method !== undefined && hasModifier(method, Kind.StaticKeyword);
    if (method === undefined || (receiver === undefined && !isStatic)) {
      this.#requirePureCallees(call);
      // The term of the callee would lose the receiver.
      return this.#property(callee);
    }
    return this.#method(method, receiver);
  }

  #getter(node: MemberAccess): KeyCode | undefined {
    const receiver =
      node.expression.kind === Kind.ThisKeyword
        ? this.context.search.holderOf(node.expression, this.#scope)
        : undefined;
    const [getter, other] = receiver?.members.get(accessedName(node) ?? "?") ?? [];
    return isCode(getter) && ts.isGetAccessor(getter) && other === undefined
      ? ["call", this.#method(getter, receiver)]
      : undefined;
  }

  #method(method: FunctionCode, receiver: StateHolder | undefined): KeyCode {
    const outer = this.#scope;
    this.#scope = this.context.search.createScope(method, undefined, undefined, receiver);
    const code = this.#function(method, undefined);
    this.#scope = outer;
    return code;
  }

  /** Recognises a path from a field or a constant, which it follows to its end or to the first primitive. */
  #setting(node: ts.Expression): KeyCode | undefined {
    const { search } = this.context;
    const { facts } = search;
    const { checker, root: folder } = facts.service.open;
    const path: string[] = [];
    let root = node;
    for (; isAccess(root) && search.holderOf(root, this.#scope) === undefined; root = unwrapped(root.expression)) {
      const name = accessedName(root);
      const runsGetter = facts.pointsTo.heap.callees.has(root);
      if (name === undefined || runsGetter || search.fieldOf(root, this.#scope) !== undefined) return undefined;
      path.unshift(name);
    }
    const [holder, declaration] = [search.holderOf(root, this.#scope), search.declarationOf(root)];
    const isTopLevel = declaration !== undefined && ts.isSourceFile(ownerOf(declaration));
    if (holder === undefined && !isTopLevel) return undefined;
    if (search.fieldOf(root, this.#scope) !== undefined && holder?.members.has(path[0] ?? "") !== true)
      return undefined;
    const type = checker.getTypeAtLocation(node);
    const changes = (phase: "call" | "pure"): boolean =>
      declaration !== undefined && facts.effects("assign", phase).some(({ variable }) => variable === declaration);
    const ofModule = declaration === undefined || isScalar(type) ? [] : facts.topLevelValues(declaration);
    const objects = reachableFrom(isScalar(type) ? [] : [...facts.valuesOf(node), ...ofModule]);
    const isWritten = facts
      .effects("write", "call", "pure")
      .some(({ name = "", objects: written }) =>
        [...written].some((object) => objects.has(object) || (path.includes(name) && isBeforeCalls(object.phase))),
      );
    if (changes("call") || changes("pure") || isWritten) throw new Untranslatable(node);
    const named = isAccess(node) ? checker.getSymbolAtLocation(node)?.valueDeclaration : declaration;
    const constant = named && ts.isEnumMember(named) ? checker.getConstantValue(named) : undefined;
    if (constant !== undefined) return ["literal", constant];
    const isFixed = named && ts.getCombinedNodeFlags(named) & ts.NodeFlags.Const;
    const isReadonly = named && ts.getCombinedModifierFlags(named as ts.Declaration) & ts.ModifierFlags.Readonly;
    const initial = named && (isFixed || isReadonly) ? initializerOf(named) : undefined;
    const isData = this.context.isData(type) && !ofModule.some(({ kind }) => kind === "library");
    // The threads compare no constant that is written out, and so cannot find it.
    const isWrittenOut = holder === undefined && !nodesIn(initial ?? node).some(ts.isIdentifier) && isScalar(type);
    if (initial !== undefined && (isWrittenOut || !isData)) return this.#closed(initial);
    if (!isData) return undefined;
    if (holder !== undefined) return ["field", ...holder.path.split(".").filter(Boolean), ...path];
    if (declaration === undefined) return undefined;
    const isVariable = ts.isVariableDeclaration(declaration) || ts.isBindingElement(declaration);
    const name = isVariable || (ts.isClassDeclaration(declaration) && path.length > 0) ? declaration.name : undefined;
    return name && ["constant", relativePath(folder, declaration.getSourceFile().fileName), name.getText(), ...path];
  }

  /** Translates an initializer, which names no variable of the present function. */
  #closed(node: ts.Expression): KeyCode {
    if (isCode(node)) return this.#function(node, undefined);
    if (this.#active.has(node)) throw new Untranslatable(node);
    const outer = this.#frame;
    this.#active.add(node);
    this.#frame = { code: node, variables: [], outer: undefined };
    const code = this.translate(node);
    this.#frame = outer;
    this.#active.delete(node);
    return code;
  }

  #variable(node: ts.Identifier): KeyCode {
    const { facts } = this.context.search;
    const meaning = facts.pointsTo.variables.meaningOf(node);
    if (meaning === undefined) return UNDEFINED;
    if (typeof meaning === "string") return this.#library(node, meaning);
    const local = this.#local(meaning);
    if (local !== undefined) return local;
    if (ts.isSourceFile(meaning)) throw new Untranslatable(node);
    const isConstant = (ts.getCombinedNodeFlags(meaning) & ts.NodeFlags.Const) !== 0;
    const code = isConstant || ts.isFunctionDeclaration(meaning) ? codeOf(meaning) : undefined;
    const declared = isConstant ? this.#declaredPure(meaning) : undefined;
    const isTopLevel = ts.isSourceFile(ownerOf(meaning));
    if (isTopLevel && (code ?? declared) !== undefined) return this.#helper(meaning, code, declared);
    if (code !== undefined) return this.#function(code, undefined);
    const ofMethod = this.#frame === undefined ? undefined : this.context.operandOf(node, this.#scope);
    const found = isTopLevel ? this.#setting(node) : ofMethod;
    if (found === undefined) throw new Untranslatable(node);
    return found;
  }

  /** Returns the argument in `const name = pure(…)`. */
  #declaredPure(declaration: ts.Node): ts.Expression | undefined {
    const value = initializerOf(declaration);
    if (value === undefined || !ts.isCallExpression(value)) return undefined;
    const name = this.context.search.facts.libraryNameOf(value.expression);
    return name === "riven:.pure" || name === "riven:.injective" ? value.arguments[0] : undefined;
  }

  /** Translates a top-level function. The caller imports one that has no translation. */
  #helper(declaration: ts.Node, code: FunctionCode | undefined, declared: ts.Expression | undefined): KeyCode {
    const { checker, root } = this.context.search.facts.service.open;
    const [frame, scope, active] = [this.#frame, this.#scope, new Set(this.#active)];
    try {
      return code === undefined ? this.#closed(declared as ts.Expression) : this.#function(code, undefined);
    } catch (error) {
      if (!(error instanceof Untranslatable) || (code !== undefined && !this.#isPure(code))) throw error;
      [this.#frame, this.#scope] = [frame, scope];
      for (const entered of this.#active.difference(active)) this.#active.delete(entered);
      const source = declaration.getSourceFile();
      const name = [...valueExports(source, checker)].find(([symbol]) => symbol.valueDeclaration === declaration)?.[1];
      if (name !== undefined) return this.#import(relativePath(root, source.fileName), { name, path: source.fileName });
      error.helper ??= ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText() ?? "default";
      throw error;
    }
  }

  #import(module: string, value: ModuleExport): KeyCode {
    const id = `${value.name} of ${module}`;
    this.context.imports.set(id, value);
    return ["import", id];
  }

  /** A package can get here only from inside `pure`, because any other use of it is an effect. */
  #library(node: ts.Identifier, meaning: string): KeyCode {
    const { checker } = this.context.search.facts.service.open;
    // These have another value on another thread, or at another time.
    const mayDiffer =
      traitsOf(meaning).length === 0 || hasTrait(meaning, "opaque", "clock", "logs", "measures", "environment", "io");
    if (!meaning.includes(":")) {
      if (mayDiffer) throw new Untranslatable(node);
      return ["global", meaning];
    }
    const [declaration] = variableSymbol(checker, node)?.declarations ?? [];
    const specifier = declaration && specifierAround(declaration)?.text;
    if (declaration === undefined || specifier === undefined || /^[.#/]|\.json$/.test(specifier))
      throw new Untranslatable(node);
    const named = ts.isImportSpecifier(declaration) ? (declaration.propertyName ?? declaration.name).text : undefined;
    const name = named ?? (ts.isNamespaceImport(declaration) ? "*" : "default");
    if (!isBuiltin(specifier)) return this.#import(specifier, { name, package: specifier });
    if (mayDiffer) throw new Untranslatable(node);
    return name === "*" || name === "default"
      ? ["module", specifier]
      : ["get", ["module", specifier], ["literal", name]];
  }

  #local(declaration: ts.Node | undefined): LocalCode | undefined {
    for (let [frame, depth] = [this.#frame, 0]; frame !== undefined; [frame, depth] = [frame.outer, depth + 1]) {
      const index = declaration === undefined ? -1 : frame.variables.indexOf(declaration);
      if (index >= 0) return ["local", depth, index];
    }
    return undefined;
  }

  #function(code: FunctionCode, outer: Frame | undefined): KeyCode {
    const own = nodesIn(code, (node) => node === code || !ts.isFunctionLike(node));
    // All rounds of a loop share their variables here, which only a function that outlives its round could tell.
    const isInLoop = outer !== undefined && ts.findAncestor(code, (node) => ts.isIterationStatement(node, false));
    const mayOutliveRound = isInLoop && !ts.isCallExpression(code.parent);
    const isSuspending = code.asteriskToken !== undefined || hasModifier(code, Kind.AsyncKeyword);
    if (this.#active.has(code) || isSuspending || mayOutliveRound) throw new Untranslatable(code);
    const declared = own.flatMap((node) =>
      ts.isVariableDeclaration(node) || ts.isParameter(node) ? boundNames(node.name).map(({ parent }) => parent) : [],
    );
    const before = this.#frame;
    this.#active.add(code);
    this.#frame = { code, variables: [code, ...declared], outer };
    const given: KeyCode = ["local", 0, 0];
    const parameters = parametersOf(code).map((parameter, index) =>
      this.#bind(parameter, parameter.dotDotDotToken ? restOf(given, index) : ["get", given, ["literal", index]]),
    );
    const body = ts.isBlock(code.body) ? this.#statement(code.body) : (["return", this.#operand(code.body)] as const);
    this.#frame = before;
    this.#active.delete(code);
    return ["function", ["block", ...parameters, body]];
  }

  /** Returns a variable that the source does not have. */
  #temporary(): LocalCode {
    const { variables, code } = this.#frame as Frame;
    return ["local", 0, variables.push(code.parent) - 1];
  }

  #bind(declaration: ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement, value: KeyCode): KeyCode {
    const { name, initializer } = declaration;
    const whole = ts.isIdentifier(name) ? this.#local(this.context.search.declarationOf(name)) : this.#temporary();
    if (whole === undefined) throw new Untranslatable(declaration);
    const steps: KeyCode[] = [["set", whole, value]];
    if (initializer && !ts.isVariableDeclaration(declaration))
      steps.push(["set", whole, withDefault(whole, this.#operand(initializer))]);
    if (ts.isArrayBindingPattern(name)) steps.push(["set", whole, ["array", ["spread", whole]]]);
    const elements: readonly ts.ArrayBindingElement[] = ts.isIdentifier(name) ? [] : name.elements;
    for (const [index, element] of elements.entries()) {
      if (!ts.isBindingElement(element)) continue;
      const property = ts.isObjectBindingPattern(name) ? nameOf(element.propertyName ?? element.name) : index;
      if (property === undefined || (element.dotDotDotToken && property !== index)) throw new Untranslatable(element);
      const part: KeyCode = element.dotDotDotToken ? restOf(whole, index) : ["get", whole, ["literal", property]];
      steps.push(this.#bind(element, part));
    }
    return ["block", ...steps];
  }

  #assignment(node: ts.BinaryExpression | ts.PrefixUnaryExpression | ts.PostfixUnaryExpression): KeyCode {
    const { search } = this.context;
    const target = this.#local(search.declarationOf(unwrapped(ts.isBinaryExpression(node) ? node.left : node.operand)));
    if (target === undefined) throw new Untranslatable(node);
    if (ts.isBinaryExpression(node)) {
      const [operator, value] = [node.operatorToken.getText().slice(0, -1), this.#operand(node.right)];
      return ["set", target, operator === "" ? value : ["binary", operator, target, value]];
    }
    if ((search.facts.service.open.checker.getTypeAtLocation(node).flags & ts.TypeFlags.NumberLike) === 0)
      throw new Untranslatable(node);
    const step = node.operator === Kind.PlusPlusToken ? 1 : -1;
    const updated: KeyCode = ["set", target, ["binary", "+", target, ["literal", step]]];
    return ts.isPrefixUnaryExpression(node) ? updated : ["binary", "-", updated, ["literal", step]];
  }

  /** A `break` has no translation, so each clause returns, throws, or falls through. */
  #switch({ expression, caseBlock: { clauses } }: ts.SwitchStatement): KeyCode {
    const [tested, isEntered] = [this.#temporary(), this.#temporary()];
    const steps = clauses.map((clause): KeyCode => {
      if (ts.isDefaultClause(clause) && clause !== clauses.at(-1)) throw new Untranslatable(clause);
      const body: KeyCode = ["block", ...clause.statements.map((statement) => this.#statement(statement))];
      if (ts.isDefaultClause(clause)) return body;
      const matches: KeyCode = ["binary", "===", tested, this.#operand(clause.expression)];
      return ["if", ["set", isEntered, ["binary", "||", isEntered, matches]], body, NOTHING];
    });
    return ["block", ["set", tested, this.#operand(expression)], ["set", isEntered, ["literal", false]], ...steps];
  }

  #statement(node: ts.Node | undefined): KeyCode {
    const value = (expression: ts.Expression | undefined): KeyCode =>
      expression === undefined ? UNDEFINED : this.#operand(expression);
    if (node === undefined || ts.isEmptyStatement(node) || isErased(node)) return NOTHING;
    if (ts.isBlock(node)) return ["block", ...node.statements.map((statement) => this.#statement(statement))];
    if (ts.isExpressionStatement(node)) return value(node.expression);
    if (ts.isReturnStatement(node)) return ["return", value(node.expression)];
    if (ts.isThrowStatement(node)) return ["throw", UNDEFINED];
    if (ts.isVariableStatement(node)) return this.#statement(node.declarationList);
    if (ts.isVariableDeclarationList(node) && node.flags & ts.NodeFlags.BlockScoped)
      return ["block", ...node.declarations.map((variable) => this.#bind(variable, value(variable.initializer)))];
    if (ts.isIfStatement(node))
      return ["if", value(node.expression), this.#statement(node.thenStatement), this.#statement(node.elseStatement)];
    if (ts.isSwitchStatement(node)) return this.#switch(node);
    if (ts.isForStatement(node) && node.condition !== undefined) {
      const start = this.#statement(node.initializer);
      const round: KeyCode = ["block", this.#statement(node.statement), value(node.incrementor)];
      return ["block", start, ["for", value(node.condition), round]];
    }
    const [variable] =
      ts.isForOfStatement(node) && ts.isVariableDeclarationList(node.initializer) ? node.initializer.declarations : [];
    if (variable === undefined || !ts.isForOfStatement(node)) throw new Untranslatable(node);
    const element = this.#temporary();
    const round: KeyCode = ["block", this.#bind(variable, element), this.#statement(node.statement)];
    return ["forOf", element, value(node.expression), round];
  }
}

function restOf(list: KeyCode, start: number): KeyCode {
  return ["call", ["get", list, ["literal", "slice"]], ["literal", start]];
}
