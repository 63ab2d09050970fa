/** The part of V8's description of a stack frame that is needed here. */
interface CallSite {
  getFileName(): string | null | undefined;
  getLineNumber(): number | null;
  getColumnNumber(): number | null;
}

/** A position in the code that Node has loaded, counted from 1. */
export interface CallerSite {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/**
 * Returns the module from which `callee`, a function that is running now, was called: a `file:` URL for an ES module,
 * and otherwise a path. It is the file that Node has loaded. The text of a stack would instead name the source behind
 * it, which a deployment may lack.
 *
 * @returns undefined on an engine other than V8.
 */
export function callerFile(callee: (...args: never[]) => unknown): string | undefined {
  return callerSite(callee)?.module;
}

/** Like {@link callerFile}, with the position of the call. */
export function callerSite(callee: (...args: never[]) => unknown): CallerSite | undefined {
  const settings = { prepareStackTrace: (_: unknown, sites: unknown) => sites, stackTraceLimit: 1 };
  const saved = Object.keys(settings).map((name) => [name, Reflect.get(Error, name) as unknown] as const);
  const holder: { stack?: unknown } = {};
  try {
    for (const [name, value] of Object.entries(settings)) Reflect.set(Error, name, value);
    (Reflect.get(Error, "captureStackTrace") as ((holder: object, callee: unknown) => void) | undefined)?.(
      holder,
      callee,
    );
    const [site] = Array.isArray(holder.stack) ? (holder.stack as CallSite[]) : [];
    const module = site?.getFileName() ?? undefined;
    if (site === undefined || module === undefined) return undefined;
    return { module, line: site.getLineNumber() ?? 0, column: site.getColumnNumber() ?? 0 };
  } finally {
    for (const [name, value] of saved) Reflect.set(Error, name, value);
  }
}
