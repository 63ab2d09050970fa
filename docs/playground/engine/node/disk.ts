/** A file system in memory. A folder exists if it has ever held a file. */
import { basename, dirname, join, resolve } from "pathe";

const texts = new Map<string, string>();
const folders = new Map<string, Set<string>>();

export function writeFile(path: string, text: string): void {
  texts.set(path, text);
  for (let entry = path; entry !== "/"; entry = dirname(entry))
    folders.set(dirname(entry), (folders.get(dirname(entry)) ?? new Set<string>()).add(basename(entry)));
}

export function deleteFile(path: string): void {
  texts.delete(path);
  folders.get(dirname(path))?.delete(basename(path));
}

export const readFile = (path: string): string | undefined => texts.get(resolve(path));
export const fileExists = (path: string): boolean => texts.has(resolve(path));
export const directoryExists = (path: string): boolean => folders.has(resolve(path));

const exists = (path: string): boolean => fileExists(path) || directoryExists(path);

function entryAt(path: string): object {
  return { name: basename(path), isFile: () => fileExists(path), isDirectory: () => directoryExists(path) };
}

function missing(path: string): never {
  throw Object.assign(new Error(`ENOENT: no such file or directory, '${path}'`), { code: "ENOENT" });
}

/** The part of `node:fs` with which the compiler reads a project. */
export const fs = {
  existsSync: exists,
  readFileSync: (path: string) => readFile(path) ?? missing(path),
  realpathSync: (path: string) => (exists(path) ? resolve(path) : missing(path)),
  statSync: (path: string) => (exists(path) ? entryAt(path) : missing(path)),
  readdirSync(path: string, options?: { readonly withFileTypes?: boolean }) {
    const names = [...(folders.get(resolve(path)) ?? missing(path))].sort();
    return options?.withFileTypes === true ? names.map((name) => entryAt(join(path, name))) : names;
  },
};
