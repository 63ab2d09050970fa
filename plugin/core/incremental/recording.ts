/** The results that an editor keeps between two analyses of a role; see replay.ts. */
import type { Span } from "../../model/span.ts";
import type { Analysed } from "../interpreter/results.ts";
import type { IrFunction } from "../ir/ir.ts";
import type { ObjectUpdate } from "./stateDiffer.ts";

/** The handler of a role that the author is editing. */
export interface HandlerEdit {
  /** The name of its method. */
  readonly name: string;
  readonly isEdited: (code: IrFunction) => boolean;
  /** An analysis of sources that differ only in the body of that method. */
  readonly earlier?: EarlierAnalysis | undefined;
  /** Receives the recording of an analysis that has not been replayed, if it can be. */
  readonly keep: (recording: Recording) => void;
}

export interface EarlierAnalysis {
  readonly recording: Recording;
  /** Returns undefined for a span in the edited body. */
  readonly move: (span: Span) => Span | undefined;
  /** Returns the result for another handler, with the spans that `move` returns. */
  readonly results: (move: (span: Span) => Span) => ReadonlyMap<string, Analysed>;
}

/** Plain data, which retains no world. */
export interface Recording {
  readonly steps: readonly RecordedStep[];
  /** New terms and objects must get other ids than those in the recorded results. */
  readonly nextTerm: number;
  readonly nextEditedId: number;
}

/** Its name tells what has happened, so a replay notices if it takes another course. */
export interface RecordedStep {
  readonly name: string;
  /** The version of the heap afterwards. */
  readonly version: number;
  readonly changes?: readonly ObjectUpdate[];
  readonly code?: readonly number[];
}
