/** Decides how the arguments, results and events of a service cross threads. */
import { ts } from "ts-morph";
import type { PlainParameter } from "../../../decorators/plainService.ts";
import { isParameterName } from "../../../decorators/markers.ts";
import { holdsHandles } from "../../../decorators/schemaTests.ts";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { baseOf } from "../desugar/nodes.ts";
import { classesByName } from "../read/classesOf.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { isPrivateName } from "../syntax/privateNames.ts";
import { nodesIn } from "../syntax/walk.ts";
import { createTypeDescriber, named, type TypeDescriber } from "../types/describeType.ts";
import { handleOf } from "../types/handleOf.ts";
import { ancestry, isArrowMember, isBehaviour } from "../types/ownClasses.ts";
import { holdsCode, isCallableType, isScalar } from "../types/typeKinds.ts";
import { PROTOTYPE, reachableFrom, type AbstractObject, type Values } from "./pointsTo/heap.ts";
import type { Refusals } from "./refusals.ts";
import type { ServiceClass } from "./serviceClass.ts";

/** The requirements for copying a value. */
export interface CopyNeeds {
  /** A noun phrase for the part that no copy can have. */
  readonly blocker: string | undefined;
  /** The classes with methods whose instances it may hold. */
  readonly classes: readonly ts.ClassDeclaration[];
  /** The classes without methods whose instances it may hold. */
  readonly dataClasses?: readonly ts.ClassDeclaration[];
  /** It may hold a value of Temporal, a URL or a pattern. */
  readonly hasBuiltIns?: boolean;
  /** Names a package's class without methods that it may hold. No thread can restore that, or know what it hides. */
  readonly packageClass?: string | undefined;
}

const OWN_OBJECT =
  "if each thread may create this object, make it a field, as in `private readonly store = new MemoryStore()`. If it must stay with the application, let its methods return promises.";

export interface ServiceParameter {
  readonly node: ts.ParameterDeclaration;
  readonly type: ts.Type;
  readonly described: PlainParameter;
  readonly classes: readonly ts.ClassDeclaration[];
  /** The properties of a record that holds handles. */
  readonly parts?: readonly ServiceParameter[];
}

const CONTAINERS = /^(?:Readonly)?(?:Array|Map|Set)$/;
const VALUES = new Set(["Date", "Buffer", ...TYPED_ARRAYS]);
/** See runtime/system/packing/builtInValues.ts. */
const BUILT_INS =
  /^(?:Instant|ZonedDateTime|Duration|Plain(?:Date|Time|DateTime|YearMonth|MonthDay)|URL(?:SearchParams)?|RegExp|ArrayBuffer|DataView|RawJSON)$/;
/** A generic type may unfold without end. */
const MOST_TYPES = 5000;
/** The longest path to a handle, as in `dependencies.stores.users`. */
const DEEPEST_HANDLE = 4;

function isOfPackage(node: ts.Declaration | undefined): boolean {
  return node !== undefined && ts.isClassDeclaration(node) && node.getSourceFile().isDeclarationFile;
}

export class ServiceSignatures {
  readonly describer: TypeDescriber;
  /** The classes with methods that cross threads. */
  readonly classes = new Set<ts.ClassDeclaration>();
  /** The classes without methods that the parameters name. An instance needs its class only if it is sent back. */
  readonly dataClasses = new Set<ts.ClassDeclaration>();
  /** Some type that crosses threads gives an array further properties, for which the runtime must then search. */
  namesArrays = false;
  readonly #known: readonly ts.ClassDeclaration[];

  constructor(
    private readonly service: ServiceClass,
    private readonly refusals: Refusals,
  ) {
    const classes = classesByName(service.imported.filter(({ isDeclarationFile }) => !isDeclarationFile));
    this.#known = [...classes.values()].filter((node) => !service.classes.includes(node));
    this.describer = createTypeDescriber(service.open.checker, classes);
  }

  /** @param isOnlyRead A write to the copy is refused while the original can be read, so the classes may be mutable. */
  copying(root: ts.Type, isOnlyRead = false, isAtStart = false): CopyNeeds {
    const { checker } = this.service.open;
    const types = new Set([root]);
    const classes: ts.ClassDeclaration[] = [];
    const dataClasses: ts.ClassDeclaration[] = [];
    let packageClass: string | undefined;
    let hasBuiltIns = false;
    const add = (parts: readonly ts.Type[]): void => parts.forEach((part) => types.add(part));
    for (const type of types) {
      if (types.size > MOST_TYPES) return { blocker: "a type that is nested too deeply", classes };
      if (type.flags & ts.TypeFlags.ESSymbolLike) return { blocker: "a symbol", classes };
      // `keyof T` admits every symbol, and the runtime refuses one.
      if (type.isUnion()) add(type.types.filter(({ flags }) => flags !== ts.TypeFlags.ESSymbol));
      else if (type.flags & ts.TypeFlags.Instantiable) add([checker.getBaseConstraintOfType(type) ?? type]);
      if (type.isUnion() || (type.flags & ts.TypeFlags.StructuredType) === 0 || isScalar(type)) continue;
      if (isCallableType(type)) return { blocker: "a function", classes };
      const symbol = type.getSymbol();
      const libraryName = symbol?.declarations?.some(isOfStandardLibrary) === true ? symbol.name : "";
      // The start of a thread can carry a key, and no message can.
      if (isAtStart && libraryName === "KeyObject") continue;
      hasBuiltIns ||= BUILT_INS.test(libraryName);
      if (VALUES.has(libraryName) || BUILT_INS.test(libraryName) || isErrorType(checker, type)) continue;
      if (CONTAINERS.test(libraryName) || checker.isTupleType(type)) {
        add(checker.getTypeArguments(type as ts.TypeReference));
        continue;
      }
      add(checker.getIndexInfosOfType(type).map((index) => index.type));
      if (checker.isArrayLikeType(type)) {
        // The runtime recognises the results of patterns, which the library declares.
        const named = type
          .getProperties()
          .filter(({ declarations }) => declarations?.some(isOfStandardLibrary) === false);
        this.namesArrays ||= named.length > 0;
        add(named.map((property) => checker.getTypeOfSymbol(property)));
        continue;
      }
      if (isOfPackage(symbol?.valueDeclaration)) packageClass ??= checker.typeToString(type);
      const properties = type.getProperties();
      const family = symbol === undefined ? [] : this.#familyOf(symbol);
      const isKept = (node: ts.ClassDeclaration): boolean =>
        this.#isExported(node) && this.isRestorable(node, isOnlyRead);
      if (!properties.some((property) => isBehaviour(property) || isPrivateName(property))) dataClasses.push(...family);
      else {
        if (family.length === 0 || !family.every(isKept))
          return { blocker: `an object with methods, of the type \`${checker.typeToString(type)}\``, classes };
        classes.push(...family);
        add(family.map((node) => checker.getTypeAtLocation(node)));
      }
      add(properties.filter((property) => !isBehaviour(property)).map((property) => checker.getTypeOfSymbol(property)));
    }
    return { blocker: undefined, classes: [...new Set(classes)], dataClasses, hasBuiltIns, packageClass };
  }

  /** Lists a class of the project with its subclasses. */
  #familyOf(symbol: ts.Symbol): readonly ts.ClassDeclaration[] {
    const { checker } = this.service.open;
    if (!this.#known.some((node) => node === symbol.valueDeclaration)) return [];
    const extendsIt = (node: ts.ClassDeclaration): boolean =>
      baseOf(node) !== undefined && ancestry(checker.getTypeAtLocation(node).symbol, checker).has(symbol);
    return this.#known.filter((node) => node === symbol.valueDeclaration || extendsIt(node));
  }

  instanceTypeOf(node: ts.ClassLikeDeclaration): ts.Type {
    const { checker } = this.service.open;
    return checker.getDeclaredTypeOfSymbol(checker.getTypeAtLocation(node).symbol);
  }

  #isExported(node: ts.ClassDeclaration): boolean {
    return valueExports(node.getSourceFile(), this.service.open.checker).has(this.instanceTypeOf(node).symbol);
  }

  /** Tests whether a thread may import a class that is named only as a type, because its module runs no code. */
  #mayLoad(node: ts.ClassDeclaration): boolean {
    const file = node.getSourceFile();
    const isInert = (statement: ts.Statement): boolean =>
      ts.isImportDeclaration(statement)
        ? statement.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword
        : ts.isDeclarationStatement(statement) && !nodesIn(statement).some(ts.isDecorator);
    return this.service.modules.includes(file) || file.statements.every(isInert);
  }

  /** Tests whether a copy of the fields, with the prototype, is as good as the instance. */
  isRestorable(node: ts.ClassLikeDeclaration, isOnlyRead: boolean): boolean {
    const isFixed = (property: ts.Symbol): boolean => {
      const declaration = property.valueDeclaration;
      if (declaration === undefined || declaration.getSourceFile().isDeclarationFile) return false;
      if (isPrivateName(property) || isArrowMember(property)) return false;
      if (isOnlyRead || property.flags & ts.SymbolFlags.SetAccessor) return isOnlyRead;
      return isBehaviour(property) || (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Readonly) !== 0;
    };
    return this.instanceTypeOf(node).getProperties().every(isFixed);
  }

  /** Says what a copy of some objects needs. Their type may be an interface, which hides their classes. */
  #copyingObjects(values: Values, declared: readonly ts.ClassDeclaration[]): CopyNeeds {
    const { checker } = this.service.open;
    const classesOf = ({ kind, cells }: AbstractObject): readonly ts.ClassLikeDeclaration[] =>
      [...((kind === "object" && cells.get(PROTOTYPE)?.values) || [])].map(({ node }) => node).filter(ts.isClassLike);
    // The copy of an error omits what it cannot hold.
    const isNoError = (object: AbstractObject): boolean =>
      !classesOf(object).some((node) => isErrorType(checker, this.instanceTypeOf(node)));
    const objects = [...reachableFrom(values.filter(isNoError), isNoError)];
    if (objects.some(({ kind }) => kind === "function" || kind === "handle"))
      return { blocker: "a function or a handle", classes: [] };
    const literals = objects.map(({ node }) => node).filter(ts.isObjectLiteralExpression);
    const hasSymbol = ({ name }: ts.ObjectLiteralElementLike): boolean =>
      name !== undefined &&
      ts.isComputedPropertyName(name) &&
      (checker.getTypeAtLocation(name.expression).flags & ts.TypeFlags.ESSymbolLike) !== 0;
    const properties = literals.flatMap((literal) => [...literal.properties]);
    if (properties.some(ts.isAccessor)) return { blocker: "a getter or a setter", classes: [] };
    if (properties.some(hasSymbol)) return { blocker: "a property whose key is a symbol", classes: [] };
    const classes = new Set(declared);
    for (const node of new Set(objects.flatMap(classesOf))) {
      const needs = this.copying(this.instanceTypeOf(node), true);
      if (needs.blocker !== undefined) return needs;
      for (const owner of needs.classes) classes.add(owner);
    }
    return { blocker: undefined, classes: [...classes] };
  }

  /** Reports a result or an operand of a send that cannot be copied. */
  checkCopy(type: ts.Type, values: Values, what: string, node: ts.Node): void {
    const declared = this.copying(type, true);
    const { blocker, classes } =
      declared.blocker !== undefined || isScalar(type) ? declared : this.#copyingObjects(values, declared.classes);
    for (const owner of classes) this.classes.add(owner);
    if (blocker !== undefined)
      this.refusals.report(node, "RVN121", `${what} cannot be copied to another thread`, node, {
        label: `this is or holds ${blocker}`,
        help: "send plain data, or an instance of an exported class that has no `#` member and no arrow function.",
      });
    else if (declared.packageClass !== undefined && [...reachableFrom(values)].some(({ kind }) => kind === "foreign"))
      this.refusals.report(node, "RVN121", `${what} cannot be copied to another thread`, node, {
        label: `this is or holds an instance of \`${declared.packageClass}\`, which is a class of a package`,
        help: "send a record of its properties, as in `{ ...instance }`, and declare the type of that record.",
      });
  }

  parametersOf(signature: ts.Signature | undefined): readonly ServiceParameter[] {
    const { checker } = this.service.open;
    const symbols = signature?.parameters ?? [];
    return symbols.flatMap((symbol, index): readonly ServiceParameter[] => {
      const node = symbol.valueDeclaration;
      if (node === undefined || !ts.isParameter(node) || node.getSourceFile().isDeclarationFile) return [];
      let name =
        ts.isIdentifier(node.name) && isParameterName(symbol.name) ? symbol.name : `argument${String(index + 1)}`;
      while (symbols.some((other) => other !== symbol && other.name === name)) name += "_";
      return [this.#describe([name], checker.getTypeOfSymbol(symbol), node)];
    });
  }

  /** @param path The name of the parameter, and those of the properties that lead to a part of it. */
  #describe(path: readonly string[], type: ts.Type, node: ts.ParameterDeclaration): ServiceParameter {
    const { checker } = this.service.open;
    const name = path.at(-1) ?? "";
    const mayBeOmitted = (node.questionToken ?? node.initializer) !== undefined;
    const isAtStart = ts.isConstructorDeclaration(node.parent);
    const { blocker, classes, dataClasses = [], hasBuiltIns = false } = this.copying(type, true, isAtStart);
    // A class whose methods only act, such as a client with a `readonly` address, is no value to copy.
    const handle = blocker === undefined && classes.length === 0 ? undefined : handleOf(type, checker);
    if (handle !== undefined) {
      const isOptional = mayBeOmitted || type.getNonNullableType() !== type;
      return { node, type, described: { ...named(name, { kind: "number" }, isOptional), handle }, classes: [] };
    }
    const mayHoldHandles = this.service.hostedBecause === undefined && path.length < DEEPEST_HANDLE;
    if (blocker !== undefined && mayHoldHandles && isRecord(type.getNonNullableType(), checker)) {
      const properties = type.getNonNullableType().getProperties();
      const parts = properties.map((part) => this.#describe([...path, part.name], checker.getTypeOfSymbol(part), node));
      const inner = parts.map(({ described }) => described);
      const described: PlainParameter = {
        ...named(name, { kind: "unknown" }, mayBeOmitted),
        ...(inner.some(({ holdsInstances }) => holdsInstances) && { holdsInstances: true }),
        parts: inner.filter(holdsHandles),
      };
      return { node, type, described, classes: [], parts };
    }
    const isRest = ts.isRestParameter(node);
    if (blocker !== undefined || (isRest && isAtStart)) {
      const shown = (ts.isIdentifier(node.name) || path.length === 1 ? path : path.slice(1)).join(".");
      this.refusals.report(node, "RVN121", `the parameter \`${shown}\` is neither data nor a handle`, node.name, {
        label: blocker === undefined ? "the constructor has no rest parameter" : `this is or holds ${blocker}`,
        help: 'pass plain data. An object that must stay with the application is an argument, or a property of one, whose type has only methods that return nothing or a promise, as in `Pick<WebSocket, "send">`.',
        ...explainNoHandle(type.getNonNullableType(), checker),
        ...(isAtStart && node.initializer !== undefined && { help: OWN_OBJECT }),
      });
    }
    for (const owner of classes) this.classes.add(owner);
    for (const owner of dataClasses) if (this.#mayLoad(owner)) this.dataClasses.add(owner);
    const holdsInstances = classes.length > 0 || hasBuiltIns;
    const flags = { ...(holdsInstances && { holdsInstances }), ...(isRest && { isRest }) };
    return {
      node,
      type,
      classes,
      described: { ...named(name, this.describer.describe(type), mayBeOmitted), ...flags },
    };
  }
}

/** Tests for a type that only groups its properties. A method, unlike a property that is a function, may use `this`. */
function isRecord(type: ts.Type, checker: ts.TypeChecker): boolean {
  const isOwn = (property: ts.Symbol): boolean => !isBehaviour(property) && isParameterName(property.name);
  const isOther = type.isUnion() || type.getSymbol()?.valueDeclaration?.kind === ts.SyntaxKind.ClassDeclaration;
  const isOpen = isCallableType(type) || checker.getIndexInfosOfType(type).length > 0;
  const properties = isOther || isOpen ? [] : type.getProperties();
  return properties.length > 0 && properties.every(isOwn);
}

/** Advises on the usual objects that cannot be handles. */
function explainNoHandle(type: ts.Type, checker: ts.TypeChecker): { label: string; help: string } | undefined {
  const { name, declarations = [] } = type.getSymbol() ?? {};
  if (name === "AbortSignal" && declarations.some(isOfStandardLibrary))
    return {
      label: "a thread cannot see a signal change",
      help: "give the service a method that cancels the work of a key, and call that from the signal's listener.",
    };
  const typeOf = (member: ts.Symbol): ts.Type => checker.getTypeOfSymbol(member).getNonNullableType();
  const methods = type.getProperties().filter((member) => isCallableType(typeOf(member)));
  const optional = methods.find(({ flags }) => flags & ts.SymbolFlags.Optional)?.name;
  if (optional !== undefined)
    return {
      label: `a thread cannot know whether the optional method \`${optional}\` exists`,
      help: `make \`${optional}\` required, or pass it as an optional argument of its own.`,
    };
  const promisesCode = (signature: ts.Signature): boolean => {
    const awaited = checker.getAwaitedType(signature.getReturnType());
    return awaited !== undefined && awaited !== signature.getReturnType() && holdsCode(checker, awaited, false);
  };
  const nested = methods.find((method) => typeOf(method).getCallSignatures().some(promisesCode))?.name;
  if (nested === undefined) return undefined;
  return {
    label: `\`${nested}\` returns an object with methods, and the reply of a handle must be data`,
    help: "give the handle one method that does all the work with that object, such as a whole transaction.",
  };
}
