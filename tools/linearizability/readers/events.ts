/** Defines the events that all history formats share, and pairs them into operations. */
import type { Operation } from "../history.ts";
import { HistoryError } from "./historyError.ts";

/** One event of a history file. Events are in chronological order, so their positions serve as times. */
export interface HistoryEvent {
  readonly process: string | number;
  /**
   * An `invoke` is followed by `ok` (it took effect), `fail` (it did not) or `info` (unknown: it may take effect at any
   * later time, or never).
   */
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly key?: unknown;
  /** The argument of an `invoke` or the result of an `ok`, or null if there is none. */
  readonly value: unknown;
  readonly line: number;
}

/**
 * Converts events into a model's inputs and outputs. `input` and `output` throw an Error for an event that the model
 * does not support.
 */
export interface Dialect<Input, Output> {
  readonly input: (call: HistoryEvent) => Input;
  /** Returns undefined if the response has no value that the model compares. */
  readonly output: (answer: HistoryEvent, input: Input) => Output | undefined;
  /** Returns the output that a `fail` implies, or undefined if the operation did not take effect. */
  readonly failure?: (input: Input) => Output | undefined;
}

/**
 * Pairs invocations with responses. An invocation without a response becomes an open operation.
 *
 * @throws HistoryError for a response without an invocation, a second invocation by a waiting process, or an event that
 *   the dialect rejects.
 * @example
 * ```ts
 * const { model, dialect } = builtInModels["register"]!({});
 * checkLinearizability(operationsOf(readHistory(text), dialect), model);
 * ```
 */
export function operationsOf<Input, Output>(
  events: Iterable<HistoryEvent>,
  dialect: Dialect<Input, Output>,
): readonly Operation<Input, Output>[] {
  const operations: Operation<Input, Output>[] = [];
  const calls = new Map<
    string | number,
    { readonly call: HistoryEvent; readonly input: Input; readonly invoked: number }
  >();
  let time = 0;
  for (const event of events) {
    const { process, type, f, line } = event;
    const name = `Process ${String(process)}`;
    const waiting = calls.get(process);
    time += 1;
    if (type === "invoke") {
      if (waiting !== undefined) {
        const { call } = waiting;
        throw new HistoryError(`${name} invokes ${f} while its ${call.f} on line ${call.line} is in flight.`, line);
      }
      calls.set(process, { call: event, input: atLine(() => dialect.input(event), line), invoked: time });
      continue;
    }
    if (waiting === undefined) throw new HistoryError(`${name} reports ${type} but has no ${f} in flight.`, line);
    const { call, input, invoked } = waiting;
    if (call.f !== f) throw new HistoryError(`${name} invoked ${call.f} on line ${call.line}, not ${f}.`, line);
    calls.delete(process);
    switch (type) {
      case "ok":
        operations.push({
          process,
          input,
          output: atLine(() => dialect.output(event, input), line),
          invoked,
          returned: time,
        });
        break;
      case "fail": {
        const output = dialect.failure?.(input);
        if (output !== undefined) operations.push({ process, input, output, invoked, returned: time });
        break;
      }
      case "info":
        operations.push({ process, input, invoked, returned: Number.POSITIVE_INFINITY });
        break;
    }
  }
  for (const [process, { input, invoked }] of calls) {
    operations.push({ process, input, invoked, returned: Number.POSITIVE_INFINITY });
  }
  return operations;
}

function atLine<T>(read: () => T, line: number): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof Error) throw new HistoryError(error.message, line);
    throw error;
  }
}

const TYPES: ReadonlySet<unknown> = new Set(["invoke", "ok", "fail", "info"]);

export function isEventType(type: unknown): type is HistoryEvent["type"] {
  return TYPES.has(type);
}
