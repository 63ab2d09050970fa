/** Offers a fix that disables a diagnostic with a comment above its line. The author must add the reason. */
import { catalog } from "../../diagnostics/catalog.ts";
import type { Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "../project/project.ts";
import { spanBetween } from "../syntax/source/spanOf.ts";
import { tokenAfter } from "./tokenAfter.ts";

export function offerDisabling(open: OpenProject, diagnostic: Diagnostic): Diagnostic {
  if (diagnostic.severity === "error" && catalog[diagnostic.code].isWaivable !== true) return diagnostic;
  const fix = disable(open, diagnostic);
  return fix === undefined ? diagnostic : { ...diagnostic, fixes: [...diagnostic.fixes, fix] };
}

function disable({ root, fileAt }: OpenProject, { code, span }: Diagnostic): Fix | undefined {
  const file = fileAt(`${root}/${span.file}`);
  if (file === undefined) return undefined;
  const start = span.start - (span.column - 1);
  // Inside a template literal, the comment would become text.
  if (tokenAfter(file, start) === undefined) return undefined;
  const [indent = ""] = /^[ \t]*/.exec(file.getFullText().slice(start)) ?? [];
  const newText = `${indent}// riven-disable-next-line ${code}\n`;
  return {
    title: `Disable ${code} for this line`,
    edits: [{ span: spanBetween(file, start, start, root), newText }],
    suppresses: true,
  };
}
