/** Checks every sample but voting, which has a file in `npm test`, and the rules by which each is rewritten. */
import { readFileSync } from "node:fs";
import type { Component } from "../../plugin/model/component.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { compiled, describeSample } from "./describeSample.ts";
import { SAMPLES } from "./sampleNames.ts";

for (const name of SAMPLES) if (name !== "voting") describeSample(name);

/** Returns the rules that produced a component, in order. */
function rulesOf(result: CompileResult, role: string, component: string): readonly string[] {
  const components: readonly Component[] = result.rewrite.roles.find((one) => one.role === role)?.components ?? [];
  return components.find(({ name }) => name === component)?.proofs.map(({ rule }) => rule) ?? [];
}

describe("the derived rewrite", () => {
  const INDEPENDENT = "mutually independent decoupling";
  const FUNCTIONAL = "functional decoupling";
  const MONOTONIC = "monotonic decoupling";
  const BY_KEY = "co-hashing";
  const BY_FUNCTION = "dependencies";
  const PARTLY = "partial partitioning";

  it("of two-phase commit matches the paper", () => {
    const result = compiled("twopc");
    expect(rulesOf(result, "Coordinator", "requester")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Coordinator", "committer")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Coordinator", "ender")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Participant", "voter")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Participant", "acker")).toEqual([INDEPENDENT, BY_KEY]);
  });

  it("of the key-value store matches the paper", () => {
    const result = compiled("kvs");
    expect(rulesOf(result, "Leader", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Leader", "broadcaster")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Leader", "collector")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Leader", "detector")).toEqual([MONOTONIC, BY_KEY]);
    expect(rulesOf(result, "Storage", "main")).toEqual([BY_FUNCTION]);
  });

  it("of each replicated set uses one rule", () => {
    expect(rulesOf(compiled("rset/mutually-independent"), "Leader", "collector")).toEqual([INDEPENDENT]);
    expect(rulesOf(compiled("rset/monotonic"), "Leader", "collector")).toEqual([MONOTONIC]);
    expect(rulesOf(compiled("rset/functional"), "Leader", "answerer")).toEqual([FUNCTIONAL]);
    expect(rulesOf(compiled("rset/co-hashing"), "Leader", "main")).toEqual([BY_KEY]);
    expect(rulesOf(compiled("rset/dependencies"), "Replica", "main")).toEqual([BY_FUNCTION]);
    expect(rulesOf(compiled("rset/partial"), "Replica", "main")).toEqual([PARTLY]);
  });

  it("of Raft partitions the state machine behind the log", () => {
    expect(rulesOf(compiled("raft"), "Server", "executor")).toEqual([
      "state machine decoupling",
      "ordered partitioning",
    ]);
  });

  it("of the Raft library partitions the stage that its listener calls", () => {
    expect(rulesOf(compiled("raft-library"), "Server", "executor")).toEqual([
      "stage decoupling",
      "ordered partitioning",
    ]);
  });

  it("of the textbook Paxos has proxy leaders, and an acceptor that escalates", () => {
    const result = compiled("paxos-textbook");
    expect(rulesOf(result, "Proposer", "proxy")).toEqual(["hand-off decoupling", BY_KEY]);
    expect(rulesOf(result, "Acceptor", "main")).toEqual(["borrowing"]);
  });

  it("of Viewstamped Replication has a broadcaster and a collector", () => {
    const result = compiled("viewstamped");
    expect(rulesOf(result, "Replica", "broadcaster")).toEqual([FUNCTIONAL]);
    expect(rulesOf(result, "Replica", "collector")).toEqual([INDEPENDENT]);
  });

  it("of Viewstamped Replication could also have an executor", () => {
    const plan = readFileSync("samples/viewstamped/riven.plan.ts", "utf8");
    const files = {
      "protocol.ts": readFileSync("samples/viewstamped/protocol.ts", "utf8"),
      "riven.plan.ts": plan.replace("plan(Replica, {", '$& executor: { moves: ["store", "results"] },'),
    };
    const result = compileProject(openInMemory(files), { emit: false });
    expect(result.diagnostics).toEqual([]);
    expect(rulesOf(result, "Replica", "executor")).toEqual(["state machine decoupling"]);
  });

  it("of the lock server partitions by lock and decouples the announcements", () => {
    const result = compiled("lock-server");
    expect(rulesOf(result, "LockServer", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "LockServer", "announcer")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Store", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Directory", "main")).toEqual([BY_KEY]);
  });

  it("of the shopping cart partitions by cart and decouples the fan-outs", () => {
    const result = compiled("crdt-cart");
    expect(rulesOf(result, "Replica", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Replica", "herald")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Till", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Till", "closer")).toEqual([FUNCTIONAL, BY_KEY]);
  });
});
