/** Compiles plugin/loader/helpers into the text that the loader appends to each bound module. */
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { isVariable, parseModule, resolverOf } from "../plugin/loader/binding/syntax.ts";

const inLoader = (path: string): string => fileURLToPath(new URL(`../plugin/loader/${path}`, import.meta.url));

export const COMPILED_HELPERS = inLoader("binding/compiledHelpers.ts");

/** Returns the text of {@link COMPILED_HELPERS}. */
export function compileHelpers(): string {
  const { outputFiles } = buildSync({
    entryPoints: [inLoader("helpers/install.ts")],
    bundle: true,
    write: false,
    format: "esm",
    target: "es2022",
    minifySyntax: true,
    minifyWhitespace: true,
    // A later compiler would lower fields with helpers of its own, which a cyclic import could reach too early.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
  });
  const code = outputFiles[0]?.text.trim() ?? "";
  // A bound module may declare a `Proxy` or a `Symbol` of its own.
  const paths = parseModule(code) ?? [];
  const resolve = resolverOf(paths);
  const globals = paths.flatMap((path) => {
    const name = path.node.type === "Identifier" && isVariable(path) ? path.node.name : "globalThis";
    return name !== "globalThis" && resolve(name, path) === undefined ? [name] : [];
  });
  const text = `const {${[...new Set(globals)].sort().join()}}=globalThis;${code}`;
  return (
    "// Generated from plugin/loader/helpers by `npm run generate -- helpers`.\n" +
    `// prettier-ignore\nexport const COMPILED_HELPERS: string = ${JSON.stringify(text)};\n`
  );
}
