/** The function that receives the lines of a log, and a limit on their rate. */

/** Receives one line about a non-fatal problem or, with the level `info`, about a normal event. */
export type Log = (line: string, level?: "info") => void;

const LINES_PER_MINUTE = 20;

/** Wraps a log so that a flood of problems cannot fill it. `notice` follows the last line of a minute. */
export function rateLimited(log: Log, notice: string): Log {
  let since = 0;
  let lines = 0;
  return (line, ...level) => {
    if (Date.now() - since > 60_000) [since, lines] = [Date.now(), 0];
    if (++lines <= LINES_PER_MINUTE) log(line, ...level);
    if (lines === LINES_PER_MINUTE) log(notice, ...level);
  };
}
