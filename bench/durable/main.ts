/**
 * `npm run bench -- durable` compares durable calls to a service with those to `node:sqlite`. Each is a process, and
 * they take turns. Writes bench/results/durable.json.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { temporaryDirectory } from "../../runtime/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { answerOf } from "../answerOf.ts";
import { Application } from "../threads/application.ts";
import type { Load, Window } from "./application/contender.ts";

const IN_FLIGHT = [1, 64, 1024];
const ROUNDS = 9;
const [WARM_UP_MILLISECONDS, TURN_MILLISECONDS] = [4000, 200];

const application = new Application("bench/durable/application");

async function launch(kind: "sqlite" | "riven"): Promise<ChildProcess> {
  // The system's temporary directory may be in memory, where a sync is free.
  const data = temporaryDirectory(`riven-durable-${kind}-`, resolve(".")).path;
  const child = application.fork(kind);
  child.send(data);
  await answerOf(child);
  await measure(child, { inFlight: 64, milliseconds: WARM_UP_MILLISECONDS });
  return child;
}

function measure(child: ChildProcess, load: Load): Promise<Window> {
  child.send(load);
  return answerOf<Window>(child);
}

application.compile();
const [sqlite, riven] = [await launch("sqlite"), await launch("riven")];
const loads = [];
for (const inFlight of IN_FLIGHT) {
  const load = { inFlight, milliseconds: TURN_MILLISECONDS };
  const rounds: { readonly sqlite: Window; readonly riven: Window }[] = [];
  while (rounds.length < ROUNDS)
    rounds.push({ sqlite: await measure(sqlite, load), riven: await measure(riven, load) });
  const middle = (figure: (round: (typeof rounds)[number]) => number): number =>
    Number(median(rounds.map(figure)).toPrecision(3));
  loads.push({
    inFlight,
    sqliteMicroseconds: middle((round) => round.sqlite.wall),
    rivenMicroseconds: middle((round) => round.riven.wall),
    ratio: middle((round) => round.riven.wall / round.sqlite.wall),
    sqliteCpuMicroseconds: middle((round) => round.sqlite.cpu),
    rivenCpuMicroseconds: middle((round) => round.riven.cpu),
  });
}
for (const child of [sqlite, riven]) {
  child.disconnect();
  await once(child, "exit");
}
console.table(loads);
const result = { ...describeMachine("npm run bench -- durable"), rounds: ROUNDS, loads };
writeFileSync("bench/results/durable.json", `${JSON.stringify(result, undefined, 2)}\n`);
