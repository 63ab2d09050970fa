/** Translates the checker's types to schemas. */
import { ts } from "ts-morph";
import { isPrivateName } from "../syntax/privateNames.ts";
import type { Definitions, EnumMember, NamedSchema, Schema } from "../../../decorators/schema.ts";
import { isOpaqueRecord } from "../../../decorators/schemaTests.ts";
import type { Lattice } from "../../model/protocol.ts";
import { declaredName, globalType } from "../syntax/declarationOf.ts";
import { GENERIC, readIntersection } from "../syntax/intersections.ts";
import { isLatticeName } from "../../core/library/riven.ts";
import { ancestry, isAbstract, isArrowMember, isBehaviour, isMethod } from "./ownClasses.ts";
import { isCallableType, membersOf } from "./typeKinds.ts";

/** Describes types of one program, and collects the recursive ones. */
export interface TypeDescriber {
  readonly describe: (type: ts.Type) => Schema;
  readonly definitions: () => Definitions;
  /** Lists the types that the descriptions so far contain, including the classes that an interface admits. */
  readonly types: () => readonly ts.Type[];
}

const UNKNOWN: Schema = { kind: "unknown" };
const ANY_PROPERTY = { key: { kind: "string" }, value: UNKNOWN } as const;
const UNRESOLVED: Schema = { kind: "opaque", type: "a type that does not resolve" };

const PRIMITIVES = [
  [ts.TypeFlags.Any | ts.TypeFlags.Unknown, "unknown"],
  [ts.TypeFlags.String | ts.TypeFlags.StringMapping, "string"],
  [ts.TypeFlags.Number, "number"],
  [ts.TypeFlags.BigInt, "bigint"],
  [ts.TypeFlags.Boolean, "boolean"],
  [ts.TypeFlags.Null, "null"],
  [ts.TypeFlags.Undefined | ts.TypeFlags.Void, "undefined"],
] as const;

const TYPED_ARRAY = /^(Big)?(Int|Uint|Float)\d+(Clamped)?Array$/;

/**
 * A generic type such as `Nest<T> = { inner?: Nest<T[]> }` never repeats, so its description is cut off after this many
 * expansions. A type that also branches is cut off earlier, once the description has become large.
 */
const EXPANSIONS = { most: 32, whenLarge: 6, large: 2000 };

/** @param classes The classes whose instances a description may contain, by name. */
export function createTypeDescriber(
  checker: ts.TypeChecker,
  classes: ReadonlyMap<string, ts.ClassDeclaration> = new Map(),
): TypeDescriber {
  const definitions = new Map<string, Schema>();
  const [exact, bound] = [createReading(), createReading()];
  const readings = [exact, bound];
  let reading = exact;
  const admitted = new Set<ts.Type>();

  function readAs<T>(inner: Reading, read: () => T): T {
    const outer = reading;
    reading = inner;
    const result = read();
    reading = outer;
    return result;
  }

  /**
   * A type parameter stands for every subtype of its constraint, so each record in the constraint may have further
   * properties.
   */
  function describeConstraint(constraint: ts.Type): Schema {
    return readAs(bound, () => describe(constraint));
  }

  function describe(type: ts.Type): Schema {
    const { names, described, enclosing } = reading;
    const known = described.get(type);
    if (known !== undefined) return known;
    if (enclosing.includes(type)) return { kind: "reference", name: nameOf(type) };
    if (expandsForever(type)) return { kind: "opaque", type: "a type that is nested too deeply" };
    enclosing.push(type);
    const schema = translate(type);
    enclosing.pop();
    const name = names.get(type);
    if (name !== undefined) definitions.set(name, schema);
    const result: Schema = name === undefined ? schema : { kind: "reference", name };
    described.set(type, result);
    return result;
  }

  function nameOf(type: ts.Type): string {
    const known = reading.names.get(type);
    if (known !== undefined) return known;
    const stem = (type.aliasSymbol ?? type.getSymbol())?.name.replace(/^_+/, "") ?? "type";
    const taken = new Set(readings.flatMap(({ names }) => [...names.values()]));
    let name = stem;
    for (let n = 2; taken.has(name); n++) name = `${stem}${String(n)}`;
    reading.names.set(type, name);
    return name;
  }

  function expandsForever(type: ts.Type): boolean {
    const origin = type.aliasSymbol ?? type.getSymbol();
    if (origin === undefined || (type.aliasSymbol === undefined && globalName(type) !== undefined)) return false;
    const { described, enclosing } = reading;
    const most = described.size > EXPANSIONS.large ? EXPANSIONS.whenLarge : EXPANSIONS.most;
    return enclosing.filter((outer) => (outer.aliasSymbol ?? outer.getSymbol()) === origin).length >= most;
  }

  function translate(type: ts.Type): Schema {
    // TypeScript treats a type that does not resolve like `any`, which would admit every value.
    if (type.flags & ts.TypeFlags.Any && type !== checker.getAnyType()) return UNRESOLVED;
    const primitive = PRIMITIVES.find(([flags]) => (type.flags & flags) !== 0);
    if (primitive !== undefined) return { kind: primitive[1] };
    if (type.flags & ts.TypeFlags.Never) return { kind: "union", members: [] };
    if (type.isUnion()) return unionOf(type.types.map(describe));
    // A schema is stored as JSON, which would hold null instead.
    if (type.isNumberLiteral() && !Number.isFinite(type.value)) return opaque(type);
    if (type.flags & ts.TypeFlags.EnumLiteral && (type.isNumberLiteral() || type.isStringLiteral()))
      return { kind: "literal", value: type.value, member: type.symbol.name };
    if (type.isLiteral()) return literalOf(type.value);
    if (type.flags & ts.TypeFlags.BooleanLiteral)
      return { kind: "literal", value: checker.isTypeAssignableTo(type, checker.getTrueType()) };
    // An enum with computed members has no literal types.
    if (type.flags & ts.TypeFlags.Enum) return { kind: "number" };
    if (type.flags & ts.TypeFlags.TemplateLiteral) {
      const { texts, types } = type as ts.TemplateLiteralType;
      return { kind: "template", texts: [...texts], spans: types.map(describe) };
    }
    if (type.flags & ts.TypeFlags.Instantiable) {
      const constraint = checker.getBaseConstraintOfType(type);
      return constraint === undefined || constraint === type ? UNKNOWN : describeConstraint(constraint);
    }
    if (type.flags & ts.TypeFlags.NonPrimitive) {
      const record: Schema = { kind: "object", properties: [], index: ANY_PROPERTY };
      return unionOf([record, { kind: "array", element: UNKNOWN }]);
    }
    if (type.isIntersection()) return intersectionOf(type);
    if (!(type.flags & ts.TypeFlags.Object)) return opaque(type);
    const passed = passedThrough(type);
    if (passed.includes(UNKNOWN)) return UNKNOWN;
    return passed.length === 0 ? translateObject(type) : unionOf([translateObject(type), ...passed]);
  }

  /**
   * Lists the values besides records of a type such as `Readonly<T>`, which leaves a primitive as it is and maps an
   * array to an array.
   */
  function passedThrough(type: ts.Type, seen: readonly ts.Type[] = []): readonly Schema[] {
    const source = mappedSource(type, checker);
    if (source === undefined) return [];
    const constraint = checker.getBaseConstraintOfType(source);
    // A constraint such as `T extends Json<T>` excludes no primitive.
    if (constraint === undefined || seen.includes(source)) return [UNKNOWN];
    return membersOf(constraint).flatMap((member): readonly Schema[] => {
      if (member.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return [UNKNOWN];
      if (checker.isArrayLikeType(member)) return [{ kind: "array", element: UNKNOWN }];
      const isObject = checker.isTypeAssignableTo(member, checker.getNonPrimitiveType());
      return isObject ? passedThrough(member, [...seen, source]) : [describe(member)];
    });
  }

  function intersectionOf(type: ts.IntersectionType): Schema {
    const constraint = checker.getBaseConstraintOfType(type) ?? type;
    if (constraint !== type && type.types.some(({ flags }) => flags & GENERIC)) return describeConstraint(constraint);
    const form = readIntersection(type, checker);
    if (form.kind === "unsupported") return opaque(type);
    if (form.kind === "single") {
      const schema = describe(form.carrier);
      return schema.kind === "typedArray" && form.lengths
        ? unionOf(form.lengths.map((length) => ({ ...schema, length })))
        : schema;
    }
    if (form.kind !== "array") {
      // A member with methods decides, because no message can have its type.
      const members = type.types
        .filter(({ flags }) => flags & ts.TypeFlags.Object)
        .filter((member) => mappedSource(member, checker) === undefined)
        .map(describe);
      return members.find(({ kind }) => kind !== "object" && kind !== "reference") ?? objectOf(type);
    }
    // `T[] & { 0: T }` is an array that is not empty, and `T[] & { length: 2 }` is a pair.
    const elements = form.leading.map(describe);
    const element = describe(type.getNumberIndexType() ?? checker.getUnknownType());
    const tupleFor = (length: number): Schema => ({
      kind: "tuple",
      elements: Array.from({ length }, (_, at) => elements[at] ?? element),
      required: length,
    });
    if (form.lengths !== undefined) return unionOf(form.lengths.map(tupleFor));
    if (elements.length === 0) return { kind: "array", element };
    return { kind: "tuple", elements, required: elements.length, rest: { element, trailing: [] } };
  }

  function translateObject(type: ts.Type): Schema {
    if (checker.isTupleType(type)) return tupleOf(type as ts.TupleTypeReference);
    const argument = (index: number): Schema => {
      const found = checker.getTypeArguments(type as ts.TypeReference)[index];
      return found === undefined ? UNKNOWN : describe(found);
    };
    const name = globalName(type);
    if (name === "Array" || name === "ReadonlyArray") return { kind: "array", element: argument(0) };
    if (name === "Set" || name === "ReadonlySet") return { kind: "set", element: argument(0) };
    if (name === "Map" || name === "ReadonlyMap") return { kind: "map", key: argument(0), value: argument(1) };
    if (name !== undefined && TYPED_ARRAY.test(name)) return { kind: "typedArray", name };
    if (name === "Date") return { kind: "date" };
    if (name === "Buffer") return { kind: "typedArray", name };
    const lattice = latticeName(type);
    if (lattice !== undefined) {
      const members = lattice === "MaxReg" ? enumMembersOf(argumentsOf(type)[0]) : [];
      const content = latticeContent(lattice, argument);
      return { kind: "lattice", name: lattice, content, ...(members.length > 0 && { members }) };
    }
    const element = checker.isArrayLikeType(type) ? type.getNumberIndexType() : undefined;
    if (element !== undefined) return { kind: "array", element: describe(element) };
    const isClass = ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0;
    const isCallable = isCallableType(type);
    const hasMethods = type.getProperties().some((member) => isMethod(member) || isImplementedByMethod(type, member));
    if (isCallable || (!isClass && !hasMethods)) return isCallable ? opaque(type) : objectOf(type);
    if (isClass && isData(type)) return objectOf(type);
    // An instance has exactly the properties of its class.
    if (reading !== exact) {
      const { written = [], given = type } = reading.implemented ?? {};
      const isSame = given.symbol === type.symbol && argumentsOf(type).every((argument, i) => argument === written[i]);
      const meant = isSame ? given : type;
      return readAs(exact, () => describe(meant));
    }
    const instances = [...classes.values()].flatMap((node) => {
      const own = checker.getTypeAtLocation(node);
      if (isAbstract(node) || own.symbol === type.symbol) return isAbstract(node) ? [] : [instanceOf(type)];
      const isAdmitted =
        ancestry(own.symbol, checker).has(type.symbol) || (!isClass && checker.isTypeAssignableTo(own, type));
      return isAdmitted ? [readAs(readingOfImplementer(node, type), () => instanceOf(own))] : [];
    });
    // A class of a package remains one if the project extends it.
    const isOpaque = isOfPackage(type) ? instances.every(({ kind }) => kind === "opaque") : instances.length === 0;
    return isOpaque ? opaque(type) : unionOf(instances);
  }

  function argumentsOf(type: ts.Type): readonly ts.Type[] {
    return (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference
      ? checker.getTypeArguments(type as ts.TypeReference)
      : [];
  }

  /**
   * Gives the `V` of `class Store<V> implements Cache<V>` the type argument of `Cache`, as the argument that it admits
   * has.
   */
  function readingOfImplementer({ heritageClauses, typeParameters }: ts.ClassDeclaration, type: ts.Type): Reading {
    const parameters = typeParameters?.map((parameter) => checker.getTypeAtLocation(parameter)) ?? [];
    const clause = heritageClauses
      ?.flatMap(({ types }) => types.map((base) => checker.getTypeAtLocation(base)))
      .find(({ symbol }) => symbol === type.symbol);
    const written = clause === undefined ? [] : argumentsOf(clause);
    const given = written.flatMap((parameter, i) => {
      const argument = argumentsOf(type)[i];
      const isKnown =
        argument !== undefined && (argument.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown | GENERIC)) === 0;
      // The `V` of `implements Table<V, V>` may be either of two different arguments.
      const isUnambiguous = written.every((other, j) => other !== parameter || argumentsOf(type)[j] === argument);
      return isKnown && isUnambiguous && parameters.includes(parameter)
        ? [[parameter, describe(argument)] as const]
        : [];
    });
    if (given.length === 0) return exact;
    const own = { ...createReading(), described: new Map(given), implemented: { written, given: type } };
    readings.push(own);
    return own;
  }

  /**
   * Tests for a method that an interface declares as a property, as in `get: (key: string) => Value`. A record of
   * options has the same form, so only a class that names the interface makes the property a method.
   */
  function isImplementedByMethod(type: ts.Type, property: ts.Symbol): boolean {
    if (property.flags & ts.SymbolFlags.Optional || checker.getTypeOfSymbol(property).getCallSignatures().length === 0)
      return false;
    return [...classes.values()].some((node) => {
      const own = checker.getTypeAtLocation(node);
      const member = own.getProperty(property.name);
      return member !== undefined && isMethod(member) && ancestry(own.symbol, checker).has(type.symbol);
    });
  }

  /** Tests for a class without behaviour, whose instances are sent as records. */
  function isData(type: ts.Type): boolean {
    return isDeclared(type) && !type.getProperties().some((member) => isBehaviour(member) || isArrowMember(member));
  }

  /** Tests whether the properties of an instance are all of its content, and the source shows them. */
  function isDeclared(type: ts.Type): boolean {
    return foreignBasesOf(type).length === 0 && !type.getProperties().some(isPrivateName);
  }

  function foreignBasesOf(type: ts.Type): readonly ts.Symbol[] {
    const isOwn = ({ flags, valueDeclaration: node }: ts.Symbol): boolean =>
      node === undefined
        ? (flags & ts.SymbolFlags.Class) === 0
        : ts.isClassDeclaration(node) && !node.getSourceFile().isDeclarationFile;
    // An implemented type adds no content, and may share its name with a namespace or a constant.
    return [...ancestry(type.symbol, checker, ts.SyntaxKind.ExtendsKeyword)].filter((base) => !isOwn(base));
  }

  /** No copy of an instance has its arrow members, so their type is `never`. */
  function instanceOf(type: ts.Type): Schema {
    admitted.add(type);
    const bases = foreignBasesOf(type).map((base) => globalName(checker.getDeclaredTypeOfSymbol(base)));
    if (bases.some((base) => base !== "Map" && base !== "Set")) return opaque(type);
    const isOfCollection = ({ valueDeclaration }: ts.Symbol): boolean =>
      bases.length > 0 && valueDeclaration?.getSourceFile().isDeclarationFile === true;
    const properties = type
      .getProperties()
      .filter((property) => !isBehaviour(property) && !isOfCollection(property))
      .map((property) =>
        isArrowMember(property) ? named(property.name, unionOf([]), false) : describeProperty(property),
      );
    if (bases.length > 0) {
      const entries = entryTypeOf(type);
      if (entries === undefined) return opaque(type);
      properties.push(named("(entries)", describe(entries), false));
    }
    const stored: Schema = { kind: "object", class: declaredName(type.symbol), properties };
    return isDeclared(type) ? stored : { kind: "opaque", type: checker.typeToString(type), stored };
  }

  /** Returns the `[K, V]` of a subclass of Map or Set, with the type arguments of the subclass applied. */
  function entryTypeOf(type: ts.Type): ts.Type | undefined {
    const method = type.getProperty("entries");
    const iterator = method && checker.getTypeOfSymbol(method).getCallSignatures()[0]?.getReturnType();
    return iterator && argumentsOf(iterator)[0];
  }

  function describeProperty(property: ts.Symbol): NamedSchema {
    const isOptional = (property.flags & ts.SymbolFlags.Optional) !== 0;
    const described = named(property.name, describe(checker.getTypeOfSymbol(property)), isOptional);
    const key = nameTypeOf(property);
    return key !== undefined && key.flags & ts.TypeFlags.EnumLiteral
      ? { ...described, member: key.symbol.name }
      : described;
  }

  /** Lists all members, because `new MaxReg(Level.Low)` may have the type of that one only. */
  function enumMembersOf(type: ts.Type | undefined): readonly EnumMember[] {
    const enums = (type === undefined ? [] : membersOf(type)).filter(({ flags }) => flags & ts.TypeFlags.EnumLike);
    return [...new Set(enums.flatMap((member) => membersOf(checker.getBaseTypeOfLiteralType(member))))]
      .map(describe)
      .flatMap((schema) =>
        schema.kind === "literal" && schema.member !== undefined ? { member: schema.member, value: schema.value } : [],
      );
  }

  function tupleOf(type: ts.TupleTypeReference): Schema {
    const flags = type.target.elementFlags;
    const all = checker.getTypeArguments(type).slice(0, flags.length).map(describe);
    const restAt = flags.findIndex((flag) => (flag & ts.ElementFlags.Variable) !== 0);
    const elements = restAt < 0 ? all : all.slice(0, restAt);
    const required = elements.filter((_, i) => flags[i] === ts.ElementFlags.Required).length;
    const element = all[restAt];
    return {
      kind: "tuple",
      elements,
      required,
      ...(element && { rest: { element, trailing: all.slice(restAt + 1) } }),
    };
  }

  function objectOf(type: ts.Type): Schema {
    const properties = type
      .getProperties()
      // A property whose key is a symbol is a brand: no message can carry it.
      .filter(({ escapedName }) => !(escapedName as string).startsWith("__@"))
      .map(describeProperty);
    const signatures = checker.getIndexInfosOfType(type);
    const closed = { kind: "object", properties } as const;
    const isOpen = (reading === bound || hasGenericKeys(type, checker)) && !isOpaqueRecord(closed);
    if (signatures.length === 0) return isOpen ? { ...closed, index: ANY_PROPERTY } : closed;
    // A mapped type turns a computed member of an enum into an index signature for any number.
    if ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped)
      for (const member of membersOf(keysOf(type, checker) ?? type))
        if (member.flags & ts.TypeFlags.Enum) admitted.add(member);
    const key = unionOf(signatures.map(({ keyType }) => describe(keyType)));
    const value = unionOf(signatures.map((signature) => describe(signature.type)));
    return { kind: "object", properties, index: { key, value } };
  }

  /** Returns the name of a type that the global scope declares; undefined for a namesake from a module. */
  function globalName(type: ts.Type): string | undefined {
    const symbol = type.getSymbol();
    if (symbol === undefined) return undefined;
    return globalType(symbol.name, checker) === symbol ? symbol.name : undefined;
  }

  function latticeName(type: ts.Type): Lattice | undefined {
    const symbol = type.getSymbol();
    if (symbol === undefined || !isLatticeName(symbol.name)) return undefined;
    const [base] = checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes() ?? [];
    const file = base?.getSymbol()?.valueDeclaration?.getSourceFile();
    const module = file && checker.getSymbolAtLocation(file);
    return module && checker.tryGetMemberInModuleExports("isLattice", module) ? symbol.name : undefined;
  }

  function opaque(type: ts.Type): Schema {
    const schema = { kind: "opaque", type: checker.typeToString(type) } as const;
    return isOfPackage(type) ? { ...schema, isOfPackage: true } : schema;
  }

  return {
    describe,
    types: () => [...new Set([...readings.flatMap(({ described }) => [...described.keys()]), ...admitted])],
    definitions: () => Object.fromEntries(definitions),
  };
}

function isAmbientModule(node: ts.Node): boolean {
  return ts.isModuleDeclaration(node) && ts.isStringLiteral(node.name);
}

function isOfPackage(type: ts.Type): boolean {
  const isInModule = (node: ts.Node): boolean =>
    ts.isExternalModule(node.getSourceFile()) || ts.findAncestor(node, isAmbientModule) !== undefined;
  return (type.getSymbol()?.declarations ?? [])
    .filter((node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node))
    .some((node) => node.getSourceFile().isDeclarationFile && isInModule(node));
}

/**
 * The descriptions of types as they are declared, as the constraints of type parameters, or for known type arguments.
 */
interface Reading {
  readonly names: Map<ts.Type, string>;
  readonly described: Map<ts.Type, Schema>;
  readonly enclosing: ts.Type[];
  /**
   * The type that a generic class implements, with the arguments that its declaration writes. A wrapper holds such a
   * type.
   */
  readonly implemented?: { readonly written: readonly ts.Type[]; readonly given: ts.Type };
}

function createReading(): Reading {
  return { names: new Map(), described: new Map(), enclosing: [] };
}

/** The checker has no public accessor for the keys of a mapped type, and sets `constraintType` only on demand. */
function keysOf(mapped: ts.Type & { readonly constraintType?: ts.Type }, checker: ts.TypeChecker): ts.Type | undefined {
  mapped.getProperties();
  // With `T extends Item[]`, the properties of `Readonly<T>` are those of an array, so only printing needs its keys.
  if (mapped.constraintType === undefined) checker.typeToString(mapped, undefined, ts.TypeFormatFlags.InTypeAlias);
  return mapped.constraintType;
}

/** The checker has no public accessor for the type of a key that is mapped or computed, as in `{ [Color.Red]: 0 }`. */
function nameTypeOf(property: ts.Symbol & { readonly links?: { readonly nameType?: ts.Type } }): ts.Type | undefined {
  return property.links?.nameType;
}

/** Tests for a type such as `Partial<T>`, `Omit<T, "id">` or `Record<K, V>`, whose keys depend on a type parameter. */
function hasGenericKeys(type: ts.Type, checker: ts.TypeChecker): boolean {
  if (type.isIntersection()) return type.types.some((member) => hasGenericKeys(member, checker));
  if (!(type.flags & ts.TypeFlags.Object && (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped)) return false;
  const isGeneric = (keys: ts.Type): boolean =>
    keys.isUnionOrIntersection() ? keys.types.some(isGeneric) : (keys.flags & GENERIC) !== 0;
  const keys = keysOf(type, checker);
  return keys === undefined || isGeneric(keys);
}

/**
 * Returns the generic `T` of a type of the form `{ [P in keyof T]: … }`. A patch such as `Partial<T>` counts as a
 * record.
 */
function mappedSource(type: ts.Type, checker: ts.TypeChecker): ts.Type | undefined {
  if (!(type.flags & ts.TypeFlags.Object) || !hasGenericKeys(type, checker)) return undefined;
  const [declaration] = type.getSymbol()?.declarations ?? [];
  const isWhole =
    declaration && ts.isMappedTypeNode(declaration) && declaration.questionToken?.kind !== ts.SyntaxKind.QuestionToken;
  const written = isWhole === true ? declaration.typeParameter.constraint : undefined;
  const keys = keysOf(type, checker);
  return written !== undefined && ts.isTypeOperatorNode(written) && keys?.isIndexType() === true
    ? keys.type
    : undefined;
}

/** Describes a property or parameter. An optional one does not repeat `undefined` in its schema. */
export function named(name: string, schema: Schema, optional: boolean): NamedSchema {
  if (!optional) return { name, schema };
  const present = schema.kind === "union" ? unionOf(schema.members.filter(({ kind }) => kind !== "undefined")) : schema;
  return { name, schema: present, optional };
}

function literalOf(value: string | number | ts.PseudoBigInt): Schema {
  if (typeof value !== "object") return { kind: "literal", value };
  return { kind: "bigintLiteral", digits: `${value.negative ? "-" : ""}${value.base10Value}` };
}

/** Sorts the members, because the checker orders them by when it first met them. */
export function unionOf(all: readonly Schema[]): Schema {
  const flat = all.flatMap((member) => (member.kind === "union" ? member.members : [member]));
  const isBoolean = (member: Schema): boolean => member.kind === "literal" && typeof member.value === "boolean";
  const merged: readonly Schema[] =
    flat.filter(isBoolean).length === 2 ? [...flat.filter((member) => !isBoolean(member)), { kind: "boolean" }] : flat;
  const byText = new Map(merged.map((member) => [JSON.stringify(member), member]));
  const members = [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, member]) => member);
  return members.length === 1 && members[0] !== undefined ? members[0] : { kind: "union", members };
}

function latticeContent(lattice: Lattice, argument: (index: number) => Schema): Schema {
  switch (lattice) {
    case "GrowSet":
    case "Once":
      return { kind: "set", element: argument(0) };
    case "Counter":
      return { kind: "map", key: argument(0), value: { kind: "number" } };
    case "Tally":
      return { kind: "map", key: argument(0), value: { kind: "set", element: argument(1) } };
    case "GrowMap":
      return { kind: "map", key: argument(0), value: argument(1) };
    case "MaxReg":
      return { kind: "object", properties: [{ name: "value", schema: widen(argument(0)) }] };
  }
}

/** Mirrors `Widened<T>`: `new MaxReg(0)` holds any number. */
function widen(schema: Schema): Schema {
  if (schema.kind === "union") return unionOf(schema.members.map(widen));
  if (schema.kind === "bigintLiteral") return { kind: "bigint" };
  if (schema.kind === "template") return { kind: "string" };
  return schema.kind === "literal" ? { kind: typeof schema.value === "string" ? "string" : "number" } : schema;
}
