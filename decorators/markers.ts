/**
 * The decorators of the language. They only record what the runtime needs to run an unrewritten class; the compiler
 * reads them from the source. Each works as both a standard (TC39) and a legacy (`experimentalDecorators`) decorator.
 * Marks are stored by class and member name, so they survive decorators that wrap a member or the class.
 */
import { ambient } from "./ambient.ts";
import type { AnyClass, RoleClass } from "./binding.ts";
import { callerFile } from "./callerFile.ts";
import { callRecorder } from "./callRecorder.ts";
import {
  ancestorsOf,
  declaringMarks,
  marksToExtend,
  memberName,
  type Marks,
  type MemberContext,
  type Environment,
} from "./metadata.ts";
import type {
  RoleDescription,
  OnOptions,
  Trigger,
  Dependency,
  AskOptions,
  RoleOptions,
  ClassMarker,
  MethodMarker,
  FieldMarker,
  DurableOptions,
} from "./markerTypes.ts";
import { recordMembers } from "./roleMembers.ts";

/** In milliseconds. */
export const DEFAULT_DEADLINE = 5000;

/**
 * Marks a class as a role, which is a kind of node. The role takes the name of the class.
 *
 * @example
 * ```ts
 * @Role({ external: true })
 * export abstract class Client {
 *   abstract pong(m: { id: string }): void;
 * }
 *
 * @Role()
 * export class Server {
 *   @On() ping(m: { id: string }, from: Ref<Client>): void {
 *     from.pong({ id: m.id });
 *   }
 * }
 * ```
 */
export function Role(options: RoleOptions = {}): ClassMarker {
  const external = options.external === true;
  if (options.asks !== undefined && !external) {
    throw new TypeError("Only an external role lists its asks. Put @Ask() on the handlers of this role instead.");
  }
  const asks = options.asks && new Map(options.asks.map((handler) => [handler, deadlineOf("@Role", options)]));
  return markRole("@Role", { external, ...(asks && { asks }) }, callerFile(Role));
}

/** @param file The module that declares the class. */
export function markRole(
  decorator: string,
  kind: Omit<RoleDescription, "name">,
  file: string | undefined,
): ClassMarker {
  return (target, context) => {
    const description = { name: context?.name ?? declaredName(target), ...kind };
    const recorded = callRecorder()?.recordClass(target as never, description.name);
    // A project need not have the types of Node.
    const { process } = globalThis as { process?: { readonly env: Environment; cwd(): string } };
    const loadedIn =
      kind.isService && process !== undefined ? { env: { ...process.env }, cwd: process.cwd() } : undefined;
    marksToExtend(decorator, target, context).role = { description, prototype: target.prototype, file, loadedIn };
    const complete = (): void => {
      recordMembers(recorded ?? target);
      if (recorded !== undefined && ambient.boundClasses?.has(target) === true) ambient.boundClasses.add(recorded);
    };
    // A standard decorator runs before the static fields are defined, and a legacy one afterwards.
    if (context === undefined) complete();
    else context.addInitializer(complete);
    return recorded;
  };
}

/** Returns the module that has declared a role, as `callerFile` names it. Threads load the class from there. */
export function moduleOfRole(target: RoleClass): string | undefined {
  return ancestorsOf(target).find(({ marks }) => marks.role !== undefined)?.marks.role?.file;
}

/**
 * Marks a public method as a message handler. Its parameters are the payload and, optionally, the sender.
 *
 * The payload is plain data, and arrives as a copy. Each activation is atomic, and a throw undoes nothing.
 *
 * @throws TypeError when `parameters` repeats a name, or has one that no property of a payload can have.
 * @example
 * ```ts
 * @On() get(m: { key: string }, from: Ref<Client>): void {
 *   from.got({ key: m.key, value: this.values.get(m.key) ?? null });
 * }
 * ```
 */
export function On(options: OnOptions = {}): MethodMarker {
  return markTrigger("@On", messageTrigger("@On", options));
}

/**
 * Marks a public method as a message handler that replies with its result, which must be plain data. The method may be
 * `async`. A call on a reference returns a promise of the reply.
 *
 * The promise rejects when the handler throws, or when the deadline passes. After a deadline the outcome is unknown:
 * the handler may have run, or may still run.
 *
 * @throws RangeError when the deadline is not a positive, finite number.
 * @example
 * ```ts
 * @Ask({ deadline: 2000 }) async book(m: Trip): Promise<{ ok: boolean }> {
 *   const [room, seat] = await Promise.all([this.hotel.hold(m), this.airline.hold(m)]);
 *   return { ok: room.ok && seat.ok };
 * }
 * ```
 */
export function Ask(options: AskOptions = {}): MethodMarker {
  const deadline = deadlineOf("@Ask", options);
  const isDeadlineSet = options.deadline !== undefined;
  return markTrigger("@Ask", { ...messageTrigger("@Ask", options), deadline, ...(isDeadlineSet && { isDeadlineSet }) });
}

/**
 * Marks a public method without parameters as a periodic timer that fires about every `milliseconds`.
 *
 * @throws RangeError when `milliseconds` is not a positive, finite number.
 * @example
 * ```ts
 * @Every(100) heartbeat(): void {
 *   for (const follower of this.followers) follower.alive({ term: this.term });
 * }
 * ```
 */
export function Every(milliseconds: number): MethodMarker {
  if (!(milliseconds > 0) || !Number.isFinite(milliseconds)) {
    throw new RangeError(`@Every needs a positive number of milliseconds, not ${String(milliseconds)}.`);
  }
  return markTrigger("@Every", { kind: "every", milliseconds });
}

/**
 * Marks a public method as the handler of a one-shot timer. Its optional parameter receives the key with which the
 * timer was set.
 *
 * @param timer One of the names given to {@link timers}.
 * @throws TypeError when the name is empty.
 * @example
 * ```ts
 * private readonly timers = timers<"timeout">();
 *
 * @On() begin(m: { id: string }): void {
 *   this.timers.timeout.set(500, m.id);
 * }
 *
 * @After("timeout") expired(id?: string): void {
 *   if (id !== undefined) this.pending.delete(id);
 * }
 * ```
 */
export function After(timer: string): MethodMarker {
  if (timer === "") throw new TypeError('@After needs the name of a timer: @After("timeout").');
  return markTrigger("@After", { kind: "after", timer });
}

/**
 * Marks a public method without parameters that runs when the node starts for the first time.
 *
 * @example
 * ```ts
 * @OnStart() register(): void {
 *   this.leader.join({ id: this.self.id });
 * }
 * ```
 */
export function OnStart(): MethodMarker {
  return markTrigger("@OnStart", { kind: "start" });
}

/**
 * Marks a public method without parameters that runs instead of `@OnStart` when the node restarts with its durable
 * state. A crash cancels pending timers, so set them again here.
 *
 * @example
 * ```ts
 * @OnRecover() resume(): void {
 *   for (const id of this.pending.keys()) this.timers.retry.set(500, id);
 * }
 * ```
 */
export function OnRecover(): MethodMarker {
  return markTrigger("@OnRecover", { kind: "recover" });
}

/**
 * Marks a field whose value survives a crash. An activation's messages are held until the durable state that it read or
 * wrote is on stable storage.
 *
 * @throws TypeError when the member is static, `#private` or not a plain field.
 * @example
 * ```ts
 * @Durable() private readonly accepted = new Map<number, string>();
 * ```
 */
export function Durable({ classes = () => [] }: DurableOptions = {}): FieldMarker {
  return (target: object | undefined, context: MemberContext): void => {
    const isStandard = typeof context === "object";
    if (isStandard ? context.static : typeof target === "function") {
      throw new TypeError("@Durable belongs on a field of an instance, not on a static field.");
    }
    const name = memberName("@Durable", context);
    if (isStandard && context.kind !== "field") {
      throw new TypeError(`@Durable belongs on a plain field, but ${name} is declared as ${context.kind}.`);
    }
    // The runtime cannot reach a `#private` field, and reserves names of that form for its own entries in the log.
    if (name.startsWith("#")) {
      throw new TypeError(`@Durable cannot be used on ${name}. Declare the field with \`private\` instead of \`#\`.`);
    }
    marksToExtend("@Durable", target, context).durable.set(name, classes);
  };
}

/**
 * Declares an assumption about the messages that one node receives at this handler: messages with equal values in the
 * column or columns `from` have equal values in column `to`. The compiler may rely on it to route and reorder messages,
 * and every simulated run checks it. A handler may declare several assumptions.
 *
 * Separate declarations never combine: two handlers may map one slot to different commands. To state that their
 * messages also agree with each other, declare the assumption once and name the other handlers in `sharedWith`.
 *
 * Columns are named as in plans: `"slot"`, `"order.sku"`, `"from.id"`.
 *
 * @throws TypeError when a column name is empty, or `to` is among `from`.
 * @example
 * ```ts
 * @Determines("slot", "command")
 * @On() accept(m: { slot: number; command: string }): void {
 *   this.log.set(m.slot, m.command);
 * }
 *
 * @Determines(["view", "seq"], "digest", { sharedWith: ["commit"] })
 * @On() prepare(m: { view: number; seq: number; digest: string }): void {}
 * ```
 */
export function Determines(
  from: string | readonly string[],
  to: string,
  { sharedWith = [] }: { readonly sharedWith?: readonly string[] } = {},
): MethodMarker {
  const columns = [from].flat();
  if (columns.length === 0 || [...columns, to].includes("") || columns.includes(to)) {
    throw new TypeError('@Determines needs two different columns: @Determines("slot", "command").');
  }
  return markMethod("@Determines", ({ dependencies }, name) => {
    const handlers = [...new Set([name, ...sharedWith])].sort();
    dependencies.set(name, [{ from: columns, to, handlers }, ...(dependencies.get(name) ?? [])]);
  });
}

/**
 * Marks a message handler that relies on per-sender order. Messages from one node reach the `@Fifo` handlers of a class
 * in the order in which they were sent. Other handlers may receive messages in any order.
 *
 * @example
 * ```ts
 * @Fifo() @On() append(m: { line: string }): void {
 *   this.lines.push(m.line);
 * }
 * ```
 */
export function Fifo(): MethodMarker {
  return markMethod("@Fifo", ({ fifo }, name) => fifo.add(name));
}

/** Returns the `@Role` metadata of a class or of its nearest decorated base class, if there is one. */
export function describeRole(target: RoleClass): RoleDescription | undefined {
  return ancestorsOf(target).find(({ marks }) => marks.role !== undefined)?.marks.role?.description;
}

/**
 * Lists the handlers of a class by name, including inherited ones. An override of a handler is a handler. The nearest
 * declaration with a trigger determines both the trigger and `@Fifo`.
 */
export function describeHandlers(target: RoleClass): ReadonlyMap<string, Trigger> {
  const found = new Map<string, Trigger>();
  for (const { marks } of ancestorsOf(target)) {
    for (const [name, trigger] of marks.triggers) {
      if (found.has(name)) continue;
      found.set(name, trigger.kind === "message" ? { ...trigger, fifo: marks.fifo.has(name) } : trigger);
    }
  }
  return found;
}

/** Lists the durable fields of a class, with inherited ones first. */
export function describeDurable(target: RoleClass): readonly string[] {
  const fields = ancestorsOf(target)
    .slice()
    .reverse()
    .flatMap(({ marks }) => [...marks.durable.keys()]);
  return [...new Set(fields)];
}

/** Lists the classes that the `@Durable` decorators of a class name. */
export function describeDurableClasses(target: RoleClass): readonly AnyClass[] {
  return ancestorsOf(target).flatMap(({ marks }) => [...marks.durable.values()].flatMap((classes) => classes()));
}

/** Lists the `@Determines` assumptions about a handler, including those that other handlers share with it. */
export function describeDependencies(target: RoleClass, handler: string): readonly Dependency[] {
  return [...describeHandlers(target).keys()]
    .flatMap((name) => declaredDependencies(target, name))
    .filter(({ handlers }) => handlers.includes(handler));
}

/** An override does not inherit the declarations of the method that it replaces. */
function declaredDependencies(target: RoleClass, handler: string): readonly Dependency[] {
  const marks = declaringMarks(
    target,
    ({ triggers, dependencies }) => triggers.has(handler) || dependencies.has(handler),
    ({ prototype }) => Object.hasOwn(prototype, handler),
  );
  return marks?.dependencies.get(handler) ?? [];
}

/** Tests for an identifier that no object inherits, so that an omitted argument is read as undefined. */
export function isParameterName(name: string): boolean {
  return /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name) && !(name in Object.prototype) && name !== "__proto__";
}

function messageTrigger(decorator: string, { parameters }: OnOptions): Extract<Trigger, { readonly kind: "message" }> {
  const invalid = parameters?.find((name, i) => !isParameterName(name) || parameters.indexOf(name) < i);
  if (invalid !== undefined)
    throw new TypeError(`${decorator} cannot list the parameter "${invalid}". Give each one a distinct identifier.`);
  return { kind: "message", fifo: false, ...(parameters && { parameters: [...parameters] }) };
}

export function deadlineOf(decorator: string, { deadline = DEFAULT_DEADLINE }: AskOptions): number {
  if (deadline > 0 && Number.isFinite(deadline)) return deadline;
  throw new RangeError(
    `The deadline of ${decorator} must be a positive number of milliseconds, not ${String(deadline)}.`,
  );
}

/** Skips the anonymous subclasses that legacy class decorators below `@Role` have returned. */
function declaredName(target: RoleClass): string {
  const names = ancestorsOf(target).map(({ prototype }) => prototype.constructor.name);
  return names.find((name) => name !== "") ?? "";
}

function markTrigger(decorator: string, trigger: Trigger): MethodMarker {
  return markMethod(decorator, ({ triggers }, name) => triggers.set(name, trigger));
}

function markMethod(decorator: string, mark: (marks: Marks, name: string) => void): MethodMarker {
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
