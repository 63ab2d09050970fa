/** The editors of one protocol's files. They own the text, and accept only results that were computed from it. */
import { isolateHistory, undo } from "@codemirror/commands";
import { lintGutter, setDiagnostics, type Diagnostic as Squiggle } from "@codemirror/lint";
import type { Extension } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { h, render } from "preact";
import { placesOf, type Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { Prose } from "../../../../tools/viz/page/prose.tsx";
import type { Files } from "../../engine/api.ts";
import type { Checked } from "../results/useAnalysis.ts";
import { PLAN } from "../session/example.ts";
import { createView } from "./codeView.tsx";

export class Editors {
  readonly views: ReadonlyMap<string, EditorView>;
  /** Every edit replaces this object, so a result is current exactly if it refers to the same one. */
  files: Files;

  constructor(initial: Files, onEdit: (files: Files) => void, extensionFor: (name: string) => Extension) {
    const listener = EditorView.updateListener.of(({ docChanged }) => {
      if (!docChanged) return;
      this.files = this.#read();
      onEdit(this.files);
    });
    const texts = Object.entries({ [PLAN]: "", ...initial });
    this.views = new Map(
      texts.map(([name, text]) => [name, createView(name, text, [listener, lintGutter(), extensionFor(name)])]),
    );
    // CodeMirror normalises line endings, and offsets must refer to its text.
    this.files = this.#read();
  }

  /** The plan always has an editor. An empty one stands for a folder without that file. */
  #read(): Files {
    const texts = [...this.views].map(([name, { state }]) => [name, state.doc.toString()] as const);
    return Object.fromEntries(texts.filter(([name, text]) => name !== PLAN || text !== ""));
  }

  /** Applies a fix of `files` as one step of each editor's history. Returns how to undo it, unless it does not apply. */
  apply({ edits }: Fix, files: Files): (() => void) | undefined {
    if (files !== this.files || !edits.every(({ span }) => this.views.has(span.file))) return undefined;
    const changed = [...this.views].filter(([name]) => edits.some(({ span }) => span.file === name));
    for (const [name, view] of changed) {
      const changes = edits
        .filter(({ span }) => span.file === name)
        .map(({ span, newText }) => ({ from: span.start, to: span.end, insert: newText }));
      const selection = { anchor: Math.min(...changes.map(({ from }) => from)) };
      view.dispatch({ changes, selection, scrollIntoView: true, annotations: isolateHistory.of("full") });
    }
    const fixed = this.files;
    return () => {
      if (this.files === fixed) for (const [, view] of changed) undo(view);
    };
  }

  underline({ files, diagnostics }: Checked, onFix: (fix: Fix, files: Files) => void): void {
    if (files !== this.files) return;
    for (const [name, view] of this.views) {
      const squiggles = diagnostics.flatMap((diagnostic) => {
        const { code, severity, fixes } = diagnostic;
        const actions = fixes.map((fix) => ({ name: fix.title.replaceAll("`", ""), apply: () => onFix(fix, files) }));
        return placesOf(diagnostic)
          .filter((place) => place.span.file === name)
          .map((place): Squiggle => {
            const message = `${diagnostic.message}\n${place.message}`;
            return {
              ...rangeIn(view, place.span),
              severity: place.isMarked ? severity : "info",
              source: code,
              message,
              renderMessage: () => renderProse(message),
              actions,
            };
          });
      });
      view.dispatch(setDiagnostics(view.state, squiggles));
    }
  }

  select(span: Span): void {
    const view = this.views.get(span.file);
    if (view === undefined) return;
    const { from, to } = rangeIn(view, span);
    view.dispatch({ selection: { anchor: to, head: from }, effects: EditorView.scrollIntoView(from, { y: "center" }) });
    view.focus();
  }

  /** Scrolls a span to the middle of its editor, and leaves the page and the focus where they are. */
  scrollTo(span: Span): void {
    const view = this.views.get(span.file);
    view?.scrollDOM.scrollTo({ top: view.lineBlockAt(rangeIn(view, span).from).top - view.scrollDOM.clientHeight / 2 });
  }

  destroy(): void {
    for (const view of this.views.values()) view.destroy();
  }
}

function rangeIn({ state }: EditorView, { start, end }: Span): { readonly from: number; readonly to: number } {
  return { from: Math.min(start, state.doc.length), to: Math.min(end, state.doc.length) };
}

export function renderProse(text: string): HTMLElement {
  const element = document.createElement("div");
  render(h(Prose, { text }), element);
  return element;
}
