/**
 * The paper's 20-machine configuration of Multi-Paxos: two proposers with one broadcaster and three collectors each,
 * three acceptors with their coordinators, and four replicas.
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
