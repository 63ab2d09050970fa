/** Whether the doors of Riven say the same. */
import { TextDocument } from "vscode-languageserver-textdocument";
import type { Finding } from "../../plugin/diagnostics/diagnostic.ts";
import { diagnosticOf } from "../../plugin/editor/lsp/convert.ts";

/** Findings that the language server would show elsewhere than the command line, or as something else. */
export function changedInEditors(
  findings: readonly Finding[],
  files: { readonly [path: string]: string },
): readonly Finding[] {
  return findings.filter((finding) => {
    const text = files[finding.span.file];
    if (text === undefined) return false;
    const document = TextDocument.create("", "typescript", 0, text);
    const { code, range, message } = diagnosticOf(finding);
    const [start, end] = [document.offsetAt(range.start), document.offsetAt(range.end)];
    const isSame = code === finding.code && start === finding.span.start && end === finding.span.end;
    return (
      !isSame ||
      ![finding.message, ...finding.scenario].every((line) =>
        JSON.stringify(message).includes(JSON.stringify(line).slice(1, -1)),
      )
    );
  });
}
