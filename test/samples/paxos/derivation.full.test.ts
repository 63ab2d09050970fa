/** Checks that Riven derives the paper's hand-made rewrite of Multi-Paxos. */
import { deploy } from "../../../runtime/system/deploy.ts";
import { compiled } from "../describeSample.ts";
import { loadSample } from "../sampleNames.ts";

describe("samples/paxos", () => {
  it("is rewritten by the rules of the paper, and has an executor too", () => {
    const rules = compiled("paxos").rewrite.roles.flatMap(({ role, components }) =>
      components.map(({ name, proofs }) => [`${role}.${name}`, proofs.map(({ rule }) => rule)]),
    );
    expect(Object.fromEntries(rules)).toEqual({
      "Proposer.main": [],
      "Proposer.broadcaster": ["functional decoupling", "co-hashing"],
      "Proposer.collector": ["asymmetric decoupling", "dependencies"],
      "Acceptor.main": ["partial partitioning"],
      "Replica.main": [],
      "Replica.executor": ["state machine decoupling"],
    });
  });

  it.each([1, 3, 5])("takes 11 + 7n machines, with n = %d", async (partitions) => {
    const { system, rewritten } = await loadSample("paxos");
    const { instances } = deploy(system, { rewritten, clients: 1, partitions });
    expect(instances.filter(({ role }) => role !== "Client")).toHaveLength(11 + 7 * partitions);
    const before = deploy(system, { clients: 1 }).instances.filter(({ role }) => role !== "Client");
    expect(before).toHaveLength(8);
  });
});
