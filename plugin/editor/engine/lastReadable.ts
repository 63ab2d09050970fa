/**
 * While the user is in the middle of typing a line, the compiler reports only TypeScript's errors. To avoid flicker,
 * editors keep showing the last analysis of readable code, with its spans moved to match the current text.
 */
import { absolutePath } from "../../diagnostics/typeScriptPath.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { CompileResult } from "../../compileResult.ts";
import { moveDiagnostics, moverFrom, type SpanMapping } from "./moveDiagnostics.ts";

/** Reads the current text of a file, given its absolute path. */
type TextOf = (file: string) => string | undefined;

/** An analysis to display, with a mapping from its spans to the current texts. */
export interface DisplayedAnalysis {
  readonly result: CompileResult;
  /** The diagnostics to display, at their current positions. */
  readonly diagnostics: readonly Diagnostic[];
  /** Moves a span of `result` to the current text. */
  readonly move: SpanMapping;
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
      const texts = [...filesOf(current)].map((file) => [file, textOf(absolutePath(root, file)) ?? ""] as const);
      this.#byFolder.set(folder, { result: current, texts: new Map(texts) });
    }
    if (!current.isUnreadable) return { result: current, diagnostics: current.diagnostics, move: (span) => span };
    if (last === undefined) return { result: current, diagnostics: current.diagnostics, move: () => undefined };
    const move = moverFrom(last.texts, (file) => textOf(absolutePath(root, file)));
    const retained = moveDiagnostics(last.result.diagnostics, move);
    return { result: last.result, diagnostics: [...current.diagnostics, ...retained], move };
  }
}

/** Lists the files of a protocol and those that its diagnostics mention, relative to the project's root. */
export function filesOf({ protocol, plans, diagnostics }: CompileResult): ReadonlySet<string> {
  const locations = diagnostics.flatMap((diagnostic) => [
    diagnostic,
    ...diagnostic.related,
    ...diagnostic.fixes.flatMap(({ edits }) => edits),
  ]);
  const spans = [...plans, ...locations].map(({ span }) => span);
  return new Set([...protocol.modules, ...spans].map(({ file }) => file));
}
