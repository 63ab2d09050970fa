/** The process of one contender, whose kind is its argument. Its first message says where to store, and the others are loads. */
import { once } from "node:events";
import { service } from "riven/runtime";
import { Ledger } from "./ledger.ts";
import { openSqliteLedger, type Put } from "./sqliteLedger.ts";

export interface Load {
  readonly inFlight: number;
  readonly milliseconds: number;
}

/** The microseconds for each call. */
export interface Window {
  readonly wall: number;
  /** The CPU time of all threads. */
  readonly cpu: number;
}

const KEYS = Array.from({ length: 10_000 }, (_, index) => `customer-${String(index)}`);
/** A prime, so that the calls reach all keys, in no order. */
const STRIDE = 7919;

async function open(data: string): Promise<Put> {
  if (process.argv[2] === "sqlite") return openSqliteLedger(data);
  const ledger = await service(Ledger, { threads: 2, data, log: () => undefined });
  return (key, account) => ledger.put(key, account);
}

let issued = 0;

async function measure(put: Put, { inFlight, milliseconds }: Load): Promise<Window> {
  const [first, begun, usage] = [issued, performance.now(), process.cpuUsage()];
  const keepCalling = async (): Promise<void> => {
    while (performance.now() < begun + milliseconds) {
      // SQLite writes nothing if a row is replaced by an equal one.
      const cents = issued++;
      const key = KEYS[(cents * STRIDE) % KEYS.length] as string;
      const answer = await put(key, { owner: "Ada Lovelace", cents, note: "the first instalment" });
      if (answer !== cents) throw new Error(`The ledger has answered ${String(answer)} instead of ${String(cents)}.`);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, keepCalling));
  const { user, system } = process.cpuUsage(usage);
  const calls = issued - first;
  return { wall: (1000 * (performance.now() - begun)) / calls, cpu: (user + system) / calls };
}

const [data] = (await once(process, "message")) as [string];
const put = await open(data);
process.on("message", (load: Load) => void measure(put, load).then((window) => process.send?.(window)));
process.on("disconnect", () => process.exit());
process.send?.("ready");
