/**
 * Keeps the results of compiling a protocol between commands, for as long as all that the compiler has read stays the
 * same.
 */
import { fileURLToPath } from "node:url";
import { deserialize, serialize } from "node:v8";
import { ABSENT, fingerprintOf } from "../../decorators/manifest.ts";
import { readCached, writeCached } from "../../plugin/internal.ts";
import { observeDisk, stillHold, type Observation } from "./observeDisk.ts";

interface Entry {
  /** Those of all values together, because a later value uses the program that an earlier one has read. */
  readonly observations: readonly Observation[];
  /** In V8's format, which keeps the shared terms of a model shared, and then in Base64. */
  readonly values: { readonly [name: string]: string };
}

const KIND = "compilation";
const EMPTY: Entry = { observations: [], values: {} };

/**
 * Returns the stored value of this name, or else computes it.
 *
 * @param isFinal Tests whether a computed value may be stored.
 */
export type Remember = <T>(name: string, compute: () => T, isFinal?: () => boolean) => T;

/**
 * @param folder Absolute path of the protocol's folder.
 * @param compiler Identifies the compiler's code. Without it, nothing is cached.
 */
export function openCompilationCache(folder: string, compiler = identifyBundle()): Remember {
  if (compiler === undefined) return (_name, compute) => compute();
  const key = [compiler, process.version];
  const stored = readCached(folder, KIND, key) as Entry | undefined;
  let entry = stored !== undefined && stillHold(stored.observations) ? stored : EMPTY;
  return <T>(name: string, compute: () => T, isFinal = (): boolean => true): T => {
    const known = restore(entry.values[name]);
    if (known !== undefined) return known.value as T;
    const { value, observations } = observeDisk(compute);
    const values = isFinal() ? { ...entry.values, [name]: serialize(value).toString("base64") } : entry.values;
    entry = { observations: withoutRepeats([...entry.observations, ...observations]), values };
    // A file that was saved meanwhile may have been read in both versions.
    if (stillHold(entry.observations)) writeCached(folder, KIND, key, entry);
    return value;
  };
}

/** Treats a damaged value like a missing one. */
function restore(stored: string | undefined): { readonly value: unknown } | undefined {
  try {
    return stored === undefined ? undefined : { value: deserialize(Buffer.from(stored, "base64")) };
  } catch {
    return undefined;
  }
}

function withoutRepeats(observations: readonly Observation[]): readonly Observation[] {
  return [...new Map(observations.map((one) => [JSON.stringify(one), one])).values()];
}

/**
 * Every installation and every build of Riven writes the bundle anew. When Riven runs from its sources, there is none.
 */
function identifyBundle(): string | undefined {
  const bundle = fileURLToPath(new URL("../../plugin/bundle/compiler.cjs", import.meta.url));
  const stamp = fingerprintOf(bundle);
  return stamp === ABSENT ? undefined : `${bundle} ${stamp}`;
}
