/**
 * Writes a CommonJS declaration file beside that of each entry point, in the given build folder.
 *
 * Riven needs a Node that can `require` an ES module, but `"module": "node16"` describes one that cannot, so `tsc` would reject
 * every import of Riven in a CommonJS package. Each file re-exports the original, so both formats share the same types.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { root } from "./lib/commands.mjs";

const inBuild = (path) => join(process.argv[2], relative("dist", path));
const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

for (const { types, default: code } of Object.values(exports)) {
  if (types === undefined) continue;
  const hasDefault = /^export default /m.test(readFileSync(inBuild(types.import), "utf8"));
  const statements = ["*", ...(hasDefault ? ["{ default }"] : [])].map(
    (names) => `// @ts-ignore -- Node can require this ES module.\nexport ${names} from "./${basename(code)}";\n`,
  );
  writeFileSync(inBuild(types.default), statements.join(""));
}
