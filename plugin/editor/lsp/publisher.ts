/**
 * Keeps the editor's list of problems as `riven check` would print it, for every protocol with an open document. What is found
 * in the source comes at once; what would be built is checked when typing pauses.
 */
import { statSync } from "node:fs";
import type { Connection, Diagnostic as LspDiagnostic } from "vscode-languageserver";
import type { AnalysisThread } from "../engine/analysisThread.ts";
import type { Checked } from "../engine/assistant.ts";
import { convertDiagnostic, uriOf } from "./convert.ts";

/** Nobody types slower than that, and goes on typing. */
const PAUSE_MILLISECONDS = 400;
/** After so many edits the next one is hardly faster. */
const REHEARSALS = 20;

export class Publisher {
  readonly #connection: Pick<Connection, "sendDiagnostics">;
  readonly #thread: AnalysisThread;
  readonly #onSettled: () => void;
  readonly #showsTypeErrors: () => boolean;
  /** The protocols of open documents, by file. */
  readonly #open = new Map<string, string>();
  readonly #stale = new Set<string>();
  /** The files that have diagnostics of a protocol. */
  readonly #published = new Map<string, ReadonlySet<string>>();
  /** Analysed, and not built yet. */
  readonly #unbuilt = new Set<string>();
  #pause: NodeJS.Timeout | undefined;
  #isRunning = false;
  #rehearsed = 0;

  constructor(
    connection: Pick<Connection, "sendDiagnostics">,
    thread: AnalysisThread,
    onSettled: () => void,
    showsTypeErrors: () => boolean,
  ) {
    this.#connection = connection;
    this.#thread = thread;
    this.#onSettled = onSettled;
    this.#showsTypeErrors = showsTypeErrors;
  }

  /** A document says something new; or is closed, when there is no text. */
  async setText(file: string, text: string | undefined): Promise<void> {
    const affected = this.#thread.setText(file, text);
    const protocolOf = text === undefined ? undefined : this.#thread.ask("protocolOf", file);
    for (const folder of await affected) this.#stale.add(folder);
    const folder = await protocolOf;
    if (folder === undefined) this.#open.delete(file);
    else {
      this.#open.set(file, folder);
      this.#stale.add(folder);
    }
    await this.refresh();
  }

  async changedOnDisk(files: Parameters<AnalysisThread["changedOnDisk"]>[0]): Promise<void> {
    for (const folder of await this.#thread.changedOnDisk(files)) this.#stale.add(folder);
    await this.refresh();
  }

  /**
   * Analyses what is stale, one protocol after the other. What an edit has made obsolete, or what failed, leaves its protocol
   * stale: the next edit comes back to it.
   */
  async refresh(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    clearTimeout(this.#pause);
    try {
      for (let folder = this.#next(); folder !== undefined; folder = this.#next()) {
        const analysed = await this.#thread.ask("analyse", folder);
        if (analysed === undefined) break;
        this.#stale.delete(folder);
        this.#unbuilt.add(folder);
        this.#publish(analysed);
      }
    } finally {
      this.#isRunning = false;
    }
    if (this.#unbuilt.size > 0) this.#pause = setTimeout(() => void this.#checkBuilt(), PAUSE_MILLISECONDS);
  }

  async #checkBuilt(): Promise<void> {
    for (const folder of this.#unbuilt) {
      if (this.#stale.has(folder)) continue;
      const checked = await this.#thread.ask("check", folder);
      // An edit came in between, and with it another pause.
      if (checked === undefined || this.#stale.size > 0) return;
      this.#unbuilt.delete(folder);
      this.#publish(checked);
    }
    this.#onSettled();
    await this.#rehearse();
  }

  /** Uses the time in which somebody reads what has been opened. An edit ends it, until the next pause. */
  async #rehearse(): Promise<void> {
    const [folder] = this.#open.values();
    if (folder === undefined) return;
    while (this.#rehearsed < REHEARSALS && !this.#isRunning) {
      if ((await this.#thread.ask("rehearse", folder, this.#rehearsed)) !== true) return;
      this.#rehearsed += 1;
    }
  }

  /** No document is looked at any more. */
  stop(): void {
    clearTimeout(this.#pause);
    this.#open.clear();
  }

  #next(): string | undefined {
    const wanted = new Set(this.#open.values());
    for (const folder of this.#published.keys()) if (!wanted.has(folder)) this.#publish({ folder, diagnostics: [] });
    for (const folder of this.#stale) if (!wanted.has(folder)) this.#stale.delete(folder);
    return [...this.#stale][0];
  }

  #publish({ folder, diagnostics }: Checked): void {
    const byFile = new Map<string, LspDiagnostic[]>();
    // What is said of a folder, or of a file that is not built yet, has no document of its own.
    const document = [...this.#open].find(([, protocol]) => protocol === folder)?.[0];
    for (const diagnostic of diagnostics) {
      // All its documents have been closed while it was looked at.
      if (document === undefined) break;
      if (diagnostic.code === "RVN100" && !this.#showsTypeErrors()) continue;
      const { file } = diagnostic.span;
      const place =
        statSync(file, { throwIfNoEntry: false })?.isFile() === true || this.#open.has(file) ? file : document;
      const converted =
        place === file ? convertDiagnostic(diagnostic) : { ...convertDiagnostic(diagnostic), range: BEGINNING };
      byFile.set(place, [...(byFile.get(place) ?? []), converted]);
    }
    const files = new Set([...byFile.keys(), ...(this.#published.get(folder) ?? []), ...this.#documentsOf(folder)]);
    for (const file of files) {
      void this.#connection.sendDiagnostics({ uri: uriOf(file), diagnostics: byFile.get(file) ?? [] });
    }
    const isOpen = document !== undefined;
    if (isOpen) this.#published.set(folder, new Set(byFile.keys()));
    else this.#published.delete(folder);
  }

  #documentsOf(folder: string): readonly string[] {
    return [...this.#open].flatMap(([file, protocol]) => (protocol === folder ? [file] : []));
  }
}

const BEGINNING = { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } };
