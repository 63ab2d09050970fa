/** Runs inside a pod: uses Multi-Paxos until it reads a line, and prints its progress and then its history. */
import { connect } from "riven/runtime";
import { runWorker, Session, WORKLOADS } from "../faults/workloads.ts";

const { paxos } = WORKLOADS;
const access = { cluster: "/etc/riven/cluster/riven.cluster.json", tls: "/etc/riven/tls" };
const session = new Session();
process.stdin.on("data", () => (session.isOver = true));
const reporter = setInterval(() => console.log(JSON.stringify({ completed: session.completed })), 250);
await Promise.all(
  [1, 2, 3].map(async (n) => {
    const client = await connect(paxos.role, { ...paxos.program, ...access, id: `test~${String(n)}` });
    await runWorker(paxos, client, session);
    await client.close();
  }),
);
clearInterval(reporter);
console.log(JSON.stringify({ completed: session.completed, history: session.history }));
