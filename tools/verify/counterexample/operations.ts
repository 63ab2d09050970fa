/**
 * Regroups the choices of a run by operation. Every client issues equally many operations, so a failure that needs one
 * call of each of three clients keeps all their other calls. A single client can issue just those three, in turn.
 */
import type { Alternative, Scheduler } from "../../simulator/index.ts";

interface Draw {
  readonly n: number;
  readonly choice: number;
}

/** The choices from which a client has made one operation. */
export interface Operation {
  readonly draws: readonly Draw[];
  readonly isFirstOfClient: boolean;
}

/** Before its first operation, a generated client draws its profile with at most this many choices. */
const LONGEST_PROFILE = 5;

/** Wraps a scheduler, and appends each operation of its run to `operations`. */
export function recordOperations(scheduler: Scheduler, operations: Operation[]): Scheduler {
  const clients = new Set<unknown>();
  let draws: Draw[] = [];
  return {
    choose(n, concern, alternatives) {
      const choice = scheduler.choose(n, concern, alternatives);
      const event = alternatives?.[choice];
      if (concern === "workload") draws.push({ n, choice });
      if (event === undefined) return choice;
      draws = [];
      if (event.kind !== "operation") return choice;
      operations.push({ draws, isFirstOfClient: !clients.has(clientOf(event)) });
      clients.add(clientOf(event));
      return choice;
    },
  };
}

function clientOf(event: Alternative): unknown {
  return "client" in event ? event.client : undefined;
}

/** The choices of a single client. */
export interface Script {
  readonly profile: readonly Draw[];
  readonly operations: readonly (readonly Draw[])[];
}

/** Lists the scripts that may repeat all operations. The choices do not show where a profile ends, so each end is tried. */
export function scriptsOf(operations: readonly Operation[]): readonly Script[] {
  const firsts = operations.filter(({ isFirstOfClient }) => isFirstOfClient);
  return firsts.flatMap((first) =>
    Array.from({ length: LONGEST_PROFILE + 1 }, (_, length) => ({
      profile: first.draws.slice(0, length),
      operations: operations.map(({ draws, isFirstOfClient }) => draws.slice(isFirstOfClient ? length : 0)),
    })),
  );
}

/** Creates a scheduler that lets each operation end before the next begins. */
export function followScript({ profile, operations: [first = [], ...others] }: Script): Scheduler {
  const remaining = [[...profile, ...first], ...others];
  let draws: Draw[] = [];
  return {
    choose(n, concern, alternatives) {
      if (alternatives !== undefined)
        draws = alternatives[0]?.kind === "operation" ? [...(remaining.shift() ?? [])] : [];
      if (concern !== "workload") return 0;
      // A client draws once more where it could reuse a value that it has received, which differs between clients.
      const index = draws.slice(0, 2).findIndex((draw) => draw.n === n);
      return draws.splice(0, index + 1).at(-1)?.choice ?? 0;
    },
  };
}
