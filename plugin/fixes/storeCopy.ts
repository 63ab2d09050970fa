/** Stores a copy where a store gives a mutable object its second path: `this.log = [...log]`. */
import { reasonParts, type CopyKind } from "../model/reason.ts";
import { isSameSpan } from "../model/span.ts";
import { textOf, type Proposer } from "./candidate.ts";

export const storeCopy: Proposer = ({ span }, context) => {
  const reasons = context.protocol.roles
    .flatMap(({ handlers }) => handlers)
    .flatMap(({ body }) => body?.inexact ?? [])
    .map(({ why }) => reasonParts(why));
  const kind = reasons.find(({ origin, copy }) => copy && origin && isSameSpan(origin, span))?.copy;
  if (kind === undefined) return [];
  const text = textOf(context, span);
  const copy = copyOf(kind, text);
  // The expression may be a shorthand property, as in `{ log }`. The attempt that does not compile is dropped.
  const spellings = /^\w+$/.test(text) ? [copy, `${text}: ${copy}`] : [copy];
  // Only the author knows whether some code relies on seeing a change through the other path.
  const title = `Store \`${copy}\`, if the two places need not share their changes`;
  return spellings.map((newText) => ({ title, edits: [{ span, newText }], addsAssumption: true }));
};

function copyOf(kind: CopyKind, value: string): string {
  switch (kind) {
    case "array":
      return `[...${value}]`;
    case "map":
      return `new Map(${value})`;
    case "set":
      return `new Set(${value})`;
    case "record":
      return `{ ...${value} }`;
  }
}
