import { join } from "node:path";
import type { Node, ts } from "ts-morph";
import type { Span } from "../../../model/span.ts";

const MAX_LENGTH = 28;

/** Quotes the source of `node` for a headline, or returns `fallback` if the source is too long to quote in full. */
export function quoteNode(node: Node, fallback: string): string {
  return quote(node.getText(), fallback);
}

/** Like {@link quoteNode}, for a span. */
export function quoteSpan(
  {
    project,
    root,
  }: { readonly project: { getProgram(): { readonly compilerObject: ts.Program } }; readonly root: string },
  { file, start, end }: Span,
  fallback: string,
): string {
  const text = project.getProgram().compilerObject.getSourceFile(join(root, file))?.text.slice(start, end);
  return text === undefined ? fallback : quote(text, fallback);
}

function quote(text: string, fallback: string): string {
  return text.length <= MAX_LENGTH && !/[\n`]/.test(text) ? `\`${text}\`` : fallback;
}
