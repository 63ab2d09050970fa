/**
 * Finds module state that no handler writes. The application may call any function that it can reach from the exports, or from
 * what those functions return, throw or pass to it. Each is therefore executed on arbitrary arguments, and the code that no such
 * execution reaches counts as unanalysed. Code outside the project is assumed not to modify such an object itself, or to pass
 * it to a function that modifies its argument.
 */
import type { Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import { ALWAYS } from "../domain/guard.ts";
import { isClassPrototype, reachable, type Escape, type HeapObject } from "../domain/heap.ts";
import { pointerTo, type Type } from "../domain/types.ts";
import type { Closure, Value } from "../domain/values.ts";
import type { Code, Slot } from "../ir/ir.ts";
import { isAssignable, loadsOwnPrototype } from "../ir/uses.ts";
import { Activation, type Coverage, type World } from "../memory/activation.ts";
import { exposedBy } from "../memory/unanalysed/readOnlyUses.ts";
import { escape, summarise } from "../memory/publish.ts";
import type { Given } from "../operations/arguments.ts";
import { append, arrayOf, forEach } from "../operations/iteration.ts";
import { construct } from "../interpreter/calls.ts";
import { CostlyExport, inline } from "../interpreter/execute.ts";
import { distrustUnreached } from "./unreachedCode.ts";

/** Returns the types of the parameters, for a rest parameter that of its elements, or undefined if only the runtime calls the function. */
export type Parameters = (code: Code) => readonly Type[] | undefined;

function objectsOf({ globals }: World, slot: Slot): readonly HeapObject[] {
  const value = globals.get(slot)?.value;
  return value?.kind === "data" ? value.objects : [];
}

/** Below this number of steps, running every function is cheaper than the second analysis that an escape causes. */
const FEW_STEPS = 10_000;

/**
 * Executes the functions and methods that the application can reach, and marks the module objects that they change.
 *
 * @param isAbandoned Tells that the caller will discard the world, so that the remaining functions need not run.
 */
export function callExports(
  world: World,
  exports: readonly Slot[],
  parametersOf: Parameters,
  isCalledByRoles: (code: Code) => boolean,
  isAbandoned = (): boolean => false,
): void {
  const decorated = [...world.heap.all()].filter(({ escape: cause }) => cause?.isAfterLoading === true);
  const objects = new Set([...exports.flatMap((slot) => objectsOf(world, slot)), ...decorated]);
  const coverage: Coverage = { reached: new Set(), calls: [], steps: 0 };
  let isUnrelated: ReturnType<typeof unrelatedToRoles> | undefined;
  let checked = world.heap.version;
  const costly = new Set<HeapObject>();
  for (let [version, size] = [-1, 0]; version !== world.heap.version || size !== objects.size;) {
    coverage.calls.length = 0;
    version = world.heap.version;
    for (const object of objects) for (const part of partsOf(object)) objects.add(part);
    size = objects.size;
    const known = [...objects];
    const methods = memoise(methodsOf);
    for (const object of known) {
      const { callee } = object;
      if (callee?.kind === "trusted" && callee.inner.kind === "data" && mayHoldCode(callee.result))
        for (const inner of callee.inner.objects) objects.add(inner);
      // The library changes only its arguments, and a `pure` function nothing, unless through a function that it returns.
      if (callee === undefined || callee.kind === "library" || callee.kind === "trusted") continue;
      if (callee.kind !== "closure") {
        const cause = { why: "a resolver that the application can call", span: world.terms.span, reported: false };
        for (const one of reachable([object]))
          world.heap.markEscaped(one, { ...cause, span: one.createdAt ?? cause.span });
        continue;
      }
      const { closure } = callee;
      const code = closure.code();
      // No caller can run a constructor on an object that already exists.
      const isClass = code.kind === "base" || code.kind === "derived";
      const hasReceiver = (code.self ?? object.self) !== undefined && !isClass;
      const owners = hasReceiver ? known.filter((one) => methods(one).has(object)) : [];
      const constructs = isClass && coverage.lendsData === true;
      const parameters = constructs || code.mentions.length + owners.length > 0 ? parametersOf(code) : undefined;
      if (parameters === undefined) continue;
      if (world.heap.version !== checked && isAbandoned()) return;
      checked = world.heap.version;
      const receivers = constructs ? "new" : owners;
      if (
        coverage.steps > FEW_STEPS &&
        !costly.has(object) &&
        (isUnrelated ??= unrelatedToRoles(world))([object, ...owners])
      )
        costly.add(object);
      const { length } = coverage.calls;
      coverage.mayInterrupt = () => !reachesPrototype(world, [object, ...owners]);
      try {
        if (!costly.has(object))
          for (const one of callExport(world, coverage, object, closure, receivers, parameters, isCalledByRoles(code)))
            objects.add(one);
      } catch (error) {
        if (!(error instanceof CostlyExport)) throw error;
        coverage.calls.length = length;
        costly.add(object);
      }
      if (costly.has(object)) distrust(world, object, owners, code.span);
    }
  }
  distrustUnreached(coverage);
  for (const [subject, span] of world.violations.modified) {
    const cause = { why: "a write to module state, which every node in the process shares", span, reported: false };
    if ("id" in subject) world.heap.markEscaped(subject, cause);
    else subject.escape ??= cause;
  }
}

/** A function that reaches a prototype is executed however long it is, because its summary would concern every exposed class. */
function reachesPrototype(world: World, start: readonly HeapObject[]): boolean {
  return [...reachOf(world, start).objects].some(
    ({ callee }) => callee?.kind === "closure" && loadsOwnPrototype(callee.closure.code()),
  );
}

/** Lists the objects and the assignable variables that some objects hold, or that their functions use, at any distance. */
function reachOf(
  world: World,
  start: readonly HeapObject[],
  usedBy = (code: Code) => code.mentions,
): { readonly objects: ReadonlySet<HeapObject>; readonly variables: ReadonlySet<Slot> } {
  const [objects, variables] = [new Set(start), new Set<Slot>()];
  for (const object of objects) {
    for (const part of partsOf(object)) objects.add(part);
    const inner = object.callee?.kind === "trusted" ? object.callee.inner : undefined;
    for (const one of inner?.kind === "data" ? inner.objects : []) objects.add(one);
    if (object.callee?.kind !== "closure") continue;
    const { code, bindings } = object.callee.closure;
    for (const slot of usedBy(code())) {
      const value = (bindings.get(slot) ?? world.globals.get(slot))?.value;
      if (isAssignable(slot)) variables.add(slot);
      for (const one of value?.kind === "data" ? value.objects : []) objects.add(one);
    }
  }
  return { objects, variables };
}

/** Returns a test for functions that can change nothing that a role uses, such as generated codecs. Distrusting them costs no precision. */
function unrelatedToRoles(world: World): (start: readonly HeapObject[]) => boolean {
  const run = activationOf(world, { id: -1 }, world.terms.span);
  const used = reachOf(
    world,
    world.roles.flatMap((slot) => objectsOf(world, slot)),
  );
  const exposed = memoise((code: Code) => exposedBy(run, code, summarise));
  return (start) => {
    const { objects, variables } = reachOf(world, start, exposed);
    return (
      ![...objects].some((one) => one.origin !== "library" && used.objects.has(one)) &&
      ![...variables].some((slot) => used.variables.has(slot))
    );
  };
}

function partsOf({ prototype, properties, elements, keys }: HeapObject): readonly HeapObject[] {
  const parts = [elements, keys, ...properties.values(), ...(typeof prototype === "object" ? [prototype] : [])];
  return parts.flatMap((type) => type.objects);
}

function activationOf(world: World, { id }: Pick<HeapObject, "id">, span: Span): Activation {
  const instance = { key: `export ${String(id)}`, root: undefined, state: new Set<string>(), moduleObjects: new Map() };
  return new Activation(world, instance, "handler", "", span);
}

/** Treats a function as unanalysed code, which may change its receivers and whatever it mentions. */
function distrust(world: World, object: HeapObject, owners: readonly HeapObject[], span: Span): void {
  const run = activationOf(world, object, span);
  const why = {
    what: "an exported function that is too long to analyse",
    fix: "turn the constant lists and records that this function uses, directly or not, into fields or into functions that return them",
  };
  escape(run, [argument(run, { bits: 0, objects: [object, ...owners] })], [], {
    why,
    span,
    reported: false,
    keepsClasses: true,
  });
}

/**
 * Calls a function as the application might, and returns the objects that the application holds afterwards.
 *
 * @param owners The objects that may be the receiver, or `new` to create an instance of a class.
 * @param isHelper The roles call it too. Its parameters then stand mostly for their callbacks, so passing them a table is no escape.
 */
function callExport(
  world: World,
  coverage: Coverage,
  object: HeapObject,
  closure: Closure,
  owners: readonly HeapObject[] | "new",
  parameters: readonly Type[],
  isHelper: boolean,
): readonly HeapObject[] {
  const code = closure.code();
  const run = activationOf(world, object, code.span);
  [run.instruction, run.coverage] = [code, coverage];
  const cause: Escape = {
    why: ARGUMENT,
    span: code.span,
    reported: true,
    hidesNoClass: true,
    ...(isHelper && { isCaller: true }),
  };
  for (const one of reachable(parameters.flatMap((type) => type.objects)))
    if (one.kind === "foreign" && one.origin === "restored") one.escape = cause;
  const unknown = run.foreign(cause);
  const self =
    owners !== "new" && owners.length > 0
      ? run.anyOf(
          owners.map((owner) => argument(run, pointerTo(owner))),
          [],
        )
      : unknown;
  const bindings = new Map(closure.bindings);
  if (object.self !== undefined) bindings.set(object.self, run.binding(self));
  const args = argumentsOf(run, code, (i) => parameters[i] ?? unknown);
  const result =
    owners === "new"
      ? construct(run, inline, argument(run, pointerTo(object)), args)
      : inline(run, { ...closure, bindings }, self, args, self);
  run.control.guard = ALWAYS;
  // The heap does not describe what is stored in a module's object, so later calls could reach those values unnoticed.
  const write = run.log.events.find(
    (one) => one.kind === "touch" && one.writes && one.objects.some(({ origin }) => origin === "module"),
  );
  const stored = argument(run, { bits: 0, objects: [...run.published] });
  if (write !== undefined)
    escape(run, [stored], [], { why: "a store in module state", span: write.span, reported: false });
  // An unknown receiver may have kept a module's object, so the methods must run on real instances too.
  const lent = reachable(run.lent.flatMap((value) => summarise(run, value).objects));
  if (coverage.lendsData !== true && [...lent].some(({ origin, kind }) => origin === "module" && kind !== "function")) {
    coverage.lendsData = true;
    world.heap.version += 1;
  }
  // A function that the call has created cannot be summarised, so it escapes.
  const received = [result, ...run.control.exits.map(({ value }) => value), ...run.lent];
  return [...received.map((value) => summarise(run, value)), ...parameters].flatMap(({ objects }) => objects);
}

function mayHoldCode({ objects }: Type): boolean {
  return [...reachable(objects)].some(({ kind }) => kind === "foreign" || kind === "function");
}

const ARGUMENT = "an argument of an exported function";

function argument(run: Activation, type: Type): Value {
  return run.data(run.terms.opaque(ARGUMENT, []), type);
}

function argumentsOf(run: Activation, { parameters, rest }: Code, typeAt: (index: number) => Type): Given {
  const listed = parameters.map((_, i) => argument(run, typeAt(i)));
  if (rest === undefined) return listed;
  const spread = arrayOf(run, listed, "arguments");
  const further = run.site("array", "further arguments", (array) => (array.elements = typeAt(listed.length)));
  forEach(run, argument(run, pointerTo(further)), {}, (item) => append(run, spread, item));
  return { spread };
}

/** Lists the members for which an object may be the receiver. A prototype only holds the methods of other objects. */
function methodsOf(owner: HeapObject): ReadonlySet<HeapObject> {
  const methods = new Set<HeapObject>();
  if (owner.kind === "accessor" || isClassPrototype(owner)) return methods;
  const holders = new Set([owner]);
  for (const { properties, prototype } of holders) {
    const members = [...properties.values()].flatMap(({ objects }) => objects);
    for (const member of members) methods.add(member);
    for (const member of members) if (member.kind === "accessor") holders.add(member);
    if (typeof prototype === "object") for (const base of prototype.objects) holders.add(base);
  }
  return methods;
}

/** Returns a place where a function assigns a module variable, or changes an object in it or in one of its properties. */
export function modifiedAt(world: World, slot: Slot, property?: string): Span | undefined {
  const objects = objectsOf(world, slot);
  const start =
    property === undefined ? objects : objects.flatMap((one) => one.properties.get(property)?.objects ?? []);
  const binding = property === undefined ? world.globals.get(slot) : undefined;
  return [binding, ...reachable(start)]
    .map((subject) => subject && world.violations.modified.get(subject))
    .find(Boolean);
}
