/** Assembles a file and its source map from generated text and ranges of the author's source. */
import MagicString, { Bundle } from "magic-string";
import type { Range } from "./sourceText.ts";

/** Replaces a range of the source with `text`. */
export interface Edit extends Range {
  readonly text: string;
}

/** The range that one file occupies in the concatenated source. */
export interface Origin extends Range {
  readonly file: string;
}

export class PieceWriter {
  private readonly bundle = new Bundle({ separator: "" });
  private readonly sources: readonly (Range & { readonly text: MagicString })[];

  /** @param origins The source files, with paths relative to the generated file. */
  constructor(
    private readonly text: string,
    origins: readonly Origin[],
  ) {
    this.sources = origins.map(({ file, start, end }) => ({
      start,
      end,
      text: new MagicString(text.slice(start, end), { filename: file }),
    }));
  }

  /** Appends text that has no counterpart in the source. */
  generated(text: string): void {
    this.bundle.addSource({ content: new MagicString(text) });
  }

  /**
   * Appends a range of the source, with `edits` applied and CRLF converted to LF. Of two overlapping edits, the earlier
   * one wins.
   */
  original({ start, end }: Range, edits: readonly Edit[] = []): void {
    if (start === end) return;
    const source = this.sources.find((one) => one.start <= start && end <= one.end);
    if (source === undefined) throw new Error(`There is no source from ${String(start)} to ${String(end)}.`);
    const piece = source.text.snip(start - source.start, end - source.start);
    let done = start;
    for (const edit of [...edits, ...this.carriageReturns(start, end)].sort(
      (a, b) => a.start - b.start || b.end - a.end,
    )) {
      if (edit.start < done || edit.end > end) continue;
      const [from, to] = [edit.start - source.start, edit.end - source.start];
      if (from === to) piece.appendLeft(from, edit.text);
      else if (edit.text === "") piece.remove(from, to);
      else piece.update(from, to, edit.text);
      done = edit.end;
    }
    this.bundle.addSource({ content: piece });
  }

  private carriageReturns(start: number, end: number): readonly Edit[] {
    return [...this.text.slice(start, end).matchAll(/\r(?=\n)/g)].map(({ index }) => ({
      start: start + index,
      end: start + index + 1,
      text: "",
    }));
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
