/**
 * Executes the load of a property and the test for one. It decides which property a key names, and finds it on the
 * object, on a prototype or in the library.
 *
 * Exact, because a computed name on a record is the key of a cell:
 *
 *     private limits: Record<string, number> = {};
 *     @On() raise(m: { name: string }) { this.limits[m.name] = (this.limits[m.name] ?? 0) + 1; }
 *
 * Opaque, because a computed name on `this` may be any field:
 *
 *     @On() read(m: { name: string }) { this.last = String((this as any)[m.name]); }
 */
import { propertyOperator } from "../../model/operator.ts";
import { consequence } from "../../model/reason.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import { describeBuiltInMethod, hasComputedName, prototypesOf } from "../domain/classes.ts";
import { INDEX, isIsolated, isWritten, type Escape, type HeapObject, isUndeclared } from "../domain/heap.ts";
import {
  ABSENT,
  BIGINT,
  BOOLEAN,
  isEmpty,
  NOTHING,
  NULLISH,
  NUMBER,
  present,
  primitive,
  STRING,
  TRUTHY,
  UNDEFINED,
  union,
  type Type,
} from "../domain/types.ts";
import {
  bitsOf,
  isPrimitive,
  single,
  type Additions,
  type Data,
  type LocalObject,
  type Value,
} from "../domain/values.ts";
import { PRIVATE_MEMBER, REPEATED_CLASS } from "../ir/ir.ts";
import { SINK } from "../library/riven.ts";
import { findRow } from "../library/table.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { pick } from "../memory/instantiate.ts";
import { layoutOf, liveEntries, lookup, nameOf, positionsOf } from "../memory/locals.ts";
import { observe, peek } from "../memory/observe.ts";
import { ROLE_CLASS, roleName } from "../memory/unanalysed/escape.ts";
import { escape, loseTrack, publish } from "../memory/publish.ts";
import { escapeOf, inspect, locationAt, query, update, useEscaped } from "../memory/state.ts";
import { mayOwnObject } from "./conversions.ts";
import { handleMember, isLibraryAccessor, libraryMember, libraryValue } from "./objects.ts";
import {
  boolean,
  isRolePrototype,
  mayBeRole,
  noteClassTest,
  objectsOf,
  operand,
  toText,
  unanalysed,
} from "./operators.ts";
import { noteDiscriminant, tagOfVariant, variantsOf } from "../memory/variants.ts";
import { helperOf } from "../memory/helpers.ts";
import { branch } from "../memory/branches.ts";
import { listedValues } from "../memory/listedValues.ts";

export function kindOf(value: Case): HeapObject["kind"] | undefined {
  return value.kind === "local" ? value.object.kind : value.objects[0]?.kind;
}

/** The interpreter does not track which properties of an error are its own, or are enumerable. */
export function isError(value: Case): boolean {
  return (value.kind === "local" ? [value.object] : value.objects).some(mayHaveStack);
}

/** Tests for an error. Its stack names the generated files, so a client could tell them from the original. */
export function mayHaveStack({ kind, prototype }: LocalObject | HeapObject): boolean {
  return kind === "instance"
    ? typeof prototype === "string" && prototype.endsWith("Error")
    : kind === "record" && prototype !== undefined && prototypesOf({ prototype }) === undefined;
}

/**
 * Tests for an error whose name, message or stack may be an object. Printing it converts that object, and so does the
 * first read of its stack.
 */
export function mayLackText(object: LocalObject | HeapObject): boolean {
  return (
    mayHaveStack(object) &&
    (hasComputedName(object) ||
      mayOwnObject(object, ["name", "message", "stack", "constructor"], ({ kind }) => kind !== "foreign"))
  );
}

/** Returns the possible elements of some typed arrays: numbers, bigints or both. */
export function elementBits({ objects }: Type): number {
  return objects.reduce((bits, { elements }) => bits | (elements.bits & (NUMBER | BIGINT)), 0);
}

/** Tests whether some typed arrays convert these primitives without throwing. */
export function acceptsElement(arrays: Type, bits: number): boolean {
  const elements = elementBits(arrays);
  const suitsNumbers = (elements & NUMBER) === 0 || (bits & BIGINT) === 0;
  const suitsBigints = (elements & BIGINT) === 0 || (bits & ~BIGINT) === 0;
  return suitsNumbers && suitsBigints;
}

/** Tests for a value whose numeric keys are positions, and not names. */
function isIndexed(value: Case): boolean {
  const kind = kindOf(value);
  return kind === undefined || ["array", "bytes", "instance"].includes(kind);
}

function isList(value: Case): boolean {
  return kindOf(value) === "array" || kindOf(value) === "bytes";
}

const NO_RECORD = {
  what: "a computed property name on a value that may be no record",
  fix: "if one variable or property holds values of several kinds, give each kind one of its own",
};

const NO_NUMBER = {
  what: "an index that may be no number, whatever its type says",
  fix: "convert the index with `Number(…)`. If one property holds both lists and dictionaries, give each kind a property of its own",
};

const OF_UNKNOWN_KIND = {
  what: "a computed property name on a value that may be any object, whatever its type says",
  fix: "copy the value first: a dictionary with `{ ...value }`, and a list with `[...value]`",
};

const UNTYPED = {
  what: "a computed property name on a value whose type is `any`, `unknown` or a type parameter, whatever a cast says",
  fix: "declare a dictionary as a `Record` where it enters the role, or convert the index of an array with `Number(…)`",
};

const COMPUTED_MEMBER = {
  what: "a computed member of a `Map` or a `Set`",
  fix: "call each method by its name, in a branch of its own",
};

const MISSING_INDEX = {
  what: "a write at an index that may be `undefined` or `null`, whatever its type says",
  fix: "convert the index with `Number(…)`",
};

/**
 * Converts a key as a property access does: 1 and "1" name the same property. An index remains a number, and the bits
 * of any other key say whether it was one.
 */
function propertyKey(run: Activation, container: Case, given: Value, writes: boolean): Data {
  const key = operand(run, given);
  const isNumber = isPrimitive(given) && (key.bits & ~NUMBER) === 0;
  const name = nameOf(key);
  // A computed index may be negative or fractional, so such a constant may name the same property as any computed one.
  const isNumberButNoIndex = name !== undefined && String(Number(name)) === name && !INDEX.test(name);
  if (isNumberButNoIndex && isIndexed(container))
    return run.data(run.terms.opaque("a number that is no index", []), primitive(NUMBER));
  // The declared type of any data may be a record, but the heap also has the other kinds.
  const isUntyped =
    container.kind === "data" &&
    container.objects.every(
      ({ flags, kind }) => flags.has("untyped") && (writes ? kind === "array" : kind !== "record"),
    );
  const isOtherName = name !== undefined && name !== "length" && !INDEX.test(name);
  const addsNameToArray = writes && kindOf(container) === "array" && isOtherName;
  const isComputedName = name === undefined && !isNumber;
  if (isUntyped && (addsNameToArray || isComputedName)) return anyName(run, container, key, writes);
  if (name !== undefined) return isNumber ? key : run.constant(name);
  if ((isNumber && isIndexed(container)) || isSink(container)) return key;
  // In `names[order[i]]`, a missing index names a property that is no element, as NaN does. A write is excluded,
  // because it would create the property `undefined` or `null`, which a read of that name would not find.
  if (isList(container) && isPrimitive(given) && (key.bits & ~(NUMBER | NULLISH)) === 0)
    return writes
      ? unanalysed(run, MISSING_INDEX, [container])
      : run.data(run.terms.opaque("an index that may be missing", [key.term]), primitive(NUMBER));
  if (kindOf(container) !== "record") return refuseName(run, container);
  return isRoot(run, container)
    ? unanalysed(
        run,
        { what: "a computed property of `this`: it may be any field", fix: "name the member or use a `Map`" },
        [container],
      )
    : { ...toText(run, given), bits: isNumber ? NUMBER : STRING };
}

/**
 * Gives up on a computed name in a container that is no record, and blames the declaration that has left its type open.
 */
function refuseName(run: Activation, container: Case): Data {
  const objects = container.kind === "data" ? container.objects : [];
  const declaration = objects.find(({ witnesses }) => witnesses.untypedAt !== undefined)?.witnesses.untypedAt;
  if (declaration !== undefined) return unanalysed(run, UNTYPED, [container], declaration);
  const isCollection = kindOf(container) === "map" || kindOf(container) === "set";
  if (objects.some(({ flags }) => flags.has("untyped"))) return unanalysed(run, OF_UNKNOWN_KIND, [container]);
  if (isCollection) return unanalysed(run, COMPUTED_MEMBER, [container]);
  return unanalysed(run, objects.length === 0 || isList(container) ? NO_NUMBER : NO_RECORD, [container]);
}

/** Describes a name on a primitive, or on any data that is no record. It may be an index, `length` or another name. */
function anyName(run: Activation, container: Data, key: Data, writes: boolean): Data {
  const why = "a computed property name on a value that may be no record";
  run.inexact(why);
  if (container.objects.length > 0) query(run, container, { aspect: "order", type: container, pure: (term) => term });
  if (writes) {
    for (const object of writable(run, container)) {
      object.witnesses.namedAt ??= run.span;
      for (const flag of ["hasNamedProperties", "alteredByCodec"] as const) run.heap.flag(object, flag);
    }
    if (container.objects.length > 0) moveElements(run, container, [key.term], holes(run));
    run.mayThrow("`length` throws for a value that is no length");
  }
  return run.data(run.terms.opaque(why, [key.term]), primitive(NUMBER | STRING));
}

function isSink(value: Case): boolean {
  const callee = value.kind === "data" ? value.objects[0]?.callee : undefined;
  return callee?.kind === "library" && callee.name === SINK;
}

/** Every member of a sink is another sink, except for `then`. */
function sinkMember(run: Activation, key: Data): Value {
  const mayBeThen = (term: Term): boolean =>
    term.kind === "pure" && term.op === "?:"
      ? term.args.slice(1).some(mayBeThen)
      : term.kind !== "literal" || term.value === "then";
  if (nameOf(key) === "then") return run.undefined;
  const member = libraryValue(run, SINK);
  const isThen = run.terms.pure("===", [key.term, run.terms.literal("then")]);
  return key.bits & STRING && mayBeThen(key.term) ? run.choose(isThen, run.undefined, member) : member;
}

function isRoot(run: Activation, value: Case): boolean {
  return value.kind === "data" && value.objects.some((object) => object === run.instance.root);
}

/** Gives `this` or a helper its path again, after it has passed through the heap. */
function located(run: Activation, value: Case): Case {
  const helper = value.kind === "data" ? helperOf(run, value.objects) : undefined;
  if (value.kind === "data" && helper !== undefined)
    return { ...value, location: locationAt(run, [run.terms.literal(helper)]) };
  if (value.kind !== "data" || !isRoot(run, value)) return value;
  return value.objects.length === 1
    ? { ...value, location: { path: [], after: run.log.effects, scope: run.scope } }
    : unanalysed(run, "a value that may be `this` or another object", [value]);
}

/** A static member may replace the name of a class with any value, or with a getter. */
function hasPlainName(run: Activation): boolean {
  return objectsOf(run, run.role?.class ?? run.never).every((roleClass) =>
    isEmpty(present(run.heap.lookup(roleClass, "name"))),
  );
}

/** Runs an access for each case of an object. Whatever it would do to an unknown value is unknown. */
export function access(
  run: Activation,
  object: Value,
  key: Value,
  operands: readonly Value[],
  writes: boolean,
  operation: (target: Case, key: Data) => Value,
): Value {
  const names = memberNames(run, object, key);
  if (names !== undefined)
    return forEachName(run, peek(run, key), names, (name) => access(run, object, name, operands, writes, operation));
  const read = !writes && key.kind === "data" && isPrimitive(key) ? nameOf(key) : undefined;
  return dispatch(
    run,
    required(run, object),
    (given) => {
      if (given.kind === "data" && given.objects.some(isIsolated))
        return run.world.useEntry(run, [given, key, ...operands]);
      const target = located(run, given);
      // A key from outside the program, such as a symbol, is the cause of whatever becomes of the object.
      const outside = writes ? objectsOf(run, key).find(({ kind }) => kind === "foreign")?.escape : undefined;
      if (outside !== undefined && run.phase === "module" && target.kind === "local")
        run.heap.markEscaped(target.object.site, outside);
      const cause = kindOf(target) === "foreign" && target.kind === "data" ? target.objects[0]?.escape : undefined;
      if (cause !== undefined) return accessUnknown(run, target, key, operands, writes, cause);
      const name = propertyKey(run, target, key, writes);
      if (name.objects.length === 0) return operation(target, name);
      // The analysis has given up on the key.
      if (operands.length > 0 || !isPrimitive(key)) escapeInto(run, [key, ...operands], name);
      return name;
    },
    writes,
    read === undefined ? undefined : ({ properties }) => !properties.has(read),
  );
}

/** Accesses a property of a value that comes from unanalysed code, which thereby receives the key and the operands. */
function accessUnknown(
  run: Activation,
  target: Case,
  key: Value,
  operands: readonly Value[],
  writes: boolean,
  cause: Escape,
): Value {
  const mayBeRoleClass = objectsOf(run, target).some((object) => object === run.role?.target);
  if (mayBeRoleClass) {
    const readsName = !writes && key.kind === "data" && nameOf(key) === "name";
    if (readsName && objectsOf(run, target).length === 1 && hasPlainName(run)) return roleName(run);
    escape(run, [target], [], { ...cause, span: run.span });
  }
  const result = useEscaped(run, cause);
  if (operands.length > 0 || !isPrimitive(key)) escapeInto(run, [key, ...operands], result);
  if (writes && run.storesFunctions)
    for (const owner of objectsOf(run, target)) run.heap.flag(owner, "changedByHandler");
  return result;
}

/** Lists the names that a computed key may have, if it selects a member and not an entry of a dictionary. */
function memberNames(run: Activation, object: Value, key: Value): readonly string[] | undefined {
  if (run.phase !== "handler" || !isPrimitive(key)) return undefined;
  if (key.kind === "data" && nameOf(key) !== undefined) return undefined;
  const hasMembers = (owner: HeapObject): boolean =>
    owner === run.instance.root || owner.helper !== undefined || ["handle", "map", "set"].includes(owner.kind);
  return objectsOf(run, object).some(hasMembers) ? listedValues(run, peek(run, key)) : undefined;
}

function forEachName(run: Activation, key: Term, names: readonly string[], use: (name: Data) => Value): Value {
  const [first, ...others] = new Set(names);
  const name = run.constant(first);
  if (others.length === 0) return use(name);
  return branch(
    run,
    run.terms.pure("===", [key, name.term]),
    () => use(name),
    () => forEachName(run, key, others, use),
  );
}

/** Lets values escape into an unknown value that has already been reported. */
export function escapeInto(run: Activation, values: readonly Value[], unknown: Data | undefined): void {
  const cause = unknown?.objects[0]?.escape;
  if (cause !== undefined) escape(run, values, [], cause);
}

export function load(run: Activation, object: Value, key: Value, receiver?: Value): Value {
  const fixed = fixedProperty(run, object, key);
  if (fixed !== undefined) return fixed;
  return access(run, object, key, [], false, (owner, name) => {
    checkBrand(run, owner, name);
    const found = withStack(run, withInherited(run, find(run, owner, name), name), owner, name);
    if (!leavesOf(run.terms, found).some(isGetter)) return found;
    return dispatch(run, found, (member) => (isGetter(member) ? runGetter(run, member, receiver ?? owner) : member));
  });
}

/** Tells a private member from a quoted name, as in `filter["#e"]`. The key of a role's `#` field is its bare name. */
function mayBePrivate({ instance }: Activation, name: string): boolean {
  if (!name.startsWith("#")) return false;
  return name.includes(PRIVATE_MEMBER) || instance.root?.properties.has(name) === true;
}

/** Notes that an access to a private member throws if the object lacks it, as in `Job.prototype.run.call({})`. */
export function checkBrand(run: Activation, owner: Case, key: Data): void {
  const name = nameOf(key);
  if (name === undefined || !mayBePrivate(run, name)) return;
  const isOwn =
    owner.kind === "local"
      ? owner.object.log.some((entry) => entry.kind === "put" && nameOf(entry.key) === name)
      : owner.bits === 0 &&
        owner.objects.every(({ properties }) => ((properties.get(name)?.bits ?? ABSENT) & ABSENT) === 0);
  if (name.endsWith(REPEATED_CLASS) || (!isOwn && inherited(run, owner, key) === undefined))
    run.mayThrowAnyway("the object may lack this private member, and then this throws");
}

/**
 * Returns a primitive property of a stored record that this activation has created, if nothing ever changes it there.
 */
function fixedProperty(run: Activation, object: Value, key: Value): Value | undefined {
  const name = key.kind === "data" && isPrimitive(key) ? nameOf(key) : undefined;
  if (object.kind !== "local" || object.object.kind !== "record" || name === undefined) return undefined;
  if (!isWritten(object.object.site) || isWritten(object.object.site, name)) return undefined;
  const { value, isExact, mayBeAbsent } = lookup(run, object.object, run.constant(name), () => run.never);
  return isExact && !mayBeAbsent && isPrimitive(value) ? value : undefined;
}

/** A computed name may find a member of `Object.prototype`, so the result may be truthy even if no own property is. */
function withInherited(run: Activation, found: Value, key: Data): Value {
  if (nameOf(key) !== undefined || (key.bits & STRING) === 0 || (bitsOf(found) & TRUTHY) !== 0) return found;
  return run.data(
    run.terms.opaque("an inherited property", [peek(run, found), key.term]),
    primitive(bitsOf(found) | STRING),
  );
}

/**
 * The library writes the `stack` of an error without a description, so any key that may name it may find an unknown
 * value.
 */
function withStack(run: Activation, found: Value, owner: Case, key: Data): Value {
  const name = nameOf(key);
  if (!(name === undefined ? key.bits & STRING : name === "stack") || !isError(owner)) return found;
  if ((owner.kind === "local" ? [owner.object] : owner.objects).some(mayLackText)) operand(run, owner);
  return run.anyOf([found, libraryValue(run, "Error.prototype.stack")], [key.term]);
}

function isGetter(leaf: Case): boolean {
  if (leaf.kind === "local") return leaf.object.kind === "accessor";
  return leaf.objects.some(({ kind, callee }) => {
    const row = callee?.kind === "library" ? callee.row : undefined;
    const isLibraryGetter = row?.class === "memory" ? GETTERS.has(row.primitive) : row !== undefined && "getter" in row;
    return kind === "accessor" || isLibraryGetter;
  });
}

const GETTERS: ReadonlySet<string> = new Set(["size", "counterValue"]);

/** Returns the description of an arrow member that is stored as an accessor. */
export function arrowOf(member: Case): HeapObject | undefined {
  return member.kind === "data"
    ? member.objects.find(({ kind, callee }) => kind === "accessor" && callee !== undefined)
    : undefined;
}

function runGetter(run: Activation, member: Case, receiver: Value): Value {
  const { callee, self } = arrowOf(member) ?? {};
  if (callee?.kind === "closure") {
    const bound = run.local("function", run.site("function", "member"));
    const bindings = new Map(callee.closure.bindings);
    bound.object.closure = {
      ...callee.closure,
      bindings: self === undefined ? bindings : bindings.set(self, run.binding(receiver)),
    };
    return bound;
  }
  const getter = kindOf(member) === "accessor" ? find(run, withoutLocation(member), run.constant("get")) : member;
  return isPrimitive(getter) ? run.undefined : run.world.call(run, getter, receiver, []);
}

export function withoutLocation(value: Case): Case {
  return value.kind === "local" ? value : { kind: "data", term: value.term, bits: value.bits, objects: value.objects };
}

/** Finds a property on an object or its prototypes, without running getters. */
export function find(run: Activation, owner: Case, key: Data): Value {
  const name = nameOf(key);
  if (owner.kind === "local") return findInLocal(run, owner.object, key);
  const [first] = owner.objects;
  if (first === undefined) return findInPrimitive(run, owner, key);
  if (first.kind === "foreign") return first.escape === undefined ? owner : useEscaped(run, first.escape);
  if (first.handle !== undefined) return handleMember(run, owner, first, first.handle, name ?? "") ?? run.undefined;
  if (first.callee?.kind === "library") {
    const own = first.callee.name;
    if (isSink(owner)) return sinkMember(run, key);
    // A namespace need not be a function: `Reflect.apply` is a member of its own.
    if (name !== undefined && ["call", "apply", "bind"].includes(name) && first.callee.row.class !== "namespace")
      return inherited(run, owner, key) ?? run.undefined;
    const method = describeBuiltInMethod(first);
    if (method === undefined) return libraryValue(run, `${own}${own.endsWith("#") ? "" : "."}${name ?? ""}`);
    return name === undefined || name in Function.prototype
      ? unanalysed(run, consequence("a property of", method), [])
      : run.undefined;
  }
  if (first.callee?.kind === "send") return run.giveUp("a message that is used as a value");
  // The name of a class is a constant, although a bundler may have changed it.
  if (name === "name" && hasDeclaredName(first)) {
    first.flags.add("nameRead");
    return run.data(run.terms.pure({ kind: "nameOf", id: first.id }, []), primitive(STRING));
  }
  return findInHeap(run, owner, first.kind, key);
}

/** Tests for a function or a class of a module whose `name` nothing has replaced. */
function hasDeclaredName(object: HeapObject): boolean {
  const isModuleFunction = object.callee?.kind === "closure" && object.origin === "module";
  return isModuleFunction && !object.properties.has("name") && escapeOf(object, "name") === undefined;
}

/** The kinds of object whose named properties the analysis describes. */
const KINDS_WITH_PROPERTIES: ReadonlySet<HeapObject["kind"]> = new Set(["record", "function", "accessor"]);

function findInHeap(run: Activation, owner: Data, kind: HeapObject["kind"], key: Data): Value {
  const name = nameOf(key);
  const hasElements = kind === "array" || kind === "bytes";
  if (hasElements && name === "length") return lengthInHeap(run, owner);
  const hasProperties = hasElements || KINDS_WITH_PROPERTIES.has(kind);
  const tag = name === undefined ? undefined : tagOfVariant(run, owner, name);
  if (tag !== undefined) return run.constant(tag);
  const objects = variantsOf(run, owner);
  const type = hasProperties
    ? objects.map((object) => run.heap.lookup(object, name)).reduce(union, NOTHING)
    : primitive(ABSENT);
  const base = type.bits & ABSENT ? inherited(run, owner, key) : undefined;
  if (isEmpty(present(type)) && (base !== undefined || owner.location === undefined)) {
    const cause = objects.map((object) => escapeOf(object, name)).find((escaped) => escaped !== undefined);
    inspect(run, objects, name);
    if (cause === undefined || run.phase === "handler") return base ?? run.undefined;
    // The object may still inherit the property, and a write through it must reach that value.
    return base === undefined ? run.foreign(cause) : run.anyOf([run.foreign(cause), base], []);
  }
  const pure = (term: Term): Term =>
    name === undefined ? run.terms.pure("[]", [term, key.term]) : run.terms.project(term, name);
  const own = query(
    run,
    { ...owner, objects },
    { key: key.term, name, aspect: "value", type: base === undefined ? type : present(type), pure },
  );
  if (name !== undefined && base === undefined) noteDiscriminant(owner, name, own.term);
  return base === undefined ? own : run.anyOf([own, base], [own.term]);
}

function lengthInHeap(run: Activation, array: Data): Data {
  const type = primitive(NUMBER);
  const length = query(run, array, { aspect: "size", type, pure: (term) => sizeTerm(run, term, "length") });
  // After `index.addAll(docs)`, the entry may have changed `docs`, but `this.count += docs.length` still adds an
  // integer.
  const isKeptByEntry = length.term.kind === "opaque" && array.objects.some(({ flags }) => flags.has("passedToEntry"));
  return isKeptByEntry ? run.data(run.terms.pure("unknown length", [length.term]), type) : length;
}

/** Returns the length or size of an immutable collection. */
export function sizeTerm({ terms }: Activation, collection: Term, name: "length" | "size"): Term {
  return collection.kind === "configuration"
    ? terms.project(collection, name)
    : terms.pure(propertyOperator(name), [collection]);
}

function findInPrimitive(run: Activation, { term, bits }: Data, key: Data): Value {
  const name = nameOf(key);
  if (bits & STRING && name === "length") return run.data(sizeTerm(run, term, name), primitive(NUMBER));
  if (name === undefined || INDEX.test(name)) {
    if ((bits & STRING) === 0) return run.undefined;
    return run.data(
      name === undefined ? run.terms.pure("[]", [term, key.term]) : run.terms.project(term, name),
      primitive(STRING | UNDEFINED | (name === undefined && key.bits & STRING ? NUMBER : 0)),
    );
  }
  return libraryMember(run, wrapperClassOf(bits), name) ?? run.undefined;
}

function wrapperClassOf(bits: number): string {
  if (bits & STRING) return "String";
  if (bits & NUMBER) return "Number";
  return bits & BIGINT ? "BigInt" : "Boolean";
}

function findInLocal(run: Activation, object: LocalObject, key: Data): Value {
  const name = nameOf(key);
  const absent = (): Value => inherited(run, { kind: "local", object }, key) ?? run.undefined;
  if (object.kind === "array" && name === "length") return lengthOf(run, object);
  const hasProperties =
    object.kind === "array" ? name === undefined || INDEX.test(name) : KINDS_WITH_PROPERTIES.has(object.kind);
  if (!hasProperties) return absent();
  const { value, isExact } = lookup(run, object, key, absent);
  if (isExact || !isPrimitive(value)) return value;
  const whole = peek(run, { kind: "local", object });
  return run.data(
    name === undefined ? run.terms.pure("[]", [whole, key.term]) : run.terms.project(whole, name),
    primitive(bitsOf(value)),
  );
}

export function lengthOf(run: Activation, object: LocalObject): Data {
  // A model that numbers the elements of its own result need not lose what it knows about them.
  if (run.context.isModel && object.creationTime > run.context.creationTime && object.scope !== run.scope) {
    return run.data(
      run.terms.opaque(
        "an index",
        run.control.guard.conjuncts.map(({ term }) => term),
      ),
      primitive(NUMBER),
    );
  }
  const end = positionsOf(liveEntries(run, object)).at(-1);
  return end?.isExact === true
    ? run.constant(end.least)
    : run.data(sizeTerm(run, peek(run, { kind: "local", object }), "length"), primitive(NUMBER));
}

export function prototypeOf(value: Case): LocalObject["prototype"] | Type {
  return value.kind === "local" ? value.object.prototype : value.objects[0]?.prototype;
}

/** Every class has these of its own, so they hide the static members of its base classes. */
const OWN_OF_CLASSES: ReadonlySet<string | undefined> = new Set(["name", "length"]);

/** Finds a property on a prototype. A computed key is assumed to miss the members of the library's classes. */
export function inherited(run: Activation, instance: Case, key: Data): Value | undefined {
  const name = nameOf(key);
  const prototype = kindOf(instance) === "function" && OWN_OF_CLASSES.has(name) ? "Function" : prototypeOf(instance);
  if (prototype === undefined) return undefined;
  if (typeof prototype === "string")
    return name === undefined || INDEX.test(name) ? undefined : fromLibrary(run, instance, prototype, name);
  // The objects of one allocation site may have different classes.
  const termOf = ({ objects: [only, other] }: Type): Term =>
    other === undefined
      ? run.terms.pure({ kind: "prototypeOf", id: only?.id }, [])
      : run.terms.opaque("the class of an object", [peek(run, instance)]);
  const value = "kind" in prototype ? prototype : run.data(termOf(prototype), prototype);
  if (name === "constructor" && isRolePrototype(run, objectsOf(run, value))) return classOfRole(run, value);
  if (name === "constructor" || name === undefined) noteClassTest(run, value);
  if (name !== undefined && isRolePrototype(run, objectsOf(run, value)))
    (run.instance.inherited ??= new Set()).add(name);
  const found = dispatch(run, value, (base) => find(run, base, key));
  return found.kind === "data" && found.term === run.undefined.term ? undefined : found;
}

/** Describes `this.constructor` in a role. While its constructor runs, that is `new.target`. */
function classOfRole(run: Activation, prototype: Value): Value {
  const { target, class: declared = run.never } = run.role ?? {};
  const [own] = objectsOf(run, declared);
  const isOwn = ({ escape: cause, properties }: HeapObject): boolean => {
    const { bits, objects = [] } = properties.get("constructor") ?? {};
    const isOnlyOwnClass = bits === 0 && objects.length === 1 && objects[0] === own;
    return cause === undefined && isOnlyOwnClass;
  };
  return target?.escape !== undefined && objectsOf(run, prototype).every(isOwn)
    ? run.foreign(target.escape)
    : run.giveUp(ROLE_CLASS);
}

/** The members whose rows hold for elements of any type. Bytes inside an `unknown` may be any typed array. */
const OF_ANY_TYPED_ARRAY: ReadonlySet<string> = new Set(
  [
    "length byteLength slice subarray join includes indexOf lastIndexOf keys values entries",
    "forEach some every find findIndex findLast findLastIndex reduce reduceRight",
  ].flatMap((names) => names.split(" ")),
);

/** Finds a member that an object inherits from a class of the library. */
function fromLibrary(run: Activation, instance: Case, owner: string, name: string): Value | undefined {
  const mayBeBuffer = instance.kind === "data" && instance.objects.some(({ flags }) => flags.has("mayBeBuffer"));
  const isUntyped =
    instance.kind === "data" && instance.objects.some(({ kind, flags }) => kind === "bytes" && flags.has("untyped"));
  const isOfTypedArrays = name in Uint8Array.prototype && !(name in {});
  const lacksRow = isUntyped && isOfTypedArrays && !OF_ANY_TYPED_ARRAY.has(name);
  // The slice of a buffer shares its memory.
  const own = libraryMember(run, lacksRow ? "TypedArray" : owner, mayBeBuffer && name === "slice" ? "subarray" : name);
  const member = own ?? (mayBeBuffer ? libraryMember(run, "Buffer", name) : undefined);
  // An accessor without a row may return another name for its receiver's content.
  const cause = member?.objects[0]?.escape;
  if (cause !== undefined && isLibraryAccessor(own === undefined ? "Buffer" : owner, name))
    loseTrack(run, [instance], cause);
  return member === own || member === undefined ? member : run.anyOf([member, run.undefined], [peek(run, instance)]);
}

/** Lists the heap objects whose description a write extends. A write to any other throws, or is opaque. */
export function writable(run: Activation, { objects }: Data): readonly HeapObject[] {
  const isConstant = ({ origin }: HeapObject): boolean =>
    origin === "library" || (origin === "module" && run.phase !== "module");
  return objects.filter((object) => !isConstant(object) && !isUndeclared(object));
}

export function checkWritable(run: Activation, { site }: LocalObject): void {
  if (site.flags.has("frozen")) run.mayThrowAnyway("the object may be frozen, and then this write throws");
}

export function holes(run: Activation): Additions {
  return single(run.data(run.undefined.term, primitive(ABSENT)));
}

/** Lets the elements of an array move or disappear, and adds others, in a way that `inputs` and the array determine. */
export function moveElements(run: Activation, array: Case, inputs: readonly Term[], added = single()): void {
  const { terms, heap } = run;
  if (array.kind === "local") {
    const { object } = array;
    checkWritable(run, object);
    // The move also affects what the same loop writes in its next iteration, so the loop must widen the array.
    run.noteRead(object);
    const by = terms.opaque("a rearrangement", [...inputs, ...layoutOf(object.log)]);
    return run.mutate(object, { kind: "havoc", keys: primitive(NUMBER), by, ...added });
  }
  const repeats = added.loop !== undefined;
  const values = added.values.map((value) => pick(run, added.loop ? [added.loop] : [], value, inputs));
  const by = terms.opaque("a rearrangement", [...inputs, ...values.map((value) => peek(run, value))]);
  const types = values.map((value) =>
    publish(run, value, array.location && [...array.location.path, terms.opaque("some index", [by])], repeats),
  );
  for (const object of writable(run, array)) {
    if (object.kind === "array")
      heap.add(object, undefined, types.reduce(union, present(heap.lookup(object, undefined))));
    for (const name of object.properties.keys()) heap.add(object, name, primitive(ABSENT));
  }
  update(run, array, { operation: "clear", term: by });
}

/** No analysed code gives these objects a property, so a test for one only reads them. */
const BUILT_IN_KINDS: ReadonlySet<HeapObject["kind"]> = new Set(["map", "set", "bytes", "instance", "timeout"]);

/** Tests for a member that the library table lists, as in `"captureStackTrace" in Error`. */
function isStaticOfLibrary(owner: Case, name: string | undefined): boolean {
  const isListed = ({ callee }: HeapObject): boolean => {
    if (name === undefined || name.includes(".")) return false;
    return callee?.kind === "library" && findRow(`${callee.name}.${name}`) !== undefined;
  };
  return owner.kind === "data" && owner.bits === 0 && owner.objects.every(isListed);
}

/** Implements `key in object`, and `Object.hasOwn` if `own` is set. */
export function has(run: Activation, object: Value, key: Value, own: boolean): Value {
  return access(run, object, key, [], false, (owner, name) => {
    const kind = kindOf(owner);
    if (kind === undefined && !own) return run.fail("`in` throws for a primitive");
    if (kind !== undefined && BUILT_IN_KINDS.has(kind) && !isError(owner)) {
      const why = "a test for a member of a built-in object";
      run.inexact(why);
      return boolean(
        run,
        run.terms.opaque(why, [kind === "timeout" ? peek(run, owner) : observe(run, owner), name.term]),
      );
    }
    if (isStaticOfLibrary(owner, nameOf(name)))
      return boolean(run, run.terms.opaque("a test for a member of the library", [name.term]));
    if (kind !== "record" && kind !== "array")
      return unanalysed(run, "a test for a property of a value that is not a record", [owner]);
    const isInstance = !own && typeof prototypeOf(owner) === "object";
    const mayFindUnlistedMember = (isInstance || isError(owner)) && nameOf(name) === undefined;
    // A component has other properties than its role.
    if (mayBeRole(run, owner) || mayFindUnlistedMember)
      return unanalysed(run, "this test for a property of an instance of a class", [owner]);
    if (nameOf(name)?.endsWith(REPEATED_CLASS) === true) {
      const why = "a test for a private member of a class that may be evaluated twice";
      run.inexact(why);
      return boolean(run, run.terms.opaque(why, [observe(run, owner)]));
    }
    const chain = (owner.kind === "local" ? [owner.object] : owner.objects).flatMap(
      (object) => prototypesOf(object) ?? [],
    );
    const mayInherit = isInstance && chain.some(({ properties }) => properties.has(nameOf(name) ?? ""));
    if (isError(owner) || (mayInherit && (bitsOf(inherited(run, owner, name) ?? run.undefined) & UNDEFINED) !== 0)) {
      run.inexact("a test for a property that an object may inherit");
      return boolean(run, run.terms.opaque("an inherited property", [observe(run, owner)]));
    }
    if (kind === "array" && nameOf(name) === "length") return run.constant(true);
    if (!own && inherited(run, owner, name) !== undefined) return run.constant(true);
    if (owner.kind === "local")
      return lookup(
        run,
        owner.object,
        name,
        () =>
          own || nameOf(name) !== undefined || (name.bits & STRING) === 0
            ? run.constant(false)
            : boolean(run, run.terms.opaque("an inherited property", [name.term])),
        () => run.constant(true),
      ).value;
    const pure = (term: Term): Term =>
      run.terms.pure(own ? "Object.hasOwn" : "in", own ? [term, name.term] : [name.term, term]);
    return boolean(
      run,
      query(run, owner, { key: name.term, name: nameOf(name), aspect: "has", type: primitive(BOOLEAN), pure }).term,
    );
  });
}
