import { prepareWrite } from "../../../runtime/index.ts";
import { rethrowUnlessClosed } from "../../standardStreams.ts";

/** Extends the protection of a server's log to all of its output, such as that of a handler's `console.log`. */
export function guardOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.off("error", rethrowUnlessClosed);
    const write = stream.write.bind(stream);
    stream.write = (...args: readonly unknown[]): boolean => {
      if (prepareWrite(stream)) return Reflect.apply(write, stream, args) as boolean;
      const done = args.at(-1);
      if (typeof done === "function") process.nextTick(done);
      return true;
    };
  }
}
