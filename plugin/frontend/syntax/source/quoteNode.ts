import type { Node } from "ts-morph";
import { hasLineBreak } from "../../../loader/lines.ts";

const MAX_LENGTH = 28;

/** Quotes the source of `node` for a headline, or returns `fallback` if the source is too long to quote in full. */
export function quoteNode(node: Node, fallback: string): string {
  return quoteText(node.getText(), fallback);
}

export function quoteText(text: string, fallback: string): string {
  return text.length <= MAX_LENGTH && !text.includes("`") && !hasLineBreak(text) ? `\`${text}\`` : fallback;
}
