import { isFarBehind } from "../../../runtime/tcp/index.ts";
import { rethrowUnlessClosed } from "../../standardStreams.ts";

/** Node's own streams for a pipe, a socket or a terminal have such a handle. */
interface WithHandle {
  readonly _handle?: { readonly setBlocking?: (isBlocking: boolean) => void } | null;
}

/** Keeps the reader of a server's output, which may exit, stall or fill a disk, from ending or blocking the process. */
export function guardOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.off("error", rethrowUnlessClosed);
    // There is no other place to report that the log cannot be written.
    stream.on("error", () => undefined);
    const write = stream.write.bind(stream);
    stream.write = (...args: readonly unknown[]): boolean => {
      // A terminal blocks after Ctrl-S. A pipe blocks once a process that shares it has exited, or has started a child.
      (stream as WithHandle)._handle?.setBlocking?.(false);
      if (!isFarBehind(stream)) return Reflect.apply(write, stream, args) as boolean;
      const done = args.at(-1);
      if (typeof done === "function") process.nextTick(done);
      return true;
    };
  }
}
