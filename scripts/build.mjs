/** `npm run build [-- folder]`: compiles the package into `dist`, or into the given folder. */
import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { root, run, TSC } from "./lib/commands.mjs";

const dist = resolve(process.argv[2] ?? join(root, "dist"));

/** Leaves the argument of `import()` as it is written. */
const UNREWRITTEN = "--ignoreConfig --noCheck --module nodenext --target es2022 --rootDir .";

// `npm pack` would ship what an earlier build has left.
if (process.argv[2] === undefined) rmSync(dist, { recursive: true, force: true });

process.exitCode = run([
  [TSC, "-p", "tsconfig.build.json", "--outDir", dist],
  [TSC, ...UNREWRITTEN.split(" "), "--outDir", dist, "runtime/threads/importUrl.ts"],
  ["scripts/buildCommonJs.mjs", dist],
  ["scripts/linkRuntime.ts", dist],
  ["plugin/bundle/build.mjs", dist],
  ["tools/viz/page/build.mjs", join(dist, "tools/viz/page")],
  ["plugin/editor/bundle.mjs", dist],
  ["scripts/trimBuild.mjs", dist],
]);
