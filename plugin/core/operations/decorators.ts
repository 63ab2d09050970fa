/**
 * Applies the decorators that are not Riven's, and decides whether each one is understood. A component is another class
 * with other members, and applies them again, so a decorator is understood only if it would do the same there: it must
 * not use its class, or anything that changes while the modules load.
 *
 * Understood, because it only returns a new function in place of the method:
 *
 *     function twice(method: any, _: unknown) {
 *       return function (this: any) { method.call(this); method.call(this); };
 *     }
 *     @twice private count() { this.total++; }
 *     @On() hit(m: {}) { this.count(); }
 *
 * Opaque, because it uses a variable that each application changes:
 *
 *     let applied = 0;
 *     function numbered(method: any, _: unknown) { applied++; return method; }
 *     @numbered private count() { this.total++; }
 *     @On() hit(m: {}) { this.count(); }
 */
import { consequence, type Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { leavesOf } from "../domain/choices.ts";
import { ancestryOf } from "../domain/classes.ts";
import type { Escape } from "../domain/heap.ts";
import { ANY, UNDEFINED } from "../domain/types.ts";
import {
  bitsOf,
  type Binding,
  type Data,
  type LocalObject,
  type LocalReference,
  type Value,
} from "../domain/values.ts";
import type { Instruction, Temp } from "../ir/ir.ts";
import { usesReceiver, operandsOf } from "../ir/uses.ts";
import { DTO_DECORATORS, INERT_DECORATOR, STORES_METADATA } from "../library/decoratorRows.ts";
import type { Activation, Checkpoint, ProgramContext } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { lookup, nameOf } from "../memory/locals.ts";
import { contentsOf, partsOf } from "../memory/observe.ts";
import { escape } from "../memory/publish.ts";
import { allArguments, argumentAt, type Given } from "./arguments.ts";
import { allocate, libraryValue, storeMetadata } from "./objects.ts";
import { objectsOf, unanalysed } from "./operators.ts";
import { load } from "./properties.ts";
import { define } from "./assignments.ts";

/** One application of a decorator to a class or a member. `owners` are the class and its prototype. */
interface Application {
  readonly span: Span;
  readonly owners: readonly LocalObject[];
  readonly wraps: boolean;
  /** The function that evaluates the expression after `@`. */
  readonly evaluate: Value;
  readonly problem: Reason | undefined;
  /** The older objects and variables that it has read, each with its version before the application. */
  readonly read: ReadonlyMap<LocalObject | Binding, unknown>;
  readonly changed: readonly LocalObject[];
  /** For a legacy decorator of a method, the descriptor that the next one on that method receives. */
  readonly passes:
    { readonly owner: LocalObject; readonly key: string | undefined; readonly descriptor: LocalReference } | undefined;
}

const applications = new WeakMap<Activation, readonly Application[]>();

/** Returns a value that is a decorator without effect, a factory of one, or the result of either. */
export function inertDecorator(run: Activation, name: string, args: Given): Value {
  if (run.phase === "handler") return unanalysed(run, "a decorator that a handler calls", allArguments(args));
  const inert = libraryValue(run, INERT_DECORATOR);
  if (STORES_METADATA.has(name)) storeMetadata(run, [argumentAt(run, args, 1)]);
  if (DTO_DECORATORS.has(name.split("#")[0] ?? "")) registerCallbacks(run, allArguments(args));
  const combines = name.endsWith("#applyDecorators");
  if (combines && !allArguments(args).every((combined) => isNothing(run, combined)))
    return unanalysed(run, "`applyDecorators` of a decorator that is not known to be inert", allArguments(args));
  return name === "riven#inert"
    ? inert
    : run.data(run.terms.opaque("an inert decorator", []), { ...inert, bits: UNDEFINED });
}

/** Treats the functions among some arguments as unanalysed code, which may receive the other arguments. */
function registerCallbacks(run: Activation, args: readonly Value[]): void {
  const holdsData = (arg: Value): boolean => {
    const { locals, objects } = contentsOf(run, arg);
    return [...locals, ...objects].every(
      ({ kind, prototype }) => kind !== "function" && kind !== "foreign" && typeof prototype !== "object",
    );
  };
  if (run.probe(() => args.every(holdsData))) return;
  const cause = {
    why: {
      what: "a callback that a decorator gives to its package",
      fix: "wrap the decorator in `inert` if that callback changes nothing",
    },
    span: run.span,
    reported: false,
    keepsClasses: true,
  } as const;
  const register = (): void => escape(run, args, [], cause);
  // The escape is no effect of the decorator on its class.
  if (run.afterDecorator === undefined) register();
  else run.afterDecorator.push(register);
}

function isNothing(run: Activation, value: Value): boolean {
  return leavesOf(run.terms, value).every(
    (leaf) =>
      leaf.kind === "data" &&
      (leaf.bits & ~UNDEFINED) === 0 &&
      leaf.objects.every(({ callee }) => callee?.kind === "library" && callee.name === INERT_DECORATOR),
  );
}

/** Implements `$decorate(evaluate, constructs, prototype, kind, key, isStatic, isLegacy, hasReceiver)`. */
export function decorate(run: Activation, args: Given): Value {
  const { span, world } = run;
  const [evaluate, constructs, prototype, kind, key, isStatic, isLegacy, hasReceiver] = [0, 1, 2, 3, 4, 5, 6, 7].map(
    (i) => argumentAt(run, args, i),
  );
  const is = (value: Value | undefined, constant: string | true): boolean => isConstant(run, value, constant);
  const isDescribed = run.phase === "module" && constructs?.kind === "local" && prototype?.kind === "local";
  const hasOperands = evaluate !== undefined && kind !== undefined && key !== undefined;
  if (!isDescribed || !hasOperands) return decorateUnknown(run, evaluate, constructs);
  const owner = is(isStatic, true) ? constructs : prototype;
  const target = unknownOperand(run, "the decorated class");
  const method = is(kind, "method") ? load(run, owner, key) : undefined;
  const checkpoint = run.checkpoint();
  const name = key.kind === "data" ? nameOf(key) : undefined;
  const previous = applications.get(run)?.at(-1)?.passes;
  const received =
    method && previous?.owner === owner.object && previous.key === name ? previous.descriptor : undefined;
  const attributes = Object.fromEntries(ATTRIBUTES.map(([attribute, value]) => [attribute, run.constant(value)]));
  const descriptor =
    method && is(isLegacy, true)
      ? (received ?? recordOf(run, "descriptor", { value: method, ...attributes }))
      : undefined;
  const member = { target, kind, key };
  const operands = is(isLegacy, true)
    ? legacyOperands(run, member, descriptor)
    : standardOperands(run, member, method, is(isStatic, true));

  const read = new Map<LocalObject | Binding, unknown>();
  run.onRead = (subject) => {
    if (subject.creationTime < checkpoint.creationTime && subject !== received?.object && !read.has(subject))
      read.set(subject, versionOf(subject));
  };
  const deferred: (() => void)[] = [];
  run.afterDecorator = deferred;
  const decorator = world.call(run, evaluate, run.undefined, []);
  const result = run.control.reachable ? world.call(run, decorator, run.undefined, operands) : run.never;
  [run.onRead, run.afterDecorator] = [undefined, undefined];
  const completes = run.control.reachable;
  run.control.reachable = true;
  run.control.guard = checkpoint.guard;
  run.control.exits.length = checkpoint.exits;

  // `tsc` passes the `a` of `@a.b` as the receiver, and esbuild passes none.
  if (is(hasReceiver, true) && !ignoresReceiver(run, decorator))
    unanalysed(run, "a use of `this`, on which compilers disagree", [evaluate, decorator, ...operands]);

  const returnsClass = is(kind, "class") && result.kind === "data" && result.term === target.term;
  const returnsNothing = isNothing(run, result) || returnsClass;
  const described = descriptor && (returnsNothing ? descriptor : result);
  const resultingMember = (): Value | undefined => {
    if (!completes) return run.never;
    if (described) return valueOf(run, described);
    return returnsNothing ? method : result;
  };
  const final = resultingMember();
  const finalObject = final?.kind === "local" ? final.object : undefined;
  const isSame = final === undefined || (method?.kind === "local" && finalObject === method.object);
  const isNew = (object: LocalObject | undefined): boolean =>
    object !== undefined && object.creationTime > checkpoint.creationTime;
  const wrapper = !isSame && method !== undefined && isNew(finalObject) ? finalObject : undefined;
  const events = run.log
    .since(checkpoint)
    .filter((event) => event.kind !== "mutate" || event.object !== received?.object);
  const next =
    described?.kind === "local" && (described.object === received?.object || isNew(described.object))
      ? described
      : undefined;
  const owners = [constructs.object, prototype.object];
  const firstProblem = (): Reason | undefined => {
    if (is(kind, "unnamed")) return "a member whose name is computed, numeric or private";
    const inEvents = findProblem(run, events, checkpoint, owners);
    if (inEvents !== undefined) return inEvents;
    if (owners.some((object) => read.has(object))) return "a use of the decorated class";
    if (!isSame && wrapper?.closure === undefined) return "a result that is no new function for a method";
    if (described && !(next && keepsAttributes(run, next))) return "a change of the attributes of a method";
    return undefined;
  };
  const problem = firstProblem();
  if (problem === undefined && wrapper?.closure !== undefined && final !== undefined) {
    wrapper.closure = { ...wrapper.closure, wraps: span };
    define(run, owner, key, final, true);
  }
  if (problem !== undefined) {
    const cause = { why: consequence("a decorator that contains", problem), span, reported: false };
    // The result runs out of sight, and the decorated class leads to its base class.
    const bases = owners.flatMap(({ prototype: base }) => (typeof base === "object" ? [base] : []));
    escape(run, [result, ...(descriptor ? [descriptor] : []), ...bases], [], cause);
  }
  const changed = events.flatMap((event) =>
    event.kind === "mutate" && event.object.creationTime < checkpoint.creationTime ? [event.object] : [],
  );
  const passes = next && { owner: owner.object, key: name, descriptor: next };
  applications.set(run, [
    ...(applications.get(run) ?? []),
    { span, owners, wraps: !isSame, problem, read, changed, passes, evaluate },
  ]);
  for (const action of deferred) action();
  // An earlier pass has found a decorator of this role to be opaque. Later code must not rely on what that may have
  // changed.
  const { decorated } = constructs.object.site;
  if (decorated !== undefined) exposeRole(run, owners, problem === undefined ? [] : [evaluate], decorated);
  return run.undefined;
}

/** The class or member that a decorator is applied to. `target` stands for the class, which it must not use. */
interface DecoratedMember {
  readonly target: Data;
  readonly kind: Value;
  readonly key: Value;
}

/** Lists the arguments of a decorator under `experimentalDecorators`. */
function legacyOperands(
  run: Activation,
  { target, kind, key }: DecoratedMember,
  descriptor: Value | undefined,
): readonly Value[] {
  if (isConstant(run, kind, "class")) return [target];
  if (descriptor !== undefined) return [target, key, descriptor];
  return [target, key, isConstant(run, kind, "field") ? run.undefined : unknownOperand(run, "the descriptor")];
}

/** Lists the arguments of a standard decorator: the decorated value, and a context. */
function standardOperands(
  run: Activation,
  { target, kind, key }: DecoratedMember,
  method: Value | undefined,
  isStatic: boolean,
): readonly Value[] {
  const isClass = isConstant(run, kind, "class");
  const context: Record<string, Value> = { kind, name: isClass ? target : key };
  if (!isClass) {
    context["static"] = run.constant(isStatic);
    context["private"] = unknownOperand(run, "`private`");
    context["access"] = unknownOperand(run, "`access`");
  }
  context["addInitializer"] = unknownOperand(run, "`addInitializer`");
  context["metadata"] = unknownOperand(run, "`metadata`");
  const value = method ?? (isConstant(run, kind, "field") ? run.undefined : target);
  return [value, recordOf(run, "context", context)];
}

/** Returns a value whose use makes the decorator opaque. */
function unknownOperand(run: Activation, what: string): Data {
  return run.foreign({ why: `a use of ${what}`, span: run.span, reported: false });
}

function recordOf(run: Activation, tag: string, properties: Readonly<Record<string, Value>>): Value {
  const object = allocate(run, "record", tag);
  for (const [name, value] of Object.entries(properties)) define(run, object, run.constant(name), value);
  return object;
}

function isConstant(run: Activation, value: Value | undefined, constant: string | true): boolean {
  return value?.kind === "data" && value.term === run.terms.literal(constant);
}

/** Applies a decorator to a class that has escaped, or that a function defines. */
function decorateUnknown(run: Activation, evaluate: Value | undefined, constructs: Value | undefined): Value {
  const { span, world } = run;
  const escaped = objectsOf(run, constructs ?? run.never)[0]?.escape;
  const cause = { why: escaped?.why ?? "a decorator on a class inside a function", span, reported: false };
  if (escaped !== undefined && run.phase === "module" && evaluate) {
    // An inert decorator leaves its arguments known, whatever has become of its class.
    const decorator = world.call(run, evaluate, run.undefined, []);
    if (isNothing(run, decorator)) return run.undefined;
    escape(run, [decorator], [], cause);
  }
  for (const leaf of leavesOf(run.terms, constructs ?? run.never))
    if (leaf.kind === "local") run.heap.markEscaped(leaf.object.site, cause);
  return run.giveUp(cause.why);
}

function ignoresReceiver(run: Activation, decorator: Value): boolean {
  return leavesOf(run.terms, decorator).every((leaf) => {
    if (leaf.kind === "data") return isNothing(run, leaf);
    return leaf.object.closure !== undefined && !usesReceiver(leaf.object.closure.code());
  });
}

const ATTRIBUTES = Object.entries({ writable: true, enumerable: false, configurable: true });

/** Tests whether each attribute of a descriptor is absent, or is that of an ordinary method. */
function keepsAttributes(run: Activation, { object }: LocalReference): boolean {
  return ATTRIBUTES.every(([name, expected]) => {
    const { value } = lookup(run, object, run.constant(name), () => run.constant(expected));
    return value.kind === "data" && value.term === run.terms.literal(expected);
  });
}

function versionOf(subject: LocalObject | Binding): unknown {
  return "log" in subject ? subject.log.length : subject.value;
}

/** Returns the method that a property descriptor defines, or no value if it may define an accessor. */
function valueOf(run: Activation, descriptor: Value): Value {
  if (descriptor.kind !== "local") return run.never;
  const property = (name: string): Value => load(run, descriptor, run.constant(name));
  return ((bitsOf(property("get")) | bitsOf(property("set"))) & ANY) === UNDEFINED ? property("value") : run.never;
}

function findProblem(
  run: Activation,
  events: readonly Event[],
  { creationTime }: Checkpoint,
  owners: readonly LocalObject[],
): Reason | undefined {
  for (const event of events) {
    if (event.kind === "opaque") return event.construct.why;
    if (event.kind === "accessWithoutPath" || (event.kind === "assign" && event.binding.creationTime < creationTime))
      return "a use of something that changes while the modules load";
    if (event.kind !== "mutate" || event.object.creationTime > creationTime) continue;
    if (owners.includes(event.object)) return "a change of the decorated class";
    // Later code could find the class there, or a function that changes it.
    const parts = [...partsOf(run, event.entry), ...("key" in event.entry ? [event.entry.key] : [])];
    const keepsClass = parts.some((part) => {
      const { locals, objects } = run.probe(() => contentsOf(run, part));
      return (
        [...objects].some(({ kind }) => kind === "foreign") ||
        [...locals].some((local) => local.kind === "function" && local.creationTime > creationTime)
      );
    });
    if (keepsClass) return "a registry that keeps the decorated class or a new function";
  }
  return undefined;
}

/** Lists the applications of a pass over the modules, each with the reason why it is opaque. */
function classify(run: Activation): readonly (Application & { readonly why: Reason | undefined })[] {
  const all = applications.get(run) ?? [];
  const registries = new Set<LocalObject | Binding>(all.flatMap(({ changed }) => changed));
  return all.map((application) => {
    const isStale = [...application.read].some(
      ([subject, version]) => registries.has(subject) || versionOf(subject) !== version,
    );
    const reason =
      application.problem ?? (isStale ? "a use of something that changes while the modules load" : undefined);
    return { ...application, why: reason && consequence("a decorator that contains", reason) };
  });
}

/**
 * Treats each opaque decorator as an unknown call that has received its class, so that the next pass over the modules
 * knows nothing about that class. The handlers of a role are still worth describing, so a role escapes only once code
 * uses it; see {@link useDecorated}.
 */
export function escapeDecorated(run: Activation): void {
  const { heap, world } = run;
  for (const { span, owners, why, evaluate } of classify(run)) {
    if (why === undefined) continue;
    const cause = { why, span, reported: false };
    if (!world.decorators.some((known) => known.span === span)) {
      world.decorators = [...world.decorators, { span, why }];
      heap.version += 1;
    }
    for (const { site } of owners.slice(0, 1)) site.decorated ??= cause;
    if (isRole(run, owners)) exposeRole(run, owners, [evaluate], cause);
    else {
      for (const { site } of owners) heap.abandon(site, cause);
      escape(run, [evaluate, ...owners.map(referenceTo)], [], cause);
    }
  }
}

function exposeRole(
  run: Activation,
  owners: readonly LocalObject[],
  decorators: readonly Value[],
  cause: Escape,
): void {
  const spares = owners.map(({ site }) => site);
  escape(run, [...decorators, ...owners.map(referenceTo)], [], { ...cause, spares, createsRoles: true });
}

function referenceTo(object: LocalObject): LocalReference {
  return { kind: "local", object };
}

function isRole({ world }: Activation, [constructs]: readonly LocalObject[]): boolean {
  return world.roles
    .map((slot) => world.globals.get(slot)?.value)
    .some((role) => role?.kind === "local" && role.object === constructs);
}

/**
 * Gives up on an instruction that looks into a role with an opaque decorator, or into a subclass of one. Returns
 * undefined for any other.
 */
export function useDecorated(
  run: Activation,
  instruction: Instruction,
  valueOf: (temp: Temp) => Value,
): Value | undefined {
  if (run.world.decorators.length === 0) return undefined;
  const { op } = instruction;
  const operands = operandsOf(instruction).map(valueOf);
  // The result of a standard decorator may receive the value of a static field, which is defined later.
  if (instruction.op === "define" && instruction.hidden !== true)
    for (const { decorated } of ancestryOf(run.terms, valueOf(instruction.object)))
      if (decorated !== undefined) escape(run, [valueOf(instruction.value)], [], decorated);
  // A role that inherits the decorator is reported as a whole.
  const mayBeRoleClass = (value: Value): boolean =>
    value.kind === "data" && value.objects.some((object) => object === run.role?.target);
  if (op === "construct" && operands.some(mayBeRoleClass)) return undefined;
  const cause = inspectedBy(run, instruction, valueOf)
    .flatMap((temp) => ancestryOf(run.terms, valueOf(temp)))
    .find((ancestor) => ancestor.escape === undefined && ancestor.decorated)?.decorated;
  if (cause === undefined) return undefined;
  return run.phase === "module"
    ? unanalysed(run, cause.why, operands, cause.span)
    : run.giveUp(cause.why, run.span, { cause: cause.span });
}

const MOVES: ReadonlySet<Instruction["op"]> = new Set(["set", "br", "append", "define", "accessor", "class"]);

/**
 * Lists the operands of an instruction, except those that it only moves, or passes to the author's functions or to
 * Riven.
 */
function inspectedBy(run: Activation, instruction: Instruction, valueOf: (temp: Temp) => Value): readonly Temp[] {
  if (instruction.op === "store") return [instruction.object, instruction.key];
  const isFollowed = (leaf: Data | LocalReference): boolean =>
    leaf.kind === "local" ||
    leaf.objects.every(({ callee }) =>
      callee?.kind === "library" ? /^(?:\$decorate$|riven[#/])/.test(callee.name) : callee?.kind === "closure",
    );
  if (instruction.op === "call" && leavesOf(run.terms, valueOf(instruction.callee)).every(isFollowed))
    return [instruction.callee];
  return MOVES.has(instruction.op) ? [] : operandsOf(instruction);
}

/** Lists the decorators whose effects are all known. */
export function analysedDecorators(run: Activation): readonly Span[] {
  return classify(run).flatMap(({ span, why }) => (why === undefined ? [span] : []));
}

/** Lists the wrappers once the modules have loaded, and makes unusable what the decorators may have changed. */
export function finishDecorators(run: Activation): ProgramContext["decorators"] {
  return classify(run).flatMap(({ span, wraps, why, changed }) => {
    // Each component applies the decorator again.
    const cause = { why: "a module object that a decorator changes", span, reported: false };
    for (const { site } of changed) run.heap.markEscaped(site, { ...cause, isAfterLoading: true });
    return why === undefined && wraps ? [{ span }] : [];
  });
}
