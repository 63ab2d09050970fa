/**
 * Measures a forward between components over each kind of channel, compared with a message to another role, between two
 * processes over TCP loopback. `npm run bench -- hop` prints the table and writes bench/results/channel-hop.json.
 *
 * The cost of a hop is the difference in CPU time and latency between a round trip with a forward and one without. The
 * variants alternate, so that machine noise affects all of them.
 */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as elapse } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { FromEnd, Reading, ToEnd } from "./channelHop/end.ts";
import { VARIANTS, type Variant } from "./channelHop/hopSystem.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";

const IN_FLIGHT = (process.env["BENCH_IN_FLIGHT"] ?? "1,64,512").split(",").map(Number);
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 7);
const WARM_UP_MILLISECONDS = 150;
const WINDOW_MILLISECONDS = 500;

interface Sample {
  readonly variant: Variant;
  readonly inFlight: number;
  readonly roundTripsPerSecond: number;
  /** CPU microseconds of both processes for each round trip. */
  readonly cpuMicroseconds: number;
  /** The mean round-trip time, by Little's law. */
  readonly latencyMicroseconds: number;
}

class End {
  readonly #child: ChildProcess;

  constructor(position: "front" | "back") {
    const program = fileURLToPath(new URL("./channelHop/end.ts", import.meta.url));
    this.#child = fork(program, [position], { execArgv: ["--import", "tsx"] });
  }

  send(message: ToEnd): void {
    this.#child.send(message);
  }

  async receive(): Promise<FromEnd> {
    const [message] = (await once(this.#child, "message")) as [FromEnd];
    return message;
  }

  async read(): Promise<Reading> {
    const answer = this.receive();
    this.send({ kind: "read" });
    const reading = await answer;
    if (reading.kind !== "reading") throw new Error(`Expected a reading, but received ${reading.kind}.`);
    return reading;
  }

  disconnect(): void {
    this.#child.disconnect();
  }
}

async function connect(front: End, back: End): Promise<void> {
  const [atFront, atBack] = await Promise.all([front.receive(), back.receive()]);
  if (atFront.kind !== "listening" || atBack.kind !== "listening") throw new Error("The processes are not listening.");
  const connected = [front.receive(), back.receive()];
  front.send({ kind: "connect", port: atBack.port });
  back.send({ kind: "connect", port: atFront.port });
  await Promise.all(connected);
}

async function measure(front: End, back: End, variant: Variant, inFlight: number): Promise<Sample> {
  back.send({ kind: "serve", count: inFlight, variant });
  await elapse(WARM_UP_MILLISECONDS);
  const before = await Promise.all([back.read(), front.read()]);
  await elapse(WINDOW_MILLISECONDS);
  const after = await Promise.all([back.read(), front.read()]);
  back.send({ kind: "drop" });
  await elapse(50);
  const roundTrips = after[0].answered - before[0].answered;
  const milliseconds = after[0].milliseconds - before[0].milliseconds;
  const cpu = (end: 0 | 1): number => after[end].cpuMicroseconds - before[end].cpuMicroseconds;
  return {
    variant,
    inFlight,
    roundTripsPerSecond: (1000 * roundTrips) / milliseconds,
    cpuMicroseconds: (cpu(0) + cpu(1)) / roundTrips,
    latencyMicroseconds: (1000 * milliseconds * inFlight) / roundTrips,
  };
}

interface Row {
  readonly inFlight: number;
  readonly variant: Variant;
  readonly roundTripsPerSecond: number;
  /** The median difference from the adjacent window without a hop. */
  readonly cpuMicroseconds: number;
  readonly addedLatencyMicroseconds: number;
}

function summarise(samples: readonly Sample[], inFlight: number, variant: Variant): Row {
  const of = (target: Variant): Sample[] =>
    samples.filter((sample) => sample.variant === target && sample.inFlight === inFlight);
  const without = of("nothing");
  const more = (metric: "cpuMicroseconds" | "latencyMicroseconds"): number =>
    median(of(variant).map((sample, round) => sample[metric] - (without[round]?.[metric] ?? Number.NaN)));
  return {
    inFlight,
    variant,
    roundTripsPerSecond: Math.round(median(of(variant).map((sample) => sample.roundTripsPerSecond))),
    cpuMicroseconds: more("cpuMicroseconds"),
    addedLatencyMicroseconds: more("latencyMicroseconds"),
  };
}

function printTable(rows: readonly Row[]): string {
  const header = ["in flight", "hop", "round trips/s", "µs CPU of the hop", "µs added latency"];
  const cells = rows.map((row) => [
    String(row.inFlight),
    row.variant,
    String(row.roundTripsPerSecond),
    row.cpuMicroseconds.toFixed(2),
    row.addedLatencyMicroseconds.toFixed(1),
  ]);
  const widths = header.map((title, column) => Math.max(title.length, ...cells.map((row) => row[column]?.length ?? 0)));
  return [header, ...cells]
    .map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join("  "))
    .join("\n");
}

const [front, back] = [new End("front"), new End("back")];
const samples: Sample[] = [];
try {
  await connect(front, back);
  for (const variant of VARIANTS) await measure(front, back, variant, 64); // JIT warm-up
  for (let round = 0; round < ROUNDS; round++) {
    for (const inFlight of IN_FLIGHT) {
      for (const variant of VARIANTS) samples.push(await measure(front, back, variant, inFlight));
    }
  }
} finally {
  front.disconnect();
  back.disconnect();
}
const rows = IN_FLIGHT.flatMap((inFlight) => VARIANTS.map((variant) => summarise(samples, inFlight, variant)));
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "cost of a hop inside a node over TCP loopback, two processes",
  ...describeMachine("npm run bench -- hop"),
  rounds: ROUNDS,
  windowMilliseconds: WINDOW_MILLISECONDS,
  rows,
  samples,
};
writeFileSync(new URL("channel-hop.json", folder), `${JSON.stringify(result, null, 2)}\n`);
process.stdout.write(`${printTable(rows)}\n`);
