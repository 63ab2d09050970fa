/** The options of a compilation, and the hooks through which a caller watches or cancels its passes. */

/** The names of the passes, in order. `provePlain` runs only for services, and `inferRewrites` only with {@link CompileOptions.explore}. */
export const PASSES = [
  "openProject",
  "provePlain",
  "readProtocol",
  "validateLanguage",
  "readPlans",
  "inferRewrites",
  "applyPlans",
  "emitComponents",
  "checkEmitted",
] as const;

/** The name of a compiler pass. */
export type Pass = (typeof PASSES)[number];

/**
 * Receives the result of each pass and its duration in milliseconds. The shape of `result` is not a stable interface.
 */
export type PassObserver = (pass: Pass, result: unknown, milliseconds: number) => void;

/** Options of {@link compile}. */
export interface CompileOptions {
  /** Runs after each pass. */
  readonly trace?: PassObserver;
  /**
   * Runs between the steps of all work, including the tests of fixes. An editor throws from it to cancel obsolete work.
   */
  readonly checkCancelled?: () => void;
  /** Runs before each pass. */
  readonly beforePass?: (pass: Pass) => void;
  /**
   * Runs each time the analysis starts on a handler, with a name such as `Leader.vote`. It visits most handlers several
   * times.
   */
  readonly beforeHandler?: (name: string) => void;
  /** Receives help while the analysis is still running, if it is slow and an option of the plan may shorten it. */
  readonly whenSlow?: (help: string) => void;
  /** Runs before each compilation that tests a candidate fix. */
  readonly beforeFix?: () => void;
  /**
   * Generates the components in memory.
   *
   * @defaultValue true
   */
  readonly emit?: boolean;
  /**
   * The editor extension brings its own compiler, so it also analyses projects in which `riven` is not
   * installed. @internal
   */
  readonly allowsMissingPackage?: boolean;
  /**
   * Type-checks the generated components and validates them against their proofs, which is the slowest pass.
   *
   * @defaultValue true
   */
  readonly typeCheckOutput?: boolean;
  /**
   * Searches for possible rewrites, independently of the plan, and fills {@link CompileResult.exploration}.
   *
   * @defaultValue false
   */
  readonly explore?: boolean;
  /**
   * Analyses every role precisely. Otherwise a large role is only summarised, if that is enough to prove its plan. The
   * verdict is the same, but {@link CompileResult.protocol} then supports fewer other plans.
   * {@link CompileOptions.explore} implies this.
   *
   * @defaultValue false
   */
  readonly precise?: boolean;
  /**
   * Searches for fixes and attaches those that work. Each candidate costs one compilation.
   * Without this option, diagnostics carry only the fixes that need no validation.
   *
   * @defaultValue false
   */
  readonly fixes?: boolean;
  /** Tells whether there is time to test another fix. Once it returns false, the diagnostics get no further fixes. */
  readonly hasTime?: () => boolean;
  /**
   * Builds the plan despite refusals. This exists only to test the verifier, and no command exposes it. With `true`,
   * the output has no run-time ownership check, which would stop most wrong rewrites before the verifier could check
   * them.
   *
   * @defaultValue false
   */
  readonly forceUnsafe?: boolean | "checked";
}

/** Selects the options for a trial compilation, which an editor can cancel but which is otherwise complete. */
export function cancellationOf({ checkCancelled }: CompileOptions): CompileOptions {
  return checkCancelled === undefined ? {} : { checkCancelled };
}

export function isForced({ forceUnsafe = false }: CompileOptions): boolean {
  return forceUnsafe !== false;
}

type Timed = <T>(pass: Pass, run: () => T) => T;

/** Returns a function that runs one pass between the hooks of the options. */
export function timer({ trace, beforePass, checkCancelled }: CompileOptions): Timed {
  return (pass, run) => {
    checkCancelled?.();
    beforePass?.(pass);
    if (trace === undefined) return run();
    const start = performance.now();
    const result = run();
    trace(pass, result, performance.now() - start);
    return result;
  };
}
