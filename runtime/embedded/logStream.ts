/** Writes logs so that their reader, which may exit, stall or fill a disk, cannot end the process or fill its memory. */
import { Console } from "node:console";

/** Beyond this backlog, in characters, output is dropped. */
const MAX_BACKLOG = 1024 * 1024;

export function isFarBehind(stream: NodeJS.WriteStream): boolean {
  return stream.writableLength >= MAX_BACKLOG;
}

/**
 * Returns a log on standard error. It drops lines while the reader is far behind, and later reports their number.
 *
 * @param format Returns the text of a line, without its ending.
 */
export function standardLog(
  format: (message: string, level?: "info" | "error") => string = (message) => message,
): (message: string, level?: "info" | "error") => void {
  let dropped = 0;
  return (message, level) => {
    if (isFarBehind(process.stderr)) {
      dropped++;
      return;
    }
    // The stream is the application's. A console ignores its errors without leaving a listener on it.
    const output = new Console(process.stderr);
    if (dropped > 0) output.log(format(`Dropped ${String(dropped)} lines, because the log was not read.`));
    dropped = 0;
    output.log(format(message, level));
  };
}
