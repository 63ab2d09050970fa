/** `npm run generate -- helpers` */
import { writeFileSync } from "node:fs";
import { COMPILED_HELPERS, compileHelpers } from "./compileHelpers.ts";

writeFileSync(COMPILED_HELPERS, compileHelpers());
