/** Changes of the files that a protocol is made from, in bursts: an editor that saves all, or a checkout, is one change. */
import { relative, sep } from "node:path";
import { watch, type FSWatcher } from "chokidar";
import {
  changesBetween,
  type InputChange,
  type InputFiles,
  isProtocolFolder,
  readInputFiles,
} from "../../../plugin/internal.ts";
import { UsageError } from "../../usageError.ts";

/** A burst is over when nothing has happened for so many milliseconds. */
const QUIET = 60;

/**
 * The watcher only says when to look; what has changed is found by comparing texts. So neither output, nor a file that was
 * merely touched, nor a change before its file was watched can mislead.
 */
export class ProtocolChanges {
  readonly #folder: string;
  readonly #watcher: FSWatcher;
  #known: InputFiles;
  #timer: NodeJS.Timeout | undefined;
  #isQuietAgain = false;
  #failure: string | undefined;
  #wake = (): void => undefined;

  /** @param folder Absolute path of the protocol's folder. What changes from now on is told. */
  constructor(folder: string) {
    this.#folder = folder;
    this.#known = readInputFiles(folder);
    const isForeign = (path: string): boolean =>
      path.startsWith(folder + sep) && !isProtocolFolder(relative(folder, path).split(sep));
    this.#watcher = watch([folder, ...this.#known.keys()], { ignored: isForeign });
    this.#watcher.on("all", () => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => {
        this.#isQuietAgain = true;
        this.#wake();
      }, QUIET);
    });
    this.#watcher.on("error", (error) => {
      this.#failure = error instanceof Error ? error.message : String(error);
      this.#isQuietAgain = true;
      this.#wake();
    });
  }

  /**
   * Resolves with what is different from last time; there is at least one change.
   *
   * @throws Mistake when the system does not let us watch, for instance because too many files are watched already.
   */
  async next(): Promise<readonly InputChange[]> {
    for (;;) {
      const before = this.#known;
      this.#known = readInputFiles(this.#folder);
      const changes = changesBetween(before, this.#known);
      // A file is reported once more when its watch begins, so that no change before that is missed.
      this.#watcher.add([...this.#known.keys()].filter((file) => !before.has(file)));
      if (changes.length > 0) return changes;
      while (!this.#isQuietAgain) await new Promise<void>((resolve) => (this.#wake = resolve));
      this.#isQuietAgain = false;
      if (this.#failure !== undefined) {
        throw new UsageError(`The files cannot be watched: ${this.#failure}`);
      }
    }
  }

  close(): Promise<void> {
    clearTimeout(this.#timer);
    return this.#watcher.close();
  }
}
