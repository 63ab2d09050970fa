/** Checks at every depth that a type can be sent, held in a field, or stored. */
import {
  Node,
  SymbolFlags,
  TypeFlags,
  type ClassDeclaration,
  type Symbol as MorphSymbol,
  type ts,
  type Type,
} from "ts-morph";
import { INTL_CLASSES } from "../../../decorators/constants.ts";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { isPeers, isPort, isRef, latticeOf } from "./riven/rivenTypes.ts";
import { readIntersection } from "./intersections.ts";
import { builtInNameOf } from "./builtInName.ts";
import { declaredName, globalType } from "./declarationOf.ts";
import { isPrivateName } from "./privateNames.ts";
import { isNodeEmitter } from "./emitters.ts";
import { lineageOf } from "./lineage.ts";
import { roleDeclaration } from "./riven/roleDeclarations.ts";

/** A position in a type that is not plain data. */
export interface NotPlain {
  /** A noun phrase, such as "a Date" or "a function". */
  readonly what: string;
  /** Replaces the help of the diagnostic. */
  readonly help?: string;
  readonly kind: "ref" | "identity" | "lattice" | "other";
  /** The property path, such as `["owner", "since"]`. `[]` denotes an element or value of a collection. */
  readonly path: readonly string[];
  /** The declaration of the last property on the path, if it is in the project. */
  readonly declaration: Node | undefined;
  /** The type of the keys, if the problem is their identity. */
  readonly key?: Type;
}

const CONTAINERS = new Set(["Array", "ReadonlyArray", "Map", "ReadonlyMap", "Set", "ReadonlySet"]);
const PLAIN_CLASSES = new Set(["Uint8Array", "Buffer", "Date"]);
const TIMER_CLASSES = new Set(["Timeout", "Timer", "Immediate"]);
/** A volatile field may also hold these, which no log or message can. */
const VOLATILE_CLASSES = new RegExp(`^(?:Promise|Function|Console|\\w*Error|${[...TIMER_CLASSES].join("|")})$`);
const UNCHANGING_CLASSES = new Set(["RegExp", "TextEncoder", "TextDecoder", "KeyObject", ...INTL_CLASSES]);
const WRAPPERS = new Set(["String", "Number", "Boolean", "BigInt", "Symbol"]);
const DEEPEST = 12;

/**
 * Finds the first position in a type that is not plain data.
 *
 * @param at The node at which property types are resolved.
 * @param tested The names of the classes that some code tells apart with `instanceof`, and of their base classes.
 */
export function notPlain(
  type: Type,
  at: Node,
  checker: ts.TypeChecker,
  use: DataUse = "message",
  tested: readonly string[] = [],
): NotPlain | undefined {
  return search(type, at, [], undefined, { seen: new Set(), checker, use, tested });
}

/** Finds the first position in the type of a service's volatile field that is neither plain data nor a handle. */
export function notPlainOrHandle(
  type: Type,
  at: Node,
  checker: ts.TypeChecker,
  isHandle: (type: ts.Type) => boolean,
): NotPlain | undefined {
  return search(type, at, [], undefined, { seen: new Set(), checker, use: "volatile", tested: [], isHandle });
}

/**
 * Finds a position in the type of a volatile field that is wrong even if the runtime does not observe the field: a
 * reference, a lattice, or a key that is plain data and so may come from a message.
 */
export function notHoldable(type: Type, at: Node, checker: ts.TypeChecker): NotPlain | undefined {
  return search(type, at, [], undefined, {
    seen: new Set(),
    checker,
    use: "volatile",
    tested: [],
    admitsForeign: true,
  });
}

/** Lists the author's classes that occur at any depth in the type of a message. */
export function classesIn(type: Type, at: Node, checker: ts.TypeChecker): readonly ClassDeclaration[] {
  const classes: ClassDeclaration[] = [];
  search(type, at, [], undefined, { seen: new Set(), checker, use: "message", tested: [], classes });
  return classes;
}

/**
 * A message carries data, a durable field also instances of the author's classes, and a volatile field also functions.
 */
export type DataUse = "message" | "durable" | "volatile";

interface Walk {
  readonly seen: Set<unknown>;
  readonly checker: ts.TypeChecker;
  readonly use: DataUse;
  readonly tested: readonly string[];
  readonly classes?: ClassDeclaration[];
  readonly admitsForeign?: boolean;
  readonly isHandle?: (type: ts.Type) => boolean;
}

function search(...position: Parameters<typeof examine>): NotPlain | undefined {
  const [type, at, , , { admitsForeign = false, checker, isHandle }] = position;
  const problem = examine(...position);
  if (problem !== undefined && isHandle?.(type.compilerType) === true) return undefined;
  if (!admitsForeign || problem === undefined) return problem;
  const isForeignKey = problem.key !== undefined && notPlain(problem.key, at, checker) !== undefined;
  return problem.kind === "other" || isForeignKey ? undefined : problem;
}

function examine(
  type: Type,
  at: Node,
  path: readonly string[],
  declaration: Node | undefined,
  walk: Walk,
): NotPlain | undefined {
  const found = (what: string, kind: NotPlain["kind"] = "other"): NotPlain => ({ what, kind, path, declaration });
  const inside = (part: Type, step: string): NotPlain | undefined =>
    search(part, at, [...path, step], declaration, walk);
  const inContent = (properties: readonly MorphSymbol[]): NotPlain | undefined =>
    first([type.getStringIndexType(), type.getNumberIndexType()], (index) => index && inside(index, "[]")) ??
    first(properties, (property) => ofProperty(property, at, path, walk));
  const enter = (): boolean => {
    const isNew = !walk.seen.has(type.compilerType) && path.length <= DEEPEST;
    if (isNew) walk.seen.add(type.compilerType);
    return isNew;
  };
  if (isRef(type) && !type.isUnion()) return found("a Ref", "ref");
  if (walk.use === "volatile" && isSink(type)) return undefined;
  if (isPort(type)) return walk.use === "volatile" ? undefined : found("a port");
  const isPartOfVolatileField = walk.use === "volatile" && path.length > 0;
  if (isPeers(type)) return isPartOfVolatileField ? undefined : found("a membership", "ref");
  const lattice = latticeOf(type);
  if (lattice !== undefined) return found(`a ${lattice}`, "lattice");
  if (type.isUnion()) return first(type.getUnionTypes(), (part) => search(part, at, path, declaration, walk));
  if (isSymbolType(type)) return found("a symbol");
  if (type.isTypeParameter()) {
    const constraint = constraintOf(type);
    return constraint === undefined ? undefined : search(constraint, at, path, declaration, walk);
  }
  if (type.isIntersection()) {
    // Only declared types are validated. That of an expression may be narrowed to any intersection.
    const isValidated = walk.use !== "volatile" && !Node.isExpression(at);
    const form = isValidated ? readIntersection(type.compilerType, walk.checker).kind : undefined;
    if (form === "unsupported")
      return {
        ...found("an intersection, which cannot be validated"),
        help: "declare one of its members, and check the others in the handler.",
      };
    const parts = type.getIntersectionTypes();
    if (parts.some((part) => !part.isObject())) return undefined; // a branded string or number
    const problem = first(parts, (part) => search(part, at, path, declaration, walk));
    if (problem !== undefined || !isValidated || !enter()) return problem;
    // A property or an element that several members declare has the intersection of their types.
    return inContent(form === "record" ? type.getProperties() : []);
  }
  if (!type.isObject() || !enter()) return undefined;
  if (type.getCallSignatures().length > 0 || type.getConstructSignatures().length > 0)
    return walk.use === "volatile" ? undefined : found("a function");
  if (type.isTuple()) return first(type.getTupleElements(), (element) => inside(element, "[]"));

  const symbol = type.getSymbol();
  const element = elementOfListInterface(type, walk.checker);
  if (element !== undefined) return inside(element, "[]");
  const name = symbol === undefined ? "__type" : declaredName(symbol.compilerSymbol);
  const isOfLibrary = symbol !== undefined && isNamed(symbol) && isFromLibrary(symbol);
  if (isOfLibrary && !isRecordOfPackage(type, symbol)) {
    if (CONTAINERS.has(name)) return container(type, name, walk, inside, found);
    return ofLibraryClass(type, symbol, path, walk, found);
  }
  const ownClass = symbol
    ?.getDeclarations()
    .find((node) => Node.isClassDeclaration(node) || Node.isClassExpression(node));
  if (Node.isClassDeclaration(ownClass)) {
    // A helper may refer back to its role.
    if (walk.use === "volatile" && roleDeclaration(ownClass) !== undefined) return undefined;
    if (walk.use === "message" && roleDeclaration(ownClass) !== undefined)
      return {
        ...found(`the role ${name}`),
        help: "a node cannot leave its process. If a method returns `this` to chain calls, return nothing instead.",
      };
    const { classes, foreignBase } = lineageOf(ownClass);
    walk.classes?.push(ownClass);
    const baseSymbol = foreignBase?.getType().getSymbol();
    const base = baseSymbol !== undefined && isNamed(baseSymbol) ? baseSymbol.getName() : "a computed class";
    // The type of a base such as `PartialType(Dto)` is that of a record, and a message carries only its properties.
    const isRecord = walk.use === "message" && baseSymbol?.hasFlags(SymbolFlags.TypeLiteral) === true;
    const isKeptError = walk.use === "volatile" && base.endsWith("Error");
    // The loader exposes the entries of an instance that a node creates, but not those of a constructor's argument.
    const collection = collectionBaseOf(classes);
    if (collection !== undefined && walk.use !== "message" && !Node.isParameterDeclaration(at)) {
      const own = type.getProperties().filter((property) => !isFromLibrary(property));
      return container(collection, base, walk, inside, found) ?? inContent(own);
    }
    if (foreignBase !== undefined && !isRecord && !isKeptError)
      return {
        ...found(`an instance of ${name}, a subclass of ${base}`),
        ...(CONTAINERS.has(base) && {
          help: `keep the \`${base}\` in a property of \`${name}\`, instead of extending it.`,
        }),
      };
    if (walk.use === "message" && type.getProperties().some(isBehaviour))
      return found(`an instance of ${name}, which has methods`);
    if (walk.use === "message" && classes.some((node) => walk.tested.includes(node.getName() ?? "")))
      return found(`an instance of ${name}, which \`instanceof\` tests`);
  }
  return inContent(type.getProperties());
}

/** Examines a type of the language, of Node or of a package that is no collection. */
function ofLibraryClass(
  type: Type,
  symbol: MorphSymbol,
  path: readonly string[],
  walk: Walk,
  found: (what: string) => NotPlain,
): NotPlain | undefined {
  const name = declaredName(symbol.compilerSymbol);
  if (PLAIN_CLASSES.has(name)) return undefined;
  if (walk.use === "volatile" && (VOLATILE_CLASSES.test(name) || UNCHANGING_CLASSES.has(name))) return undefined;
  if (
    walk.use === "volatile" &&
    builtInNameOf(symbol.compilerSymbol.declarations?.[0])?.startsWith("Temporal.") === true
  )
    return undefined;
  // A variable declares the constructor of a host object, such as `DOMException`, whose content is not in properties.
  if (
    walk.use === "volatile" &&
    !symbol.hasFlags(SymbolFlags.FunctionScopedVariable) &&
    isErrorType(walk.checker, type.compilerType)
  )
    return undefined;
  if (walk.use === "durable" && TIMER_CLASSES.has(name))
    return {
      ...found(article(name)),
      help: "keep timers in a field that is not durable, and set them again in an `@OnRecover` handler; or use an `@Every` handler.",
    };
  if (TYPED_ARRAYS.includes(name)) {
    const help = `use an ordinary array, and convert with \`Array.from\` and \`${name}.from\`. Only a field that is not durable may hold this type.`;
    return walk.use === "volatile" ? undefined : { ...found(article(name)), help };
  }
  const isEmitter = symbol.getDeclarations().some((node) => isNodeEmitter(node.compilerNode));
  if (isEmitter && walk.use === "volatile" && path.length === 0)
    return {
      ...found(article(name)),
      help: "create one emitter for each key, in a `Map` that the option `isolated` names. If the listeners only log or count, wrap the emitter in `sink`.",
    };
  if (symbol.getDeclarations().some(Node.isClassDeclaration) && !type.getProperties().some(isBehaviour))
    return {
      ...found(`an instance of ${name}, a class of a package`),
      help: `Riven cannot see what such an instance holds. If it is only data, write \`Pick<${name}, keyof ${name}>\` for its type, and do the same for the classes inside it.`,
    };
  return found(WRAPPERS.has(name) ? `a ${name} object` : article(name));
}

/** Returns the `Map<K, V>` or `Set<T>` that the last class of a lineage extends. */
function collectionBaseOf(classes: readonly ClassDeclaration[]): Type | undefined {
  const base = classes.at(-1)?.getType().getBaseTypes()[0];
  const symbol = base?.getSymbol();
  return symbol !== undefined && isFromLibrary(symbol) && ["Map", "Set"].includes(symbol.getName()) ? base : undefined;
}

/** Tests whether a type is `Error` or derives from it. */
export function isErrorType(checker: ts.TypeChecker, type: ts.Type): boolean {
  if (type.isIntersection()) return type.types.some((part) => isErrorType(checker, part));
  const symbol = type.getSymbol();
  if (symbol === undefined) return false;
  const bases = checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes() ?? [];
  return symbol === globalType("Error", checker) || bases.some((base) => isErrorType(checker, base));
}

/** Returns the `T` of an interface that only renames `Array<T>`, as the recursive types of JSON do. */
function elementOfListInterface(type: Type, checker: ts.TypeChecker): Type | undefined {
  const declarations = type.getSymbol()?.getDeclarations() ?? [];
  const isRenaming = (node: Node): boolean =>
    Node.isInterfaceDeclaration(node) && node.getMembers().length === 0 && node.getExtends().length === 1;
  const [base] = (type.getTargetType() ?? type).getBaseTypes();
  const isList = declarations.every(isRenaming) && base !== undefined && checker.isArrayType(base.compilerType);
  return isList ? type.getNumberIndexType() : undefined;
}

/**
 * Tests for an interface without methods that a package exports. It describes records, as one of the author's would.
 */
function isRecordOfPackage(type: Type, symbol: MorphSymbol): boolean {
  const isExported = (node: Node): boolean => Node.isInterfaceDeclaration(node) && node.isExported();
  // A namespace or a value of the same name is no part of the type, unless it is the constructor of its instances.
  const isCompanion = (node: Node): boolean =>
    Node.isModuleDeclaration(node) ||
    (Node.isVariableDeclaration(node) && node.getType().getConstructSignatures().length === 0);
  const own = symbol.getDeclarations().filter((node) => !isCompanion(node));
  return own.length > 0 && own.every(isExported) && !type.getProperties().some(isBehaviour);
}

function ofProperty(property: MorphSymbol, at: Node, path: readonly string[], walk: Walk): NotPlain | undefined {
  const declaration = property.getDeclarations().find((node) => !node.getSourceFile().isDeclarationFile());
  const name = property.getName();
  const here = [...path, name];
  if (walk.use !== "message" && isBehaviour(property)) return undefined;
  if (walk.use === "volatile" && comesFromSink(declaration)) return undefined;
  // A constructor may hand references to the objects that it creates.
  const type = property.getTypeAtLocation(at);
  const owner = declaration?.getFirstAncestor((node) => Node.isClassDeclaration(node) || Node.isTypeNode(node));
  const isOfHelper = walk.use === "volatile" && Node.isClassDeclaration(owner);
  if (isOfHelper && isRef(type)) return undefined;
  if (isPrivateName(property.compilerSymbol) && walk.use === "message")
    return { what: "a `#` member", kind: "other", path: here, declaration };
  if (name.startsWith("__@")) return { what: "a property that is named by a symbol", kind: "other", path, declaration };
  if (property.hasFlags(SymbolFlags.GetAccessor) || property.hasFlags(SymbolFlags.SetAccessor))
    return { what: "an accessor", kind: "other", path: here, declaration };
  return search(type, at, here, declaration, walk);
}

export function isSinkType(type: ts.Type): boolean {
  return type.isIntersection() && type.getProperties().some(({ name }) => name.startsWith("__@IS_SINK@"));
}

/** Tests for the result of `sink`, or for the logger of NestJS, which the runtime wraps itself. */
function isSink(type: Type): boolean {
  if (type.isIntersection()) return isSinkType(type.compilerType);
  const isOfNest = (node: Node): boolean => node.getSourceFile().getFilePath().includes("/@nestjs/common/");
  const symbol = type.getSymbol();
  return symbol?.getName() === "Logger" && symbol.getDeclarations().some(isOfNest);
}

/** Tests for a read-only property that holds a sink, or a member or a result of one, whatever its type says. */
export function comesFromSink(property: Node | undefined): boolean {
  return Node.isPropertyDeclaration(property) && property.isReadonly() && yieldsSink(property.getInitializer());
}

/** Tests for a sink, and for a member or a result of one. */
function yieldsSink(value: Node | undefined): boolean {
  if (value === undefined) return false;
  const isPart = Node.isCallExpression(value) || Node.isPropertyAccessExpression(value);
  return isSink(value.getType()) || (isPart && yieldsSink(value.getExpression()));
}

export function isBehaviour(property: MorphSymbol): boolean {
  return (property.getFlags() & (SymbolFlags.Method | SymbolFlags.Accessor)) !== 0;
}

function container(
  type: Type,
  name: string,
  { isHandle }: Walk,
  inside: (part: Type, step: string) => NotPlain | undefined,
  found: (what: string, kind: NotPlain["kind"]) => NotPlain,
): NotPlain | undefined {
  const args = type.getTypeArguments();
  const [key] = args;
  if (key !== undefined && !name.endsWith("Array")) {
    const position = name.endsWith("Map") ? "a key" : "an element";
    if (isRef(key)) return found(`a Ref as ${position}`, "ref");
    // A thread has one proxy for each object of the application.
    if (hasIdentity(key) && isHandle?.(key.compilerType) !== true)
      return { ...found(`an object as ${position}`, "identity"), key };
  }
  return first(args, (part) => inside(part, "[]"));
}

/** Tests whether two equal values of this type may be different keys. */
function hasIdentity(type: Type): boolean {
  if (type.isUnion()) return type.getUnionTypes().some(hasIdentity);
  if (type.isIntersection()) return type.getIntersectionTypes().every(hasIdentity);
  return isObjectLike(type);
}

/** Tests for an object type, including `object` itself. */
export function isObjectLike(type: Type): boolean {
  return type.isObject() || (type.getFlags() & TypeFlags.NonPrimitive) !== 0;
}

function isSymbolType(type: Type): boolean {
  return (type.getFlags() & TypeFlags.ESSymbolLike) !== 0;
}

/** Type literals, mapped types and object literals have only synthetic names. */
function isNamed(symbol: MorphSymbol): boolean {
  return !symbol.getName().startsWith("__");
}

function isFromLibrary(symbol: MorphSymbol): boolean {
  const declarations = symbol.getDeclarations();
  return declarations.length > 0 && declarations.every((node) => node.getSourceFile().isDeclarationFile());
}

function article(name: string): string {
  return `${/^(?!Uint)[AEIOU]/.test(name) ? "an" : "a"} ${name}`;
}

function first<A, B>(values: readonly A[], find: (value: A) => B | undefined): B | undefined {
  for (const value of values) {
    const found = find(value);
    if (found !== undefined) return found;
  }
  return undefined;
}

function constraintOf(parameter: Type): Type | undefined {
  // The symbol of the type `this` is its class.
  const isThis = parameter.getSymbol()?.getDeclarations().some(Node.isClassDeclaration) === true;
  return isThis ? parameter.getSymbol()?.getDeclaredType() : parameter.getConstraint();
}
