/** Assembles a file and its source map from generated text and ranges of the author's source. */
import MagicString, { Bundle } from "magic-string";
import type { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import type { Range } from "./ranges.ts";

/** Replaces a range of the source with `text`. */
export interface Replacement extends Range {
  readonly text: string;
}

export class PieceWriter {
  private readonly bundle = new Bundle({ separator: "" });
  private readonly sources = new Map<ts.SourceFile, MagicString>();

  /** @param pathOf Returns the path of a source file relative to the generated file. */
  constructor(private readonly pathOf: (file: ts.SourceFile) => string) {}

  /** Appends text that has no counterpart in the source. */
  generated(text: string): void {
    this.bundle.addSource({ content: new MagicString(text) });
  }

  /**
   * Appends a range of the source, with the `edits` inside it applied and CR LF and CR converted to LF. Of two overlapping
   * edits, the one that starts first wins, and then the longer one.
   */
  original({ file, start, end }: Range, edits: readonly Replacement[] = []): void {
    if (start === end) return;
    const source = cached(this.sources, file, () => new MagicString(file.text, { filename: this.pathOf(file) }));
    const piece = source.snip(start, end);
    const isInsertion = (edit: Replacement): number => Number(edit.start === edit.end);
    let done = start;
    for (const edit of [...edits, ...carriageReturns({ file, start, end })].sort(
      (a, b) => a.start - b.start || isInsertion(b) - isInsertion(a) || b.end - a.end,
    )) {
      if (edit.file !== file || edit.start < done || edit.end > end) continue;
      if (edit.start < edit.end && edit.text === "") piece.remove(edit.start, edit.end);
      else if (edit.start < edit.end) piece.update(edit.start, edit.end, edit.text);
      else if (edit.start === start) this.generated(edit.text);
      else piece.appendLeft(edit.start, edit.text);
      done = edit.end;
    }
    this.bundle.addSource({ content: piece });
  }

  toString(): string {
    return this.bundle.toString();
  }

  /** Returns the source map of the text written so far. */
  map(file: string): { readonly [key: string]: unknown } {
    const { version, sources, names, mappings } = this.bundle.generateMap({ hires: "boundary", includeContent: false });
    return { version, file, sources, names, mappings };
  }
}

function carriageReturns({ file, start, end }: Range): readonly Replacement[] {
  return [...file.text.slice(start, end).matchAll(/\r/g)].map(({ index }) => ({
    file,
    start: start + index,
    end: start + index + 1,
    text: file.text[start + index + 1] === "\n" ? "" : "\n",
  }));
}

export function insertAt({ file }: Pick<Range, "file">, offset: number, text: string): Replacement {
  return { file, start: offset, end: offset, text };
}

/** Returns an edit that removes a range and the white space after it. */
export function removeWithSpace({ file, start, end }: Range): Replacement {
  const rest = file.text.slice(end);
  return { file, start, end: end + rest.length - rest.trimStart().length, text: "" };
}

/** Returns the edits that remove elements of a comma-separated list. */
export function removeFromList(all: readonly Range[], isRemoved: (index: number) => boolean): readonly Replacement[] {
  const firstKept = all.findIndex((_, i) => !isRemoved(i));
  return all.flatMap((each, i) => {
    if (!isRemoved(i)) return [];
    return firstKept < 0 || i < firstKept
      ? [{ ...each, end: all[i + 1]?.start ?? each.end, text: "" }]
      : [{ ...each, start: all[i - 1]?.end ?? each.start, text: "" }];
  });
}
