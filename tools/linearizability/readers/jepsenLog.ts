/**
 * Reads Jepsen logs, the format of Porcupine's etcd test data:
 *
 * ```
 * INFO  jepsen.util - 2 :invoke :write 2
 * INFO  jepsen.util - 2 :ok :write 2
 * ```
 *
 * Other log lines are ignored, as is any text after an event's value (`:hint 0`).
 */
import { EdnName, plainEdn, readEdn, type Edn } from "./edn.ts";
import { isEventType, type HistoryEvent } from "./events.ts";
import { HistoryError } from "./historyError.ts";
import { linesOf } from "./lines.ts";

const LINE = /^INFO.*\bjepsen\.util\b\s+-\s+(.*)$/;

/** @throws HistoryError for a malformed event line. */
export function* readJepsenLog(text: string): Generator<HistoryEvent> {
  for (const { line, number } of linesOf(text)) {
    const [, fields] = LINE.exec(line) ?? [];
    if (fields === undefined) continue;
    const [process, type, f, value] = elementsOf(fields, number);
    if (process instanceof EdnName) continue;
    const kind = type instanceof EdnName ? type.name.slice(1) : undefined;
    if (typeof process !== "number" || !isEventType(kind) || !(f instanceof EdnName) || value === undefined) {
      throw new HistoryError(
        "Expected a process, a type (:invoke, :ok, :fail or :info), an operation and its value.",
        number,
      );
    }
    yield { process, type: kind, f: f.name.slice(1), value: plainEdn(value), line: number };
  }
}

function elementsOf(fields: string, number: number): readonly Edn[] {
  try {
    return Array.from(readEdn(fields), ({ value }) => value);
  } catch (error) {
    if (error instanceof HistoryError) throw new HistoryError(error.message.replace(/^Line 1: /, ""), number);
    throw error;
  }
}
