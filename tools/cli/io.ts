/** The command line's interface to its host process. Tests supply their own implementation. */
export interface Io {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  readonly cwd: string;
  /** True if `out` supports colour. Command-line options can still disable it. */
  readonly colour: boolean;
  /** True if `err` is a terminal, where a progress line can be redrawn. */
  readonly interactive: boolean;
  /**
   * Returns the seconds since the process started. Without it, a log gets no progress, and the search for fixes has no
   * time limit.
   */
  readonly uptime?: () => number;
  /** The width of `out` in characters, if it is a terminal. */
  readonly columns?: number | undefined;
  /** Resolves on a termination signal. Once this has been called, the first signal no longer kills the process. */
  readonly interrupted: () => Promise<void>;
  /** Riven's version. */
  readonly version: string;
  /** Imports one of the user's TypeScript or JavaScript modules by absolute path. */
  readonly importModule: (file: string) => Promise<unknown>;
}
