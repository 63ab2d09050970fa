/**
 * Loads this repository's TypeScript as ES modules. Compiled files are cached on disk by content hash and shared
 * between processes.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import binding from "./bind.cjs";

const root = new URL("../../../", import.meta.url);
const cache = new URL("node_modules/.cache/riven-tests/", root);
const require = createRequire(import.meta.url);

const { paths } = JSON.parse(readFileSync(new URL("tsconfig.json", root), "utf8")).compilerOptions;
const aliases = new Map(Object.entries(paths).map(([name, [path]]) => [name, new URL(path, root).href]));

// Keeping names costs a call for each closure that is created, which a long campaign can do without.
const keepNames = process.env.RIVEN_KEEP_NAMES !== "0";
const OPTIONS = { loader: "ts", format: "esm", target: "es2022", keepNames };
const SETTINGS = JSON.stringify([OPTIONS, require("esbuild/package.json").version]);

export function resolve(specifier, context, next) {
  const url = aliases.get(specifier) ?? (specifier.endsWith(".ts") ? locate(specifier, context.parentURL) : undefined);
  if (url === undefined) return next(specifier, context);
  return { url, format: "module", shortCircuit: true };
}

function locate(specifier, parent) {
  return specifier.startsWith("/") ? pathToFileURL(specifier).href : new URL(specifier, parent).href;
}

export function load(url, context, next) {
  return url.endsWith(".ts") ? { format: "module", source: compile(url), shortCircuit: true } : next(url, context);
}

function compile(url) {
  const path = fileURLToPath(url);
  const text = readFileSync(path, "utf8");
  const file = new URL(
    `${createHash("sha1")
      .update(SETTINGS + binding.bindingKey(path))
      .update(text)
      .digest("hex")}.js`,
    cache,
  );
  try {
    return readFileSync(file, "utf8");
  } catch {
    const { code } = require("esbuild").transformSync(binding.bind(text, path), OPTIONS);
    mkdirSync(cache, { recursive: true });
    // Concurrent processes compile the same files, so the write must be atomic.
    const temporary = new URL(`${file.href}.${process.pid}`);
    writeFileSync(temporary, code);
    renameSync(temporary, file);
    return code;
  }
}
