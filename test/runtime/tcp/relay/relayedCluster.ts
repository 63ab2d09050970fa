import { join } from "node:path";
import { identityOf, type Program } from "../../../../runtime/index.ts";
import { writeCertificate } from "../../../../tools/cluster/deploy/certificates.ts";
import type { PlanOptions } from "../../../../tools/cluster/deploy/planCluster.ts";
import { serveRelay } from "../../../../tools/cluster/process/processCommands.ts";
import { freePort, LocalCluster } from "../process/localCluster.ts";
import { until } from "../transport/network.ts";

export interface RelayedCluster {
  readonly port: number;
  stop(): Promise<void>;
}

/** Runs a cluster inside this process, and a relay for the clients that `options` lists. */
export async function startRelayed(
  program: Program,
  options: PlanOptions & { readonly clients: readonly string[] },
): Promise<RelayedCluster> {
  const cluster = await LocalCluster.plan(program, options);
  await cluster.up();
  const identities = Object.entries(cluster.file.clients).flatMap(([role, ids]) =>
    ids === "any" ? [] : ids.map((id) => identityOf({ role, id })),
  );
  const tls = join(cluster.root, "relay");
  await writeCertificate(cluster.authority, identities, tls);
  const port = await freePort();
  const lines: string[] = [];
  let interrupt: (value?: unknown) => void;
  const relay = { ...program, cluster: cluster.path, tls, port, clients: 1, log: (line: string) => lines.push(line) };
  const ended = serveRelay(relay, new Promise((resolve) => (interrupt = resolve)));
  await Promise.race([ended, until(() => lines.some((line) => line.includes("is listening")))]);
  return {
    port,
    stop: async () => {
      interrupt();
      await ended;
      await cluster.close();
    },
  };
}
