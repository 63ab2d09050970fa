/**
 * Measures the cost of choosing a partition. A client (`client`) or a handler (`inside`) sends the same message to a
 * component with five partitions, with and without a key. The measurement ends at the transport. `npm run bench --
 * routing` prints the table and writes bench/results/routing-cost.json.
 *
 * The variants alternate in one process, so that machine noise affects all of them.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { encodePayload } from "../runtime/wire/codec/payloadEncoder.ts";
import { deploy } from "../runtime/system/deployment.ts";
import { ComponentHost } from "../runtime/host/componentHost.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import {
  createParcel,
  rewrittenRouted,
  routedSystem,
  Sender,
  VARIANTS,
  type Variant,
} from "./routingCost/routedSystem.ts";
import { median } from "../tools/bench/statistics.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 21);
const MESSAGES = 40_000;
const POSITIONS = ["client", "inside"] as const;
type Position = (typeof POSITIONS)[number];

interface Sample {
  readonly position: Position;
  readonly variant: Variant;
  /** CPU time per message. */
  readonly nanoseconds: number;
}

const deployment = deploy(routedSystem, { rewritten: rewrittenRouted });
/** Message counts by handler and partition. */
const taken = new Map<string, number>();

function createHost(role: string): ComponentHost {
  const instance = deployment.instances.find((one) => one.role === role);
  if (instance === undefined) throw new Error(`There is no ${role}.`);
  return new ComponentHost({
    deployment,
    instance,
    emit: (messages) => {
      for (const { handler, destination } of messages) {
        const name = `${handler} ${String(destination.partition)}`;
        taken.set(name, (taken.get(name) ?? 0) + 1);
      }
    },
    onFailure: ({ error }) => {
      throw error;
    },
    onDeadLetter: ({ reason }) => {
      throw new Error(reason);
    },
  });
}

const client = createHost("Client");
const runner = createHost("Runner");
const [from] = deployment.roles.get("Client")?.nodes ?? [];
if (from === undefined) throw new Error("There is no client.");
const sender = from;

const send: Readonly<Record<Position, (variant: Variant) => void>> = {
  client: (variant) => {
    Sender.variant = variant;
    for (let n = 0; n < MESSAGES; n++) client.request(n);
  },
  inside: (variant) => {
    for (const payload of errands(variant)) runner.deliver({ handler: "run", from: sender, payload });
  },
};

const encoded = new Map<Variant, readonly Uint8Array[]>();

function errands(variant: Variant): readonly Uint8Array[] {
  const known = encoded.get(variant);
  if (known !== undefined) return known;
  const made = Array.from({ length: MESSAGES }, (_, n) => encodePayload({ variant, parcel: createParcel(n) }));
  encoded.set(variant, made);
  return made;
}

function measure(position: Position, variant: Variant): Sample {
  const before = process.cpuUsage();
  send[position](variant);
  const { user, system } = process.cpuUsage(before);
  return { position, variant, nanoseconds: (1000 * (user + system)) / MESSAGES };
}

interface Row {
  readonly position: Position;
  readonly variant: Variant;
  readonly nanoseconds: number;
  /** The median ratio to the adjacent window without a key. `ratioLow` and `ratioHigh` are the quartiles. */
  readonly ratio: number;
  readonly ratioLow: number;
  readonly ratioHigh: number;
}

function summarise(samples: readonly Sample[], position: Position, variant: Variant): Row {
  const of = (target: Variant): readonly number[] =>
    samples
      .filter((sample) => sample.position === position && sample.variant === target)
      .map(({ nanoseconds }) => nanoseconds);
  const without = of("nothing");
  const ratios = of(variant)
    .map((nanoseconds, round) => nanoseconds / (without[round] ?? Number.NaN))
    .sort((a, b) => a - b);
  const at = (share: number): number => ratios[Math.floor(share * (ratios.length - 1))] ?? Number.NaN;
  return {
    position,
    variant,
    nanoseconds: median(of(variant)),
    ratio: median(ratios),
    ratioLow: at(0.25),
    ratioHigh: at(0.75),
  };
}

function printTable(rows: readonly Row[]): string {
  const header = ["sent", "routed by", "ns CPU", "ratio", "from", "to"];
  const cells = rows.map(({ position, variant, nanoseconds, ratio, ratioLow, ratioHigh }) => [
    position,
    variant,
    nanoseconds.toFixed(0),
    ...[ratio, ratioLow, ratioHigh].map((value) => value.toFixed(2)),
  ]);
  const widths = header.map((title, column) => Math.max(title.length, ...cells.map((row) => row[column]?.length ?? 0)));
  return [header, ...cells]
    .map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join("  "))
    .join("\n");
}

// JIT warm-up.
for (let i = 0; i < 3; i++)
  for (const position of POSITIONS) for (const variant of VARIANTS) measure(position, variant);
const samples: Sample[] = [];
for (let round = 0; round < ROUNDS; round++) {
  for (const position of POSITIONS) for (const variant of VARIANTS) samples.push(measure(position, variant));
}
const rows = POSITIONS.flatMap((position) => VARIANTS.map((variant) => summarise(samples, position, variant)));
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "routing a message to one of five partitions, up to the transport",
  ...describeMachine("npm run bench -- routing"),
  rounds: ROUNDS,
  messagesPerWindow: MESSAGES,
  rows,
  samples,
};
writeFileSync(new URL("routing-cost.json", folder), `${JSON.stringify(result, null, 2)}\n`);
process.stdout.write(`${printTable(rows)}\n`);
