/** Something that the user can put right: printed as one message, without a stack, and the exit code is 2. */
export class UsageError extends Error {
  readonly help: string | undefined;

  constructor(message: string, help?: string) {
    super(message);
    this.help = help;
  }
}

/**
 * Performs something that reports what the user can put right as a plain Error: a port in use, a process that died, output
 * that does not fit the protocol. Errors of any other kind are bugs, and pass.
 */
export async function theUsersErrors<T>(work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Error && error.constructor === Error) throw new UsageError(error.message);
    throw error;
  }
}
