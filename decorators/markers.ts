/**
 * The decorators of the language. They are inert: they record what the runtime needs to wire an unrewritten class and
 * change nothing else, and the compiler reads them from the source, not from here. Each is valid both as a standard
 * (TC39) and as a legacy (`experimentalDecorators`) decorator. Marks are stored by class and member name
 * (`metadata.ts`), so they survive decorators that wrap a member or the class.
 */
import type { RoleClass } from "./binding.ts";
import { ancestorsOf, declaringMarks, marksToExtend, memberName, type Marks, type MemberContext } from "./metadata.ts";

/** What starts an activation of a decorated method. */
export type Trigger =
  | { readonly kind: "message"; readonly fifo: boolean }
  | { readonly kind: "every"; readonly milliseconds: number }
  /** A one-shot timer: fires after `this.timers.<timer>.set(…)`. */
  | { readonly kind: "after"; readonly timer: string }
  | { readonly kind: "start" }
  | { readonly kind: "recover" };

/** What `@Role` recorded about a class. */
export interface RoleDescription {
  readonly name: string;
  readonly external: boolean;
}

export interface RoleOptions {
  /**
   * Outside the system: what this role sends and receives is what an observer sees. External roles are abstract, every
   * abstract method is a handler, and an application (or a benchmark) supplies the class that extends them.
   */
  readonly external?: boolean;
}

/** A class decorator that is valid in both decorator modes. */
export type ClassMarker = (target: RoleClass, context?: ClassDecoratorContext) => void;

/** A method decorator that is valid in both decorator modes. */
export interface MethodMarker {
  (method: (...args: never[]) => unknown, context: ClassMethodDecoratorContext): void;
  (prototype: object, name: string | symbol, descriptor: PropertyDescriptor): void;
}

/** A field decorator that is valid in both decorator modes. */
export interface FieldMarker {
  (value: undefined, context: ClassFieldDecoratorContext): void;
  (prototype: object, name: string | symbol): void;
}

/** When an entry of a field is forgotten: an arrow function whose parameter, the value of the entry, has its type written out. */
export type ForgetCondition = (entry: never) => boolean;

/** A functional dependency between columns of a message: equal values of `from` come with equal values of `to`. */
export interface Dependency {
  readonly from: string;
  readonly to: string;
}

/** Marks a class as a kind of node. The role is named after the class. */
export function Role(options: RoleOptions = {}): ClassMarker {
  return (target, context) => {
    const name = context?.name ?? declaredName(target);
    const description = { name, external: options.external === true };
    marksToExtend("@Role", target, context).role = { description, prototype: target.prototype };
  };
}

/** Marks a public method as a message handler: one payload, optionally the sender. */
export function On(): MethodMarker {
  return markTrigger("@On", { kind: "message", fifo: false });
}

/**
 * Marks a public method without parameters as a timer that fires about every `milliseconds`.
 *
 * @throws RangeError when `milliseconds` is not a positive, finite number.
 */
export function Every(milliseconds: number): MethodMarker {
  if (!(milliseconds > 0) || !Number.isFinite(milliseconds)) {
    throw new RangeError(`@Every needs a positive number of milliseconds, not ${String(milliseconds)}.`);
  }
  return markTrigger("@Every", { kind: "every", milliseconds });
}

/**
 * Marks a public method that runs when the one-shot timer of that name fires: once for each time that it was set. Its
 * only parameter, which may be left out, is the key that the timer was set with.
 *
 *     private readonly timers = timers<"timeout">();
 *     @On() begin(m: { id: string }): void { this.timers.timeout.set(500, m.id); }
 *     @After("timeout") expired(id?: string): void { … }
 *
 * @throws TypeError when the name is empty.
 */
export function After(timer: string): MethodMarker {
  if (timer === "") throw new TypeError('@After needs the name of a timer: @After("timeout").');
  return markTrigger("@After", { kind: "after", timer });
}

/** Marks a public method without parameters that runs once, when the node starts for the first time. */
export function OnStart(): MethodMarker {
  return markTrigger("@OnStart", { kind: "start" });
}

/**
 * Marks a public method without parameters that runs once when the node comes back with its durable state, instead of
 * `@OnStart`. Pending timers are gone by then: this is the place to set them again.
 */
export function OnRecover(): MethodMarker {
  return markTrigger("@OnRecover", { kind: "recover" });
}

/**
 * Marks a field whose value survives a crash. No message of an activation leaves before what the activation wrote to
 * such fields, and what it read from them, is on stable storage.
 */
export function Durable(): FieldMarker {
  return markField("@Durable", ({ durable }, name) => durable.add(name));
}

/**
 * Marks a Map, a record, a `GrowMap` or a `Tally` whose entries may be deleted when they are of no use any more. After each
 * activation the condition is asked about the entries that the activation wrote, and those for which it holds are
 * deleted, as part of the activation.
 *
 *     @Forget((ballot: Ballot) => ballot.decided && ballot.acks.size === 3)
 *     private readonly ballots = new Map<string, Ballot>();
 *
 * The condition is an arrow function over the value of an entry (for a `Tally`, the set of the sources of a key). The
 * compiler reads it as if it stood at the end of each handler that writes the field: it may use the entry, constants and
 * pure functions, and changes nothing. When it throws, so does the handler.
 */
export function Forget(condition: ForgetCondition): FieldMarker {
  return markField("@Forget", ({ forget }, name) => forget.set(name, condition));
}

/**
 * Promises that, of the messages to this handler of one node, those that have the same value in column `from` have the same
 * value in column `to`. Columns are named as in plans: `"slot"`, `"order.sku"`, `"from.id"`. The compiler may route by that;
 * every simulated run checks it. A handler may have several promises.
 *
 *     @Determines("slot", "command") @On() accept(m: { slot: number; command: string }): void { … }
 *
 * @throws TypeError when the columns are not two different names.
 */
export function Determines(from: string, to: string): MethodMarker {
  if (from === "" || to === "" || from === to) {
    throw new TypeError('@Determines needs two different columns: @Determines("slot", "command").');
  }
  return markMethod("@Determines", ({ dependencies }, name) =>
    dependencies.set(name, [{ from, to }, ...(dependencies.get(name) ?? [])]),
  );
}

/**
 * Marks a message handler that relies on per-sender order: messages of one logical sender reach the `@Fifo` handlers
 * of a class in the order in which they were sent. Handlers without it may see messages in any order.
 */
export function Fifo(): MethodMarker {
  return markMethod("@Fifo", ({ fifo }, name) => fifo.add(name));
}

/**
 * What `@Role` recorded about this class or the nearest decorated class that it extends; undefined when there is none.
 */
export function describeRole(target: RoleClass): RoleDescription | undefined {
  return ancestorsOf(target).find(({ marks }) => marks.role !== undefined)?.marks.role?.description;
}

/**
 * Lists the decorated methods of a class by name, inherited ones included. An override of a handler is a handler: the nearest
 * declaration with a trigger decides, also about `@Fifo`.
 */
export function describeHandlers(target: RoleClass): ReadonlyMap<string, Trigger> {
  const found = new Map<string, Trigger>();
  for (const { marks } of ancestorsOf(target)) {
    for (const [name, trigger] of marks.triggers) {
      if (found.has(name)) continue;
      found.set(name, trigger.kind === "message" ? { kind: "message", fifo: marks.fifo.has(name) } : trigger);
    }
  }
  return found;
}

/** The durable fields of a class, inherited ones included, those of base classes first. */
export function describeDurable(target: RoleClass): readonly string[] {
  const fields = ancestorsOf(target)
    .slice()
    .reverse()
    .flatMap(({ marks }) => [...marks.durable]);
  return [...new Set(fields)];
}

/** The fields of a class whose entries are forgotten, and when; inherited ones included. */
export function describeForget(target: RoleClass): ReadonlyMap<string, ForgetCondition> {
  const found = new Map<string, ForgetCondition>();
  for (const { marks } of ancestorsOf(target)) {
    for (const [name, condition] of marks.forget) if (!found.has(name)) found.set(name, condition);
  }
  return found;
}

/** Lists what `@Determines` states about the messages to a handler. An override does not inherit it. */
export function describeDependencies(target: RoleClass, handler: string): readonly Dependency[] {
  const marks = declaringMarks(
    target,
    ({ triggers, dependencies }) => triggers.has(handler) || dependencies.has(handler),
    ({ prototype }) => Object.hasOwn(prototype, handler),
  );
  return marks?.dependencies.get(handler) ?? [];
}

/** Skips the anonymous subclasses that legacy class decorators below `@Role` have returned. */
function declaredName(target: RoleClass): string {
  const names = ancestorsOf(target).map(({ prototype }) => prototype.constructor.name);
  return names.find((name) => name !== "") ?? "";
}

type Mark = (marks: Marks, name: string) => void;

function markField(decorator: string, mark: Mark): FieldMarker {
  return (target: object | undefined, context: MemberContext): void => {
    const isStandard = typeof context === "object";
    if (isStandard ? context.static : typeof target === "function") {
      throw new TypeError(`${decorator} belongs on a field of an instance, not on a static one.`);
    }
    const name = memberName(decorator, context);
    if (isStandard && context.kind !== "field") {
      throw new TypeError(`${decorator} belongs on a plain field, but ${name} is declared as ${context.kind}.`);
    }
    // The runtime cannot reach a `#private` field, and reserves names of that form for its own entries in the log.
    if (name.startsWith("#")) {
      throw new TypeError(
        `${decorator} cannot be used on ${name}. Declare the field with \`private\` instead of \`#\`.`,
      );
    }
    mark(marksToExtend(decorator, target, context), name);
  };
}

function markTrigger(decorator: string, trigger: Trigger): MethodMarker {
  return markMethod(decorator, ({ triggers }, name) => triggers.set(name, trigger));
}

function markMethod(decorator: string, mark: Mark): MethodMarker {
  return (target: object, context: MemberContext, descriptor?: PropertyDescriptor): void => {
    const isStandard = typeof context === "object";
    // A legacy decorator below this one may have turned the method into an accessor, as those that bind `this` do.
    const isMethod = isStandard ? context.kind === "method" : descriptor !== undefined;
    if (!isMethod) throw new TypeError(`${decorator} belongs on a method.`);
    // The compiler reports a marker on a static or `#private` method; such a method is never a handler.
    if (isStandard ? context.static || context.private : typeof target === "function") return;
    mark(marksToExtend(decorator, target, context), memberName(decorator, context));
  };
}
