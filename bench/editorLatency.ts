/**
 * Measures the time from an edit to the language server's diagnostics, hover and lenses, compared with TypeScript's diagnostics for the
 * same edit, on the samples and on a generated project with 200 files and 50 roles. `npm run bench -- editor` prints
 * the table and writes bench/results/editor-latency.json.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Checker } from "./editorLatency/checker.ts";
import { generateProject } from "./editorLatency/generateProject.ts";
import { LanguageServer } from "./editorLatency/languageServer.ts";
import { PlainTypeScript } from "./editorLatency/plainTypeScript.ts";
import { describeMachine } from "../tools/bench/machine.ts";

const EDITS = Number(process.env["BENCH_ROUNDS"] ?? 40);
/** The first edits warm up the JIT compiler and are not measured. */
const WARM_UP = 10;
/** Models the pause between opening a file and typing, which the language server uses to warm up. */
const READING_MILLISECONDS = 8_000;
const SAMPLES = ["voting", "kvs", "twopc", "twopc-locks", "lock-server", "order-pipeline", "crdt-cart", "paxos"];

interface Figures {
  /** Milliseconds from process start to the first diagnostics. */
  readonly cold: number;
  readonly p50: number;
  readonly p95: number;
  /** Resident memory after the edits. */
  readonly megabytes: number;
}

/** Appends a statement that is unique to `edit` to the first handler. */
function edited(text: string, edit: number): string {
  const at = text.search(/^ {2}@On\(\)/m);
  const end = text.indexOf("\n  }\n", at);
  if (at < 0 || end < 0) throw new Error("There is no handler to edit.");
  return `${text.slice(0, end)}\n    const edit = ${String(edit)};\n    void edit;${text.slice(end)}`;
}

async function measure(file: string): Promise<{ readonly riven: Figures; readonly typescript: Figures }> {
  const text = readFileSync(file, "utf8");
  const start = async (kind: { start(file: string): Promise<Checker> }): Promise<Measured> => {
    const begin = performance.now();
    const checker = await kind.start(file);
    await checker.check(text);
    return { checker, cold: performance.now() - begin, times: [] };
  };
  const [riven, typescript] = [await start(LanguageServer), await start(PlainTypeScript)];
  await setTimeout(READING_MILLISECONDS);
  for (let edit = 0; edit < WARM_UP + EDITS; edit++) {
    for (const { checker, times } of [riven, typescript]) {
      const begin = performance.now();
      await checker.check(edited(text, edit));
      if (edit >= WARM_UP) times.push(performance.now() - begin);
    }
  }
  return { riven: await finish(riven), typescript: await finish(typescript) };
}

/** Measures an edit together with one request, as an editor sends them. Returns milliseconds. */
async function measureRequests(file: string): Promise<Requests> {
  const text = readFileSync(file, "utf8");
  const lines = text.split("\n");
  const line = lines.findIndex((one) => one.startsWith("  @On() "));
  const position = { line, character: "  @On() ".length };
  const server = await LanguageServer.start(file);
  await Promise.all([server.settled(), server.check(text)]);
  await setTimeout(READING_MILLISECONDS);
  const times = { hover: [] as number[], codeLens: [] as number[] };
  for (let edit = 0; edit < WARM_UP + EDITS; edit++) {
    const request = edit % 2 === 0 ? "hover" : "codeLens";
    const begin = performance.now();
    await Promise.all([server.check(edited(text, edit)), server.ask(request, position)]);
    if (edit >= WARM_UP) times[request].push(performance.now() - begin);
  }
  const begin = performance.now();
  await server.settled();
  const search = Math.round(performance.now() - begin);
  await server.stop();
  return { hover: percentiles(times.hover), lenses: percentiles(times.codeLens), search };
}

interface Requests {
  readonly hover: Percentiles;
  readonly lenses: Percentiles;
  /** From the last edit until the lenses reflect it. This includes the pause and the check of the output. */
  readonly search: number;
}

type Percentiles = Pick<Figures, "p50" | "p95">;

function percentiles(times: readonly number[]): Percentiles {
  const sorted = times.toSorted((a, b) => a - b);
  const at = (share: number): number => Math.round(sorted[Math.ceil(sorted.length * share) - 1] ?? NaN);
  return { p50: at(0.5), p95: at(0.95) };
}

/** Fills the compile cache, a cost that users pay only once after installation. */
async function startOnce(file: string): Promise<void> {
  const server = await LanguageServer.start(file);
  await server.check(readFileSync(file, "utf8"));
  await setTimeout(READING_MILLISECONDS);
  await server.stop();
}

interface Measured {
  readonly checker: Checker;
  readonly cold: number;
  readonly times: number[];
}

async function finish({ checker, cold, times }: Measured): Promise<Figures> {
  const status = readFileSync(`/proc/${String(checker.pid)}/status`, "utf8");
  const kilobytes = Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]);
  await checker.stop();
  return { cold: Math.round(cold), ...percentiles(times), megabytes: Math.round(kilobytes / 1024) };
}

const generated = mkdtempSync(join(tmpdir(), "riven-bench-"));
const rows = [];
try {
  await startOnce(resolve("samples/voting/protocol.ts"));
  const compilerOptions = {
    target: "es2022",
    module: "nodenext",
    strict: true,
    types: ["node"],
    typeRoots: [resolve("node_modules/@types")],
    allowImportingTsExtensions: true,
    noEmit: true,
    skipLibCheck: true,
    paths: { riven: [resolve("decorators/index.ts")], "riven/runtime": [resolve("tools/cluster/index.ts")] },
  };
  writeFileSync(join(generated, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  writeFileSync(join(generated, "package.json"), `{ "type": "module" }`);
  const projects = [
    ...SAMPLES.map((name) => ({ name, file: resolve("samples", name, "protocol.ts") })),
    { name: "200 files, 50 roles", file: generateProject(generated) },
  ];
  for (const { name, file } of projects.filter((one) => one.name.includes(process.env["BENCH_ONLY"] ?? ""))) {
    const row = { project: name, ...(await measure(file)), ...(await measureRequests(file)) };
    rows.push(row);
    const print = ({ cold, p50, p95, megabytes }: Figures): string =>
      `cold ${String(cold)} ms, p50 ${String(p50)} ms, p95 ${String(p95)} ms, ${String(megabytes)} MB`;
    process.stdout.write(`${name.padEnd(20)} riven ${print(row.riven)}; typescript alone ${print(row.typescript)}\n`);
    const { hover, lenses, search } = row;
    const both = ({ p50, p95 }: Percentiles): string => `p50 ${String(p50)} ms, p95 ${String(p95)} ms`;
    process.stdout.write(
      `${"".padEnd(20)} hover ${both(hover)}; lenses ${both(lenses)}; new steps after ${String(search)} ms\n`,
    );
  }
} finally {
  rmSync(generated, { recursive: true, force: true });
}

const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "from an edit to its diagnostics, hover and lenses",
  ...describeMachine("npm run bench -- editor"),
  edits: EDITS,
  rows,
};
writeFileSync(new URL("editor-latency.json", folder), `${JSON.stringify(result, null, 2)}\n`);
