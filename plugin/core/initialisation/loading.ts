/**
 * Reports what the top level of the modules has done, so that a component can repeat exactly the part that it needs. It
 * also decides whether a constant depends on the order in which modules load.
 *
 * A handler may read `PLANS`, because its own module completes it:
 *
 *     export const PLANS = ["free"];
 *     PLANS.push("pro");
 *
 * That handler is opaque if another module does, because a process need not load that module:
 *
 *     import { PLANS } from "./tables.ts";
 *     PLANS.push("pro");
 */
import { contains, type Span } from "../../model/span.ts";
import type { Escape, HeapObject } from "../domain/heap.ts";
import type { Binding } from "../domain/values.ts";
import type { Activation, ProgramContext } from "../memory/activation.ts";
import { subjectsOf, type Event } from "../memory/events.ts";

/** Each span is top-level code, also if a function that it calls is responsible. */
export interface Loading {
  readonly changes: readonly Change[];
  /** For each part of the code, the parts whose variables and objects it has read. */
  readonly uses: ReadonlyMap<Span, ReadonlySet<Span>>;
  /** The code that may make further changes. */
  readonly unanalysed: readonly Span[];
  /** The expressions that have read a variable of the environment. */
  readonly environment: readonly Span[];
  /** The code whose objects and variables unanalysed code may change. */
  readonly escaped: readonly Span[];
  /** The modules that have run to their end, in that order. */
  readonly modules: readonly Span[];
}

/** The code `by` changes an object or a variable that the code `of` has created. */
interface Change {
  readonly by: Span;
  readonly of: Span | undefined;
  /** The object is a record, such as a prototype, and not the class that has it. */
  readonly isRecord: boolean;
}

export function describeLoading({ log: { events }, uses, heap, world }: Activation, modules: readonly Span[]): Loading {
  return {
    uses,
    changes: changesIn(events),
    unanalysed: events.filter(({ kind }) => kind === "opaque").map(topLevelCodeOf),
    environment: events.filter(({ kind }) => kind === "input").map(({ span }) => span),
    escaped: [...heap.all(), ...world.globals.values()]
      .filter(mayChangeUnseen)
      .flatMap(({ createdAt }) => createdAt ?? []),
    modules,
  };
}

function mayChangeUnseen(subject: HeapObject | Binding): boolean {
  return subject.escape !== undefined || ("id" in subject && subject.exposure !== undefined);
}

/**
 * A constant is final once its own module has loaded. With `HANDLERS.push(audit)` in another module, its value would
 * depend on which modules a process loads and in which order, so it is unknown.
 *
 * @param decorators A registry that only decorators use stays known until the modules have loaded. Otherwise those
 *   decorators would be opaque, and with them their classes. `finishDecorators` lets the registry escape.
 */
export function distrustForeignChanges({ world, log, uses }: Activation, decorators: readonly Span[]): void {
  const isDecorator = (code: Span): boolean => decorators.some((decorator) => contains(decorator, code));
  for (const { by, of } of changesIn(log.events)) {
    if (of === undefined || of.file === by.file || [by, ...usersOf(uses, of)].every(isDecorator)) continue;
    const why = { what: `a change by ${by.file}`, fix: "complete the object in the module that creates it" };
    unsettle(world, of, { why, span: by, reported: false });
  }
  for (const object of world.heap.all()) {
    const cause = object.createdAt && world.unsettled.get(object.createdAt);
    if (cause !== undefined) world.heap.abandon(object, cause);
  }
}

/**
 * The application may call an exported function before the next module loads. What it can change is therefore unknown
 * to that module as well. Returns whether this is news, so that the modules must be evaluated again.
 */
export function distrustLateChanges(
  world: ProgramContext,
  { uses }: Loading,
  changed: readonly Pick<HeapObject | Binding, "createdAt" | "escape">[],
): boolean {
  const { size } = world.unsettled;
  for (const { createdAt, escape } of changed)
    if (createdAt !== undefined && escape !== undefined && usersOf(uses, createdAt).length > 0)
      unsettle(world, createdAt, { why: escape.why, span: escape.span, reported: false });
  return world.unsettled.size > size;
}

function unsettle({ unsettled, heap }: ProgramContext, creator: Span, cause: Escape): void {
  if (unsettled.has(creator)) return;
  unsettled.set(creator, cause);
  heap.version += 1;
}

/** Lists the top-level code of other modules that has used what some code has created. */
function usersOf(uses: Loading["uses"], creator: Span): readonly Span[] {
  return [...uses].flatMap(([user, used]) => (user.file !== creator.file && used.has(creator) ? [user] : []));
}

function changesIn(events: readonly Event[]): readonly Change[] {
  return events.flatMap((event) =>
    subjectsOf(event).map((subject) => ({
      by: topLevelCodeOf(event),
      of: subject.createdAt,
      isRecord: "kind" in subject && subject.kind === "record",
    })),
  );
}

function topLevelCodeOf({ stack, span }: Event): Span {
  return stack[1] ?? span;
}
