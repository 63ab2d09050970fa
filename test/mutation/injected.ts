/** What the tests of mutants are given by whoever loads them, see `loadTests`. */
import type { SourceModel } from "../support/readSource.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import type { Made } from "./differences.ts";
import type { Recordings } from "./recordings.ts";
import type { Watch } from "./watchValues.ts";

export interface Judged {
  readonly name: string;
  readonly protocol: Protocol;
  readonly made: Made;
  /** Makes it again. */
  readonly apply: () => Made;
}

export interface Injected {
  readonly recordings: Recordings;
  /** Reads the protocol in a unit test. */
  readonly readSource: (source: string, plan: string | undefined) => SourceModel;
  /** Is told of each fixture that is judged as it should be, to see what else a mutant has changed. */
  readonly judged: (fixture: Judged) => void;
  /** Is told of the values of expressions that are mutated, and gives them back; see `watchValues`. */
  readonly watch: Watch;
  /** In the place of `WeakMap`; see `memoryOf`. */
  readonly Memory: WeakMapConstructor;
}

/** No analysis may have a variable of this name: what is watched in them refers to it. */
declare const injectedFromOutside: Injected;

export const injected = injectedFromOutside;
