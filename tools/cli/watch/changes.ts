/** Reports changes to a protocol's input files in batches, so that "save all" or a checkout causes one build. */
import { relative, sep } from "node:path";
import { watch, type FSWatcher } from "chokidar";
import {
  changesBetween,
  type DiskChange,
  type InputFiles,
  isProtocolFolder,
  readInputFiles,
} from "../../../plugin/internal.ts";
import { errorText } from "../../errorText.ts";
import { UsageError } from "../../usageError.ts";

/** A batch ends after this many milliseconds without an event. */
const DEBOUNCE_MILLISECONDS = 60;

/**
 * Uses watcher events only as a trigger, and detects changes by comparing file contents. It therefore ignores generated
 * output and touched files, and notices changes made before a file was watched.
 */
export class ProtocolChanges {
  readonly #folder: string;
  readonly #watcher: FSWatcher;
  #known: InputFiles;
  #timer: NodeJS.Timeout | undefined;
  #isQuietAgain = false;
  #failure: string | undefined;
  #wake = (): void => undefined;

  /** @param folder Absolute path of the protocol's folder. Changes after construction are reported. */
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
      }, DEBOUNCE_MILLISECONDS);
    });
    this.#watcher.on("error", (error) => {
      this.#failure = errorText(error);
      this.#isQuietAgain = true;
      this.#wake();
    });
  }

  /**
   * Waits for at least one change, and returns all changes since the previous call.
   *
   * @throws UsageError if the operating system refuses to watch the files, for example because of a watch limit.
   */
  async next(): Promise<readonly DiskChange[]> {
    for (;;) {
      const before = this.#known;
      this.#known = readInputFiles(this.#folder);
      const changes = changesBetween(before, this.#known);
      // The watcher emits an event for each newly added file, so a change before this point is not missed.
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
