/** Connects `@Service` to the recorder of `riven verify -- COMMAND`; see runtime/recording/recordServices.ts. */

type Constructor = new (...args: unknown[]) => object;

/** Returns the class that replaces one whose calls are recorded. */
export type ServiceRecorder = (target: Constructor, name: string) => Constructor | undefined;

/** A property of `process`, which Jest's sandbox copies, unlike the globals. */
export const SERVICE_RECORDER = Symbol.for("riven.serviceRecorder");

export function serviceRecorder(): ServiceRecorder | undefined {
  return (globalThis as { process?: { [SERVICE_RECORDER]?: ServiceRecorder } }).process?.[SERVICE_RECORDER];
}
