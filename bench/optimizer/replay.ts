/**
 * `npm run bench -- replay [samples/paxos] [samples/paxos-batched] [samples/pbft]` records a sample as written and with its plan, and replays each
 * busy component alone. It writes bench/results/replay-<sample>.json. Only one process runs at a time, so the figures survive a
 * machine that is too busy for `speed`. They are estimates: the hosts are measured, but sockets and files are priced.
 */
import { writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { describeMachine } from "../../tools/bench/machine.ts";
import type { Measured } from "../../tools/optimizer/confirm.ts";
import { copyOf, planOf, predictor, removeCopies } from "./subject.ts";

/** The number of partitions, or undefined for those of the plan. */
const SAMPLES = { paxos: 5, "paxos-batched": 1, pbft: undefined };

const isCompiled = process.env["RIVEN_COMPILE"] !== "0";
const rounded = (value: number): number => Number(value.toPrecision(3));
const costsOf = ({ processes }: Measured): object =>
  Object.fromEntries(processes.map(({ load, name, microseconds }) => [`${load.role}.${name}`, rounded(microseconds)]));

const selected = process.argv.slice(2);
try {
  for (const [name, partitions] of Object.entries(SAMPLES)) {
    if (selected.length > 0 && !selected.includes(`samples/${name}`)) continue;
    const { of } = await predictor(copyOf(`samples/${name}`), false);
    const original = await of();
    const { priced, replayed } = await of(planOf(`samples/${name}`, partitions));
    const result = {
      isCompiled,
      machines: replayed.machines,
      speedup: rounded(original.replayed.peak / replayed.peak),
      range: [original.replayed.range[0] / replayed.range[1], original.replayed.range[1] / replayed.range[0]].map(
        rounded,
      ),
      microseconds: { original: costsOf(original.replayed), rewritten: costsOf(replayed) },
      priced: { original: costsOf(original.priced), rewritten: costsOf(priced) },
    };
    const stored = {
      benchmark: name,
      ...describeMachine(`${isCompiled ? "" : "RIVEN_COMPILE=0 "}npm run bench -- replay samples/${name}`),
      load: loadavg()[0],
      ...result,
    };
    writeFileSync(
      `bench/results/replay-${name}${isCompiled ? "" : "-uncompiled"}.json`,
      `${JSON.stringify(stored, undefined, 2)}\n`,
    );
    console.log(name, result);
  }
} finally {
  removeCopies();
}
