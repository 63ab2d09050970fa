/** A simulated run, as the page steps through it: plain JSON. */
import type { Panel } from "../../verify/counterexample/diagram/diagram.ts";
import type { Problem } from "../../verify/verdict.ts";

export interface Recording {
  /** `seed 1, 2 clients, 1 operation each` */
  readonly title: string;
  /** By the ids of the nodes that take part. */
  readonly roles: { readonly [node: string]: string };
  /** What is wrong with it, when something is. */
  readonly problem: Problem | null;
  readonly run: Panel;
  /** The original in the same order, as far as it could be like that; only where something is wrong. */
  readonly original: Panel | null;
  /** In the order of steps. */
  readonly changes: readonly StateChange[];
}

/** What a step has changed in the state of a node, or of a part of one. */
export interface StateChange {
  /** -1: what was there at the start. */
  readonly step: number;
  /** As a lifeline has them. */
  readonly node: string;
  readonly part: string | null;
  /** The new values by path, such as `votes["b1"]`; null for what is gone. */
  readonly values: readonly (readonly [path: string, value: string | null])[];
}
