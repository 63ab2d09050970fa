/** Links a plain service as a bundler would: the application's part, and the program of its threads. */
import { EventEmitter } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { bundleModules } from "../../../plugin/link/link.ts";
import { linkWorker } from "../../../plugin/link/linkWorker.ts";
import { attachBuild, type BuiltServices, service as startService, stop } from "../../../runtime/entry/index.ts";
import type { ThreadTestJob } from "./job.ts";
import type { Subject } from "./runScenario.ts";

/** Each of its methods does nothing. With `then`, it would pass for a promise. */
const INERT_PORT = new Proxy({}, { get: (_, name) => (name === "then" ? undefined : () => Promise.resolve()) });

/** @param folder Receives the linked program. */
export async function loadSubject(
  { name, module: text, file }: ThreadTestJob,
  folder: string,
): Promise<{ readonly subject: Subject; readonly inputs: readonly string[] }> {
  const module = join(file, "../riven-service.mts");
  const overlay = { [module]: text };
  const outfile = join(folder, "application.mjs");
  const entry = `export { default } from ${JSON.stringify(module)};`;
  const [inputs, worker] = await Promise.all([
    bundleModules({ entry, outfile, overlay, tsconfig: undefined, sharesRiven: true, binding: "records" }),
    linkWorker({ roles: [file], rewritten: undefined, plain: { module, name } }, { outfile, overlay }),
  ]);
  const { default: built } = (await import(pathToFileURL(outfile).href)) as { readonly default: BuiltServices };
  const service = built.plain?.[name];
  if (service === undefined) throw new Error(`The linked program lacks ${name}.`);
  const role = service.role as new (...args: readonly unknown[]) => object;
  attachBuild([role], { services: built, program: gzipSync(worker.code).toString("base64") });
  const ports = Object.fromEntries(service.ports.map((port) => [port, () => INERT_PORT]));
  const start: Subject["start"] = async (args, threads, listener) => {
    const methods = await startService(role, { args, threads, ports, log: () => undefined });
    // The names of the events are not known, and an emitter has no listener for all.
    if (methods instanceof EventEmitter) methods.emit = (...event) => (listener(event), true);
    return { methods, stop: () => stop(methods) };
  };
  return { subject: { service, start }, inputs: inputs.filter((input) => input !== module) };
}
