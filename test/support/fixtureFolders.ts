/** Locates the protocol fixtures. The README in their folder describes the layout. */
import { readdirSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";

export const PROTOCOLS = join(process.cwd(), "test/fixtures/protocols");

const paths = new Map<string, string>();
for (const file of readdirSync(PROTOCOLS, { recursive: true, encoding: "utf8" }).sort()) {
  if (basename(file) !== "protocol.ts") continue;
  const name = basename(dirname(file));
  if (paths.has(name)) throw new Error(`Two protocol fixtures are named ${name}.`);
  paths.set(name, dirname(file).replaceAll(sep, "/"));
}

/** Returns the names of all fixtures in alphabetical order. */
export function fixtureNames(): readonly string[] {
  return [...paths.keys()].sort();
}

/** Returns the path of a fixture inside the corpus, such as `co-hashing/accepted/counters`. */
export function fixturePath(name: string): string {
  const path = paths.get(name);
  if (path === undefined) throw new Error(`No protocol fixture is named ${name}.`);
  return path;
}

/** Returns the absolute path of a fixture. */
export function fixtureFolder(name: string): string {
  return join(PROTOCOLS, fixturePath(name));
}
