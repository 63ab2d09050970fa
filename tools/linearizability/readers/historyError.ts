/**
 * Reports a malformed history file. The message begins with the line number.
 *
 * @example
 * ```ts
 * try {
 *   operationsOf(readHistory(text), dialect);
 * } catch (error) {
 *   if (!(error instanceof HistoryError)) throw error;
 *   console.error(error.message);
 * }
 * ```
 */
export class HistoryError extends Error {
  /** One-based. */
  readonly line: number;

  constructor(message: string, line: number) {
    super(`Line ${line}: ${message}`);
    this.line = line;
  }
}
