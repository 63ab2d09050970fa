/**
 * Reads histories with one JSON event per line:
 *
 * ```
 * {"process": 0, "type": "invoke", "f": "write", "value": 3}
 * {"process": 0, "type": "ok", "f": "write"}
 * ```
 *
 * The optional `key` selects one of several objects. The optional `time` must not decrease. `index`, `error` and blank
 * lines are ignored. Any other property is an error.
 */
import { isEventType, type HistoryEvent } from "./events.ts";
import { HistoryError } from "./historyError.ts";
import { linesOf } from "./lines.ts";

const NAMES: ReadonlySet<string> = new Set(["process", "type", "f", "key", "value", "time", "index", "error"]);

/** @throws HistoryError for a malformed line. */
export function* readJsonLines(text: string): Generator<HistoryEvent> {
  let latest = Number.NEGATIVE_INFINITY;
  for (const { line, number } of linesOf(text)) {
    if (line.trim() === "") continue;
    const { process, type, f, key, value = null, time, ...rest } = parse(line, number);
    const unknown = Object.keys(rest).find((name) => !NAMES.has(name));
    if (unknown !== undefined)
      throw new HistoryError(`${JSON.stringify(unknown)} is not a property of an event.`, number);
    if (typeof process !== "string" && typeof process !== "number") {
      throw new HistoryError('"process" must be a string or a number.', number);
    }
    if (!isEventType(type)) throw new HistoryError('"type" must be "invoke", "ok", "fail" or "info".', number);
    if (typeof f !== "string") throw new HistoryError('"f", the name of the operation, must be a string.', number);
    if (time !== undefined) {
      if (typeof time !== "number") throw new HistoryError('"time" must be a number.', number);
      if (time < latest) throw new HistoryError(`The time ${time} is before that of an earlier event.`, number);
      latest = time;
    }
    yield { process, type, f, value, line: number, ...(key === undefined ? {} : { key }) };
  }
}

function parse(line: string, number: number): { readonly [name: string]: unknown } {
  let event: unknown;
  try {
    event = JSON.parse(line);
  } catch (error) {
    throw new HistoryError(`The line is not JSON. ${error instanceof Error ? error.message : ""}`.trimEnd(), number);
  }
  if (typeof event !== "object" || event === null || Array.isArray(event)) {
    throw new HistoryError(
      'An event must be an object, such as {"process": 0, "type": "invoke", "f": "read"}.',
      number,
    );
  }
  return event as { readonly [name: string]: unknown };
}
