/** An error that the user can correct. The command line prints it without a stack trace and exits with code 2. */
export class UsageError extends Error {
  readonly help: string | undefined;

  constructor(message: string, help?: string) {
    super(message);
    this.help = help;
  }
}

/**
 * Runs `work` and converts a plain `Error`, such as a port in use or a dead child process, to a {@link UsageError}.
 * Subclasses of `Error` propagate unchanged, because they usually indicate a bug.
 */
export async function withUsageErrors<T>(work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Error && (error.constructor === Error || error.name === "ForeignFileError"))
      throw new UsageError(error.message);
    throw error;
  }
}
