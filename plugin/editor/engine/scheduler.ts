/**
 * Decides when the analysis thread works. After each change it analyses the stale protocols that have an open document,
 * and once typing pauses it runs the slower work. The next change ends whatever remains.
 */
import { setTimeout } from "node:timers/promises";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import type { AnalysisThread } from "./analysisThread.ts";
import type { Checked } from "./assistant.ts";

/** A gap of this length between edits counts as a pause in typing. */
const PAUSE_MILLISECONDS = 400;
/** Further warm-up iterations bring little speedup. */
const WARM_UP_ITERATIONS = 20;
/** A large protocol warms the code up in fewer iterations. */
const WARM_UP_MILLISECONDS = 20_000;

/** The editor's side of a {@link AnalysisScheduler}. */
export interface Presenter {
  /** Shows the diagnostics that are available before code generation. */
  show(checked: Checked): void;
  /** Removes the diagnostics of a protocol whose last document was closed. */
  hide(folder: string): void;
  /** Does the slower work on protocols whose analysis is current. It must end early once `signal` is aborted. */
  onPause(folders: readonly string[], signal: AbortSignal): Promise<void>;
}

export class AnalysisScheduler {
  readonly #thread: AnalysisThread;
  readonly #presenter: Presenter;
  readonly #documents = new Map<string, string>();
  readonly #stale = new Set<string>();
  /** The analysed protocols whose slower work has not been completed. */
  readonly #unfinished = new Set<string>();
  #latest = new AbortController();
  #work: Promise<void> = Promise.resolve();
  readonly #warmUps = { iterations: 0, milliseconds: 0 };

  constructor(thread: AnalysisThread, presenter: Presenter) {
    this.#thread = thread;
    this.#presenter = presenter;
  }

  /** Lists the open documents of a protocol. */
  documentsOf(folder: string): readonly string[] {
    return [...this.#documents].flatMap(([file, protocol]) => (protocol === folder ? [file] : []));
  }

  /** Records a document's new text. Undefined means that the document was closed. */
  setText(file: string, text: string | undefined): void {
    this.#restartAfter(this.#recordText(file, text));
  }

  changedOnDisk(changes: readonly DiskChange[]): void {
    this.#restartAfter(this.#recordDiskChanges(changes));
  }

  /** Resolves once the presenter has every result for the changes so far. */
  async settled(): Promise<void> {
    const work = this.#work;
    await work;
    if (work !== this.#work) await this.settled();
  }

  stop(): void {
    this.#latest.abort();
  }

  async #recordText(file: string, text: string | undefined): Promise<void> {
    const affected = this.#thread.setText(file, text);
    const protocolOf = text === undefined ? undefined : this.#thread.call("protocolOf", file);
    for (const folder of await affected) this.#stale.add(folder);
    const folder = await protocolOf;
    const before = this.#documents.get(file);
    if (folder === undefined) this.#documents.delete(file);
    else {
      this.#documents.set(file, folder);
      this.#stale.add(folder);
    }
    if (before !== undefined && !this.#isOpen(before)) this.#presenter.hide(before);
  }

  async #recordDiskChanges(changes: readonly DiskChange[]): Promise<void> {
    for (const folder of await this.#thread.changedOnDisk(changes)) this.#stale.add(folder);
    // Saving a document leaves its analysis valid, but the slower work may depend on it.
    for (const folder of changes.flatMap(({ file }) => this.#documents.get(file) ?? [])) this.#unfinished.add(folder);
  }

  #restartAfter(recorded: Promise<void>): void {
    this.#latest.abort();
    this.#latest = new AbortController();
    const { signal } = this.#latest;
    this.#work = recorded.then(() => this.#analyse(signal)).then(() => this.#finish(signal));
    void this.#work.then(() => this.#warmUp(signal));
  }

  /** A protocol whose analysis fails or is cancelled remains stale, so the next change retries it. */
  async #analyse(signal: AbortSignal): Promise<void> {
    for (const folder of [...this.#stale].filter((stale) => this.#isOpen(stale))) {
      if (signal.aborted) return;
      const checked = await this.#thread.call("analyse", folder);
      if (checked === undefined) continue;
      this.#stale.delete(folder);
      this.#unfinished.add(folder);
      this.#presenter.show(checked);
    }
  }

  async #finish(signal: AbortSignal): Promise<void> {
    const folders = [...this.#unfinished].filter((folder) => this.#isCurrent(folder));
    if (folders.length === 0) return;
    const hasPaused = await setTimeout(PAUSE_MILLISECONDS, true, { signal }).catch(() => false);
    if (hasPaused) await this.#presenter.onPause(folders, signal);
    if (!signal.aborted) this.#unfinished.clear();
  }

  /** Warms up the JIT compiler while the editor is idle. */
  async #warmUp(signal: AbortSignal): Promise<void> {
    const folder = [...this.#documents.values()].find((candidate) => this.#isCurrent(candidate));
    if (folder === undefined) return;
    const done = this.#warmUps;
    while (!signal.aborted && done.iterations < WARM_UP_ITERATIONS && done.milliseconds < WARM_UP_MILLISECONDS) {
      const start = performance.now();
      const hasRun = await this.#thread.call("warmUp", folder, done.iterations);
      done.milliseconds += performance.now() - start;
      if (hasRun !== true) return;
      done.iterations += 1;
    }
  }

  #isOpen(folder: string): boolean {
    return this.documentsOf(folder).length > 0;
  }

  #isCurrent(folder: string): boolean {
    return this.#isOpen(folder) && !this.#stale.has(folder);
  }
}
