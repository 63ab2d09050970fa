/** Multi-Paxos on 32 machines. Each component has just enough partitions to stay below the leader's load. */
import type { RewrittenSystem } from "../../runtime/index.ts";
import rewritten from "../../samples/paxos/rewritten/index.ts";

const { roles } = rewritten.routing;
const proposer = roles["Proposer"];
const { broadcaster, collector } = proposer?.components ?? {};
if (proposer === undefined || broadcaster === undefined || collector === undefined)
  throw new Error("The proposers of Multi-Paxos lack a broadcaster or a collector.");

const components = {
  ...proposer.components,
  broadcaster: { ...broadcaster, partitions: 2 },
  collector: { ...collector, partitions: 4 },
};

export default {
  ...rewritten,
  routing: { ...rewritten.routing, roles: { ...roles, Proposer: { ...proposer, components } } },
} satisfies RewrittenSystem;
