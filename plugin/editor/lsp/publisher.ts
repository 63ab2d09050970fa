/**
 * Publishes the diagnostics of `riven check` for every protocol with an open document. Source diagnostics are published
 * immediately; the generated output is checked when typing pauses.
 */
import { statSync } from "node:fs";
import type { Connection, Diagnostic as LspDiagnostic, TextDocuments } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { cached } from "../../model/lookUp.ts";
import type { AnalysisThread } from "../engine/analysisThread.ts";
import type { Checked } from "../engine/assistant.ts";
import { AnalysisScheduler, type Presenter } from "../engine/scheduler.ts";
import { convertDiagnostic } from "./convert.ts";
import { documentOf } from "./openDocuments.ts";
import type { Settings } from "./settings.ts";

export class Publisher implements Presenter {
  readonly scheduler: AnalysisScheduler;
  readonly #connection: Pick<Connection, "sendDiagnostics">;
  readonly #documents: TextDocuments<TextDocument>;
  readonly #thread: AnalysisThread;
  readonly #onSettled: () => void;
  readonly #settings: () => Settings;
  /** Maps each protocol's folder to the URIs that have published diagnostics. */
  readonly #published = new Map<string, ReadonlySet<string>>();

  constructor(
    connection: Pick<Connection, "sendDiagnostics">,
    documents: TextDocuments<TextDocument>,
    thread: AnalysisThread,
    onSettled: () => void,
    settings: () => Settings,
  ) {
    this.scheduler = new AnalysisScheduler(thread, this);
    this.#connection = connection;
    this.#documents = documents;
    this.#thread = thread;
    this.#onSettled = onSettled;
    this.#settings = settings;
  }

  show({ folder, diagnostics, texts }: Checked): void {
    const documents = this.scheduler.documentsOf(folder);
    // Diagnostics about a folder or an unwritten generated file are attached to this document.
    const [first] = documents;
    if (first === undefined) return;
    const known = new Map<string, TextDocument>();
    const analysed = (file: string): TextDocument =>
      cached(known, file, () => documentOf(this.#documents, file, texts.get(file)));
    const byUri = new Map<string, readonly LspDiagnostic[]>(documents.map((file) => [analysed(file).uri, []]));
    for (const diagnostic of diagnostics) {
      if (diagnostic.code === "RVN100" && !this.#settings().typeErrors) continue;
      const { file } = diagnostic.span;
      const exists = documents.includes(file) || statSync(file, { throwIfNoEntry: false })?.isFile() === true;
      const { uri } = analysed(exists ? file : first);
      const converted = { ...convertDiagnostic(diagnostic, analysed), ...(!exists && { range: BEGINNING }) };
      byUri.set(uri, [...(byUri.get(uri) ?? []), converted]);
    }
    this.#publish(folder, byUri);
  }

  hide(folder: string): void {
    this.#publish(folder, new Map());
  }

  async onPause(folders: readonly string[], signal: AbortSignal): Promise<void> {
    for (const folder of folders) {
      const checked = await this.#thread.call("check", folder);
      if (signal.aborted) return;
      if (checked !== undefined) this.show(checked);
    }
    const files = this.#settings().codeLenses ? folders.flatMap((folder) => this.scheduler.documentsOf(folder)) : [];
    for (const file of files) {
      // Other requests are answered between the trials.
      while (!signal.aborted && (await this.#thread.call("searchSteps", file)) === true);
    }
    if (!signal.aborted) this.#onSettled();
  }

  #publish(folder: string, byUri: ReadonlyMap<string, readonly LspDiagnostic[]>): void {
    for (const uri of new Set([...byUri.keys(), ...(this.#published.get(folder) ?? [])])) {
      void this.#connection.sendDiagnostics({ uri, diagnostics: [...(byUri.get(uri) ?? [])] });
    }
    this.#published.set(folder, new Set(byUri.keys()));
  }
}

const BEGINNING = { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } };
