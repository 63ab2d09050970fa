/** The calls of a key. They are recorded beforehand, so that a contender spends no time on inventing them. */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";

export interface Step {
  readonly method: string;
  /** The first argument is the key. `{ socket: n }` stands for the key's nth socket. */
  readonly args: readonly unknown[];
  /** Whether the key's next call must wait for the reply. */
  readonly isAwaited?: boolean;
}

/** A script removes or replaces the state that it has created, so it can repeat. */
export interface Script {
  readonly key: string;
  readonly steps: readonly Step[];
}

/** Returns an integer from 0 to just below the limit. */
export type Random = (limit: number) => number;

/** The exports of a subject's `workload.ts`. */
export interface Workload {
  readonly stepsOf: (key: string, random: Random) => Step[];
}

export function writeScripts(subject: string, scripts: readonly Script[]): void {
  writeFileSync(`${subject}.scripts`, serialize(scripts));
}

export function readScripts(subject: string): readonly Script[] {
  return deserialize(readFileSync(`${subject}.scripts`)) as Script[];
}
