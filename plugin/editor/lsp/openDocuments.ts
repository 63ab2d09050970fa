import { pathToFileURL } from "node:url";
import type { TextDocuments } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { readText } from "../../diagnostics/sourceFiles.ts";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";

/** Returns the document of a file, which need be neither open nor on disk. */
export type DocumentOf = (file: string) => TextDocument;

/**
 * Returns the path of a `file:` URI. Other documents, such as untitled buffers and Git revisions, belong to no
 * protocol.
 */
export function fileOf(uri: string): string | undefined {
  return uri.startsWith("file:") ? typeScriptPath(uri) : undefined;
}

/** Finds a document by its path, because editors differ in how they escape a URI. */
export function findOpen(documents: TextDocuments<TextDocument>, file: string): TextDocument | undefined {
  return documents.all().find(({ uri }) => fileOf(uri) === file);
}

/** @param analysed The text to which the spans refer, if that may differ from the present one. */
export function documentOf(documents: TextDocuments<TextDocument>, file: string, analysed?: string): TextDocument {
  const open = findOpen(documents, file);
  if (open !== undefined && (analysed === undefined || analysed === open.getText())) return open;
  const uri = open?.uri ?? pathToFileURL(file).href;
  return TextDocument.create(uri, "typescript", 0, analysed ?? readText(file) ?? "");
}
