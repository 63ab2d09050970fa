/** Collects the declarations that the playground's compiler finds in `node_modules`, by their paths in that folder. */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, sep } from "node:path";
import { promisify } from "node:util";
import { ts } from "ts-morph";

type Archive = { [path: string]: string };

const ENTRIES = ["decorators/index.ts", "runtime/entry/index.ts", "tools/testing/index.ts"];

/** Removes the documentation, which is most of a declaration file, and which the compiler does not read. */
export function withoutComments(declarations: string): string {
  return declarations.replaceAll(/^[ \t]*\/\*\*[^]*?\*\/\s*|^[ \t]+/gm, "");
}

export async function typesOfRiven(root: string): Promise<Archive> {
  const outDir = mkdtempSync(join(tmpdir(), "riven-types-"));
  try {
    const config = {
      extends: join(root, "tsconfig.build.json"),
      compilerOptions: { outDir, emitDeclarationOnly: true, typeRoots: [join(root, "node_modules/@types")] },
      include: ENTRIES.map((entry) => join(root, entry)),
    };
    writeFileSync(join(outDir, "tsconfig.json"), JSON.stringify(config));
    await promisify(execFile)(process.execPath, [join(root, "node_modules/typescript-7/bin/tsc"), "-p", outDir]);
    const archive: Archive = { "riven/package.json": readFileSync(join(root, "package.json"), "utf8") };
    const reached = new Set(ENTRIES);
    for (const module of reached) {
      const path = module.replace(/\.[jt]s$/, ".d.ts");
      const text = withoutComments(readFileSync(join(outDir, path), "utf8"));
      archive[`riven/dist/${path}`] = text;
      for (const { fileName } of ts.preProcessFile(text).importedFiles)
        if (fileName.startsWith(".")) reached.add(posix.join(posix.dirname(path), fileName));
    }
    return archive;
  } finally {
    rmSync(outDir, { recursive: true });
  }
}

export function typesOfNode(root: string): Archive {
  const installed = join(root, "node_modules");
  const paths = ["@types/node", "undici-types"].flatMap((name) =>
    readdirSync(join(installed, name), { recursive: true, encoding: "utf8" })
      .filter((path) => /(?:\.d\.ts|package\.json|LICENSE)$/.test(path))
      .map((path) => `${name}/${path.replaceAll(sep, "/")}`),
  );
  return Object.fromEntries(paths.map((path) => [path, withoutComments(readFileSync(join(installed, path), "utf8"))]));
}
