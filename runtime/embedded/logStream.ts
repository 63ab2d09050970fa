/** Writes logs so that their reader, which may exit, stall or fill a disk, cannot end or block the process. */

/** Beyond this backlog, in characters, output is dropped. */
const MAX_BACKLOG = 1024 * 1024;

/** Node's own streams for a pipe, a socket or a terminal have such a handle. */
interface WithHandle {
  readonly _handle?: { readonly setBlocking?: (isBlocking: boolean) => void } | null;
}

function ignore(): void {
  // There is no other place to report that the log cannot be written.
}

/** Makes the next write to a standard stream harmless, or returns false if that write must be omitted. */
export function prepareWrite(stream: NodeJS.WriteStream): boolean {
  if (!stream.listeners("error").includes(ignore)) stream.on("error", ignore);
  // A terminal blocks after Ctrl-S. A pipe blocks once another process that shares it has exited, or has started a child.
  (stream as WithHandle)._handle?.setBlocking?.(false);
  return stream.writableLength < MAX_BACKLOG;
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
    if (!prepareWrite(process.stderr)) {
      dropped++;
      return;
    }
    if (dropped > 0)
      process.stderr.write(`${format(`Dropped ${String(dropped)} lines, because the log was not read.`)}\n`);
    dropped = 0;
    process.stderr.write(`${format(message, level)}\n`);
  };
}
