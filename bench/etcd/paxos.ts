/** Batched Multi-Paxos as a user would deploy it: a bundle, certificates, eight processes and `connect`. */
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { connect, initCluster, nodeOfProcess } from "../../runtime/index.ts";
import batched from "../../samples/paxos-batched/bench.ts";
import { Client, Proposer } from "../../samples/paxos-batched/protocol.ts";
import rewritten from "../../samples/paxos-batched/rewritten/index.ts";
import { compileForRuns } from "../../tools/build/compileForRuns.ts";
import { createBundle } from "../../tools/deploy/bundle.ts";
import { issueCertificates } from "../../tools/deploy/issueCertificates.ts";
import { planCluster } from "../../tools/deploy/planCluster.ts";
import { stopAll, VALUE, type Store } from "./store.ts";

const FIRST_PORT = 17_500;
const ATTEMPTS = 150;

export async function startPaxos(cwd: string): Promise<Store> {
  const system = { ...batched, schema: rewritten.schema };
  const cluster = planCluster({ system }, { target: "local", port: FIRST_PORT });
  compileForRuns("samples/paxos-batched");
  const { text } = await createBundle({
    modulePath: resolve("samples/paxos-batched/bench.ts"),
    rewrittenPath: resolve("samples/paxos-batched/rewritten/index.ts"),
    schema: system.schema,
    tsconfig: resolve("tsconfig.json"),
  });
  writeFileSync(join(cwd, "bundle.mjs"), text);
  writeFileSync(join(cwd, "riven.cluster.json"), JSON.stringify(cluster));
  await issueCertificates(cluster, { directory: cwd, clients: ["Client/bench"] });
  const servers = cluster.processes.map((one) => {
    const argv = ["bundle.mjs", "start", one.name, "--data", `data/${one.name}`, "--tls", nodeOfProcess(one)];
    return spawn(process.execPath, argv, { cwd, stdio: "ignore" });
  });
  try {
    const initialize = (): Promise<boolean> =>
      initCluster({ cluster, tls: join(cwd, "operator") }).then(Boolean, () => false);
    for (let attempt = 0; attempt < ATTEMPTS && !(await initialize()); attempt++) await elapse(200);
    const client = await connect(Client, { system, cluster, tls: join(cwd, "Client/bench") });
    const answered = new Set<number>();
    let [next, oldest, leader] = [0, 0, client.nodes(Proposer)[0] ?? ""];
    const put = async (key: string): Promise<void> => {
      const command = { sequence: next++, answered: oldest, operation: { kind: "put", key, value: VALUE } } as const;
      for (;;) {
        const options = { answers: ["replied", "redirected"], by: "sequence", resend: 3000 } as const;
        const answer = await client.call(Proposer, leader, "request", command, options);
        if (answer.kind === "replied") break;
        leader = answer.payload.leader ?? leader;
      }
      for (answered.add(command.sequence); answered.delete(oldest);) oldest++;
    };
    return { servers, put, close: () => client.close().then(() => stopAll(servers)) };
  } catch (error) {
    await stopAll(servers);
    throw error;
  }
}
