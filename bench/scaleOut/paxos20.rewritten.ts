/**
 * Multi-Paxos on the 20 machines that the paper gives it: two proposers, one broadcaster and three collectors for each, three
 * acceptors with their coordinators, four replicas.
 */
import rewritten from "../../samples/paxos/rewritten/index.ts";
import type { RewrittenSystem } from "../../runtime/system/system.ts";
import { withPartitions } from "../../runtime/routing/withPartitions.ts";

const { Proposer: one, ...roles } = withPartitions(rewritten.routing, 1).roles;
const three = withPartitions(rewritten.routing, 3).roles["Proposer"];
if (one === undefined || three === undefined) throw new Error("Multi-Paxos has no proposers.");
const { collector } = three.components;
if (collector === undefined) throw new Error("The proposers of Multi-Paxos have no collector.");

const paxos20: RewrittenSystem = {
  components: rewritten.components,
  routing: { roles: { Proposer: { ...one, components: { ...one.components, collector } }, ...roles } },
};

export default paxos20;
