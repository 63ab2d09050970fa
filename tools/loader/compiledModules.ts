/** Stores the compiled code of a protocol under `node_modules/.cache`, and finds it again for the programs that run it. */
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

export interface ModuleToStore {
  /** Absolute. */
  readonly path: string;
  readonly source: string;
  readonly isGenerated: boolean;
  readonly text?: string;
  /** The other compiled modules that it loads, directly or not. */
  readonly needs?: readonly string[];
}

type StoredModule = Omit<ModuleToStore, "source"> & { readonly digest: string };

/** Changes with the interface between compiled code and the runtime, and when earlier code must not be reused. */
const FORMAT = 4;
const here = fileURLToPath(import.meta.url);

/** The module that `riven:compiled` stands for. It belongs to the same copy of the runtime as the hosts. */
export const COMPILED_CODE_PATH = join(dirname(here), "../../runtime/compiled", `compiledCode${extname(here)}`);

/** Serves the rest of a command in a project without a writable cache. */
const inThisProcess = new Map<string, readonly StoredModule[]>();

/** @param folder The protocol's folder. */
export function storeCompiled(folder: string, modules: readonly ModuleToStore[]): void {
  const stored = modules.map(({ source, ...module }) => ({ ...module, digest: digestOf(source) }));
  inThisProcess.set(resolve(folder), stored);
  try {
    const file = cacheFile(folder);
    const staged = `${file}.${randomUUID()}`;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(staged, JSON.stringify(stored));
    renameSync(staged, file);
  } catch {
    // Other processes then run the protocol with the membrane.
  }
}

/**
 * Returns the compiled TypeScript of a protocol, by the real path of the module that it replaces. The result is empty if
 * `RIVEN_COMPILE` is 0, or if any source has changed: a compiled class must never call code that was not compiled with it.
 */
export function readCompiled(folder: string): { readonly [path: string]: string } {
  if (process.env["RIVEN_COMPILE"] === "0") return {};
  const stored = readStored(folder);
  const changed = stored.filter(
    ({ path, digest }) => !existsSync(path) || digestOf(readFileSync(path, "utf8")) !== digest,
  );
  if (changed.some(({ isGenerated }) => !isGenerated)) return {};
  const current = stored.filter(({ isGenerated }) => !isGenerated || changed.length === 0);
  return Object.fromEntries(
    current.flatMap(({ path, text }) => (text === undefined ? [] : [[realpathSync(path), text]])),
  );
}

/**
 * Tests whether a program has a compiled module without one that it needs. An import has then led to another file than in the
 * compiler, and that file would not log its writes.
 *
 * @param loaded The real paths of the program's modules.
 */
export function lacksCompiled(folder: string, loaded: ReadonlySet<string>): boolean {
  const isLoaded = (path: string): boolean => existsSync(path) && loaded.has(realpathSync(path));
  return readStored(folder).some(({ path, needs = [] }) => isLoaded(path) && !needs.every(isLoaded));
}

function readStored(folder: string): readonly StoredModule[] {
  try {
    return (
      inThisProcess.get(resolve(folder)) ??
      (JSON.parse(readFileSync(cacheFile(folder), "utf8")) as readonly StoredModule[])
    );
  } catch {
    return [];
  }
}

/** @throws Error when no folder above has a `node_modules`. */
function cacheFile(folder: string, project = resolve(folder)): string {
  const name = `compiled-${String(FORMAT)}-${digestOf(resolve(folder)).slice(0, 16)}.json`;
  if (existsSync(join(project, "node_modules"))) return join(project, "node_modules", ".cache", "riven", name);
  if (dirname(project) === project) throw new Error("There is no node_modules.");
  return cacheFile(folder, dirname(project));
}

/** Ignores a byte order mark, which the compiler drops, and line endings, which Git may convert. */
function digestOf(text: string): string {
  return createHash("sha256")
    .update(text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n"))
    .digest("hex");
}
