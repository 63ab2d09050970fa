import { EventEmitter } from "node:events";
import { WORKERS, type Kind } from "./messages.ts";
import { Pool } from "./pool.ts";
import type { Listener } from "./socket.ts";
import { importWrapper, invoke, type Instance } from "./subject.ts";

export interface Target {
  call(method: string, args: readonly unknown[]): unknown;
  stop(): unknown;
}

/** Starts the wrapper of a subject in one of the three ways. */
export async function open(subject: string, kind: Kind, listener: Listener): Promise<Target> {
  if (kind === "pool") return new Pool(subject, listener);
  const Wrapper = await importWrapper(subject);
  const targetOf = (instance: Instance, stop: () => unknown): Target => {
    if (Wrapper.prototype instanceof EventEmitter) invoke(instance, "on", ["output", listener]);
    return { call: (method, args) => invoke(instance, method, args), stop };
  };
  if (kind === "plain") return targetOf(new Wrapper(), () => undefined);
  const { service, stop } = await import("riven/runtime");
  const running = await service(Wrapper as new () => object, { threads: WORKERS });
  return targetOf(running, () => stop(running));
}
