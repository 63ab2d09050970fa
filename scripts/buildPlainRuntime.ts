/** Links the runtime of plain services, in the given build folder. */
import { writePlainRuntime } from "../plugin/link/plainRuntime.ts";

await writePlainRuntime(process.argv[2] ?? "dist");
