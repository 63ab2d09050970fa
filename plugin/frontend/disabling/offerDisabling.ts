/** Offers to disable a warning or a hint where it is: one comment above its line. Why that is right, people have to add. */
import type { Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "../project/project.ts";
import { spanBetween } from "../syntax/source/spanOf.ts";
import { tokenAfter } from "./tokenAfter.ts";

export function offerDisabling(open: OpenProject, diagnostic: Diagnostic): Diagnostic {
  if (diagnostic.severity === "error") return diagnostic;
  const fix = disable(open, diagnostic);
  return fix === undefined ? diagnostic : { ...diagnostic, fixes: [...diagnostic.fixes, fix] };
}

function disable({ root, project }: OpenProject, { code, span }: Diagnostic): Fix | undefined {
  const file = project.getSourceFile(`${root}/${span.file}`);
  if (file === undefined) return undefined;
  const start = span.start - (span.column - 1);
  // In the middle of a template a comment would be text.
  if (tokenAfter(file, start) === undefined) return undefined;
  const [indent = ""] = /^[ \t]*/.exec(file.getFullText().slice(start)) ?? [];
  const newText = `${indent}// riven-disable-next-line ${code}\n`;
  return {
    title: `Disable ${code} for this line`,
    edits: [{ span: spanBetween(file, start, start, root), newText }],
    suppresses: true,
  };
}
