/** Tests the rendering of run and verification results, using constructed data. */
import { renderRun } from "../../../tools/cli/run/renderRun.ts";
import { renderVerification, renderViolation } from "../../../tools/cli/verify/renderVerification.ts";
import { coloursFor } from "../../../plugin/diagnostics/renderText.ts";
import type { Coverage } from "../../../tools/verify/index.ts";
import type { ProcessResult, RunResult } from "../../../tools/cluster/load/runResult.ts";

const plain = coloursFor(false);

const process = (name: string, cpu: number, overrides: Partial<ProcessResult> = {}): ProcessResult => ({
  name,
  kind: "protocol",
  seconds: 1,
  cpuMicroseconds: cpu * 1000,
  cpuMicrosecondsPerCommand: cpu,
  activations: 2000,
  failures: 0,
  deadLetters: 0,
  dropped: 0,
  messages: 1234,
  writes: 100,
  messagesPerWrite: 12.34,
  ...overrides,
});

const run = (rewritten: boolean, processes: readonly ProcessResult[]): RunResult => {
  const [busiest = process("none", 1)] = processes;
  return {
    system: "echo",
    transport: "tcp",
    rewritten,
    validated: true,
    version: "v",
    protocolProcesses: processes.length,
    topology: [{ component: "Server.main", instances: processes.length }],
    load: { clients: 2, inflight: 8 },
    seconds: 1,
    commands: 1000,
    commandsPerSecond: 1000,
    latency: { p50Microseconds: 1500, p99Microseconds: 20_000, maxMicroseconds: 50_000 },
    processes,
    longestPauseSeconds: 0.01,
    busiest: { name: busiest.name, cpuMicrosecondsPerCommand: busiest.cpuMicrosecondsPerCommand },
  };
};

test("renders a run with failures and undelivered messages", () => {
  const failing = process("Server/b#main.0", 5, { failures: 1, deadLetters: 2, dropped: 3 });
  expect(renderRun(run(false, [process("Server/a#main.0", 10), failing]), plain))
    .toBe(`echo, as written, tcp: Server.main x 2
load       2 clients x 8 in flight, 1.0 s
commands   1000 per second
latency    p50 1.50 ms, p99 20.00 ms
CPU        10.0 µs per command in Server/a#main.0
errors     6 failures, dead letters and dropped messages

process           CPU µs per command   activations   messages per write
Server/a#main.0                 10.0          2000                 12.3
Server/b#main.0                  5.0          2000                 12.3
Server/b#main.0: 1 activation failed
Server/b#main.0: 2 messages had no recipient
Server/b#main.0: 3 messages dropped`);
});

const coverage: Coverage = {
  runs: 3,
  steps: 60,
  unfinishedRuns: 0,
  idleRuns: 1,
  activations: 20,
  conflictingActivations: 6,
  issuedOperations: 8,
  completedOperations: 7,
  forwards: 1,
  channels: {
    once: 1,
    ordered: 0,
    acknowledged: 0,
    stalled: 0,
    held: 0,
    parked: 0,
    predicted: 0,
    unpredicted: 0,
  },
  coordination: { begun: 0, decided: 0, overlapping: 0, repeated: 0, stopped: 0, merged: 0 },
  witnessRuns: 0,
  distinctTraces: 3,
  writingRuns: 2,
  instancesTouched: 2,
  instances: 4,
  losses: 0,
  crashes: 0,
  restarts: 0,
  replacements: 0,
  tornWrites: 0,
  slowSyncs: 0,
  networkPartitions: 0,
  omissions: 0,
};

const reach = { unreachedHandlers: [], unreachedForwards: [], unreachedPartitions: [], handlers: [] };
const complete = { workloads: [], runs: 2, steps: 60, unfinishedRuns: 0, reach, caveats: [], further: [] };

test("reports a partial verification if a forward never ran", () => {
  const gaps = { ...complete, reach: { ...reach, unreachedForwards: ["Echo.pingPong"] } };
  const text = renderVerification({ ...gaps, coverage }, "echo", plain);
  expect(text).toMatch(/^partly verified echo[^]*No run reached 1 forward: Echo.pingPong.$/);
});

test.each([
  ["ended early", { endedEarly: true }],
  ["stopped an activation", { caveats: [{ kind: "runaway", handler: "Echo.ping", summary: "ping()", seed: 1 }] }],
  ["abandoned a run", { unfinishedRuns: 1 }],
  ["rejected an input", { reach: { ...reach, rejected: { messages: 1, example: "ping()" } } }],
] as const)("reports a partial verification if it %s", (_, gap) => {
  const passed = { ...complete, coverage, ...gap } as const;
  expect(renderVerification(passed, "echo", plain)).toMatch(/^partly verified echo/);
});

test("renders a successful verification with its coverage", () => {
  expect(renderVerification({ ...complete, coverage }, "echo", plain)).toBe(
    `verified echo: the rewritten system refined the original in 2 runs.
  7 of 8 operations completed
  the others were not awaited, met an injected fault, or get no reply from the original either
  20 activations, 6 of them conflicting
  1 forward between components
  2 of 4 instances of rewritten roles exercised
  3 distinct traces
  1 idle run not counted`,
  );
});

test("renders the coverage of coordination between partitions", () => {
  const coordination = { begun: 5, decided: 4, overlapping: 2, repeated: 1, stopped: 3, merged: 6 };
  const verification = { coverage: { ...coverage, coordination } } as const;
  expect(renderVerification({ ...complete, ...verification }, "echo", plain)).toContain(`
  4 of 5 coordination rounds decided, 2 overlapping, 1 retransmitted after a crash
  3 messages waited at a frozen partition, 6 merged from partition outputs
`);
});

test("renders the coverage of channels", () => {
  const channels = {
    once: 1,
    ordered: 2,
    acknowledged: 3,
    stalled: 4,
    held: 5,
    parked: 6,
    predicted: 0,
    unpredicted: 0,
  };
  const verification = {
    coverage: { ...coverage, channels, witnessRuns: 2 },
  } as const;
  expect(renderVerification({ ...complete, ...verification }, "echo", plain)).toContain(`
  1 forward between components
  channels: 2 ordered, 3 acknowledged; 4 stalled at a barrier
  5 messages held until a forward was acknowledged, 6 parked
  2 runs needed a witness that reorders commutative activations
`);
});

test("renders a violation with the command that reproduces it", () => {
  const violation = {
    kind: "cycle",
    seed: 17,
    runs: 17,
    headline: { seen: "client-1 received `a()`", inOriginal: "the original sends `b()`" },
    summary: "A comes before itself.",
    trace: ["A before B", "B before A"],
  } as const;
  expect(renderViolation(violation, "", "riven verify samples/echo", plain))
    .toBe(`counterexample: client-1 received \`a()\`; the original sends \`b()\`
cycle in the run of seed 17: A comes before itself.
  1. A before B
  2. B before A

To reproduce: riven verify samples/echo --seed 17`);
});

test("does not count runs that miss quiescence as a verification", () => {
  const cutOff = { ...coverage, unfinishedRuns: 1 };
  const text = renderVerification({ ...complete, unfinishedRuns: 1, coverage: cutOff }, "echo", plain);
  expect(text).toMatch(/^not verified echo: 1 run did not reach quiescence/);
});

test("does not count runs without a completed operation as a verification", () => {
  const text = renderVerification({ ...complete, runs: 0, coverage }, "echo", plain);
  expect(text).toMatch(/^not verified echo: no run completed an operation/);
});
