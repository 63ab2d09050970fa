/** Connects `@Role` and `@Service` to the recorder of `riven verify -- COMMAND`; see runtime/recording/recordCalls.ts. */

type Constructor = new (...args: unknown[]) => object;

export interface CallRecorder {
  /** Returns the class that replaces one whose calls are recorded. */
  recordClass(target: Constructor, name: string): Constructor | undefined;
  /** Wraps the application's methods of a service that runs as components, in place. */
  recordService(methods: object, name: string, args: readonly unknown[]): void;
  /** Runs code whose constructions and calls are not recorded. */
  without<T>(work: () => T): T;
}

/** A property of `process`, which Jest's sandbox copies, unlike the globals. */
export const CALL_RECORDER = Symbol.for("riven.callRecorder");

export function callRecorder(): CallRecorder | undefined {
  return (globalThis as { process?: { [CALL_RECORDER]?: CallRecorder } }).process?.[CALL_RECORDER];
}
