/**
 * Evaluates the modules and a role's constructor, and turns what they leave behind into the initial heap. It decides
 * which fields hold each initial object, and whether an object starts with two paths.
 *
 * A plan may put these fields into different components:
 *
 *     private users = new Set<string>();
 *     private admins = new Set<string>();
 *
 * It may not separate these, because a write to either changes both:
 *
 *     private users = new Set<string>();
 *     private admins = this.users;
 */
import type { Definitions, NamedSchema } from "../../../decorators/schema.ts";
import { isOfKind, operatorId, type Operator } from "../../model/operator.ts";
import { isSameReason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { dependsOnAnything, type Term } from "../../model/term.ts";
import { declaredType, handleType } from "../domain/declaredTypes.ts";
import { isContainerKind, reachable, type Escape, type HeapObject } from "../domain/heap.ts";
import { NULLISH, pointerTo, primitive, UNDEFINED, union, type Type } from "../domain/types.ts";
import {
  bitsOf,
  EVERY_KEY,
  isPrimitive,
  single,
  type Binding,
  type LocalObject,
  type Value,
} from "../domain/values.ts";
import type { Slot } from "../ir/ir.ts";
import { Activation, type Instance, type ProgramContext } from "../memory/activation.ts";
import { dispatch } from "../memory/dispatch.ts";
import { liveEntries, lookup, nameOf, resolve } from "../memory/locals.ts";
import { peek } from "../memory/observe.ts";
import { ROLE_CLASS } from "../memory/unanalysed/escape.ts";
import { escape, publish } from "../memory/publish.ts";
import { analysedDecorators, escapeDecorated, finishDecorators } from "../operations/decorators.ts";
import { arrayOf } from "../operations/iteration.ts";
import { moveElements } from "../operations/properties.ts";
import { startedBy } from "../interpreter/asynchronous.ts";
import { construct } from "../interpreter/calls.ts";
import { inline, runCode } from "../interpreter/execute.ts";
import { collectTimers, findUncounted } from "../interpreter/initialTimers.ts";
import { describeLoading, distrustForeignChanges, type Loading } from "./loading.ts";
import { supervise } from "../interpreter/supervise.ts";
import {
  capturedBy,
  demoteShared,
  findHelpers,
  heldWithoutPath,
  partsOfHelper,
  usableFrom,
  helperFields,
} from "../memory/helpers.ts";
import { isSetting } from "../memory/settings.ts";
import { primitiveOf, UNSTABLE } from "../memory/state.ts";
import { freezableObjects, objectsIn, withParts, type TopLevel } from "./constants.ts";

/** Repeats an initialisation until it leaves the heap unchanged, because it may have relied on a smaller heap. */
function untilStable<T>({ heap }: ProgramContext, execute: () => T): T {
  for (;;) {
    const { version } = heap;
    const outcome = execute();
    if (heap.version === version) return outcome;
  }
}

/**
 * The analysis does not follow what code takes from an object that it no longer describes, or does by calling it. All
 * that such an object reaches is therefore unknown too, whatever the reason.
 */
function spreadEscapes(run: Activation): void {
  for (const object of [...run.heap.all()]) {
    const { escape: cause, kind, origin } = object;
    if (cause === undefined || cause.isAfterLoading === true) continue;
    if (kind !== "foreign" && origin === run.phase && !finished.has(object))
      escape(run, [run.data(run.undefined.term, pointerTo(object))], [], { ...cause, keepsClasses: true });
  }
}

/** Evaluates the top level of each module. Afterwards every global variable refers to the heap only. */
export function initializeModules(world: ProgramContext, topLevel: TopLevel, span: Span): Loading {
  const completed: Span[] = [];
  const instance: Instance = { key: "modules", root: undefined, state: new Set(), moduleObjects: new Map() };
  const run = untilStable(world, () => {
    world.globals.clear();
    completed.length = 0;
    const own = new Activation(world, instance, "module", "", span);
    for (const code of world.program.modules) {
      runCode(own, code);
      if (own.control.reachable) completed.push(code.span);
      // A module that throws stops the process, so the rest may assume that it did not.
      own.control.exits = [];
      own.control.reachable = true;
    }
    world.heap.loading = undefined;
    distrustForeignChanges(own, analysedDecorators(own));
    escapeDecorated(own);
    spreadEscapes(own);
    return own;
  });
  const loading = describeLoading(run, completed);
  world.decorators = [...world.decorators, ...finishDecorators(run)];
  for (const [slot, binding] of world.globals) {
    const value = run.refine(binding.value ?? run.never);
    if (isSetting(value) && topLevel.freezable.includes(slot))
      settleSetting(run, binding, slot, primitive(bitsOf(value)));
    else settle(run, binding, slot.declaration ?? { kind: "captured", id: run.heap.idOf(binding) });
  }
  finish(run);
  settleHoldersOfSettings(run, topLevel);
  return loading;
}

function settleSetting(run: Activation, binding: Binding, { name, global = name }: Slot, type: Type): void {
  const gives = (type.bits & NULLISH) === 0 ? primitiveOf(type) : undefined;
  binding.isInInitialHeap = true;
  binding.hasSetting = true;
  binding.value = run.data(run.terms.typed(run.terms.setting(global, name), gives), type);
}

/** Makes a constant such as `{ limit: Number(process.env.LIMIT) }` configuration, if the runtime can compare it. */
function settleHoldersOfSettings(run: Activation, topLevel: TopLevel): void {
  const { world, heap, span } = run;
  const holders = [...heap.all()].filter(({ settings }) => settings !== undefined);
  if (holders.length === 0) return;
  const comparable = freezableObjects(world, topLevel);
  const captured = withParts([...heap.all()].flatMap(capturedBy).flatMap(objectsIn));
  for (const holder of holders.filter((object) => !comparable.has(object) || captured.has(object)))
    heap.markEscaped(holder, { why: UNSTABLE, span: holder.createdAt ?? span, reported: false });
  for (const [slot, binding] of world.globals) {
    const parts = withParts(objectsIn(binding));
    if (binding.value?.kind === "data" && holders.some((holder) => parts.has(holder)))
      settleSetting(run, binding, slot, binding.value);
  }
}

/** Replaces the value of a variable that outlives initialisation by the constant `op`. */
function settle(run: Activation, binding: Binding, op: Operator): void {
  binding.isInInitialHeap = true;
  if (binding.value === undefined) return;
  const value = run.refine(binding.value);
  const type = publish(run, value, undefined);
  const term = isPrimitive(value) ? peek(run, value) : undefined;
  const isForeign = type.objects.some(({ kind }) => kind === "foreign");
  const byName = (): Term => (isForeign ? run.terms.unknown(operatorId({ op, args: [] })) : run.terms.pure(op, []));
  binding.value = run.data(term?.kind === "literal" ? term : byName(), type);
  const [only] = type.objects.length === 1 && type.bits === 0 ? type.objects : [];
  if (only?.kind === "function" && only.origin === "module" && isOfKind(op, "module")) only.name ??= op;
}

/** Settles the variables that closures have captured, and forgets the writes of initialisation. */
function finish(run: Activation): void {
  const own: HeapObject[] = [];
  for (const object of run.heap.all()) {
    if (object.origin !== run.phase || (run.phase === "constructor" && finished.has(object))) continue;
    own.push(object);
    for (const binding of capturedBy(object))
      if (binding.isInInitialHeap !== true) settle(run, binding, { kind: "captured", id: run.heap.idOf(binding) });
  }
  // Settling a variable can publish a closure that the loop above has already passed.
  if (own.some((object) => capturedBy(object).some(({ isInInitialHeap }) => isInInitialHeap !== true)))
    return finish(run);
  spreadEscapes(run);
  for (const object of own) {
    finished.add(object);
    if (object.written.size > 0) delete object.tags;
    if (object.escape === undefined) object.written.clear();
    object.flags.delete("describedTwice");
  }
}

const finished = new WeakSet<HeapObject>();

export interface Construction {
  readonly slot: Slot;
  readonly parameters: readonly NamedSchema[];
  readonly hasRest: boolean;
  /** The parameters that have `handle` receive one. Otherwise they receive what their `schema` describes. */
  readonly takesHandles?: true | undefined;
  readonly fields: readonly string[];
  /** The fields and the properties of helpers that count as state even if no handler of this class writes them. */
  readonly state?: readonly string[];
  readonly span: Span;
}

export interface Constructed {
  readonly run: Activation;
  /** The value with which each field starts, in the form of `Field.initial`. */
  readonly initial: ReadonlyMap<string, Term>;
}

/** Constructs a role from arbitrary arguments of the declared types, and sets the instance's root if that succeeds. */
export function constructRole(
  world: ProgramContext,
  instance: Instance,
  role: Construction,
  definitions: Definitions,
): Constructed {
  const { heap, terms } = world;
  const { span } = role;
  const prototypeOf: ProgramContext["prototypeOf"] = (name) => {
    const prototype = world.prototypeOf(name);
    for (const object of prototype?.objects ?? []) object.flags.add("injectedPrototype");
    return prototype;
  };
  // A later pass does not see the calls on an object that an earlier one has let escape.
  const calls = new Set<Span>();
  const { run, result } = untilStable(world, () => {
    const own = new Activation(world, instance, "constructor", "new", span);
    // Each pass must allocate at the same sites, or the heap would never stop growing.
    own.instruction = role;
    const listed = role.parameters.map(({ name, schema, optional, handle }) => {
      const declaration = {
        heap,
        definitions,
        key: `${instance.key} argument ${name}`,
        origin: "constructor",
        open: true,
        span,
        prototypeOf,
        isSingle: true,
      } as const;
      const type = role.takesHandles && handle ? handleType(heap, handle) : declaredType(schema, declaration);
      return own.data(
        terms.pure({ kind: "constructorArgument", name }, []),
        optional === true ? union(type, primitive(UNDEFINED)) : type,
      );
    });
    const rest = own.foreign({ why: "a rest parameter of the constructor", span, reported: false });
    const args = role.hasRest ? { spread: withRest(own, listed, rest) } : listed;
    const target = own.foreign({ why: ROLE_CLASS, span, reported: false, ofRole: "class" });
    const constructs = world.globals.get(role.slot)?.value ?? rest;
    own.role = { target: target.objects[0], class: constructs };
    const constructed = supervise(own, undefined, () => construct(own, inline, constructs, args, target));
    spreadEscapes(own);
    for (const event of own.log.events)
      if (event.kind === "continuation" && (event.timer ?? event.stored) === undefined) calls.add(event.span);
    const other = own.log.events.find((event) => event.kind === "continuation" && event.timer === undefined);
    instance.starts ??= other && { why: startedBy("constructor"), span: other.span };
    return { run: own, result: constructed };
  });
  const self = resolve(run, result);
  const initial = new Map(
    role.fields.map((name) => {
      const value =
        self.kind === "local" ? lookup(run, self.object, run.constant(name), () => run.undefined).value : undefined;
      return [name, initialTerm(run, value, self.kind === "local" ? [self.object] : [])];
    }),
  );
  const [root, other] = publish(run, result, undefined).objects;
  const timers = collectTimers(run, (value, op) => {
    const binding = run.binding(value);
    settle(run, binding, op);
    return binding.value ?? run.undefined;
  });
  const uncounted = findUncounted(run, timers);
  const callbacks = timers.flatMap(({ operands }) => operands);
  if (uncounted !== undefined) escape(run, callbacks, [], { ...uncounted, reported: false });
  instance.starts ??= uncounted;
  instance.timers = uncounted === undefined ? timers : [];
  const escaped = [...heap.all()].filter(
    (object) => object.origin === "constructor" && object.escape !== undefined && !finished.has(object),
  );
  instance.started = { timers, calls: [...calls], escaped };
  markSingletons(run);
  finish(run);
  if (root?.kind === "record" && root.origin === "constructor" && other === undefined) {
    instance.root = root;
    const held = callbacks.flatMap((operand) => (operand.kind === "data" ? operand.objects : []));
    root.callbacks = [...timers.map(({ object }) => object), ...held];
    findHelpers(instance, root, role.state ?? []);
    findHoldingFields(run, root);
  } else instance.unconstructed = whyUnconstructed(run, role, [root, other]);
  return { run, initial };
}

/** Returns the list of some arguments, followed by any number of further ones. */
function withRest(run: Activation, listed: readonly Value[], rest: Value): Value {
  return dispatch(run, arrayOf(run, listed, "arguments"), (array) => {
    moveElements(run, array, [], single(rest));
    return array;
  });
}

/** Marks the records of which the constructor creates exactly one. Only those can be helpers. */
function markSingletons({ created }: Activation): void {
  for (const { site, scope, mustNotChange } of created) {
    if (site.kind !== "record" || scope !== undefined) continue;
    const isDescribedTwice = mustNotChange === true || site.flags.has("describedTwice");
    if (!isDescribedTwice && created.filter((object) => object.site === site).length === 1) site.flags.add("singleton");
  }
}

/** Finds the unanalysed code because of which a constructor has returned no single, known record. */
function whyUnconstructed(
  run: Activation,
  role: Construction,
  results: readonly (HeapObject | undefined)[],
): Escape | undefined {
  const declared = run.world.globals.get(role.slot)?.value;
  const ofClass = declared?.kind === "data" ? declared.objects[0]?.escape : undefined;
  if (ofClass !== undefined) return { ...ofClass, ...ofClass.causedBy };
  // Unanalysed code in a base class makes the instance unknown.
  const unknown = results.find((object) => object?.escape !== undefined)?.escape;
  const first = run.log.events.find(
    (event) => event.kind === "opaque" && isSameReason(unknown?.why, event.construct.why),
  );
  return first?.kind === "opaque" ? { ...first.construct, reported: false } : undefined;
}

/** Lists the fields that may hold an input of the constructor, a sink, or a result of unanalysed code. */
export function fieldsThatMayDiffer({ root }: Instance, declared: readonly string[]): readonly string[] {
  if (root === undefined) return declared;
  const names = [...new Set([...declared, ...root.properties.keys()])];
  if (root.escape !== undefined || root.drawn?.has(EVERY_KEY) === true) return names;
  const isUnknown = ({ drawn, escape: cause, origin }: HeapObject): boolean =>
    drawn !== undefined || cause !== undefined || origin === "library";
  return names.filter((name) => {
    const parts = reachable(root.properties.get(name)?.objects ?? [], (object) => object !== root);
    return root.drawn?.has(name) === true || [...parts].some((part) => part !== root && isUnknown(part));
  });
}

function initialTerm(run: Activation, given: Value | undefined, enclosing: readonly LocalObject[]): Term {
  const unknown = (): Term => run.terms.unknown("an initial value that is not written out");
  const value = given && resolve(run, given);
  if (value?.kind === "data" && value.term.kind === "literal") return value.term;
  if (value?.kind !== "local" || !isContainerKind(value.object.kind)) return unknown();
  if (enclosing.length > 9 || enclosing.includes(value.object)) return unknown();
  const { object } = value;
  const fields = liveEntries(run, object).map((entry, i) => {
    if ((entry.kind !== "put" && entry.kind !== "append") || entry.conjuncts.length > 0) return undefined;
    const name = entry.kind === "put" && object.kind === "record" ? nameOf(entry.key) : String(i);
    const held = entry.kind === "put" && object.kind === "set" ? entry.key : entry.value;
    return name === undefined || (entry.kind === "put" && dependsOnAnything(entry.key.term))
      ? undefined
      : ([name, initialTerm(run, held, [...enclosing, object])] as const);
  });
  return fields.includes(undefined)
    ? unknown()
    : run.terms.record(
        [],
        fields.filter((field) => field !== undefined),
      );
}

/** Finds the fields from which each initial object is reachable. An object with several paths is shared. */
function findHoldingFields(run: Activation, root: HeapObject): void {
  const { heap, instance } = run;
  const seen = new Set<HeapObject>();
  const visit = (object: HeapObject, field: string, isShared: boolean): void => {
    if (object === root || object.origin !== "constructor") return;
    const isKnown = object.holdingFields.includes(field);
    const shares = isShared || seen.has(object) || object.flags.has("shared");
    if (isKnown && object.flags.has("shared")) return;
    seen.add(object);
    if (shares) heap.flag(object, "shared");
    if (!isKnown) object.holdingFields.push(field);
    // The properties of a helper are fields of their own, but the methods of its class may have captured further
    // objects.
    const parts = object.helper === undefined ? [object.elements, object.keys, ...object.properties.values()] : [];
    for (const type of parts) for (const inner of type.objects) visit(inner, field, shares);
    // A closure reaches its objects without a path.
    for (const held of heldWithoutPath(object)) visit(held, field, true);
  };
  const helpers = [...(instance.helpers ?? [])];
  for (const [field, { objects }] of [...partsOfHelper(undefined, [root]), ...helperFields(instance)])
    for (const object of objects) visit(object, field, false);
  // A value that the constructor has stored under a computed key may be in any field.
  for (const field of root.properties.keys()) for (const object of root.elements.objects) visit(object, field, true);
  // A timer reaches its objects without a path or a field.
  for (const object of usableFrom(root.callbacks ?? [], [root, ...helpers.flatMap(([, objects]) => objects)]))
    if (object !== root && object.origin === "constructor") {
      if (object.kind !== "timeout") heap.flag(object, "shared");
      seen.add(object);
    }
  instance.initial = seen;
  // Terms name a handle by its first holding field, which must hold this handle and nothing else.
  const fields = new Map([...root.properties, ...helperFields(instance)]);
  for (const { kind, holdingFields, id } of seen) {
    const own = holdingFields.find((field) => fields.get(field)?.objects.every((object) => object.id === id));
    if (kind === "handle" && (own === undefined || own !== holdingFields[0]))
      holdingFields.unshift(own ?? `#${String(id)}`);
  }
  demoteShared(run, seen);
}
