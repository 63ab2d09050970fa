/** Whether the doors of Riven say the same. */
import { TextDocument } from "vscode-languageserver-textdocument";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { convertDiagnostic } from "../../plugin/editor/lsp/convert.ts";

/** Diagnostics that the language server would show elsewhere than the command line, or as something else. */
export function findAlteredByLsp(
  diagnostics: readonly Diagnostic[],
  files: { readonly [path: string]: string },
): readonly Diagnostic[] {
  return diagnostics.filter((diagnostic) => {
    const text = files[diagnostic.span.file];
    if (text === undefined) return false;
    const document = TextDocument.create("", "typescript", 0, text);
    const { code, range, message } = convertDiagnostic(diagnostic);
    const [start, end] = [document.offsetAt(range.start), document.offsetAt(range.end)];
    const isSame = code === diagnostic.code && start === diagnostic.span.start && end === diagnostic.span.end;
    return (
      !isSame ||
      ![diagnostic.message, ...diagnostic.scenario].every((line) =>
        JSON.stringify(message).includes(JSON.stringify(line).slice(1, -1)),
      )
    );
  });
}
