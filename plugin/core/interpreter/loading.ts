/** Reports what the top level of the modules has done, so that a component can repeat exactly the part that it needs. */
import type { Span } from "../../model/span.ts";
import type { HeapObject } from "../domain/heap.ts";
import type { Binding } from "../domain/values.ts";
import type { Event } from "../memory/activation.ts";

/** Each span is top-level code, also if a function that it calls is responsible. */
export interface Loading {
  readonly changes: readonly Change[];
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

export function describeLoading(events: readonly Event[], modules: readonly Span[]): Loading {
  const placeOf = ({ stack, span }: Event): Span => stack[1] ?? span;
  return {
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

function subjectsOf(event: Event): readonly (HeapObject | Binding)[] {
  if (event.kind === "mutate" || event.kind === "change") return [event.object.site];
  if (event.kind === "touch") return event.writes ? event.objects : [];
  return event.kind === "assign" && event.before !== undefined ? [event.binding] : [];
}
