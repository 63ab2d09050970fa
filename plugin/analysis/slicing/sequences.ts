/** Recovers the blocks of a region, whose statements the model stores in one flat list. */
import type { Region } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { isLoopStatement } from "./sliceOperands.ts";

/** Consecutive statements of one block. */
export interface Sequence {
  readonly regions: readonly Region[];
  /** True when the enclosing function ends with this sequence. */
  readonly isTail: boolean;
}

/**
 * @param statements The statements directly inside `region`.
 * @param isTail True when the enclosing function ends with `region`.
 */
export function sequencesOf(
  region: Region,
  statements: readonly Region[],
  isTail: boolean,
  text: (span: Span) => string | undefined,
): readonly Sequence[] {
  const blocks: Region[][] = [];
  for (const statement of statements.toSorted((a, b) => a.span.start - b.span.start)) {
    const block = blocks.at(-1);
    const before = block?.at(-1);
    const gap = before === undefined ? undefined : text(between(before.span.end, statement.span));
    if (block !== undefined && gap !== undefined && withoutTrivia(gap) === "") block.push(statement);
    else blocks.push([statement]);
  }
  const mayBeTail = isFunction(region, text) || (isTail && isTransparent(region, text));
  return blocks.map((regions) => {
    const last = regions.at(-1)?.span.end ?? region.span.end;
    const rest = text({ ...region.span, start: last });
    return { regions, isTail: mayBeTail && rest !== undefined && /^(?:\}|else\b|$)/.test(withoutTrivia(rest)) };
  });
}

/** Tests whether the end of a block inside this statement also ends the statement. */
function isTransparent({ kind, span }: Region, text: (span: Span) => string | undefined): boolean {
  switch (kind) {
    case "block":
      return true;
    case "branch":
      return !(text(span) ?? "switch").startsWith("switch"); // a clause may fall through
    case "loop":
    case "statement":
    case "call":
      return false;
  }
}

/** Tests whether a region is the body of a helper or a callback. */
function isFunction(region: Region, text: (span: Span) => string | undefined): boolean {
  return region.kind === "call" || (region.kind === "loop" && !isLoopStatement(region, text));
}

function between(start: number, { file, start: end, line, column }: Span): Span {
  return { file, start, end, line, column, endLine: line, endColumn: column };
}

/** Strips leading white space, comments and empty statements. */
function withoutTrivia(code: string): string {
  return code.replace(/^(?:[\s;]|\/\/.*|\/\*[^]*?\*\/)+/, "");
}
