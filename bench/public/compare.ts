import { deepStrictEqual } from "node:assert";
import type { Kind, Transcript } from "./application/messages.ts";

export type Transcripts = Readonly<Record<string, Transcript>>;

/** Throws at the first reply or event that differs from the plain class's. The order of properties may differ. */
export function compareTranscripts(kind: Kind, actual: Transcripts, plain: Transcripts): void {
  for (const [key, transcript] of Object.entries(plain))
    for (const list of ["replies", "events"] as const) {
      const [found, expected] = [actual[key]?.[list] ?? [], transcript[list]];
      for (let index = 0; index < Math.max(found.length, expected.length); index++)
        try {
          deepStrictEqual(JSON.parse(found[index] ?? "null"), JSON.parse(expected[index] ?? "null"));
        } catch (cause) {
          throw new Error(`The ${list} of ${key} differ between ${kind} and plain, at index ${index}.`, { cause });
        }
    }
}
