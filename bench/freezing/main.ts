/**
 * Measures the CPU time of requests to one class, with and without frozen data. Each side has its own process, because
 * the engine compiles the runtime for the objects that it has seen. The two take turns, so the machine's speed cancels.
 */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { instances, start, system } from "riven/runtime";
import { temporaryDirectory } from "../../runtime/index.ts";
import type { ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { Client, Store } from "./store/protocol.ts";

const [ENTRIES, TURNS, IN_FLIGHT] = [100_000, 20, 64];
const REQUESTS_PER_TURN = ENTRIES / TURNS;
/** A prime, so that the requests reach all entries, in no order. */
const STRIDE = 7919;
const OPERATIONS = ["insert", "replace", "read", "scan"] as const;
type Operation = (typeof OPERATIONS)[number];

/** Answers each operation with its microseconds for one request or, in a scan, for one entry. */
async function serve(schema: ProtocolSchema): Promise<void> {
  const embedded = await start({
    system: { ...system({ name: "store", roles: [instances(Store, ["store"])] }), schema },
    data: temporaryDirectory("riven-freezing-").path,
  });
  const store = embedded.connect(Client).at(Store, "store", { deadline: 60_000 });
  let sent = 0;
  const runTurn = async (operation: Operation): Promise<number> => {
    if (operation === "scan") return store.scan().then(() => ENTRIES);
    const end = sent + REQUESTS_PER_TURN;
    const send = async (): Promise<void> => {
      while (sent < end) await store[operation]({ id: (sent++ * STRIDE) % ENTRIES });
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, send));
    return REQUESTS_PER_TURN;
  };
  process.on("message", (operation: Operation) => {
    const before = process.cpuUsage();
    void runTurn(operation).then((count) => {
      const { user, system: kernel } = process.cpuUsage(before);
      return process.send?.((user + kernel) / count);
    });
  });
  process.on("disconnect", () => void embedded.stop());
  process.send?.(0);
}

async function ask(child: ChildProcess, operation: Operation): Promise<number> {
  child.send(operation);
  const [microseconds] = (await once(child, "message")) as [number];
  return microseconds;
}

async function launch(schema: ProtocolSchema): Promise<ChildProcess> {
  const child = fork(new URL(import.meta.url), [JSON.stringify(schema)]);
  await once(child, "message");
  return child;
}

async function compare(): Promise<void> {
  const { schemaOfFolder } = await import("../../plugin/internal.ts");
  const schema = schemaOfFolder(resolve("bench/freezing/store")) as ProtocolSchema;
  const frozenRole = { ...(schema.roles["Store"] as RoleSchema), durableFrozen: ["accounts"] };
  const tracking = await launch(schema);
  const freezing = await launch({ ...schema, roles: { ...schema.roles, Store: frozenRole } });
  const microseconds = [];
  for (const operation of OPERATIONS) {
    const [tracked, frozen]: [number[], number[]] = [[], []];
    for (let turn = 0; turn < TURNS; turn++) {
      tracked.push(await ask(tracking, operation));
      frozen.push(await ask(freezing, operation));
    }
    microseconds.push({
      operation,
      tracked: Number(median(tracked).toFixed(2)),
      frozen: Number(median(frozen).toFixed(2)),
    });
  }
  for (const child of [tracking, freezing]) child.disconnect();
  console.table(microseconds);
  const stored = { ...describeMachine("npm run bench -- freezing"), entries: ENTRIES, microseconds };
  writeFileSync("bench/results/freezing.json", `${JSON.stringify(stored, undefined, 2)}\n`);
}

const [, , given] = process.argv;
await (given === undefined ? compare() : serve(JSON.parse(given) as ProtocolSchema));
