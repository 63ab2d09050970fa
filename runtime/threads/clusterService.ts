/** Connects to a cluster that runs a class with `@Service`. */
import { setTimeout as elapse } from "node:timers/promises";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import type { Program } from "../system/membership.ts";
import type { NodeClass } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { connect } from "../tcp/process/connect.ts";
import { loadBuiltServices } from "./builtServices.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import type { ClusterOptions } from "./serviceOptions.ts";
import { APPLICATION, nameOfService, asRewrite, methodsOf } from "./serviceMethods.ts";

export async function connectToService<R extends object>(
  role: NodeClass,
  options: ClusterOptions,
): Promise<RunningService<R>> {
  const name = nameOfService(role);
  const rewritten = asRewrite(await loadBuiltServices(role));
  const roles = (rewritten.roles as readonly NodeClass[]).map((own) => ({ role: own, ids: defaultIds(own.name, 1) }));
  const program: Program = { system: { name, roles }, rewritten };
  const client = await connect(APPLICATION, { ...options, ...program });
  const pending = new Set<Promise<unknown>>();
  const tracked = Object.entries(methodsOf(role, client, undefined)).map(([method, call]) => {
    const track = (...values: readonly unknown[]): Promise<unknown> => {
      const result = call(...values).finally(() => pending.delete(result));
      pending.add(result);
      return result;
    };
    return [method, track] as const;
  });
  let onStopped: (closing: Promise<void>) => void;
  const stopped = new Promise<void>((resolve) => (onStopped = resolve));
  const stop = (): Promise<void> => {
    const patience = elapse(DRAIN_MILLISECONDS, undefined, { ref: false });
    onStopped(Promise.race([Promise.allSettled(pending), patience]).then(() => client.close()));
    return stopped;
  };
  return createHandle<R>(Object.fromEntries(tracked), { stop, stopped });
}
