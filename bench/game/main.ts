/**
 * `npm run bench -- game` runs samples/game as the plain class, on `node:cluster` with each room in one process, and as a
 * service. The three servers take turns at the same players, over WebSockets. Writes bench/results/game.json.
 */
import { writeFileSync } from "node:fs";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { answerOf } from "../answerOf.ts";
import { Application } from "../threads/application.ts";
import type { Kind } from "./application/contender.ts";
import { Players } from "./players.ts";

const KINDS: readonly Kind[] = ["plain", "cluster", "riven"];
/** The time of a move grows with the map. */
const MAP_SIZES = [96, 24];
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 31);
/** V8 optimises a function after thousands of calls, so each server first gets many short moves. */
const WARM_UP = { seed: 0, reach: 6, milliseconds: 4000 };
const WARM_UP_ROUNDS = 20;
const TURN_MILLISECONDS = 500;

/** The commands per second of each contender. */
type Round = Record<Kind, number>;

async function start(kind: Kind, mapSize: number) {
  const child = application.fork(kind, "compiled", { MAP_SIZE: String(mapSize), LOG_LEVEL: "warn" });
  const players = new Players(await answerOf(child));
  await players.join();
  return { kind, child, players };
}

async function playRounds(mapSize: number): Promise<Round[]> {
  const contenders = await Promise.all(KINDS.map((kind) => start(kind, mapSize)));
  for (const { players } of contenders) await players.takeTurn(WARM_UP);
  const rounds: Round[] = [];
  for (let number = 0; number < WARM_UP_ROUNDS + ROUNDS; number++) {
    const round = { plain: 0, cluster: 0, riven: 0 };
    // Each round begins with another contender.
    const first = number % contenders.length;
    for (const { kind, players } of [...contenders.slice(first), ...contenders.slice(0, first)])
      round[kind] = await players.takeTurn({ seed: number, reach: mapSize, milliseconds: TURN_MILLISECONDS });
    rounds.push(round);
  }
  for (const { child, players } of contenders) {
    players.leave();
    child.disconnect();
  }
  return rounds.slice(WARM_UP_ROUNDS);
}

function summarise(mapSize: number, rounds: readonly Round[]) {
  const rateOf = (kind: Kind): number => shorten(median(rounds.map((round) => round[kind])));
  const ratioOf = (kind: Kind, base: Kind) => {
    const ratios = rounds.map((round) => round[kind] / round[base]).sort((a, b) => a - b);
    const half = Math.ceil(ratios.length / 2);
    const quartiles = [ratios.slice(0, half), ratios.slice(-half)].map((part) => shorten(median(part)));
    return { median: shorten(median(ratios)), quartiles };
  };
  return {
    mapSize,
    commandsPerSecond: { plain: rateOf("plain"), cluster: rateOf("cluster"), riven: rateOf("riven") },
    ratios: {
      clusterToPlain: ratioOf("cluster", "plain"),
      rivenToPlain: ratioOf("riven", "plain"),
      rivenToCluster: ratioOf("riven", "cluster"),
    },
  };
}

function shorten(value: number): number {
  return Number(value.toPrecision(3));
}

const application = new Application("bench/game/application", { service: "samples/game" });
process.stderr.write("building\n");
application.compile();
const sizes = [];
for (const mapSize of MAP_SIZES) {
  process.stderr.write(`measuring ${String(ROUNDS)} rounds on a map of size ${String(mapSize)}\n`);
  sizes.push(summarise(mapSize, await playRounds(mapSize)));
}

const heading = [
  "map",
  "plain class, commands/s",
  "node:cluster",
  "Riven",
  "gain of node:cluster",
  "of Riven",
  "Riven ÷ node:cluster",
];
const rows = sizes.map(({ mapSize, commandsPerSecond, ratios }) => [
  ...[mapSize, ...Object.values(commandsPerSecond)].map(String),
  ...Object.values(ratios).map((ratio) => `${String(ratio.median)} (${ratio.quartiles.join(" to ")})`),
]);
console.log(`\n${renderTable([heading, ...rows])}`);
const result = { ...describeMachine("npm run bench -- game"), rounds: ROUNDS, sizes };
writeFileSync("bench/results/game.json", `${JSON.stringify(result, undefined, 2)}\n`);
