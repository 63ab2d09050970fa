/**
 * Reports changes to all that the builds have learned from the disk. That includes each path at which the compiler found
 * nothing, often in a folder that does not exist, so it polls: the operating system can only watch what exists.
 */
import { statSync } from "node:fs";
import { setTimeout as elapse } from "node:timers/promises";
import { inspect, type Observation } from "../../build/observeDisk.ts";

const POLL_MILLISECONDS = 150;
/** A file may change again within the resolution of its timestamps, which is two seconds on some file systems. */
const RECENT_MILLISECONDS = 2000;

interface Watched {
  observation: Observation;
  /** While the path has this stamp, its content need not be read again. */
  stamp: string | undefined;
}

export interface Change {
  readonly before: Observation;
  readonly found: string;
}

export class DiskChanges {
  readonly #watched = new Map<string, Watched>();

  /** Watches further paths. A known one keeps its state, so that a change during a build is not missed. */
  add(observations: readonly Observation[]): void {
    this.replace(observations.filter((observation) => !this.#watched.has(keyOf(observation))));
  }

  /** Watches paths that this process has changed itself. */
  replace(observations: readonly Observation[]): void {
    for (const observation of observations) this.#watched.set(keyOf(observation), { observation, stamp: undefined });
  }

  /**
   * Waits for changes, and then until the disk is quiet, so that "save all" or a checkout causes one build.
   *
   * @returns no changes once `signal` is aborted.
   */
  async next(signal: AbortSignal): Promise<readonly Change[]> {
    const changes: Change[] = [];
    for (;;) {
      await elapse(POLL_MILLISECONDS);
      if (signal.aborted) return [];
      const latest = [...this.#watched.values()].flatMap(poll);
      if (latest.length === 0 && changes.length > 0) return changes;
      for (const change of latest) changes.push(change);
    }
  }
}

function keyOf({ aspect, path }: Observation): string {
  return `${aspect} ${path}`;
}

function poll(watched: Watched): readonly Change[] {
  const before = watched.observation;
  const stamp = stampOf(before.path);
  if (stamp !== undefined && stamp === watched.stamp) return [];
  const found = inspect(before.path, before.aspect);
  watched.stamp = stamp;
  watched.observation = { ...before, found };
  return found === before.found ? [] : [{ before, found }];
}

/** Returns undefined if the metadata cannot vouch for the content. */
function stampOf(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return "missing";
    const { ino, size, ctimeMs } = stats;
    return Date.now() - ctimeMs < RECENT_MILLISECONDS ? undefined : [ino, size, ctimeMs].join();
  } catch {
    return undefined;
  }
}
