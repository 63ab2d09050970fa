/** Multi-Paxos with up to 32 commands in a slot. */
import { measuredPaxos } from "../../samples/paxos/bench.ts";

export default measuredPaxos(3, { batch: 32 });
