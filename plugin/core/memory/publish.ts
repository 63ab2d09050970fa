/**
 * Moves values into the abstract heap: when they are stored, when they are summarised, and when they escape. It decides
 * whether a store gives an object its first path, or a second one, which sets the flag `shared`.
 *
 * Exact, because `job` has one path, so the assignment is a write to `jobs[m.id].done`:
 *
 *     const job = { done: false };
 *     this.jobs.set(m.id, job);
 *     job.done = true;
 *
 * Inexact, because the assignment changes two fields at once:
 *
 *     const job = { done: false };
 *     this.jobs.set(m.id, job);
 *     this.open.set(m.id, job);
 *     job.done = true;
 */
import type { Span } from "../../model/span.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import type { Store } from "../domain/flags.ts";
import { beyond, isExhaustive, type Conjunct, type Guard } from "../domain/guard.ts";
import {
  INDEX,
  isOfModule,
  isWritten,
  type Escape,
  reachable,
  REST,
  type HeapObject,
  type Name,
} from "../domain/heap.ts";
import { isWithin, type Iteration } from "../domain/terms.ts";
import { ABSENT, NOTHING, pointerTo, primitive, union, type Type } from "../domain/types.ts";
import {
  bitsOf,
  isPrimitive,
  loopsOf,
  type Binding,
  type Closure,
  type Data,
  type LoggedWrite,
  type LocalObject,
  type StateLocation,
  type Value,
  EVERY_KEY,
} from "../domain/values.ts";
import { LIBRARY_FILE, PRIVATE_MEMBER, type Slot } from "../ir/ir.ts";
import type { Activation } from "./activation.ts";
import { copied, layoutOf, liveEntries, MAX_CASES, mayHaveHoles, nameOf, positionsOf, storedAt } from "./locals.ts";
import { noteMove } from "./moves.ts";
import {
  entryPartsIn,
  fieldOf,
  isAt,
  isDurable,
  loseLocations,
  notePassedWithoutKey,
  locationAt,
  UNSTABLE,
} from "./state.ts";
import { markReachable } from "./unanalysed/escape.ts";
import { keptByModule } from "./unanalysed/nativeAliases.ts";
import { demoteShared } from "./helpers.ts";
import { noteStore } from "./secondPaths.ts";
import { isSetting } from "./settings.ts";

interface Walk {
  readonly run: Activation;
  /** A `copy` describes the value a second time, and leaves it where it is. */
  readonly mode: "store" | "copy" | "escape";
  /** The guards under which each object has been described. A description omits the entries that its guard excludes. */
  readonly seen: Map<LocalObject, readonly Guard[]>;
  /** The loops that have stored the enclosing objects. An object from outside one of them is stored repeatedly. */
  readonly loops?: readonly Iteration[];
  /** Notes that the property being stored holds an input of the constructor. */
  readonly draw?: () => void;
  /** The expression that has produced the value, or, with `isInside`, an object that holds the value. */
  readonly site?: Span;
  readonly isInside?: boolean;
}

/**
 * Stores a value in a heap object, and returns its type. The local objects in it have locations from now on.
 *
 * @param path Where the next effect stores the value. Undefined if that is not known.
 * @param repeats The value is stored at several keys.
 */
export function publish(run: Activation, value: Value, path: readonly Term[] | undefined, repeats = false): Type {
  const type = visit({ run, mode: "store", seen: new Map() }, value, path);
  if (repeats) share(run, type, { span: value.site ?? run.span, source: "loop" });
  return type;
}

/**
 * Returns the type of a value, for a description without terms and locations. Its local objects must not change
 * afterwards.
 */
export function summarise(run: Activation, value: Value): Type {
  return visit({ run, mode: "copy", seen: new Map() }, value, undefined);
}

/**
 * Notes that unanalysed code has received values, and may change or call whatever it can reach from them at any time.
 */
export function escape(run: Activation, values: readonly Value[], bindings: readonly Binding[], cause: Escape): void {
  if (run.speculates) return;
  markReachable(
    run,
    (value) => visit({ run, mode: "escape", seen: new Map() }, value, undefined),
    summarise,
    values,
    bindings,
    cause,
  );
}

/**
 * Lets values escape that the analysis no longer follows. An opaque handler may access all of its role's state anyway,
 * so only the objects of modules escape from that state, and the role's other handlers keep their descriptions.
 */
export function loseTrack(run: Activation, values: readonly Value[], cause: Escape): void {
  const isInRole = run.phase === "handler" && run.instance.root !== undefined;
  const shared = (leaf: Data): Data =>
    run.data(leaf.term, {
      bits: 0,
      objects: [...reachable(leaf.objects)].filter(
        (object) => isOfModule(object) || object.flags.has("pureResult") || object.flags.has("openPureResult"),
      ),
    });
  const leaves = [...new Set(values)].flatMap((value) => leavesOf(run.terms, value));
  escape(
    run,
    leaves.map((leaf) => (isInRole && leaf.kind === "data" ? shared(leaf) : leaf)),
    [],
    cause,
  );
}

/** Notes that objects, and all that they hold, may have a second path. */
export function share(run: Activation, { objects }: Type, store: Store = { span: run.span, source: "unknown" }): void {
  // The paths of `this` and of a helper stay known. The constructor's sharing reaches the inner objects when it has
  // returned.
  const enters = (object: HeapObject): boolean =>
    run.phase !== "constructor" && object !== run.instance.root && object.helper === undefined;
  const reached = reachable(objects, enters);
  for (const object of reached) {
    if (run.phase === "handler" && !object.flags.has("shared")) object.witnesses.sharedAt = store.span;
    if (run.phase !== "module") noteStore(object, objects.includes(object) ? store : { ...store, isInside: true });
    run.heap.flag(object, "shared");
  }
  demoteShared(run, reached);
}

function storeAt(
  { run, site, isInside = false }: Walk,
  path: readonly Term[] | undefined,
  source: Store["source"],
  from?: StateLocation,
): Store {
  return {
    span: site ?? run.span,
    source,
    field: path && fieldOf({ path }),
    from: from && fieldOf(from),
    // The first call is that of the handler.
    call: run.context.stack.slice(1).at(-1),
    isInside,
    isInitial: run.phase !== "handler",
  };
}

function sourceOf({ location, objects, term }: Data): Store["source"] {
  if (location !== undefined) return "state";
  if (term.kind === "payload") return "message";
  return objects.every(({ flags }) => flags.has("cloned")) ? "clone" : "unknown";
}

function visit(walk: Walk, given: Value, path: readonly Term[] | undefined): Type {
  return visitCases(given.site === undefined ? walk : { ...walk, site: given.site, isInside: false }, given, path);
}

/** The alternatives of a choice keep the site of the whole: `this.last = list` stores it, wherever `list` was made. */
function visitCases(walk: Walk, given: Value, path: readonly Term[] | undefined): Type {
  const visitCase = walk.site === undefined || walk.isInside === true ? visit : visitCases;
  const { run } = walk;
  const value = given.kind === "data" && given.bits & ABSENT ? given : run.refine(given);
  if (value.kind === "local") return visitLocal(walk, value.object, path);
  if (value.kind === "data")
    return run.phase === "handler" ? visitData(walk, value, path) : visitInitialData(walk, value, path);
  if (value.size === 0)
    return leavesOf(run.terms, value)
      .map((leaf) => visitCase(walk, leaf, path))
      .reduce(union);
  const sides = [value.yes, value.no].map((side, i) =>
    run.supposing(value.on, i === 1, () => visitCase(walk, side, path)),
  );
  return sides.reduce(union);
}

/** Stores a value of a module or a constructor. It becomes unknown if it may differ between processes. */
function visitInitialData(walk: Walk, value: Data, path: readonly Term[] | undefined): Type {
  const { run } = walk;
  const unknown = termsWithin(value.term).filter((term) => term.kind === "opaque" && term.inputs === undefined);
  const isDrawn = run.phase === "constructor" && unknown.some((term) => "input" in term);
  const isNoted = isDrawn && walk.draw !== undefined && unknown.every((term) => "input" in term);
  if (isNoted) walk.draw();
  const objects = run.phase === "module" ? value.objects.flatMap((object) => keptByModule(run, object)) : undefined;
  const type = visitData(walk, objects === undefined ? value : { ...value, objects }, path);
  // A foreign value has a more specific reason of its own.
  const isKnown = unknown.length === 0 || isNoted || type.objects.some(({ kind }) => kind === "foreign");
  return isKnown ? type : union(unstable(run, unknown[0]), { bits: 0, objects: type.objects });
}

/** A constructor's values are stored once it has returned, so only the term still knows where one came from. */
function unstable(run: Activation, source: Term | undefined): Type {
  return run.foreign({ why: UNSTABLE, span: source?.kind === "opaque" ? source.span : run.span, reported: false });
}

/** Any activation may find what the heap holds, and its own sender may be another node. */
function keptInHeap({ heap }: Activation, object: HeapObject): HeapObject {
  const { handle, id, origin } = object;
  if (handle?.kind !== "sender" || handle.isKept === true) return object;
  return heap.object(`${String(id)} kept`, "handle", origin, (kept) => (kept.handle = { ...handle, isKept: true }));
}

const DURABLE_RESULT = {
  what: "this may be an object of an entry, whose later changes the log would miss",
  fix: "store a copy, made with `String`, `Number` or `structuredClone`",
};

/**
 * Tests for the result of `peers`, `peer` or `self`, as in `new Connection(this.edges, from.id)`. It never changes, and
 * its description names its field, so a send through the stored value is a send through that field. No message, loan
 * or log can hold it.
 */
function isFixedHandle({ handle }: HeapObject): boolean {
  return handle?.kind === "peers" || handle?.kind === "only" || handle?.kind === "self";
}

function visitData(walk: Walk, value: Data, path: readonly Term[] | undefined): Type {
  const { run, mode, loops = [], draw } = walk;
  const isKept = mode === "store" || walk.loops !== undefined;
  const type = {
    bits: value.bits,
    objects: isKept ? value.objects.map((object) => keptInHeap(run, object)) : value.objects,
  };
  if (value.objects.length === 0 || isAt(run, value, path)) return type;
  if (path === undefined) loseLocations(run, value);
  if (mode !== "store") return type;
  notePassedWithoutKey(run, value);
  const isLogged = path !== undefined && isDurable(run, fieldOf({ path }) ?? "");
  if (isLogged && entryPartsIn(run, value.objects).length > 0)
    run.entryUses.misuses.push({ why: DURABLE_RESULT, span: run.span });
  // After `this.jobs.set(m.id, m)`, the assignment `m.done = true` changes that entry.
  const isReceived = value.location === undefined && value.objects.some(({ origin }) => origin === "message");
  if (path !== undefined && isReceived && [...reachable(value.objects)].some((part) => isWritten(part)))
    run.record({ kind: "pathLost", location: locationAt(run, path), objects: value.objects });
  // `durableHandles` finds a handle of the application in durable state.
  const isOfRuntime = ({ kind, handle }: HeapObject): boolean => kind === "handle" && handle?.kind !== "application";
  const isRefused = (object: HeapObject): boolean => isOfRuntime(object) && (isLogged || !isFixedHandle(object));
  if (run.phase === "handler" && path !== undefined && value.objects.some(isRefused)) {
    return run.giveUp({
      what: "a `Ref`, a timer or a journal in the state",
      fix: "store the `id` of a node, and find the node with `peers(…).at(id)`",
    });
  }
  if (noteMove(run, value, path)) return type;
  const isRepeated =
    loops.length > 0 || run.scope !== undefined || value.objects.some((object) => run.published.has(object));
  // Only the log of a local object proves that no other entry holds the value.
  if (run.phase === "handler" || isRepeated || draw === undefined)
    share(run, type, storeAt(walk, path, sourceOf(value), value.location));
  for (const object of value.objects) run.published.add(object);
  return type;
}

function visitLocal(walk: Walk, object: LocalObject, path: readonly Term[] | undefined): Type {
  const { run, mode, seen } = walk;
  const { site, stored } = object;
  const type = pointerTo(site);
  const isStoredFunction = object.kind === "function" && mode === "store";
  if (isStoredFunction && (path !== undefined || object.scope === undefined)) run.keptFunctions.add(object);
  if (run.storesFunctions && mode === "store" && isStorable(object)) return storeFunction(run, object);
  const hasVariables = object.kind === "function" || object.kind === "iterator";
  if (run.phase === "handler" && mode !== "escape" && hasVariables) return giveUpOnFunction(walk, object);
  run.noteRead(stored);
  // The heap already describes the object. A second reference to it is no second reference to its parts.
  const isConstructorStore = run.phase === "constructor" && mode === "store";
  if (isConstructorStore && stored.value && run.refine(stored.value).kind === "data") {
    share(run, type, storeAt(walk, path, "state"));
    return type;
  }
  const references = leavesOf(run.terms, run.refine(stored.value ?? run.never)).filter((leaf) => leaf.kind === "data");
  const isElsewhere =
    seen.has(object) || object.mustNotChange === true || references.some((leaf) => !isAt(run, leaf, path));
  if (path === undefined) for (const leaf of references) loseLocations(run, leaf);
  if (mode === "copy") {
    object.mustNotChange = true;
    run.heap.flag(site, "describedTwice");
    if (seen.has(object)) run.heap.flag(site, "cyclic");
  } else {
    if (isElsewhere) share(run, type, storeAt(walk, path, "state", references[0]?.location));
    else if (mode === "store" && run.phase !== "module") noteStore(site, storeAt(walk, path, "new"));
    run.assign(
      stored,
      path === undefined
        ? run.data(run.terms.opaque("a stored object", []), type)
        : storedAt(run, path, type, run.log.effects + 1),
      false,
    );
  }
  if (isDescribed(walk, object)) return type;
  seen.set(object, [...(seen.get(object) ?? []), run.control.guard]);
  if (object.closure !== undefined) describeClosure(run, object, object.closure);
  if (object.cursor !== undefined) {
    run.heap.markEscaped(site, { why: UNSTABLE, span: run.span, reported: false });
    // Code that holds an iterator can obtain the content of its collection.
    for (const source of visit(walk, object.cursor.source, undefined).objects)
      run.heap.add(site, undefined, union(run.heap.lookup(source, undefined), source.keys));
  }
  const prototype = typeof object.prototype === "object" ? typeOfPrototype(walk, object.prototype) : object.prototype;
  addPrototype(run, site, prototype);
  mergeLog(walk, object, path);
  const isRepeated = walk.loops?.some((loop) => !isWithin(object.scope, loop)) === true;
  if (mode === "store" && (isElsewhere || isRepeated))
    share(run, type, storeAt(walk, path, isElsewhere ? "state" : "loop", references[0]?.location));
  return type;
}

/** The heap cannot describe the variables of a handler's function or iterator, so all that it reaches escapes. */
function giveUpOnFunction({ run, seen }: Walk, object: LocalObject): Type {
  // A method can reach the objects that hold it.
  const holders = object.closure?.code().self === undefined ? [] : [...seen.keys()];
  const lost = [object, ...holders].map((local) => ({ kind: "local", object: local }) as const);
  escape(run, lost, [], { why: "a stored function", span: run.span, reported: true });
  return run.giveUp({
    what: `${object.kind === "function" ? "a function" : "an iterator"} that is stored, or passed through a loop or a recursion`,
    fix: "store data or an instance of a class. An arrow function can be stored unless its creation is inside a loop or a recursion, also one of a caller. To await the reply of another node, call an `@Ask` handler",
  });
}

/** Gives the heap object of a function its code and its variables. */
function describeClosure(run: Activation, { site, scope, creationTime }: LocalObject, closure: Closure): void {
  // A closure that only an earlier pass of initialisation has created may still lead to that pass's copy of a function.
  if (run.phase !== "handler" && creationTime <= run.startedAt) {
    site.callee ??= { kind: "closure", closure };
    return;
  }
  // One heap object cannot stand for closures with different bindings.
  const isAnother = run.published.has(site) && site.callee?.kind === "closure" && site.callee.closure !== closure;
  if (isAnother || scope !== undefined)
    run.heap.markEscaped(site, {
      why: {
        what: "a stored function that one expression has created several times",
        fix: "store the data that it captures, and call a method with that",
      },
      span: closure.code().span.file === LIBRARY_FILE ? run.span : closure.code().span,
      reported: false,
    });
  site.callee = { kind: "closure", closure };
  run.published.add(site);
}

/**
 * Adds a prototype to those of a site. A heap object can name only one class of the library, so a second one makes it
 * unknown.
 */
export function addPrototype({ heap, span }: Activation, site: HeapObject, prototype: HeapObject["prototype"]): void {
  const before = site.prototype;
  if (typeof prototype === "object" && typeof before === "object") site.prototype = union(before, prototype);
  else if (site.hasPrototype !== true) site.prototype = prototype;
  else if (prototype !== before)
    heap.abandon(site, { why: "one `new` for several classes of the library", span, reported: false });
  site.hasPrototype = true;
  if (site.prototype !== before) heap.version += 1;
}

function isStorable({ closure, log, scope }: LocalObject): boolean {
  const code = closure?.code();
  const isPlainArrow = code?.kind === "arrow" && code.rest === undefined;
  return isPlainArrow && log.length === 0 && scope === undefined;
}

/** Describes a closure by a cell for its arguments and results. `runStoredFunctions` executes it later. */
function storeFunction(run: Activation, object: LocalObject): Type {
  const key = String(object.site.id);
  const cell = run.heap.object(`${key} calls`, "record", "handler");
  const stored = run.heap.object(
    `${key} stored`,
    "function",
    "handler",
    (created) => (created.callee = { kind: "stored", cell }),
  );
  object.mustNotChange = true;
  run.heap.flag(object.site, "describedTwice");
  run.inexact("a function that is stored, and may run in a later activation");
  run.record({ kind: "continuation", stored: { object, cell, stored } });
  return pointerTo(stored);
}

function isDescribed({ run, seen }: Walk, object: LocalObject): boolean {
  return seen.get(object)?.some((guard) => beyond(run.terms, guard, run.control.guard).length === 0) === true;
}

function typeOfPrototype(walk: Walk, prototype: Value): Type {
  const { run } = walk;
  return leavesOf(run.terms, prototype)
    .map((leaf) => {
      if (leaf.kind === "data") return { bits: 0, objects: leaf.objects };
      return isDescribed(walk, leaf.object) ? pointerTo(leaf.object.site) : visit(walk, leaf, undefined);
    })
    .reduce(union, NOTHING);
}

/** The types that the properties of a local object have after the writes so far. */
class PropertyTypes {
  readonly types = new Map<string, Type>();
  /** The latest conditional writes of each property. If they cover all cases, they replace whatever it held before. */
  readonly #cases = new Map<string, readonly { readonly when: readonly Conjunct[]; readonly type: Type }[]>();

  /** @param when The conditions of the write. Undefined if they are not known. */
  put(name: string, when: readonly Conjunct[] | undefined, type: Type): void {
    const latest = when === undefined ? [] : [{ when, type }, ...(this.#cases.get(name) ?? [])].slice(0, MAX_CASES);
    const covering = when?.length === 0 ? latest.slice(0, 1) : latest;
    if (name !== REST && isExhaustive(covering.map((write) => write.when))) {
      this.#cases.set(name, []);
      this.types.set(name, covering.map((write) => write.type).reduce(union));
    } else {
      this.#cases.set(name, latest);
      this.types.set(name, union(this.types.get(name) ?? primitive(ABSENT), type));
    }
  }

  /** Notes that a property, or any property if there is no name, may have been removed. */
  forget(name: Name): void {
    this.#cases.clear();
    for (const [other, type] of this.types)
      if (name === undefined || name === other) this.types.set(other, union(type, primitive(ABSENT)));
  }
}

/** Adds the content of a local object to its heap object. */
function mergeLog(walk: Walk, object: LocalObject, path: readonly Term[] | undefined): void {
  const { run } = walk;
  const { heap, terms } = run;
  const { site, kind } = object;
  const entries = liveEntries(run, object);
  const positions = positionsOf(entries);
  const isKeyed = kind === "map" || kind === "set";
  const isPositional = entries.every((entry) => entry.kind !== "havoc" && entry.kind !== "sort");
  const properties = new PropertyTypes();
  const put = (name: Name, when: readonly Conjunct[] | undefined, type: Type): void =>
    name === undefined ? heap.add(site, undefined, type) : properties.put(name, when, type);
  // Moves a value that an entry holds into the heap, and returns its type.
  const inside = (entry: LoggedWrite, value: Value, key: Term | undefined): Type => {
    const loops = loopsOf(entry);
    const own = key !== undefined && loops.length === 0 ? key : terms.opaque("some key", layoutOf([entry]));
    const name = entry.kind === "put" && kind === "record" ? nameOf(entry.key) : undefined;
    if (run.phase === "module" && !isKeyed && noteSetting(site, entry)) return primitive(bitsOf(value));
    const draw = (): unknown => (site.drawn ??= new Set()).add(name ?? EVERY_KEY);
    const member = name === undefined ? undefined : arrowMember(run, object, value);
    if (member !== undefined) return pointerTo(member);
    const inner = { ...walk, loops: [...(walk.loops ?? []), ...loops], draw, isInside: true };
    const type = visit(inner, value, isPrimitive(value) || path === undefined ? undefined : [...path, own]);
    // A summary does not say how often it holds an object. A handler shares all of it by storing it.
    if (walk.mode === "copy" && run.phase !== "handler") share(run, type);
    return type;
  };
  const namesIn = (entry: LoggedWrite): readonly string[] => {
    if (entry.kind === "spread") return entry.source.objects.flatMap((source) => [...source.properties.keys()]);
    return entry.kind === "put" ? [nameOf(entry.key) ?? []].flat() : [];
  };
  // An open source may also supply any property that the copy lists for another reason.
  const namesFrom = (source: HeapObject): readonly string[] => [
    ...source.properties.keys(),
    ...(source.flags.has("open") ? [...site.properties.keys(), ...entries.flatMap(namesIn)] : []),
  ];
  entries.forEach((entry, i) => {
    const name = (entry.kind === "put" || entry.kind === "remove") && !isKeyed ? nameOf(entry.key) : undefined;
    switch (entry.kind) {
      case "put": {
        if (isKeyed) heap.addKeys(site, visit(walk, entry.key, undefined));
        if (kind === "array" && name !== undefined && !INDEX.test(name)) heap.flag(site, "alteredByCodec");
        if (entry.hidden === true) heap.flag(site, "nonEnumerable");
        // An element may have moved before its index is written again.
        const fixed = isPositional || kind !== "array" ? name : undefined;
        if (kind !== "set" && (fixed === undefined || !isOverwritten(entries, i, fixed)))
          put(fixed, entry.conjuncts, inside(entry, entry.value, entry.key.term));
        break;
      }
      case "append": {
        const hasKnownIndex = isPositional && positions[i]?.isExact === true && loopsOf(entry).length === 0;
        const index = hasKnownIndex ? positions[i]?.least : undefined;
        const key = index === undefined ? undefined : terms.literal(index);
        put(index?.toString(), entry.conjuncts, inside(entry, entry.value, key));
        break;
      }
      case "remove":
        properties.forget(name);
        break;
      case "spread":
        for (const own of new Set(entry.source.objects.flatMap(namesFrom))) {
          // A property that the program happens to name like `REST` replaces none of those for which that entry stands.
          if (own !== REST && (entry.except.includes(own) || isOverwritten(entries, i, own))) continue;
          const type = entry.source.objects.map((source) => heap.lookup(source, own)).reduce(union);
          const key = run.constant(own);
          put(
            own,
            type.bits & ABSENT ? undefined : entry.conjuncts,
            inside(entry, copied(run, entry.source, key, { ...type, bits: type.bits & ~ABSENT }), key.term),
          );
        }
        for (const source of entry.source.objects) {
          for (const flag of ["open", "openPureResult"] as const) if (source.flags.has(flag)) heap.flag(site, flag);
          if (source.elements === NOTHING) continue;
          const someKey = run.data(terms.opaque("some key", []), NOTHING);
          put(undefined, undefined, inside(entry, copied(run, entry.source, someKey, source.elements), undefined));
        }
        break;
      case "havoc":
        properties.forget(undefined);
        heap.addKeys(site, entry.keys);
        for (const value of entry.values) put(undefined, undefined, inside(entry, value, undefined));
        break;
      case "sort":
    }
  });
  if (kind === "array" && mayHaveHoles(entries)) heap.add(site, undefined, primitive(ABSENT));
  const isFirst = site.hasContent !== true && site.properties.size === 0 && site.elements === NOTHING;
  mergeProperties(run, site, properties.types);
  const isCreatedOnceByModule = isFirst && run.phase === "module" && object.scope === undefined;
  if (isCreatedOnceByModule && !isKeyed) site.constants = constantsOf(entries);
}

/** Notes an entry that stores a setting under a name that the runtime can compare. Returns whether it is one. */
function noteSetting(owner: HeapObject, entry: LoggedWrite): boolean {
  const name = entry.kind === "put" && isSetting(entry.value) ? nameOf(entry.key) : undefined;
  if (name === undefined || name.includes(PRIVATE_MEMBER)) return false;
  (owner.settings ??= new Map()).set(name, "unused");
  return true;
}

/** Lists the literal properties of an object that was built by unconditional assignments alone. */
function constantsOf(entries: readonly LoggedWrite[]): HeapObject["constants"] {
  const constants = new Map<string, Term>();
  for (const entry of entries) {
    const name = entry.kind === "put" && entry.conjuncts.length === 0 ? nameOf(entry.key) : undefined;
    if (entry.kind !== "put" || name === undefined) return undefined;
    if (entry.value.kind === "data" && entry.value.term.kind === "literal") constants.set(name, entry.value.term);
    else constants.delete(name);
  }
  return constants;
}

/**
 * Describes an arrow function that an instance holds and that has captured nothing else of its activation. The heap
 * cannot describe a closure of a handler, but this one is equivalent to an accessor that binds the instance in which it
 * is found.
 */
function arrowMember(run: Activation, owner: LocalObject, value: Value): HeapObject | undefined {
  const closure = run.phase === "handler" && value.kind === "local" ? value.object.closure : undefined;
  if (closure === undefined || value.kind !== "local" || typeof owner.prototype !== "object") return undefined;
  const captured = closure.code().mentions.flatMap((slot) => {
    const binding = closure.bindings.get(slot);
    return binding === undefined ? [] : [[slot, binding] as const];
  });
  const [own, other] = captured.filter(([, { isInInitialHeap }]) => isInInitialHeap !== true);
  const holdsOwner = ([{ mutable }, { value: held }]: readonly [Slot, Binding]): boolean =>
    !mutable && held?.kind === "local" && held.object === owner;
  const isOwner = own === undefined || holdsOwner(own);
  if (other !== undefined || !isOwner || value.object.log.length > 0) return undefined;
  return run.heap.object(`${String(value.object.site.id)} member`, "accessor", "handler", (member) => {
    const bindings = new Map(captured.filter((variable) => variable !== own));
    member.callee = { kind: "closure", closure: { code: closure.code, bindings } };
    if (own !== undefined) member.self = own[0];
  });
}

function isOverwritten(entries: readonly LoggedWrite[], index: number, name: string): boolean {
  const certainlyWrites = (entry: LoggedWrite): boolean =>
    entry.kind === "put" && entry.conjuncts.length === 0 && nameOf(entry.key) === name;
  return entries.some((entry, i) => i > index && certainlyWrites(entry));
}

/** A property is certainly present only if every object of the site has had it. */
function mergeProperties({ heap }: Activation, site: HeapObject, properties: ReadonlyMap<string, Type>): void {
  if (site.hasContent !== true && site.properties.size === 0) {
    for (const [name, type] of properties) site.properties.set(name, type);
    heap.version += 1;
  } else {
    for (const name of new Set([...site.properties.keys(), ...properties.keys()]))
      heap.add(site, name, properties.get(name) ?? primitive(ABSENT));
  }
  site.hasContent = true;
}

/** Prepares a site whose objects start empty and are only known through the heap. */
export function describeAsEmpty(run: Activation, site: HeapObject): void {
  if (site.hasContent === true || site.properties.size > 0)
    for (const name of site.properties.keys()) run.heap.add(site, name, primitive(ABSENT));
  site.hasContent = true;
}
