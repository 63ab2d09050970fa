/** Tells which types contain a promise that must be awaited, and which conversions would hide it. */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";

/** Bounds the search in types that expand without end. */
const MAX_DEPTH = 8;

/** Tests whether all calls of a signature would wait for such a result. */
type IsAlwaysAwaited = (declaration: ts.Node, result: ts.Type) => boolean;

export class PendingTypes {
  readonly #checker: ts.TypeChecker;
  readonly #isMarked: (type: ts.Type) => boolean;
  readonly #isAlwaysAwaited: IsAlwaysAwaited;
  readonly #holding = new Map<ts.Type, boolean>();
  readonly #leading = new Map<ts.Type, boolean>();

  constructor(checker: ts.TypeChecker, isMarked: (type: ts.Type) => boolean, isAlwaysAwaited: IsAlwaysAwaited) {
    this.#isAlwaysAwaited = isAlwaysAwaited;
    this.#checker = checker;
    this.#isMarked = isMarked;
  }

  /** The value may be such a promise. */
  isPending(type: ts.Type): boolean {
    return membersOf(type).some(this.#isMarked);
  }

  /** The value may be one, or be an array, a record or a collection with one. */
  holds(type: ts.Type): boolean {
    return this.#reaches(type, this.#holding, (owner) => this.#dataOf(owner));
  }

  /** The value is a function whose result holds one. */
  returns(type: ts.Type): boolean {
    return membersOf(type).some((member) => this.#resultsOf(member).some((result) => this.holds(result)));
  }

  /** The value leads to one in any way, as a service does through its methods. */
  leadsTo(type: ts.Type): boolean {
    return this.#reaches(type, this.#leading, (owner) => [
      ...this.#dataOf(owner),
      ...this.#resultsOf(owner),
      ...(isOwnInstance(owner) ? this.#propertiesOf(owner) : []),
    ]);
  }

  isPromise(type: ts.Type): boolean {
    return membersOf(type).some((member) => member.getProperty("then") !== undefined);
  }

  /** Tests whether code that is written for `target` would get a promise where it expects none. */
  isHiddenBy(source: ts.Type, target: ts.Type, depth = 0): boolean {
    if (source === target || depth > MAX_DEPTH || !this.leadsTo(source)) return false;
    if (source.isUnion()) return source.types.some((member) => this.isHiddenBy(member, target, depth));
    if (this.#isMarked(source)) return !this.isPromise(target);
    const members = membersOf(target);
    const fitting = members.filter((member) => this.#checker.isTypeAssignableTo(source, member));
    const hides = (member: ts.Type): boolean => this.#hidesPart(source, member, depth);
    return fitting.length > 0 ? fitting.every(hides) : members.some(hides);
  }

  /** Tests whether a type is written with a promise, which `unknown | Promise<unknown>` no longer shows as a type. */
  mentionsPromise(node: ts.Node | undefined, aliases = new Set<ts.Node>()): boolean {
    if (node === undefined || ts.isFunctionLike(node) || ts.isTypeLiteralNode(node)) return false;
    if (!ts.isTypeReferenceNode(node))
      return ts.forEachChild(node, (child) => this.mentionsPromise(child, aliases)) === true;
    const symbol = resolveAlias(this.#checker.getSymbolAtLocation(node.typeName), this.#checker);
    const alias = symbol?.declarations?.find(ts.isTypeAliasDeclaration);
    if (alias === undefined) return this.isPromise(this.#checker.getTypeFromTypeNode(node));
    if (aliases.has(alias)) return false;
    return this.mentionsPromise(alias.type, aliases.add(alias));
  }

  #hidesPart(source: ts.Type, target: ts.Type, depth: number): boolean {
    const checker = this.#checker;
    const hides = (part: ts.Type, declared: ts.Type | undefined): boolean =>
      declared === undefined ? this.holds(part) : this.isHiddenBy(part, declared, depth + 1);
    if ((target.flags & ts.TypeFlags.TypeParameter) !== 0) {
      const constraint = target.getConstraint();
      return constraint !== undefined && hides(source, constraint);
    }
    const [results, signatures] = [this.#resultsOf(source), target.getCallSignatures()];
    const hidesResult = (signature: ts.Signature, result: ts.Type): boolean =>
      hides(result, signature.getReturnType()) && !(this.isPending(result) && this.#isAwaitedBy(signature, result));
    if (results.length > 0 && signatures.length > 0)
      return signatures.every((signature) => results.some((result) => hidesResult(signature, result)));
    // Nothing can be called on an `unknown` service, but the receiver of an untyped callback calls it.
    if (results.length > 0) return depth === 0 && this.returns(source);
    const [parts, declared] = [this.#argumentsOf(source), this.#argumentsOf(target)];
    if (parts.length > 0 && !isOwnInstance(source))
      return parts.some((part, index) => hides(part, declared[index] ?? target.getNumberIndexType() ?? declared[0]));
    const rest = target.getStringIndexType();
    if (rest === undefined && target.getProperties().length === 0) return this.holds(source);
    return source.getProperties().some((property) => {
      const twin = target.getProperty(property.name);
      const type = twin === undefined ? rest : checker.getTypeOfSymbol(twin);
      return type !== undefined && hides(checker.getTypeOfSymbol(property), type);
    });
  }

  /** The language's `finally` waits for the result of its callback, although it declares `void`. */
  #isAwaitedBy(signature: ts.Signature, result: ts.Type): boolean {
    const { declaration } = signature;
    if (declaration === undefined) return false;
    const method = ts.findAncestor(declaration.parent, ts.isMethodSignature);
    const isFinally = method !== undefined && isOfStandardLibrary(method) && method.name.getText() === "finally";
    if (isFinally || this.mentionsPromise(declaration.type)) return true;
    // Code that takes both the plain class and the service declares `unknown`, and awaits.
    const isOpen = (signature.getReturnType().flags & ts.TypeFlags.Unknown) !== 0;
    return isOpen && !declaration.getSourceFile().isDeclarationFile && this.#isAlwaysAwaited(declaration, result);
  }

  #reaches(root: ts.Type, known: Map<ts.Type, boolean>, partsOf: (type: ts.Type) => readonly ts.Type[]): boolean {
    return cached(known, root, () => {
      const depths = new Map([[root, 0]]);
      for (const [type, depth] of depths) {
        if (known.get(type) === true || this.#isMarked(type)) return true;
        if (known.has(type) || depth === MAX_DEPTH) continue;
        for (const part of partsOf(type)) if (!depths.has(part)) depths.set(part, depth + 1);
      }
      for (const [type, depth] of depths) if (depth <= MAX_DEPTH / 2) known.set(type, false);
      return false;
    });
  }

  #dataOf(type: ts.Type): readonly ts.Type[] {
    if (type.isUnionOrIntersection()) return type.types;
    const flags = objectFlagsOf(type);
    // A package's record, such as the result of `Object.fromEntries`, gets the application's types by instantiation.
    const mayBeMarked = isOwn(type) || (flags & ts.ObjectFlags.Instantiated) !== 0;
    const isAnonymous = (flags & ts.ObjectFlags.Anonymous) !== 0 && mayBeMarked;
    const isRecord = (flags & ts.ObjectFlags.Mapped) !== 0 || isAnonymous;
    return isRecord ? this.#propertiesOf(type) : this.#argumentsOf(type);
  }

  #propertiesOf(type: ts.Type): readonly ts.Type[] {
    const checker = this.#checker;
    const indexed = checker.getIndexInfosOfType(type).map((index) => index.type);
    return [...type.getProperties().map((property) => checker.getTypeOfSymbol(property)), ...indexed];
  }

  #argumentsOf(type: ts.Type): readonly ts.Type[] {
    if ((objectFlagsOf(type) & ts.ObjectFlags.Reference) === 0) return [];
    const reference = type as ts.TypeReference;
    return this.#checker.getTypeArguments(reference).slice(0, reference.target.typeParameters?.length ?? 0);
  }

  #resultsOf(type: ts.Type): readonly ts.Type[] {
    const isFunction = (objectFlagsOf(type) & ts.ObjectFlags.Anonymous) !== 0;
    return isFunction ? type.getCallSignatures().map((signature) => signature.getReturnType()) : [];
  }
}

export function membersOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

function objectFlagsOf(type: ts.Type): number {
  return (type.flags & ts.TypeFlags.Object) === 0 ? 0 : (type as ts.ObjectType).objectFlags;
}

function isOwn(type: ts.Type): boolean {
  return type.getSymbol()?.declarations?.[0]?.getSourceFile().isDeclarationFile !== true;
}

/** A package's class can lead to the application's values only through its type arguments. */
function isOwnInstance(type: ts.Type): boolean {
  const flags = type.getSymbol()?.flags ?? ts.SymbolFlags.None;
  return (flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface)) !== 0 && isOwn(type);
}
