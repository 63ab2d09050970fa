/** Applies the constraints of each statement and expression of a frame, until no cell grows. */
import { ts } from "ts-morph";
import { cached } from "../../../model/lookUp.ts";
import {
  baseOf,
  forEachOperand,
  hasModifier,
  isAccess,
  isErased,
  isStatic,
  isUpdate,
  thisContainer,
  type MemberAccess,
} from "../../desugar/nodes.ts";
import { isAssignmentOperator, isWrapper, unwrapped } from "../../syntax/references.ts";
import { EQUALITIES } from "../../types/identityComparison.ts";
import { isScalar } from "../../types/typeKinds.ts";
import {
  ARGUMENT,
  cellOf,
  ELEMENTS,
  isBeforeCalls,
  isReceived,
  PROTOTYPE,
  TooLarge,
  union,
  type AbstractCall,
  type Frame,
  type AbstractObject,
  type Values,
} from "./heap.ts";
import { copyProperties, promiseOf } from "./library.ts";
import { callBuiltin, callMethod, readMethod } from "./methods.ts";
import { DECORATED, GETTER, IMPLICIT, isThisName, Operations, SETTER, SYMBOLS } from "./operations.ts";
import { allocatePattern, readPosition, setPosition } from "./patterns.ts";
import { ownerOf, Variables } from "./variables.ts";

const Kind = ts.SyntaxKind;
const IMPLICIT_METHODS = new Set(["toString", "valueOf", "toJSON", "then", "return", SYMBOLS]);
const CHOOSING = new Set([Kind.BarBarToken, Kind.AmpersandAmpersandToken, Kind.QuestionQuestionToken]);
const CHOOSING_ASSIGNMENTS = new Set([
  Kind.BarBarEqualsToken,
  Kind.AmpersandAmpersandEqualsToken,
  Kind.QuestionQuestionEqualsToken,
]);
/** Their decorators only store metadata. */
const DESCRIBING = /^(?:riven|@nestjs\/(?:common|swagger)|class-validator|class-transformer):/;

/** Returns the name of a property, or undefined if it is computed. */
export function nameOf(name: ts.Node): string | undefined {
  if (ts.isMemberName(name)) return name.text;
  return keyOf(ts.isComputedPropertyName(name) ? name.expression : name);
}

function keyOf(key: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(key) || ts.isNumericLiteral(key)) return key.text;
  const isSymbol =
    ts.isPropertyAccessExpression(key) && ts.isIdentifier(key.expression) && key.expression.text === "Symbol";
  return isSymbol ? SYMBOLS : undefined;
}

export function accessedName(node: MemberAccess): string | undefined {
  return ts.isPropertyAccessExpression(node) ? node.name.text : keyOf(node.argumentExpression);
}

export interface AnalysedCode {
  /** Selects the functions that run even if no code calls them. */
  readonly isCalled?: (code: ts.Node) => boolean;
  /** Selects the modules of the project that do not count as packages. */
  readonly isRead?: (file: ts.SourceFile) => boolean;
}

export class PointsTo {
  readonly heap: Operations;
  readonly variables: Variables;
  /** The classes by their declarations. */
  readonly classes = new Map<ts.Node, Set<AbstractObject>>();
  /** The decorators that may replace what they decorate. */
  readonly decorators = new Set<ts.Decorator>();
  readonly #isCalled: (code: ts.Node) => boolean;
  readonly #primitives = new Map<ts.Node, boolean>();

  /**
   * @param root Stands for the place of all implicit calls.
   */
  constructor(program: ts.Program, root: ts.Node, { isCalled = () => false, isRead = () => true }: AnalysedCode = {}) {
    this.heap = new Operations(program.getTypeChecker(), root);
    this.variables = new Variables(this.heap, program, isRead);
    this.#isCalled = isCalled;
  }

  /** Returns false if the code is too large. */
  solve(): boolean {
    const { heap } = this;
    try {
      for (const next of heap.pending) {
        heap.pending.delete(next);
        heap.frame = heap.originals.get(next) ?? next;
        const task = heap.tasks.get(heap.frame);
        if (task === undefined) this.#run(heap.frame);
        else task();
      }
      return true;
    } catch (error) {
      if (error instanceof TooLarge) return false;
      throw error;
    }
  }

  #run(frame: Frame): void {
    const { heap } = this;
    const { node } = frame;
    const self = heap.get(cellOf(frame, "this"));
    if (ts.isPropertyDeclaration(node)) {
      const values = this.evaluate(node.initializer);
      for (const object of self) heap.store(object, nameOf(node.name) ?? ELEMENTS, values);
    } else if (ts.isFunctionLike(node)) {
      node.parameters
        .filter(({ name }) => !isThisName(name))
        .forEach((parameter, index) => {
          const given = union(heap.get(cellOf(frame, index)), heap.get(cellOf(frame, "spread")));
          const values = this.#bind(
            parameter,
            parameter.dotDotDotToken ? [heap.collect(parameter, "Array", given)] : given,
          );
          if (ts.isParameterPropertyDeclaration(parameter, node))
            for (const object of self) heap.store(object, parameter.name.text, values);
        });
      const { body, asteriskToken } = node as ts.FunctionLikeDeclaration;
      if (asteriskToken !== undefined) heap.add(cellOf(frame, "result"), [heap.collect(node, "Iterator", [])]);
      else if (hasModifier(node, Kind.AsyncKeyword)) heap.add(cellOf(frame, "result"), promiseOf(heap, node, []));
      this.#return(this.evaluate(body));
    } else if (ts.isExpression(node)) heap.escape(this.evaluate(node), node);
    else this.#children(node);
  }

  #return(values: Values): void {
    const { heap } = this;
    const { node } = heap.frame;
    if ("asteriskToken" in node && node.asteriskToken !== undefined) heap.collect(node, "Iterator", values);
    else heap.add(cellOf(heap.frame, "result"), values);
  }

  #children(node: ts.Node): Values {
    forEachOperand(node, (child) => void this.evaluate(child));
    return [];
  }

  evaluate(node: ts.Node | undefined): Values {
    if (node === undefined) return [];
    const values = this.#valuesOf(node);
    if (values.length > 0 && this.heap.frame.phase === "call") {
      const known = cached(this.heap.values, node, () => new Set());
      for (const value of values) known.add(value);
    }
    return values;
  }

  #valuesOf(node: ts.Node): Values {
    const { heap } = this;
    if (ts.isIdentifier(node)) return this.variables.read(node);
    if (isAccess(node)) return this.#unlessPrimitive(this.#access(node), node);
    if (ts.isCallExpression(node) || ts.isNewExpression(node))
      return this.#call(node, node.expression, node.arguments ?? []);
    if (ts.isBinaryExpression(node)) return this.#binary(node);
    if (node.kind === Kind.ThisKeyword) return this.#this(node);
    if (node.kind === Kind.SuperKeyword) return this.#home(node).flatMap((home) => heap.load(home, PROTOTYPE));
    if (isWrapper(node)) return this.evaluate(node.expression);
    if (ts.isConditionalExpression(node)) {
      this.evaluate(node.condition);
      return union(this.evaluate(node.whenTrue), this.evaluate(node.whenFalse));
    }
    if (ts.isAwaitExpression(node)) {
      heap.record("defer", node);
      return this.evaluate(node.expression).filter(({ name }) => name !== "Promise");
    }
    if (ts.isObjectLiteralExpression(node)) return [this.#object(node)];
    if (ts.isArrayLiteralExpression(node)) {
      const { operands, spread = [] } = this.#operands(node, node.elements);
      const array = heap.collect(node, "Array", spread);
      // Only a short array is likely to be a tuple.
      operands.forEach((values, index) => heap.store(array, operands.length > 4 ? ELEMENTS : String(index), values));
      return [array];
    }
    if (ts.isArrowFunction(node) || ts.isFunctionExpression(node) || ts.isFunctionDeclaration(node)) {
      const made = [this.#function(node)];
      if (!ts.isArrowFunction(node)) this.variables.declare(node, made);
      return ts.isFunctionDeclaration(node) ? [] : made;
    }
    if (ts.isClassLike(node)) return [this.#class(node)];
    if (ts.isRegularExpressionLiteral(node))
      return [allocatePattern(heap, node, node.text.slice(node.text.lastIndexOf("/")))];
    if (ts.isTaggedTemplateExpression(node)) {
      const parts = ts.isTemplateExpression(node.template)
        ? node.template.templateSpans.map((span) => span.expression)
        : [];
      return this.#call(node, node.tag, [
        ts.isTemplateExpression(node.template) ? node.template.head : node.template,
        ...parts,
      ]);
    }
    if (ts.isYieldExpression(node)) {
      const values = this.evaluate(node.expression);
      const yielded = node.asteriskToken ? heap.iterate(values, node) : values;
      // `next` stores its argument among the elements.
      return heap.load(heap.collect(heap.frame.node, "Iterator", yielded), ELEMENTS);
    }
    if (ts.isMetaProperty(node)) {
      if (node.keywordToken === Kind.NewKeyword) return heap.read(this.#this(node), "constructor", node);
      return heap.callForeign("import.meta", { node, self: [], operands: [] });
    }
    this.#execute(node);
    return [];
  }

  #access(node: MemberAccess): Values {
    const { heap } = this;
    const [receivers, name] = [this.#receiver(node), accessedName(node)];
    if (name === "lastIndex") readPosition(heap, node, node.expression, receivers);
    const method = name === undefined ? [] : readMethod(heap, name, node, receivers);
    if (method.length > 0)
      return union(
        method,
        heap.read(receivers, name, node).filter(({ kind }) => kind !== "data"),
      );
    // No number names a method.
    const mayInherit =
      name === undefined && receivers.some(({ kind, cells }) => kind === "object" && cells.get(PROTOTYPE)?.values.size);
    const index =
      mayInherit && ts.isElementAccessExpression(node)
        ? heap.checker.getTypeAtLocation(node.argumentExpression)
        : undefined;
    return index && index.flags & ts.TypeFlags.NumberLike
      ? heap.elements(receivers, node)
      : heap.read(receivers, name, node);
  }

  /** Data also stands for its primitives, which would seem to be shared or received objects wherever they are stored. */
  #unlessPrimitive(values: Values, node: ts.Node): Values {
    const { phase } = this.heap.frame;
    const isShared = ({ kind, phase }: AbstractObject): boolean =>
      (kind === "data" || kind === "foreign") && isBeforeCalls(phase);
    const isOfService = phase === "call" || phase === "construct";
    const matters = values.some(isReceived) || (isOfService && values.some(isShared));
    return matters && this.#isPrimitive(node) ? [] : values;
  }

  #isPrimitive(node: ts.Node): boolean {
    return cached(this.#primitives, node, () => isScalar(this.heap.checker.getTypeAtLocation(node)));
  }

  #compare(node: ts.Node, operands: readonly ts.Node[], left: Values, right: Values): void {
    if (left.length > 0 && right.length > 0 && !operands.some((operand) => this.#isPrimitive(operand)))
      this.heap.compare(node, left, right);
  }

  #execute(node: ts.Node): void {
    const { heap } = this;
    if (isUpdate(node) || ts.isDeleteExpression(node)) {
      const target = ts.isDeleteExpression(node) ? node.expression : node.operand;
      this.evaluate(target);
      this.#assign(target, []);
    } else if (ts.isVariableDeclaration(node)) {
      const caught = ts.isCatchClause(node.parent) ? union(heap.get(heap.thrown), [heap.allocate("data", node)]) : [];
      const values = this.#bind(node, caught);
      // `using` disposes of a timer or a stream. The method of a class counts as called anyway.
      const disposed = values.filter(({ kind }) => kind === "builtin" || kind === "data");
      if (node.parent.flags & ts.NodeFlags.Using) heap.record("write", node, disposed);
    } else if (ts.isReturnStatement(node)) this.#return(this.evaluate(node.expression));
    else if (ts.isThrowStatement(node)) {
      heap.record("throw", node);
      heap.add(heap.thrown, this.evaluate(node.expression));
    } else if (ts.isForOfStatement(node) || ts.isForInStatement(node)) {
      const source = this.evaluate(node.expression);
      const values = ts.isForOfStatement(node) ? heap.iterate(source, node.expression) : [];
      if (ts.isForOfStatement(node) && node.awaitModifier) heap.record("defer", node);
      if (!ts.isVariableDeclarationList(node.initializer)) this.#assign(node.initializer, values);
      else for (const declaration of node.initializer.declarations) this.#bind(declaration, values);
      this.evaluate(node.statement);
    } else if (ts.isSwitchStatement(node)) {
      const tested = this.evaluate(node.expression);
      for (const clause of node.caseBlock.clauses) {
        if (ts.isCaseClause(clause)) {
          const label = clause.expression;
          this.#compare(label, [node.expression, label], tested, this.evaluate(label));
        }
        for (const statement of clause.statements.filter((inner) => !isErased(inner))) this.evaluate(statement);
      }
    } else if (ts.isExportAssignment(node)) this.variables.declare(node, this.evaluate(node.expression));
    else if (ts.isEnumDeclaration(node)) {
      this.variables.declare(node, [heap.allocate("object", node)]);
      for (const { initializer } of node.members)
        if (initializer && ts.isCallExpression(initializer)) this.evaluate(initializer);
    } else if (ts.isModuleDeclaration(node) || ts.isWithStatement(node)) {
      const name = ts.isWithStatement(node) ? "with" : `the namespace ${node.name.text}`;
      this.variables.declare(node, heap.callForeign(name, { node, self: [], operands: [] }));
    } else this.#children(node);
  }

  #receiver(node: MemberAccess): Values {
    if (ts.isElementAccessExpression(node)) this.evaluate(node.argumentExpression);
    return this.evaluate(node.expression);
  }

  #this(node: ts.Node): Values {
    const container = thisContainer(node);
    let frame: Frame | undefined = this.heap.frame;
    while (frame !== undefined && frame.node !== container) frame = frame.parent;
    return frame === undefined ? [] : this.heap.get(cellOf(frame, "this"));
  }

  /** Returns the prototype or the class that holds the member around `super`. */
  #home(node: ts.Node, isOfClass = false): Values {
    const member = thisContainer(node);
    const classes = [...(this.classes.get(member?.parent ?? node) ?? [])];
    return isOfClass || (member && isStatic(member))
      ? classes
      : classes.flatMap((made) => this.heap.load(made, "prototype"));
  }

  #operands(node: ts.Node, expressions: readonly ts.Node[]): AbstractCall {
    const first = expressions.findIndex(ts.isSpreadElement);
    const all = expressions.map((argument) =>
      ts.isSpreadElement(argument)
        ? this.#unlessPrimitive(this.heap.iterate(this.evaluate(argument.expression), argument), argument)
        : this.#unlessPrimitive(this.evaluate(argument), argument),
    );
    if (first < 0) return { node, self: [], operands: all };
    return { node, self: [], operands: all.slice(0, first), spread: union(...all.slice(first)) };
  }

  #call(node: ts.Node, written: ts.Expression, operands: readonly ts.Node[]): Values {
    const { heap } = this;
    const callee = unwrapped(written);
    if (callee.kind === Kind.SuperKeyword) {
      const call = { ...this.#operands(node, operands), self: this.#this(callee) };
      for (const made of this.#home(callee, true)) heap.callBase(made, call);
      return [];
    }
    if (callee.kind === Kind.ImportKeyword) return heap.callForeign("import()", this.#operands(node, operands));
    if (isAccess(callee) && !ts.isNewExpression(node)) {
      const receivers = this.#receiver(callee);
      const call = this.#operands(node, operands);
      if (callee.expression.kind !== Kind.SuperKeyword) {
        const name = accessedName(callee);
        if (receivers.some(({ member }) => member !== undefined) && heap.frame.phase === "call")
          heap.values.set(callee, new Set(heap.read(receivers, name, callee)));
        return callMethod(heap, name, callee, { ...call, self: receivers });
      }
      const self = this.#this(callee);
      const own = receivers.filter(({ kind }) => kind !== "library");
      const inherited =
        own.length < receivers.length || own.some((value) => heap.builtinClassOf(value, accessedName(callee)));
      const results = heap.call(heap.read(own, accessedName(callee), callee), { ...call, self });
      return union(results, inherited ? callBuiltin(heap, accessedName(callee) ?? "", callee, { ...call, self }) : []);
    }
    const callees = this.evaluate(callee);
    // The object in a sink is not part of the service, and must only leave its state alone.
    const wrapped = callees.some(({ name }) => name === "riven:.sink") ? operands[0] : undefined;
    if (wrapped !== undefined && !this.#yieldsHandles(wrapped))
      heap.invoke(wrapped, heap.frame, { node, self: [], operands: [] }, "outside");
    const call = this.#operands(node, wrapped === undefined ? operands : []);
    return ts.isNewExpression(node) ? heap.construct(callees, call) : heap.call(callees, call);
  }

  /** In `sink(this.sockets.get(id))`, the operand is ordinary code of the call, and the sink's object is in the application. */
  #yieldsHandles(operand: ts.Node): boolean {
    let root = operand;
    while (isAccess(root) || isWrapper(root) || ts.isCallExpression(root)) root = root.expression;
    const meaning = ts.isIdentifier(root) ? this.variables.meaningOf(root) : undefined;
    const isLocal = typeof meaning === "object" ? !ts.isSourceFile(ownerOf(meaning)) : root.kind === Kind.ThisKeyword;
    if (!isLocal || this.heap.frame.phase !== "call") return false;
    return this.evaluate(operand).every(({ kind }) => kind === "handle" || kind === "sink");
  }

  #binary(node: ts.BinaryExpression): Values {
    const { kind } = node.operatorToken;
    const right = this.evaluate(node.right);
    if (kind === Kind.EqualsToken) {
      this.#assign(node.left, right);
      return right;
    }
    const left = this.evaluate(node.left);
    if (EQUALITIES.has(kind)) this.#compare(node, [node.left, node.right], left, right);
    if (isAssignmentOperator(kind)) this.#assign(node.left, CHOOSING_ASSIGNMENTS.has(kind) ? right : []);
    if (kind === Kind.InstanceOfKeyword && left.some(({ name }) => name === ARGUMENT))
      this.heap.record("test", node, right);
    if (kind === Kind.InstanceOfKeyword) {
      const classes = right.filter((value) => value.kind === "function" || value.kind === "object");
      this.heap.call(this.heap.read(classes, SYMBOLS, node), { node, self: classes, operands: [left] });
    }
    if (kind === Kind.AmpersandAmpersandToken || kind === Kind.CommaToken) return right;
    return CHOOSING.has(kind) || CHOOSING_ASSIGNMENTS.has(kind) ? union(left, right) : [];
  }

  #assign(written: ts.Expression, values: Values): void {
    const { heap } = this;
    const target = unwrapped(written);
    if (ts.isIdentifier(target)) this.variables.assign(target, values);
    else if (isAccess(target)) {
      const receivers = target.expression.kind === Kind.SuperKeyword ? this.#this(target) : this.#receiver(target);
      const name = accessedName(target);
      heap.write(name === "lastIndex" ? setPosition(heap, target, receivers) : receivers, name, values, target);
    } else if (ts.isBinaryExpression(target)) this.#assign(target.left, union(values, this.evaluate(target.right)));
    else if (ts.isArrayLiteralExpression(target)) {
      target.elements.forEach((element, index) => {
        if (ts.isSpreadElement(element))
          this.#assign(element.expression, [heap.collect(element, "Array", heap.iterate(values, element))]);
        else this.#assign(element, this.#elementAt(values, index, element));
      });
    } else if (ts.isObjectLiteralExpression(target)) {
      for (const property of target.properties) {
        if (ts.isSpreadAssignment(property)) this.#assign(property.expression, [this.#rest(values, property)]);
        else if (ts.isPropertyAssignment(property))
          this.#assign(property.initializer, this.#property(values, property.name));
        else if (ts.isShorthandPropertyAssignment(property))
          this.#assign(
            property.name,
            union(this.#property(values, property.name), this.evaluate(property.objectAssignmentInitializer)),
          );
      }
    }
  }

  #property(values: Values, name: ts.Node): Values {
    if (ts.isComputedPropertyName(name)) this.evaluate(name.expression);
    if (nameOf(name) === "lastIndex") readPosition(this.heap, name, undefined, values);
    return this.heap.read(values, nameOf(name), name);
  }

  #elementAt(values: Values, index: number, node: ts.Node): Values {
    const isArray = ({ name }: AbstractObject): boolean => name === "Array";
    const others = values.filter((value) => !isArray(value));
    return union(this.heap.read(values.filter(isArray), String(index), node), this.heap.iterate(others, node));
  }

  /** @param taken The properties that the pattern names. */
  #rest(values: Values, node: ts.Node, taken: readonly (string | undefined)[] = []): AbstractObject {
    const rest = this.heap.allocate("object", node);
    copyProperties(this.heap, values, node, (name, held) =>
      this.heap.store(rest, name, taken.includes(name) ? [] : held),
    );
    return rest;
  }

  #bind(declaration: ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement, given: Values): Values {
    const { heap } = this;
    const { name } = declaration;
    const values = union(given, this.evaluate(declaration.initializer));
    if (ts.isIdentifier(name)) {
      // `var` may declare one variable several times.
      const first = this.variables.meaningOf(name);
      this.variables.declare(typeof first === "object" ? first : declaration, values);
    } else if (ts.isObjectBindingPattern(name)) {
      const taken = name.elements.slice(0, -1).map((element) => nameOf(element.propertyName ?? element.name));
      for (const element of name.elements)
        this.#bind(
          element,
          element.dotDotDotToken
            ? [this.#rest(values, element.name, taken)]
            : this.#property(values, element.propertyName ?? element.name),
        );
    } else {
      // Even `[,]` takes a step of an iterator, and closes it.
      if (name.elements.every(ts.isOmittedExpression)) heap.iterate(values, name);
      name.elements.forEach((element, index) => {
        if (ts.isOmittedExpression(element)) return;
        const rest = element.dotDotDotToken && [heap.collect(element, "Array", heap.iterate(values, element))];
        this.#bind(element, rest ?? this.#elementAt(values, index, element));
      });
    }
    return values;
  }

  #function(node: ts.Node): AbstractObject {
    const made = this.heap.allocate("function", node, { scope: this.heap.frame });
    if (ts.isFunctionDeclaration(node) || ts.isFunctionExpression(node))
      this.heap.store(made, "prototype", [this.heap.allocate("object", node)]);
    if (this.#isCalled(node)) this.heap.call([made], { node, self: [], operands: [] });
    return made;
  }

  #define(
    holder: AbstractObject,
    member: ts.NamedDeclaration & { readonly name: ts.PropertyName },
    values: Values,
  ): void {
    const { heap } = this;
    if (ts.isComputedPropertyName(member.name)) this.evaluate(member.name.expression);
    const name = nameOf(member.name);
    const ofAccessor = ts.isGetAccessor(member) ? GETTER : SETTER;
    const prefix = ts.isAccessor(member) ? ofAccessor : undefined;
    if (prefix === undefined) heap.store(holder, name ?? ELEMENTS, values);
    else for (const cell of [prefix + (name ?? ""), prefix]) heap.store(holder, cell, values);
    const isOwnGetter = prefix === GETTER && ts.isObjectLiteralExpression(member.parent);
    if (isOwnGetter || IMPLICIT_METHODS.has(name ?? ""))
      heap.store(
        holder,
        IMPLICIT,
        values.filter(({ kind }) => kind === "function"),
      );
  }

  #object(node: ts.ObjectLiteralExpression): AbstractObject {
    const { heap } = this;
    const object = heap.allocate("object", node);
    node.properties.forEach((property, index) => {
      if (ts.isSpreadAssignment(property)) {
        const later = node.properties.slice(index).flatMap(({ name }) => (name && nameOf(name)) ?? []);
        copyProperties(heap, this.evaluate(property.expression), property.expression, (name, values) => {
          if (!later.includes(name)) heap.store(object, name, values);
        });
      } else if (ts.isPropertyAssignment(property)) this.#define(object, property, this.evaluate(property.initializer));
      else if (ts.isShorthandPropertyAssignment(property)) this.#define(object, property, this.evaluate(property.name));
      else this.#define(object, property, [this.#function(property)]);
    });
    if (object.cells.has(IMPLICIT)) heap.callImplicit(object);
    return object;
  }

  #class(node: ts.ClassLikeDeclaration): AbstractObject {
    const { heap } = this;
    const members = node.members.filter((member) => !isErased(member));
    const namesOf = (areStatic: boolean): ReadonlySet<string> => {
      const parameters = areStatic
        ? []
        : members.filter(ts.isConstructorDeclaration).flatMap((member) => [...member.parameters]);
      const fields = parameters.filter((parameter) => ts.isParameterPropertyDeclaration(parameter, parameter.parent));
      const all = [...members.filter((member) => isStatic(member) === areStatic), ...fields];
      return new Set([
        areStatic ? "prototype" : "constructor",
        ...all.flatMap(({ name }) => (name && nameOf(name)) ?? []),
      ]);
    };
    const made = heap.allocate("function", node, { scope: heap.frame, declared: namesOf(true) });
    const prototype = heap.allocate("object", node, { declared: namesOf(false) });
    cached(this.classes, node, () => new Set()).add(made);
    this.variables.declare(node, [made]);
    heap.store(made, "prototype", [prototype]);
    heap.store(prototype, "constructor", [made]);
    const bases = this.evaluate(baseOf(node));
    heap.store(made, PROTOTYPE, bases);
    heap.store(
      prototype,
      PROTOTYPE,
      bases.flatMap((base) => (base.kind === "function" ? heap.load(base, "prototype") : base)),
    );
    for (const member of members) {
      if (ts.isMethodDeclaration(member) || ts.isAccessor(member))
        this.#define(isStatic(member) ? made : prototype, member, [this.#function(member)]);
      else if (isStatic(member)) heap.invoke(member, heap.frame, { node: member, self: [made], operands: [] });
    }
    for (const decorated of [node, ...members])
      for (const decorator of (ts.canHaveDecorators(decorated) && ts.getDecorators(decorated)) || [])
        if (!this.#onlyDescribes(decorator.expression)) {
          this.decorators.add(decorator);
          heap.store(made, DECORATED, [made]);
          // A decorator may schedule the method.
          if (ts.isMethodDeclaration(decorated))
            heap.defer([this.#function(decorated)], {
              node: decorator,
              self: isStatic(decorated) ? [made] : [],
              operands: [],
            });
        }
    if (this.#isCalled(node)) {
      const self = heap.construct([made], { node, self: [], operands: [] });
      heap.call(
        heap.elements([prototype], node).filter((value) => value !== made),
        { node, self, operands: [] },
      );
    }
    return made;
  }

  #onlyDescribes(expression: ts.Expression): boolean {
    if (ts.isCallExpression(expression) || isAccess(expression)) return this.#onlyDescribes(expression.expression);
    const meaning = ts.isIdentifier(expression) && this.variables.meaningOf(expression);
    return typeof meaning === "string" && DESCRIBING.test(meaning);
  }
}
