import { TextDocument } from "vscode-languageserver-textdocument";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { convertDiagnostic } from "../../plugin/editor/lsp/convert.ts";

/** Returns the diagnostics whose code, place or text would change in the conversion for the language server. */
export function findAlteredByLsp(
  diagnostics: readonly Diagnostic[],
  files: { readonly [path: string]: string },
): readonly Diagnostic[] {
  return diagnostics.filter((diagnostic) => {
    const text = files[diagnostic.span.file];
    if (text === undefined) return false;
    const document = TextDocument.create("", "typescript", 0, text);
    const { code, range, message } = convertDiagnostic(diagnostic, () => document);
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
