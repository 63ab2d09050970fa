/**
 * Runs the visitor's code without the network and without the site's storage, on a host that sends no headers.
 *
 * A sandboxed frame has an opaque origin, and a worker that it creates from a blob inherits that origin and the frame's
 * content security policy. The frame itself runs only the script below. A worker cannot navigate or use WebRTC, which
 * no policy would prevent.
 */
import { EngineError, type RequestOptions } from "./api.ts";
import type { SandboxJob } from "./messages.ts";

const POLICY = "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:";

const FRAME = `<!doctype html>
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<script>
  onmessage = ({ source, data: { script, job }, ports: [port] }) => {
    if (source !== parent) return;
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })));
    worker.onmessage = ({ data }) => port.postMessage(typeof data === "object" ? null : data);
    worker.onerror = (event) => {
      event.preventDefault();
      port.postMessage(new Error(event.message ?? "The browser could not start it."));
    };
    worker.postMessage(job);
  };
</script>`;

/** The visitor's code can forge signs of life, so their number and the total time are limited too. */
const [MAX_MESSAGES, MAX_MINUTES] = [2000, 5];

/**
 * Returns the text that the worker posts, which is untrusted.
 *
 * @param seconds The time for which the worker may be silent.
 */
export function runInSandbox(
  script: string,
  job: SandboxJob,
  seconds: number,
  { signal, onProgress }: RequestOptions,
): Promise<string> {
  signal?.throwIfAborted();
  const frame = Object.assign(document.createElement("iframe"), { hidden: true, srcdoc: FRAME });
  frame.sandbox.add("allow-scripts");
  const { port1: port, port2: framePort } = new MessageChannel();
  const timers = { total: 0, silence: 0 };
  let messages = 0;
  return new Promise<string>((resolve, reject) => {
    const stopAfter = (limit: number, reason: string): number =>
      window.setTimeout(() => reject(new EngineError("timeout", `The run was stopped: ${reason}.`)), limit * 1000);
    timers.total = stopAfter(MAX_MINUTES * 60, `it did not end within ${String(MAX_MINUTES)} minutes`);
    port.onmessage = ({ data }: MessageEvent<unknown>): void => {
      if (typeof data === "string") return resolve(data);
      if (typeof data !== "number" || ++messages > MAX_MESSAGES) {
        const cause = data instanceof Error ? data.message : "It sent an unexpected message.";
        return reject(new EngineError("crash", `The verifier failed. ${cause}`));
      }
      const suspect = data === 0 ? "a module or a constructor" : "a handler";
      clearTimeout(timers.silence);
      timers.silence = stopAfter(
        seconds,
        `${suspect} ran for ${String(seconds)} seconds, and may be in an endless loop`,
      );
      onProgress?.(data === 0 ? "Starting the protocol" : `Simulating: ${data.toLocaleString("en")} activations`);
    };
    signal?.addEventListener("abort", () => reject(new EngineError("cancelled", "The run was cancelled.")));
    frame.onload = () => frame.contentWindow?.postMessage({ script, job }, "*", [framePort]);
    document.body.append(frame);
  }).finally(() => {
    for (const timer of Object.values(timers)) clearTimeout(timer);
    port.close();
    // The browser terminates a worker with the document that owns it.
    frame.remove();
  });
}
