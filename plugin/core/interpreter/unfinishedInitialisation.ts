/**
 * Ends the compilation if the modules or a constructor exceed the limits of the analysis. The code that remains may
 * replace any method, change any constant or start a timer, so not even a role without a plan can be checked.
 *
 * Accepted, because a loop with many iterations is analysed without being unrolled:
 *
 *     constructor() { for (let i = 0; i < 1_000_000; i++) this.total += i; }
 *
 * Refused, because `put` seems to be keyed by `m.id` until the last assignment has run:
 *
 *     private keyOf = (id: string) => id;
 *     constructor(isShared: boolean) { if (isShared) { thousandsOfCalls(); this.keyOf = () => "all"; } }
 *     @On() put(m: { id: string }) { this.totals.set(this.keyOf(m.id), 0); }
 */
import type { Span } from "../../model/span.ts";
import type { ProgramContext } from "../memory/activation.ts";

export class UnfinishedInitialisation extends Error {
  /**
   * @param span The code that the analysis had reached.
   * @param caller The code at the top of a module or in a constructor that has led there.
   */
  constructor(
    readonly span: Span,
    readonly caller: Span | undefined,
    options?: ErrorOptions,
  ) {
    super(`A module or a constructor runs too much code to analyse, at ${span.file}:${String(span.line)}.`, options);
  }
}

/**
 * The number of terms that an initialisation may search for dependences. Unlike a handler, it cannot go on without them.
 * A few thousand instructions can exhaust the memory, if nested loops change a table that unknown values have shaped.
 */
const MAX_SEARCHED_TERMS = 1_000_000;

/**
 * Runs an initialisation. A single instruction can do any amount of work on values, so that work is limited where it is
 * done. Like an overflow of the compiler's stack, an excess throws a `RangeError`.
 */
export function withinLimits<T>({ terms, heap }: ProgramContext, initialise: () => T): T {
  terms.maxSearched = MAX_SEARCHED_TERMS;
  try {
    return initialise();
  } catch (error) {
    throw error instanceof RangeError
      ? new UnfinishedInitialisation(terms.span, heap.loading, { cause: error })
      : error;
  } finally {
    terms.maxSearched = Infinity;
  }
}
