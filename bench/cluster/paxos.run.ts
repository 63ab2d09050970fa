/** Multi-Paxos with the benchmark clients and the sample's short election timeout. */
import { measuredPaxos } from "../../samples/paxos/bench.ts";

export default measuredPaxos(3, { patience: 300 });
