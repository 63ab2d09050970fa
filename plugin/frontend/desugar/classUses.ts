/**
 * Summarises what a piece of syntax may do to classes and prototypes, for the case that the analysis does not execute it.
 *
 * Code obtains a class in only two ways: through a variable, or through one of the members in {@link SOURCES}. The summary follows
 * each such value through local variables. The uses that leave it alone are an allow-list, and any other use releases it.
 */
import { ts } from "ts-morph";
import type { ClassUse, Slot } from "../../core/ir/ir.ts";
import {
  INSTANCE_TEST,
  isLibraryClass,
  membersWrittenBy,
  membersWrittenByWriter,
  membersDefinedAs,
  membersDeletedAs,
  plainPath,
  RECAST,
  STRUCTURE,
} from "../../core/library/reflectionRows.ts";
import { callOf, isAssigned } from "../syntax/references.ts";
import type { Bindings } from "./bindings.ts";
import type { Unit } from "./builder.ts";
import {
  baseOf,
  contains,
  forEachOperand,
  isAccess,
  isDynamicImport,
  isStatic,
  isUnused,
  isWrapper,
  literalKey,
  thisContainer,
  unwrap,
} from "./nodes.ts";

const Kind = ts.SyntaxKind;

type Subject = Pick<ClassUse, "of" | "isPrototype">;
type Use = Pick<ClassUse, "kind" | "name"> | { readonly kind: "copy"; readonly to: Slot };

const ANY_CLASS: Subject = { of: "any class" };
const ANY_PROTOTYPE: Subject = { of: "any class", isPrototype: true };
/** Unlike a base class, the `constructor` of a value may be `Object` although no code has passed that on. */
const CONSTRUCTOR: Subject = { of: "any class" };
const ANY = [ANY_CLASS, ANY_PROTOTYPE];

/** The members by which JavaScript leads from a value to a class or a prototype. The prototype of a class is its base class. */
const SOURCES: ReadonlyMap<string | undefined, readonly Subject[]> = new Map([
  ["constructor", [CONSTRUCTOR]],
  ["prototype", [ANY_PROTOTYPE]],
  ["__proto__", ANY],
  ["getPrototypeOf", ANY],
  ["getOwnPropertyDescriptors", ANY],
]);

/** The sources that are functions. Code must call them to obtain a class. */
const CALLED: ReadonlySet<string> = new Set(["getPrototypeOf", "getOwnPropertyDescriptors"]);

/** The functions that write members, and that code can reach from any object: they are its own, or those of its `constructor`. */
const WRITERS: ReadonlySet<string | undefined> = new Set([
  "__defineGetter__",
  "__defineSetter__",
  "assign",
  "defineProperty",
  "defineProperties",
  "setPrototypeOf",
  "__lookupSetter__",
]);

/** The functions of the library that neither change nor return their arguments, each with the first position for which that holds. */
const INSPECTING: readonly (readonly [RegExp, number])[] = [
  [
    /^(?:Object|Reflect)\.(?:create|getPrototypeOf|getOwnProperty\w+|hasOwn|has|is\w*|keys|ownKeys|values|entries|get|construct)$/,
    0,
  ],
  [/^(?:String|Boolean|Array\.isArray)$/, 0],
  [/^(?:Object|Function)\.prototype\.(?:hasOwnProperty|isPrototypeOf|toString)\.call$/, 0],
  [/^Reflect\.(?:get|has)(?:Own)?Metadata(?:Keys)?$/, 0],
  [/^(?:Object\.assign|Error\.captureStackTrace)$/, 1],
  [/^Reflect\.defineMetadata$/, 2],
];

/** The functions of the library that load the member which their second argument names. */
const LOADING = /^Reflect\.get\b|\.getOwnPropertyDescriptor\b/;

/** The functions of the library that change only their first argument. */
const WRITING_FIRST =
  /^(?:Object|Reflect)\.(?:assign|defineProperty|defineProperties|deleteProperty|setPrototypeOf)$|^Error\.captureStackTrace$/;

const EVAL = /^eval\b/;

/** The operators whose result may be their right operand. */
const SELECTING: ReadonlySet<ts.SyntaxKind> = new Set([
  Kind.AmpersandAmpersandToken,
  Kind.BarBarToken,
  Kind.QuestionQuestionToken,
  Kind.CommaToken,
]);

/** The operators that at most convert their operands. */
const READING: ReadonlySet<ts.SyntaxKind> = new Set([
  Kind.EqualsEqualsEqualsToken,
  Kind.ExclamationEqualsEqualsToken,
  Kind.EqualsEqualsToken,
  Kind.ExclamationEqualsToken,
  Kind.InKeyword,
  Kind.InstanceOfKeyword,
  Kind.PlusToken,
]);

const RELEASE: readonly Use[] = [{ kind: "release" }];
const READ: readonly Use[] = [{ kind: "read" }];
const PROTOTYPE: Use = { kind: "read", name: "prototype" };
/** Equals `READ` for a class, but takes the functions out of a namespace of the library. */
const DESTRUCTURE: Use = { kind: "read" };
/** The only other uses that neither call a function of the library nor lead to its members. */
const COMPARE: Use = { kind: "read" };
const CONSTRUCT: Use = { kind: "read", name: "prototype" };
/** Releases a class only if some code may redefine `instanceof`, as any code that holds `globalThis` may, or creates a proxy. */
const TEST_INSTANCE: Use = { kind: "read", name: INSTANCE_TEST };

export function classUsesOf(unit: Unit, root: ts.Node): readonly ClassUse[] {
  const { bindings, mentions } = unit;
  const found: { readonly subject: Subject; readonly use: Use; readonly node: ts.Node }[] = [];
  const note = (subjects: readonly Subject[], uses: readonly Use[], node: ts.Node): void => {
    for (const subject of subjects) for (const use of uses) found.push({ subject, use, node });
  };
  const free = new Set(mentions.free(root));

  /** Returns the path of a member of the library, such as `Object.keys`, and otherwise an empty string. */
  function pathOf(given: ts.Expression): string {
    const node = unwrap(given);
    const binding = bindings.ofPath(node);
    if (binding !== undefined) return binding.kind === "library" ? binding.name : "";
    const owner = isAccess(node) ? pathOf(node.expression) : "";
    return owner && isAccess(node) ? `${owner}.${keyOf(node) ?? "?"}` : "";
  }

  /** Lists the names that a key may have, as far as its type tells them. */
  function namesOf(key: ts.Node): readonly string[] {
    if (ts.isComputedPropertyName(key)) return namesOf(key.expression);
    const own = bindings.checker.getTypeAtLocation(ts.isExpression(key) ? unwrap(key) : key);
    const type = bindings.checker.getBaseConstraintOfType(own) ?? own;
    return (type.isUnion() ? type.types : [type]).flatMap((one) => (one.isStringLiteral() ? [one.value] : []));
  }

  /** The analysis follows no method whose key is a number, or a symbol other than those of the library. */
  function mayNameMethod(key: ts.Expression): boolean {
    const { flags } = bindings.checker.getTypeAtLocation(unwrap(key));
    return (flags & (ts.TypeFlags.NumberLike | ts.TypeFlags.UniqueESSymbol)) === 0 || pathOf(key) !== "";
  }

  function assignedTo(target: ts.Node): readonly Use[] {
    if (ts.isObjectBindingPattern(target) || ts.isObjectLiteralExpression(target)) return [DESTRUCTURE];
    const place = ts.isExpression(target) ? unwrap(target) : target;
    // An object without a prototype would store `__proto__` as data.
    const owner = isAccess(place) && keyOf(place) === "__proto__" ? unwrap(place.expression) : undefined;
    if (owner?.kind === Kind.ThisKeyword && isFresh(owner)) return [];
    const binding = ts.isIdentifier(target) ? bindings.ofName(target) : undefined;
    const isLocal = binding?.kind === "slot" && !free.has(binding.slot) && binding.slot.global === undefined;
    return isLocal ? [{ kind: "copy", to: binding.slot }] : RELEASE;
  }

  /** Lists what the surrounding code does with the value of an expression. */
  function usesOf(node: ts.Node): readonly Use[] {
    const { parent } = node;
    if (node === root) return RELEASE;
    if (isWrapper(parent)) return ts.isHeritageClause(parent.parent) ? [PROTOTYPE] : usesOf(parent);
    if (isUnused(node)) return [];
    if (isAccess(parent)) return parent.expression === node ? [accessBy(parent)] : READ;
    if (ts.isConditionalExpression(parent)) return parent.condition === node ? [] : usesOf(parent);
    if (ts.isParameterPropertyDeclaration(parent, parent.parent)) return parent.initializer === node ? RELEASE : [];
    if (ts.isVariableDeclaration(parent) || ts.isParameter(parent) || ts.isBindingElement(parent))
      return parent.initializer === node ? assignedTo(parent.name) : [];
    if (ts.isBinaryExpression(parent)) {
      const { kind } = parent.operatorToken;
      if (kind === Kind.EqualsToken) return parent.left === node ? [] : [...assignedTo(parent.left), ...usesOf(parent)];
      if (kind === Kind.InstanceOfKeyword && parent.left === node && !isLibraryClass(pathOf(parent.right)))
        return hasOrdinaryTest(parent.right) ? [TEST_INSTANCE] : RELEASE;
      // A falsy value is no class.
      if (kind === Kind.AmpersandAmpersandToken && parent.left === node) return [];
      return SELECTING.has(kind) ? usesOf(parent) : READING.has(kind) ? [COMPARE] : RELEASE;
    }
    if (ts.isCallExpression(parent) || ts.isNewExpression(parent))
      return parent.expression !== node
        ? usesOfArgument(parent, node)
        : [ts.isNewExpression(parent) ? CONSTRUCT : PROTOTYPE];
    if (ts.isTemplateSpan(parent)) return ts.isTaggedTemplateExpression(parent.parent.parent) ? RELEASE : READ;
    if (ts.isSpreadAssignment(parent) || ts.isForInStatement(parent)) return READ;
    if (ts.isPrefixUnaryExpression(parent)) return [COMPARE];
    const isTested =
      ts.isTypeOfExpression(parent) ||
      ts.isIfStatement(parent) ||
      ts.isWhileStatement(parent) ||
      ts.isDoStatement(parent) ||
      ts.isForStatement(parent) ||
      ts.isSwitchStatement(parent) ||
      ts.isCaseClause(parent);
    return isTested ? [] : RELEASE;
  }

  /** Tests for an error class of the library or of a package. */
  function isErrorClass(node: ts.Expression): boolean {
    const [path, [signature]] = [
      pathOf(node),
      bindings.checker.getTypeAtLocation(unwrap(node)).getConstructSignatures(),
    ];
    const stack = signature?.getReturnType().getProperty("stack")?.valueDeclaration?.getSourceFile();
    const isDeclared = stack !== undefined && bindings.program.isSourceFileDefaultLibrary(stack);
    return isLibraryClass(path) && (path.endsWith("Error") || isDeclared);
  }

  /** Tests whether `new` of a base class certainly yields a new object. A constructor can return any other. */
  function createsObject(base: ts.Expression | undefined, seen: readonly ts.Node[] = []): boolean {
    if (base === undefined) return true;
    const declaration = classOf(bindings, base);
    if (declaration === undefined) return isErrorClass(base);
    const returns = (node: ts.Node): boolean => ts.isReturnStatement(node) && node.expression !== undefined;
    return (
      !seen.includes(declaration) &&
      ts.getDecorators(declaration) === undefined &&
      !declaration.members.some((one) => ts.isConstructorDeclaration(one) && contains(one, returns)) &&
      createsObject(baseOf(declaration), [...seen, declaration])
    );
  }

  /** Tests for a class that declares no `Symbol.hasInstance`, which would receive the left operand of `instanceof`. */
  function hasOrdinaryTest(node: ts.Expression): boolean {
    const declaration = classOf(bindings, node);
    if (declaration === undefined) return false;
    const base = baseOf(declaration);
    return (
      !declaration.members.some(
        (one) => isStatic(one) && one.name !== undefined && ts.isComputedPropertyName(one.name),
      ) &&
      (base === undefined || isLibraryClass(pathOf(base)))
    );
  }

  function usesOfArgument(call: ts.CallExpression | ts.NewExpression, node: ts.Node): readonly Use[] {
    const callee = unwrap(call.expression);
    const [path, at] = [pathOf(callee), call.arguments?.findIndex((one) => one === node) ?? -1];
    if (call.arguments?.some(ts.isSpreadElement) !== false) return RELEASE;
    const owner = isAccess(callee) && keyOf(callee) === "isPrototypeOf" ? unwrap(callee.expression) : undefined;
    if (owner !== undefined && isLibraryClass(pathOf(owner))) return READ;
    // The trap of a proxy receives the new prototype.
    if (/^(?:Object|Reflect)\.setPrototypeOf$/.test(path))
      return at === 0
        ? [{ kind: "write", name: STRUCTURE }]
        : isFresh(call.arguments[0] ?? callee)
          ? READ
          : [TEST_INSTANCE];
    // The third argument becomes the `this` of a getter, or the `new.target` of a trap.
    if (/^Reflect\.(?:get|construct)$/.test(path) && at === 2) return RELEASE;
    return INSPECTING.some(([name, from]) => name.test(path) && at >= from) ? READ : RELEASE;
  }

  /** Tests for an object that the code has certainly created itself, so that it is no class. */
  function isFresh(given: ts.Expression, depth = 0): boolean {
    const node = unwrap(given);
    if (ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node)) return true;
    if (ts.isNewExpression(node)) return createsObject(node.expression);
    if (ts.isCallExpression(node)) return pathOf(node.expression) === "Object.create";
    if (node.kind === Kind.ThisKeyword) {
      const container = thisContainer(node);
      return (
        container !== undefined && ts.isConstructorDeclaration(container) && createsObject(baseOf(container.parent))
      );
    }
    const binding = ts.isIdentifier(node) && depth === 0 ? bindings.ofName(node) : undefined;
    const declaration = binding?.kind === "slot" && !binding.slot.mutable ? binding.declaration : undefined;
    const initializer = declaration && ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
    return initializer !== undefined && isFresh(initializer, 1);
  }

  function write(target: ts.Expression | undefined, name: string | undefined, node: ts.Node): void {
    if (target === undefined || !isFresh(target))
      note([{ of: "unknown" }], [{ kind: "write", ...(name !== undefined && { name }) }], node);
  }

  /** Notes the class that a member leads to. `uses` lists what the code does with that member. */
  function source(names: readonly (string | undefined)[], node: ts.Node, uses: (name: string) => readonly Use[]): void {
    for (const name of names) {
      if (name !== undefined && SOURCES.has(name)) note(SOURCES.get(name) ?? [], uses(name), node);
      if (name === "eval") note(ANY, [TEST_INSTANCE], node);
      if (
        name !== undefined &&
        WRITERS.has(name) &&
        !(isAccess(node) && /^(?:Object|Reflect)$/.test(pathOf(node.expression)))
      )
        for (const member of membersWrittenByWriter(name)) write(undefined, member, node);
    }
  }

  function visitAccess(node: ts.PropertyAccessExpression | ts.ElementAccessExpression): void {
    const name = keyOf(node);
    const computed = ts.isElementAccessExpression(node) && name === undefined ? node.argumentExpression : undefined;
    // A new object without a prototype stores `__proto__` as data, and a copy of that property sets the prototype.
    const target = name === STRUCTURE ? undefined : node.expression;
    if (accessBy(node).kind === "write" && (computed === undefined || mayNameMethod(computed)))
      for (const member of membersChangedBy(node)) write(target, member, node);
    const owner = bindings.ofPath(node.expression);
    // An assignment or a decorator may replace a local class with any other.
    if (name === "prototype" && owner?.kind === "slot" && !owner.slot.mutable && ts.isClassLike(owner.declaration))
      if (free.has(owner.slot) || ts.getDecorators(owner.declaration) === undefined)
        return note([{ of: owner.slot, isPrototype: true }], usesOf(node), node);
    source(computed ? namesOf(computed) : [name], node, (member) => {
      // The classes of the library are not the protocol's, but their methods are.
      if (!CALLED.has(member)) return isLibraryClass(pathOf(node.expression)) ? [] : usesOf(node);
      const call = callOf(node);
      if (call === undefined || !ts.isCallExpression(call)) return isTestedOnly(usesOf(node)) ? [] : RELEASE;
      if (member === "getOwnPropertyDescriptors") return isCopied(call) ? [] : RELEASE;
      return call.arguments.every((one) => isLibraryClass(pathOf(one))) ? [] : usesOf(call);
    });
  }

  /** Tests for descriptors that only define the same members on another object, where they keep their names. */
  function isCopied(node: ts.Node): boolean {
    const { parent } = node;
    return (
      ts.isCallExpression(parent) &&
      parent.arguments[1] === node &&
      /^Object\.(?:create|defineProperties)$/.test(pathOf(parent.expression))
    );
  }

  /** An unknown function may be an alias of `Reflect.get`, so it may return the member that an argument names. */
  function visitCall(node: ts.CallExpression): void {
    const callee = unwrap(node.expression);
    const looksUp = keyOf(callee) === "__lookupGetter__";
    const binding = bindings.ofPath(callee);
    const declaration = binding?.kind === "slot" && !binding.slot.mutable ? binding.declaration : undefined;
    const code = declaration && ts.isVariableDeclaration(declaration) ? declaration.initializer : declaration;
    if (ts.isFunctionLike(code) || (!looksUp && /^[^?#]+$/.test(pathOf(callee)))) return;
    const keys = node.arguments.slice(looksUp ? 0 : 1).flatMap(namesOf);
    // A descriptor or a getter leads further than the member itself, so loading from the result is not harmless.
    source(
      keys.filter((key) => SOURCES.has(key)),
      node,
      () => (usesOf(node).length === 0 ? [] : RELEASE),
    );
  }

  /** Notes a member of the library that may change objects, or read a member by its name. */
  function visitLibrary(node: ts.Expression, path: string): void {
    const call = callOf(node);
    const args =
      call && ts.isCallExpression(call) && !call.arguments.some(ts.isSpreadElement) ? call.arguments : undefined;
    const [target, key] = args ?? [];
    const uses = call === undefined ? usesOf(node) : RELEASE;
    if (uses.includes(DESTRUCTURE))
      for (const name of destructuredFrom(node)) useIndirectly(name === undefined ? path : `${path}.${name}`, node);
    // A function that code has stored in the global object receives that object as its `this`.
    const owner = call !== undefined && isAccess(node) ? plainPath(pathOf(node.expression)) : "";
    if (/^global(?:This)?$/.test(owner) && !isLibraryClass(path)) useIndirectly(owner, node);
    const isInert = path !== "Symbol.hasInstance" && path !== "Proxy" && isTestedOnly(uses);
    if (isInert || (call !== undefined && path === "Object")) return;
    if (call === undefined || args === undefined || /\.(?:call|apply|bind)$/.test(path) || EVAL.test(path))
      return useIndirectly(path, node);
    // Only a reviver that has a `this` can put a class into the parsed value.
    if (path === "JSON.parse" && target !== undefined && (key === undefined || ts.isArrowFunction(key))) return;
    if (key && LOADING.test(path)) source(namesOf(key), call, () => RELEASE);
    const isKeyed =
      /^(?:Object|Reflect)\.(?:set|defineProperty|deleteProperty)$/.test(path) && key && ts.isStringLiteralLike(key);
    const members = isRecast(bindings, call) ? [RECAST] : membersWrittenBy(path);
    const named = isKeyed && members.length > 0 ? membersDefinedAs(key.text) : members;
    // A copy of an own `__proto__` sets the prototype.
    const isElsewhere = !WRITING_FIRST.test(path) || (isKeyed && key.text === STRUCTURE);
    for (const name of named) write(isElsewhere ? undefined : target, name, node);
  }

  /** Notes a member of the library whose arguments are out of sight. */
  function useIndirectly(path: string, node: ts.Node): void {
    for (const name of membersWrittenBy(path)) write(undefined, name, node);
    // A custom `instanceof` receives its left operand.
    if (LOADING.test(path) || EVAL.test(path) || path === "Symbol.hasInstance") note(ANY, RELEASE, node);
  }

  /** A base class may return any object, which then receives the fields. */
  function defineField(owner: ts.ClassLikeDeclaration, key: ts.PropertyName): void {
    const name = literalKey(key);
    if (name === STRUCTURE || !(isStatic(key.parent) || createsObject(baseOf(owner))))
      for (const member of membersDefinedAs(name)) write(undefined, member, key.parent);
  }

  function visit(node: ts.Node): void {
    const isName = ts.isIdentifier(node) || ts.isPropertyAccessExpression(node);
    const binding = isName ? bindings.ofPath(node) : undefined;
    const path = isName || ts.isElementAccessExpression(node) ? pathOf(node) : "";
    if (path !== "" && !isOwner(node)) visitLibrary(node as ts.Expression, plainPath(path));
    if (binding?.kind === "opaque" && ts.isIdentifier(node) && node.text === "eval") useIndirectly("eval", node);
    if (binding !== undefined || node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword) {
      const subjects = mentions.free(node).map((of) => ({ of }));
      const isValue = binding === undefined || binding.kind === "slot";
      if (subjects.length > 0) note(subjects, isValue ? usesOf(node) : RELEASE, node);
      return;
    }
    if (isAccess(node)) visitAccess(node);
    else if (isDynamicImport(node))
      note(
        mentions.free(node).map((of) => ({ of })),
        RELEASE,
        node,
      );
    else if (ts.isCallExpression(node)) visitCall(node);
    else if (ts.isParameterPropertyDeclaration(node, node.parent)) defineField(node.parent.parent, node.name);
    else if (ts.isMetaProperty(node)) note([ANY_CLASS], usesOf(node), node);
    else if (ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent)) {
      const key = node.propertyName ?? node.name;
      source(
        ts.isPropertyName(key) ? [literalKey(key), ...(ts.isComputedPropertyName(key) ? namesOf(key) : [])] : [],
        node,
        (name) => (CALLED.has(name) ? RELEASE : assignedTo(node.name)),
      );
    } else if ((ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) && isAssigned(node.parent)) {
      source(
        [literalKey(node.name), ...(ts.isComputedPropertyName(node.name) ? namesOf(node.name) : [])],
        node,
        () => RELEASE,
      );
    } else if (ts.isPropertyDeclaration(node)) defineField(node.parent, node.name);
    // Every other form creates an own property, and a copy of that property sets the prototype.
    const isOwn =
      ts.isObjectLiteralElementLike(node) && !(ts.isPropertyAssignment(node) && !ts.isComputedPropertyName(node.name));
    if (isOwn && node.name !== undefined && literalKey(node.name) === STRUCTURE) write(undefined, STRUCTURE, node);
    if (ts.isDecorator(node) && mentions.isRivenDecorator(node)) return;
    // The `access` of a decorator's context reads and assigns the member of any object.
    if (ts.isDecorator(node) && ts.isClassElement(node.parent) && node.parent.name !== undefined) {
      const name = literalKey(node.parent.name);
      write(undefined, name, node);
      source([name], node, () => RELEASE);
    }
    forEachOperand(node, visit);
  }

  visit(root);
  const usesBySlot = groupBy(found, ({ subject }) => (subject.isPrototype === true ? undefined : subject.of));
  return found.flatMap(({ subject, use, node }) => {
    const all = new Set([{ use, node }]);
    for (const one of all)
      if (one.use.kind === "copy") for (const next of usesBySlot.get(one.use.to) ?? []) all.add(next);
    return [...all].flatMap((one): readonly ClassUse[] => {
      if (one.use.kind === "copy") return [];
      const span = unit.span(one.node);
      const written = subject === CONSTRUCTOR ? membersWrittenThroughObject(one.use) : [];
      return [
        { ...subject, ...one.use, span },
        ...written.map(
          (name) => ({ of: "unknown", kind: "write", ...(name !== undefined && { name }), span }) as const,
        ),
      ];
    });
  });
}

/** Lists the members of any object that a use of a value may help to change, if that value is `Object`. */
function membersWrittenThroughObject(use: Use): readonly (string | undefined)[] {
  const name = use.kind === "copy" || use === PROTOTYPE ? undefined : use.name;
  if (use === COMPARE || use === CONSTRUCT || (name !== undefined && !(name in Object))) return [];
  return membersWrittenBy(name === undefined ? "Object" : `Object.${name}`);
}

function classOf(bindings: Bindings, node: ts.Expression): ts.ClassLikeDeclaration | undefined {
  const binding = bindings.ofPath(node);
  return binding?.kind === "slot" && !binding.slot.mutable && ts.isClassLike(binding.declaration)
    ? binding.declaration
    : undefined;
}

/** Tests for the `prototype` of a class of the project. That of `new.target` may be anything, since `Reflect.construct` accepts any function. */
function isPrototype(bindings: Bindings, given: ts.Expression): boolean {
  const node = unwrap(given);
  return isAccess(node) && keyOf(node) === "prototype" && classOf(bindings, unwrap(node.expression)) !== undefined;
}

/** Tests for a call of `Object.setPrototypeOf` that makes a value an instance of a class. */
export function isRecast(bindings: Bindings, call: ts.Node): boolean {
  if (!ts.isCallExpression(call)) return false;
  const [callee, prototype] = [unwrap(call.expression), call.arguments[1]];
  const owner = isAccess(callee) && keyOf(callee) === "setPrototypeOf" ? bindings.ofPath(callee.expression) : undefined;
  if (owner?.kind !== "library" || owner.name !== "Object" || call.arguments.some(ts.isSpreadElement)) return false;
  return prototype !== undefined && isPrototype(bindings, prototype);
}

function groupBy<Item, Key>(items: readonly Item[], keyFor: (item: Item) => Key): ReadonlyMap<Key, readonly Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyFor(item)) ?? [];
    group.push(item);
    groups.set(keyFor(item), group);
  }
  return groups;
}

function isTestedOnly(uses: readonly Use[]): boolean {
  return uses.every((use) => use === COMPARE || use === CONSTRUCT || use === DESTRUCTURE);
}

/** Lists the keys that a pattern takes from an expression. Undefined stands for any. */
function destructuredFrom({ parent }: ts.Node): readonly (string | undefined)[] {
  if (isWrapper(parent)) return destructuredFrom(parent);
  if (!ts.isVariableDeclaration(parent) || !ts.isObjectBindingPattern(parent.name)) return [undefined];
  return parent.name.elements.map(({ name, propertyName = name, dotDotDotToken }) =>
    dotDotDotToken === undefined && ts.isPropertyName(propertyName) ? literalKey(propertyName) : undefined,
  );
}

/** Tests whether a member is loaded from an expression. */
function isOwner(node: ts.Node): boolean {
  const { parent } = node;
  return isWrapper(parent) ? isOwner(parent) : isAccess(parent) && parent.expression === node;
}

function keyOf(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node)) return literalKey(node.name);
  const key = ts.isElementAccessExpression(node) ? unwrap(node.argumentExpression) : undefined;
  return key !== undefined && ts.isStringLiteralLike(key) ? key.text : undefined;
}

/** Lists the members that an assignment to `node`, or its deletion, may change. */
function membersChangedBy(
  node: ts.PropertyAccessExpression | ts.ElementAccessExpression,
): readonly (string | undefined)[] {
  if (node.expression.kind === Kind.SuperKeyword) return membersDefinedAs(keyOf(node));
  return isDeleted(node) ? membersDeletedAs(keyOf(node)) : [keyOf(node)];
}

function isDeleted({ parent }: ts.Node): boolean {
  return isWrapper(parent) ? isDeleted(parent) : ts.isDeleteExpression(parent);
}

function accessBy(node: ts.Expression): Pick<ClassUse, "kind" | "name"> {
  let outer: ts.Node = node;
  while (isWrapper(outer.parent)) outer = outer.parent;
  const isWrite = isAssigned(node) || isDeleted(node);
  const name = keyOf(node);
  return {
    kind: isWrite ? "write" : callOf(node) || ts.isDecorator(outer.parent) ? "call" : "read",
    ...(name !== undefined && { name }),
  };
}
