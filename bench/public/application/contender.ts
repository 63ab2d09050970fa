/**
 * `node contender.js SUBJECT KIND [CALLS [WINDOWS]]` is the process of one contender. It answers the benchmark's requests. If
 * it is started alone, as for a profile, it prints windows of that many calls of each key instead.
 */
import { Caller } from "./caller.ts";
import { KINDS, type Request, type Transcript, type Window } from "./messages.ts";
import { open } from "./open.ts";
import { readScripts } from "./script.ts";
import type { Listener } from "./socket.ts";

/** Only the check keeps what is pushed. */
let transcripts: Map<string, Transcript> | undefined;

const listener: Listener = (key, ...pushed) => transcripts?.get(key)?.events.push(print(pushed));

/** Leaves out the timestamps of orders and of battles. */
function print(value: unknown): string {
  return JSON.stringify([value], (name, part: unknown) => {
    if (name === "time") return undefined;
    if (part instanceof Uint8Array) return Buffer.from(part).toString("base64");
    return typeof part === "string" ? part.replaceAll(/\|t:\|\d+/g, "|t:|") : part;
  });
}

async function check(): Promise<Record<string, Transcript>> {
  const kept = new Map<string, Transcript>(callers.map(({ key }) => [key, { replies: [], events: [] }]));
  transcripts = kept;
  await Promise.all(
    callers.map((caller) =>
      caller.run(target, caller.steps.length, (reply) => kept.get(caller.key)?.replies.push(print(reply))),
    ),
  );
  transcripts = undefined;
  return Object.fromEntries(kept);
}

function readCounters(): Window & { readonly calls: number } {
  const total = ({ user, system }: NodeJS.CpuUsage): number => user + system;
  return {
    calls: callers.reduce((sum, { calls }) => sum + calls, 0),
    wall: performance.now() * 1000,
    main: total(process.threadCpuUsage()),
    process: total(process.cpuUsage()),
  };
}

/** The window lasts until the last reply. Otherwise, work whose replies wait in a batch would not count. */
async function measure(calls: number): Promise<Window> {
  const before = readCounters();
  await Promise.all(callers.map((caller) => caller.run(target, calls)));
  const after = readCounters();
  const perCall = (clock: keyof Window): number => (after[clock] - before[clock]) / (after.calls - before.calls);
  return { wall: perCall("wall"), main: perCall("main"), process: perCall("process") };
}

const [subject = "", name, calls = "1000", windows = "20"] = process.argv.slice(2);
const kind = KINDS.find((known) => known === name);
if (kind === undefined) throw new Error(`Usage: contender.js SUBJECT ${KINDS.join("|")} [CALLS [WINDOWS]]`);
const callers = readScripts(subject).map((script) => new Caller(script, listener));
const target = await open(subject, kind, listener);

if (process.send === undefined) {
  for (let window = 0; window < Number(windows); window++) {
    const { wall, main, process: all } = await measure(Number(calls));
    console.log(`µs for each call: ${wall.toFixed(2)}, CPU of main ${main.toFixed(2)}, of process ${all.toFixed(2)}`);
  }
  await target.stop();
  // The timers of the plain class would keep the process alive.
  process.exit();
}
process.on("disconnect", () => process.exit());
process.on("message", (request: Request) => {
  const work = request === "check" ? check() : measure(request.calls);
  void work.then((answer) => process.send?.(answer));
});
process.send("ready");
