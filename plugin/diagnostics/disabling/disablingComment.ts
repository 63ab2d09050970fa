import type { Span } from "../../model/span.ts";
import type { Edit } from "../diagnostic.ts";

/** A comment in a source that begins with `riven-`, as it stands there: nothing of it need make sense. */
export interface DisablingComment {
  readonly span: Span;
  /** `riven-disable-next-line`, or something like it. */
  readonly name: Word;
  /** What follows, up to the two dashes or the end: the codes of diagnostics. */
  readonly words: readonly Word[];
  /** What stands behind the two dashes; empty: nothing, or there are no dashes. */
  readonly reason: string;
  /** The line of the next code after the comment. */
  readonly nextLine: number;
  /** Takes the comment away; the whole line if there is nothing else on it. */
  readonly removal: Edit;
  /** Whether the file belongs to this protocol alone. Another one may need a comment that is of no use to this one. */
  readonly own: boolean;
}

export interface Word {
  readonly text: string;
  readonly span: Span;
  /** Takes it away, with what separates it from the next. */
  readonly removal: Edit;
}
