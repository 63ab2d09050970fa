/** Where the program of the child processes is. The only place that asks where this package lies. */
import { extname } from "node:path";
import { fileURLToPath } from "node:url";

const here = import.meta.url;

/** The absolute path of the module that a process of a run begins with: TypeScript in the sources, JavaScript in the package. */
export const childMainPath = fileURLToPath(new URL(`./childMain${extname(here)}`, here));
