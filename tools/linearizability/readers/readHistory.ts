/** The format of a history file: JSON lines, EDN or a Jepsen log. */
import type { HistoryEvent } from "./events.ts";
import { readEdnHistory, type EdnHistoryOptions } from "./ednHistory.ts";
import { readJepsenLog } from "./jepsenLog.ts";
import { readJsonLines } from "./jsonLines.ts";

export type HistoryFormat = "json" | "edn" | "log";

/**
 * Detects the format of a history from its first characters.
 *
 * @example
 * ```ts
 * formatOf("{:process 0 :type :invoke :f :read}"); // "edn"
 * ```
 */
export function formatOf(text: string): HistoryFormat {
  const beginning = text.slice(0, 4096).trimStart();
  if (/^\{\s*"/.test(beginning)) return "json";
  return /^[[({;#]/.test(beginning) ? "edn" : "log";
}

/**
 * Parses the events of a history lazily.
 *
 * @throws HistoryError during iteration, if the text is malformed.
 * @example
 * ```ts
 * const events = [...readHistory(readFileSync("history.edn", "utf8"), "edn", { independent: true })];
 * ```
 */
export function readHistory(
  text: string,
  format: HistoryFormat = formatOf(text),
  options: EdnHistoryOptions = {},
): Generator<HistoryEvent> {
  switch (format) {
    case "json":
      return readJsonLines(text);
    case "edn":
      return readEdnHistory(text, options);
    case "log":
      return readJepsenLog(text);
  }
}
