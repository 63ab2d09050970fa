/** Scans the same entries in the plain class and in its service, in short turns, and prints a `Measurement`. */
import { service } from "riven/runtime";
import { Sessions } from "./sessions.ts";

export interface Measurement {
  readonly entries: number;
  /** The medians of the microseconds for one scan, and of their ratios in one round. */
  readonly scans: readonly { scan: string; plain: number; riven: number; ratio: number }[];
}

const [ENTRIES, BATCH, SCANS_PER_TURN, WARM_UP_ROUNDS, ROUNDS] = [100_000, 1000, 16, 10, 21];

const plain = new Sessions();
const riven = await service(Sessions, { threads: 1, log: () => undefined });
type Contender = typeof plain | typeof riven;

const SCANS: { readonly [scan: string]: (sessions: Contender) => Promise<unknown> } = {
  "a partitioned Map in a field": async (sessions) => sessions.expireVisits(0),
  "a partitioned Map in a helper object": async (sessions) => sessions.expireRegistry(0),
  "a Map below one key": async (sessions) => sessions.countPages("ada", ENTRIES / 2),
};

async function fill(sessions: Contender): Promise<void> {
  for (let first = 0; first < ENTRIES; first += BATCH) {
    const pages = Array.from({ length: BATCH }, (_, index) => first + index);
    await Promise.all(pages.map(async (page) => sessions.visit(`user-${String(page)}`, page)));
    await Promise.all(pages.map(async (page) => sessions.browse("ada", page)));
  }
}

async function timeTurn(scan: () => unknown): Promise<number> {
  const begun = performance.now();
  await Promise.all(Array.from({ length: SCANS_PER_TURN }, scan));
  return ((performance.now() - begun) * 1000) / SCANS_PER_TURN;
}

function median(values: readonly number[]): number {
  return Number([...values].sort((a, b) => a - b)[values.length >> 1]?.toPrecision(3));
}

for (const sessions of [plain, riven]) await fill(sessions);
const scans = [];
for (const [scan, run] of Object.entries(SCANS)) {
  const rounds = [];
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    const turns = { plain: await timeTurn(() => run(plain)), riven: await timeTurn(() => run(riven)) };
    if (round >= 0) rounds.push(turns);
  }
  scans.push({
    scan,
    plain: median(rounds.map((round) => round.plain)),
    riven: median(rounds.map((round) => round.riven)),
    ratio: median(rounds.map((round) => round.riven / round.plain)),
  });
}
const measurement: Measurement = { entries: ENTRIES, scans };
console.log(JSON.stringify(measurement));
