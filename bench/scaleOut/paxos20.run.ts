/** The paper's 20-machine configuration has four replicas. */
import { measuredPaxos } from "../../samples/paxos/bench.ts";

export default measuredPaxos(4);
