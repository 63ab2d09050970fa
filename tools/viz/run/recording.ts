/** A simulated run for the page to step through, as plain JSON. */
import type { Panel } from "../../verify/counterexample/diagram/diagram.ts";
import type { Problem } from "../../verify/verdict.ts";

export interface Recording {
  /** `seed 1, 2 clients, 1 operation each` */
  readonly title: string;
  /** Maps each node id to its role. */
  readonly roles: { readonly [node: string]: string };
  /** The violation that the run exhibits, if any. */
  readonly problem: Problem | null;
  /** What the clients saw of that violation. */
  readonly headline?: string | undefined;
  readonly run: Panel;
  /** The original protocol's run in the same order, as far as it can follow. Present only with a violation. */
  readonly original: Panel | null;
  /** In step order. */
  readonly changes: readonly StateChange[];
}

/** The changes that one step made to the state of one instance. */
export interface StateChange {
  /** -1 denotes the initial state. */
  readonly step: number;
  /** `node` and `instance` match those of a lifeline. */
  readonly node: string;
  readonly instance: string | null;
  /** The new values by path, such as `votes["b1"]`. Null marks a deleted entry. */
  readonly values: readonly (readonly [path: string, value: string | null])[];
}
