/** Counts the branches that the original takes while it is compared with the rewritten system. */
import type { Site } from "../loader/probeBranches.ts";

/** The branches of the functions that ran. The call of any other function lies in an unreached branch or handler. */
export interface Branches {
  readonly total: number;
  readonly unreached: readonly UnreachedBranch[];
}

interface UnreachedBranch extends Pick<Site, "file" | "line" | "column" | "text"> {
  readonly never: "true" | "false" | "run";
}

export class BranchCounter {
  readonly sites: Site[] = [];
  readonly #taken = { true: new Set<number>(), false: new Set<number>() };
  #isCounting = false;

  readonly probe = (site: number, value: unknown): unknown => {
    if (this.#isCounting) (value ? this.#taken.true : this.#taken.false).add(site);
    return value;
  };

  readonly cover = <T>(activation: () => T): T => {
    this.#isCounting = true;
    try {
      return activation();
    } finally {
      this.#isCounting = false;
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
