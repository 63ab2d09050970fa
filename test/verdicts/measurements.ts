/** The committed record of how soon the verifier exposes the forced plan of each refused fixture. */
import { readFileSync } from "node:fs";

export const MEASUREMENTS = "test/verdicts/caught.json";

export const MAX_RUNS = 1000;

export type Measurement =
  /** The compiler cannot emit the forced rewrite. */
  | { readonly built: false }
  | {
      readonly built: true;
      /** The kind of the first violation. */
      readonly kind?: string;
      /** The number of the first violating run, or null if there was none. */
      readonly after: number | null;
    };

export type Measurements = { readonly [fixture: string]: Measurement };

export function readMeasurements(): Measurements {
  return JSON.parse(readFileSync(MEASUREMENTS, "utf8")) as Measurements;
}
