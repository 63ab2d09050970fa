/**
 * Decides whether unanalysed code may change a class that it can reach. Real code bases mention their classes in callbacks all the
 * time, so reaching one is not enough. A class or a prototype escapes in three cases:
 *
 * - the code writes a member of a prototype, or a function of a class, that it has named or obtained by reflection;
 * - it releases a prototype;
 * - it releases a class, and either some write may change the structure of an unknown object, or a package receives the code's result.
 *
 * Any other write to an unknown object costs a released function only the methods that the write may name.
 * The other static members are unknown as soon as the class is exposed; see `escapeOf`. All notes only grow, so their order is irrelevant.
 */
import { consequence, printReason } from "../../../model/reason.ts";
import { printPlace, type Span } from "../../../model/span.ts";
import { leavesOf } from "../../domain/choices.ts";
import { holdsCode, isClassPrototype, reachable, type Escape, type HeapObject, type Name } from "../../domain/heap.ts";
import type { Value } from "../../domain/values.ts";
import type { ClassUse, Slot } from "../../ir/ir.ts";
import { INSTANCE_TEST, membersWrittenBy, NAME, RECAST, STRUCTURE } from "../../library/reflectionRows.ts";
import type { Activation } from "../activation.ts";
import { isClassOrPrototype, isReflected } from "./reflection.ts";

interface Use extends Omit<ClassUse, "of" | "kind"> {
  /** `replace` is a write that concerns only the objects that have such a method. */
  readonly kind: ClassUse["kind"] | "replace";
  /** The reason why the code is unanalysed. */
  readonly cause: Escape;
}

interface Notes {
  /** The functions that unanalysed code can reach. */
  readonly exposed: Set<HeapObject>;
  /** The uses of each class or prototype, and of every exposed one, by a key that identifies equal uses. */
  readonly uses: Map<HeapObject | "any class", Map<string, Use>>;
  /** The names that code writes in unknown objects, each with one such place. */
  readonly writes: Map<Name, Span>;
  /** For each unanalysed code, by its `why`, the code whose results it has received. The key of the packages is undefined. */
  readonly sources: Map<string | undefined, Set<string>>;
  /** The version of the heap for which the notes have been applied. Undefined if they have grown since. */
  settledAt: number | undefined;
}

const notes = new WeakMap<Activation["heap"], Notes>();

function notesOf({ heap }: Activation): Notes {
  const known = notes.get(heap) ?? {
    exposed: new Set(),
    uses: new Map(),
    writes: new Map(),
    sources: new Map(),
    settledAt: undefined,
  };
  notes.set(heap, known);
  return known;
}

function noteUse(run: Activation, subject: HeapObject | "any class", use: Use): void {
  // A reflected built-in, such as `Object.getPrototypeOf`, returns classes to places that the summary has not followed.
  if (subject !== "any class" && isReflected(subject))
    return noteReflected(
      run,
      subject.escape?.isBuiltIn === true ? { kind: "release", cause: use.cause, span: use.span } : use,
    );
  if (subject !== "any class" && subject.kind !== "function" && !isClassPrototype(subject)) return;
  if (subject !== "any class" && subject.origin === "library") return noteLibrary(run, subject, use.cause);
  // A class that code has found by reflection may be `Object`.
  if (subject === "any class" && use.kind === "release" && use.isPrototype !== true)
    for (const name of membersWrittenBy("Object")) noteWrite(run, name, use.span);
  const own = notesOf(run);
  const known = own.uses.get(subject) ?? new Map<string, Use>();
  const key = JSON.stringify([
    use.kind,
    use.name,
    use.isPrototype,
    use.kind === "release" && printReason(use.cause.why),
  ]);
  if (known.has(key)) return;
  own.uses.set(subject, known.set(key, use));
  own.settledAt = undefined;
}

function noteWrite(run: Activation, name: Name, span: Span): void {
  const own = notesOf(run);
  if (own.writes.has(name)) return;
  own.writes.set(name, span);
  own.settledAt = undefined;
}

function noteLibrary(run: Activation, { callee }: HeapObject, cause: Escape): void {
  if (callee?.kind === "library") for (const name of membersWrittenBy(callee.name)) noteWrite(run, name, cause.span);
}

function sitesOf(run: Activation, values: readonly Value[]): readonly HeapObject[] {
  return values
    .flatMap((value) => leavesOf(run.terms, value))
    .flatMap((leaf) => (leaf.kind === "local" ? [leaf.object.site] : leaf.objects));
}

/** Explains the escape of a class. The use has a place of its own, which may be far from the reason why its code is unanalysed. */
function reasonFor({ cause, span }: Use, write?: Span): Escape {
  const use =
    write === undefined
      ? `code that may change a class at ${printPlace(span)}`
      : `code that passes on a class at ${printPlace(span)}, and may replace one of its functions at ${printPlace(write)}`;
  const why =
    span === cause.span && write === undefined
      ? cause.why
      : consequence(`${use}, which is unanalysed because of`, cause.why);
  return { why, span: cause.span, reported: false };
}

/** Notes what some unanalysed code does, given the values of its variables. */
export function noteUses(
  run: Activation,
  uses: readonly ClassUse[],
  valuesOf: (slot: Slot) => readonly Value[],
  cause: Escape,
): void {
  if (run.speculates) return;
  for (const use of uses) {
    const { of, name, span } = use;
    if (of === "unknown") noteWrite(run, name, span);
    else for (const one of of === "any class" ? [of] : sitesOf(run, valuesOf(of))) noteUse(run, one, { ...use, cause });
  }
}

/** Notes objects that may turn up anywhere in unanalysed code. Only the project's functions among them matter here. */
function noteReleased(run: Activation, objects: readonly HeapObject[], cause: Escape): void {
  for (const one of objects)
    if (one.kind === "function" && one.origin !== "library")
      noteUse(run, one, { kind: "release", cause, span: cause.span });
}

/** Notes objects that an unknown function or construct has received. A function among them can still be called, but any of its members may change. */
export function noteReceived(run: Activation, objects: readonly HeapObject[], cause: Escape): void {
  noteReleased(run, objects, cause);
  for (const one of run.speculates ? [] : objects)
    if (one.kind === "function" && one.origin !== "library")
      for (const member of [...methodsOf(one), "name", INSTANCE_TEST]) replace(run, one, member, cause);
}

function replace({ heap }: Activation, object: HeapObject, method: string, cause: Escape): void {
  if (object.replaced?.has(method) === true) return;
  (object.replaced ??= new Map()).set(method, cause);
  heap.version += 1;
}

/** Notes the unknown values that analysed code passes to an unknown function. Each may be a class that its source has released. */
export function noteForwarded(run: Activation, values: readonly Value[], receiver: Escape): void {
  if (run.speculates || receiver.keepsClasses === true || receiver.isCaller === true) return;
  const own = notesOf(run);
  const key = receiver.isBuiltIn === true ? printReason(receiver.why) : undefined;
  const known = own.sources.get(key) ?? new Set();
  for (const { kind, escape } of reachable(sitesOf(run, values))) {
    // A package has held its own results before.
    if (kind !== "foreign" || escape?.isBuiltIn !== true || known.has(printReason(escape.why))) continue;
    own.sources.set(key, known.add(printReason(escape.why)));
    own.settledAt = undefined;
  }
  settleClasses(run);
}

/** Notes an object that unanalysed code can reach. A class that the object holds as data may turn up anywhere in that code. */
export function noteExposed(run: Activation, object: HeapObject, cause: Escape): void {
  const own = notesOf(run);
  if (object.kind === "function" && object.origin !== "library" && !own.exposed.has(object)) {
    own.exposed.add(object);
    own.settledAt = undefined;
  }
  const link = object.kind === "function" ? "prototype" : isClassPrototype(object) ? "constructor" : undefined;
  const held = [...object.properties].flatMap(([name, type]) => (name === link ? [] : [type]));
  const release = { kind: "release", cause, span: cause.span } as const;
  for (const { objects } of [object.elements, object.keys, ...held]) {
    if (link === undefined && object.kind !== "accessor") noteReleased(run, objects, cause);
    for (const one of objects) if (one.properties.size > 0 || one.origin === "library") noteUse(run, one, release);
  }
  const path = object.callee?.kind === "library" ? object.callee.name : "";
  // Such a call of `setPrototypeOf` has been executed or summarised, with its target.
  if (cause.keepsClasses !== true || !membersWrittenBy(path).includes(STRUCTURE)) noteLibrary(run, object, cause);
  if (isReflected(object) && cause.keepsClasses !== true && cause.keepsPrototypes !== true) noteReflected(run, release);
}

function noteReflected(run: Activation, use: Use): void {
  noteUse(run, "any class", use);
  noteUse(run, "any class", { ...use, isPrototype: true });
}

/** Notes that analysed code has written to objects, or has passed them to code that may do so. */
export function changeReflected(run: Activation, objects: Iterable<HeapObject>, cause: Escape): void {
  if (run.speculates || ![...objects].some(isReflected)) return;
  noteReflected(run, { kind: "write", cause, span: cause.span });
  settleClasses(run);
}

/**
 * Notes that analysed code has written to an unknown object.
 *
 * @param storesFunction Set if the value is a function. Under the name of a method, that counts however the code has found the object.
 */
export function writeUnknown(run: Activation, name: Name, storesFunction?: Escape): void {
  if (run.speculates) return;
  if (storesFunction !== undefined && name !== undefined)
    noteReflected(run, { kind: "replace", name, cause: storesFunction, span: run.span });
  noteWrite(run, name, run.span);
  settleClasses(run);
}

/** Lists an object and those from which it inherits. */
export function chainOf(object: HeapObject): readonly HeapObject[] {
  const chain = new Set([object]);
  for (const { prototype } of chain)
    if (typeof prototype === "object") for (const base of prototype.objects) chain.add(base);
  return [...chain];
}

/** Lists the functions and accessors that an object has or inherits under a name. */
function membersOf(object: HeapObject, name: Name): readonly HeapObject[] {
  const types = chainOf(object).flatMap(({ properties }) =>
    name === undefined ? [...properties.values()] : (properties.get(name) ?? []),
  );
  return types.filter(holdsCode).flatMap(({ objects }) => objects);
}

/** The methods that every object inherits, and that neither change nor return their receiver. */
const QUERIES: ReadonlySet<string> = new Set(["hasOwnProperty", "isPrototypeOf", "propertyIsEnumerable", "toString"]);

/** The methods that a conversion or `instanceof` calls. */
const IMPLICIT = /^(?:toString|valueOf)$|toPrimitive|hasInstance/;

/** The methods of all functions, which the analysis takes from the library even for an exposed one. */
const INHERITED: ReadonlySet<string> = new Set([...QUERIES, "valueOf", "call", "apply", "bind"]);

/** Lets the classes and prototypes escape that the noted uses may change. */
export function settleClasses(run: Activation): void {
  const { heap } = run;
  const own = notesOf(run);
  if (run.speculates || own.settledAt === heap.version) return;
  const applied = new Map<HeapObject, Map<string, Use>>();
  const [structure, recast, renaming, test] = [STRUCTURE, RECAST, NAME, INSTANCE_TEST].map((name) =>
    own.writes.get(name),
  );
  const forwarded = new Set(own.sources.get(undefined));
  for (const why of forwarded) for (const source of own.sources.get(why) ?? []) forwarded.add(source);

  /** A method or an accessor may do more with the object, as its `this`. */
  function runMembers(object: HeapObject, members: readonly HeapObject[], cause: Escape): void {
    const functions = members.flatMap((one) =>
      one.kind === "accessor" ? [one, ...[...one.properties.values()].flatMap(({ objects }) => objects)] : [one],
    );
    const inner = functions.flatMap(({ callee }) => (callee?.kind === "trusted" ? sitesOf(run, [callee.inner]) : []));
    for (const { callee } of [...functions, ...inner]) {
      const code = callee?.kind === "closure" ? callee.closure.code() : undefined;
      if (code?.self === undefined || code.kind === "base" || code.kind === "derived") continue;
      for (const use of code.classUses()) if (use.of === code.self) apply(object, { ...use, cause });
    }
  }

  function apply(object: HeapObject, use: Use): void {
    const { kind, name, cause } = use;
    if (use.isPrototype === true) {
      for (const one of object.properties.get("prototype")?.objects ?? [])
        apply(one, { kind, cause, span: use.span, ...(name !== undefined && { name }) });
      return;
    }
    const seen = applied.get(object) ?? new Map<string, Use>();
    const key = `${kind} ${name === undefined ? "" : `.${name}`}`;
    if (object.escape !== undefined || seen.has(key)) return;
    applied.set(object, seen.set(key, use));
    const members = membersOf(object, name);
    const accessors = members.filter((one) => one.kind === "accessor");
    switch (kind) {
      case "read":
        // A custom `instanceof` receives its left operand.
        if (name === INSTANCE_TEST && (structure ?? test) !== undefined)
          apply(object, { kind: "release", cause, span: use.span });
        if (name === undefined)
          for (const key of chainOf(object).flatMap(({ properties }) => [...properties.keys()]))
            if (IMPLICIT.test(key)) runMembers(object, membersOf(object, key), cause);
        return runMembers(object, accessors, cause);
      case "call":
        runMembers(object, members, cause);
        // Any other member, such as `valueOf` or one that unanalysed code has stored, may return its receiver.
        if (
          name === undefined ||
          (members.length === accessors.length && !QUERIES.has(name)) ||
          members.some(({ origin }) => origin === "library")
        )
          apply(object, { kind: "release", cause, span: use.span });
        return;
      case "write":
      case "replace":
        if ((kind === "write" && object.kind !== "function") || mayReplace(object, name))
          heap.markEscaped(object, reasonFor(use));
        return;
      case "release":
        if (object.kind !== "function") return heap.markEscaped(object, reasonFor(use));
        runMembers(object, members, cause);
        if (structure !== undefined && isClassOrPrototype(object))
          return heap.markEscaped(object, reasonFor(use, structure));
        if (recast !== undefined && isClassOrPrototype(object)) {
          replace(run, object, RECAST, reasonFor(use, recast));
          // The analysis looks for a static member of `super` in the base classes that the declaration names.
          for (const base of chainOf(object).slice(1))
            for (const method of methodsOf(base)) replace(run, base, method, reasonFor(use, recast));
        }
        if (renaming !== undefined) replace(run, object, "name", reasonFor(use, renaming));
        if (test !== undefined) replace(run, object, INSTANCE_TEST, reasonFor(use, test));
        for (const method of methodsOf(object)) {
          const inherited = object.properties.has(method) ? undefined : (structure ?? recast);
          const write = own.writes.get(method) ?? own.writes.get(undefined) ?? inherited;
          if (write !== undefined) replace(run, object, method, reasonFor(use, write));
        }
    }
  }

  for (const [subject, uses] of own.uses)
    for (const one of subject === "any class" ? own.exposed : [subject])
      for (const use of subject !== "any class" || one.properties.has("prototype") ? uses.values() : []) {
        apply(one, use);
        if (use.kind !== "release" || use.isPrototype === true || !forwarded.has(printReason(use.cause.why))) continue;
        for (const part of reachable([one])) if (isClassOrPrototype(part)) heap.markEscaped(part, reasonFor(use));
      }
  // A method or an accessor that unanalysed code has given to a base class receives the heir as its `this`.
  const mayHaveChanged = (base: HeapObject): boolean =>
    base.kind === "function" && (base.escape !== undefined || applied.get(base)?.has("release ") === true);
  for (const [heir, uses] of applied) {
    const use = [...uses.values()].find(({ name }) => name !== "prototype");
    if (use !== undefined && chainOf(heir).slice(1).some(mayHaveChanged))
      apply(heir, { kind: "release", cause: use.cause, span: use.span });
  }
  // The summaries do not follow a function that code loads as a member, so each write counts for every function that may be one.
  const anyMethod = own.writes.get(undefined) ?? structure ?? recast;
  const inherited = [...INHERITED].map((method) => [method, own.writes.get(method) ?? anyMethod] as const);
  for (const [member, span] of [...inherited, ["name", renaming], [INSTANCE_TEST, test ?? structure]] as const) {
    if (span === undefined) continue;
    const why = `code that may replace \`${member === INSTANCE_TEST ? "instanceof" : member}\` of a function at ${printPlace(span)}`;
    // The summaries do follow classes, so only a write that names the method affects those.
    const isNamed = own.writes.has(member) && INHERITED.has(member);
    for (const one of own.exposed)
      if (isNamed || !isClassOrPrototype(one)) replace(run, one, member, { why, span, reported: false });
  }
  own.settledAt = heap.version;
}

/** Tests whether a write may replace a function that the analysis takes from a class. The class's other members are unknown anyway. */
function mayReplace(object: HeapObject, name: Name): boolean {
  return name === undefined || name in Function.prototype || membersOf(object, name).length > 0;
}

/** Lists the members of an exposed function that the analysis still knows, and that an assignment can change. */
function methodsOf({ properties }: HeapObject): readonly string[] {
  return [
    ...INHERITED,
    ...[...properties].flatMap(([name, type]) => (name !== "prototype" && holdsCode(type) ? name : [])),
  ];
}
