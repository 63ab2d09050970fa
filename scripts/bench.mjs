import { dispatch, tsx } from "./lib/commands.mjs";

const BUILD = ["scripts/build.mjs"];

dispatch(
  `Usage: npm run bench -- <name>... [options]

Benchmarks print a table and write it to bench/results. docs/internals/benchmarks.md describes the method.`,
  {
    speedup: {
      about:
        "protocols beside hand-written leaders; takes voting, twopc, paper-paxos or paxos, and --quick, --save, --tls, " +
        "--in-flight <n>, --partitions <n>, --rounds <n>, --against <checkout>, --render",
      command: ["--import", "tsx", "--import", "./plugin/loader/register.ts", "bench/speedup.ts"],
      takesNames: true,
    },
    threads: {
      about: "a service beside the plain class and Piscina; takes --quick, or --sizes <µs,...>, --rounds <n>, --render",
      before: [BUILD],
      command: tsx("bench/threads/main.ts"),
    },
    payloads: {
      about: "CPU time to send large values to a service's thread and back, relative to structured clone",
      before: [BUILD],
      command: tsx("bench/threads/payloads/main.ts"),
    },
    search: {
      about: "samples/search beside its plain class and Piscina, for direct calls and over HTTP",
      before: [BUILD],
      command: tsx("bench/search/main.ts"),
    },
    game: {
      about: "samples/game beside its plain class and node:cluster, over WebSockets",
      before: [BUILD],
      command: tsx("bench/game/main.ts"),
    },
    public: {
      about:
        "four packages from npm as services, beside their plain classes and a pool; takes json, yjs, pokemon or orders, " +
        "and --quick, --project <folder>, --prepare",
      before: [BUILD],
      command: tsx("bench/public/main.ts"),
      takesNames: true,
    },
    "in-place": {
      about: "samples/bft with Ahead, beside its plain code and a Piscina pool that keeps the order",
      before: [BUILD],
      command: tsx("bench/inPlace/main.ts"),
    },
    call: {
      about:
        "CPU time of one call behind Riven, a bare socket and Fastify; takes Limiter, LayeredLimiter or ExpiringLimiter",
      command: tsx("bench/call/main.ts"),
      takesNames: true,
    },
    volatile: {
      about: "scans of volatile entries in a service and in the plain class",
      before: [BUILD],
      command: tsx("bench/volatile/main.ts"),
    },
    analysis: {
      about: "growth of the analysis with branches, the depth of calls and the number of handlers",
      command: tsx("bench/analysisTime.ts"),
    },
    cluster: {
      about: "latency of connect(), overload and failover; takes idle, overload or failover",
      command: tsx("bench/cluster.ts"),
    },
    codec: {
      about: "CPU time to encode and decode payloads, relative to structuredClone",
      command: tsx("bench/codec.ts"),
    },
    durable: {
      about: "durable calls to a service and to node:sqlite",
      before: [BUILD],
      command: tsx("bench/durable/main.ts"),
    },
    editor: {
      about:
        "completions and diagnostics in tsserver, with and without the plugin; takes protocol names and --rounds <n>",
      before: [BUILD],
      command: tsx("bench/editorLatency.ts"),
      takesNames: true,
    },
    escalation: {
      about:
        "what fences cost a sender, and the share of loans at which partitioning stops paying; takes fences or capacity",
      command: tsx("bench/escalation/main.ts"),
      takesNames: true,
    },
    etcd: {
      about: "durable puts of batched Multi-Paxos and of etcd; needs the etcd program",
      command: tsx("bench/etcd/main.ts"),
    },
    freezing: {
      about: "CPU time of requests to durable entries, with and without frozen data",
      command: tsx("bench/freezing/main.ts"),
    },
    latency: {
      about: "CPU time of check, build, explain and plan, relative to tsc; takes parts of the rows' names",
      before: [BUILD],
      command: tsx("bench/latency.ts"),
      takesNames: true,
    },
    loans: {
      about: "the CPU time and the syncs of a loan, and the time to copy a collection",
      command: tsx("bench/loans.ts"),
    },
    playground: {
      about: "the time until the playground's first diagnostic, and its size with gzip; needs Chromium",
      command: tsx("bench/playground.ts"),
    },
    restart: {
      about: "peak memory, smallest heap and time of a service's restart with a million durable keys",
      before: [BUILD],
      command: tsx("bench/restart/main.ts"),
    },
    snapshot: {
      about: "waits during a snapshot of a million durable rows, and their recovery beside JSON.parse",
      command: tsx("bench/snapshot/main.ts"),
    },
    prices: {
      about: "measures and fits the optimizer's prices, and writes the file that it reads",
      before: [BUILD],
      command: tsx("bench/prices/main.ts"),
    },
  },
);
