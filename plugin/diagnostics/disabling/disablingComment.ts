import type { Span } from "../../model/span.ts";
import type { Edit } from "../diagnostic.ts";

/** A source comment that begins with `riven-`. It has been split into words, but not validated. */
export interface DisablingComment {
  readonly span: Span;
  /** The directive, such as `riven-disable-next-line`. */
  readonly name: Word;
  /** The words between the directive and `--`, which should be diagnostic codes. */
  readonly words: readonly Word[];
  /** The text after `--`, or an empty string. */
  readonly reason: string;
  /** The first line with code after the comment. */
  readonly nextLine: number;
  /** Deletes the comment, and its line if that is otherwise empty. */
  readonly removal: Edit;
  /**
   * True if only this protocol uses the file. In a shared file, another protocol may need a comment that seems unused.
   */
  readonly own: boolean;
}

export interface Word {
  readonly text: string;
  readonly span: Span;
  /** Deletes the word and the separator after it. */
  readonly removal: Edit;
}
