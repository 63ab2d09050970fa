import { dispatch, tsx } from "./lib/commands.mjs";

const BUILD = ["scripts/build.mjs"];

dispatch(
  `Usage: npm run bench -- <name>... [options]

Benchmarks print a table and write it to bench/results. docs/internals/benchmarks.md describes the method.`,
  {
    all: {
      about: "throughput of every sample before and after rewriting (overnight); takes sample names and --pairs <n>",
      command: tsx("bench/scaleOut.ts", "all"),
      takesNames: true,
    },
    short: {
      about: "a ten-minute subset of `all`, written to riven-bench",
      command: tsx("bench/scaleOut.ts", "short"),
      takesNames: true,
    },
    report: { about: "regenerates the result pages from the result files", command: tsx("bench/report.ts") },
    analysis: {
      about: "growth of the analysis with branches and with the depth of calls",
      command: tsx("bench/analysisTime.ts"),
    },
    cluster: {
      about: "cost of TLS, latency of connect(), overload and failover; takes tls, idle, overload or failover",
      command: tsx("bench/cluster.ts"),
    },
    codec: { about: "encoding and decoding of messages", command: tsx("bench/codec.ts") },
    commit: { about: "durable writes with group commit", command: tsx("bench/groupCommit.ts") },
    continuations: {
      about: "cost of await, timers and @Ask; takes a commit with which to compare synchronous protocols",
      command: tsx("bench/continuations.ts"),
    },
    coordination: { about: "handlers that run on all partitions", command: tsx("bench/coordinationCost.ts") },
    editor: {
      about:
        "completions and diagnostics in tsserver, with and without the plugin; takes protocol names and --rounds <n>",
      before: [BUILD],
      command: tsx("bench/editorLatency.ts"),
      takesNames: true,
    },
    etcd: {
      about: "durable puts of batched Multi-Paxos and of etcd; needs the etcd program",
      command: tsx("bench/etcd/main.ts"),
    },
    "model-checking": { about: "speed and memory of the model checker", command: tsx("bench/modelChecking.ts") },
    hop: { about: "a forward over each kind of channel", command: tsx("bench/channelHop.ts") },
    latency: {
      about: "CPU time of check, build, explain and plan, relative to tsc; takes parts of the rows' names",
      before: [BUILD],
      command: tsx("bench/latency.ts"),
      takesNames: true,
    },
    leader: {
      about: "unavailability of Multi-Paxos after its leader is killed",
      command: tsx("bench/leaderChange.ts"),
    },
    linearizability: { about: "speed of the linearizability checker", command: tsx("bench/linearizability.ts") },
    messages: {
      about: "CPU time per message, compared with a hand-written loop",
      command: tsx("bench/messageCost.ts"),
    },
    optimizer: {
      about: "the optimizer's targets: its plans, its errors and its time; takes target numbers and --quick",
      command: tsx("bench/optimizer/main.ts"),
    },
    ownership: { about: "cost of the run-time ownership check", command: tsx("bench/ownershipCost.ts") },
    paxos: { about: "Multi-Paxos compared with a hand-written version", command: tsx("bench/handWrittenPaxos.ts") },
    prices: {
      about: "fits the optimizer's prices to the stored results of `all`",
      command: tsx("bench/optimizer/prices.ts"),
    },
    replay: {
      about:
        "CPU time per command of each component, replayed alone; takes samples/paxos, samples/paxos-batched or samples/pbft",
      command: tsx("bench/optimizer/replay.ts"),
    },
    routing: { about: "cost of choosing the partition of a message", command: tsx("bench/routingCost.ts") },
    speed: {
      about: "CPU time per command of Multi-Paxos and PBFT, side by side; takes ordering, compiled, batched or pbft",
      command: tsx("bench/speed/main.ts"),
    },
    verification: { about: "speed of the simulator and the verifier", command: tsx("bench/verification.ts") },
  },
);
