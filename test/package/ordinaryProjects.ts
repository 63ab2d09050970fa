/** Typical project configurations. Each combines several features, because testing a project takes four processes. */
import { NORMAL, storeProtocol } from "../plugin/frontend/project/storeProtocol.ts";
import type { Files } from "../support/writeFiles.ts";

/** The options that `tsc --init` writes in TypeScript 5.9, except the output options. */
const TSC_INIT = {
  ...{ module: "nodenext", target: "esnext", types: [], strict: true, skipLibCheck: true, noEmit: true },
  ...{ noUncheckedIndexedAccess: true, exactOptionalPropertyTypes: true, verbatimModuleSyntax: true },
  ...{ isolatedModules: true, noUncheckedSideEffectImports: true, moduleDetection: "force" },
};

export const ordinaryProjects: { readonly [name: string]: Files } = {
  "CommonJS with legacy decorators, baseUrl and moduleResolution node": {
    "package.json": {},
    "tsconfig.json": {
      compilerOptions: {
        ...{ module: "commonjs", moduleResolution: "node", target: "es2021", baseUrl: ".", outDir: "dist" },
        ...{ experimentalDecorators: true, emitDecoratorMetadata: true, declaration: true, skipLibCheck: true },
      },
    },
    "lib/keys.ts": `export interface Key { text: string }\n${NORMAL}`,
    "lib/index.ts": 'export { Key, normal } from "./keys";',
    // Node cannot find the names that this package exports without running it.
    "node_modules/computed/index.js": 'exports["o" + "ne"] = 1;',
    "node_modules/computed/index.d.ts": "export const one: number;",
    ...storeProtocol({
      ending: "",
      keys: 'import { normal } from "lib";',
      setUp: `import { one } from "computed";
        import fs = require("fs");
        if (one !== 1 || !fs.existsSync(__dirname)) throw new Error("not loaded as CommonJS");`,
    }),
  },
  "ESM with a solution-style tsconfig, paths and .cts": {
    "package.json": { type: "module" },
    "tsconfig.json": { files: [], references: [{ path: "./tsconfig.app.json" }] },
    "tsconfig.app.json": {
      compilerOptions: { ...TSC_INIT, verbatimModuleSyntax: false, paths: { "@lib/*": ["./lib/*"] } },
      include: ["p", "lib"],
    },
    "lib/keys.ts": NORMAL,
    ...storeProtocol({ extension: ".cts", ending: ".cjs", keys: 'import { normal } from "@lib/keys.js";' }),
  },
  "tsc --init in a CommonJS package, with .mts and top-level await": {
    "package.json": { type: "commonjs" },
    "tsconfig.json": { compilerOptions: TSC_INIT },
    ...storeProtocol({ extension: ".mts", ending: ".mjs", setUp: "await Promise.resolve(import.meta);" }),
  },
};
