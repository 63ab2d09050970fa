/** The only module of the supervisor that depends on the package's location. */
import { extname } from "node:path";
import { fileURLToPath } from "node:url";

const here = import.meta.url;

/** The absolute path of the child entry module: TypeScript in the repository, JavaScript in the package. */
export const childMainPath = fileURLToPath(new URL(`./childMain${extname(here)}`, here));
