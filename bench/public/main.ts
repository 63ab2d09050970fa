/**
 * `npm run bench -- public [NAME...]` runs four packages from npm as plain classes, behind a pool that is sharded by
 * hand, and as services. Each contender is a process, and they take turns. A full run writes bench/results/public.json.
 *
 * `--project <folder>` keeps the project there, and `--prepare` only brings it up to date. In that folder,
 * `node dist/application/contender.js NAME riven` runs one contender.
 * To profile the threads of Riven too, put `--cpu-prof` in NODE_OPTIONS, because they do not inherit `execArgv`.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { answerOf } from "../answerOf.ts";
import { IN_FLIGHT_PER_KEY, KEYS, KINDS, type Kind, type Request, type Window } from "./application/messages.ts";
import { compareTranscripts, type Transcripts } from "./compare.ts";
import { Project } from "./project.ts";
import { renderSummaries, summarize, type Round, type Summary } from "./summary.ts";

/**
 * The calls of each key in a turn, which lasts about half a second. The cost of a call depends on its place in the
 * script, so the contenders of a round make the same calls.
 */
const TURNS: Readonly<Record<string, number>> = { json: 50, yjs: 750, pokemon: 40, orders: 2000 };
const SUBJECTS = Object.keys(TURNS);

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: { project: { type: "string" }, prepare: { type: "boolean" }, quick: { type: "boolean" } },
});
const WARM_UP_ROUNDS = options.quick ? 2 : 40;
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? (options.quick ? 3 : 31));

type Contenders = Readonly<Record<Kind, ChildProcess>>;

async function start(subject: string, kind: Kind): Promise<ChildProcess> {
  const child = project.fork(subject, kind);
  await answerOf(child);
  return child;
}

function ask<Answer>(child: ChildProcess, request: Request): Promise<Answer> {
  child.send(request);
  return answerOf<Answer>(child);
}

async function check(subject: string, contenders: Contenders): Promise<void> {
  const plain = await ask<Transcripts>(contenders.plain, "check");
  for (const kind of ["pool", "riven"] as const)
    compareTranscripts(kind, await ask<Transcripts>(contenders[kind], "check"), plain);
  const count = (list: "replies" | "events"): number => Object.values(plain).flatMap((key) => key[list]).length;
  process.stderr.write(`${subject}: ${count("replies")} replies and ${count("events")} events agree\n`);
}

/** Each round begins with another contender. */
async function playRound(contenders: Contenders, calls: number, number: number): Promise<Round> {
  const first = number % KINDS.length;
  const windows: Partial<Record<Kind, Window>> = {};
  for (const kind of [...KINDS.slice(first), ...KINDS.slice(0, first)])
    windows[kind] = await ask<Window>(contenders[kind], { calls });
  return windows as Round;
}

async function measure(subject: string): Promise<Summary> {
  const contenders = {
    plain: await start(subject, "plain"),
    pool: await start(subject, "pool"),
    riven: await start(subject, "riven"),
  };
  await check(subject, contenders);
  const rounds: Round[] = [];
  while (rounds.length < WARM_UP_ROUNDS + ROUNDS)
    rounds.push(await playRound(contenders, TURNS[subject] ?? 0, rounds.length));
  for (const child of Object.values(contenders)) {
    child.disconnect();
    await once(child, "exit");
  }
  return summarize(subject, rounds.slice(WARM_UP_ROUNDS));
}

const unknown = names.find((name) => !SUBJECTS.includes(name));
if (unknown !== undefined) throw new Error(`${unknown} is not one of ${SUBJECTS.join(", ")}.`);
const chosen = SUBJECTS.filter((subject) => names.length === 0 || names.includes(subject));
const project = new Project(options.project);
project.prepare(chosen);
if (options.prepare) process.exit();

const subjects: Summary[] = [];
for (const subject of chosen) subjects.push(await measure(subject));
console.log(`\n${renderSummaries(subjects)}`);
if (chosen.length === SUBJECTS.length && !options.quick) {
  const load = { rounds: ROUNDS, keys: KEYS, inFlight: KEYS * IN_FLIGHT_PER_KEY };
  const result = { ...describeMachine("npm run bench -- public"), ...load, subjects };
  writeFileSync("bench/results/public.json", `${JSON.stringify(result, undefined, 2)}\n`);
}
