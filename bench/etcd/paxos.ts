/** Batched Multi-Paxos as a user would deploy it: a bundle, certificates, eight processes and `connect`. */
import { connect } from "../../runtime/index.ts";
import { Client, Proposer } from "../../samples/paxos/protocol.ts";
import rewritten from "../../samples/paxos/rewritten/index.ts";
import { startLocalCluster, stopAll } from "../localCluster.ts";
import batched from "./batched.ts";
import { VALUE, type Store } from "./store.ts";

const FIRST_PORT = 17_500;

export async function startPaxos(cwd: string): Promise<Store> {
  const system = { ...batched, schema: rewritten.schema };
  const { access, servers } = await startLocalCluster({
    ...{
      folder: "samples/paxos",
      module: "../../bench/etcd/batched.ts",
      program: { system },
      schema: rewritten.schema,
    },
    ...{ cwd, firstPort: FIRST_PORT, client: "Client/bench" },
  });
  try {
    const client = await connect(Client, { system, ...access });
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
