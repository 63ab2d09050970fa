/**
 * Publishes the diagnostics of `riven check` for every protocol with an open document. Source diagnostics are published
 * immediately; the generated output is checked when typing pauses.
 */
import { statSync } from "node:fs";
import type { Connection, Diagnostic as LspDiagnostic } from "vscode-languageserver";
import type { AnalysisThread } from "../engine/analysisThread.ts";
import type { Checked } from "../engine/assistant.ts";
import { AnalysisScheduler, type Presenter } from "../engine/scheduler.ts";
import { convertDiagnostic, uriOf } from "./convert.ts";
import type { Settings } from "./settings.ts";

export class Publisher implements Presenter {
  readonly scheduler: AnalysisScheduler;
  readonly #connection: Pick<Connection, "sendDiagnostics">;
  readonly #thread: AnalysisThread;
  readonly #onSettled: () => void;
  readonly #settings: () => Settings;
  /** Maps each protocol's folder to the files that have published diagnostics. */
  readonly #published = new Map<string, ReadonlySet<string>>();

  constructor(
    connection: Pick<Connection, "sendDiagnostics">,
    thread: AnalysisThread,
    onSettled: () => void,
    settings: () => Settings,
  ) {
    this.scheduler = new AnalysisScheduler(thread, this);
    this.#connection = connection;
    this.#thread = thread;
    this.#onSettled = onSettled;
    this.#settings = settings;
  }

  show({ folder, diagnostics }: Checked): void {
    const documents = this.scheduler.documentsOf(folder);
    // Diagnostics about a folder or an unwritten generated file are attached to this document.
    const [first] = documents;
    if (first === undefined) return;
    const byFile = new Map<string, readonly LspDiagnostic[]>(documents.map((file) => [file, []]));
    for (const diagnostic of diagnostics) {
      if (diagnostic.code === "RVN100" && !this.#settings().typeErrors) continue;
      const { file } = diagnostic.span;
      const exists = documents.includes(file) || statSync(file, { throwIfNoEntry: false })?.isFile() === true;
      const place = exists ? file : first;
      const converted = { ...convertDiagnostic(diagnostic), ...(!exists && { range: BEGINNING }) };
      byFile.set(place, [...(byFile.get(place) ?? []), converted]);
    }
    this.#publish(folder, byFile);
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

  #publish(folder: string, byFile: ReadonlyMap<string, readonly LspDiagnostic[]>): void {
    for (const file of new Set([...byFile.keys(), ...(this.#published.get(folder) ?? [])])) {
      void this.#connection.sendDiagnostics({ uri: uriOf(file), diagnostics: [...(byFile.get(file) ?? [])] });
    }
    this.#published.set(folder, new Set(byFile.keys()));
  }
}

const BEGINNING = { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } };
