/** The process of one contender, whose kind is its argument. It reports its start, and then answers each load. */
import { readFileSync } from "node:fs";
import { Hasher } from "./hasher.ts";
import { WORKERS, type Kind, type Load, type Start, type Window } from "./messages.ts";
import { openShards } from "./shards.ts";

type Call = (name: string, bytes: number) => string | Promise<string>;

const NAMES = Array.from({ length: 10_000 }, (_, index) => `guest-${String(index)}`);
/** Enough to reach every worker. */
const FIRST_CALLS = 16;

async function open(kind: Kind): Promise<Call> {
  switch (kind) {
    case "plain": {
      const hasher = new Hasher();
      return (name, bytes) => hasher.advance(name, bytes);
    }
    case "piscina": {
      const shards = await openShards(new URL("piscinaWorker.js", import.meta.url));
      return (name, bytes) => shards.run<string>(name, { name, bytes });
    }
    case "riven": {
      const { service } = await import("riven/runtime");
      const hasher = await service(Hasher, { threads: WORKERS, log: () => undefined });
      return (name, bytes) => hasher.advance(name, bytes);
    }
  }
}

function residentMegabytes(): number {
  return process.memoryUsage.rss() / 1e6;
}

function readClocks() {
  const { user, system } = process.cpuUsage();
  const [nanoseconds] = readFileSync(`/proc/self/task/${String(process.pid)}/schedstat`, "utf8").split(" ");
  const main = Number(nanoseconds) / 1000;
  return { wall: performance.now() * 1000, main, others: user + system - main };
}

let issued = 0;

/** The calls that are in flight at the end do not count, because one worker runs out of them before the other. */
async function measure(call: Call, { bytes, inFlight, milliseconds }: Load): Promise<Window> {
  const before = readClocks();
  const end = performance.now() + milliseconds;
  let after: typeof before | undefined;
  let completed = 0;
  const keepCalling = async (): Promise<void> => {
    while (after === undefined) {
      const result = call(NAMES[(issued++ * 7919) % NAMES.length] as string, bytes);
      const digest = typeof result === "string" ? result : await result;
      if (digest.length !== 64) throw new Error(`${digest} is no digest.`);
      count();
    }
  };
  const count = (): void => {
    if (after !== undefined) return;
    completed++;
    if (performance.now() >= end) after = readClocks();
  };
  await Promise.all(Array.from({ length: inFlight }, keepCalling));
  const perCall = (clock: keyof typeof before): number => ((after?.[clock] ?? NaN) - before[clock]) / completed;
  return { wall: perCall("wall"), main: perCall("main"), others: perCall("others") };
}

const [begun, resident] = [performance.now(), residentMegabytes()];
const call = await open(process.argv[2] as Kind);
await Promise.all(NAMES.slice(0, FIRST_CALLS).map(async (name) => call(name, 0)));
const start: Start = { milliseconds: performance.now() - begun, megabytes: residentMegabytes() - resident };
process.on("disconnect", () => process.exit());
process.on("message", (load: Load) => void measure(call, load).then((window) => process.send?.(window)));
process.send?.(start);
