/**
 * Publishes the diagnostics of `riven check` for every protocol with an open document. Source diagnostics are published
 * immediately; the generated output is checked when typing pauses.
 */
import { statSync } from "node:fs";
import type { Connection, Diagnostic as LspDiagnostic } from "vscode-languageserver";
import type { AnalysisThread } from "../engine/analysisThread.ts";
import type { Checked } from "../engine/assistant.ts";
import { convertDiagnostic, uriOf } from "./convert.ts";
import type { Settings } from "./settings.ts";

/** A gap of this length between edits counts as a pause in typing. */
const PAUSE_MILLISECONDS = 400;
/** Further warm-up iterations bring little speedup. */
const WARM_UP_ITERATIONS = 20;

export class Publisher {
  readonly #connection: Pick<Connection, "sendDiagnostics">;
  readonly #thread: AnalysisThread;
  readonly #onSettled: () => void;
  readonly #settings: () => Settings;
  /** Maps each open document to its protocol's folder. */
  readonly #open = new Map<string, string>();
  readonly #stale = new Set<string>();
  /** Maps each protocol's folder to the files that have published diagnostics. */
  readonly #published = new Map<string, ReadonlySet<string>>();
  /** The analysed protocols whose output has not been checked yet. */
  readonly #unbuilt = new Set<string>();
  #pause: NodeJS.Timeout | undefined;
  #isRunning = false;
  #warmUps = 0;
  #edits = 0;
  /** An edit of any file interrupts the search for lenses, and the next pause resumes it. */
  #isSearching = false;

  constructor(
    connection: Pick<Connection, "sendDiagnostics">,
    thread: AnalysisThread,
    onSettled: () => void,
    settings: () => Settings,
  ) {
    this.#connection = connection;
    this.#thread = thread;
    this.#onSettled = onSettled;
    this.#settings = settings;
  }

  /** Records a document's new text. Undefined means that the document was closed. */
  async setText(file: string, text: string | undefined): Promise<void> {
    this.#edits += 1;
    const affected = this.#thread.setText(file, text);
    const protocolOf = text === undefined ? undefined : this.#thread.call("protocolOf", file);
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
    const affected = await this.#thread.changedOnDisk(files);
    if (affected.length > 0) this.#edits += 1;
    for (const folder of affected) this.#stale.add(folder);
    await this.refresh();
  }

  /**
   * Analyses the stale protocols one at a time. A protocol whose analysis fails or is cancelled remains stale, so the
   * next edit retries it.
   */
  async refresh(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    clearTimeout(this.#pause);
    try {
      for (let folder = this.#next(); folder !== undefined; folder = this.#next()) {
        const analysed = await this.#thread.call("analyse", folder);
        if (analysed === undefined) break;
        this.#stale.delete(folder);
        this.#unbuilt.add(folder);
        this.#publish(analysed);
      }
    } finally {
      this.#isRunning = false;
    }
    if (this.#unbuilt.size > 0 || this.#isSearching)
      this.#pause = setTimeout(() => void this.#checkBuilt(), PAUSE_MILLISECONDS);
  }

  async #checkBuilt(): Promise<void> {
    const edits = this.#edits;
    this.#isSearching = true;
    for (const folder of this.#unbuilt) {
      if (this.#stale.has(folder)) continue;
      const checked = await this.#thread.call("check", folder);
      // An edit intervened, and will schedule another check.
      if (checked === undefined || this.#stale.size > 0) return;
      this.#unbuilt.delete(folder);
      this.#publish(checked);
    }
    for (const file of this.#settings().codeLenses ? [...this.#open.keys()] : []) await this.searchSteps(file, edits);
    if (edits !== this.#edits) return;
    this.#isSearching = false;
    this.#onSettled();
    await this.#warmUp();
  }

  /** Brings the lenses of a file up to date, unless an edit intervenes. Other requests are answered between the trials. */
  async searchSteps(file: string, edits = this.#edits): Promise<void> {
    while (edits === this.#edits) if ((await this.#thread.call("searchSteps", file)) !== true) return;
  }

  /** Warms up the JIT compiler while the editor is idle. An edit suspends this until the next pause. */
  async #warmUp(): Promise<void> {
    const [folder] = this.#open.values();
    if (folder === undefined) return;
    while (this.#warmUps < WARM_UP_ITERATIONS && !this.#isRunning) {
      if ((await this.#thread.call("warmUp", folder, this.#warmUps)) !== true) return;
      this.#warmUps += 1;
    }
  }

  stop(): void {
    clearTimeout(this.#pause);
    this.#open.clear();
  }

  #next(): string | undefined {
    const openFolders = new Set(this.#open.values());
    for (const folder of this.#published.keys())
      if (!openFolders.has(folder)) this.#publish({ folder, diagnostics: [] });
    for (const folder of this.#stale) if (!openFolders.has(folder)) this.#stale.delete(folder);
    return [...this.#stale][0];
  }

  #publish({ folder, diagnostics }: Checked): void {
    const byFile = new Map<string, LspDiagnostic[]>();
    // Diagnostics about a folder or an unwritten generated file are attached to this document.
    const document = [...this.#open].find(([, protocol]) => protocol === folder)?.[0];
    for (const diagnostic of diagnostics) {
      // All of the protocol's documents were closed during the analysis.
      if (document === undefined) break;
      if (diagnostic.code === "RVN100" && !this.#settings().typeErrors) continue;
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
