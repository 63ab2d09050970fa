/** Reports what the top level of the modules has done, so that a component can repeat exactly the part that it needs. */
import type { Span } from "../../model/span.ts";
import type { HeapObject } from "../domain/heap.ts";
import type { Binding } from "../domain/values.ts";
import type { Activation, Event } from "../memory/activation.ts";

/** Each span is top-level code, also if a function that it calls is responsible. */
export interface Loading {
  readonly changes: readonly Change[];
  /** For each part of the code, the parts whose variables and objects it has read. */
  readonly uses: ReadonlyMap<Span, ReadonlySet<Span>>;
  /** The code that may make further changes. */
  readonly unanalysed: readonly Span[];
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

export function describeLoading({ events, uses }: Activation, modules: readonly Span[]): Loading {
  return {
    uses,
    changes: events.flatMap((event) =>
      subjectsOf(event).map((one) => ({
        by: placeOf(event),
        of: one.createdAt,
        isRecord: "kind" in one && one.kind === "record",
      })),
    ),
    unanalysed: events.filter(({ kind }) => kind === "opaque").map(placeOf),
    modules,
  };
}

/**
 * A process need not load a script, the plan or the file of another role, and may load one at any time. What such a module
 * changes in another one is therefore unknown, also for the code that precedes it here.
 *
 * @param loaded The files that every process loads before it constructs a role.
 */
export function distrustOptionalModules({ events, heap }: Activation, loaded: ReadonlySet<string>): void {
  for (const event of events) {
    const { file } = placeOf(event);
    if (loaded.has(file) || event.kind === "change") continue;
    const cause = { why: `a change by ${file}, which not every role imports`, span: event.span, reported: false };
    for (const subject of subjectsOf(event).filter(({ createdAt }) => (createdAt?.file ?? file) !== file)) {
      if (!("id" in subject)) subject.escape ??= cause;
      else {
        // The next pass leaves the object to the heap, which ignores the order.
        heap.flag(subject, "copied");
        heap.markWritten(subject, undefined);
        heap.markEscaped(subject, cause);
      }
    }
  }
}

function placeOf({ stack, span }: Event): Span {
  return stack[1] ?? span;
}

function subjectsOf(event: Event): readonly (HeapObject | Binding)[] {
  if (event.kind === "mutate" || event.kind === "change") return [event.object.site];
  if (event.kind === "touch") return event.writes ? event.objects : [];
  return event.kind === "assign" && event.before !== undefined ? [event.binding] : [];
}
