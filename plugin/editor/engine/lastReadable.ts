/**
 * While the user is in the middle of typing a line, the compiler reports only TypeScript's errors. To avoid flicker,
 * editors keep showing the last analysis of readable code, with its spans moved to match the current text.
 */
import { resolve } from "node:path";
import { changeBetween } from "../../diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { placeIn } from "../../frontend/syntax/source/spanOf.ts";
import type { Span } from "../../model/span.ts";
import type { CompileResult } from "../../pipeline.ts";

/** Reads the current text of a file, given its absolute path. */
type TextOf = (file: string) => string | undefined;

/** An analysis to display, with a mapping from its spans to the current texts. */
export interface DisplayedAnalysis {
  readonly result: CompileResult;
  /** The diagnostics to display, at their current positions. */
  readonly diagnostics: readonly Diagnostic[];
  /** Moves a span of `result` to the current text; undefined when an edit has touched one of its ends. */
  readonly move: (span: Span) => Span | undefined;
}

export class LastReadable {
  readonly #byFolder = new Map<
    string,
    { readonly result: CompileResult; readonly texts: ReadonlyMap<string, string> }
  >();

  /** Records the current analysis if its code could be read, and returns the one to show. */
  select(current: CompileResult, textOf: TextOf): DisplayedAnalysis {
    const { folder, root } = current;
    const last = this.#byFolder.get(folder);
    if (!current.isUnreadable && last?.result !== current) {
      const texts = [...filesOf(current)].map((file) => [file, textOf(resolve(root, file)) ?? ""] as const);
      this.#byFolder.set(folder, { result: current, texts: new Map(texts) });
    }
    if (!current.isUnreadable) return { result: current, diagnostics: current.diagnostics, move: (span) => span };
    if (last === undefined) return { result: current, diagnostics: current.diagnostics, move: () => undefined };
    const movers = new Map(
      [...last.texts].map(([file, text]) => [file, mover(text, textOf(resolve(root, file)) ?? "")]),
    );
    const move = (span: Span): Span | undefined => movers.get(span.file)?.(span);
    const retained = last.result.diagnostics.flatMap((diagnostic): readonly Diagnostic[] => {
      const span = move(diagnostic.span);
      if (span === undefined || diagnostic.code === "RVN100") return [];
      const related = diagnostic.related.flatMap(({ message, span: old }) => {
        const moved = move(old);
        return moved === undefined ? [] : [{ message, span: moved }];
      });
      // Drop the fixes, because they were confirmed against the old text.
      return [{ ...diagnostic, span, related, fixes: [] }];
    });
    return { result: last.result, diagnostics: [...current.diagnostics, ...retained], move };
  }
}

function filesOf({ protocol, diagnostics }: CompileResult): ReadonlySet<string> {
  const spans = diagnostics.flatMap((diagnostic) => [diagnostic, ...diagnostic.related].map(({ span }) => span));
  return new Set([...protocol.modules, ...spans].map(({ file }) => file));
}

function mover(before: string, now: string): DisplayedAnalysis["move"] {
  const change = changeBetween(before, now);
  const growth = now.length - before.length;
  const text = { text: now };
  return ({ file, start, end }) => {
    const from = start >= change.end ? start + growth : start < change.start ? start : undefined;
    const to = end <= change.start ? end : end >= change.end ? end + growth : undefined;
    return from === undefined || to === undefined || to < from ? undefined : placeIn(text, from, to, file);
  };
}
