import type { Span } from "../model/span.ts";
import type { Diagnostic, Fix } from "./diagnostic.ts";
import { absolutePath } from "./typeScriptPath.ts";

export function withAbsoluteFiles(diagnostic: Diagnostic, root: string): Diagnostic {
  return {
    ...diagnostic,
    span: absolute(diagnostic.span, root),
    related: diagnostic.related.map((other) => ({ ...other, span: absolute(other.span, root) })),
    fixes: diagnostic.fixes.map((fix) => fixWithAbsoluteFiles(fix, root)),
  };
}

export function fixWithAbsoluteFiles(fix: Fix, root: string): Fix {
  return { ...fix, edits: fix.edits.map(({ span, newText }) => ({ span: absolute(span, root), newText })) };
}

function absolute(span: Span, root: string): Span {
  return { ...span, file: absolutePath(root, span.file) };
}
