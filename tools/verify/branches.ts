/** Counts the branches that the original takes while it is compared with the rewritten system. */
import type { Site } from "../../plugin/loader/probeBranches.ts";

/** The branches of the functions that ran. The call of any other function lies in an unreached branch or handler. */
export interface Branches {
  readonly total: number;
  readonly unreached: readonly UnreachedBranch[];
}

interface UnreachedBranch extends Pick<Site, "file" | "line" | "column" | "text"> {
  readonly never: "true" | "false" | "run";
}

/** The sites at which each outcome has occurred. */
type Outcomes = Readonly<Record<"true" | "false", Set<number>>>;

function noOutcomes(): Outcomes {
  return { true: new Set(), false: new Set() };
}

export class BranchCounter {
  readonly sites: Site[] = [];
  readonly #taken = noOutcomes();
  /** The watchdog skips `finally`. The code that runs next then adds to these outcomes, which are never counted. */
  #pending: Outcomes | undefined;

  readonly probe = (site: number, value: unknown): unknown => {
    this.#pending?.[value ? "true" : "false"].add(site);
    return value;
  };

  readonly cover = <T>(activation: () => T): T => {
    const outcomes = noOutcomes();
    this.#pending = outcomes;
    try {
      return activation();
    } finally {
      this.#pending = undefined;
      for (const site of outcomes.true) this.#taken.true.add(site);
      for (const site of outcomes.false) this.#taken.false.add(site);
    }
  };

  get branches(): Branches {
    const hasRun = (site: number): boolean => this.#taken.true.has(site) || this.#taken.false.has(site);
    const all = this.sites.flatMap(({ kind, entry, ...place }, site): (UnreachedBranch | undefined)[] => {
      if (kind === "entry" || !hasRun(entry)) return [];
      if (kind === "code") return [hasRun(site) ? undefined : { ...place, never: "run" }];
      return (["true", "false"] as const).map((never) =>
        this.#taken[never].has(site) ? undefined : { ...place, never },
      );
    });
    const unreached = all.filter((branch) => branch !== undefined);
    unreached.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column);
    return { total: all.length, unreached };
  }
}
