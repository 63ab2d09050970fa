/** Connects `@Role` and `@Service` to the recorder of `riven verify -- COMMAND`; see runtime/recording/recordCalls.ts. */

type Constructor = new (...args: unknown[]) => object;

/** Returns the class that replaces one whose calls are recorded. */
export type CallRecorder = (target: Constructor, name: string) => Constructor | undefined;

/** A property of `process`, which Jest's sandbox copies, unlike the globals. */
export const CALL_RECORDER = Symbol.for("riven.callRecorder");

export function callRecorder(): CallRecorder | undefined {
  return (globalThis as { process?: { [CALL_RECORDER]?: CallRecorder } }).process?.[CALL_RECORDER];
}
