/** Links the runtime of plain services, in the given build folder. Node runs this itself, because the demo installs no tsx. */
import { writePlainRuntime } from "../plugin/link/plainRuntime.ts";

await writePlainRuntime(process.argv[2] ?? "dist");
