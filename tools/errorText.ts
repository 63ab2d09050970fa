/** Returns the message of a thrown value, which need not be an Error. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Completes a sentence about a Node process that has died, with the reason that its standard error gives. */
export function describeCrash(signal: string | null, code: number | null, stderr: string): string {
  const cause = /^(?:FATAL ERROR|# Fatal|\w*Error\b).*$/m.exec(stderr)?.[0].trim();
  return `ended with ${signal ?? `exit code ${String(code)}`}${cause === undefined ? "." : `: ${cause}`}`;
}
