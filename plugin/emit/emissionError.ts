import { distinctBy } from "../model/lists.ts";
import { keyOf, type Span } from "../model/span.ts";

/** Thrown when a plan is sound, but the source cannot be written out as components. */
export class EmissionError extends Error {
  readonly span: Span;
  readonly details: { readonly label?: string; readonly help?: string };

  constructor(message: string, span: Span, details: EmissionError["details"] = {}) {
    super(message);
    this.name = "EmissionError";
    this.span = span;
    this.details = details;
  }
}

/** Maps all items, also after one has failed. It then throws the errors of all, in an `AggregateError`. */
export function emitEach<Item, Result>(items: readonly Item[], emit: (item: Item) => Result): Result[] {
  const errors: EmissionError[] = [];
  const results = items.flatMap((item) => {
    try {
      return [emit(item)];
    } catch (error) {
      errors.push(...emissionErrorsIn(error));
      return [];
    }
  });
  throwAll(errors);
  return results;
}

export function throwAll(all: readonly EmissionError[]): void {
  // Several components may need the same code.
  const errors = distinctBy(all, ({ span }) => keyOf(span));
  const [first, second] = errors;
  if (first !== undefined) throw second === undefined ? first : new AggregateError(errors, first.message);
}

/** Lists the errors that an exception of the emitter stands for, and rethrows any other exception. */
export function emissionErrorsIn(thrown: unknown): readonly EmissionError[] {
  if (thrown instanceof AggregateError) return thrown.errors.flatMap(emissionErrorsIn);
  if (thrown instanceof EmissionError) return [thrown];
  throw thrown;
}

export function roleNotExported(name: string, span: Span): EmissionError {
  return new EmissionError(`role \`${name}\` is not exported`, span, {
    label: "generated code must import this class",
    help: `export \`${name}\`.`,
  });
}
