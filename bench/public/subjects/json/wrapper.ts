import { Ask, Service } from "riven";
import { getLanguageService } from "vscode-json-languageservice";
import type { CompletionList, Diagnostic, JSONDocument, LanguageService } from "vscode-json-languageservice";
import { TextDocument, type Position, type TextEdit } from "vscode-languageserver-textdocument";

interface Entry {
  readonly language: LanguageService;
  readonly text: TextDocument;
  readonly tree: JSONDocument;
}

@Service({ isolated: ["documents"] })
export class Documents {
  private readonly documents = new Map<string, Entry>();

  @Ask() open(uri: string, content: string, schema: string): void {
    const language = getLanguageService({ schemaRequestService: () => Promise.resolve(schema) });
    language.configure({ schemas: [{ uri: "file:///schema.json", fileMatch: ["*"] }] });
    const text = TextDocument.create(uri, "json", 0, content);
    this.documents.set(uri, { language, text, tree: language.parseJSONDocument(text) });
  }

  /** Replaces the text, because a validation that has begun may still read the old one. */
  @Ask() async edit(uri: string, edits: TextEdit[]): Promise<Diagnostic[]> {
    const { language, text: old } = this.documents.get(uri)!;
    const text = TextDocument.create(uri, "json", old.version + 1, TextDocument.applyEdits(old, edits));
    const tree = language.parseJSONDocument(text);
    this.documents.set(uri, { language, text, tree });
    return language.doValidation(text, tree);
  }

  @Ask() async complete(uri: string, position: Position): Promise<CompletionList | null> {
    const { language, text, tree } = this.documents.get(uri)!;
    return language.doComplete(text, position, tree);
  }
}
