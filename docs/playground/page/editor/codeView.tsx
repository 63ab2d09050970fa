/** CodeMirror, set up for TypeScript in the page's colours. Tab moves the focus, so that it traps no keyboard. */
import { javascript } from "@codemirror/lang-javascript";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import type { Extension } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { basicSetup } from "codemirror";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

const COLOURS = HighlightStyle.define([
  { tag: tags.comment, color: "var(--dim)", fontStyle: "italic" },
  { tag: tags.keyword, color: "var(--asymmetric)" },
  { tag: tags.string, color: "var(--monotonic)" },
  { tag: [tags.typeName, tags.className], color: "var(--independent)" },
  { tag: [tags.number, tags.bool, tags.meta], color: "var(--machine)" },
  {
    tag: [tags.function(tags.variableName), tags.function(tags.propertyName), tags.definition(tags.propertyName)],
    color: "var(--functional)",
  },
]);

export function createView(name: string, text: string, extension: Extension): EditorView {
  return new EditorView({
    doc: text,
    extensions: [
      basicSetup,
      javascript({ typescript: true }),
      syntaxHighlighting(COLOURS),
      EditorView.contentAttributes.of({ "aria-label": name }),
      extension,
    ],
  });
}

/** Shows a view that the caller owns. A hidden view keeps its place and its undo history. */
export function CodeView({
  view,
  hidden = false,
}: {
  readonly view: EditorView;
  readonly hidden?: boolean;
}): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => place.current?.replaceChildren(view.dom), [view]);
  return <div class="editor" ref={place} hidden={hidden} />;
}
