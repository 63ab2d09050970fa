/** Measures what a call on threads adds to a call of the plain class, with the built package. */
import { median } from "../../tools/performance/measure/statistics.ts";
import { Application } from "../threads/application.ts";

/** Hashing this many bytes takes about 10 µs, near the time from which threads gain. */
const LOAD = { bytes: 16_384, inFlight: 256, milliseconds: 250 };
const WARM_UP_MILLISECONDS = 1500;
const ROUNDS = 9;
/** The workers' part is a difference of two larger times, which noise could make negative. */
const LEAST_WORKER_SHARE = 0.25;

/** Returns the microseconds of CPU time on the application's thread, and on the workers. */
export async function measureThreadCalls(): Promise<{ readonly main: number; readonly worker: number }> {
  const application = new Application("bench/threads/application");
  application.compile();
  const contenders = [await application.start("plain"), await application.start("riven")] as const;
  const [plain, riven] = contenders;
  try {
    for (const contender of contenders) await contender.measure({ ...LOAD, milliseconds: WARM_UP_MILLISECONDS });
    const rounds: { readonly main: number; readonly worker: number }[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const [direct, threaded] = [await plain.measure(LOAD), await riven.measure(LOAD)];
      rounds.push({ main: threaded.main, worker: threaded.others - direct.main });
    }
    const main = median(rounds.map((round) => round.main));
    return { main, worker: Math.max(LEAST_WORKER_SHARE * main, median(rounds.map((round) => round.worker))) };
  } finally {
    for (const contender of contenders) await contender.stop();
  }
}
