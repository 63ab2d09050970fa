/**
 * `npm run bench -- search` runs samples/search as the plain class, behind Piscina sharded by hand, and as a service. Each
 * is a process. They take turns at the same calls, directly and over HTTP, and must give the same answers. Writes
 * bench/results/search.json.
 */
import { deepStrictEqual } from "node:assert";
import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import type { Searcher } from "../../samples/search/routes.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { answerOf } from "../answerOf.ts";
import { Application } from "../threads/application.ts";
import { KINDS, type Kind } from "../threads/application/messages.ts";
import type { TimedStats } from "./application/contender.ts";
import { takeTurn, type Outcome, type Turn } from "./application/workload.ts";
import { overHttp } from "./httpClient.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 21);
const WARM_UP_ROUNDS = 2;
const STATS_CALLS = 21;

interface Contender {
  readonly child: ChildProcess;
  readonly http: Searcher;
}

type ByKind<T> = Readonly<Record<Kind, T>>;

async function start(kind: Kind): Promise<Contender> {
  const child = application.fork(kind);
  return { child, http: overHttp(await answerOf(child)) };
}

function ask<Answer>({ child }: Contender, request: Turn | "stats"): Promise<Answer> {
  child.send(request);
  return answerOf<Answer>(child);
}

function takeTurnOverHttp({ http }: Contender, turn: Turn): Promise<Outcome> {
  return takeTurn(http, turn);
}

/** Each round begins with another contender. */
async function inTurn<T>(round: number, run: (contender: Contender) => Promise<T>): Promise<ByKind<T>> {
  const first = round % KINDS.length;
  const results: Partial<Record<Kind, T>> = {};
  for (const kind of [...KINDS.slice(first), ...KINDS.slice(0, first)]) results[kind] = await run(contenders[kind]);
  return results as ByKind<T>;
}

let turns = 0;

async function playRound(
  load: Turn["load"],
  run: (contender: Contender, turn: Turn) => Promise<Outcome>,
): Promise<ByKind<Outcome>> {
  const turn = { number: turns++, load };
  const round = await inTurn(turn.number, (contender) => run(contender, turn));
  for (const kind of KINDS)
    if (round[kind].digest !== round.plain.digest)
      throw new Error(`The answers of ${kind} differ from the plain class's.`);
  return round;
}

async function playRounds(run: (contender: Contender, turn: Turn) => Promise<Outcome>): Promise<ByKind<Outcome>[]> {
  await playRound("warmUp", run);
  const rounds: ByKind<Outcome>[] = [];
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) rounds.push(await playRound("mix", run));
  return rounds;
}

/** Includes the first call, whose code is cold. */
async function measureStats() {
  const rounds: ByKind<TimedStats>[] = [];
  for (let round = 0; round < STATS_CALLS; round++)
    rounds.push(await inTurn(round, (contender) => ask<TimedStats>(contender, "stats")));
  for (const round of rounds) for (const kind of KINDS) deepStrictEqual(round[kind].stats, round.plain.stats);
  const milliseconds = KINDS.map((kind) => {
    const times = rounds.map((round) => round[kind].milliseconds);
    return { kind, median: shorten(median(times)), longest: shorten(Math.max(...times)) };
  });
  return { documents: rounds[0]?.plain.stats.documents, milliseconds };
}

function summarise(calls: string, all: readonly ByKind<Outcome>[]) {
  const rounds = all.slice(WARM_UP_ROUNDS);
  const gainOf = (kind: Kind): number =>
    shorten(median(rounds.map((round) => round.plain.microseconds / round[kind].microseconds)));
  const microseconds = shorten(median(rounds.map(({ plain }) => plain.microseconds)));
  return { calls, microseconds, piscina: gainOf("piscina"), riven: gainOf("riven") };
}

function shorten(value: number): number {
  return Number(value.toPrecision(3));
}

const application = new Application("bench/search/application", {
  service: "samples/search",
  imports: ["bench/threads/application"],
});
process.stderr.write("building and starting\n");
application.compile();
const contenders = { plain: await start("plain"), piscina: await start("piscina"), riven: await start("riven") };
await playRound("fill", ask);
const stats = await measureStats();
process.stderr.write(`measuring ${String(ROUNDS)} rounds\n`);
const direct = await playRounds(ask);
const http = await playRounds(takeTurnOverHttp);
for (const kind of KINDS) contenders[kind].child.disconnect();

const gains = [summarise("direct", direct), summarise("over HTTP", http)];
const cellsOf = (row: object): string[] => Object.values(row).map(String);
console.log(`\n${renderTable([["calls", "plain class, µs", "gain of Piscina", "of Riven"], ...gains.map(cellsOf)])}`);
const heading = [`stats of ${String(stats.documents)} documents`, "median, ms", "longest"];
console.log(`\n${renderTable([heading, ...stats.milliseconds.map(cellsOf)])}`);
const result = { ...describeMachine("npm run bench -- search"), rounds: ROUNDS, gains, stats };
writeFileSync("bench/results/search.json", `${JSON.stringify(result, undefined, 2)}\n`);
