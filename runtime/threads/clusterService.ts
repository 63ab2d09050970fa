/** Connects to a cluster that runs a class with `@Service`. */
import { setTimeout as elapse } from "node:timers/promises";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import type { Program } from "../system/membership.ts";
import type { NodeClass } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { connect } from "../tcp/process/connect.ts";
import { loadBuiltServices } from "./builtServices.ts";
import type { ApplicationClient } from "../client/client.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import type { ClusterOptions } from "./serviceOptions.ts";
import { APPLICATION, asRewrite, callsOf } from "./serviceClient.ts";
import { methodsOf, nameOfService } from "./serviceMethods.ts";

export async function connectToService<R extends object>(
  role: NodeClass,
  options: ClusterOptions,
): Promise<RunningService<R>> {
  const name = nameOfService(role);
  const rewritten = asRewrite(await loadBuiltServices(role));
  const roles = (rewritten.roles as readonly NodeClass[]).map((own) => ({ role: own, ids: defaultIds(own.name, 1) }));
  const program: Program = { system: { name, roles }, rewritten };
  const client = (await connect(APPLICATION, { ...options, ...program })) as ApplicationClient<object>;
  let onStopped: (closing: Promise<void>) => void;
  const stopped = new Promise<void>((resolve) => (onStopped = resolve));
  const stop = (): Promise<void> => {
    const patience = elapse(DRAIN_MILLISECONDS, undefined, { ref: false });
    onStopped(Promise.race([client.settled(), patience]).then(() => client.close()));
    return stopped;
  };
  return createHandle<R>(methodsOf(role, callsOf(role, client, undefined)), { stop, stopped });
}
