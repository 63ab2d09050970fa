/** The values that `loadTests` injects into the mutation tests. */
import type { SourceModel } from "../support/readSource.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import type { Output } from "./differences.ts";
import type { Recordings } from "./recordings.ts";
import type { Watch } from "./watchValues.ts";

export interface CheckedFixture {
  readonly name: string;
  readonly protocol: Protocol;
  readonly output: Output;
  /** Recomputes the output. */
  readonly apply: () => Output;
}

export interface Injected {
  readonly recordings: Recordings;
  /** Reads the protocol in a unit test. */
  readonly readSource: (source: string, plan: string | undefined) => SourceModel;
  /** Called for each fixture with the expected verdict, to detect other changes that the mutant causes. */
  readonly onChecked: (fixture: CheckedFixture) => void;
  /** Observes and returns the value of each mutated expression; see `watchValues`. */
  readonly watch: Watch;
  /** Replaces `WeakMap`; see `memoryOf`. */
  readonly Memory: WeakMapConstructor;
}

/** Instrumented code refers to this name, so no analysis may shadow it. */
declare const injectedFromOutside: Injected;

export const injected = injectedFromOutside;
