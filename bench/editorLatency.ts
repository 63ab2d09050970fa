/**
 * Measures the tsserver plugin. Two servers, one with the plugin and one without, take turns to receive the same edits.
 * `npm run bench -- editor [protocol...]` prints the table and updates bench/results/editor-latency.json.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { EditedProtocol } from "./editorLatency/editedProtocol.ts";
import { TypeScriptServer } from "./editorLatency/typescriptServer.ts";
import { createProject } from "./latency/project.ts";

const RESULTS = new URL("./results/editor-latency.json", import.meta.url);
/** The edits that warm up each server's JIT compiler, and are not measured. */
const WARM_UP = 10;
const COMPLETIONS_PER_ROUND = 4;

/** Times in milliseconds, each from an edit. */
interface Times {
  readonly completions: number[];
  readonly errors: number[];
  readonly diagnostics: number[];
}

interface Side {
  readonly hasPlugin: boolean;
  readonly server: TypeScriptServer;
  readonly protocol: EditedProtocol;
  /** From the start of the server to its first complete diagnostics. */
  readonly cold: number;
  readonly times: Times;
}

async function start(project: string, name: string, hasPlugin: boolean): Promise<Side> {
  const begin = performance.now();
  const server = new TypeScriptServer("typescript", project, hasPlugin ? ["--globalPlugins", "riven"] : []);
  const protocol = new EditedProtocol(server, join(project, name, "protocol.ts"));
  protocol.edit({ isMarked: true });
  await (hasPlugin ? protocol.marker() : protocol.errors());
  const cold = performance.now() - begin;
  for (let i = 0; i < WARM_UP; i++) {
    protocol.edit();
    await protocol.completions();
    await protocol.errors();
  }
  await protocol.idle();
  return { hasPlugin, server, protocol, cold, times: { completions: [], errors: [], diagnostics: [] } };
}

async function measureRound({ hasPlugin, protocol, times }: Side): Promise<void> {
  const begin = performance.now();
  protocol.edit({ isMarked: true });
  await protocol.errors();
  times.errors.push(performance.now() - begin);
  if (hasPlugin) await protocol.marker();
  times.diagnostics.push(performance.now() - begin);
  // Each request passes its edit on, so the analysis of one edit is running during the completion after the next.
  protocol.edit();
  await protocol.completions();
  for (let i = 0; i < COMPLETIONS_PER_ROUND; i++) {
    const typed = performance.now();
    protocol.edit();
    await protocol.completions();
    times.completions.push(performance.now() - typed);
  }
  await protocol.idle();
}

function summarize({ cold, times, protocol }: Side): Record<"cold" | "megabytes" | keyof Times, number> {
  return {
    completions: median(times.completions),
    errors: median(times.errors),
    diagnostics: median(times.diagnostics),
    cold: Math.round(cold),
    megabytes: protocol.megabytes,
  };
}

function median(times: readonly number[]): number {
  const sorted = times.toSorted((a, b) => a - b);
  const [low = NaN, high = low] = sorted.slice((sorted.length - 1) >> 1, (sorted.length >> 1) + 1);
  return Math.round((low + high) / 2);
}

async function measure(project: string, name: string, rounds: number): Promise<object> {
  const sides = [await start(project, name, false), await start(project, name, true)] as const;
  for (let round = 0; round < rounds; round++) {
    process.stderr.write(`\r${name}: round ${String(round + 1)} of ${String(rounds)}`);
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) await measureRound(side);
  }
  const [without, withPlugin] = [summarize(sides[0]), summarize(sides[1])];
  await Promise.all(sides.map(({ server }) => server.stop()));
  const row = (key: keyof typeof without): object => ({
    without: without[key],
    with: withPlugin[key],
    ratio: Number((withPlugin[key] / without[key]).toFixed(2)),
  });
  const table = {
    "completions, ms": row("completions"),
    "TypeScript's errors, ms": row("errors"),
    "all diagnostics, ms": row("diagnostics"),
    "first diagnostics, ms": row("cold"),
    "memory, MB": row("megabytes"),
  };
  process.stderr.write("\n");
  console.table(table);
  return { ...describeMachine(`npm run bench -- editor ${name} --rounds ${String(rounds)}`), medians: table };
}

const { values, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "15" } },
  allowPositionals: true,
});
const project = createProject();
const results = JSON.parse(readFileSync(RESULTS, "utf8")) as Record<string, object>;
for (const name of positionals.length > 0 ? positionals : ["voting", "paxos", "exchange"])
  results[name] = await measure(project, name, Number(values.rounds));
writeFileSync(RESULTS, `${JSON.stringify(results, null, 2)}\n`);
